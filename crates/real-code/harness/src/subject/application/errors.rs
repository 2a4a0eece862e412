//! Finds the errors that occur in a failing run of an application and not in its passing runs, so that the report can mention them.
//!
//! An error is a server's error reply, an unsuccessful exit or a printed message. A *copy* is one running instance of the application
//! under test, and a *lone* copy runs without the other copies. A `Fact` is one observation for the report, with a sentence and a
//! remark for the timeline.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::mem::discriminant;

use fencepost_document::collections::IntoTree;
use fencepost_document::wording::counted;

use super::fact::Fact;
use super::writes::{Targets, place, quoted};
use crate::names::worker_name;
use crate::runner::record::{ErrorSource, Exchange, Record, SeenError};
use crate::server::codec::text::without_identifiers;
use crate::time::shown_duration;

/// The *kind* of an error: its text without identifiers and the copy's name, which it shares with its repetitions.
pub(super) fn kind(error: &SeenError) -> String {
    let text = error.text.replace(
        &format!("copy-{}", worker_name(error.copy).to_lowercase()),
        "",
    );
    let words = without_identifiers(&text);
    match &error.source {
        // The number is a status of HTTP.
        ErrorSource::Reply(_) => format!("{} {words}", text.split(' ').next().unwrap_or_default()),
        ErrorSource::Exit(ending) => format!("{ending} {words}"),
        ErrorSource::Output => words,
    }
}

/// All occurrences of one error in a run. There is at least one.
pub(super) struct NewError<'a> {
    record: &'a Record,
    all: Vec<&'a SeenError>,
}

/// Returns the main error from a server, and the main error with which a copy exits. If there is neither, returns an error that a copy
/// prints.
///
/// `lone` has the kinds of error that lone copies get, which never count. `rivals` has the kinds that competing copies get in passing
/// runs, such as a rejected request for the lock. Those kinds count only if the error lasts.
pub(super) fn new_errors<'a>(
    record: &'a Record,
    lone: &BTreeSet<String>,
    rivals: &BTreeSet<String>,
) -> Vec<NewError<'a>> {
    let mut by_kind = BTreeMap::<_, Vec<_>>::new();
    for error in &record.errors {
        by_kind.entry(kind(error)).or_default().push(error);
    }
    let mut errors = Vec::from_iter(by_kind.into_iter().filter_map(|(kind, all)| {
        let error = NewError { record, all };
        (!lone.contains(&kind) && (!rivals.contains(&kind) || error.lasts())).then_some(error)
    }));
    // If an error repeats and outlasts the faults, the errors that end sooner only show that a copy has noticed the fault.
    if errors
        .iter()
        .any(|it| it.outlasts_faults() && it.all.len() > 1)
    {
        errors.retain(NewError::outlasts_faults);
    }
    if errors
        .iter()
        .any(|it| it.first().source != ErrorSource::Output)
    {
        errors.retain(|it| it.first().source != ErrorSource::Output);
    }
    errors.sort_by_key(|it| {
        (
            it.request().is_none(),
            Reverse((it.outlasts_faults(), it.all.len())),
            it.first().at,
        )
    });
    errors.dedup_by_key(|it| discriminant(&it.first().source));
    errors
}

impl<'a> NewError<'a> {
    fn first(&self) -> &'a SeenError {
        self.all[0]
    }

    /// The first request that has got this error as its reply, or `None` if the error is not a reply.
    pub(super) fn request(&self) -> Option<&'a Exchange> {
        match self.first().source {
            ErrorSource::Reply(index) => Some(&self.record.exchanges[index]),
            _ => None,
        }
    }

    fn outlasts_faults(&self) -> bool {
        let end = self.record.faults().map(|it| it.until).max();
        self.all.last().map(|it| it.at.time) > end
    }

    /// Whether the error recurs after the faults, and no copy succeeds with that request, or exits normally, after its first
    /// occurrence.
    pub(super) fn lasts(&self) -> bool {
        let (record, first) = (self.record, self.first());
        let has_success = match &first.source {
            ErrorSource::Reply(index) => {
                let patterns = |index: usize| {
                    record.exchanges[index]
                        .accesses
                        .iter()
                        .map(|it| &it.pattern)
                };
                let refused = record.errors.iter().map(|it| &it.source).into_set();
                (*index..record.exchanges.len()).any(|it| {
                    patterns(it).eq(patterns(*index)) && !refused.contains(&ErrorSource::Reply(it))
                })
            }
            ErrorSource::Exit(_) => record
                .exits
                .iter()
                .any(|it| it.at > first.at && it.status.success()),
            ErrorSource::Output => true,
        };
        self.all.len() > 1 && self.outlasts_faults() && !has_success
    }

    /// If another copy has successfully sent the same write before the rejected request, describes that earlier write.
    pub(super) fn collision(&self) -> Option<Fact> {
        let refused = self.request()?;
        let earlier = self.record.exchanges.iter().rfind(|it| {
            it.point.at < refused.point.at && it.is_write && it.request == refused.request
        })?;
        let (first, second) = (place(earlier.point), place(refused.point));
        (earlier.point.worker != refused.point.worker && !earlier.operations.is_empty()).then(
            || Fact {
                position: earlier.point.at.step + 1,
                targets: Targets::default(),
                remark: format!("first: {second} is the same request"),
                sentence: format!(
                    "{first} and {second} are the same request, and the first succeeds."
                ),
            },
        )
    }

    /// Describes the error. `known` is the text that the report already has, which is not repeated.
    pub(super) fn fact(&self, known: &str) -> Fact {
        let first = self.first();
        let (copy, time) = (worker_name(first.copy), shown_duration(first.at.time));
        let text = match first.text.strip_circumfix('"', '"') {
            Some(text) => text.replace("\\\"", "\""),
            None => first.text.clone(),
        };
        let is_known =
            !text.is_empty() && without_identifiers(known).contains(&without_identifiers(&text));
        let (event, remark) = match &first.source {
            ErrorSource::Reply(index) => {
                let request = &self.record.exchanges[*index];
                let (place, request) = (place(request.point), quoted(&request.request));
                (
                    format!("{place}, {request}, gets the error `{text}`"),
                    "a copy that runs alone never gets this reply".to_owned(),
                )
            }
            ErrorSource::Exit(ending) => (
                match () {
                    () if text.is_empty() => format!("At {time}, {copy} {ending}"),
                    () if is_known => format!("The first such exit is {copy}'s, at {time}"),
                    () => format!("At {time}, {copy} {ending}: `{text}`"),
                },
                "a copy that runs alone never ends like this".to_owned(),
            ),
            ErrorSource::Output => (
                format!("At {time}, {copy} prints `{text}`"),
                format!("{copy} prints `{text}`"),
            ),
        };
        let count = match self.all.len() {
            1 => "once".to_owned(),
            count => counted(count, "time"),
        };
        let sequel = if self.request().is_some() && self.lasts() {
            ", and that request never succeeds again"
        } else {
            ""
        };
        Fact {
            position: first.at.step,
            targets: Targets::of(self.request()),
            remark: format!("error: {remark}"),
            sentence: if is_known && self.all.len() == 1 && self.request().is_none() {
                String::new()
            } else {
                format!("{event}. This happens {count}{sequel}.")
            },
        }
    }
}

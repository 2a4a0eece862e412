//! Compares the writes of a failing run with the writes of runs that pass, and finds the first write that is extra, missing or
//! different.
//!
//! A *copy* is one running instance of the application under test, and a *lone* copy runs without the other copies. A *check* is the
//! user's query or command that examines the data after a run. The *kind* of a write is its server and its text without numbers and
//! identifiers. A kind is *routine* if a lone copy keeps sending it after its work is done, like a heartbeat.

use std::collections::{BTreeSet, HashMap};
use std::hash::Hash;

use super::writes::{Targets, Write, WriteKind, place};
use crate::runner::record::{FaultPoint, Record};

#[derive(Clone, Copy)]
pub(super) enum Difference {
    /// The failing run has an extra write. The value is the earlier write that it repeats, if there is one.
    Extra(Option<FaultPoint>),
    Missing,
    /// A write has other values.
    Changed,
    /// A write has other values, and a rival has written since the writing copy read the data. The values are that read, the rival's
    /// write and the copy's own write.
    LostUpdate([FaultPoint; 3]),
}

pub(super) struct Finding<'a> {
    pub(super) difference: Difference,
    /// The write that differs. A missing write comes from the passing run, and any other write from the failing run.
    pub(super) write: &'a Write,
    /// A remark on the write, for the timeline.
    pub(super) remark: String,
    pub(super) sentence: String,
}

/// The writes that a check sees in a failing run and in passing runs.
pub(super) struct Runs<'a> {
    pub(super) failing: Vec<&'a Write>,
    pub(super) passing: Vec<&'a Write>,
    /// The writes of another run of a lone copy. They show which values vary anyway.
    pub(super) other: Vec<&'a Write>,
    /// The writes of the run of all copies, if that run passes without a fault.
    pub(super) together: Vec<&'a Write>,
    pub(super) routine: &'a BTreeSet<WriteKind>,
}

fn text(write: &Write) -> (usize, &str) {
    (write.point.node, &write.access.text)
}

/// Subtracts `others` from `writes` as multisets, comparing by `key`. The latest writes with each key remain.
fn surplus<'a, K: Eq + Hash>(
    writes: &[&'a Write],
    others: &[&'a Write],
    key: impl Fn(&'a Write) -> K,
) -> Vec<&'a Write> {
    let mut balances = HashMap::<K, isize>::new();
    for write in others {
        *balances.entry(key(write)).or_default() += 1;
    }
    let is_beyond = |write: &&'a Write| {
        let balance = balances.entry(key(write)).or_default();
        *balance -= 1;
        *balance < 0
    };
    writes.iter().copied().filter(is_beyond).collect()
}

impl<'a> Runs<'a> {
    /// Chooses the difference to report. A repeated write is not blamed if a write to the same data is also missing, because the
    /// repetition may be an attempt to recover.
    pub(super) fn first_difference(&self, record: &Record) -> Option<Finding<'a>> {
        let (missing, changed) = (self.missing(), self.changed(record));
        // Two updates from the same read can have the same text. Neither is a repetition unless there are too many.
        if missing.is_none()
            && changed
                .as_ref()
                .is_some_and(|it| matches!(it.difference, Difference::LostUpdate(_)))
            && self.beyond_passing(|it| &it.kind).is_empty()
        {
            return changed;
        }
        let is_complete = |it: &Finding<'_>| {
            missing
                .as_ref()
                .is_none_or(|missing| !Targets::of_write(missing.write).names(it.write))
        };
        self.repeated()
            .filter(is_complete)
            .or(missing)
            .or_else(|| self.extra())
            .or(changed)
    }

    /// The failing run's writes beyond those of any passing run.
    fn beyond_passing<K: Eq + Hash>(&self, key: impl Fn(&'a Write) -> K) -> Vec<&'a Write> {
        let allowed = [
            self.passing.clone(),
            surplus(&self.together, &self.passing, &key),
        ]
        .concat();
        surplus(&self.failing, &allowed, key)
    }

    /// Finds a write that is surplus both by its kind and by its text. Routine writes are ignored, because their number depends only on
    /// the length of a run.
    fn unmatched(&self, by_kind: &[&'a Write], by_text: &[&'a Write]) -> Option<&'a Write> {
        let write = by_kind.iter().find(|it| !self.routine.contains(&it.kind))?;
        let alike = by_text.iter().copied().filter(|it| it.kind == write.kind);
        // Prefer that same write, if it is also surplus by its text.
        alike.min_by_key(|it| !std::ptr::eq(*it, *write))
    }

    fn repeated(&self) -> Option<Finding<'a>> {
        let (write, first, count) = self.beyond_passing(text).into_iter().find_map(|write| {
            let first = *self.failing.iter().find(|it| text(it) == text(write))?;
            let count = self
                .passing
                .iter()
                .filter(|it| text(it) == text(write))
                .count();
            let is_routine = count > 1 && self.routine.contains(&write.kind);
            (!std::ptr::eq(first, write) && !is_routine).then_some((write, first, count))
        })?;
        let usual = match count {
            0 => "does not have this write".to_owned(),
            1 => "has it once".to_owned(),
            count => format!("has it {count} times"),
        };
        let fact = format!("repeats {}. A passing run {usual}", place(first.point));
        Some(Finding {
            difference: Difference::Extra(Some(first.point)),
            write,
            remark: format!("extra: this write {fact}"),
            sentence: format!("{}, {write}, {fact}.", place(write.point)),
        })
    }

    fn extra(&self) -> Option<Finding<'a>> {
        let write = self.unmatched(
            &self.beyond_passing(|it| &it.kind),
            &self.beyond_passing(text),
        )?;
        let original = self
            .failing
            .iter()
            .rfind(|it| it.kind == write.kind && it.point.at < write.point.at);
        Some(Finding {
            difference: Difference::Extra(original.map(|it| it.point)),
            write,
            remark: "extra: a passing run does not have this write".to_owned(),
            sentence: format!(
                "{}, {write}, is an extra write that a passing run does not have.",
                place(write.point)
            ),
        })
    }

    pub(super) fn missing(&self) -> Option<Finding<'a>> {
        let (passing, failing) = (&self.passing, &self.failing);
        let write = self.unmatched(
            &surplus(passing, failing, |it| &it.kind),
            &surplus(passing, failing, text),
        )?;
        Some(Finding {
            difference: Difference::Missing,
            write,
            remark: format!("missing: a passing run writes {write}"),
            sentence: format!("A passing run has the write {write}, which is missing here."),
        })
    }

    fn changed(&self, record: &Record) -> Option<Finding<'a>> {
        let mut lacking = surplus(&self.passing, &self.failing, text);
        let (difference, sequel) = match self.lost_update(record) {
            Some((steps, sentence)) => (Difference::LostUpdate(steps), sentence),
            None => {
                // Ignore the writes whose text differs even between two lone runs.
                lacking.retain(|write| self.other.iter().any(|it| text(it) == text(write)));
                (Difference::Changed, String::new())
            }
        };
        self.beyond_passing(text).into_iter().find_map(|write| {
            let usual = lacking.iter().find(|it| it.kind == write.kind)?;
            Some(Finding {
                difference,
                write,
                remark: format!("different: a passing run writes {usual}"),
                sentence: format!(
                    "{} is {write}, where a passing run has {usual}.{sequel}",
                    place(write.point)
                ),
            })
        })
    }

    /// Finds a read-modify-write race: a copy reads a key or table, and a rival writes it before the copy does. Returns the read, the
    /// rival's write and the copy's write, with a further sentence for the report.
    fn lost_update(&self, record: &Record) -> Option<([FaultPoint; 3], String)> {
        self.failing.iter().find_map(|&write| {
            let (targets, own) = (Targets::of_write(write), write.point);
            let mut earlier = record
                .exchanges
                .iter()
                .filter(|it| it.point.worker == own.worker && it.point.at < own.at);
            let read = earlier
                .rfind(|it| targets.has_any_of(it))
                .filter(|it| !it.is_write)?
                .point;
            let is_between =
                |it: &&&Write| (read.at..own.at).contains(&it.point.at) && targets.names(it);
            let rival = self.failing.iter().find(is_between)?.point;
            let sentence = format!(
                " {} comes between {} and #{}, which read and write the same data.",
                place(rival),
                place(read),
                own.request
            );
            Some(([read, rival, own], sentence))
        })
    }
}

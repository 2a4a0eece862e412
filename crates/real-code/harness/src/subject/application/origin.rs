//! Finds the earlier request at which a failure of an application began, given a write by which the failing run differs from passing
//! runs.
//!
//! A *copy* is one running instance of the application under test, and a *lone* copy runs without the other copies. The *kind* of a
//! write is its server and its text without numbers and identifiers. A `Fact` is one observation for the report, with a sentence and a
//! remark for the timeline.

use std::collections::{BTreeSet, HashSet};

use fencepost_document::collections::OrderBy;

use super::fact::Fact;
use super::writes::{Targets, Write, WriteKind, place};
use crate::runner::record::{Exchange, FaultPoint, Record};

/// How many unusual commands of a pipeline are quoted.
const MOST_QUOTED: usize = 3;
/// A shorter word with a digit may be there by chance.
const SHORTEST_IDENTIFIER: usize = 8;

/// Finds the write that starts a job for the second time, if the `repeated` write contains the job's identifier.
pub(super) fn second_start(all: &[Write], repeated: &Write) -> Option<Fact> {
    let words = repeated
        .access
        .text
        .split(|it: char| it.is_whitespace() || "\"',()".contains(it));
    let words = words.filter(|it| it.len() >= SHORTEST_IDENTIFIER && it.contains(char::is_numeric));
    let identifier = words.max_by_key(|it| it.len())?;
    let of_job = Vec::from_iter(
        all.iter()
            .filter(|it| it.point.at < repeated.point.at && it.access.text.contains(identifier)),
    );
    let original = of_job
        .iter()
        .position(|it| it.access.text == repeated.access.text)?;
    let (before, after) = of_job.split_at(original);
    let first = before.first()?;
    let again = after.iter().find(|it| it.kind == first.kind)?;
    let fact = format!(
        "starts the work on `{identifier}` again, as {} did",
        place(first.point)
    );
    Some(Fact {
        position: again.position(),
        targets: Targets::of_write(again),
        remark: format!("again: this write {fact}"),
        sentence: format!("{}, {again}, {fact}.", place(again.point)),
    })
}

/// In a run without faults, finds the request that both copies sent last before they began to work on the same `data`. That request was
/// probably meant to exclude the other copy. `steps` has one request of each copy's work.
pub(super) fn shared_claim(
    record: &Record,
    data: &Targets,
    steps: [FaultPoint; 2],
) -> Option<Fact> {
    let claim = |step: FaultPoint| {
        record.exchanges.iter().rfind(|it| {
            let can_write = it.is_write && it.accesses.iter().any(|it| it.can_write);
            it.point.worker == step.worker
                && it.point.at < step.at
                && can_write
                && !data.has_any_of(it)
        })
    };
    let mut claims = [claim(steps[0])?, claim(steps[1])?];
    claims.order_by(|it| it.point.at);
    let patterns = |it: &Exchange| Vec::from_iter(it.accesses.iter().map(|it| it.pattern.clone()));
    let [first, second] = claims;
    let has_fault = record.faults().next().is_some();
    let (earlier, later) = (place(first.point), place(second.point));
    (!has_fault && patterns(first) == patterns(second)).then(|| Fact {
        position: second.point.at.step + 1,
        targets: Targets::default(),
        remark: format!(
            "both: this request and {earlier} let two copies work at the same \
                 time"
        ),
        sentence: format!(
            "Both copies continue after the same request, {earlier} and \
                 {later}, and then work at the same time."
        ),
    })
}

/// Describes the writes whose kind is not `usual`, in the first request since the fault that has such writes.
pub(super) fn unusual(record: &Record, all: &[Write], usual: &BTreeSet<WriteKind>) -> Option<Fact> {
    let fault = record.applied.first().map(|it| it.from).unwrap_or_default();
    let (before, after) = all.split_at(all.partition_point(|it| it.point.at < fault));
    let known = HashSet::<_>::from_iter(before.iter().map(|it| &it.kind));
    let unusual = after
        .iter()
        .filter(|it| !usual.contains(&it.kind) && !known.contains(&it.kind));
    let point = unusual.clone().next()?.point;
    let writes = Vec::from_iter(unusual.filter(|it| it.point.at == point.at));
    let mut targets = Targets::default();
    writes
        .iter()
        .for_each(|it| targets.merge(&Targets::of_write(it)));
    let quoted = Vec::from_iter(writes.iter().take(MOST_QUOTED).map(ToString::to_string));
    Some(Fact {
        position: point.at.step + 1,
        targets,
        remark: "unusual: a copy that runs alone does not send such a write".to_owned(),
        sentence: format!(
            "{} is the first write that a copy never sends when it runs alone: {}.",
            place(point),
            quoted.join(", ")
        ),
    })
}

//! Reads a run after which a check has failed. Nothing here decides a verdict.

use std::collections::BTreeSet;

use fencepost_document::wording::truncated;

use crate::application::Baseline;
use crate::findings::{Action, Symptom};
use crate::runner::record::{Exchange, Moment, Record};
use crate::schedule::worker_name;

/// The text of a fault ends with its request, which can be long.
const LONGEST_FAULT: usize = 110;

/// The exchanges from then on that a lone copy would not have after its work.
fn busy<'a>(record: &'a Record, baseline: &Baseline, from: Moment) -> Vec<&'a Exchange> {
    let later = record.exchanges.iter().filter(|it| it.point.at >= from);
    later
        .filter(|it| !baseline.idle_patterns.contains(&it.pattern))
        .collect()
}

/// The number of steps up to the last instant with a fault, a write that is work, or a new kind of request.
pub(super) fn busy_steps(record: &Record, baseline: &Baseline) -> usize {
    let from = record.applied.last().map(|it| it.from).unwrap_or_default();
    let (mut exchanges, mut seen) = (busy(record, baseline, from), BTreeSet::new());
    exchanges.retain(|it| it.is_write || it.point.at.time > from.time && seen.insert(&it.pattern));
    let last = exchanges.last().map_or(from.time, |it| it.point.at.time);
    record.steps.partition_point(|it| it.time <= last)
}

/// What a rival does while the commit of the last deviation waits, if it then sends the same statement.
fn overlap(record: &Record) -> Option<String> {
    let last = record
        .applied
        .last()
        .filter(|it| it.fault.kind.delays_commit())?;
    let (copy, number) = (last.fault.worker, last.fault.request);
    let mut during = record
        .exchanges
        .iter()
        .filter(|it| it.point.at >= last.from && it.point.at.time <= last.until);
    let own = during.find(|it| (it.point.worker, it.point.request) == (copy, number))?;
    let rival = during
        .find(|it| it.point.worker != copy && it.is_write && it.operations == own.operations)?;
    Some(format!(
        "{} runs the same statement (#{}) before {}'s (#{number}) has committed, so it does not see that change.",
        worker_name(rival.point.worker),
        rival.point.request,
        worker_name(copy)
    ))
}

/// `is_untouched` says that the check sees what it saw before any copy ran.
pub(super) fn cause(record: &Record, baseline: &Baseline, is_untouched: bool) -> (Symptom, String) {
    let Some(applied) = record.applied.iter().find(|it| !it.fault.kind.is_order()) else {
        if let Some(overlap) = overlap(record) {
            return (Symptom::Overlap, overlap);
        }
        let text = "It needs no fault.";
        return (Symptom::Race, text.to_owned());
    };
    let faults = record
        .steps
        .iter()
        .filter(|it| it.action == Action::Fault)
        .filter_map(|it| {
            let (text, copy) = (it.text.strip_prefix("FAULT: ")?, worker_name(it.worker?));
            let text = match text.strip_suffix(')') {
                Some(open) => truncated(open, LONGEST_FAULT) + ")",
                None => text.to_owned(),
            };
            Some(match text.split_once(' ') {
                Some(("pauses" | "crashes" | "is", _)) => format!("{copy} {text}."),
                Some(("its", rest)) => format!("{copy}'s {rest}."),
                _ => format!("For {copy}, {text}."),
            })
        });
    let faults = Vec::from_iter(faults).join(" ");
    if let Some(overlap) = overlap(record) {
        return (Symptom::Overlap, format!("{faults} {overlap}"));
    }
    if let [.., last] = record.applied[..]
        && last.fault.kind.is_order()
    {
        let (copy, request) = (worker_name(last.fault.worker), last.fault.request);
        return (
            Symptom::RaceAfterFault,
            format!("{faults} Later, a rival overtakes {copy}'s write (#{request})."),
        );
    }
    let mut writes = busy(record, baseline, applied.from);
    writes.retain(|it| it.is_write);
    let copy = applied.fault.worker;
    let exit = record
        .exits
        .iter()
        .find(|it| it.copy == copy && it.at > applied.from);
    let follows = |own: &Exchange, rival: &Exchange| {
        own.point.at > rival.point.at || applied.fault.kind.can_free_lock()
    };
    let (own, rivals): (Vec<&Exchange>, Vec<_>) =
        writes.iter().partition(|it| it.point.worker == copy);
    let late = own.into_iter().find(|it| {
        let is_same_process = exit.is_none_or(|exit| it.point.at < exit.at);
        rivals.first().is_some_and(|rival| follows(it, rival))
            && (it.point.request == applied.fault.request || is_same_process)
    });
    let rival =
        late.and_then(|late| late.most_alike(rivals.into_iter().filter(|it| follows(late, it))));
    let has_written = record
        .exchanges
        .iter()
        .any(|it| it.is_write && it.point.at >= applied.from);
    let (symptom, sequel) = match rival.zip(late) {
        _ if is_untouched => (
            Symptom::NoProgress,
            " The check then sees what it saw before any copy ran.".to_owned(),
        ),
        Some((rival, late)) => (
            Symptom::LateWrite,
            format!(
                " {} then sends a write (#{}), and {} still goes on with its own (#{}).",
                worker_name(rival.point.worker),
                rival.point.request,
                worker_name(copy),
                late.point.request
            ),
        ),
        None if !has_written => (
            Symptom::NoProgress,
            " No copy writes anything after that.".to_owned(),
        ),
        None => (Symptom::Interruption, String::new()),
    };
    (symptom, faults + &sequel)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runner::record::FaultPoint;

    fn write(node: usize, text: &'static str) -> Exchange {
        let point = FaultPoint {
            node,
            ..FaultPoint::start(0)
        };
        Exchange::of(point, "", text, true)
    }

    #[test]
    fn a_late_write_is_paired_with_the_same_write_of_the_rival() {
        let lock = write(0, "SET shop payment");
        let [begin, record, again] =
            ["shop b", "shop b payment", "shop payment again"].map(|it| write(1, it));
        let late = write(1, "shop a payment");
        let paired = |writes: &[&Exchange]| {
            late.most_alike(writes.iter().copied())
                .unwrap()
                .text
                .clone()
        };
        assert_eq!(paired(&[&lock, &begin, &record, &again]), record.text);
        assert_eq!(paired(&[&lock, &begin]), begin.text);
        assert_eq!(paired(&[&lock]), lock.text);
    }
}

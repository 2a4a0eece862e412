//! Reads a run after which a check has failed. Nothing here decides a verdict.

use std::collections::BTreeSet;

use fencepost_document::wording::truncated;

use crate::application::Baseline;
use crate::findings::{Action, Symptom};
use crate::runner::record::{Applied, Exchange, Moment, Record};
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

/// Whether the process that a fault has struck goes on writing, although a rival has taken up the work.
fn writes_beside_rival(record: &Record, baseline: &Baseline, applied: &Applied) -> bool {
    let (fault, mut exits) = (applied.fault, record.exits.iter());
    let exit = exits.find(|it| it.copy == fault.worker && it.at > applied.from);
    let writes = busy(record, baseline, applied.from).into_iter();
    let writes = writes.filter(|it| it.is_write).map(|it| it.point);
    let (own, rivals): (Vec<_>, Vec<_>) = writes.partition(|it| it.worker == fault.worker);
    rivals.first().is_some_and(|rival| {
        own.iter().any(|it| {
            let is_same_process = exit.is_none_or(|exit| it.at < exit.at);
            (it.at > rival.at || fault.kind.can_free_lock())
                && (it.request == fault.request || is_same_process)
        })
    })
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
    let mut writes = record.exchanges.iter();
    let has_written = writes.any(|it| it.is_write && it.point.at >= applied.from);
    let (symptom, sequel) = if is_untouched {
        let text = " The check then sees what it saw before any copy ran.";
        (Symptom::NoProgress, text)
    } else if writes_beside_rival(record, baseline, applied) {
        (Symptom::LateWrite, "")
    } else if !has_written {
        (Symptom::NoProgress, " No copy writes anything after that.")
    } else {
        (Symptom::Interruption, "")
    };
    (symptom, faults + sequel)
}

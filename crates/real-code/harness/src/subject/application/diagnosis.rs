//! Words the faults of a run after which a check has failed. Nothing here decides a verdict.

use std::collections::BTreeSet;

use crate::application::Baseline;
use crate::names::worker_name;
use crate::runner::beginning::Beginning;
use crate::runner::record::{Exchange, Moment, Record};

/// The exchanges since `from`, without those that an idle copy has too.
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
pub(super) fn overlap(record: &Record) -> Option<String> {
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

/// The faults and changes of order, in sentences.
pub(super) fn faults(record: &Record) -> String {
    if record.faults().next().is_none() {
        return overlap(record).unwrap_or_else(|| "This happens without any fault.".to_owned());
    }
    let faults = record.beginnings.iter().filter_map(Beginning::sentence);
    let faults = Vec::from_iter(faults).join(" ");
    if let Some(overlap) = overlap(record) {
        return format!("{faults} {overlap}");
    }
    if let [.., last] = record.applied[..]
        && last.fault.kind.is_order()
    {
        let (copy, request) = (worker_name(last.fault.worker), last.fault.request);
        return format!("{faults} Later, another copy overtakes {copy}'s write (#{request}).");
    }
    faults
}

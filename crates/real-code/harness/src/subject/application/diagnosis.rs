//! Describes in words the faults of a run after which a check of an application has failed. Nothing here decides a verdict.
//!
//! A *copy* is one process of the application, and a *rival* is another copy. A *check* is the user's query or command that examines
//! the data after a run. An *exchange* is a request with its response, and its *pattern* is its text without the values that vary.
//! The `Baseline` is what runs without faults have shown. `record.applied` lists the faults and the changes of order that have
//! happened in the run.

use std::collections::BTreeSet;

use crate::application::Baseline;
use crate::names::worker_name;
use crate::runner::beginning::Beginning;
use crate::runner::record::{Exchange, Moment, Record};

/// The exchanges since `from`, without the exchanges that a copy also makes when it has no more work.
fn busy<'a>(record: &'a Record, baseline: &Baseline, from: Moment) -> Vec<&'a Exchange> {
    let later = record.exchanges.iter().filter(|it| it.point.at >= from);
    later
        .filter(|it| !baseline.idle_patterns.contains(&it.pattern))
        .collect()
}

/// The number of steps before the run becomes uneventful. They reach to the last time at which there is a fault, a write that is a
/// part of the work, or a request with a new pattern.
pub(super) fn busy_steps(record: &Record, baseline: &Baseline) -> usize {
    let from = record.applied.last().map(|it| it.from).unwrap_or_default();
    let (mut exchanges, mut seen) = (busy(record, baseline, from), BTreeSet::new());
    exchanges.retain(|it| it.is_write || it.point.at.time > from.time && seen.insert(&it.pattern));
    let last = exchanges.last().map_or(from.time, |it| it.point.at.time);
    record.steps.partition_point(|it| it.time <= last)
}

/// Describes an overlap of two statements, if the last fault or change of order has delayed a copy's commit, and a rival has run the
/// same statement during that delay.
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

/// Describes the faults and the changes of order of a run, in sentences.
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

//! Runs a schedule again: after it has diverged, and to shrink and confirm its violations.
//!
//! A *schedule* is the work and the faults of one run, and a `Trial` is a schedule that is planned to run. A run has *diverged* if
//! the programs sent other requests than before, so that a fault could not be injected at its planned place. A violation is
//! *confirmed* when a second run shows a violation of the same *class*, which means the same property, cause and defects. To
//! *shrink* a schedule is to remove a fault or a worker that the violation does not need. A *lane* is a set of servers and workers,
//! and the *subject* runs a schedule on a lane and finds its violations.

use super::lane::Lane;
use super::subject::Subject;
use super::trial::{Examples, Outcome, Trial};
use crate::error::Result;
use crate::findings::Class;
use crate::schedule::Schedule;

/// How often a schedule runs before it counts as diverged, or a violation as unconfirmed.
const ATTEMPTS: usize = 3;

/// Runs a trial, and repeats it if it diverges, up to `ATTEMPTS` runs in total. Returns the outcome of the last run.
pub(super) fn attempt(subject: &impl Subject, lane: &mut Lane, trial: &Trial) -> Result<Outcome> {
    let mut attempts = 0;
    loop {
        let outcome = subject.judge(lane, trial.clone())?;
        attempts += 1;
        if !outcome.has_diverged() || attempts == ATTEMPTS {
            return Ok(outcome);
        }
    }
}

/// Runs a schedule again, and returns those of the wanted violations that recur.
fn replay(
    subject: &impl Subject,
    lane: &mut Lane,
    schedule: &Schedule,
    wanted: &[Class],
) -> Result<Examples> {
    lane.news.begin(format!(
        "running {schedule}, to see whether a finding recurs"
    ));
    let outcome = subject.judge(lane, Trial::of(schedule.clone()))?;
    let mut examples = outcome.examples();
    examples.retain(|class, _| !outcome.has_diverged() && wanted.contains(class));
    Ok(examples)
}

/// The schedules with one fault less. Also the schedule without its last worker, if at least `fewest_workers` remain and the last
/// worker does not have a fault.
fn smaller(schedule: &Schedule, fewest_workers: usize) -> Vec<Schedule> {
    // The schedule without its last fault has run already.
    let mut smaller: Vec<_> = (1..schedule.faults.len())
        .map(|index| {
            let mut smaller = schedule.clone();
            smaller.faults.remove(index - 1);
            smaller
        })
        .collect();
    let last = schedule.workload.0.len() - 1;
    if last >= fewest_workers && schedule.faults.iter().all(|it| it.worker < last) {
        let mut without_last = schedule.clone();
        without_last.workload.0.pop();
        smaller.push(without_last);
    }
    smaller
}

/// Returns an example for each `wanted` class that can be confirmed, with a schedule that is shrunk as far as possible. Every
/// example comes from a run that repeats the result of an earlier run.
pub(super) fn confirm(
    subject: &impl Subject,
    lane: &mut Lane,
    (schedule, wanted): &(Schedule, Vec<Class>),
) -> Result<Examples> {
    let (mut examples, mut missing) = (Examples::new(), wanted.clone());
    // A class that a smaller schedule shows has been seen only once in that schedule. The recursive call shrinks that schedule
    // further, and confirms the class.
    for smaller in smaller(schedule, lane.settings.fewest_workers) {
        let seen = Vec::from_iter(replay(subject, lane, &smaller, &missing)?.into_keys());
        if !seen.is_empty() {
            examples.extend(confirm(subject, lane, &(smaller, seen))?);
            missing.retain(|it| !examples.contains_key(it));
        }
    }
    // The classes that are still missing need the whole schedule.
    for _ in 0..ATTEMPTS {
        if !missing.is_empty() {
            examples.extend(replay(subject, lane, schedule, &missing)?);
            missing.retain(|it| !examples.contains_key(it));
        }
    }
    Ok(examples)
}

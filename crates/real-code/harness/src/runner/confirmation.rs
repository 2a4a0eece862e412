//! Runs a schedule again: after it has diverged, and to shrink and confirm its violations.

use super::lane::Lane;
use super::subject::Subject;
use super::trial::{Examples, Outcome, Trial};
use crate::error::Result;
use crate::findings::Class;
use crate::schedule::Schedule;

/// How often a schedule runs before it counts as diverged, or a violation as unconfirmed.
const ATTEMPTS: usize = 3;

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

/// The schedules that lack one fault, or a worker beyond the first rival.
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

/// Shrinks a schedule for each violation. Every example comes from a run that repeats an earlier one.
pub(super) fn confirm(
    subject: &impl Subject,
    lane: &mut Lane,
    (schedule, wanted): &(Schedule, Vec<Class>),
) -> Result<Examples> {
    let (mut examples, mut missing) = (Examples::new(), wanted.clone());
    for smaller in smaller(schedule, lane.settings.fewest_workers) {
        let seen = Vec::from_iter(replay(subject, lane, &smaller, &missing)?.into_keys());
        if !seen.is_empty() {
            examples.extend(confirm(subject, lane, &(smaller, seen))?);
            missing.retain(|it| !examples.contains_key(it));
        }
    }
    for _ in 0..ATTEMPTS {
        if !missing.is_empty() {
            examples.extend(replay(subject, lane, schedule, &missing)?);
            missing.retain(|it| !examples.contains_key(it));
        }
    }
    Ok(examples)
}

//! Plans and judges the schedule without faults in which each worker uses its lock object a second time.
//!
//! A *worker* is a process that uses the lock library under test. A *round* is one acquisition of the lock, the work and the release. A
//! *hold* is the time between a worker's output lines `hold` and `drop`, in which the worker believes that it holds the lock. A
//! *support file* is the code from `fencepost new` that runs a worker's rounds and reports its exceptions. A *defect* is a known kind
//! of bug, which has a name.
//!
//! A worker may be written for only one round. Whatever only the second round shows is therefore reported as a separate defect,
//! `failed-reuse`, which the user can accept.

use fencepost_document::collections::IntoTree;

use super::Workers;
use crate::clue::Clue;
use crate::defect::{Defect, Evidence, Reason};
use crate::error::Result;
use crate::findings::{Ambiguity, Observations, Violation};
use crate::names::worker_name;
use crate::options::Options;
use crate::property::{Cause, Property};
use crate::runner::lane::Lane;
use crate::runner::record::{ErrorKind, Record};
use crate::runner::trial::{Outcome, Trial};
use crate::schedule::{AddedRound, Schedule};
use crate::workload::Work;

pub(super) fn schedule(options: &Options) -> Option<Schedule> {
    let mut workload = options
        .adds_round()
        .then(|| options.workloads().remove(0))?;
    // Endless work has no second round.
    for work in workload.0.iter_mut().filter(|it| **it == Work::Endless) {
        *work = Work::Short;
    }
    Some(Schedule {
        added_round: Some(AddedRound::AfterUsualRest),
        ..Schedule::without_faults(workload)
    })
}

/// Whether the workers have attempted a second round. Without a support file that reports errors, a worker may ignore
/// `FENCEPOST_ROUNDS`.
pub(super) fn was_begun(record: &Record) -> bool {
    let mut workers = record.workers.iter().enumerate();
    record.breach.is_some()
        || workers.any(|(worker, conduct)| {
            conduct.reports_errors
                || record.holds_of(worker).count() > 1
                || conduct.exit.is_some_and(|it| !it.1.success())
        })
}

/// Replaces the violations that a single round does not have by `failed-reuse`.
pub(super) fn judge(workers: &Workers, lane: &mut Lane, mut outcome: Outcome) -> Result<Outcome> {
    // A run that ends early, for example at its limit of steps, is judged here as a failure of the second round.
    let is_restless = outcome.record.early_end.take().is_some();
    // Discard the measurements, because the report's measurements are about a single round.
    outcome.observations = Observations {
        ambiguities: outcome.observations.ambiguities,
        without_rival: outcome.observations.without_rival,
        ..Observations::default()
    };
    let record = &outcome.record;
    let undeclared = undeclared_error(record);
    if outcome.violations.is_empty() && undeclared.is_none() && !is_restless {
        return Ok(outcome);
    }

    let mut once = outcome.trial.schedule.clone();
    once.added_round = None;
    let once = workers.examine(lane, Trial::of(once))?;
    // An error that means "the lock is taken" would also have been raised for the waiter in a single round.
    let ambiguities = &once.observations.ambiguities;
    let undeclared = undeclared.filter(|_| !ambiguities.contains_key(&Ambiguity::UndeclaredError));
    if undeclared.is_some() {
        let ambiguities = &mut outcome.observations.ambiguities;
        ambiguities.remove(&Ambiguity::UndeclaredError);
    }
    let restless = (is_restless && once.record.early_end.is_none()).then(|| unfinished(record));
    let new = outcome
        .violations
        .iter()
        .filter(|new| !keeps_its_name(new) && is_new_failure(new, &once.violations));
    let new = new.map(|it| {
        let worker = it.evidence.first().map(|it| it.worker);
        failed_reuse(record, worker, &it.message, it.steps)
    });
    let first = new.chain(undeclared).min_by_key(|it| it.steps);
    let first = first.or(restless).filter(|_| was_begun(record));
    let classes = once.violations.iter().map(Violation::class).into_set();
    outcome
        .violations
        .retain(|found| keeps_its_name(found) || classes.contains(&found.class()));
    outcome.violations.extend(first);
    Ok(outcome)
}

/// Whether a violation is not renamed to `failed-reuse`, because it has a known cause other than the second use: a fault, a rounded
/// time, or the way in which the holder renews.
fn keeps_its_name(violation: &Violation) -> bool {
    let mut clues = violation.evidence.iter().filter_map(Evidence::clue);
    clues.any(|clue| matches!(clue, Clue::RoundedTime { .. }))
        || matches!(
            violation.property,
            Property::UseAfterFault | Property::GrowingLease | Property::RenewalMargin
        )
}

/// A lock that is broken in one round can violate further properties in two, so a new failure needs a new defect.
pub(super) fn is_new_failure(violation: &Violation, known: &[Violation]) -> bool {
    let known = Vec::from_iter(known.iter().filter(|it| is_failure(it)));
    let defects = known.iter().flat_map(|it| it.defects()).into_set();
    is_failure(violation) && (known.is_empty() || !violation.defects().is_subset(&defects))
}

/// Whether the violation is worse than what a correct lock may show.
pub(super) fn is_failure(violation: &Violation) -> bool {
    let defects = violation.defects();
    violation.cause != Cause::Lease
        && (defects.is_empty() || defects.iter().any(|it| !it.is_note()))
}

/// Finds an error in a second acquisition while nobody holds the lock, in a worker that has not declared which errors mean that the
/// lock is taken.
fn undeclared_error(record: &Record) -> Option<Violation> {
    record.holds.iter().find_map(|hold| {
        let mut errors = record.workers[hold.worker].errors.iter();
        let error = errors.find(|it| it.kind == ErrorKind::Undeclared && it.at > hold.from)?;
        if record.holds.iter().any(|it| it.includes(error.at)) {
            return None;
        }
        let name = worker_name(hold.worker);
        let message = format!("the acquisition by {name} fails: {}", error.text);
        Some(failed_reuse(
            record,
            Some(hold.worker),
            &message,
            error.at.step,
        ))
    })
}

/// The violation for a run that has ended early.
pub(super) fn unfinished(record: &Record) -> Violation {
    match &record.breach {
        Some(breach) => failed_reuse(record, None, breach, record.steps.len()),
        None => {
            let steps = record.holds.last().map_or(0, |hold| hold.from.step);
            failed_reuse(
                record,
                None,
                "the workers keep running, and never finish or wait",
                steps,
            )
        }
    }
}

/// Creates the violation. Without a `worker`, it is blamed on the first worker that has held the lock.
fn failed_reuse(record: &Record, worker: Option<usize>, message: &str, steps: usize) -> Violation {
    let first_holder = record.holds.first().map_or(0, |it| it.worker);
    Violation {
        property: Property::SecondUse,
        cause: Cause::Library,
        evidence: vec![Evidence {
            reason: Reason::Defect(Defect::FailedReuse),
            worker: worker.unwrap_or(first_holder),
            time: record.steps[..steps].last().map_or(0, |it| it.time),
            steps,
        }],
        message: message.to_owned(),
        steps,
    }
}

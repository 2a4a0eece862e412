//! Tries one schedule on a lane, and shrinks and replays its violations.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::judge::{Judge, Violation};
use super::lane::Lane;
use super::record::Record;
use super::run::{Setup, run};
use crate::error::{Error, Result};
use crate::findings::{Example, Traits};
use crate::property::{Cause, Property};
use crate::schedule::Schedule;

/// How often a schedule runs before it counts as diverged, or a violation as unconfirmed.
const ATTEMPTS: usize = 3;

/// A schedule to try.
#[derive(Clone)]
pub(super) struct Trial {
    pub(super) schedule: Schedule,
    /// The digest of the steps before its last fault, in the run without that fault.
    pub(super) prefix: Option<u64>,
    /// What is violated even without that fault.
    pub(super) inherited: Arc<BTreeSet<(Property, Cause)>>,
}

pub(super) struct Outcome {
    pub(super) trial: Trial,
    pub(super) record: Record,
    pub(super) violations: Vec<Violation>,
}

impl Outcome {
    pub(super) fn has_diverged(&self) -> bool {
        self.record.applied.len() != self.trial.schedule.faults.len()
            || self
                .trial
                .prefix
                .is_some_and(|it| self.record.applied.last().map(|it| it.prefix) != Some(it))
    }
}

fn run_and_judge(
    lane: &mut Lane<'_>,
    traits: &Traits,
    schedule: &Schedule,
) -> Result<(Record, Vec<Violation>)> {
    let options = lane.options;
    let setup = Setup {
        schedule,
        lock_key: traits.lock_key.as_deref(),
        alone: None,
    };
    let record = run(lane, setup).map_err(|error| match error {
        Error::Failed(message) => Error::new(format!(
            "{message}\n  Repeat it:  {}",
            options.repeat_command(schedule)
        )),
        Error::Interrupted => error,
    })?;
    let violations = Judge {
        options,
        traits,
        schedule,
        record: &record,
    }
    .violations()?;
    Ok((record, violations))
}

pub(super) fn attempt(lane: &mut Lane<'_>, traits: &Traits, trial: &Trial) -> Result<Outcome> {
    let mut attempts = 0;
    loop {
        let (record, violations) = run_and_judge(lane, traits, &trial.schedule)?;
        let outcome = Outcome {
            trial: trial.clone(),
            record,
            violations,
        };
        attempts += 1;
        if !outcome.has_diverged() || attempts == ATTEMPTS {
            return Ok(outcome);
        }
    }
}

/// Runs a schedule again, and returns those of the wanted violations that recur.
fn replay(
    lane: &mut Lane<'_>,
    traits: &Traits,
    schedule: &Schedule,
    wanted: &[(Property, Cause)],
) -> Result<Examples> {
    let (record, violations) = run_and_judge(lane, traits, schedule)?;
    let has_all_faults = record.applied.len() == schedule.faults.len();
    let recurring = violations
        .into_iter()
        .filter(|it| has_all_faults && wanted.contains(&(it.property, it.cause)));
    let examples = recurring.map(
        |Violation {
             property,
             cause,
             message,
             steps,
         }| {
            let timeline = record.steps[..steps].to_vec();
            (
                (property, cause),
                Example {
                    schedule: schedule.clone(),
                    message,
                    timeline,
                },
            )
        },
    );
    Ok(examples.collect())
}

pub(super) type Examples = BTreeMap<(Property, Cause), Example>;

/// The schedules that lack one fault, or the last of three workers.
fn smaller(schedule: &Schedule) -> Vec<Schedule> {
    // The schedule without its last fault has run already.
    let mut smaller: Vec<_> = (1..schedule.faults.len())
        .map(|index| {
            let mut smaller = schedule.clone();
            smaller.faults.remove(index - 1);
            smaller
        })
        .collect();
    if schedule.workload.0.len() == 3 && schedule.faults.iter().all(|it| it.worker < 2) {
        let mut without_c = schedule.clone();
        without_c.workload.0.pop();
        smaller.push(without_c);
    }
    smaller
}

/// Shrinks a schedule for each violation. Every example comes from a run that repeats an earlier one.
pub(super) fn confirm(
    lane: &mut Lane<'_>,
    traits: &Traits,
    schedule: &Schedule,
    wanted: &[(Property, Cause)],
) -> Result<Examples> {
    let mut examples = Examples::new();
    let missing = |examples: &Examples| {
        wanted
            .iter()
            .copied()
            .filter(|it| !examples.contains_key(it))
            .collect::<Vec<_>>()
    };
    for smaller in smaller(schedule) {
        let seen: Vec<_> = replay(lane, traits, &smaller, &missing(&examples))?
            .into_keys()
            .collect();
        if !seen.is_empty() {
            examples.extend(confirm(lane, traits, &smaller, &seen)?);
        }
    }
    for _ in 0..ATTEMPTS {
        if examples.len() < wanted.len() {
            examples.extend(replay(lane, traits, schedule, &missing(&examples))?);
        }
    }
    Ok(examples)
}

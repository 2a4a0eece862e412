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

impl Trial {
    pub(super) fn of(schedule: Schedule) -> Trial {
        Trial {
            schedule,
            prefix: None,
            inherited: Arc::default(),
        }
    }
}

impl Outcome {
    /// The violations that need its last fault.
    pub(super) fn new_violations(&self) -> impl Iterator<Item = &Violation> {
        let is_inherited = |property, cause| self.trial.inherited.contains(&(property, cause));
        self.violations.iter().filter(move |it| {
            !(is_inherited(it.property, it.cause)
                || it.cause == Cause::Server && is_inherited(it.property, Cause::Library))
        })
    }

    pub(super) fn examples(&self) -> Examples {
        let example = |it: &Violation| Example {
            schedule: self.trial.schedule.clone(),
            message: it.message.clone(),
            timeline: self.record.steps[..it.steps].to_vec(),
        };
        self.new_violations()
            .map(|it| ((it.property, it.cause), example(it)))
            .collect()
    }

    pub(super) fn has_diverged(&self) -> bool {
        self.record.applied.len() != self.trial.schedule.faults.len()
            || self
                .trial
                .prefix
                .is_some_and(|it| self.record.applied.last().map(|it| it.prefix) != Some(it))
    }
}

fn run_and_judge(lane: &mut Lane<'_>, traits: &Traits, trial: Trial) -> Result<Outcome> {
    let (options, schedule) = (lane.options, &trial.schedule);
    let setup = Setup {
        rounds: options.rounds(),
        lingers: traits.lingers,
        lock_key: traits.lock_key.as_deref(),
        alone: None,
    };
    let record = run(lane, schedule, setup).map_err(|error| match error {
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
    Ok(Outcome {
        trial,
        record,
        violations,
    })
}

pub(super) fn attempt(lane: &mut Lane<'_>, traits: &Traits, trial: &Trial) -> Result<Outcome> {
    let mut attempts = 0;
    loop {
        let outcome = run_and_judge(lane, traits, trial.clone())?;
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
    let outcome = run_and_judge(lane, traits, Trial::of(schedule.clone()))?;
    let mut examples = outcome.examples();
    examples.retain(|group, _| !outcome.has_diverged() && wanted.contains(group));
    Ok(examples)
}

pub(super) type Examples = BTreeMap<(Property, Cause), Example>;

/// The schedules that lack one fault, or a worker beyond the first rival.
fn smaller(schedule: &Schedule, permits: usize) -> Vec<Schedule> {
    // The schedule without its last fault has run already.
    let mut smaller: Vec<_> = (1..schedule.faults.len())
        .map(|index| {
            let mut smaller = schedule.clone();
            smaller.faults.remove(index - 1);
            smaller
        })
        .collect();
    let last = schedule.workload.0.len() - 1;
    if last > permits && schedule.faults.iter().all(|it| it.worker < last) {
        let mut without_last = schedule.clone();
        without_last.workload.0.pop();
        smaller.push(without_last);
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
    for smaller in smaller(schedule, lane.options.permits()) {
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

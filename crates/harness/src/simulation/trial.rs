//! Tries one schedule on a lane, and shrinks and replays its violations.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::application::{self, plan};
use super::judge::{Judge, blame_clock};
use super::lane::Lane;
use super::order::Priority;
use super::record::Record;
use super::run::{Setup, run};
use crate::error::{Error, Result};
use crate::findings::{Class, Example, Observations, Traits, Violation};
use crate::property::Cause;
use crate::schedule::{Kind, Schedule};

/// How often a schedule runs before it counts as diverged, or a violation as unconfirmed.
const ATTEMPTS: usize = 3;

/// A schedule to try.
#[derive(Clone)]
pub(super) struct Trial {
    pub(super) schedule: Schedule,
    pub(super) priority: Priority,
    /// The digest of the steps before its last fault, in the run without that fault.
    pub(super) prefix: Option<u64>,
    /// What is violated even without that fault.
    pub(super) inherited: Arc<BTreeSet<Class>>,
}

pub(super) struct Outcome {
    pub(super) trial: Trial,
    pub(super) record: Record,
    /// Those that need its last fault.
    pub(super) violations: Vec<Violation>,
    pub(super) observations: Observations,
}

impl Trial {
    pub(super) fn of(schedule: Schedule) -> Trial {
        Trial {
            schedule,
            priority: Priority::NoFault,
            prefix: None,
            inherited: Arc::default(),
        }
    }
}

impl Outcome {
    pub(super) fn examples(&self) -> Examples {
        let example = |it: &Violation| {
            let failure = self.record.failures.get(&it.property).cloned();
            let least = if failure.is_some() {
                self.record.steps.len()
            } else {
                it.steps
            };
            let shown = it
                .evidence
                .iter()
                .map(|it| it.steps)
                .fold(least, usize::max);
            Example {
                schedule: self.trial.schedule.clone(),
                violation: it.clone(),
                steps: self.record.steps.iter().take(shown).cloned().collect(),
                failure,
            }
        };
        self.violations
            .iter()
            .map(|it| (it.class(), example(it)))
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
    let is_new = |violation: &Violation| {
        let class = violation.class();
        !trial
            .inherited
            .iter()
            .any(|it| options.policy.explains(it, &class))
    };
    let with_command = |error| match error {
        Error::Failed(message) => Error::new(format!(
            "{message}\n  Repeat it:  {}",
            options.repeat_command(schedule)
        )),
        Error::Interrupted => error,
    };
    if let Some(application) = options.application {
        let result =
            application::run_and_check(lane, application, &traits.baseline, schedule, None);
        let (mut record, mut violations) = result.map_err(with_command)?;
        violations.retain(is_new);
        if record.failures.len() < application.checks.len() {
            record.triggers = plan::early_ends(&record);
        }
        return Ok(Outcome {
            trial,
            record,
            violations,
            observations: Observations::default(),
        });
    }
    let setup = Setup {
        rounds: options.rounds(),
        lingers: traits.lingers,
        lock_key: traits.lock_key.as_deref(),
        ..Setup::ONE_ROUND
    };
    let record = run(lane, schedule, setup).map_err(with_command)?;
    let judge = Judge {
        settings: options.into(),
        traits,
        schedule,
        record: &record,
    };
    let (mut violations, observations) = judge.examine(&mut |schedule, silence| {
        let silence = Some(silence);
        run(lane, schedule, Setup { silence, ..setup })
    })?;
    violations.retain(is_new);
    // No step shows that a worker reads its wall clock, so the evidence is a run in which the clock is right.
    let is_clock = |kind: Kind| kind.clock_shift(0).is_some() && !kind.breaks_server();
    if let Some(fault) = record.applied.iter().find(|it| is_clock(it.fault.kind))
        && violations.iter().any(|it| it.cause != Cause::Lease)
    {
        let mut control = schedule.clone();
        control.faults.retain(|it| !is_clock(it.kind));
        let control = run_and_judge(lane, traits, Trial::of(control))?;
        blame_clock(&mut violations, &record, fault, &control.violations);
        violations.retain(is_new);
    }
    Ok(Outcome {
        trial,
        record,
        violations,
        observations,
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
    wanted: &[Class],
) -> Result<Examples> {
    let outcome = run_and_judge(lane, traits, Trial::of(schedule.clone()))?;
    let mut examples = outcome.examples();
    examples.retain(|class, _| !outcome.has_diverged() && wanted.contains(class));
    Ok(examples)
}

pub(super) type Examples = BTreeMap<Class, Example>;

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
    wanted: &[Class],
) -> Result<Examples> {
    let mut examples = Examples::new();
    let missing = |examples: &Examples| {
        wanted
            .iter()
            .filter(|it| !examples.contains_key(it))
            .cloned()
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

//! The round that follows a fault, which is judged as a run without faults.
//!
//! It has schedules of its own, so that the others still suit a worker that is written for one
//! round. Whatever only that round shows violates `use-after-fault`, with its usual defect.

use std::collections::BTreeSet;

use super::Workers;
use super::added_round::{failed_reuse, is_failure, is_new_failure};
use super::judge::{Judge, Settings, breaks_connection, keep_first};
use super::setup::Setup;
use crate::error::{Error, Result};
use crate::fault_kind::Kind;
use crate::findings::{Observations, Violation};
use crate::names::MOST_WORKERS;
use crate::property::{Cause, Property};
use crate::runner::lane::Lane;
use crate::runner::record::{ErrorKind, Moment, Record};
use crate::runner::trial::{Outcome, Trial};
use crate::schedule::Schedule;
use crate::time::Millis;

use crate::server::node::PRIMARY;

/// `None` if there is no fault, or the run does not get over one.
pub(super) fn end_of_faults(record: &Record) -> Option<Millis> {
    let lasts = record.has_lost_unlogged_state
        || record.early_end.is_some()
        || record
            .faults()
            .any(|applied| applied.fault.kind.is_permanent());
    record
        .faults()
        .map(|applied| applied.until)
        .max()
        .filter(|_| !lasts)
}

/// The earliest start of a second or later round: a rest after a `drop` or a cancellation.
pub(super) fn start_of_round(
    record: &Record,
    schedule: &Schedule,
    worker: usize,
    round: usize,
    lease: Millis,
) -> Option<Moment> {
    let cancels = record
        .faults()
        .filter(|applied| (applied.fault.worker, applied.fault.kind) == (worker, Kind::Cancel));
    let drops = record.holds_of(worker).filter_map(|hold| hold.until);
    let ends = BTreeSet::from_iter(drops.chain(cancels.map(|applied| applied.from)));
    let end = ends.into_iter().nth(round.checked_sub(2)?)?;
    let time = end.time + schedule.rest_of(worker, lease);
    let step = record.steps.partition_point(|step| step.time < time);
    Some(end.max(Moment { time, step }))
}

impl Workers {
    /// When each worker begins its last round, if the faults and the leases of their time are over.
    pub(super) fn last_rounds(
        &self,
        schedule: &Schedule,
        record: &Record,
        rounds: usize,
    ) -> [Option<Moment>; MOST_WORKERS] {
        let lease = self.options.lease;
        let earliest = if schedule.fault_count() == 0 {
            Some(0)
        } else {
            end_of_faults(record).map(|end| end + lease)
        };
        std::array::from_fn(|worker| {
            let start = start_of_round(record, schedule, worker, rounds, lease)?;
            (start.time >= earliest? && !schedule.has_threads).then_some(start)
        })
    }

    fn failures_of_last_round(
        &self,
        lane: &mut Lane,
        schedule: &Schedule,
        setup: Setup<'_>,
        record: &Record,
    ) -> Result<Vec<Violation>> {
        let starts = self.last_rounds(schedule, record, setup.rounds);
        if starts.iter().all(Option::is_none) {
            return Ok(Vec::new());
        }
        let settings = Settings::new(&self.options, schedule).for_last_round(setup.rounds, starts);
        let judge = Judge {
            settings,
            traits: &self.traits,
            schedule,
            record,
        };
        let mut found = judge.examine_last_round(&mut |schedule, silence| {
            self.run(lane, schedule, Setup { silence, ..setup })
        })?;
        found.retain(is_failure);
        Ok(found)
    }

    /// The failures of the last round that are not `known`, and that it lacks without the faults.
    pub(super) fn failures_after_fault(
        &self,
        lane: &mut Lane,
        schedule: &Schedule,
        record: &Record,
        known: &[Violation],
    ) -> Result<Vec<Violation>> {
        if schedule.fault_count() == 0 {
            return Ok(Vec::new());
        }
        let setup = self.setup(schedule);
        let mut found = self.failures_of_last_round(lane, schedule, setup, record)?;
        found.retain(|new| known.iter().all(|old| old.class() != new.class()));
        let mut control = |schedule: &Schedule, rounds| {
            let setup = Setup { rounds, ..setup };
            let record = self.run(lane, schedule, setup)?;
            self.failures_of_last_round(lane, schedule, setup, &record)
        };
        if !found.is_empty() {
            let usual = control(
                &Schedule {
                    faults: Vec::new(),
                    ..schedule.clone()
                },
                setup.rounds,
            )?;
            found.retain(|violation| {
                is_new_failure(violation, &usual)
                    || violation.defects().is_empty()
                        && usual.iter().all(|old| old.property != violation.property)
            });
        }
        // A client learns of a broken idle connection when it next uses it, so that must recur.
        let starts = self.last_rounds(schedule, record, setup.rounds);
        let has_error = record.workers.iter().zip(starts).any(|(conduct, start)| {
            let mut errors = conduct.errors.iter();
            errors.any(|error| {
                error.kind == ErrorKind::Release && start.is_some_and(|start| error.at > start)
            })
        });
        let has_stopped = found
            .iter()
            .any(|violation| violation.property == Property::UnfinishedWork);
        if (has_error || has_stopped)
            && found.iter().any(can_follow_from_error)
            && record.faults().any(breaks_connection)
            && control(schedule, setup.rounds + 1)?.is_empty()
        {
            found.retain(|violation| !can_follow_from_error(violation));
        }

        let mut found = Vec::from_iter(
            found
                .into_iter()
                .map(|violation| after_fault(violation, record)),
        );
        keep_first(&mut found);
        Ok(found)
    }

    /// Runs a schedule that ends with `/again`.
    pub(super) fn examine_again(&self, lane: &mut Lane, mut trial: Trial) -> Result<Outcome> {
        let schedule = &trial.schedule;
        let result = self
            .run(lane, schedule, self.setup(schedule))
            .and_then(|record| {
                Ok((
                    self.failures_after_fault(lane, schedule, &record, &[])?,
                    record,
                ))
            });
        let failure = |record: &Record, message: &str| {
            let steps = record.holds.last().map_or(0, |hold| hold.from.step);
            after_fault(failed_reuse(record, None, message, steps), record)
        };
        let (mut violations, mut record) = match result {
            // Such as a flood of output. It must not end a test that one round allows.
            Err(Error::Failed(message)) => {
                lane.keep_workers(0);
                let mut record = Record::default();
                for fault in &schedule.faults {
                    record.apply(*fault, PRIMARY, 0);
                }
                trial.prefix = None;
                (
                    vec![failure(&record, message.lines().next().unwrap_or_default())],
                    record,
                )
            }
            result => result?,
        };
        if record.early_end.take().is_some() {
            violations.push(failure(&record, "the workers never come to rest"));
        }
        record.triggers.clear();
        // A search has judged the first round already.
        if self.options.schedule.is_some() {
            let once = self.examine(
                lane,
                Trial::of(Schedule {
                    added_round: None,
                    ..schedule.clone()
                }),
            )?;
            violations.extend(once.violations.into_iter().map(|violation| Violation {
                steps: violation.steps.min(record.steps.len()),
                ..violation
            }));
        }
        Ok(Outcome {
            trial,
            record,
            violations,
            observations: Observations::default(),
        })
    }
}

/// Whether one failed request would explain it.
fn can_follow_from_error(violation: &Violation) -> bool {
    violation.property.needs_support_file()
        || matches!(
            violation.property,
            Property::WorkDone | Property::UnreleasedLock
        )
}

/// A violation that fits no defect becomes `failed-reuse`, so that it can be accepted.
fn after_fault(mut violation: Violation, record: &Record) -> Violation {
    if violation.defects().is_empty() {
        let worker = record
            .faults()
            .next_back()
            .map(|applied| applied.fault.worker);
        violation = failed_reuse(record, worker, &violation.message, violation.steps);
    }
    Violation {
        property: Property::UseAfterFault,
        cause: Cause::Library,
        message: format!(
            "in a round after the fault has ended, {}",
            violation.message
        ),
        ..violation
    }
}

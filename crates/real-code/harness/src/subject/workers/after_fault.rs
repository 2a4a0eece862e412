//! Checks that a lock library still works after a fault has ended, by judging the workers' next round as a run without faults.
//!
//! A *worker* is a process that uses the library, and a *round* is one acquisition, the work and the release. A worker prints `drop`
//! before the release, and then *rests* until its next round. A worker is *struck* if a fault affects it. A *control* is a further run to
//! compare with, such as the same run without the faults.
//!
//! The round after a fault has its own schedules, which end with `/again`, so that the other schedules still suit a worker that is written
//! for one round. A defect that shows only in that round violates `use-after-fault`.

use std::collections::BTreeSet;

use super::Workers;
use super::added_round::{is_failure, is_new_failure, unfinished};
use super::judge::{Judge, Settings, blame_cleanup, breaks_connection, keep_first};
use super::setup::Setup;
use crate::error::Result;
use crate::fault_kind::Kind;
use crate::findings::{Observations, Violation};
use crate::names::MOST_WORKERS;
use crate::property::{Cause, Property};
use crate::runner::lane::Lane;
use crate::runner::record::{ErrorKind, Moment, Record};
use crate::runner::trial::{Outcome, Trial};
use crate::schedule::Schedule;
use crate::time::Millis;

/// The time at which the last fault ends. `None` if there is no fault, if a fault has permanent effects, or if the run was cut short.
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
    worker: usize,
    round: usize,
    rest: Millis,
) -> Option<Moment> {
    let cancels = record
        .faults()
        .filter(|applied| (applied.fault.worker, applied.fault.kind) == (worker, Kind::Cancel));
    let drops = record.holds_of(worker).filter_map(|hold| hold.until);
    let ends = BTreeSet::from_iter(drops.chain(cancels.map(|applied| applied.from)));
    // Rounds count from 1, so the end of the previous round has the index `round - 2`.
    let end = ends.into_iter().nth(round.checked_sub(2)?)?;
    let time = end.time + rest;
    let step = record.steps.partition_point(|step| step.time < time);
    Some(end.max(Moment { time, step }))
}

/// The workers that a fault may have left unable to release.
pub(super) fn struck_workers(schedule: &Schedule) -> Vec<usize> {
    let is_struck = |worker: &usize| {
        schedule.faults.iter().any(|fault| {
            !fault.kind.is_order() && (fault.worker == *worker || fault.kind.strikes_server())
        })
    };
    Vec::from_iter((0..schedule.workload.0.len()).filter(is_struck))
}

impl Workers {
    /// When each worker begins its last round. A worker gets `None` unless that round begins a whole lease after the faults have ended,
    /// when any lease from their time has expired.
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
            let start = start_of_round(record, worker, rounds, record.workers[worker].rest)?;
            (start.time >= earliest? && !schedule.has_threads).then_some(start)
        })
    }

    pub(super) fn judge_of_last_round<'a>(
        &'a self,
        schedule: &'a Schedule,
        record: &'a Record,
        rounds: usize,
    ) -> Option<Judge<'a>> {
        let starts = self.last_rounds(schedule, record, rounds);
        starts.iter().any(Option::is_some).then(|| Judge {
            settings: Settings::new(&self.options, schedule).for_last_round(rounds, starts),
            traits: &self.traits,
            schedule,
            record,
        })
    }

    fn failures_of_last_round(
        &self,
        lane: &mut Lane,
        schedule: &Schedule,
        setup: Setup<'_>,
        record: &Record,
    ) -> Result<Vec<Violation>> {
        let Some(judge) = self.judge_of_last_round(schedule, record, setup.rounds) else {
            return Ok(Vec::new());
        };
        let mut found = judge.examine_last_round(&mut |schedule, silence| {
            self.run(lane, schedule, Setup { silence, ..setup })
        })?;
        found.retain(is_failure);
        Ok(found)
    }

    /// The failures of the last round in a control run. If nothing in that run shows whether a `struck` worker's release works, this
    /// adds the failures of a further run in which a rival waits for that worker.
    fn failures_of_control(
        &self,
        lane: &mut Lane,
        schedule: &Schedule,
        rounds: usize,
        struck: &[usize],
        observations: &mut Observations,
    ) -> Result<Vec<Violation>> {
        let setup = Setup {
            rounds,
            ..self.setup(schedule)
        };
        let record = self.run(lane, schedule, setup)?;
        let mut found = self.failures_of_last_round(lane, schedule, setup, &record)?;
        for worker in self.unseen_releases(schedule, &record, rounds, struck) {
            match self.run_with_waiting_rival(lane, schedule, setup, &record, worker)? {
                Some((setup, record)) => {
                    found.extend(self.failures_of_last_round(lane, schedule, setup, &record)?);
                }
                None => observations.without_rival.extend([Property::UseAfterFault]),
            }
        }
        Ok(found)
    }

    /// The failures of the last round that are not already `known`, and that do not also occur without the faults.
    pub(super) fn failures_after_fault(
        &self,
        lane: &mut Lane,
        schedule: &Schedule,
        (setup, record): (Setup<'_>, &Record),
        known: &[Violation],
        observations: &mut Observations,
    ) -> Result<Vec<Violation>> {
        if schedule.fault_count() == 0 {
            return Ok(Vec::new());
        }
        let mut found = self.failures_of_last_round(lane, schedule, setup, record)?;
        found.retain(|new| known.iter().all(|old| old.class() != new.class()));
        let struck = struck_workers(schedule);
        let mut control = |schedule: &Schedule, rounds| {
            self.failures_of_control(lane, schedule, rounds, &struck, observations)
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
        // A client learns that an idle connection is broken only when it next uses the connection. A failure that one such error would
        // explain therefore counts only if a run with one more round fails too.
        let starts = self.last_rounds(schedule, record, setup.rounds);
        let has_error = record.workers.iter().zip(starts).any(|(conduct, start)| {
            let mut errors = conduct.errors.iter();
            errors.any(|error| {
                error.kind == ErrorKind::Release && start.is_some_and(|start| error.at > start)
            })
        });
        let is_silent_error = found.iter().any(|violation| {
            matches!(
                violation.property,
                Property::UnfinishedWork | Property::UnreleasedLock | Property::SlowHandover
            )
        });
        if (has_error || is_silent_error)
            && found.iter().any(can_follow_from_error)
            && record.faults().any(breaks_connection)
            && control(schedule, setup.rounds + 1)?.is_empty()
        {
            found.retain(|violation| !can_follow_from_error(violation));
        }

        for violation in &mut found {
            blame_cleanup(record, violation);
        }
        let mut found = Vec::from_iter(found.into_iter().map(after_fault));
        keep_first(&mut found);
        Ok(found)
    }

    /// Runs a schedule that ends with `/again`.
    pub(super) fn examine_again(&self, lane: &mut Lane, trial: Trial) -> Result<Outcome> {
        let schedule = &trial.schedule;
        let (setup, mut observations) = (self.setup(schedule), Observations::default());
        let mut record = self.run(lane, schedule, setup)?;
        let mut violations =
            self.failures_after_fault(lane, schedule, (setup, &record), &[], &mut observations)?;
        let struck = struck_workers(schedule);
        for worker in self.unseen_releases(schedule, &record, setup.rounds, &struck) {
            if !violations.is_empty() {
                break;
            }
            let Some((setup, other)) =
                self.run_with_waiting_rival(lane, schedule, setup, &record, worker)?
            else {
                observations.without_rival.insert(Property::UseAfterFault);
                continue;
            };
            violations =
                self.failures_after_fault(lane, schedule, (setup, &other), &[], &mut observations)?;
            // The timeline must be that of the violation.
            if !violations.is_empty() {
                record = other;
            }
        }
        if record.early_end.take().is_some() {
            violations.push(after_fault(unfinished(&record)));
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
            observations,
        })
    }
}

/// Attributes a violation to the round after a fault. A violation that fits no known defect keeps its property.
fn after_fault(mut violation: Violation) -> Violation {
    if !violation.defects().is_empty() {
        violation.property = Property::UseAfterFault;
    }
    Violation {
        cause: Cause::Library,
        message: format!(
            "when the lock is used again after the fault has ended, {}",
            violation.message
        ),
        ..violation
    }
}

/// Whether a single failed request would explain the violation.
fn can_follow_from_error(violation: &Violation) -> bool {
    matches!(
        violation.property,
        Property::WorkDone
            | Property::UnreleasedLock
            | Property::UnexpectedError
            | Property::UnfinishedWork
            | Property::SlowHandover
            | Property::WaitingCost
    )
}

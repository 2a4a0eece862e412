//! Checks that a worker releases the lock after an error in the work that the lock guards, as a `finally` block would.
//!
//! A *worker* is a process that uses the lock library under test. A *hold* is the time between a worker's output lines `hold` and
//! `drop`, in which the worker believes that it holds the lock. A *grant* is a time in which the servers show that the worker owns the
//! lock. Grants are visible only if the lock's key is known. A *contact* is a moment at which a lock server executes a request of a
//! worker, or sends the worker something. The *traits* are what the runs without faults have shown about the lock. A *control* is a
//! further run to compare with. A *blockage* is a violation in which the lock stays unavailable.

use super::{Control, Judge, Violation, defect};
use crate::defect::Defect;
use crate::error::Result;
use crate::fault_kind::Kind;
use crate::findings::Lifetime;
use crate::names::worker_name;
use crate::property::{Cause, Property};
use crate::runner::record::{Applied, End, Hold, Record};
use crate::server::node::STORE;
use crate::workload::Work;

/// The last fault, if it makes the work raise an error.
fn failure_of_work(record: &Record) -> Option<&Applied> {
    record
        .applied
        .last()
        .filter(|applied| match applied.fault.kind {
            Kind::LoseRequest | Kind::LoseReply => applied.node == STORE,
            kind => kind == Kind::WorkError,
        })
}

/// Blames the worker's cleanup for a violation, if the run's last fault is an error in the work. The violation must not occur without
/// that fault.
pub(crate) fn blame_cleanup(record: &Record, violation: &mut Violation) {
    if let Some(Applied { fault, from, .. }) = failure_of_work(record)
        && let Some(dropped) = record
            .holds_of(fault.worker)
            .find(|hold| hold.includes(*from))
            .and_then(|hold| hold.until)
    {
        violation.cause = Cause::Library;
        violation.evidence = vec![defect(Defect::SkippedCleanup, fault.worker, dropped)];
    }
}

fn is_blockage(violation: &Violation) -> bool {
    matches!(
        violation.property,
        Property::StuckLock | Property::LeakedLock
    )
}

impl Judge<'_> {
    /// Compares a hold that an error has ended with the same hold in a control run without the error.
    pub(super) fn examine_cleanup(
        &self,
        found: &mut Vec<Violation>,
        control: &mut Control<'_>,
    ) -> Result<()> {
        let Some((round, hold)) = self.failed_hold() else {
            return Ok(());
        };
        let is_blocked = found.iter().any(is_blockage);
        if !is_blocked && (self.tries_to_release(hold) || !self.should_release(hold)) {
            return Ok(());
        }
        let mut schedule = self.schedule.clone();
        schedule.faults.pop();
        let work = &mut schedule.workload.0[hold.worker];
        if *work == Work::Endless || self.length(hold) == 0 {
            *work = Work::Short;
        }
        let record = control(&schedule, None)?;
        let usual = Judge {
            schedule: &schedule,
            record: &record,
            ..*self
        };
        // If the lock is also blocked without the error, the cleanup is not to blame.
        if usual.progress_violations().iter().any(is_blockage) {
            return Ok(());
        }
        if is_blocked {
            for violation in found.iter_mut().filter(|violation| is_blockage(violation)) {
                blame_cleanup(self.record, violation);
            }
        } else if record
            .holds_of(hold.worker)
            .nth(round)
            .is_some_and(|done| usual.tries_to_release(done))
        {
            found.push(self.skipped_release(hold));
        }
        Ok(())
    }

    /// The hold that the error in the work has ended, with its position among the holds of its worker.
    fn failed_hold(&self) -> Option<(usize, &Hold)> {
        let error = failure_of_work(self.record)?;
        let mut holds = self.record.holds_of(error.fault.worker).enumerate();
        holds.find(|(_, hold)| {
            hold.includes(error.from)
                && self.end(hold).time == error.from.time
                && self.outlives(hold)
        })
    }

    pub(super) fn tries_to_release(&self, hold: &Hold) -> bool {
        let mut later = self.contacts(hold.worker, self.end(hold), self.record.moment());
        matches!(self.record.end_of_grant(hold), Some((_, End::Released)))
            || self.closes_session(hold)
            || later.any(|contact| self.may_be_release(hold, contact))
    }

    /// The violation for a skipped release that has not kept any waiter out permanently. With a semaphore, the permit may still be lost
    /// permanently, because a waiter takes another permit.
    fn skipped_release(&self, hold: &Hold) -> Violation {
        let (worker, dropped, now) = (hold.worker, self.end(hold), self.record.moment());
        let mut later = self.contacts(worker, dropped, now);
        let keeps_permit = self.traits.is_semaphore
            && (self.traits.lifetime == Lifetime::Unlimited
                || self.record.workers[worker].has_session_key
                || self.traits.extends_lease
                    && later.any(|contact| {
                        contact.time >= dropped.time + self.settings.lease
                            && self.may_concern_lock(contact)
                            && self.traits.heartbeats.contains(self.pattern(contact))
                    }));
        let (property, name, outcome) = if keeps_permit {
            (
                Property::StuckLock,
                Defect::SkippedCleanup,
                "keeps its permit to the end of the run",
            )
        } else if self.sees_grants() {
            (
                Property::UnreleasedLock,
                Defect::SkippedRelease,
                "has stopped, but the lock stays taken until its lease ends",
            )
        } else {
            (
                Property::SlowHandover,
                Defect::SkippedRelease,
                "has stopped, but a waiter must wait for its lease to end",
            )
        };
        let message = format!("{} {outcome}", worker_name(worker));
        Violation::of_library(property, [defect(name, worker, dropped)], message, dropped)
    }
}

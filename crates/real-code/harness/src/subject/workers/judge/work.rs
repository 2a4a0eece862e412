//! Checks that a holder gets its work done: it neither stops early without a reason, nor hangs, nor has its write rejected.
//!
//! A *hold* is the time between a worker's output lines `hold` and `drop`, in which the worker believes that it holds the lock. The
//! *work* is a sleep of a planned length, followed by a write to the *store*, the server with the protected data. A hold is *stale*
//! once its worker has actually lost the lock. The *traits* are what the runs without faults have shown about the lock. A parameter
//! named `index` is a position in `record.holds`.

use fencepost_audit::show_duration;

use super::{Judge, Violation, defect, thread_name};
use crate::defect::Defect;
use crate::fault_kind::Kind;
use crate::findings::Ambiguity;
use crate::names::worker_name;
use crate::property::Property;
use crate::runner::record::{Hold, Moment, nanos};
use crate::time::Millis;
use crate::workload::Work;

impl Judge<'_> {
    pub(super) fn has_written(&self, hold: usize) -> bool {
        self.record.writes.iter().any(|it| it.hold == Some(hold))
    }

    /// Whether a holder stops before the end of its work, or has nothing to send to the store then.
    fn skips_write(&self, hold: &Hold) -> bool {
        let (record, conduct) = (self.record, &self.record.workers[hold.worker]);
        let is_always_refused =
            conduct.has_sent_write && record.writes.iter().all(|it| it.worker != hold.worker);
        let finish = hold.from.time + self.work_of(hold.worker);
        let mut steps = record.steps[hold.from.step..self.end(hold).step].iter();
        !is_always_refused
            && !steps.any(|it| {
                it.worker == Some(hold.worker)
                    && it.time >= finish
                    && it.server.as_deref() == Some("store")
            })
    }

    /// Finds a holder whose write is missing. A holder that no fault has touched must get its write done, if its work fits in a lease
    /// or it has done such work before.
    pub(super) fn work_done(&self, index: usize) -> Option<Violation> {
        let (holds, hold) = (&self.record.holds, &self.record.holds[index]);
        let (worker, at) = (hold.worker, hold.until?);
        let was_done = |it: usize| {
            holds[it].worker == worker
                && self.has_written(it)
                && !self.is_stale(&holds[it], self.end(&holds[it]))
        };
        let can_finish = self.schedule.workload.0[worker] == Work::Short
            || self.traits.renews && self.skips_write(hold) && (0..index).any(was_done);
        let should_write = can_finish
            && self.traits.writers.contains(&worker)
            && self.faults_of(worker).next().is_none();
        if !should_write || self.has_written(index) {
            return None;
        }
        let message = format!(
            "{} believes that it holds the lock and is not affected by a fault, but none of its \
             writes is accepted",
            worker_name(worker)
        );
        let evidence = if self.is_stale(hold, at) {
            self.defects_of([(hold, at)])
        } else {
            Vec::from_iter(
                self.skips_write(hold)
                    .then(|| defect(Defect::AbandonedWork, worker, at)),
            )
        };
        Some(Violation::of_library(
            Property::WorkDone,
            evidence,
            message,
            at,
        ))
    }

    /// Whether a hold is shorter than its work, and has no write.
    pub(super) fn is_cut_short(&self, index: usize) -> bool {
        let hold = &self.record.holds[index];
        !self.traits.ignores_work
            && !self.has_written(index)
            && self.length(hold) + self.settings.work_tolerance() < self.work_of(hold.worker)
    }

    /// Finds a holder that stops early. A holder that renews must finish its work, however long it is. An overlap with another holder
    /// is a separate finding.
    pub(super) fn unfinished_work(&self, index: usize) -> Option<Violation> {
        let hold = &self.record.holds[index];
        let at = hold
            .until
            .filter(|_| self.is_cut_short(index) && !self.is_overlapped(hold))?;
        let (name, circumstance) = if self.is_fault_free() && !self.stops_for_fixed_lease(hold) {
            (Defect::AbandonedWork, "without a fault")
        } else if self.stops_after_harmless_error(hold) {
            (Defect::UnretriedError, "because of one error")
        } else {
            return None;
        };
        let evidence = if self.is_stale(hold, at) {
            self.defects_of([(hold, at)])
        } else {
            vec![defect(name, hold.worker, at)]
        };
        let message = format!(
            "{} leaves its work unfinished after {}, {circumstance}",
            thread_name(hold.worker, hold.is_second),
            show_duration(nanos(self.length(hold)))
        );
        Some(Violation::of_library(
            Property::UnfinishedWork,
            evidence,
            message,
            at,
        ))
    }

    /// Finds a hold that goes on long after its work and the faults have ended. A holder that is permanently cut off may wait for a
    /// response.
    pub(super) fn hung_work(&self, hold: &Hold) -> Option<Violation> {
        let (worker, now) = (hold.worker, self.record.moment());
        let faults = self.record.applied.iter().map(|applied| applied.until);
        let due = faults
            .fold(hold.from.time, Millis::max)
            .saturating_add(self.work_of(worker));
        let leases = (hold.until.is_none() && due < now.time && !self.traits.ignores_work)
            .then(|| self.long_since(Moment { time: due, ..now }))??;
        let message = format!(
            "{} still believes that it holds the lock {leases} leases after its work should have ended",
            thread_name(worker, hold.is_second)
        );
        Some(Violation::of_library(
            Property::UnfinishedWork,
            [defect(Defect::HungWork, worker, now)],
            message,
            now,
        ))
    }

    /// Warns of a holder that stops very early. A holder that does not renew chooses its own safety margin, but a margin of more than
    /// half the lease may be a mistake.
    pub(super) fn early_stop(&self, index: usize) -> Option<(Ambiguity, String)> {
        let hold = &self.record.holds[index];
        let is_early = self.is_fault_free()
            && self.is_cut_short(index)
            && self.length(hold) < self.settings.fresh_lease()
            && self.stops_for_fixed_lease(hold)
            && !self.is_stale(hold, hold.until?);
        is_early.then(|| {
            let message = format!(
                "{} leaves its work unfinished after {}, which is less than half of its lease",
                thread_name(hold.worker, hold.is_second),
                show_duration(nanos(self.length(hold)))
            );
            (Ambiguity::EarlyStop, message)
        })
    }

    /// Whether the holder stops because its lease, which nothing extends, is about to end.
    fn stops_for_fixed_lease(&self, hold: &Hold) -> bool {
        let (end, settings) = (self.end(hold), self.settings);
        let mut contacts = self.contacts(hold.worker, hold.from, end);
        let asks = self.traits.renews
            && contacts.any(|it| it.time > hold.from.time && self.may_concern_lock(it));
        let is_near_end = (settings.fresh_lease()..=settings.lease).contains(&self.length(hold))
            || self.is_stale(hold, end);
        !self.traits.extends_lease
            && self.schedule.workload.0[hold.worker] != Work::Short
            && (!asks || is_near_end)
    }

    /// Whether the run's only fault has failed one request of a holder that would otherwise have gone on, and the holder still had the
    /// lock.
    fn stops_after_harmless_error(&self, hold: &Hold) -> bool {
        let [only] = self.applied()[..] else {
            return false;
        };
        // The server learns of a broken connection after the worker.
        let keeps_session = self.disconnection(hold, self.record.moment()).is_none();
        matches!(
            only.fault.kind,
            Kind::ErrorReply | Kind::LoseRequest | Kind::LoseReply
        ) && only.fault.worker == hold.worker
            && hold.includes(only.from)
            && !self.traits.stops_alone
            && !self.is_stale(hold, self.end(hold))
            && keeps_session
    }
}

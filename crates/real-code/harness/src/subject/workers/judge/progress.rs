//! Finds the violations that can be judged only at the end of a run, such as a lock that stays stuck or a holder that never notices its
//! loss.
//!
//! - A *hold* is the time between a worker's output lines `hold` and `drop`, in which the worker believes that it holds the lock.
//! - A *grant* is a time in which the servers show that the worker owns the lock. Grants are visible only if the lock's key is known.
//!   "Without grants" means that they are not visible.
//! - The *horizon* is how many leases a run goes on after its last fault or progress. A state that lasts half as long counts as permanent.
//! - An *isolated* worker is permanently cut off from the lock servers.
//! - A *contact* is a moment at which a lock server executes a request of a worker, or sends the worker something.
//! - A *defect* is a known kind of bug, and an *excuse* is a reason why the library is not to blame.

use super::excuses::excused;
use super::{Judge, Violation, defect};
use crate::defect::{Defect, Evidence, Excuse};
use crate::fault_kind::Kind;
use crate::names::worker_name;
use crate::property::{Cause, Property};
use crate::runner::record::{Hold, Moment};
use crate::time::Millis;

impl Judge<'_> {
    pub(super) fn progress_violations(&self) -> Vec<Violation> {
        let holds = &self.record.holds;
        (holds.iter().filter_map(|it| self.belief_without_end(it)))
            .chain(holds.iter().filter_map(|hold| self.hung_work(hold)))
            .chain(self.stuck_lock().filter(|_| !self.awaits_keepalive()))
            .chain(
                (0..holds.len())
                    .filter_map(|it| self.work_done(it).or_else(|| self.unfinished_work(it))),
            )
            .chain(self.workers().filter_map(|it| self.worker_failure(it)))
            .chain(self.leaked_lock())
            .chain(holds.iter().filter_map(|it| self.unreleased_lock(it)))
            .collect()
    }

    /// The number of whole leases from `then` until the end of the run, if that is at least half the horizon.
    pub(super) fn long_since(&self, then: Moment) -> Option<u64> {
        let leases = (self.record.now - then.time) / self.settings.lease;
        Some(leases).filter(|it| *it >= self.settings.lasting_leases())
    }

    /// When a rival began to hold the lock in this holder's place. A rival that had itself lost the lock, with an excuse, does not
    /// count.
    pub(super) fn replacement(&self, hold: &Hold) -> Option<Moment> {
        let later = self
            .record
            .holds
            .iter()
            .map(|it| it.from)
            .filter(|it| *it > hold.from);
        later.into_iter().find(|at| {
            let mut holds = self.holds_at(*at);
            holds.retain(|it| it.from == hold.from || self.excuse(it, *at).is_none());
            self.are_too_many(&holds)
        })
    }

    /// Finds a holder that has lost the lock long ago, and still believes at the end of the run that it holds the lock.
    fn belief_without_end(&self, hold: &Hold) -> Option<Violation> {
        let now = hold.until.is_none().then(|| self.record.moment())?;
        let (lost, event) = if self.sees_grants() {
            (
                self.record.last_grant(hold.worker, now)?.end?.0,
                "it lost the lock",
            )
        } else {
            (
                self.replacement(hold)?,
                "another worker began to use the lock",
            )
        };
        let (name, leases) = (worker_name(hold.worker), self.long_since(lost)?);
        let message =
            format!("{name} still believes that it holds the lock {leases} leases after {event}");
        let blame = if self.outlasts_fixed_lease(hold, lost) {
            (Cause::Lease, vec![excused(Excuse::FixedLease, hold, lost)])
        } else {
            self.blame(self.defects_of([(hold, now)]), &[], lost)
        };
        Some(Violation::new(
            Property::BeliefWithoutEnd,
            blame,
            message,
            now,
        ))
    }

    pub(super) fn is_isolated(&self, worker: usize) -> bool {
        self.faults_of(worker)
            .any(|it| it.fault.kind == Kind::Isolate)
    }

    /// Whether an isolated worker keeps a lock that TCP keepalives would free.
    pub(super) fn awaits_keepalive(&self) -> bool {
        self.workers().filter(|it| self.is_isolated(*it)).any(|it| {
            self.traits.outlives_isolation
                || self.settings.relies_on_keepalives && self.record.workers[it].has_session_key
        })
    }

    fn stuck_lock(&self) -> Option<Violation> {
        let (record, now) = (self.record, self.record.moment());
        let free = match self.holds_at(now).len() {
            0 => "nobody holds",
            holders if holders < self.settings.permits => "a permit is unused",
            _ => return None,
        };
        let is_waiting =
            |it: &usize| record.is_waiting(*it, self.settings.rounds) && !self.is_isolated(*it);
        let waiter = self.workers().find(is_waiting);
        let message = match waiter.map(worker_name) {
            Some(name) => {
                let leases = self.settings.horizon;
                match record.faults().next() {
                    Some(_) => {
                        format!("{name} still waits {leases} leases after the fault, and {free}")
                    }
                    None => format!("{name} still waits after {leases} leases, and {free}"),
                }
            }
            None => self
                .leaked_grant()
                .or_else(|| self.workers().find_map(|it| self.futile_wait(it)))?,
        };
        // The server may be waiting for TCP to end the isolated worker's session or transaction.
        let is_guess = !self.sees_grants() && self.workers().any(|it| self.is_isolated(it));
        let cause = if is_guess {
            Cause::Unknown
        } else {
            Cause::Library
        };
        let evidence = match (self.defect_of_stuck_lock(waiter), waiter) {
            (None, Some(waiter)) if !is_guess => self.clues_to_stuck_lock(waiter),
            (defect, _) => Vec::from_iter(defect),
        };
        Some(Violation::new(
            Property::StuckLock,
            (cause, evidence),
            message,
            now,
        ))
    }

    /// Names the defect that keeps the lock stuck, if the run shows it.
    fn defect_of_stuck_lock(&self, waiter: Option<usize>) -> Option<Evidence> {
        let record = self.record;
        if let Some(waiter) = waiter.filter(|it| record.workers[*it].is_on_old_primary)
            && self.unused_grant().is_none()
        {
            return Some(defect(
                Defect::NoReconnect,
                waiter,
                record.failovers.last()?.at,
            ));
        }
        if !self.sees_grants() {
            return self.left_by_crash(waiter?);
        }
        let quiet = record.applied.iter().map(|applied| applied.until);
        let drops = record.holds.iter().map(|hold| self.end(hold).time);
        if let Some(evidence) = self.unclaimed_lease(quiet.chain(drops).fold(0, Millis::max)) {
            return Some(evidence);
        }
        let grant = record.grants.last()?;
        let Some((freed, _)) = grant.end else {
            return self.defect_of_unused(self.unused_grant()?.0);
        };
        // With several lock servers, the keys that are left on a minority can block every majority, so the waiter may not be to blame.
        self.long_since(freed)
            .filter(|_| self.settings.nodes == 1)?;
        Some(defect(Defect::StalledWaiter, waiter?, freed))
    }

    /// Without grants, blames the stuck lock on what a crashed worker has left, if that worker's keys remain or the waiter keeps
    /// asking.
    fn left_by_crash(&self, waiter: usize) -> Option<Evidence> {
        let record = self.record;
        let worker = self
            .workers()
            .find(|it| record.fault_count(*it, Kind::Crash) > 0)?;
        let (exit, _) = record.workers[worker].exit?;
        let has_keys = record.changes.iter().any(|it| it.worker == worker)
            && record
                .last_deletion
                .is_none_or(|it| it < exit || record.changes.iter().any(|change| change.at == it));
        let mut requests = self.contacts(waiter, exit, record.moment());
        let keeps_asking =
            requests.any(|it| self.long_since(it).is_none() && self.may_concern_lock(it));
        (has_keys || keeps_asking).then(|| defect(Defect::NoExpiry, worker, exit))
    }

    /// Describes a grant that nobody uses, for a run in which the waiter has given up. Giving up must not hide that grant.
    fn leaked_grant(&self) -> Option<String> {
        let record = self.record;
        let (grant, leases) = self.unused_grant()?;
        let has_failed = |it: &usize| {
            *it != grant.worker
                && record.has_round_left(*it, self.settings.rounds)
                && self.faults_of(*it).all(|it| it.fault.kind.strikes_server())
        };
        let (rival, owner) = (
            worker_name(self.workers().find(has_failed)?),
            worker_name(grant.worker),
        );
        Some(format!(
            "{rival} has given up, and {owner} has kept the lock unused for {leases} leases"
        ))
    }

    /// Describes a worker that gave up after the lock had been unavailable for at least two leases and a third of the horizon, while
    /// nobody held it and nothing failed. Giving up must not hide that either.
    fn futile_wait(&self, worker: usize) -> Option<String> {
        let record = self.record;
        let at = record
            .gave_up_at(worker, self.settings.rounds)
            .filter(|_| self.faults_of(worker).next().is_none())?;
        let last_drop = record.holds_of(worker).next_back().and_then(|it| it.until);
        let asked = record.workers[worker]
            .contacts
            .iter()
            .find(|it| last_drop.is_none_or(|drop| it.time > drop.time))?;
        let holds = record
            .holds
            .iter()
            .filter(|it| it.from <= at)
            .map(|it| self.end(it).time);
        let faults = record.applied.iter().map(|it| {
            if it.fault.kind == Kind::Isolate {
                it.from.time
            } else {
                it.until
            }
        });
        let leases = at
            .time
            .checked_sub(holds.chain(faults).fold(asked.time, u64::max))?
            / self.settings.lease;
        (leases >= self.settings.futile_leases()).then(|| {
            format!(
                "{} gives up after {leases} leases in which nobody uses the lock",
                worker_name(worker)
            )
        })
    }
}

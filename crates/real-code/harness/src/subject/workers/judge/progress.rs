//! The violations that need the end of a run.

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

    /// The whole leases from then until the end of the run, if they are half a horizon or more.
    pub(super) fn long_since(&self, then: Moment) -> Option<u64> {
        let leases = (self.record.now - then.time) / self.settings.lease;
        Some(leases).filter(|it| *it >= self.settings.lasting_leases())
    }

    /// When a rival began to hold in its place, and was not stale itself.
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

    fn belief_without_end(&self, hold: &Hold) -> Option<Violation> {
        let now = hold.until.is_none().then(|| self.record.moment())?;
        let (lost, event) = if self.sees_grants() {
            (
                self.record.last_grant(hold.worker, now)?.end?.0,
                "it lost the lock",
            )
        } else {
            (self.replacement(hold)?, "a rival began to hold")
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
        // On several nodes, what is left on a minority can block every majority.
        self.long_since(freed)
            .filter(|_| self.settings.nodes == 1)?;
        Some(defect(Defect::StalledWaiter, waiter?, freed))
    }

    /// Without grants, what a crashed worker has left is the reason if its keys remain, or if the waiter keeps asking.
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

    /// A waiter that gives up must not hide a grant that nobody uses.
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

    /// Nor must it hide a lock that stays unavailable for two leases and a third of the horizon, while nobody holds and nothing fails.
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
                "{} gives up after {leases} leases in which nobody holds",
                worker_name(worker)
            )
        })
    }
}

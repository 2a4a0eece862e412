//! The violations that need the end of a run.

use std::collections::BTreeSet;

use super::excuses::excused;
use super::{Judge, Violation, defect};
use crate::defect::{Defect, Evidence, Excuse};
use crate::property::{Cause, Property};
use crate::schedule::{Kind, Work, worker_name};
use crate::simulation::node::STORE;
use crate::simulation::record::{End, Hold, Moment};
use crate::simulation::worker::ending;

impl Judge<'_> {
    pub(super) fn progress_violations(&self) -> Vec<Violation> {
        let holds = &self.record.holds;
        (holds.iter().filter_map(|it| self.belief_without_end(it)))
            .chain(self.stuck_lock().filter(|_| !self.awaits_keepalive()))
            .chain((0..holds.len()).filter_map(|it| self.work_done(it)))
            .chain(self.workers().filter_map(|it| self.worker_failure(it)))
            .chain(self.leaked_lock())
            .chain(holds.iter().filter_map(|it| self.unreleased_lock(it)))
            .collect()
    }

    /// The whole leases from then until the end of the run, if they are half a horizon or more.
    pub(super) fn long_since(&self, then: Moment) -> Option<u64> {
        let leases = (self.record.now - then.time) / self.settings.lease;
        Some(leases).filter(|it| *it >= self.settings.horizon / 2)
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
        let (lost, event) = match self.sees_grants() {
            true => (
                self.record.last_grant(hold.worker, now)?.end?.0,
                "it lost the lock",
            ),
            false => (self.replacement(hold)?, "a rival began to hold"),
        };
        let (name, leases) = (worker_name(hold.worker), self.long_since(lost)?);
        let message = format!("{name} still acts as holder {leases} leases after {event}");
        let blame = match self.outlasts_fixed_lease(hold, lost) {
            true => (Cause::Lease, vec![excused(Excuse::FixedLease, hold, lost)]),
            false => self.blame(self.defects_of([(hold, now)]), &[], lost),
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
    fn awaits_keepalive(&self) -> bool {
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
            Some(name) => format!(
                "{name} still waits after {} leases without a fault, and {free}",
                self.settings.horizon
            ),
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
        let evidence = Vec::from_iter(self.defect_of_stuck_lock(waiter));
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
        (leases >= (self.settings.horizon / 3).max(2)).then(|| {
            format!(
                "{} gives up after {leases} leases in which nobody holds",
                worker_name(worker)
            )
        })
    }

    fn has_written(&self, hold: usize) -> bool {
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

    /// A holder that no fault has touched must get its write done, if its work fits in a lease or it has done such work before.
    fn work_done(&self, index: usize) -> Option<Violation> {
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
            "{} holds and suffers no fault, but no write of it is accepted",
            worker_name(worker)
        );
        let evidence = match self.is_stale(hold, at) {
            true => self.defects_of([(hold, at)]),
            false => Vec::from_iter(
                self.skips_write(hold)
                    .then(|| defect(Defect::AbandonedWork, worker, at)),
            ),
        };
        Some(Violation::of_library(
            Property::WorkDone,
            evidence,
            message,
            at,
        ))
    }

    /// A worker may fail if it cannot reach a majority, has lost its lease, or gives up on a lock that is taken.
    fn worker_failure(&self, worker: usize) -> Option<Violation> {
        let record = self.record;
        let (at, status) = record.workers[worker].exit.filter(|it| !it.1.success())?;
        let faults = self.faults_of(worker).filter(|it| it.from <= at);
        let failed_nodes: BTreeSet<_> = faults
            .map(|it| (it.fault.kind.fails_one_node() && it.node != STORE).then_some(it.node))
            .collect::<Option<_>>()?;
        let last_hold = record.holds_of(worker).next_back();
        let has_lost_lease = match record.last_grant(worker, at) {
            Some(grant) => grant
                .end
                .is_some_and(|it| it.0 <= at && it.1 != End::Released),
            None => last_hold.is_some_and(|it| self.expiry(it, self.end(it)).is_some()),
        };
        let is_taken = self
            .workers()
            .any(|it| it != worker && self.may_have_lock(it, at));
        let circumstance = match failed_nodes.len() {
            _ if has_lost_lease || is_taken => return None,
            0 if last_hold.is_some() => "no fault has touched it",
            failed @ 1.. if 2 * failed < self.settings.nodes.into() => {
                "a majority of the servers answers"
            }
            _ => return None,
        };
        let message = format!(
            "{} {}, although {circumstance}",
            worker_name(worker),
            ending(status)
        );
        Some(Violation::of_library(
            Property::WorkerFailure,
            None,
            message,
            at,
        ))
    }

    /// Whether a worker has the lock, or has asked for it in that instant and may have a part of it.
    fn may_have_lock(&self, worker: usize, at: Moment) -> bool {
        let record = self.record;
        let has_grant = record
            .last_grant(worker, at)
            .is_some_and(|it| it.end.is_none_or(|it| it.0 > at));
        let has_asked = record.workers[worker]
            .contacts
            .iter()
            .any(|it| it.time == at.time && *it < at);
        // Without grants, a worker with a fault can have left the lock behind.
        let may_have_left_it = !self.sees_grants()
            && self
                .faults_of(worker)
                .any(|it| !it.fault.kind.strikes_server());
        has_grant
            || has_asked
            || may_have_left_it
            || record.holds_of(worker).any(|it| it.includes(at))
    }
}

//! The violations that need the end of a run.

use std::collections::BTreeSet;

use super::{Judge, Violation};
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
            .collect()
    }

    /// The whole leases from then until the end of the run, if they are half a horizon or more.
    fn long_since(&self, then: Moment) -> Option<u64> {
        let leases = (self.record.now - then.time) / self.options.lease;
        Some(leases).filter(|it| *it >= self.options.horizon / 2)
    }

    /// When a rival began to hold in its place, and was not stale itself.
    fn replacement(&self, hold: &Hold) -> Option<Moment> {
        let later = self
            .record
            .holds
            .iter()
            .map(|it| it.from)
            .filter(|it| *it > hold.from);
        later.into_iter().find(|at| {
            let mut holds = self.holds_at(*at);
            holds.retain(|it| it.from == hold.from || !self.is_excused(it, *at));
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
        let cause = self.cause(self.outlasts_fixed_lease(hold, lost), &[], lost);
        Some(Violation::new(
            Property::BeliefWithoutEnd,
            cause,
            message,
            now,
        ))
    }

    fn is_isolated(&self, worker: usize) -> bool {
        self.faults_of(worker)
            .any(|it| it.fault.kind == Kind::Isolate)
    }

    /// Whether an isolated worker keeps a lock that TCP keepalives would free.
    fn awaits_keepalive(&self) -> bool {
        self.options.server.relies_on_keepalives()
            && self
                .workers()
                .any(|it| self.is_isolated(it) && self.record.workers[it].has_session_key)
    }

    fn stuck_lock(&self) -> Option<Violation> {
        let (record, now) = (self.record, self.record.moment());
        let free = match self.holds_at(now).len() {
            0 => "nobody holds",
            holders if holders < self.options.permits() => "a permit is unused",
            _ => return None,
        };
        let is_waiting =
            |it: &usize| record.is_waiting(*it, self.options.rounds()) && !self.is_isolated(*it);
        let message = match self.workers().find(is_waiting).map(worker_name) {
            Some(name) => format!(
                "{name} still waits after {} leases without a fault, and {free}",
                self.options.horizon
            ),
            None => self
                .leaked_grant()
                .or_else(|| self.workers().find_map(|it| self.futile_wait(it)))?,
        };
        Some(Violation::new(
            Property::StuckLock,
            Cause::Library,
            message,
            now,
        ))
    }

    /// A waiter that gives up must not hide a grant that nobody uses.
    fn leaked_grant(&self) -> Option<String> {
        let record = self.record;
        let grant = record.grants.iter().find(|it| it.end.is_none())?;
        let has_failed = |it: &usize| {
            *it != grant.worker
                && record.holds_of(*it).count() < self.options.rounds()
                && self.faults_of(*it).all(|it| it.fault.kind.strikes_server())
        };
        let (rival, owner) = (
            worker_name(self.workers().find(has_failed)?),
            worker_name(grant.worker),
        );
        let drops = record.holds_of(grant.worker).filter_map(|it| it.until);
        let leases = self.long_since(drops.fold(grant.from, Moment::max))?;
        Some(format!(
            "{rival} has given up, and {owner} has kept the lock unused for {leases} leases"
        ))
    }

    /// Nor must it hide a lock that stays unavailable for two leases and a third of the horizon, while nobody holds and nothing fails.
    fn futile_wait(&self, worker: usize) -> Option<String> {
        let record = self.record;
        let at = record
            .gave_up_at(worker, self.options.rounds())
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
            / self.options.lease;
        (leases >= (self.options.horizon / 3).max(2)).then(|| {
            format!(
                "{} gives up after {leases} leases in which nobody holds",
                worker_name(worker)
            )
        })
    }

    /// A worker that no fault has touched, and whose work fits in a lease, must get its write done once it holds.
    fn work_done(&self, index: usize) -> Option<Violation> {
        let Hold { worker, until, .. } = self.record.holds[index];
        let should_write = self.traits.writers.contains(&worker)
            && self.schedule.workload.0[worker] == Work::Short
            && self.faults_of(worker).next().is_none();
        let has_written = self.record.writes.iter().any(|it| it.hold == Some(index));
        let at = until.filter(|_| should_write && !has_written)?;
        let message = format!(
            "{} holds and suffers no fault, but no write of it is accepted",
            worker_name(worker)
        );
        Some(Violation::new(
            Property::WorkDone,
            Cause::Library,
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
            failed @ 1.. if 2 * failed < self.options.nodes.into() => {
                "a majority of the servers answers"
            }
            _ => return None,
        };
        let message = format!(
            "{} {}, although {circumstance}",
            worker_name(worker),
            ending(status)
        );
        Some(Violation::new(
            Property::WorkerFailure,
            Cause::Library,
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

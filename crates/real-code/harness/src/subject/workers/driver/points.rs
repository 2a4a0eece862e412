//! Records the requests at which further faults and other orders can be tried.
//!
//! The search later builds new schedules from these *points*. A *race* is a point at which another worker's request could have gone
//! first. To keep the search small, a request is skipped if the run has already been in the same *situation*: the same worker sends the
//! same kind of request while all workers are in the same states.
//!
//! A *worker* is a process that uses the lock library under test. A *round* is one acquisition of the lock, the work and the release.
//! An *instant* is all that happens at one value of the virtual clock. A *reset* is the fault that breaks a worker's connections to the
//! lock servers.

use std::num::NonZeroUsize;

use super::Rounds;
use crate::fault::Fault;
use crate::findings::Pattern;
use crate::runner::proxy::Connection;
use crate::runner::record::FaultPoint;
use crate::runner::run::Run;
use crate::server::node::STORE;

/// How many times in one situation a holder's repeated request, such as a renewal, gets faults. A waiter's poll gets faults once.
const HOLDER_REPEATS: usize = 2;

impl Run<'_, Rounds<'_>> {
    /// Records a place for a further fault or another order, unless an earlier place was in the same situation or no rival is left.
    pub(super) fn offer(&mut self, point: FaultPoint, pattern: &Pattern) {
        let (record, worker) = (&self.record, point.worker);
        let has_held = |it: usize| record.last_hold(it).is_some();
        let has_rival = self
            .workers
            .iter()
            .any(|it| *it != worker && self.is_contending(*it));
        let is_last_use = !has_rival && record.holds_left(worker, self.driver.setup.rounds) == 0;
        // A new fault can only be added after all faults that the schedule already has.
        let is_after_faults = record.applied.len() == self.schedule.faults.len()
            && record
                .applied
                .iter()
                .all(|it| (it.fault.worker, it.fault.request) != (worker, point.request));
        // With two threads, only a release can be attributed to one of them.
        let is_attributable =
            !self.schedule.has_threads || worker == 0 && record.is_releasing(worker);
        if is_last_use && point.node != STORE && record.is_releasing(worker) {
            return self.record.last_points.push(point);
        }
        if !is_after_faults
            || !is_attributable
            || record.workers[worker].exit.is_some()
            || is_last_use
            || !self.schedule.has_default_times()
        {
            return;
        }
        let state = |&it: &usize| {
            (
                record.is_holding(it),
                has_held(it),
                self.is_contending(it),
                self.faults.is_paused(it),
            )
        };
        let states: Vec<_> = self.workers.iter().map(state).collect();
        let situation = format!(
            "{:?}",
            (worker, pattern, self.driver.ledger.stage(), states)
        );
        let repeats = if record.is_holding(worker) {
            HOLDER_REPEATS
        } else {
            1
        };
        if point.node != STORE
            && self.can_be_overtaken(worker)
            && self.count(format!("race {situation}")) == 1
        {
            self.record.races.push(point);
        }
        if self.count(situation) <= repeats {
            self.record.points.push(point);
        }
    }

    /// Records the connections that the search also breaks alone, in place of a reset that is about to break them all.
    ///
    /// A reset can hide a write that no fencing check protects, because it also breaks that write's connection if both use one port.
    pub(super) fn offer_lock_connections(&mut self, reset: Fault) {
        let is_last = self.schedule.faults.last() == Some(&reset);
        if !is_last || reset.connection.is_some() || self.schedule.adds_round() {
            return;
        }
        let open = Vec::from_iter(self.lock_server_connections(reset.worker));
        let is_candidate = |connection: &Connection| {
            // `lose-request` already breaks the request's own connection alone.
            connection.requests.front().and_then(|it| it.number) != Some(reset.request)
                && open.iter().filter(|it| it.node == connection.node).count() > 1
                && self.may_keep_lock(connection)
        };
        let candidates = open.iter().enumerate().filter(|(_, it)| is_candidate(it));
        let numbers = candidates.filter_map(|(index, _)| NonZeroUsize::new(index + 1));
        self.record.lock_connections = numbers.collect();
    }

    /// Whether the session of a connection owns a key. If no key shows the lock, any connection of a holder may keep it.
    fn may_keep_lock(&self, connection: &Connection) -> bool {
        let keys = self.lane.nodes[connection.node].keys.values();
        // A session with a term, which is a lease of its own, does not end with a connection.
        let mut owners = keys
            .filter(|it| it.term.is_none())
            .filter_map(|it| it.session);
        owners.any(|owner| connection.codec.sessions().contains(&owner))
            || self.driver.ends_with_connection && self.record.is_holding(connection.worker)
    }

    /// Whether a worker holds the lock, or will ask for it.
    fn is_contending(&self, worker: usize) -> bool {
        self.record.is_holding(worker) || self.record.is_waiting(worker, self.driver.setup.rounds)
    }

    /// How often a situation has occurred, this time included.
    fn count(&mut self, situation: String) -> usize {
        let entry = self.driver.situations.entry(situation);
        *entry.and_modify(|it| *it += 1).or_insert(1)
    }

    /// Whether another worker has a request waiting, or wakes in this instant.
    fn can_be_overtaken(&self, worker: usize) -> bool {
        let wakes = |it: usize| {
            self.lane.workers[it]
                .next_timer
                .is_some_and(|it| it.deadline <= self.record.now)
        };
        self.connections
            .iter()
            .any(|it| it.worker != worker && !it.requests.is_empty())
            || self.workers.iter().any(|it| *it != worker && wakes(*it))
    }
}

//! Ends the waits that are due, and moves the clock.

use super::{LINGER, Run};
use crate::error::{Error, Result};
use crate::schedule::{Kind, Millis};
use crate::simulation::ledger::Origin;
use crate::simulation::node::Node;
use crate::simulation::proxy::Connection;

/// A lingering worker's background threads can have this many waits end before its own.
const MOST_LATE_TIMERS: usize = 50;

impl Run<'_, '_> {
    pub(super) fn running_workers(&self) -> impl Iterator<Item = usize> {
        self.workers
            .iter()
            .copied()
            .filter(|it| !self.faults.is_paused(*it))
    }

    /// Lets the servers run alone until the workers start.
    pub(super) fn wait_for_start(&mut self) -> Result<()> {
        while self.record.now < self.schedule.start {
            let timers = self.lane.nodes.iter().filter_map(Node::next_timer);
            self.record.now = timers
                .fold(self.schedule.start, Millis::min)
                .max(self.record.now + 1);
            self.lane.set_time(self.record.now)?;
            for node in self.lane.nodes.hosts() {
                self.lane.nodes[node].expire_due_timers()?;
            }
        }
        Ok(())
    }

    /// Ends one wait that is due. Returns false if there is none.
    pub(super) fn expire_timer(&mut self) -> Result<bool> {
        for node in self.lane.nodes.hosts() {
            if self.lane.nodes[node].expire_due_timers()? {
                self.lane.nodes[node].read_keys()?;
                self.observe_effects(node, Origin::Time)?;
                return Ok(true);
            }
        }
        for worker in self.running_workers().collect::<Vec<_>>() {
            let process = &self.lane.workers[worker];
            if process
                .clock
                .expire_if_due(process.next_timer, self.record.now)?
            {
                return self.observe_worker(worker).map(|()| true);
            }
        }
        Ok(false)
    }

    /// Moves the clock to the next deadline. Returns false if the run is over.
    pub(super) fn advance(&mut self) -> Result<bool> {
        self.count_connections();
        let is_in_flight = |it: &Connection| !it.requests.is_empty() && !self.faults.blocks(it);
        let now = self.record.now;
        // Once all have had their turn, only a late write or a grant that is left can matter.
        let is_served = |it: &usize| {
            !self.record.is_holding(*it) && self.record.holds_left(*it, self.setup.rounds) == 0
        };
        if self.setup.lingers
            && self.workers.iter().all(is_served)
            && self.faults.next_end().is_none()
            && self.record.grants.iter().all(|it| it.end.is_some())
        {
            self.horizon = self.horizon.min(now + self.lane.options.lease);
        }
        if let Some(timing) = self.setup.timing {
            self.horizon = self.end_of_copies(timing);
        }
        if now >= self.horizon
            || self.lane.is_checking_reset && !self.record.holds.is_empty()
            || !self.is_application()
                && !self.is_anyone_running()
                && !self.connections.iter().any(is_in_flight)
        {
            return Ok(false);
        }
        // Redis does not publish when a blocking command times out, so it is asked at short intervals.
        let nodes = &self.lane.nodes;
        let is_blocked = |node: usize| {
            !nodes[node].profile.has_timers
                && self
                    .connections
                    .iter()
                    .any(|it| it.node == node && it.is_unanswered)
        };
        let must_poll =
            nodes.hosts().any(is_blocked) || self.traffic.iter().any(|it| it.must_wait());
        let timers = self
            .running_workers()
            .filter_map(|it| self.lane.workers[it].next_timer);
        let next = timers
            .map(|it| it.deadline)
            .chain(nodes.iter().filter_map(Node::next_timer))
            .chain(nodes.iter().filter_map(Node::next_expiry))
            .chain(self.faults.next_end())
            .chain(self.next_start().map(|(time, _)| time))
            .chain(must_poll.then_some(now + self.lane.options.lease / 20))
            .fold(self.horizon, Millis::min)
            .max(now + 1);
        let has_expiry = |node: usize| nodes[node].next_expiry().is_some_and(|it| it <= next);
        let affected: Vec<_> = nodes
            .hosts()
            .filter(|it| is_blocked(*it) || has_expiry(*it))
            .collect();

        self.record.now = next;
        self.yielded.clear();
        self.lane.set_time(next)?;
        for traffic in &mut self.traffic {
            (traffic.has_spun, traffic.burst) = (traffic.must_wait(), 0);
        }
        affected
            .into_iter()
            .try_for_each(|it| self.observe_node(it, Origin::Time))?;
        Ok(true)
    }

    /// An event loop shows only its next timer, so a worker that has given up and lingers can look like one that waits.
    /// But it exits once its clock skips ahead.
    pub(super) fn find_lingering_workers(&mut self) -> Result<()> {
        let later = self.record.now + LINGER + 1;
        for &worker in &self.workers {
            // Nothing depends on whether an isolated worker waits.
            if self.record.fault_count(worker, Kind::Isolate) > 0
                || !self.setup.lingers
                || !self.record.is_waiting(worker, self.setup.rounds)
            {
                continue;
            }
            let process = &mut self.lane.workers[worker];
            process.clock.set(later)?;
            for _ in 0..MOST_LATE_TIMERS {
                if process.clock.expire_if_due(process.next_timer, later)? {
                    // A timer that makes up for every missed tick, as Netty's does, can exceed the limits of a step.
                    match process.settle() {
                        Err(Error::Failed(_)) => break,
                        other => other?,
                    }
                }
            }
            self.record.workers[worker].has_given_up =
                process.status.is_some_and(|it| it.success());
        }
        Ok(())
    }
}

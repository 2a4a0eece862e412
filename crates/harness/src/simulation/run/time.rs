//! Ends the waits that are due, and moves the clock.

use super::Run;
use crate::error::Result;
use crate::schedule::Millis;
use crate::simulation::node::Node;
use crate::simulation::proxy::Connection;

impl Run<'_, '_> {
    fn running_workers(&self) -> impl Iterator<Item = usize> {
        self.workers
            .iter()
            .copied()
            .filter(|it| !self.faults.is_paused(*it))
    }

    /// Ends one wait that is due. Returns false if there is none.
    pub(super) fn expire_timer(&mut self) -> Result<bool> {
        for node in 0..self.lane.nodes.len() {
            if self.lane.nodes[node].expire_due_timer()? {
                return self.observe_node(node).map(|()| true);
            }
        }
        for worker in self.running_workers().collect::<Vec<_>>() {
            let process = &self.lane.workers[worker];
            if process
                .clock
                .expire_if_due(process.next_timer, self.start + self.record.now)?
            {
                return self.observe_worker(worker).map(|()| true);
            }
        }
        Ok(false)
    }

    /// Moves the clock to the next deadline. Returns false if the run is over.
    pub(super) fn advance(&mut self) -> Result<bool> {
        let is_in_flight = |it: &Connection| !it.requests.is_empty() && !self.faults.blocks(it);
        let now = self.record.now;
        if now >= self.horizon
            || !self.is_anyone_running() && !self.connections.iter().any(is_in_flight)
        {
            return Ok(false);
        }
        // Redis does not publish when a blocking command times out, so it is asked at short intervals.
        let nodes = &self.lane.nodes;
        let is_blocked = |node: usize| {
            nodes[node].speaks_resp()
                && self
                    .connections
                    .iter()
                    .any(|it| it.node == node && it.is_unanswered)
        };
        let must_poll =
            (0..nodes.len()).any(is_blocked) || self.traffic.iter().any(|it| it.must_wait());
        let timers = self
            .running_workers()
            .map(|it| self.lane.workers[it].next_timer);
        let timers = timers
            .chain(nodes.iter().map(|it| it.next_timer))
            .flatten()
            .map(|it| it.deadline);
        let deadlines = timers.chain(nodes.iter().filter_map(Node::next_expiry));
        let next = (deadlines.map(|it| it.saturating_sub(self.start)))
            .chain(self.faults.next_end())
            .chain(must_poll.then_some(now + self.lane.options.lease / 20))
            .fold(self.horizon, Millis::min)
            .max(now + 1);
        let has_expiry = |node: usize| {
            nodes[node]
                .next_expiry()
                .is_some_and(|it| it <= self.start + next)
        };
        let affected: Vec<_> = (0..nodes.len())
            .filter(|it| is_blocked(*it) || has_expiry(*it))
            .collect();

        self.record.now = next;
        self.lane.set_time(self.start + next)?;
        for traffic in &mut self.traffic {
            (traffic.has_spun, traffic.burst) = (traffic.must_wait(), 0);
        }
        affected
            .into_iter()
            .try_for_each(|it| self.observe_node(it))?;
        Ok(true)
    }
}

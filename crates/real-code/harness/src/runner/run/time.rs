//! Ends the waits that are due, and moves the virtual clock.
//!
//! Time passes only when no message can be delivered and no timer is due. The clock then jumps to the next deadline. An *instant* is
//! all that happens at one value of the virtual clock. The *horizon* is the time at which the run ends unless more happens. A *worker*
//! is a process under test. A *node* is a server. A server *without timers*, such as Redis, does not show the harness when it will next
//! act.

use super::{Driver, Run};
use crate::error::Result;
use crate::runner::proxy::Connection;
use crate::runner::record::Origin;
use crate::server::codec::Timeout;
use crate::server::node::Node;
use crate::time::Millis;

impl<D: Driver> Run<'_, D> {
    pub(crate) fn running_workers(&self) -> impl Iterator<Item = usize> {
        self.workers
            .iter()
            .copied()
            .filter(|it| !self.faults.is_paused(*it))
    }

    /// Lets the servers run alone until the workers start.
    pub(super) fn wait_for_start(&mut self) -> Result<()> {
        let start = self.schedule.start;
        if self.record.now < start {
            self.lane.nodes.advance(&mut self.record.now, start)?;
            self.lane.set_time(start)?;
        }
        Ok(())
    }

    /// Ends one wait that is due, or else starts a worker whose start is due. Returns false if nothing is due.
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
        match D::next_start(self).filter(|(time, _)| *time <= self.record.now) {
            Some((_, worker)) => D::start_worker(self, worker).map(|()| true),
            None => Ok(false),
        }
    }

    /// If a server without timers owes this connection a response, returns that server and the time at which to look at it again. The
    /// time is `poll` if no timeout says when the response comes, as during `CLIENT PAUSE`.
    fn end_of_silence(&self, connection: &Connection, poll: Millis) -> Option<(usize, Millis)> {
        let host = self.lane.nodes.host(connection.node);
        let (server, blocking) = (&self.lane.nodes[host], &connection.blocking);
        if server.profile.has_timers || !(connection.is_unanswered || blocking.is_waiting()) {
            return None;
        }
        match blocking.time_left(server.wall_time()) {
            Some(Timeout::After(time)) => Some((host, self.record.now.saturating_add(time))),
            Some(Timeout::Never) => None,
            None => Some((host, poll)),
        }
    }

    /// Moves the clock to the next deadline. Returns false if the run is over.
    pub(super) fn advance(&mut self) -> Result<bool> {
        let now = self.record.now;
        D::review_instant(self)?;
        self.horizon = D::end_instant(self);
        if now >= self.horizon {
            return Ok(false);
        }
        let nodes = &self.lane.nodes;
        // Where no deadline is known, the run looks again after a twentieth of a lease.
        let poll = now + self.lane.settings.lease / 20;
        let silences = self.connections.iter();
        let silences = Vec::from_iter(silences.filter_map(|it| self.end_of_silence(it, poll)));
        // A worker that polls without sleeping is held back after `BURST` requests, and may continue once the clock has moved.
        let must_poll = self.traffic.iter().any(|it| it.must_wait(D::BURST));
        let timers = self
            .running_workers()
            .filter_map(|it| self.lane.workers[it].next_timer);
        let next = timers
            .map(|it| it.deadline)
            .chain(nodes.iter().filter_map(Node::next_timer))
            .chain(nodes.iter().filter_map(Node::next_expiry))
            .chain(self.faults.next_end())
            .chain(D::next_start(self).map(|(time, _)| time))
            .chain(silences.iter().map(|(_, time)| *time))
            .chain(must_poll.then_some(poll))
            .fold(self.horizon, Millis::min)
            .max(now + 1);
        let has_expiry = |node: usize| nodes[node].next_expiry().is_some_and(|it| it <= next);
        let may_answer = |node: usize| {
            let mut times = silences.iter().filter(|it| it.0 == node);
            times.any(|(_, time)| *time <= next.max(poll))
        };
        let affected: Vec<_> = nodes
            .hosts()
            .filter(|it| may_answer(*it) || has_expiry(*it))
            .collect();

        self.record.now = next;
        self.yielded.clear();
        self.lane.set_time(next)?;
        for traffic in &mut self.traffic {
            (traffic.has_spun, traffic.burst) = (traffic.must_wait(D::BURST), 0);
        }
        affected
            .into_iter()
            .try_for_each(|it| self.observe_node(it, Origin::Time))?;
        Ok(true)
    }
}

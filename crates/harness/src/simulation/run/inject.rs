//! Applies the faults of the schedule, and records where further ones can be tried.

use super::Run;
use crate::error::Result;
use crate::findings::Action;
use crate::schedule::{Fault, Kind};
use crate::simulation::faults;
use crate::simulation::ledger::Origin;
use crate::simulation::node::{PRIMARY, STORE};
use crate::simulation::proxy::{Connection, Request};
use crate::simulation::record::{Applied, Conditions, FaultPoint};

/// How often a holder's repeated request, such as a renewal, gets faults. A waiter's poll gets them once.
const HOLDER_REPEATS: usize = 2;

/// The lock server that a fault strikes: that of its request, or else the first.
fn lock_node(node: usize) -> usize {
    node.max(STORE + 1)
}

impl Run<'_, '_> {
    pub(super) fn inject_at_start(&mut self) -> Result<()> {
        let node = lock_node(STORE);
        for fault in self
            .schedule
            .faults
            .iter()
            .filter(|it| it.kind.is_from_start())
        {
            self.record.apply(*fault, node, 0);
            let beginning = faults::beginning(
                fault.kind,
                0,
                &self.server_name(node),
                self.is_application(),
            );
            self.record.mark(fault.worker, Action::Fault, beginning);
            self.shift_clock(*fault, node)?;
        }
        Ok(())
    }

    /// What decides which faults can happen at the oldest request of a connection.
    pub(super) fn conditions(&self, index: usize) -> Conditions {
        let Connection {
            worker,
            node,
            ref requests,
            ..
        } = self.connections[index];
        let (record, conduct) = (&self.record, &self.record.workers[worker]);
        let command = match record.is_holding(worker) {
            true => conduct.commands.get(&Kind::Shutdown).copied(),
            false => (conduct.is_cancellable && node != STORE).then_some(Kind::Cancel),
        };
        Conditions {
            can_be_rejected: node != STORE
                && requests.front().is_some_and(Request::can_be_rejected),
            command,
            has_grant: record
                .last_grant(worker, record.moment())
                .is_some_and(|it| it.end.is_none()),
        }
    }

    /// Applies a fault at the oldest request of a connection.
    pub(super) fn inject(&mut self, fault: Fault, index: usize) -> Result<()> {
        let Connection {
            id, worker, node, ..
        } = self.connections[index];
        let kind = fault.kind;
        // The first server of an application has its lock. No program could survive the loss of the others' data.
        let strikes_first =
            self.is_application() && (kind.breaks_server() || kind.promotes_replica());
        let node = if strikes_first { PRIMARY } else { node };
        let lock_node = lock_node(node);
        let duration = match self.setup.timing {
            Some(timing) if kind.can_end_at_event() => Some(timing.pause),
            _ => kind.duration(self.lane.options.lease),
        };
        self.record.apply(fault, node, duration.unwrap_or(0));
        let mut beginning = faults::beginning(
            kind,
            fault.request,
            &self.server_name(lock_node),
            self.is_application(),
        );
        match kind {
            Kind::PauseReply
            | Kind::DelayReply
            | Kind::LoseReply
            | Kind::Cancel
            | Kind::Shutdown => self.forward(index)?,
            Kind::ErrorReply => self.connections[index].requests[0].is_rejected = true,
            _ if self.is_application() => {
                beginning += &format!(" ({})", self.connections[index].requests[0].whole_text());
            }
            _ => beginning += &format!(" ({})", self.connections[index].requests[0].text()),
        }
        self.record.mark(worker, Action::Fault, beginning);
        if let Some(duration) = duration {
            let ends = self.record.now.saturating_add(duration);
            self.faults.begin(fault, id, lock_node, ends, &self.record);
        }
        self.extend_horizon(duration.filter(|_| kind != Kind::Isolate).unwrap_or(0));
        if !kind.is_lag() {
            self.admit_rivals(kind, worker);
        }
        let broken = Origin::Disconnection;
        match kind {
            Kind::LoseRequest | Kind::LoseReply => self.close(|it| it.id == id, broken),
            Kind::Reset if self.is_application() => {
                self.close(|it| it.worker == worker && it.id != id, broken)
            }
            Kind::Reset => self.close(|it| it.worker == worker && it.node != STORE, broken),
            Kind::Refuse => {
                self.update_refusals()?;
                self.close(|it| it.worker == worker && it.node == lock_node, broken)
            }
            Kind::Crash => {
                self.lane.workers[worker].kill()?;
                self.connections[index].requests.clear();
                self.observe_worker(worker)
            }
            Kind::Restart | Kind::RestartEmpty => {
                let origin = if kind == Kind::Restart {
                    broken
                } else {
                    Origin::ServerFault
                };
                for state in self.lane.nodes[lock_node].service.unlogged_state()? {
                    self.record
                        .note(None, format!("the restart resets {state}"));
                    self.record.has_lost_unlogged_state = true;
                }
                self.lane.nodes[lock_node].restart(kind == Kind::Restart)?;
                let has_data = self.lane.nodes.has_data(lock_node);
                let is_broken =
                    |it: &Connection| it.node == lock_node || has_data && it.node == STORE;
                // What the server wrote as it died answers no request.
                let connections = self.connections.iter_mut().filter(|it| is_broken(it));
                connections.for_each(Connection::sever);
                self.close(is_broken, origin)?;
                self.observe_node(lock_node, origin)
            }
            Kind::Cancel | Kind::Shutdown => {
                self.record.workers[worker].is_cancellable = false;
                self.lane.workers[worker].commands.send(kind)?;
                self.observe_worker(worker)
            }
            Kind::Failover | Kind::Demote => self.fail_over(kind),
            Kind::LagFailover | Kind::LagDemote => {
                self.lane.nodes[lock_node].set_lag(true);
                Ok(())
            }
            Kind::DeleteKey => self.delete_key(),
            _ if kind.clock_shift(0).is_some() => self.shift_clock(fault, lock_node),
            _ => Ok(()),
        }
    }

    /// Lets the others overtake a worker that yields, or a copy that may just have lost its lock.
    pub(super) fn admit_rivals(&mut self, kind: Kind, worker: usize) {
        self.start_late_copies();
        if kind == Kind::Yield || self.is_application() && kind.can_free_lock() {
            self.yielded.retain(|it| *it != worker);
            self.yielded.push(worker);
        }
    }

    fn delete_key(&mut self) -> Result<()> {
        for node in lock_node(STORE)..self.lane.nodes.len() {
            let server = &mut self.lane.nodes[node];
            if let Some(name) = self.setup.lock_key
                && server.keys.contains_key(name)
            {
                server.unblock_in_order(|it| it.service.delete(name, &it.keys[name]))?;
                self.observe_node(node, Origin::ServerFault)?;
            }
        }
        Ok(())
    }

    pub(super) fn update_refusals(&self) -> Result<()> {
        self.workers
            .iter()
            .try_for_each(|it| self.lane.refuse(*it, self.faults.refusing_nodes(*it)))
    }

    /// Sets the wall clock that a fault strikes to the sum of its shifts.
    fn shift_clock(&mut self, fault: Fault, node: usize) -> Result<()> {
        let is_server = fault.kind.strikes_server();
        let is_same_clock = |it: &&Applied| match it.fault.kind.strikes_server() {
            true => is_server && lock_node(it.node) == node,
            false => !is_server && it.fault.worker == fault.worker,
        };
        let faults = self.record.applied.iter().filter(is_same_clock);
        let offset = faults
            .filter_map(|it| it.fault.kind.clock_shift(self.lane.options.lease))
            .sum();
        if !is_server {
            return self.lane.set_worker_offset(fault.worker, offset);
        }
        self.lane.nodes[node].set_wall_offset(offset)?;
        self.observe_node(node, Origin::ServerFault)
    }

    /// Records a place for a further fault or another order, unless an earlier one was much the same or no rival is left.
    pub(super) fn offer(&mut self, point: FaultPoint, pattern: &str) {
        let (record, worker) = (&self.record, point.worker);
        let has_held = |it: usize| record.last_hold(it).is_some();
        let has_rival = self
            .workers
            .iter()
            .any(|it| *it != worker && self.is_contending(*it));
        let is_last_use = !has_rival && record.holds_left(worker, self.setup.rounds) == 0;
        let is_after_faults = record.applied.len() == self.schedule.faults.len()
            && record
                .applied
                .iter()
                .all(|it| (it.fault.worker, it.fault.request) != (worker, point.request));
        // Nothing shows which thread has sent any other request than a release.
        let is_attributable =
            !self.schedule.has_threads || worker == 0 && record.is_releasing(worker);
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
        let situation = format!("{:?}", (worker, pattern, self.ledger.stage(), states));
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

    /// How often a situation has occurred, this time included.
    fn count(&mut self, situation: String) -> usize {
        *self
            .situations
            .entry(situation)
            .and_modify(|it| *it += 1)
            .or_insert(1)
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

//! Applies the faults of the schedule, each at the request that it names.
//!
//! A *schedule* says which work and which faults one run has. A *worker* is a process under test. A *node* is a server. Node `STORE`
//! has the protected data, and the lock servers start at `PRIMARY`. The *horizon* is the time at which the run ends unless more
//! happens. An *instant* is all that happens at one value of the virtual clock. A worker *yields* if the schedule lets the other
//! workers' requests go first. A parameter named `index` is a position in `Run::connections`.

use super::{Driver, Run};
use crate::error::Result;
use crate::fault::Fault;
use crate::fault_kind::Kind;
use crate::runner::beginning::Beginning;
use crate::runner::faults::lock_node;
use crate::runner::proxy::{Connection, Request};
use crate::runner::record::{Applied, Conditions, Origin};
use crate::server::codec::Effect;
use crate::server::node::{PRIMARY, STORE};
use crate::server::service::{Commits, SessionWait};

impl<D: Driver> Run<'_, D> {
    pub(super) fn inject_at_start(&mut self) -> Result<()> {
        let faults = self.schedule.faults.iter();
        for fault in faults.filter(|it| it.kind.is_from_start()) {
            self.record.apply(*fault, PRIMARY, 0);
            let beginning = Beginning::of(*fault, &self.server_name(PRIMARY), true);
            self.record.begin(beginning);
            self.shift_clock(*fault, PRIMARY)?;
        }
        Ok(())
    }

    /// Collects the facts that decide which kinds of fault can happen at a request of a connection.
    pub(super) fn conditions(&self, index: usize, request: &Request) -> Conditions {
        let Connection { worker, node, .. } = self.connections[index];
        let (record, conduct) = (&self.record, &self.record.workers[worker]);
        // A worker can be told to shut down while it holds the lock, or to cancel while it acquires the lock, if it has opted in.
        let command = if record.is_holding(worker) {
            conduct.consents.get(&Kind::Shutdown).copied()
        } else {
            (conduct.is_cancellable && node != STORE).then_some(Kind::Cancel)
        };
        Conditions {
            can_be_rejected: node != STORE && request.can_be_rejected(),
            can_fail_work: request.can_be_rejected() && D::may_be_work(self, index, request),
            can_delay_commit: node != STORE
                && request.effect() >= Effect::Write
                && self.lane.nodes[node].can_delay_commit(),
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
        let impact = self.driver.impact(kind, node, self.lane.settings.lease);
        let (lock_node, duration) = (lock_node(impact.node), impact.duration);
        self.record.apply(fault, impact.node, duration.unwrap_or(0));
        let server = self.server_name(lock_node);
        let mut beginning = Beginning::of(fault, &server, impact.is_total);
        // First decide what happens to the request itself. With the first two groups of faults, the server still executes it.
        match kind {
            Kind::PauseReply
            | Kind::DelayReply
            | Kind::LoseReply
            | Kind::Cancel
            | Kind::Shutdown => self.forward(index)?,
            Kind::DelayCommit | Kind::Overlap => {
                if !self.forward_without_commit(index)? {
                    beginning = Beginning::without_commit(fault);
                }
            }
            Kind::ErrorReply | Kind::WorkError => {
                self.connections[index].requests[0].rejection = kind.rejection();
            }
            _ => beginning.request = Some(self.connections[index].requests[0].text()),
        }
        self.record.begin(beginning);
        self.faults.begin(fault, id, impact, &self.record);
        // An isolation never ends, so the run does not wait for its end.
        self.extend_horizon(duration.filter(|_| kind != Kind::Isolate).unwrap_or(0));
        if !kind.is_lag() {
            D::inject(self, fault)?;
        }
        if kind == Kind::Yield {
            self.let_others_pass(worker);
        }
        let broken = Origin::Disconnection;
        match kind {
            Kind::LoseRequest | Kind::LoseReply => self.close(|it| it.id == id, broken),
            Kind::Reset if let Some(only) = self.named_connection(fault) => {
                self.close(|it| it.id == only, broken)
            }
            Kind::Reset if !impact.is_total => {
                self.close(|it| it.worker == worker && it.id != id, broken)
            }
            Kind::Reset => self.reset_lock_connections(worker, |_| false),
            Kind::Refuse | Kind::Outage => {
                self.update_refusals()?;
                let is_struck = |it: &Connection| kind == Kind::Outage || it.worker == worker;
                self.close(|it| is_struck(it) && it.node == lock_node, broken)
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
                self.sever(is_broken);
                self.close(is_broken, origin)?;
                self.observe_node(lock_node, origin)
            }
            Kind::Failover | Kind::Demote => self.fail_over(kind),
            Kind::LagFailover | Kind::LagDemote => {
                self.lane.nodes[lock_node].set_lag(true);
                Ok(())
            }
            // The argument 0 is a dummy lease, because only the kind of the fault matters here.
            _ if kind.clock_shift(0).is_some() => self.shift_clock(fault, lock_node),
            _ => Ok(()),
        }
    }

    /// A worker's open connections to the lock servers, the oldest first.
    pub(crate) fn lock_server_connections(
        &self,
        worker: usize,
    ) -> impl Iterator<Item = &Connection> {
        let all = self.connections.iter();
        all.filter(move |it| it.worker == worker && it.node != STORE)
    }

    /// The id of the connection that a fault names, if that connection is open.
    pub(super) fn named_connection(&self, fault: Fault) -> Option<usize> {
        let mut open = self.lock_server_connections(fault.worker);
        Some(open.nth(fault.connection?.get() - 1)?.id)
    }

    /// Breaks a worker's connections to the lock servers, except those that are spared.
    pub(crate) fn reset_lock_connections(
        &mut self,
        worker: usize,
        is_spared: impl Fn(&Connection) -> bool,
    ) -> Result<()> {
        let is_broken = |it: &Connection| it.worker == worker && it.node != STORE && !is_spared(it);
        self.close(is_broken, Origin::Disconnection)
    }

    /// Lets the server execute a request, but holds back its commit. Returns false if the server answers nevertheless.
    fn forward_without_commit(&mut self, index: usize) -> Result<bool> {
        let connection = &mut self.connections[index];
        let Connection { worker, node, .. } = *connection;
        let session = connection.codec.sessions().first().copied();
        let server = &mut self.lane.nodes[node];
        connection.allow_commit_delay(server)?;
        server.set_commits(Commits::NewOnesWait)?;
        let before = server.service.commit_position()?;
        self.forward(index)?;

        let server = &mut self.lane.nodes[node];
        let undelayed = server.service.undelayed_commit(&before)?;
        let waiting = server.sessions(SessionWait::Commit)?;
        let is_delayed = session.is_some_and(|it| waiting.contains(&it));
        if !is_delayed {
            self.record.undelayed_commit = self.record.undelayed_commit.or(undelayed);
        }
        let waits = is_delayed || self.connections[index].is_unanswered;
        server.set_commits(Commits::OneWaits(session.filter(|_| waits)))?;
        // The request may have unblocked a rival, whose commit can now end.
        let sent = self.record.now;
        self.observe_node(node, Origin::Worker { worker, sent })?;
        Ok(waits)
    }

    /// Lets the commits end that no fault delays any longer. Returns false if there are none.
    pub(super) fn complete_commits(&mut self) -> Result<bool> {
        let (nodes, faults) = (&self.lane.nodes, &self.faults);
        let mut ports = PRIMARY..nodes.len();
        let Some(node) = ports.find(|it| nodes[*it].delays_commits() && !faults.delays_commit(*it))
        else {
            return Ok(false);
        };
        self.lane.nodes[node].set_commits(Commits::Immediate)?;
        self.observe_node(node, Origin::Time).map(|()| true)
    }

    /// Lets the others overtake a worker in this instant.
    pub(crate) fn let_others_pass(&mut self, worker: usize) {
        self.yielded.retain(|it| *it != worker);
        self.yielded.push(worker);
    }

    pub(super) fn update_refusals(&self) -> Result<()> {
        self.workers
            .iter()
            .try_for_each(|it| self.lane.refuse(*it, self.faults.refusing_nodes(*it)))
    }

    /// Sets the wall clock that a fault strikes to the sum of its shifts.
    fn shift_clock(&mut self, fault: Fault, node: usize) -> Result<()> {
        let is_server = fault.kind.strikes_server();
        let is_same_clock = |it: &&Applied| {
            if it.fault.kind.strikes_server() {
                is_server && lock_node(it.node) == node
            } else {
                !is_server && it.fault.worker == fault.worker
            }
        };
        let faults = self.record.applied.iter().filter(is_same_clock);
        let offset = faults
            .filter_map(|it| it.fault.kind.clock_shift(self.lane.settings.lease))
            .sum();
        if !is_server {
            return self.lane.set_worker_offset(fault.worker, offset);
        }
        self.lane.nodes[node].set_wall_offset(offset)?;
        self.observe_node(node, Origin::ServerFault)
    }
}

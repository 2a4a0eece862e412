//! Injects a failover: promotes a replica of the lock server, and records which writes are lost as a result.
//!
//! The clients keep using the same port, which then leads to the promoted replica. A *node* is a server, and `PRIMARY` is the node
//! that has replicas. If the replica lags, its *backlog* is the replication data that it has not yet received, and `unreplicated`
//! lists the writes in that data, each as a worker and a description. *Unlogged* state is state that a server never replicates, so
//! that every failover loses it.

use super::{Driver, Run};
use crate::error::Result;
use crate::fault_kind::Kind;
use crate::names::worker_name;
use crate::runner::proxy::{Connection, Request};
use crate::runner::record::{Failover, Origin};
use crate::server::codec::text::list;
use crate::server::node::PRIMARY;

impl<D: Driver> Run<'_, D> {
    pub(super) fn fail_over(&mut self, kind: Kind) -> Result<()> {
        let unlogged = self.lane.nodes[PRIMARY].service.unlogged_state()?;
        let owner = self.likely_owner();
        self.unreplicated
            .extend(unlogged.into_iter().map(|it| (owner, it)));
        let lost_writer = self.unreplicated.last().map(|it| it.0);
        let state = if lost_writer.is_some() {
            format!(
                "without {}",
                list(self.unreplicated.drain(..).map(|it| it.1), ", ")
            )
        } else {
            "with all writes".to_owned()
        };
        self.record
            .note(None, format!("the replica is promoted {state}"));
        self.record.note(
            None,
            if kind.keeps_connections() {
                "the old primary becomes a replica, and keeps its connections"
            } else {
                "the old primary becomes a replica, and its connections break"
            },
        );
        let at = self.record.moment();
        self.record.failovers.push(Failover { at, lost_writer });
        self.lane.nodes[PRIMARY].fail_over()?;
        for connection in self.connections.iter().filter(|it| it.node == PRIMARY) {
            self.record.workers[connection.worker].is_on_old_primary = true;
        }
        let is_broken = |it: &Connection| it.node == PRIMARY && !kind.keeps_connections();
        self.sever(is_broken);
        self.observe_node(PRIMARY, Origin::Failover)?;
        self.close(is_broken, Origin::Failover)?;
        self.extend_horizon(0);
        Ok(())
    }

    /// The worker to which unlogged state is attributed, since nothing shows which worker has written that state. It is the latest
    /// holder of the lock, or else the first worker.
    fn likely_owner(&self) -> usize {
        self.record.holds.last().map_or(0, |it| it.worker)
    }

    /// Records whether a request went to the old primary, and whether it has made a write that the replica has not received. `index`
    /// is the request's connection, and `backlog` is the length of the backlog before the request.
    pub(super) fn observe_replication(
        &mut self,
        index: usize,
        request: &Request,
        backlog: usize,
    ) -> Result<()> {
        let (connection, primary) = (&self.connections[index], &mut self.lane.nodes[PRIMARY]);
        let Some(number) = request.number.filter(|_| connection.node == PRIMARY) else {
            return Ok(());
        };
        self.record.workers[connection.worker].is_on_old_primary =
            connection.server_port != primary.port;
        if primary.has_backlog_after(backlog)? {
            // Only the first lost write is described with its text. The later writes have only their numbers.
            let text = if self.unreplicated.is_empty() {
                format!(" ({})", request.text())
            } else {
                String::new()
            };
            let worker = connection.worker;
            self.unreplicated
                .push((worker, format!("{}'s #{number}{text}", worker_name(worker))));
        }
        Ok(())
    }
}

//! Waits for a worker or a server after a step, and records what it has done.
//!
//! A *worker* is a process under test. A *node* is a server. A process is *at rest* when it can do nothing more until it gets input or
//! the virtual clock moves. To *settle* a process is to wait until it is at rest. A node's *host* is the server process behind it: the
//! data store and the first lock server can be two nodes with one host. An `Origin` says what has caused the changes to a server's
//! keys.

use fencepost_document::collections::OrderBy;

use super::{Driver, Run};
use crate::error::Result;
use crate::findings::{Action, Pattern, Step};
use crate::runner::proxy::Connection;
use crate::runner::record::Origin;
use crate::server::node::STORE;

impl<D: Driver> Run<'_, D> {
    /// Waits for a worker, and records its output lines, its exit, its new connections and its requests.
    pub(crate) fn observe_worker(&mut self, worker: usize) -> Result<()> {
        // A large message passes in several parts, and the worker must come to rest after each part.
        let mut is_streaming = true;
        while std::mem::take(&mut is_streaming) {
            self.lane.workers[worker].settle()?;
            D::observe_worker(self, worker)?;
            self.accept_connections(worker)?;
            for connection in self.connections.iter_mut().filter(|it| it.worker == worker) {
                is_streaming |= connection.transfer_with_worker()?;
            }
        }
        // Threads may have connected in any order.
        self.connections.order_by(|it| (it.worker, it.node, it.id));
        for connection in self.connections.iter_mut().filter(|it| it.worker == worker) {
            self.counter += 1;
            connection.receive_request(
                self.counter,
                self.record.moment(),
                self.record.last_hold(worker),
            );
            if connection.codec.has_skipped() {
                self.record
                    .undecoded
                    .insert(self.lane.nodes[connection.node].profile.name);
            }
        }
        Ok(())
    }

    fn accept_connections(&mut self, worker: usize) -> Result<()> {
        for (node, listener) in self.lane.listeners[worker].iter().enumerate() {
            while let Ok((stream, _)) = listener.accept() {
                self.counter += 1;
                let server = &self.lane.nodes[node];
                let codec = (server.profile.codec)();
                let mut connection = Connection::new(self.counter, worker, node, codec, stream)?;
                if let Some(file) = server.file() {
                    connection.apply_file(file, self.driver.ignored(file), self.record.moment());
                }
                self.connections.push(connection);
            }
        }
        Ok(())
    }

    /// Completes the large messages to and from a server that is at rest.
    pub(super) fn transfer_with_server(&mut self, node: usize) -> Result<()> {
        loop {
            let (nodes, mut is_streaming) = (&self.lane.nodes, false);
            let connections = self.connections.iter_mut();
            for connection in connections.filter(|it| nodes.host(it.node) == nodes.host(node)) {
                is_streaming |= connection.transfer_with_server()?;
            }
            if !is_streaming {
                return Ok(());
            }
            self.lane.nodes[node].settle()?;
        }
    }

    /// Waits for a server that has no new request, and records what it has done.
    pub(crate) fn observe_node(&mut self, node: usize, origin: Origin) -> Result<()> {
        self.lane.nodes[node].settle()?;
        self.observe_effects(node, origin)
    }

    /// Records the changes to a server's keys, and the messages that answer no request of this step.
    pub(super) fn observe_effects(&mut self, node: usize, origin: Origin) -> Result<()> {
        self.transfer_with_server(node)?;
        let (nodes, mut replies, mut waiting) = (&self.lane.nodes, Vec::new(), Vec::new());
        let host = nodes.host(node);
        for connection in self
            .connections
            .iter_mut()
            .filter(|it| nodes.host(it.node) == host)
        {
            let Connection {
                id, worker, node, ..
            } = *connection;
            let reply = connection
                .receive_reply(&[])
                .filter(|it| !it.text.is_empty());
            connection.blocking.observe(nodes[host].wall_time());
            replies.extend(reply.map(|it| (id, worker, node, it)));
            let sessions = connection.codec.sessions().iter().copied();
            waiting.extend(sessions.filter(|_| connection.is_unanswered));
        }
        self.lane.nodes[host].waiting = waiting;
        D::observe_server(self, host, origin)?;
        for (id, worker, node, reply) in replies {
            let name = self.server_name(node);
            let text = format!("   {name} sends {}", reply.text);
            let step = Step {
                action: Action::Notice,
                server: Some(name),
                pattern: Some(Pattern::of_text(&text)),
                text,
                ..Step::default()
            };
            self.record.message(worker, node != STORE, step);
            self.record.add_late_reply(&reply, id);
        }
        Ok(())
    }
}

//! Waits for a worker or a server after a step, and records what it has done.

use super::{LINGER, Run};
use crate::error::Result;
use crate::findings::Action;
use crate::schedule::Trigger;
use crate::simulation::ledger::Origin;
use crate::simulation::node::STORE;
use crate::simulation::proxy::Connection;
use crate::simulation::worker;

impl Run<'_, '_> {
    /// Waits for a worker, and takes in its lines, its end, its new connections and its requests.
    pub(super) fn observe_worker(&mut self, worker: usize) -> Result<()> {
        self.lane.workers[worker].settle()?;
        match self.setup.timing {
            Some(timing) => self.observe_copy(worker, timing)?,
            None => self.observe_contract(worker)?,
        }
        for (node, listener) in self.lane.listeners[worker].iter().enumerate() {
            while let Ok((stream, _)) = listener.accept() {
                self.counter += 1;
                self.connections.push(
                    Connection::new(
                        self.counter,
                        worker,
                        node,
                        (self.lane.nodes[node].profile.codec)(),
                        stream,
                    )?
                    .with_file(
                        self.lane.nodes[node].file(),
                        self.lane.ignored_at(node),
                        self.record.moment(),
                    ),
                );
            }
        }
        // Threads may have connected in any order.
        self.connections
            .sort_by_key(|it| (it.worker, it.node, it.id));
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

    /// Takes in the lines and the end of a worker.
    fn observe_contract(&mut self, worker: usize) -> Result<()> {
        for line in self.lane.workers[worker].take_lines() {
            self.read_line(worker, &line)?;
        }
        let process = &self.lane.workers[worker];
        if let (Some(status), None) = (process.status, self.record.workers[worker].exit) {
            let cause = process
                .last_error()
                .filter(|_| status.code().is_some_and(|it| it != 0));
            let cause = cause.map(|it| format!(": {it}")).unwrap_or_default();
            self.record
                .mark(worker, Action::Drop, worker::ending(status) + &cause);
            self.record.digest_fact((worker, status.code()));
            self.record.workers[worker].exit = Some((self.record.moment(), status));
            for is_second in [false, true] {
                self.ledger
                    .observe_drop(worker, is_second, &mut self.record);
            }
        }
        let lingers = process
            .last_timer
            .is_some_and(|it| it.deadline.abs_diff(self.record.now + LINGER) <= 1);
        if lingers && self.record.is_waiting(worker, self.setup.rounds) {
            self.record.note(Some(worker), "gives up");
            self.record.workers[worker].lingers_since = Some(self.record.moment());
            self.record.workers[worker].has_given_up = true;
        }
        Ok(())
    }

    /// Records how many connections each worker has at the end of an instant.
    pub(super) fn count_connections(&mut self) {
        let now = self.record.moment();
        for &worker in &self.workers {
            let open = self
                .connections
                .iter()
                .filter(|it| it.worker == worker && it.node != STORE)
                .count();
            let counts = &mut self.record.workers[worker].connections;
            if counts.last().map_or(0, |it| it.1) != open {
                counts.push((now, open));
            }
        }
    }

    pub(super) fn trigger(&mut self, trigger: Trigger, worker: usize) {
        self.faults.trigger(
            trigger,
            worker,
            self.schedule.faults.last(),
            &mut self.record,
        );
    }

    /// Waits for a server that has no new request, and takes in what it has done.
    pub(super) fn observe_node(&mut self, node: usize, origin: Origin) -> Result<()> {
        self.lane.nodes[node].settle()?;
        self.observe_effects(node, origin)
    }

    /// Takes in the changes to the data, and returns whether there were any.
    pub(super) fn observe_writes(&mut self) -> Result<bool> {
        let (store, mut has_changed) = (&mut self.lane.nodes[STORE], false);
        for (value, session) in store.service.data(&store.keys)? {
            let writer = session.and_then(|it| self.ledger.sessions.get(&it).copied());
            let worker = writer.unwrap_or(self.store_user);
            if self.ledger.observe_data(
                value,
                worker,
                self.traffic[worker].store_hold,
                &mut self.record,
            ) {
                has_changed = true;
                self.trigger(Trigger::Write, worker);
            }
        }
        Ok(has_changed)
    }

    /// Takes in the changes to a server's keys, and the messages that answer no request of this step.
    pub(super) fn observe_effects(&mut self, node: usize, origin: Origin) -> Result<()> {
        let (nodes, mut replies, mut waiting) = (&self.lane.nodes, Vec::new(), Vec::new());
        let host = nodes.host(node);
        for connection in self
            .connections
            .iter_mut()
            .filter(|it| nodes.host(it.node) == host)
        {
            let Connection { worker, node, .. } = *connection;
            let reply = connection
                .receive_reply(&[])
                .filter(|it| !it.text.is_empty());
            replies.extend(reply.map(|it| (worker, node, it.text)));
            let sessions = connection.codec.sessions().iter().copied();
            waiting.extend(sessions.clone().filter(|_| connection.is_unanswered));
            self.ledger.sessions.extend(sessions.map(|it| (it, worker)));
        }
        self.lane.nodes[host].waiting = waiting;
        // A write may have waited for another transaction.
        if self.lane.nodes.has_data(host) {
            self.observe_writes()?;
        }
        if self.is_application() {
            self.observe_expiries(host, origin);
        } else if host != STORE {
            self.ledger.observe_lock(
                host - 1,
                &self.lane.nodes[host].keys,
                origin,
                &mut self.record,
            );
        }
        for (worker, node, reply) in replies {
            let name = self.server_name(node);
            let text = format!("   {name} sends {reply}");
            self.record.message(
                worker,
                Action::Notice,
                name,
                node != STORE,
                text.clone(),
                text,
            );
        }
        Ok(())
    }
}

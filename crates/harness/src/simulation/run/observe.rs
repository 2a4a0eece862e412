//! Waits for a worker or a server after a step, and records what it has done.

use super::{LINGER, Run};
use crate::error::Result;
use crate::findings::Action;
use crate::schedule::{Kind, Trigger, Work};
use crate::simulation::ledger::Origin;
use crate::simulation::node::STORE;
use crate::simulation::proxy::Connection;
use crate::simulation::record::Hold;
use crate::simulation::worker;

impl Run<'_, '_> {
    /// Waits for a worker, and takes in its lines, its end, its new connections and its requests.
    pub(super) fn observe_worker(&mut self, worker: usize) -> Result<()> {
        self.lane.workers[worker].settle()?;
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
            self.ledger.observe_drop(worker, &mut self.record);
        }
        let lingers = process
            .last_timer
            .is_some_and(|it| it.deadline.abs_diff(self.record.now + LINGER) <= 1);
        if lingers && self.record.is_waiting(worker, self.setup.rounds) {
            self.record.note(Some(worker), "gives up");
            self.record.workers[worker].lingers_since = Some(self.record.moment());
            self.record.workers[worker].has_given_up = true;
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
                        &self.lane.ignored,
                        self.record.now,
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
                self.record.now,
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

    fn read_line(&mut self, worker: usize, line: &str) -> Result<()> {
        let (is_shared, token) = match line.split_whitespace().collect::<Vec<_>>()[..] {
            ["hold"] => (false, None),
            ["hold", "shared"] => (true, None),
            ["hold", token] => (
                false,
                Some(token.parse::<u64>().map_err(|_| {
                    self.lane.workers[worker]
                        .error("printed `hold` with a token that is not a whole number")
                })?),
            ),
            ["accept", "cancel"] => {
                self.record.workers[worker].commands.insert(Kind::Cancel);
                self.record.workers[worker].is_cancellable = true;
                return Ok(());
            }
            ["accept", "shutdown"] => {
                self.record.workers[worker].commands.insert(Kind::Shutdown);
                return Ok(());
            }
            ["drop"] => {
                let was_holding = self.record.is_holding(worker);
                self.record.mark(worker, Action::Drop, "drop");
                self.record.workers[worker].has_dropped = true;
                self.record.workers[worker].has_given_up =
                    self.record.last_hold(worker).is_none() && self.setup.rounds == 1;
                self.ledger.observe_drop(worker, &mut self.record);
                if was_holding {
                    self.trigger(Trigger::Drop, worker);
                    if self.record.is_waiting(worker, self.setup.rounds) {
                        self.extend_horizon(0);
                    }
                }
                return Ok(());
            }
            _ => return Ok(()),
        };
        self.record.workers[worker].is_cancellable = false;
        self.record.mark(worker, Action::Hold, line.trim());
        if !self.record.is_holding(worker)
            && self.record.holds_of(worker).count() < self.setup.rounds
        {
            let work = self.schedule.workload.0[worker];
            self.extend_horizon(if work == Work::Endless {
                0
            } else {
                work.duration(self.lane.options.lease)
            });
        }
        let hold = Hold {
            worker,
            is_shared,
            token,
            keys: self.lane.majority_keys(),
            ..Hold::default()
        };
        self.ledger.observe_hold(hold, &mut self.record);
        self.trigger(Trigger::Hold, worker);
        Ok(())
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
        let (nodes, mut replies) = (&self.lane.nodes, Vec::new());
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
            self.ledger
                .sessions
                .extend(connection.codec.sessions().iter().map(|it| (*it, worker)));
        }
        // A write may have waited for another transaction.
        if nodes.has_data(host) {
            self.observe_writes()?;
        }
        if host != STORE {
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

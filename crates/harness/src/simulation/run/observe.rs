//! Waits for a worker or a server after a step, and records what it has done.

use fencepost_audit::Op;

use super::Run;
use crate::error::Result;
use crate::findings::Step;
use crate::schedule::{Trigger, Work};
use crate::simulation::ledger::Origin;
use crate::simulation::proxy::{Connection, reply_text};
use crate::simulation::worker;

impl Run<'_, '_> {
    /// Waits for a worker, and takes in its lines, its end, its new connections and its requests.
    pub(super) fn observe_worker(&mut self, worker: usize) -> Result<()> {
        self.lane.workers[worker].settle()?;
        for line in self.lane.workers[worker].take_lines() {
            self.read_line(worker, &line)?;
        }
        let process = &self.lane.workers[worker];
        if let (Some(status), None) = (process.status, self.record.workers[worker].status) {
            let cause = process
                .last_error()
                .filter(|_| status.code().is_some_and(|it| it != 0));
            let cause = cause.map(|it| format!(": {it}")).unwrap_or_default();
            self.record
                .note(Some(worker), worker::ending(status) + &cause);
            self.record.digest_fact((worker, status.code()));
            self.record.workers[worker].status = Some(status);
            self.stop_holding(worker);
        }
        for (node, listener) in self.lane.listeners[worker].iter().enumerate() {
            while let Ok((stream, _)) = listener.accept() {
                self.counter += 1;
                self.connections
                    .push(Connection::new(self.counter, worker, node, stream)?);
            }
        }
        // Threads may have connected in any order.
        self.connections
            .sort_by_key(|it| (it.worker, it.node, it.id));
        for connection in self.connections.iter_mut().filter(|it| it.worker == worker) {
            self.counter += 1;
            if !connection
                .receive_request(self.lane.nodes[connection.node].speaks_resp(), self.counter)
            {
                return Err(self.lane.workers[worker].error(
                    "sent something other than RESP to Redis. TLS is not supported, and other lock servers need --server",
                ));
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
            ["drop"] => {
                self.record.note(Some(worker), "drop");
                self.record.workers[worker].has_dropped = true;
                self.stop_holding(worker);
                return Ok(());
            }
            _ => return Ok(()),
        };
        self.record.note(Some(worker), line.trim());
        self.record.event(Op::Hold, worker).token = token;
        if !self.record.workers[worker].has_held {
            self.record.workers[worker].keys_at_hold = self.lane.majority_keys();
            let work = self.schedule.workload.0[worker];
            self.extend_horizon(if work == Work::Endless {
                0
            } else {
                work.duration(self.lane.options.lease)
            });
        }
        let conduct = &mut self.record.workers[worker];
        (conduct.holds, conduct.has_held, conduct.has_dropped) = (true, true, false);
        (conduct.is_shared, conduct.has_token) = (is_shared, token.is_some());
        self.record.has_holder_without_key |= !self.ledger.has_had_grant(worker);
        self.record.has_overlap |= self.record.workers.iter().filter(|it| it.holds).count() > 1;
        self.trigger(Trigger::Hold, worker);
        Ok(())
    }

    fn stop_holding(&mut self, worker: usize) {
        if std::mem::take(&mut self.record.workers[worker].holds) {
            self.record.workers[worker].drop_step = self.record.steps.len();
            self.record.event(Op::Drop, worker);
            self.ledger.observe_drop(worker, &mut self.record);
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
    pub(super) fn observe_node(&mut self, node: usize) -> Result<()> {
        self.lane.nodes[node].settle()?;
        self.observe_effects(node, Origin::Server);
        Ok(())
    }

    /// Takes in the changes to a server's keys, and the messages that answer no request of this step.
    pub(super) fn observe_effects(&mut self, node: usize, origin: Origin) {
        let (server, name) = (&self.lane.nodes[node], self.server_name(node));
        if node != 0 {
            self.ledger
                .observe_lock(node - 1, &server.keys, origin, &mut self.record);
        }
        for connection in self.connections.iter_mut().filter(|it| it.node == node) {
            let worker = Some(connection.worker);
            if let Some(message) = reply_text(connection.receive_reply(), server.speaks_resp()) {
                let text = format!("   {name} sends {message}");
                self.record.steps.push(Step {
                    time: self.record.now,
                    worker,
                    pattern: Some(text.clone()),
                    text,
                });
            }
        }
    }
}

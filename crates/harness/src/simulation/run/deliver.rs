//! Passes messages through the proxy.

use super::Run;
use crate::error::Result;
use crate::findings::Action;
use crate::schedule::{Fault, Trigger};
use crate::simulation::codec::{Delivery, Effect, Reply};
use crate::simulation::contract::is_first_write;
use crate::simulation::ledger::Origin;
use crate::simulation::node::{PRIMARY, STORE};
use crate::simulation::proxy::{Connection, Request};
use crate::simulation::record::FaultPoint;

impl Run<'_, '_> {
    /// Passes on one reply, closing or request. Returns false if none can pass.
    pub(super) fn deliver(&mut self) -> Result<bool> {
        let faults = &self.faults;
        let has_reply = |it: &&mut Connection| !it.reply.is_empty() && !faults.holds_reply(it);
        if let Some(connection) = self.connections.iter_mut().find(has_reply) {
            connection.forward_reply()?;
            let worker = connection.worker;
            return self.observe_worker(worker).map(|()| true);
        }
        let is_finished = |it: &&Connection| it.is_finished() && !faults.blocks(it);
        if let Some(&Connection {
            id,
            worker,
            is_broken,
            ..
        }) = self.connections.iter().find(is_finished)
        {
            let origin = match is_broken {
                true => Origin::Disconnection,
                false => Origin::Worker {
                    worker,
                    sent: self.record.now,
                },
            };
            return self.close(|it| it.id == id, origin).map(|()| true);
        }
        self.deliver_request(false)
    }

    /// Passes on a request of a worker that has yielded. Returns false if there is none.
    pub(super) fn deliver_overtaken(&mut self) -> Result<bool> {
        self.deliver_request(true)
    }

    fn deliver_request(&mut self, has_yielded: bool) -> Result<bool> {
        let ready = self
            .connections
            .iter()
            .enumerate()
            .filter_map(|(index, it)| {
                let rank = self.yielded.iter().position(|worker| *worker == it.worker);
                let is_held = self.faults.holds_request(it) || self.traffic[it.worker].must_wait();
                (!is_held && rank.is_some() == has_yielded).then_some((
                    rank,
                    it.requests.front()?.order,
                    index,
                ))
            });
        let Some((.., index)) = ready.min() else {
            return Ok(false);
        };
        // An application prints no `hold`. It acts on a lock that the replica lacks when it writes to another server.
        let Connection { node, requests, .. } = &self.connections[index];
        if self.is_application()
            && *node != PRIMARY
            && requests[0].effect() >= Effect::Write
            && self.faults.cut_lag_short(self.record.now)
        {
            return Ok(true);
        }
        match self
            .number_request(index)
            .filter(|it| self.conditions(index).allow(it.kind))
        {
            Some(fault) => self.inject(fault, index)?,
            None => self.forward(index)?,
        }
        Ok(true)
    }

    /// Breaks connections at both ends, one at a time. A worker that is paused or cut off finds out later.
    pub(super) fn close(
        &mut self,
        is_closed: impl Fn(&Connection) -> bool,
        origin: Origin,
    ) -> Result<()> {
        let ids: Vec<_> = self
            .connections
            .iter()
            .filter(|it| is_closed(it))
            .map(|it| it.id)
            .collect();
        for id in ids {
            let Some(index) = self.connections.iter().position(|it| it.id == id) else {
                continue;
            };
            let Connection { worker, node, .. } = self.connections[index];
            if self.faults.blocks(&self.connections[index]) {
                self.connections[index].is_broken = true;
            } else {
                self.lane.nodes[node].unblock_in_order(|_| {
                    self.connections.remove(index);
                    Ok(())
                })?;
                self.observe_worker(worker)?;
                self.observe_node(node, origin)?;
            }
        }
        Ok(())
    }

    /// Numbers a request when it is first due, and returns its fault.
    fn number_request(&mut self, index: usize) -> Option<Fault> {
        let Connection {
            worker, requests, ..
        } = &mut self.connections[index];
        let request = requests
            .front_mut()
            .filter(|it| it.number.is_none() && !it.is_setup())?;
        self.traffic[*worker].requests += 1;
        let number = *request.number.insert(self.traffic[*worker].requests);
        let mut faults = self.schedule.faults.iter().copied();
        faults.find(|it| (it.worker, it.request) == (*worker, number))
    }

    /// Lets the server execute the oldest request of a connection.
    pub(super) fn forward(&mut self, index: usize) -> Result<()> {
        let Connection { worker, node, .. } = self.connections[index];
        let (name, conditions) = (self.server_name(node), self.conditions(index));
        let is_application = self.is_application();
        let (connection, server) = (&mut self.connections[index], &mut self.lane.nodes[node]);
        let Some(request) = connection.requests.pop_front() else {
            return Ok(());
        };
        // Otherwise the harness's own question could overtake a request on a connection that is not yet accepted.
        let is_new = connection.connect(server.port);
        if is_new.map_err(|why| server.error(&format!("the server no longer listens: {why}")))? {
            server.settle()?;
        }
        let watched = self
            .ledger
            .key_to_watch(worker, &self.record)
            .filter(|_| node != STORE);
        if let Some(key) = watched {
            server.service.watch(key)?;
        }
        let backlog = server.backlog().len();
        let writes = match is_application && request.number.is_some() {
            true => server.service.write_count()?,
            false => None,
        };
        let delivery = match request.is_rejected {
            true => connection.codec.reject(&request.bytes),
            false => match server.service.correction(&request.bytes)? {
                Some(reply) => Delivery::of_reply(reply),
                None => Delivery::of_request(request.bytes.clone()),
            },
        };
        if !delivery.request.is_empty() {
            server.unblock_in_order(|_| connection.forward_request(&delivery.request))?;
            server.settle()?;
        }
        let is_counted = match writes {
            Some(_) => Some(server.service.write_count()? != writes),
            None => None,
        };
        let is_late_write = watched.is_some() && server.service.unwatch()?;
        let reply = connection
            .receive_reply(&delivery.reply)
            .unwrap_or_default();
        self.observe_replication(index, &request, backlog)?;
        if let Some(number) = request.number {
            let (action, arrow) = match reply.text.is_empty() {
                true => (Action::Request, ""),
                false => (Action::Call, " → "),
            };
            let pattern = format!(
                "{node} {}{arrow}{}",
                request.pattern(),
                reply
                    .pattern
                    .clone()
                    .unwrap_or_else(|| without_counters(&reply.text))
            );
            let point = FaultPoint {
                worker,
                request: number,
                node,
                prefix: self.record.digest(),
                at: self.record.moment(),
                conditions,
                is_of_holder: self.record.is_holding(worker),
            };
            // Otherwise the next request gets the faults.
            if !reply.asks_to_resend && !is_application {
                self.offer(point, &pattern);
            }
            self.traffic[worker].burst += 1;
            self.record.digest_fact((worker, node, request.shape()));
            let text = if is_application {
                request.whole_text()
            } else {
                request.text()
            };
            let text = format!("#{number} {name}: {text}{arrow}{}", reply.text);
            self.record
                .message(worker, action, name, node != STORE, text, pattern);
            let arrival = self.record.moment();
            self.record.sendings.insert(arrival, request.sent);
            if is_application {
                self.add_exchange(index, point, (&request, &reply), is_counted);
            }
        } else if request.concerns_others() {
            let text = format!("   {name}: {} → {}", request.text(), reply.text);
            self.record
                .message(worker, Action::Other, name, false, text, request.pattern());
        }
        if node != STORE && self.record.holds.is_empty() {
            self.record.acquisition.clone_from(&request.bytes);
        }
        self.record.workers[worker].has_sent_write |=
            node == STORE && is_first_write(&request.text(), worker);
        let keys = &self.lane.nodes[node].keys;
        if is_late_write {
            self.ledger
                .observe_late_write(node - 1, keys, worker, &mut self.record);
        }
        if self.lane.nodes.has_data(node) {
            self.observe_store_request(worker, node, &request, &reply)?;
        }
        self.observe_effects(
            node,
            Origin::Worker {
                worker,
                sent: request.sent.time,
            },
        )
    }

    /// Any request to the store may have read the data or moved a fence, so a fault can end after each.
    fn observe_store_request(
        &mut self,
        worker: usize,
        node: usize,
        request: &Request,
        reply: &Reply,
    ) -> Result<()> {
        (self.store_user, self.traffic[worker].store_hold) = (worker, request.hold);
        let known_ends = self.record.triggers.len();
        if !self.observe_writes()? && request.reads_data() && !reply.is_error {
            self.trigger(Trigger::Read, worker);
        }
        // If one server has both the lock and the data, a holder can reach the data through either port.
        let uses_store = node == STORE || self.record.is_holding(worker);
        if uses_store && request.number.is_some() && !reply.asks_to_resend {
            // The search must not try the same end under two names.
            let is_new_end = self.record.triggers.len() == known_ends;
            let last = self.schedule.faults.last().filter(|_| is_new_end);
            self.faults
                .count_store_request(worker, last, &mut self.record);
        }
        Ok(())
    }
}

/// One digit tells success from failure. More are likely to be a time or a count, which differs in each repetition.
fn without_counters(answer: &str) -> String {
    match answer.matches(char::is_numeric).count() {
        0 | 1 => answer.to_owned(),
        _ => answer.replace(char::is_numeric, ""),
    }
}

//! Passes messages through the proxy, which stands between the workers and the servers and delivers one message at a time.
//!
//! A *worker* is a process under test. A *node* is a server. A process is *at rest* when it can do nothing more until it gets input or
//! the virtual clock moves. To *settle* a process is to wait until it is at rest. A worker *yields* if the schedule lets the other
//! workers' requests go first.
//!
//! Each worker's requests are *numbered* from 1, and a schedule names the request at which a fault happens by that number. Requests
//! that only set up a connection get no number. A parameter named `index` is a position in `Run::connections`.

use super::{Driver, Run};
use crate::error::Result;
use crate::fault::Fault;
use crate::findings::{Action, Pattern, Step, with_answer};
use crate::runner::proxy::{Connection, Request};
use crate::runner::record::{FaultPoint, Origin};
use crate::server::codec::{Delivery, Reply};
use crate::server::node::STORE;

/// A request whose reply has not been read.
pub(crate) struct Sent {
    delivery: Delivery,
    /// How many bytes the replica had not yet received before this request was sent.
    backlog: usize,
}

impl<D: Driver> Run<'_, D> {
    /// Passes on one reply, one closing of a connection or one request, in this order of preference. Returns false if nothing can pass.
    pub(super) fn deliver(&mut self) -> Result<bool> {
        let faults = &self.faults;
        let has_reply = |it: &&mut Connection| !it.reply.is_empty() && !faults.holds_reply(it);
        if let Some(connection) = self.connections.iter_mut().find(has_reply) {
            connection.forward_reply();
            let worker = connection.worker;
            return self.observe_worker(worker).map(|()| true);
        }
        let is_finished = |it: &&Connection| it.is_finished() && !faults.blocks(it);
        if let Some(connection) = self.connections.iter().find(is_finished) {
            let (id, worker, sent) = (connection.id, connection.worker, self.record.now);
            let origin = if connection.is_broken {
                Origin::Disconnection
            } else {
                Origin::Worker { worker, sent }
            };
            return self.close(|it| it.id == id, origin).map(|()| true);
        }
        self.deliver_request(false)
    }

    /// Passes on one request. `has_yielded` selects either the workers that have yielded or the other workers. Returns false if none of
    /// the selected workers has a request that can pass.
    pub(super) fn deliver_request(&mut self, has_yielded: bool) -> Result<bool> {
        let connections = self.connections.iter().enumerate();
        let ready = connections.filter_map(|(index, it)| {
            let order = it.requests.front()?.order;
            let rank = self.yielded.iter().position(|worker| *worker == it.worker);
            // A worker that has sent `BURST` requests without any time passing must wait, or it would keep the clock from moving.
            let is_held =
                self.faults.holds_request(it) || self.traffic[it.worker].must_wait(D::BURST);
            (!is_held && rank.is_some() == has_yielded).then_some((rank, order, index))
        });
        // The worker that yielded first goes first, and then the oldest request.
        let Some((.., index)) = ready.min() else {
            return Ok(false);
        };
        let Connection { node, requests, .. } = &self.connections[index];
        if D::ends_lag(*node, &requests[0]) && self.faults.cut_lag_short(self.record.now) {
            return Ok(true);
        }
        let conditions = self.conditions(index, &requests[0]);
        let fault = self.number_request(index);
        let has_target =
            |it: &Fault| it.connection.is_none() || self.named_connection(*it).is_some();
        match fault.filter(|it| conditions.allow(it.kind) && has_target(it)) {
            Some(fault) => self.inject(fault, index)?,
            None => self.forward(index)?,
        }
        Ok(true)
    }

    /// Discards what a server has written as it went away, which answers no request.
    pub(super) fn sever(&mut self, is_broken: impl Fn(&Connection) -> bool) {
        let connections = self.connections.iter_mut().filter(|it| is_broken(it));
        connections.for_each(Connection::sever);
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
                self.record.closings.insert(id, self.record.moment());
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
        let (connection, server) = (&mut self.connections[index], &mut self.lane.nodes[node]);
        let Some(request) = connection.requests.pop_front() else {
            return Ok(());
        };
        // Let the server accept a new connection first. Otherwise a query by the harness itself could overtake the request.
        let is_new = connection.connect(server);
        if is_new.map_err(|why| server.error(&format!("the server no longer listens: {why}")))? {
            server.settle()?;
        }
        let sent = request.sent.time;
        D::execute(self, index, request)?;
        self.observe_effects(node, Origin::Worker { worker, sent })
    }

    /// Passes a request to its server, and waits until the server is at rest.
    pub(crate) fn send(&mut self, index: usize, request: &Request) -> Result<Sent> {
        let connection = &mut self.connections[index];
        let server = &mut self.lane.nodes[connection.node];
        let backlog = server.backlog().len();
        let delivery = match request.rejection {
            Some(rejection) => connection.codec.reject(&request.bytes, rejection),
            None => match server.service.correction(&request.bytes)? {
                Some(reply) => Delivery::of_reply(reply),
                None => Delivery::of_request(request.bytes.clone()),
            },
        };
        if !delivery.request.is_empty() {
            server.service.note_request(&delivery.request);
            server.unblock_in_order(|_| {
                connection.forward_request(request, &delivery.request);
                Ok(())
            })?;
            server.settle()?;
            self.transfer_with_server(self.connections[index].node)?;
        }
        Ok(Sent { delivery, backlog })
    }

    pub(crate) fn receive(&mut self, index: usize, request: &Request, sent: Sent) -> Result<Reply> {
        let reply = self.connections[index].receive_reply(&sent.delivery.reply);
        self.observe_replication(index, request, sent.backlog)?;
        Ok(reply.unwrap_or_default())
    }

    /// Describes a request as a place where the search can add a fault. Call this before the request's step is recorded. Returns `None`
    /// if the request has no number.
    pub(crate) fn fault_point(&self, index: usize, request: &Request) -> Option<FaultPoint> {
        let Connection { worker, node, .. } = self.connections[index];
        Some(FaultPoint {
            worker,
            request: request.number?,
            node,
            prefix: self.record.digest(),
            at: self.record.moment(),
            conditions: self.conditions(index, request),
            is_of_holder: self.record.is_holding(worker),
        })
    }

    /// Records a request and its reply.
    pub(crate) fn add_step(&mut self, index: usize, request: &Request, reply: &Reply) {
        let Connection {
            id, worker, node, ..
        } = self.connections[index];
        let (name, record) = (self.server_name(node), &mut self.record);
        let step = |action, text, pattern| Step {
            action,
            server: Some(name.clone()),
            text,
            commands: request.commands(),
            answer: reply.text.clone(),
            pattern: Some(pattern),
            ..Step::default()
        };
        if let Some(number) = request.number {
            let action = if reply.text.is_empty() {
                Action::Request
            } else {
                Action::Call
            };
            self.traffic[worker].burst += 1;
            record.digest_fact((worker, node, request.shape()));
            let exchange = with_answer(&request.text(), &reply.text);
            let text = format!("#{number} {name}: {exchange}");
            let pattern = request.pattern_with(node, reply);
            record.message(worker, node != STORE, step(action, text, pattern));
            record.sendings.insert(record.moment(), request.sent);
            record.request_connections.insert(record.moment(), id);
            return;
        }
        if request.is_loose_match {
            let text = format!("{name}: {}", request.text());
            record.loose_matches.insert(request.pattern(), text);
        }
        if request.concerns_others() {
            let text = format!("   {name}: {}", with_answer(&request.text(), &reply.text));
            let pattern = Pattern::of_text(&request.pattern());
            record.message(worker, false, step(Action::Other, text, pattern));
        }
    }
}

//! Passes messages through the proxy, and applies the faults of the schedule to them.

use super::Run;
use crate::error::Result;
use crate::findings::Step;
use crate::schedule::{Fault, Kind, Trigger};
use crate::simulation::ledger::Origin;
use crate::simulation::proxy::{Connection, reply_text};
use crate::simulation::record::FaultPoint;
use crate::simulation::{faults, resp};

/// How often a holder's repeated request, such as a renewal, gets faults. A waiter's poll gets them once.
const HOLDER_REPEATS: usize = 2;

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
        if let Some(id) = self
            .connections
            .iter()
            .find(|it| it.is_finished() && !faults.blocks(it))
            .map(|it| it.id)
        {
            return self.close(|it| it.id == id).map(|()| true);
        }
        let ready =
            self.connections.iter().enumerate().filter(|(_, it)| {
                !faults.holds_request(it) && !self.traffic[it.worker].must_wait()
            });
        match ready
            .filter_map(|(index, it)| Some((it.requests.front()?.order, index)))
            .min()
        {
            Some((_, index)) => self.deliver_request(index).map(|()| true),
            None => Ok(false),
        }
    }

    /// Breaks connections at both ends, one at a time. A worker that is paused or cut off finds out later.
    fn close(&mut self, is_closed: impl Fn(&Connection) -> bool) -> Result<()> {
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
                self.connections.remove(index);
                self.observe_worker(worker)?;
                self.observe_node(node)?;
            }
        }
        Ok(())
    }

    fn deliver_request(&mut self, index: usize) -> Result<()> {
        let Some(fault) = self.number_request(index) else {
            return self.forward(index);
        };
        let Connection {
            id, worker, node, ..
        } = self.connections[index];
        self.record.applied.push(self.point(index, fault.request));
        let (kind, lock_node) = (fault.kind, node.max(1));
        let beginning = faults::beginning(kind, fault.request, &self.server_name(lock_node));
        let is_after_request =
            matches!(kind, Kind::PauseReply | Kind::DelayReply | Kind::LoseReply);
        if is_after_request {
            self.forward(index)?;
            self.record.note(Some(worker), beginning);
        } else {
            let request = self.connections[index].requests[0].text();
            self.record
                .note(Some(worker), format!("{beginning} ({request})"));
        }
        let duration = kind.duration(self.lane.options.lease);
        if let Some(duration) = duration {
            self.faults.begin(
                fault,
                id,
                self.record.now.saturating_add(duration),
                &self.record,
            );
        }
        self.extend_horizon(duration.filter(|_| kind != Kind::Isolate).unwrap_or(0));
        match kind {
            Kind::LoseRequest | Kind::LoseReply => self.close(|it| it.id == id),
            Kind::Reset => self.close(|it| it.worker == worker && it.node != 0),
            Kind::Crash => {
                self.lane.workers[worker].kill()?;
                self.connections[index].requests.clear();
                self.observe_worker(worker)
            }
            Kind::Restart | Kind::RestartEmpty => {
                self.lane.nodes[lock_node].restart(kind == Kind::Restart)?;
                self.close(|it| it.node == lock_node)?;
                self.observe_node(lock_node)
            }
            _ => Ok(()),
        }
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

    fn point(&self, index: usize, request: u32) -> FaultPoint {
        let Connection { worker, node, .. } = self.connections[index];
        FaultPoint {
            worker,
            request,
            is_data: node == 0,
            prefix: self.record.digest(),
        }
    }

    /// Records a place for a further fault, unless an earlier one was much the same or no rival is left.
    fn offer(&mut self, point: FaultPoint, pattern: &str) {
        let workers = &self.record.workers;
        let own = &workers[point.worker];
        let has_rival = self
            .workers
            .iter()
            .any(|it| *it != point.worker && workers[*it].status.is_none());
        let is_after_faults = self.record.applied.len() == self.schedule.faults.len()
            && self
                .record
                .applied
                .iter()
                .all(|it| (it.worker, it.request) != (point.worker, point.request));
        if !is_after_faults || own.status.is_some() || own.has_held && !has_rival {
            return;
        }
        let states = [0, 1, 2].map(|it| {
            (
                workers[it].holds,
                workers[it].has_held,
                workers[it].status.is_some(),
                self.faults.is_paused(it),
            )
        });
        let situation = format!("{:?}", (point.worker, pattern, self.ledger.stage(), states));
        let count = self.situations.entry(situation).or_default();
        *count += 1;
        if *count <= if own.holds { HOLDER_REPEATS } else { 1 } {
            self.record.points.push(point);
        }
    }

    /// Lets the server execute the oldest request of a connection.
    fn forward(&mut self, index: usize) -> Result<()> {
        let Connection { worker, node, .. } = self.connections[index];
        let name = self.server_name(node);
        let (connection, server) = (&mut self.connections[index], &mut self.lane.nodes[node]);
        let Some(request) = connection.requests.pop_front() else {
            return Ok(());
        };
        // Otherwise the harness's own question could overtake a request on a connection that is not yet accepted.
        if connection.connect(server.port)? {
            server.settle()?;
        }
        server.databases.extend(request.selected_databases());
        let watched = self
            .ledger
            .key_of_successor(worker, &self.record)
            .filter(|_| node != 0);
        if let Some(key) = &watched {
            server.watch(key)?;
        }
        connection.forward_request(&request)?;
        server.settle()?;
        let is_late_write = watched.is_some() && server.unwatch()?;
        let reply = connection.receive_reply().to_vec();
        let has_read = node == 0 && request.reads_data() && !resp::is_error(&reply);
        if let Some(number) = request.number {
            let answer = reply_text(&reply, server.speaks_resp())
                .map(|it| format!(" → {it}"))
                .unwrap_or_default();
            let pattern = format!("{node} {}{}", request.pattern(), without_counters(&answer));
            // The client will send the script again, and that request gets the faults.
            if !resp::is_unknown_script(&reply) {
                self.offer(self.point(index, number), &pattern);
            }
            self.traffic[worker].burst += 1;
            self.record.digest_fact((worker, node, request.shape()));
            self.record.steps.push(Step {
                time: self.record.now,
                worker: Some(worker),
                text: format!("#{number} {name}: {}{answer}", request.text()),
                pattern: Some(pattern),
            });
        }
        if node == 0
            && self
                .ledger
                .observe_data(&self.lane.nodes[0].keys, worker, &mut self.record)
        {
            self.trigger(Trigger::Write, worker);
        } else if has_read {
            self.record.reads.push((worker, self.record.steps.len()));
            self.trigger(Trigger::Read, worker);
        }
        if is_late_write {
            let keys = &self.lane.nodes[node].keys;
            self.ledger
                .observe_late_write(node - 1, keys, worker, &mut self.record);
        }
        self.observe_effects(node, Origin::Request(worker));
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

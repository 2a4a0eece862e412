//! Runs one schedule.
//!
//! Apart from its faults, every run follows one policy: replies first, then closed connections, then the oldest
//! request, then a timer that is due. Only when nothing is left does the clock jump to the next deadline.

use std::collections::HashMap;

use fencepost_audit::Op;

use super::faults::{self, Faults};
use super::lane::Lane;
use super::ledger::{Ledger, Origin};
use super::node::Node;
use super::proxy::{Connection, opaque_text};
use super::record::{FaultPoint, Record};
use super::{resp, worker};
use crate::error::Result;
use crate::findings::Step;
use crate::schedule::{Fault, Kind, Millis, Schedule, Trigger, Work};

const MOST_STEPS: usize = 100_000;
/// How often the same request in the same situation, such as a poll, is a place for faults.
const REPEATS: usize = 2;
/// A worker that sends this many requests in no time polls without sleeping. It would keep the clock from moving.
const BURST: usize = 100;

/// What to run.
#[derive(Clone, Copy)]
pub(super) struct Setup<'a> {
    pub(super) schedule: &'a Schedule,
    pub(super) lock_key: Option<&'a [u8]>,
    /// Runs only this worker, and checks that it obeys the clock.
    pub(super) alone: Option<usize>,
}

/// The requests of one worker.
#[derive(Clone, Copy, Default)]
struct Traffic {
    requests: u32,
    /// How many it has sent since the clock last moved.
    burst: usize,
    has_spun: bool,
}

impl Traffic {
    fn must_wait(self) -> bool {
        self.burst >= if self.has_spun { 1 } else { BURST }
    }
}

struct Run<'a, 'b> {
    lane: &'a mut Lane<'b>,
    schedule: &'a Schedule,
    workers: Vec<usize>,
    /// The time of the clocks at the start. All other times here count from then.
    start: Millis,
    horizon: Millis,
    connections: Vec<Connection>,
    /// Numbers connections and requests.
    counter: usize,
    traffic: [Traffic; 3],
    situations: HashMap<String, usize>,
    faults: Faults,
    ledger: Ledger,
    record: Record,
}

/// The workers' output stays in the lane until the next run.
pub(super) fn run(lane: &mut Lane<'_>, setup: Setup<'_>) -> Result<Record> {
    let start = lane.reset()?;
    let all = 0..setup.schedule.workload.0.len();
    let mut run = Run {
        schedule: setup.schedule,
        workers: all
            .filter(|it| setup.alone.is_none_or(|alone| alone == *it))
            .collect(),
        start,
        horizon: 0,
        connections: Vec::new(),
        counter: 0,
        traffic: Default::default(),
        situations: HashMap::new(),
        faults: Faults::default(),
        ledger: Ledger::new(setup.lock_key.map(Vec::from), lane.nodes.len() - 1, start),
        record: Record::default(),
        lane,
    };
    for &worker in &run.workers {
        run.lane.workers[worker].start(setup.schedule.workload.0[worker])?;
        run.lane.workers[worker].is_examined = setup.alone.is_some();
    }
    run.take_steps()?;
    Ok(run.record)
}

impl Run<'_, '_> {
    fn take_steps(&mut self) -> Result<()> {
        self.extend_horizon(0);
        self.workers
            .clone()
            .into_iter()
            .try_for_each(|it| self.observe_worker(it))?;
        let mut steps = 0;
        loop {
            self.faults.expire(&mut self.record);
            steps += 1;
            self.record.is_cut_short = steps > MOST_STEPS;
            if self.record.is_cut_short
                || !(self.deliver()? || self.expire_timer()? || self.advance()?)
            {
                break;
            }
        }
        if self.is_anyone_running() {
            self.record.note(None, "the run ends");
        }
        for &worker in &self.workers {
            if self.record.workers[worker].holds {
                self.record.event(Op::Drop, worker);
            }
        }
        Ok(())
    }

    fn is_anyone_running(&self) -> bool {
        self.workers
            .iter()
            .any(|it| self.record.workers[*it].status.is_none())
    }

    /// Lets the run go on for a whole horizon after `duration`.
    fn extend_horizon(&mut self, duration: Millis) {
        let options = self.lane.options;
        self.horizon = self
            .horizon
            .max(self.record.now + duration + options.horizon * options.lease);
    }

    fn server_name(&self, node: usize) -> String {
        match (node, self.lane.nodes.len()) {
            (0, _) => "store".to_owned(),
            (_, 2) => "lock".to_owned(),
            _ => format!("lock{node}"),
        }
    }

    /// Waits for a worker, and takes in its lines, its end, its new connections and its requests.
    fn observe_worker(&mut self, worker: usize) -> Result<()> {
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
        conduct.held_without_grant |= !self.ledger.has_had_grant(worker);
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

    fn trigger(&mut self, trigger: Trigger, worker: usize) {
        self.faults.trigger(
            trigger,
            worker,
            self.schedule.faults.last(),
            &mut self.record,
        );
    }

    /// Waits for a server that has no new request, and takes in what it has done.
    fn observe_node(&mut self, node: usize) -> Result<()> {
        self.lane.nodes[node].settle()?;
        self.observe_effects(node, Origin::Server);
        Ok(())
    }

    /// Takes in the changes to a server's keys, and the messages that answer no request of this step.
    fn observe_effects(&mut self, node: usize, origin: Origin) {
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

    /// Passes on one reply, closing or request. Returns false if none can pass.
    fn deliver(&mut self) -> Result<bool> {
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

    /// Numbers a request when it is first due. Returns its fault, or else offers it as a place for one.
    fn number_request(&mut self, index: usize) -> Option<Fault> {
        let Connection {
            worker,
            node,
            requests,
            ..
        } = &mut self.connections[index];
        let request = requests
            .front_mut()
            .filter(|it| it.number.is_none() && !it.is_setup())?;
        let (worker, traffic) = (*worker, &mut self.traffic[*worker]);
        traffic.requests += 1;
        request.number = Some(traffic.requests);
        let point = FaultPoint {
            worker,
            request: traffic.requests,
            is_data: *node == 0,
            prefix: self.record.digest(),
        };
        let mut faults = self.schedule.faults.iter();
        if let Some(fault) = faults.find(|it| (it.worker, it.request) == (worker, point.request)) {
            self.record.applied.push(point);
            return Some(*fault);
        }
        if self.record.applied.len() == self.schedule.faults.len()
            && self.record.workers[worker].status.is_none()
        {
            let workers = [0, 1, 2].map(|it| {
                let conduct = &self.record.workers[it];
                (
                    conduct.holds,
                    conduct.has_held,
                    conduct.status.is_some(),
                    self.faults.is_paused(it),
                )
            });
            let situation = format!(
                "{:?}",
                (
                    worker,
                    node,
                    request.pattern(),
                    self.ledger.stage(),
                    workers
                )
            );
            let count = self.situations.entry(situation).or_default();
            *count += 1;
            self.record
                .points
                .extend((*count <= REPEATS).then_some(point));
        }
        None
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
        connection.forward_request(&request)?;
        server.settle()?;
        let reply = connection.receive_reply();
        let has_read = node == 0 && request.reads_data() && !resp::is_error(reply);
        if let Some(number) = request.number {
            let answer = reply_text(reply, server.speaks_resp())
                .map(|it| format!(" → {it}"))
                .unwrap_or_default();
            self.traffic[worker].burst += 1;
            self.record.digest_fact((worker, node, request.shape()));
            self.record.steps.push(Step {
                time: self.record.now,
                worker: Some(worker),
                text: format!("#{number} {name}: {}{answer}", request.text()),
                pattern: Some(format!(
                    "{node} {}{}",
                    request.pattern(),
                    answer.replace(char::is_numeric, "")
                )),
            });
        }
        if node == 0
            && self
                .ledger
                .observe_data(&server.keys, worker, &mut self.record)
        {
            self.trigger(Trigger::Write, worker);
        } else if has_read {
            self.trigger(Trigger::Read, worker);
        }
        self.observe_effects(node, Origin::Request(worker));
        Ok(())
    }

    fn running_workers(&self) -> impl Iterator<Item = usize> {
        self.workers
            .iter()
            .copied()
            .filter(|it| !self.faults.is_paused(*it))
    }

    /// Ends one wait that is due. Returns false if there is none.
    fn expire_timer(&mut self) -> Result<bool> {
        for node in 0..self.lane.nodes.len() {
            if self.lane.nodes[node].expire_due_timer()? {
                return self.observe_node(node).map(|()| true);
            }
        }
        for worker in self.running_workers().collect::<Vec<_>>() {
            let process = &self.lane.workers[worker];
            if process
                .clock
                .expire_if_due(process.next_timer, self.start + self.record.now)?
            {
                return self.observe_worker(worker).map(|()| true);
            }
        }
        Ok(false)
    }

    /// Moves the clock to the next deadline. Returns false if the run is over.
    fn advance(&mut self) -> Result<bool> {
        let is_in_flight = |it: &Connection| !it.requests.is_empty() && !self.faults.blocks(it);
        let now = self.record.now;
        if now >= self.horizon
            || !self.is_anyone_running() && !self.connections.iter().any(is_in_flight)
        {
            return Ok(false);
        }
        // Redis does not publish when a blocking command times out, so it is asked at short intervals.
        let nodes = &self.lane.nodes;
        let is_blocked = |node: usize| {
            nodes[node].speaks_resp()
                && self
                    .connections
                    .iter()
                    .any(|it| it.node == node && it.is_unanswered)
        };
        let must_poll =
            (0..nodes.len()).any(is_blocked) || self.traffic.iter().any(|it| it.must_wait());
        let timers = self
            .running_workers()
            .map(|it| self.lane.workers[it].next_timer);
        let timers = timers
            .chain(nodes.iter().map(|it| it.next_timer))
            .flatten()
            .map(|it| it.deadline);
        let deadlines = timers.chain(nodes.iter().filter_map(Node::next_expiry));
        let next = (deadlines.map(|it| it.saturating_sub(self.start)))
            .chain(self.faults.next_end())
            .chain(must_poll.then_some(now + self.lane.options.lease / 20))
            .fold(self.horizon, Millis::min)
            .max(now + 1);
        let has_expiry = |node: usize| {
            nodes[node]
                .next_expiry()
                .is_some_and(|it| it <= self.start + next)
        };
        let affected: Vec<_> = (0..nodes.len())
            .filter(|it| is_blocked(*it) || has_expiry(*it))
            .collect();

        self.record.now = next;
        self.lane.set_time(self.start + next)?;
        for traffic in &mut self.traffic {
            (traffic.has_spun, traffic.burst) = (traffic.must_wait(), 0);
        }
        affected
            .into_iter()
            .try_for_each(|it| self.observe_node(it))?;
        Ok(true)
    }
}

fn reply_text(bytes: &[u8], is_resp: bool) -> Option<String> {
    (!bytes.is_empty()).then(|| {
        if is_resp {
            resp::replies_text(bytes)
        } else {
            opaque_text(bytes)
        }
    })
}

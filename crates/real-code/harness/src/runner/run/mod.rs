//! Runs one schedule: one execution of the programs under test, with the faults that the schedule names.
//!
//! The programs (*workers*) and the servers (*nodes*) are real processes on a virtual clock, and all their traffic passes through a proxy.
//! An *instant* is all that happens at one value of that clock. A process is *at rest* when it can do nothing more without input or time.
//! A worker *yields* if the schedule lets the other workers go first. The *horizon* is the time at which the run ends unless more happens.
//! A *lane* is the set of servers and workers that one thread of the test uses, and a *subject* is the kind of program under test: the
//! workers of a lock library, or an application.
//!
//! Apart from its faults, every run follows one order: replies first, then closed connections, then the oldest request, then a timer
//! that is due, then the requests of workers that have yielded, then a commit that has waited. Only when nothing is left does the
//! clock jump to the next deadline.

mod deliver;
mod failover;
mod inject;
mod observe;
mod skip;
mod time;

use super::faults::{Faults, Impact};
use super::lane::Lane;
use super::proxy::{Connection, Request};
use super::record::{Origin, Record};
use super::worker::Worker;
use crate::error::{Error, Result};
use crate::fault::Fault;
use crate::fault_kind::Kind;
use crate::findings::EarlyEnd;
use crate::ignored_requests::IgnoredRequests;
use crate::names::MOST_WORKERS;
use crate::schedule::Schedule;
use crate::server::service::Commits;
use crate::server_file::ServerFile;
use crate::time::Millis;

/// A run that takes more steps is cut short, which makes the result of the test unknown.
const MOST_STEPS: usize = 100_000;

/// The requests of one worker.
#[derive(Clone, Copy, Default)]
pub(crate) struct Traffic {
    requests: u32,
    /// How many requests the worker has sent since the clock last moved.
    burst: usize,
    /// Whether the worker reached its limit of requests in the previous instant. It then gets only one request in this instant.
    has_spun: bool,
}

impl Traffic {
    /// Whether the worker's next request is held back until the clock has moved.
    fn must_wait(self, longest_burst: usize) -> bool {
        self.burst >= if self.has_spun { 1 } else { longest_burst }
    }

    pub(crate) fn end_burst(&mut self) {
        (self.burst, self.has_spun) = (0, false);
    }
}

/// What a subject adds to a run: it starts the processes, reads what they and the servers do, and says when to stop.
pub(crate) trait Driver: Sized {
    /// A worker that sends this many requests in no time polls without sleeping. It would keep the clock from moving.
    const BURST: usize;

    fn start(run: &mut Run<'_, Self>) -> Result<()>;

    fn start_worker(run: &mut Run<'_, Self>, worker: usize) -> Result<()>;

    /// The worker that is next to be [started](Driver::start_worker) during the run, and when.
    fn next_start(_: &Run<'_, Self>) -> Option<(Millis, usize)> {
        None
    }

    /// The requests that get neither a number nor a fault, for a server that is described by a server file.
    fn ignored(&self, file: &ServerFile) -> IgnoredRequests;

    /// Whether a request of a connection may belong to the work that the lock guards.
    fn may_be_work(run: &Run<'_, Self>, index: usize, request: &Request) -> bool;

    /// Whether a lagging replica is promoted before this request to `node` is delivered.
    fn ends_lag(node: usize, request: &Request) -> bool;

    /// Calls [`Run::send`], [`Run::receive`] and [`Run::add_step`] for a request of a connection, and observes its effect.
    fn execute(run: &mut Run<'_, Self>, index: usize, request: Request) -> Result<()>;

    /// The impact of a fault of this `kind` at a request to `node`.
    fn impact(&self, kind: Kind, node: usize, lease: Millis) -> Impact;

    /// Does the driver's own part of a fault that takes effect.
    fn inject(run: &mut Run<'_, Self>, fault: Fault) -> Result<()>;

    /// Takes in the output and the exit of a worker that is at rest.
    fn observe_worker(run: &mut Run<'_, Self>, worker: usize) -> Result<()>;

    /// Takes in the keys of a server that is at rest.
    fn observe_server(run: &mut Run<'_, Self>, host: usize, origin: Origin) -> Result<()>;

    /// Called when nothing is left to do in this instant.
    fn review_instant(_: &mut Run<'_, Self>) -> Result<()> {
        Ok(())
    }

    /// Called before the clock moves. Returns the time at which the run ends, unless more happens.
    fn end_instant(run: &mut Run<'_, Self>) -> Millis;

    /// Completes the record, before the processes are killed.
    fn finish(run: &mut Run<'_, Self>) -> Result<()>;
}

pub(crate) struct Run<'a, D> {
    pub(crate) driver: D,
    pub(crate) lane: &'a mut Lane,
    pub(crate) schedule: &'a Schedule,
    pub(crate) workers: Vec<usize>,
    pub(crate) horizon: Millis,
    pub(crate) connections: Vec<Connection>,
    /// The counter from which connections and requests get their ids.
    counter: usize,
    pub(crate) traffic: [Traffic; MOST_WORKERS],
    /// The workers that let others go first in this instant. The last one goes last.
    yielded: Vec<usize>,
    pub(crate) faults: Faults,
    /// The writes that the lagging replica has not received, each with its worker and its text.
    unreplicated: Vec<(usize, String)>,
    pub(crate) record: Record,
}

/// A run whose processes live on until they are killed, but get no message and no time.
pub(crate) struct Frozen {
    pub(crate) record: Record,
    /// The connections stay open, because closing them would wake the processes.
    _connections: Vec<Connection>,
}

impl<'a, D: Driver> Run<'a, D> {
    /// Starts on the data that the servers have now. A worker that runs `alone` is checked to obey the clock.
    pub(crate) fn start(
        driver: D,
        lane: &'a mut Lane,
        schedule: &'a Schedule,
        alone: Option<usize>,
    ) -> Result<Self> {
        for (index, worker) in lane.workers.iter_mut().enumerate() {
            worker.is_examined = alone == Some(index);
        }
        let mut run = Run {
            driver,
            lane,
            schedule,
            workers: alone.map_or_else(|| (0..schedule.workload.0.len()).collect(), |it| vec![it]),
            horizon: 0,
            connections: Vec::new(),
            counter: 0,
            traffic: Default::default(),
            yielded: Vec::new(),
            faults: Faults::default(),
            unreplicated: Vec::new(),
            record: Record::default(),
        };
        run.wait_for_start()?;
        run.inject_at_start()?;
        D::start(&mut run)?;
        Ok(run)
    }

    /// Runs to the end. The workers' output stays in the lane until the next run.
    pub(crate) fn finish(self) -> Result<Record> {
        self.finish_when(&mut |_| false)
    }

    /// Runs as `finish` does, but stops as soon as `is_over` returns true.
    pub(crate) fn finish_when(
        mut self,
        is_over: &mut dyn FnMut(&Record) -> bool,
    ) -> Result<Record> {
        let result = self.take_steps(is_over);
        let is_busy = result.is_err() && self.lane.workers.iter().any(|it| it.is_busy);
        let breach = self
            .lane
            .workers
            .iter()
            .find_map(|worker| worker.breach.clone());
        // A breach is an error that is the worker's own, such as a flood of output, and not an error of a server.
        let breach = breach.filter(|_| matches!(result, Err(Error::Failed(_))));
        // One fault must not keep a search from trying the others.
        if is_busy && !self.record.applied.is_empty() && self.lane.settings.schedule.is_none() {
            self.record.early_end = Some(EarlyEnd::BusyWait);
        } else if let Some(breach) = breach.filter(|_| self.schedule.adds_round()) {
            // A round that the test has added must not end the search either, because the worker may be written for one round.
            (self.record.early_end, self.record.breach) = (Some(EarlyEnd::BusyWait), Some(breach));
        } else {
            result?;
        }
        D::finish(&mut self)?;
        if self.record.breach.is_some() {
            self.lane.keep_workers(0);
        }
        self.record.has_ordered_waiters = self.lane.nodes.iter().any(|it| it.has_ordered_waiters);
        self.lane.workers.iter_mut().try_for_each(Worker::kill)?;
        for node in self.lane.nodes.iter_mut().filter(|it| it.delays_commits()) {
            node.set_commits(Commits::Immediate)?;
        }
        Ok(self.record)
    }

    /// Stops as soon as the run `is_over`.
    pub(crate) fn freeze(mut self, is_over: &dyn Fn(&Record) -> bool) -> Result<Frozen> {
        self.take_steps(&mut |it| is_over(it))?;
        Ok(Frozen {
            record: self.record,
            _connections: self.connections,
        })
    }

    /// Takes steps until `is_over` returns true or the run ends. The caller can continue the run if the driver postpones its end.
    pub(crate) fn take_steps(&mut self, is_over: &mut dyn FnMut(&Record) -> bool) -> Result<()> {
        self.extend_horizon(0);
        for steps in 0.. {
            while let Some(lag) = self.faults.end_lag(&mut self.record) {
                D::inject(self, lag)?;
                self.fail_over(lag.kind)?;
            }
            if self.faults.expire(&mut self.record) {
                self.update_refusals()?;
            }
            self.record.early_end = (steps == MOST_STEPS).then_some(EarlyEnd::StepLimit);
            if self.record.early_end.is_some()
                || is_over(&self.record)
                || !(self.deliver()?
                    || self.expire_timer()?
                    // `true` selects the requests of the workers that have yielded.
                    || self.deliver_request(true)?
                    || self.complete_commits()?
                    || self.advance()?)
            {
                break;
            }
        }
        Ok(())
    }

    pub(crate) fn is_anyone_running(&self) -> bool {
        let mut workers = self.workers.iter();
        workers.any(|it| self.lane.workers[*it].is_running())
    }

    /// Lets the run go on for a whole horizon after `duration`.
    pub(crate) fn extend_horizon(&mut self, duration: Millis) {
        let end = self.record.now + duration + self.lane.settings.horizon;
        self.horizon = self.horizon.max(end);
    }

    pub(crate) fn server_name(&self, node: usize) -> String {
        self.lane.nodes.name(node).to_owned()
    }
}

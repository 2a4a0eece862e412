//! Runs one schedule.
//!
//! Apart from its faults, every run follows one policy: replies first, then closed connections, then the oldest
//! request, then a timer that is due, then the requests of workers that have yielded. Only when nothing is left does the
//! clock jump to the next deadline.

mod copies;
mod deliver;
mod failover;
mod inject;
mod lines;
mod observe;
mod time;

use std::collections::HashMap;

use fencepost_audit::Op;

use self::copies::Copies;
pub(super) use self::copies::Timing;
use super::faults::Faults;
use super::lane::Lane;
use super::ledger::Ledger;
use super::proxy::Connection;
use super::record::Record;
use super::worker::Worker;
use crate::error::Result;
use crate::findings::EarlyEnd;
use crate::schedule::{MOST_WORKERS, Millis, Schedule};

const MOST_STEPS: usize = 100_000;
/// A worker that sends this many requests in no time polls without sleeping. It would keep the clock from moving.
pub(super) const BURST: usize = 100;
/// The same for an application, whose work can be many reads. Each write starts the count again.
const APPLICATION_BURST: usize = 1000;

/// How long a worker lives on after its last round: longer than any run, and within the limit of Node's timeouts.
const LINGER: Millis = 1_000_000_000;

/// Where a control run cuts a holder off from the lock servers for ever. The number is that of its hold in the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Silence {
    AtHold(usize),
    AtDrop(usize),
}

/// How to run a schedule.
#[derive(Clone, Copy)]
pub(super) struct Setup<'a> {
    pub(super) lock_key: Option<&'a [u8]>,
    /// Runs only this worker, and checks that it obeys the clock.
    pub(super) alone: Option<usize>,
    pub(super) rounds: usize,
    /// Whether the workers are known to linger.
    pub(super) lingers: bool,
    pub(super) silence: Option<Silence>,
    /// Only for an application.
    pub(super) timing: Option<Timing>,
}

impl Setup<'_> {
    pub(super) const ONE_ROUND: Self = Setup {
        lock_key: None,
        alone: None,
        rounds: 1,
        lingers: false,
        silence: None,
        timing: None,
    };
}

/// The requests of one worker.
#[derive(Clone, Copy, Default)]
struct Traffic {
    requests: u32,
    /// How many it has sent since the clock last moved.
    burst: usize,
    longest_burst: usize,
    has_spun: bool,
    /// Its latest hold when it sent the last request that the server with the data has received.
    store_hold: Option<usize>,
}

impl Traffic {
    fn must_wait(self) -> bool {
        self.burst >= if self.has_spun { 1 } else { self.longest_burst }
    }

    fn end_burst(&mut self) {
        (self.burst, self.has_spun) = (0, false);
    }
}

struct Run<'a, 'b> {
    lane: &'a mut Lane<'b>,
    schedule: &'a Schedule,
    workers: Vec<usize>,
    setup: Setup<'a>,
    horizon: Millis,
    connections: Vec<Connection>,
    /// Numbers connections and requests.
    counter: usize,
    traffic: [Traffic; MOST_WORKERS],
    /// The workers that let others go first in this instant. The last one goes last.
    yielded: Vec<usize>,
    /// The worker whose request the server with the data has received last.
    store_user: usize,
    situations: HashMap<String, usize>,
    copies: Copies,
    faults: Faults,
    /// The writes that the lagging replica has not received, each with its worker and its text.
    unreplicated: Vec<(usize, String)>,
    ledger: Ledger,
    record: Record,
}

/// The workers' output stays in the lane until the next run.
pub(super) fn run(lane: &mut Lane<'_>, schedule: &Schedule, setup: Setup<'_>) -> Result<Record> {
    lane.provide_workers(schedule.workload.0.len())?;
    lane.reset()?;
    run_from_here(lane, schedule, setup)
}

/// Runs on the data that the servers have now.
pub(super) fn run_from_here(
    lane: &mut Lane<'_>,
    schedule: &Schedule,
    setup: Setup<'_>,
) -> Result<Record> {
    let mut run = Run::start(lane, schedule, setup)?;
    match run.take_steps(&|_| false) {
        // One fault must not keep a search from trying the others.
        Err(_) if run.is_busy_after_fault() && run.lane.options.schedule.is_none() => {
            run.record.early_end = Some(EarlyEnd::BusyWait);
            run.end_holds();
        }
        result => {
            result?;
            run.end_holds();
            for &worker in &run.workers {
                run.record.workers[worker].logged_error = run.lane.workers[worker].logged_error();
            }
            run.find_lingering_workers()?;
        }
    }
    run.lane.workers.iter_mut().try_for_each(Worker::kill)?;
    Ok(run.record)
}

/// A run whose processes live on until they are killed, but get no message and no time.
pub(super) struct Frozen {
    pub(super) record: Record,
    /// Closing them would wake the processes.
    _connections: Vec<Connection>,
}

/// Like [`run_from_here`], but stops as soon as the run `is_over`.
pub(super) fn run_until(
    lane: &mut Lane<'_>,
    schedule: &Schedule,
    setup: Setup<'_>,
    is_over: &dyn Fn(&Record) -> bool,
) -> Result<Frozen> {
    let mut run = Run::start(lane, schedule, setup)?;
    run.take_steps(is_over)?;
    Ok(Frozen {
        record: run.record,
        _connections: run.connections,
    })
}

impl<'a, 'b> Run<'a, 'b> {
    fn start(lane: &'a mut Lane<'b>, schedule: &'a Schedule, setup: Setup<'a>) -> Result<Self> {
        let all = 0..schedule.workload.0.len();
        let mut run = Run {
            schedule,
            workers: all
                .filter(|it| setup.alone.is_none_or(|alone| alone == *it))
                .collect(),
            setup,
            horizon: 0,
            connections: Vec::new(),
            counter: 0,
            traffic: [Traffic {
                longest_burst: setup.timing.map_or(BURST, |_| APPLICATION_BURST),
                ..Traffic::default()
            }; MOST_WORKERS],
            copies: Copies::default(),
            yielded: Vec::new(),
            store_user: 0,
            situations: HashMap::new(),
            faults: Faults::new(setup.timing.is_some()),
            unreplicated: Vec::new(),
            ledger: Ledger::new(
                setup.lock_key.map(Vec::from),
                lane.options.nodes.into(),
                lane.options.lease,
            ),
            record: Record::default(),
            lane,
        };
        run.record.now = setup.timing.map_or(0, |it| it.start);
        run.wait_for_start()?;
        run.inject_at_start()?;
        match setup.timing {
            Some(_) => run.start_copies()?,
            None => run.start_workers()?,
        }
        Ok(run)
    }

    fn start_workers(&mut self) -> Result<()> {
        let lease = self.lane.options.lease;
        let file = self.lane.options.server.file();
        for worker in self.workers.clone() {
            let work = self.schedule.workload.0[worker].duration(lease);
            let rest = self.schedule.rest_of(worker, lease);
            let second = self.schedule.second_thread_of(worker, lease);
            self.record.workers[worker].has_second_thread = second.is_some();
            self.lane.workers[worker].start(vec![
                (
                    "FENCEPOST_SECOND_THREAD_MS",
                    second.map(|it| it.to_string()).unwrap_or_default(),
                ),
                ("FENCEPOST_WORK_MS", work.to_string()),
                ("FENCEPOST_ROUNDS", self.setup.rounds.to_string()),
                ("FENCEPOST_REST_MS", rest.to_string()),
                ("FENCEPOST_LINGER_MS", LINGER.to_string()),
                ("FENCEPOST_PERMITS", self.lane.options.permits().to_string()),
            ])?;
            self.lane.workers[worker].is_examined = self.setup.alone.is_some();
            // Workers start side by side, unless that would mix up their connections.
            if file.is_some_and(|it| it.has_shared_port) {
                self.observe_worker(worker)?;
            }
        }
        self.workers
            .clone()
            .into_iter()
            .try_for_each(|it| self.observe_worker(it))
    }

    fn take_steps(&mut self, is_over: &dyn Fn(&Record) -> bool) -> Result<()> {
        self.extend_horizon(0);
        for steps in 0.. {
            while let Some(lag) = self.faults.end_lag(&mut self.record) {
                self.admit_rivals(lag.kind, lag.worker);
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
                    || self.start_due_copy()?
                    || self.deliver_overtaken()?
                    || self.advance()?)
            {
                break;
            }
        }
        Ok(())
    }

    fn is_busy_after_fault(&self) -> bool {
        !self.record.applied.is_empty() && self.lane.workers.iter().any(|it| it.is_busy)
    }

    fn end_holds(&mut self) {
        if self.is_anyone_running() || self.is_application() {
            self.record.note(None, "the run ends");
        }
        for &worker in &self.workers {
            if self.record.is_holding(worker) {
                self.record.event(Op::Drop, worker);
            }
        }
    }

    fn is_anyone_running(&self) -> bool {
        self.workers
            .iter()
            .any(|it| self.has_started(*it) && self.record.workers[*it].exit.is_none())
    }

    /// Whether a worker holds, or will ask for the lock.
    fn is_contending(&self, worker: usize) -> bool {
        self.record.is_holding(worker) || self.record.is_waiting(worker, self.setup.rounds)
    }

    /// Lets the run go on for a whole horizon after `duration`.
    fn extend_horizon(&mut self, duration: Millis) {
        let options = self.lane.options;
        self.horizon = self
            .horizon
            .max(self.record.now + duration + options.horizon * options.lease);
    }

    fn server_name(&self, node: usize) -> String {
        self.lane.nodes.name(node).to_owned()
    }

    fn is_application(&self) -> bool {
        self.setup.timing.is_some()
    }
}

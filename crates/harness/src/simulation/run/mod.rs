//! Runs one schedule.
//!
//! Apart from its faults, every run follows one policy: replies first, then closed connections, then the oldest
//! request, then a timer that is due. Only when nothing is left does the clock jump to the next deadline.

mod deliver;
mod observe;
mod time;

use std::collections::HashMap;

use fencepost_audit::Op;

use super::faults::Faults;
use super::lane::Lane;
use super::ledger::Ledger;
use super::proxy::Connection;
use super::record::Record;
use super::worker::Worker;
use crate::error::Result;
use crate::schedule::{Millis, Schedule};

const MOST_STEPS: usize = 100_000;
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
        ledger: Ledger::new(
            setup.lock_key.map(Vec::from),
            lane.nodes.len() - 1,
            start,
            lane.options.lease,
        ),
        record: Record::default(),
        lane,
    };
    for &worker in &run.workers {
        let work = setup.schedule.workload.0[worker].duration(run.lane.options.lease);
        run.lane.workers[worker].start(vec![("FENCEPOST_WORK_MS", work.to_string())])?;
        run.lane.workers[worker].is_examined = setup.alone.is_some();
    }
    run.take_steps()?;
    run.lane.workers.iter_mut().try_for_each(Worker::kill)?;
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
}

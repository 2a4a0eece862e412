//! One search worker: expands its states level by level, records violations and errors, and
//! enforces limits.

use std::sync::Arc;

use timely::dataflow::operators::Capability;

use super::handover::{Frontier, LARGE_LEVEL, Start};
use super::level::Level;
use super::message::{MESSAGE_BYTES, Message, Output, Stop};
use super::sink::Sink;
use super::worker_result::{FailedState, Summary, WorkerResult};
use crate::parallel::Job;
use crate::parallel::expand::Expander;
use crate::parallel::order::{Order, PART};
use crate::parallel::pack::ExpandError;
use crate::parallel::timestamp::CostTime;
use crate::parallel::tree::Root;
use crate::parallel::zeno::TimeCheck;
use crate::sequential::{Cost, guarded};
use crate::{Limit, Progress, cancel};

pub(super) struct SearchWorker {
    expander: Expander,
    time_check: Option<TimeCheck>,
    sink: Sink,
    level: Option<Level>,
    order: Order,
    transitions: u64,
    /// Cost of the cheapest violation of each safety property.
    first: Vec<Option<Cost>>,
    failed_states: Vec<FailedState>,
    stop_after: Option<CostTime>,
    stopped: bool,
    has_sent_stop: bool,
    /// Whether this worker has ended a search that [stops early](Job::stops_early).
    has_stopped_early: bool,
    /// Whether it runs alone and hands over at the first large level.
    is_first: bool,
    /// The frontier to hand over, if any.
    waiting: Option<Frontier>,
}

/// States to expand before yielding to timely.
const SLICE: usize = 1024;

/// Smaller chunks are not worth sorting by locality.
const MIN_SORTED: usize = 1024;

impl SearchWorker {
    pub(super) fn new(job: &Arc<Job>, worker: usize, workers: usize) -> SearchWorker {
        let properties = job.violable.len();
        SearchWorker {
            expander: job.take_expander(),
            time_check: TimeCheck::new(job),
            sink: Sink::new(job, worker, workers),
            level: None,
            order: Order::default(),
            transitions: 0,
            first: vec![None; properties],
            failed_states: Vec::new(),
            stop_after: None,
            stopped: false,
            has_sent_stop: false,
            has_stopped_early: false,
            is_first: false,
            waiting: None,
        }
    }

    pub(super) fn begin(&mut self, begin: Capability<CostTime>, how: &Start) {
        match how {
            Start::With(handover) => return self.sink.take_over(&begin, handover),
            Start::Alone => self.is_first = true,
            Start::Together => {}
        }
        self.sink.begin(begin);
    }

    pub(super) fn receive(&mut self, capability: &Capability<CostTime>, message: Message) {
        let found = &mut self.sink.found[usize::try_from(message.from).unwrap_or(0)];
        *found = message.found.max(*found);
        match message.stop {
            Some(Stop::Now) => self.stopped = true,
            Some(Stop::After(timestamp)) => {
                self.stop_after = Some(
                    self.stop_after
                        .map_or(timestamp, |other| other.min(timestamp)),
                );
            }
            None => {}
        }
        if !self.stopped && !message.states.is_empty() {
            self.sink
                .receive(capability, message.faults, message.states);
        }
    }

    /// Does one slice of work. Returns whether more is ready.
    pub(super) fn work(
        &mut self,
        is_complete: impl Fn(&CostTime) -> bool,
        output: Output<'_, '_>,
    ) -> bool {
        let mut left = SLICE;
        while left > 0 && !self.stopped {
            self.check_limits(output);
            if self.level.is_none() && !self.open(&is_complete) {
                break;
            }
            left = self.expand(left, output);
        }
        if self.stopped {
            self.scan_frontier();
            self.level = None;
            self.sink.clear();
        }
        self.level.is_some()
    }

    /// Opens the next level if it is complete. Returns whether it did.
    fn open(&mut self, is_complete: impl Fn(&CostTime) -> bool) -> bool {
        while let Some(timestamp) = self.sink.first() {
            if self.stop_after.is_some_and(|last| timestamp > last) {
                self.stopped = true;
                return false;
            }
            if self.stopped || !is_complete(&timestamp) {
                return false;
            }
            self.level = self.sink.open();
            let is_large = |level: &mut Level| level.left() >= LARGE_LEVEL;
            if self.is_first
                && self.sink.limit.is_none()
                && let Some(level) = self.level.take_if(is_large)
            {
                self.waiting = Some(self.sink.hand_over(level));
                return false;
            }
            if self.level.is_some() {
                return true;
            }
        }
        false
    }

    /// Expands up to `max` states, closing the level after its last. Returns the unused quota.
    fn expand(&mut self, max: usize, output: Output<'_, '_>) -> usize {
        let Some(mut level) = self.level.take() else {
            return max;
        };
        let cost = level.capability.time().cost();
        let mut left = max;
        while left > 0 && level.left() > 0 {
            let root = self.choose(&mut level);
            left -= 1;
            self.expand_one(root, cost);
            if self.sink.is_batch_full() {
                self.sink.flush_batch(&level.capability, cost);
            }
            if self.sink.is_full {
                self.sink
                    .send(&level.capability, MESSAGE_BYTES, None, output);
            }
            if self.sink.limit.is_some() {
                break;
            }
        }
        self.sink.flush_batch(&level.capability, cost);
        if level.left() == 0 {
            self.close(&level, output);
        } else {
            self.level = Some(level);
        }
        left
    }

    #[inline]
    fn choose(&mut self, level: &mut Level) -> Root {
        if level.cursor == level.part.len() {
            self.prepare(level);
        }
        let at = level.cursor;
        level.cursor += 1;
        self.sink.waiting -= 1;
        match self.order.next() {
            Some(number) => level.part[number as usize],
            None => level.part[at],
        }
    }

    fn prepare(&mut self, level: &mut Level) {
        let job = Arc::clone(&self.sink.job);
        level
            .queue
            .take(PART as usize, &mut level.part, &job.budget);
        level.cursor = 0;
        if level.part.len() >= MIN_SORTED && self.expander.is_large() {
            let count = u32::try_from(level.part.len()).unwrap_or(u32::MAX);
            let locality = |number: u32| self.sink.locality(level.part[number as usize]);
            self.order.prepare(0..count, locality);
        } else {
            self.order.clear();
        }
    }

    #[inline]
    fn expand_one(&mut self, root: Root, cost: Cost) {
        self.sink.load(root);
        self.record_violations(cost);
        let opened = match cancel::catch(|| guarded(|| self.open_state(), Vec::new)) {
            Ok(opened) => opened,
            Err(limit) => {
                self.sink.limit = Some(limit);
                return;
            }
        };
        let message = match opened {
            Ok(Ok(())) => {
                self.transitions += self.expander.steps().len() as u64;
                for (kind, next) in self.expander.steps() {
                    self.sink.take(kind, next);
                }
                return;
            }
            Ok(Err(error)) => (matches!(error, ExpandError::Model(_)), error.to_string()),
            Err(panicked) => (false, panicked.message),
        };
        self.stop_after = Some(CostTime::of(cost));
        self.failed_states.push(FailedState {
            cost,
            state: self.sink.state().to_vec(),
            is_model_error: message.0,
            message: message.1,
        });
    }

    /// Computes the successors of the current state and checks it for stopped time.
    #[inline]
    fn open_state(&mut self) -> Result<(), ExpandError> {
        self.expander.open(self.sink.state())?;
        match &mut self.time_check {
            Some(time) => time.check(&self.sink.job, self.sink.state(), &self.expander),
            None => Ok(()),
        }
    }

    #[inline]
    fn record_violations(&mut self, cost: Cost) {
        let Some(field) = self.sink.job.violated else {
            return;
        };
        let violated = field.of(self.sink.state());
        if violated != 0 {
            for (bit, first) in self.first.iter_mut().enumerate() {
                if violated >> bit & 1 == 1 && first.is_none_or(|first| cost < first) {
                    *first = Some(cost);
                }
            }
        }
    }

    /// After a cutoff, unexpanded states may still hold violations.
    fn scan_frontier(&mut self) {
        if self.sink.limit.is_none() && self.stop_after.is_some() {
            return; // Ignore levels after an error.
        }
        let (next, roots) = self.sink.rest();
        let roots: Vec<(Cost, Root)> = roots.map(|root| (next, root)).collect();
        let level = self.level.take().map(|level| {
            let cost = level.capability.time().cost();
            let rest = level.part.iter().copied().chain(level.queue.iter());
            rest.map(|root| (cost, root)).collect::<Vec<_>>()
        });
        for (cost, root) in roots.into_iter().chain(level.unwrap_or_default()) {
            self.sink.load(root);
            self.record_violations(cost);
        }
    }

    /// Flushes the outboxes and, after an error or an early stop, announces that this level is the last.
    fn close(&mut self, level: &Level, output: Output<'_, '_>) {
        let job = &self.sink.job;
        if job.stops_early && (self.first.iter().any(Option::is_some) || job.rules.doubts() != 0) {
            self.has_stopped_early = true;
            self.stop_after = Some(*level.capability.time());
        }
        let is_last = self.has_stopped_early || !self.failed_states.is_empty();
        let sends_stop = is_last && !self.has_sent_stop;
        self.has_sent_stop |= sends_stop;
        let stop = sends_stop.then(|| Stop::After(*level.capability.time()));
        self.sink.send(&level.capability, 1, stop, output);
    }

    /// Counts the states of all workers, but only the local frontier.
    fn progress(&self) -> Progress {
        let found: u64 = self.sink.found.iter().sum();
        let level = self.level.as_ref().map(|level| *level.capability.time());
        let timestamp = level.or_else(|| self.sink.first());
        Progress {
            states: usize::try_from(found).unwrap_or(usize::MAX),
            depth: timestamp.map_or(0, |timestamp| timestamp.cost().steps as usize),
            waiting: self.sink.waiting,
        }
    }

    fn check_limits(&mut self, output: Output<'_, '_>) {
        self.sink.found[self.sink.worker] = self.sink.store.len();
        let progress = self.progress();
        let limit = self
            .sink
            .limit
            .or_else(|| self.sink.job.budget.exceeded(progress));
        if limit.is_none() {
            return;
        }
        let level = self.level.as_ref().map(|level| level.capability.clone());
        let Some(capability) = level.or_else(|| self.sink.any_capability()) else {
            return; // Sending needs a capability; retry when there is work.
        };
        self.sink.limit = limit;
        self.stopped = true;
        self.sink.send(&capability, 1, Some(Stop::Now), output);
    }

    pub(super) fn finish(self) -> WorkerResult {
        self.sink.job.return_expander(self.expander);
        let Sink {
            store,
            limit,
            worker,
            depth,
            ..
        } = self.sink;
        let summary = Summary {
            worker,
            states: store.len(),
            transitions: self.transitions,
            depth,
            first: self.first,
            failed_states: self.failed_states,
            doubts: 0,
            executed: Vec::new(),
            cut_off: limit.or(self.has_stopped_early.then_some(Limit::States(0))),
        };
        WorkerResult {
            store,
            summary,
            waiting: self.waiting,
        }
    }
}

//! One search worker: expands its states level by level, records violations and errors, and
//! enforces limits.

use std::sync::Arc;
use std::time::Instant;

use timely::dataflow::operators::Capability;

use super::handover::{Frontier, LARGE_LEVEL, Start};
use super::level::Level;
use super::message::{MESSAGE_BYTES, Message, Output, Stop};
use super::sink::Sink;
use super::worker_result::{FailedState, Summary, WorkerResult};
use crate::parallel::Job;
use crate::parallel::columns::BATCH;
use crate::parallel::expand::Expander;
use crate::parallel::pack::ExpandError;
use crate::parallel::timestamp::CostTime;
use crate::parallel::tree::{Root, Unfolded};
use crate::parallel::zeno::TimeCheck;
use crate::sequential::Cost;
use crate::{Progress, Until, cancel};

pub(super) struct SearchWorker {
    expander: Expander,
    time_check: Option<TimeCheck>,
    sink: Sink,
    level: Option<Level>,
    /// The states being expanded.
    batch: Unfolded,
    /// When the last batch was expanded.
    pub(super) last_batch: Instant,
    expanded: u64,
    transitions: u64,
    /// Cost of the cheapest violation of each safety property.
    first: Vec<Option<Cost>>,
    failed_states: Vec<FailedState>,
    stop_after: Option<CostTime>,
    stopped: bool,
    has_sent_stop: bool,
    /// The bits of the safety properties that any worker has found violated in a closed level.
    violated: u32,
    /// Whether the search has its answer ([`Job::until`]), or must be repeated.
    is_answered: bool,
    /// Whether it runs alone and hands over at the first large level.
    is_first: bool,
    /// The frontier to hand over, if any.
    waiting: Option<Frontier>,
}

/// States to expand before yielding to timely.
const SLICE: usize = 1024;

impl SearchWorker {
    pub(super) fn new(job: &Arc<Job>, worker: usize, workers: usize) -> SearchWorker {
        let properties = job.violable.len();
        let sink = Sink::new(job, worker, workers);
        SearchWorker {
            expander: job.take_expander(),
            time_check: TimeCheck::new(job),
            batch: sink.store.tree().empty_batch(),
            sink,
            level: None,
            last_batch: Instant::now(),
            expanded: 0,
            transitions: 0,
            first: vec![None; properties],
            failed_states: Vec::new(),
            stop_after: None,
            stopped: false,
            has_sent_stop: false,
            violated: 0,
            is_answered: false,
            is_first: false,
            waiting: None,
        }
    }

    pub(super) fn begin(&mut self, begin: Capability<CostTime>, how: &Start) {
        match how {
            Start::With(handover) => {
                self.violated = handover.violated;
                return self.sink.take_over(&begin, handover);
            }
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
            Some(Stop::After(level)) => self.stop_after(level),
            Some(Stop::Violated(level, bits)) => self.note_violations(level, bits),
            None => {}
        }
        if !self.stopped && !message.states.is_empty() {
            self.sink
                .receive(capability, message.faults, message.states);
        }
    }

    fn stop_after(&mut self, level: CostTime) {
        self.stop_after = Some(self.stop_after.map_or(level, |other| other.min(level)));
    }

    /// No worker opens a level before all news of the earlier ones has arrived, so all stop after the same one.
    fn note_violations(&mut self, level: CostTime, bits: u32) {
        self.violated |= bits;
        let job = &self.sink.job;
        let violable = job.violable.iter().enumerate();
        let violated = violable.filter(|(bit, _)| self.violated >> bit & 1 == 1);
        let violated = violated.map(|(_, property)| *property).collect();
        if job.until.is_met(job.system.asked(), violated) {
            self.is_answered = true;
            self.stop_after(level);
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
            let is_large =
                |level: &mut Level| level.queue.len() >= LARGE_LEVEL * self.sink.job.threads;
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
        let (mut left, mut roots) = (max, Vec::with_capacity(BATCH));
        while left > 0 && level.queue.len() > 0 {
            level.queue.take(&mut roots, &self.sink.job.budget);
            left = left.saturating_sub(roots.len());
            self.sink.waiting -= roots.len();
            self.expanded += roots.len() as u64;
            self.load(&roots, cost);
            if let Err(limit) = cancel::catch(|| self.expand_batch(&level.capability)) {
                self.sink.limit = Some(limit);
            }
            self.last_batch = Instant::now();
            if self.sink.is_full {
                self.sink
                    .send(&level.capability, MESSAGE_BYTES, None, output);
            }
            if self.sink.limit.is_some() {
                break;
            }
        }
        if level.queue.len() == 0 {
            self.close(&level, output);
        } else {
            self.level = Some(level);
        }
        left
    }

    /// Decompresses a batch and records its violations.
    fn load(&mut self, roots: &[Root], cost: Cost) {
        self.sink.store.tree().unfold(roots, &mut self.batch);
        let Some(field) = self.sink.job.violated else {
            return;
        };
        let words = &self.batch.states.words[usize::from(field.word)][..roots.len()];
        let violated = field.in_word(words.iter().fold(0, |all, it| all | it));
        for (bit, first) in self.first.iter_mut().enumerate() {
            if violated >> bit & 1 == 1 && first.is_none_or(|first| cost < first) {
                *first = Some(cost);
            }
        }
    }

    fn expand_batch(&mut self, level: &Capability<CostTime>) {
        let (batch, states, mut trapped) = (&self.batch, &self.batch.states, Vec::new());
        let errors = self.expander.expand(
            states,
            &states.all(),
            |_, _| true,
            |transitions| {
                if let Some(time) = &mut self.time_check {
                    trapped.extend(time.check(&self.sink.job, states, transitions));
                }
                self.transitions += transitions.len() as u64;
                self.sink.take(level, batch, transitions);
            },
        );
        for (index, error) in errors.into_iter().chain(trapped) {
            self.stop_after = Some(*level.time());
            self.failed_states.push(FailedState {
                cost: level.time().cost(),
                state: states.state(index).collect(),
                is_model_error: matches!(error, ExpandError::Model(_)),
                message: error.to_string(),
            });
        }
    }

    /// After a cutoff, unexpanded states may still hold violations.
    fn scan_frontier(&mut self) {
        if self.sink.limit.is_none() && self.stop_after.is_some() {
            return; // Ignore levels after an error.
        }
        let (next, roots) = self.sink.rest();
        let next = (next, roots.collect::<Vec<_>>());
        let level = self.level.take();
        let level = level.map(|it| (it.capability.time().cost(), it.queue.iter().collect()));
        for (cost, roots) in level.into_iter().chain([next]) {
            roots.chunks(BATCH).for_each(|roots| self.load(roots, cost));
        }
    }

    /// Flushes the outboxes, and announces new violations, or that an error or a failed assumption ends the search.
    fn close(&mut self, level: &Level, output: Output<'_, '_>) {
        let (job, time) = (&self.sink.job, *level.capability.time());
        let may_stop = job.until != Until::Complete;
        let is_void = may_stop && job.system.doubts() != 0;
        let bits = self.first.iter().enumerate();
        let bits = bits.fold(0, |all, (bit, it)| all | u32::from(it.is_some()) << bit);
        let stop = if is_void || !self.failed_states.is_empty() {
            self.is_answered |= is_void;
            self.stop_after(time);
            (!std::mem::replace(&mut self.has_sent_stop, true)).then_some(Stop::After(time))
        } else if may_stop && bits & !self.violated != 0 {
            self.note_violations(time, bits);
            Some(Stop::Violated(time, bits))
        } else {
            None
        };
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
            expanded: self.expanded,
            transitions: self.transitions,
            depth,
            first: self.first,
            failed_states: self.failed_states,
            failed_assumptions: 0,
            executed: Vec::new(),
            cut_off: limit,
            is_answered: self.is_answered,
        };
        WorkerResult {
            store,
            summary,
            waiting: self.waiting,
            violated: self.violated,
        }
    }
}

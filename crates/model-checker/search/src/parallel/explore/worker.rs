//! One thread's part of a round: it expands states, records violations and errors, and enforces limits.
//!
//! The *cost* of a state is the number of faults and then of steps on its cheapest path, and a *level* is the set of states of one
//! cost. In a *round*, which the *leader* thread starts, the workers expand states of one level and fill the next level. A *lane* is
//! one thread's queue of tasks, and a *root* is the compressed form of a stored state. The `Sink` stores the successors, the `Recorder`
//! logs transitions for liveness properties, and the `TimeCheck` finds states in which time can never pass. At a *review*, the search
//! stops to decide whether its store of states should change its encoding.

use std::iter::repeat;

use super::Shared;
use super::lane::Task;
use super::sink::Sink;
use super::summary::{FailedState, Summary};
use crate::parallel::Job;
use crate::parallel::columns::{BATCH, Columns};
use crate::parallel::conversion::Translator;
use crate::parallel::edge_log::{EdgeLog, Recorder};
use crate::parallel::encoding::Scratch;
use crate::parallel::expand::Expander;
use crate::parallel::outbox::Outbox;
use crate::parallel::pack::ExpandError;
use crate::parallel::transitions::SelfLoops;
use crate::parallel::tree::{Root, States};
use crate::parallel::zeno::TimeCheck;
use crate::plain_search::{Cost, guarded};
use crate::{Limit, Progress, cancel, threads};

/// A search may exceed the limit on states in order to finish a level, but only up to this multiple of the limit.
const MAX_EXCESS: usize = 8;

/// Aligned so that workers share no cache line.
#[repr(align(128))]
pub(super) struct Worker {
    index: usize,
    expander: Expander,
    time_check: Option<TimeCheck>,
    /// The states being expanded.
    batch: Columns,
    scratch: Scratch,
    recorder: Option<Recorder>,
    round: Round,
    pub(super) sink: Sink,
    /// In a cluster: the successors that other processes own.
    pub(super) outbox: Option<Outbox>,
    pub(super) summary: Summary,
    /// The message of a panic outside the model's rules.
    pub(super) panic: Option<String>,
}

/// What the leader tells each worker about a round.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Round {
    /// The cost of the level that is expanded.
    pub(super) open: Cost,
    /// The cost of the level that is filled.
    pub(super) filled: Cost,
    /// How many more batches the worker may expand.
    pub(super) batches: usize,
    /// The number of states that the other processes of a cluster have stored.
    pub(super) foreign: u64,
    /// The size of this process's frontier.
    pub(super) waiting: usize,
}

impl Worker {
    pub(super) fn new(shared: &Shared<'_>, index: usize) -> Worker {
        let (job, (process, processes)) = (shared.job, shared.process);
        Worker {
            index,
            expander: Expander::new(job),
            time_check: TimeCheck::new(job),
            batch: Columns::new(job.packing.words()),
            scratch: Scratch::default(),
            recorder: Recorder::new(job).filter(|_| processes == 1),
            round: Round::default(),
            sink: Sink::new(shared),
            outbox: (processes > 1).then(|| Outbox::new(job, process, processes)),
            summary: Summary::default(),
            panic: None,
        }
    }

    pub(super) fn begin(&mut self, round: Round) {
        (self.round, self.sink.cost) = (round, round.filled);
    }

    /// Works until no lane has a task for it, or the store must be reviewed.
    pub(super) fn take_part(&mut self, shared: &Shared<'_>) {
        // From the outside in, the three results report a cancellation, a panic, and a limit that the work itself has reached.
        match cancel::catch(|| guarded(|| self.work(shared), Vec::new)) {
            Ok(Ok(Ok(()))) => return,
            Ok(Ok(Err(limit))) | Err(limit) => self.summary.cut_off = Some(limit),
            Ok(Err(panicked)) => self.panic = Some(panicked.message),
        }
        shared.halt();
    }

    fn work(&mut self, shared: &Shared<'_>) -> Result<(), Limit> {
        let mut roots = Vec::with_capacity(BATCH);
        while let Some(task) = self.next_task(shared, &mut roots) {
            match task {
                Task::Store(faults, states) => {
                    let encoding = &shared.store.encoding;
                    let roots =
                        encoding.intern(States::Concatenated(&states), &mut self.scratch)?;
                    self.sink.add(shared, roots, repeat(faults))?;
                }
                Task::Settle => self.sink.add(shared, &roots, repeat(0))?,
                Task::Expand => {
                    self.round.batches -= 1;
                    self.load(shared, &roots, self.round.open);
                    self.check_limits(shared)?;
                    self.expand(shared, &roots)?;
                }
            }
        }
        self.sink.flush(shared)
    }

    fn next_task(&self, shared: &Shared<'_>, roots: &mut Vec<Root>) -> Option<Task> {
        if shared.is_halted() || shared.is_review_due() {
            return None;
        }
        let (before, after) = shared.lanes.split_at(self.index);
        let (may_expand, budget) = (self.round.batches > 0, &shared.job.budget);
        let mut lanes = after.iter().chain(before);
        lanes.find_map(|lane| threads::lock(lane).take(roots, may_expand, budget))
    }

    fn check_limits(&self, shared: &Shared<'_>) -> Result<(), Limit> {
        let states = shared.store.len() + self.round.foreign;
        let progress = Progress {
            states: usize::try_from(states).unwrap_or(usize::MAX),
            depth: self.round.open.steps as usize,
            waiting: self.round.waiting,
        };
        let (goal, budget) = (shared.job.goal, &shared.job.budget);
        let may_finish =
            || goal.finishes_levels && budget.too_many(progress.states / MAX_EXCESS).is_none();
        match budget.exceeded(progress) {
            Some(Limit::States(_)) if may_finish() => budget.check_time(),
            limit => limit.map_or(Ok(()), Err),
        }
    }

    /// Decodes a batch and records its violations.
    pub(super) fn load(&mut self, shared: &Shared<'_>, roots: &[Root], cost: Cost) {
        shared
            .store
            .encoding
            .unfold(roots, &mut self.batch, &mut self.scratch);
        let violated = shared.job.violations.field.map_or(0, |field| {
            let words = &self.batch.words[usize::from(field.word)][..roots.len()];
            field.in_word(words.iter().fold(0, |all, it| all | it))
        });
        for bit in
            (0..shared.job.violations.properties.len()).filter(|bit| violated >> bit & 1 == 1)
        {
            self.summary.note_violation(bit, cost);
        }
    }

    fn expand(&mut self, shared: &Shared<'_>, sources: &[Root]) -> Result<(), Limit> {
        let (job, states) = (shared.job, &self.batch);
        self.summary.expanded += sources.len() as u64;
        if let Some(recorder) = &mut self.recorder {
            recorder.begin(&mut self.expander, states);
        }
        let (mut trapped, mut stored) = (Vec::new(), Ok(()));
        let keeps = |_, _| true;
        let self_loops = match self.recorder {
            Some(_) => SelfLoops::Labelled,
            None => SelfLoops::Counted,
        };
        let errors = self
            .expander
            .expand(states, &states.all(), self_loops, keeps, |all| {
                if let Some(time) = &mut self.time_check {
                    trapped.extend(time.check(job, states, all));
                }
                self.summary.transitions += all.total() as u64;
                let own = self.outbox.as_mut().map_or(all, |it| it.route(job, all));
                stored = stored.and_then(|()| {
                    let roots = shared
                        .store
                        .encoding
                        .intern(States::Targets(own), &mut self.scratch)?;
                    if let Some(recorder) = &mut self.recorder {
                        recorder.add(own, roots);
                        recorder.add_self_loops(all, sources);
                    }
                    let faults = own.kinds.iter().map(|kind| kind.faults);
                    self.sink.add(shared, roots, faults)
                });
            });
        for (index, error) in errors.into_iter().chain(trapped) {
            self.summary.failed_states.push(FailedState {
                cost: self.round.open,
                state: states.state(index).collect(),
                is_model_error: matches!(error, ExpandError::Model(_)),
                message: error.to_string(),
            });
        }
        let recorder = self.recorder.take();
        self.recorder = recorder.and_then(|it| it.end(job, self.round.open, sources));
        stored
    }

    /// Replaces the worker's roots, after the store has changed its encoding.
    pub(super) fn translate(&mut self, job: &Job, translator: &mut Translator) {
        self.scratch = Scratch::default();
        for queue in self.sink.later.values_mut().chain([&mut self.sink.next]) {
            queue.translate(translator, &job.budget);
        }
        if let Some(recorder) = &mut self.recorder {
            recorder.translate(translator);
        }
    }

    /// Returns the transitions that were recorded since the last call. A log that was given up is not started again.
    pub(super) fn take_log(&mut self, job: &Job) -> Option<EdgeLog> {
        let log = self.recorder.take()?.into_log();
        self.recorder = Recorder::new(job);
        Some(log)
    }

    pub(super) fn into_log(self) -> Option<EdgeLog> {
        self.recorder.map(Recorder::into_log)
    }
}

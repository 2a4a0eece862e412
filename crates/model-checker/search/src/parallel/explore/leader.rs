//! Coordinates a parallel search between its rounds: the processes exchange states, and decide whether to continue and with which
//! level.
//!
//! - The *cost* of a state counts the faults and then the steps of its cheapest path. A *level* is the set of states of one cost.
//! - The workers expand the *open* level, and put its successors into the *filled* level. A successor that is reached by a fault
//!   is *pending* until the search gets to its cost.
//! - A *round* is one period of work by all threads. In a single process, a round is a whole level. In a *cluster* of processes,
//!   rounds are shorter, and a *dataflow* carries each state to the process that owns it.
//! - The *leader* is the calling thread, which works too. The other threads are *helpers*. Each thread has a *lane* with its queued
//!   states, which it expands in *batches*.

use std::mem;
use std::sync::MutexGuard;
use std::sync::mpsc::{self, Receiver, Sender, TryRecvError};
use std::thread::{self, Scope};

use fencepost_semantics::property::CheckSet;
use serde::{Deserialize, Serialize};

use super::Shared;
use super::summary::Summary;
use super::worker::{Round, Worker};
use crate::parallel::cluster::Channel;
use crate::parallel::columns::BATCH;
use crate::parallel::queue::Queue;
use crate::plain_search::Cost;
use crate::turn::Size;
use crate::{Cause, Failure, Limit, Progress, threads};

/// The leader does a round with fewer states alone. The value is small with debug assertions, so that tests use several threads.
const MIN_SHARED_ROUND: usize = if cfg!(any(test, debug_assertions)) {
    16
} else {
    BATCH + BATCH / 2
};

/// Batches per worker and round in a cluster. It bounds the size of a message. Small in the crate's
/// tests.
const CLUSTER_ROUND: usize = if cfg!(test) { 1 } else { 64 };

/// A cluster keeps its levels up to this many states, so that a short path needs no second search.
const KEPT_STATES: u64 = if cfg!(test) { 1 << 4 } else { 1 << 20 };

pub(super) struct Leader<'scope, 'env> {
    shared: &'env Shared<'env>,
    scope: &'scope Scope<'scope, 'env>,
    channel: Option<&'env mut Channel>,
    /// The cost up to which a cluster explores again, to find paths.
    last: Option<Cost>,
    /// Whether the dataflow has delivered all states of the level that is filled.
    has_all_states: bool,
    /// Wakes each of the other threads. They end when these are dropped.
    helpers: Vec<Sender<()>>,
    at: &'env mut Position,
}

/// How far a search has come.
#[derive(Default)]
pub(super) struct Position {
    round: Round,
    /// The part of the summary that the leader records itself, because no worker knows it.
    pub(super) summary: Summary,
    /// The levels that a cluster keeps.
    pub(super) levels: Vec<(Cost, Queue)>,
    /// The number of states at the first violation of an urgent property, which is a property whose violation ends the search early.
    violated_at: Option<u64>,
    has_begun: bool,
    /// The cost at which the search has last looked for loops.
    examined_at: Option<Cost>,
    /// Whether a review of the store's encoding has interrupted a round, so that the rest of the level needs a new round.
    is_interrupted: bool,
}

/// Why the threads have stopped.
pub(super) enum Pause {
    /// The search is over or suspended.
    End,
    /// The search waits while its states are examined for liveness violations, before it visits the first state with more faults.
    Loops,
    /// The encoding of the store must be [reviewed](crate::parallel::conversion).
    Review,
}

type Workers<'a> = [MutexGuard<'a, Worker>];

/// The status of one process after a level, or the combined status of all processes.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
struct Status {
    states: u64,
    expanded: u64,
    is_cut_off: bool,
    /// Whether the level that was filled has a state.
    has_next: bool,
    /// The lowest cost of a pending state.
    first_pending: Option<Cost>,
    /// The bits of the safety properties that are violated.
    violated: u32,
    has_error: bool,
    /// Whether an assumption of the compiler has failed.
    is_void: bool,
}

impl Status {
    fn merge(self, other: Status) -> Status {
        let pending = self.first_pending.into_iter().chain(other.first_pending);
        Status {
            states: self.states + other.states,
            expanded: self.expanded + other.expanded,
            is_cut_off: self.is_cut_off || other.is_cut_off,
            has_next: self.has_next || other.has_next,
            first_pending: pending.min(),
            violated: self.violated | other.violated,
            has_error: self.has_error || other.has_error,
            is_void: self.is_void || other.is_void,
        }
    }
}

impl<'scope, 'env> Leader<'scope, 'env> {
    pub(super) fn new(
        shared: &'env Shared<'env>,
        scope: &'scope Scope<'scope, 'env>,
        channel: Option<&'env mut Channel>,
        last: Option<Cost>,
        at: &'env mut Position,
    ) -> Self {
        Leader {
            shared,
            scope,
            channel,
            last,
            has_all_states: false,
            helpers: Vec::new(),
            at,
        }
    }

    /// Runs rounds until the search ends or has to pause.
    pub(super) fn run(mut self) -> Result<Pause, Failure> {
        let (shared, job, (process, processes)) =
            (self.shared, self.shared.job, self.shared.process);
        if !mem::replace(&mut self.at.has_begun, true)
            && job.locality.owner_of(&job.initial.canonical, processes) == process
        {
            let received = &mut threads::lock(&shared.lanes[0]).received;
            // The initial state is reached with 0 faults.
            received.push((0, job.initial.canonical.clone()));
        }
        loop {
            if !mem::take(&mut self.at.is_interrupted) {
                threads::lock(shared.worker(0)).take_part(shared);
            }
            let started = shared.workers.iter().filter_map(|it| it.get());
            let mut workers: Vec<_> = started.map(threads::lock).collect();
            if let Some(message) = workers.iter_mut().find_map(|it| it.panic.take()) {
                let message = format!("a worker died: {message}");
                return Err(Failure::new(Cause::Start, message));
            }
            if !shared.is_halted() && shared.is_review_due() && self.unfinished() > 0 {
                self.at.is_interrupted = true;
                return Ok(Pause::Review);
            }
            if self.is_level_over(&mut workers)? {
                let status = self.status(&workers)?;
                if status.has_next && (self.last.is_some() || status.states <= KEPT_STATES) {
                    self.keep_level(&workers);
                }
                if status.is_cut_off {
                    self.scan_frontier(&mut workers);
                    break;
                }
                if self.looks_for_loops(status) {
                    return Ok(Pause::Loops);
                }
                if self.is_last(status) || !self.open(status, &mut workers) {
                    break;
                }
                let progress = Progress {
                    states: usize::try_from(status.states).unwrap_or(usize::MAX),
                    depth: self.at.round.open.steps as usize,
                    waiting: self.unfinished(),
                };
                if let Some(limit @ Limit::States(_)) = job.budget.exceeded(progress) {
                    self.cut_off(limit);
                }
            }
            self.begin_round(workers)?;
        }
        Ok(Pause::End)
    }

    /// Whether the open level has been expanded completely. In a cluster, this first sends the states that other processes own, and
    /// hands the received states to the lanes.
    fn is_level_over(&mut self, workers: &mut Workers<'_>) -> Result<bool, Failure> {
        let shared = self.shared;
        let is_idle = shared.is_halted() || self.unfinished() == 0;
        let Some(channel) = &mut self.channel else {
            return Ok(is_idle);
        };
        if self.has_all_states {
            self.has_all_states = !is_idle;
            return Ok(is_idle);
        }
        let mut outgoing = Vec::new();
        for outbox in workers
            .iter_mut()
            .filter_map(|worker| worker.outbox.as_mut())
        {
            outbox.drain_into(&mut outgoing);
        }
        let mut lanes = shared.lanes[..workers.len()].iter().cycle();
        self.has_all_states = channel.exchange(outgoing, is_idle, &mut |faults, states| {
            if let Some(lane) = lanes.next().filter(|_| !shared.is_halted()) {
                threads::lock(lane).received.push((faults, states));
            }
        })?;
        Ok(false)
    }

    /// The combined status of all processes.
    fn status(&mut self, workers: &Workers<'_>) -> Result<Status, Failure> {
        let shared = self.shared;
        let mut own = Status {
            states: shared.store.len(),
            is_cut_off: shared.is_halted(),
            is_void: shared.job.is_void(),
            ..Status::default()
        };
        for worker in workers {
            own = own.merge(Status {
                expanded: worker.summary.expanded,
                has_next: worker.sink.next.len() > 0,
                first_pending: worker.sink.later.keys().next().copied(),
                violated: worker.summary.first.keys().map(|bit| 1 << bit).sum(),
                has_error: !worker.summary.failed_states.is_empty(),
                ..Status::default()
            });
        }
        let Some(channel) = &mut self.channel else {
            return Ok(own);
        };
        let all = channel
            .broadcast(&own)?
            .into_iter()
            .fold(Status::default(), Status::merge);
        self.at.round.foreign = all.states - own.states;
        Ok(all)
    }

    /// The number of states that wait in the lanes.
    fn unfinished(&self) -> usize {
        let lanes = self.shared.lanes.iter();
        lanes.map(|lane| threads::lock(lane).len()).sum()
    }

    /// Whether to pause for a search for loops. That happens once, when only states with more faults are left.
    fn looks_for_loops(&mut self, status: Status) -> bool {
        let cost = self.at.round.filled;
        !(status.has_next || status.has_error || status.is_void)
            && status
                .first_pending
                .is_some_and(|next| next.faults > cost.faults)
            && self.shared.job.looks_for_loops_early()
            && self.at.examined_at.replace(cost) != Some(cost)
    }

    /// Whether the search ends with the level that was expanded. Ending only there makes its result deterministic.
    fn is_last(&mut self, status: Status) -> bool {
        let job = self.shared.job;
        let violable = job.violations.properties.iter().enumerate();
        let violated = violable.filter(|(bit, _)| status.violated >> bit & 1 == 1);
        let violated: CheckSet = violated.map(|(_, property)| *property).collect();
        let (urgent, enough) = job.goal.urgent;
        // After an urgent violation, the search continues until its states have doubled and exceed `enough`.
        let is_past_violation = violated.iter().any(|id| urgent.contains(id))
            && status.states >= 2 * *self.at.violated_at.get_or_insert(status.states);
        let is_answered = status.is_void
            || is_past_violation && status.states > enough as u64
            || job.goal.until.is_met(job.system.checks().asked, violated)
            || job
                .goal
                .enough_states
                .is_some_and(|it| status.states > it as u64);
        let ends = is_answered
            || status.has_error
            || self.last.is_some_and(|last| self.at.round.filled >= last);
        let size = Size::of(status.states, status.expanded);
        let summary = &mut self.at.summary;
        summary.is_suspended = !ends
            && self.last.is_none()
            && (status.has_next || status.first_pending.is_some())
            && job.budget.too_many(size.states).is_none()
            && job.goal.turn.is_some_and(|turn| turn.is_over(size));
        summary.is_answered = is_answered || summary.is_suspended;
        ends || summary.is_suspended
    }

    /// Opens the level that was filled, and chooses the next. Returns false if there is none.
    fn open(&mut self, status: Status, workers: &mut Workers<'_>) -> bool {
        let next = status.has_next.then(|| self.at.round.filled.after(false));
        let Some(filled) = next.or(status.first_pending) else {
            return false;
        };
        if status.has_next {
            self.at.summary.depth = self.at.summary.depth.max(self.at.round.filled.steps);
        }
        (self.at.round.open, self.at.round.filled) = (self.at.round.filled, filled);
        for (worker, lane) in workers.iter_mut().zip(&self.shared.lanes) {
            let mut lane = threads::lock(lane);
            lane.open = mem::take(&mut worker.sink.next);
            lane.pending = worker.sink.later.remove(&filled).unwrap_or_default();
        }
        true
    }

    /// In a cluster, copies the level that was filled, for [counterexamples](crate::parallel::cluster).
    fn keep_level(&mut self, workers: &Workers<'_>) {
        if self.channel.is_none() {
            return;
        }
        let (mut level, budget) = (Queue::default(), &self.shared.job.budget);
        let mut roots = workers.iter().flat_map(|it| it.sink.next.iter());
        if let Err(limit) = roots.try_for_each(|root| level.extend(&[root], budget)) {
            self.cut_off(limit);
        }
        self.at.levels.push((self.at.round.filled, level));
    }

    fn cut_off(&mut self, limit: Limit) {
        self.at.summary.cut_off.get_or_insert(limit);
        self.shared.halt();
    }

    /// Looks for violations in the states that a limit has left unexpanded.
    fn scan_frontier(&mut self, workers: &mut Workers<'_>) {
        let (shared, mut roots) = (self.shared, Vec::new());
        for (worker, lane) in workers.iter_mut().zip(&shared.lanes) {
            let open = (self.at.round.open, mem::take(&mut threads::lock(lane).open));
            let filled = (self.at.round.filled, mem::take(&mut worker.sink.next));
            for (cost, mut queue) in [open, filled] {
                while queue.take(&mut roots, &shared.job.budget) {
                    worker.load(shared, &roots, cost);
                }
            }
        }
    }

    /// Lets the workers go on, and wakes the other threads if the round is large.
    fn begin_round(&mut self, mut workers: Vec<MutexGuard<'env, Worker>>) -> Result<(), Failure> {
        self.at.round.waiting = self.unfinished();
        self.at.round.batches = match self.channel {
            Some(_) => CLUSTER_ROUND,
            None => usize::MAX,
        };
        // Wake two threads for each `MIN_SHARED_ROUND` waiting states, so that a small round is done by the leader alone.
        let wanted =
            (2 * (self.at.round.waiting / MIN_SHARED_ROUND)).min(self.shared.workers.len());
        for index in workers.len()..wanted {
            workers.push(threads::lock(self.shared.worker(index)));
        }
        for index in self.helpers.len() + 1..wanted {
            self.start_helper(index)?;
        }
        workers
            .into_iter()
            .for_each(|mut it| it.begin(self.at.round));
        for helper in self.helpers.iter().take(wanted.saturating_sub(1)) {
            // A helper ends only after its sender is dropped.
            let _ = helper.send(());
        }
        Ok(())
    }

    fn start_helper(&mut self, index: usize) -> Result<(), Failure> {
        let (shared, (sender, rounds)) = (self.shared, mpsc::channel());
        let help = move || {
            let _deadline = shared.job.budget.deadline().enter();
            while has_round(&rounds) {
                // If the round is already over, the helper finds the lanes empty or joins the next round.
                threads::lock(shared.worker(index)).take_part(shared);
            }
        };
        let started = thread::Builder::new().spawn_scoped(self.scope, help);
        started.map_err(|_| threads::refused(shared.workers.len()))?;
        self.helpers.push(sender);
        Ok(())
    }
}

/// Waits for the next round. Returns false at the end of the search.
fn has_round(rounds: &Receiver<()>) -> bool {
    let polled =
        threads::poll(|| Some(rounds.try_recv()).filter(|it| *it != Err(TryRecvError::Empty)));
    polled.map_or_else(|| rounds.recv().is_ok(), |it| it.is_ok())
}

//! Threads that build the edges of waiting locations before the search needs them.
//!
//! Each has a small automaton of its own, and leaves its results in the shared store. The search makes them locations and
//! edges only when it would have built them itself. So it takes the same steps for any number of threads.
//!
//! A result depends only on its state and its action. A helper's step may never be taken. If it would be the first to
//! meet a cutoff or the subject of a property, its result is discarded.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::mpsc::{self, Receiver, Sender};
use std::sync::{Arc, Mutex};
use std::thread::{self, JoinHandle};

use fencepost_language::program::timing::Nanos;
use fencepost_semantics::coverage::CoverageRecorder;
use fencepost_semantics::interpreter::timed::Symmetry;
use fencepost_semantics::interpreter::{Product, TrialProduct};

use super::store::{StateId, Store};
use super::{Automaton, Options};
use crate::cancel::Deadline;
use crate::hints::Loops;
use crate::threads::{self, spin_lock};
use crate::zones::abstraction::Abstraction;
use crate::zones::dbm::Zone;
use crate::zones::edge::LocationId;

/// Helpers start at this many locations. The models of the crate's tests count as large.
const FIRST_HELP: usize = if cfg!(test) { 16 } else { 4_000 };
/// The jobs that a helper gets at once. The next ones are sent while it still has some.
const BATCH: usize = 32;
/// The jobs that it may add itself, until it gets more.
const MOST_AHEAD: usize = 1_000;
/// A helper then starts with an empty automaton again.
const MOST_LOCATIONS: usize = 4_000;

/// A location that waits to be explored.
struct Job {
    state: StateId,
    zone: Zone,
    abstraction: Abstraction,
    /// One bit for each of its first actions that a search has taken before.
    taken: u64,
    pause_length: Option<Nanos>,
}

/// Dropping this ends the threads.
pub(super) struct Helpers {
    all: Vec<(Sender<Vec<Job>>, JoinHandle<()>)>,
    /// For each, the batches that it has not finished.
    backlogs: Arc<[AtomicUsize]>,
    is_over: Arc<AtomicBool>,
}

impl Helpers {
    fn first_with_room(&self) -> Option<usize> {
        (0..self.all.len()).find(|it| self.backlogs[*it].load(Ordering::Relaxed) < 2)
    }
}

impl Drop for Helpers {
    fn drop(&mut self) {
        self.is_over.store(true, Ordering::Relaxed);
        for (sender, thread) in self.all.drain(..) {
            drop(sender);
            // If it has panicked at a step that counts, the search has done so too.
            let _ = thread.join();
        }
    }
}

/// How an automaton works with other threads.
pub(super) enum Role {
    Alone,
    Helped(Helpers),
    Helper(TrialProduct),
}

impl Role {
    /// A step that may never count must not add to what the search reports.
    pub(super) fn shares_results(&self) -> bool {
        match self {
            Role::Alone => false,
            Role::Helped(_) => true,
            Role::Helper(trial) => !trial.has_news(),
        }
    }
}

/// What a helper needs to build the same graph as the search.
struct Helper {
    product: Product,
    symmetry: Option<Symmetry>,
    options: Options,
    coverage: Arc<CoverageRecorder>,
    store: Arc<Mutex<Store>>,
}

impl Helper {
    fn automaton(&self) -> Automaton {
        let trial = TrialProduct::of(&self.product);
        let (store, coverage) = (Arc::clone(&self.store), Arc::clone(&self.coverage));
        let product = trial.product.clone();
        Automaton {
            options: self.options.clone(),
            role: Role::Helper(trial),
            ..Automaton::empty(product, self.symmetry.clone(), store, coverage)
        }
    }

    fn run(&self, batches: Receiver<Vec<Job>>, backlog: &AtomicUsize) {
        let mut automaton = self.automaton();
        for batch in batches {
            let mut next = VecDeque::new();
            for job in batch {
                next.extend(self.work(&mut automaton, &job));
            }
            backlog.fetch_sub(1, Ordering::Relaxed);
            // A search that prefers few timers explores most locations too soon to delegate them.
            for _ in (0..MOST_AHEAD).take_while(|_| backlog.load(Ordering::Relaxed) == 0) {
                let Some(job) = next.pop_front() else { break };
                next.extend(self.work(&mut automaton, &job));
            }
        }
    }

    fn work(&self, automaton: &mut Automaton, job: &Job) -> Vec<Job> {
        if automaton.locations() > MOST_LOCATIONS || !automaton.role.shares_results() {
            let history = std::mem::take(&mut automaton.loop_history);
            *automaton = self.automaton();
            automaton.loop_history = history;
        }
        automaton.prepare(job)
    }
}

impl Automaton {
    /// Whether [`Automaton::delegate`] can be of use. Starts the helpers once the automaton is large.
    pub(in crate::zones) fn has_helpers(&mut self) -> bool {
        if matches!(self.role, Role::Alone)
            && self.options.threads > 1
            && self.locations() >= FIRST_HELP
        {
            self.role = Role::Helped(self.start_helpers());
        }
        matches!(self.role, Role::Helped(_))
    }

    /// Gives a helper that needs work some of these zones, which a search will explore.
    pub(in crate::zones) fn delegate<'a>(
        &self,
        abstraction: &Abstraction,
        waiting: impl Iterator<Item = (LocationId, &'a Zone)>,
    ) {
        let Role::Helped(helpers) = &self.role else {
            return;
        };
        let Some(helper) = helpers.first_with_room() else {
            return;
        };
        let job = |(at, zone): (LocationId, &Zone)| {
            spin_lock(&self.store).examine(self.state_id(at));
            let results = self.locations[at].results.iter().zip(0..u64::BITS);
            let taken = results.filter(|it| it.0.is_some_and(|it| it.is_taken));
            Job {
                state: self.state_id(at),
                zone: zone.clone(),
                pause_length: self.windows.pause_length,
                abstraction: abstraction.clone(),
                taken: taken.fold(0, |all, (_, bit)| all | 1 << bit),
            }
        };
        let batch = Vec::from_iter(waiting.take(BATCH).map(job));
        if !batch.is_empty() {
            helpers.backlogs[helper].fetch_add(1, Ordering::Relaxed);
            // A helper that has met a limit keeps its backlog, and so gets no more.
            let _ = helpers.all[helper].0.send(batch);
        }
    }

    /// Starts fewer if the system refuses threads.
    fn start_helpers(&self) -> Helpers {
        let count = self.options.threads - 1;
        let backlogs: Arc<[_]> = (0..count).map(|_| AtomicUsize::new(0)).collect();
        let is_over = Arc::default();
        let start = |number: usize| {
            let helper = Helper {
                product: self.product.clone(),
                symmetry: self.symmetry.clone(),
                options: self.options.clone(),
                coverage: Arc::clone(&self.coverage),
                store: Arc::clone(&self.store),
            };
            let (deadline, backlogs) = (Deadline::for_helper(&is_over), Arc::clone(&backlogs));
            let (sender, batches) = mpsc::channel();
            // The search meets each limit itself.
            let run = move || _ = deadline.run(|| helper.run(batches, &backlogs[number]));
            Some((sender, thread::Builder::new().spawn(run).ok()?))
        };
        let numbers = (0..count).filter(|_| threads::check(count + 1).is_ok());
        Helpers {
            all: numbers.map_while(start).collect(),
            backlogs,
            is_over,
        }
    }

    /// Builds what [`Abstraction::successors`] needs: the enabled edges, and the busy loops of their targets. Returns a job
    /// for each new target.
    fn prepare(&mut self, job: &Job) -> Vec<Job> {
        if let Some(length) = job.pause_length
            && job.pause_length != self.windows.pause_length
        {
            self.windows.set_pause_length(length);
        }
        let (at, abstraction, mut next) = (self.locate(job.state), &job.abstraction, Vec::new());
        for action in abstraction.tried_actions(self, at, &job.zone) {
            let is_taken = action < 64 && job.taken >> action & 1 == 1;
            let guard = self.actions(at)[action].guard;
            let zone = (!is_taken).then(|| abstraction.enable(self, at, guard, &job.zone));
            let Some(zone) = zone.flatten() else {
                continue;
            };
            for (state, effect) in self.result(at, action).edges {
                let is_followed = effect.faults == 0 || abstraction.loops == Loops::All;
                if is_followed && spin_lock(&self.store).examine(state) {
                    let to = self.locate(state);
                    next.push(Job {
                        state,
                        zone: abstraction.wait(self, to, zone.assign(effect.origins())),
                        abstraction: abstraction.clone(),
                        taken: 0,
                        ..*job
                    });
                }
            }
        }
        next
    }
}

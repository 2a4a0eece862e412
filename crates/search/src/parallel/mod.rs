//! Parallel explicit-state search over the [`NextState`] interface, on threads or a cluster.
//!
//! - Exploration: `dataflow` expands states in cost order, partitioned by `locality`.
//! - Storage: states are bit-packed (`pack`) and tree-compressed (`tree`) into a `store`, without loss.
//! - Successors: `successors` expands batches of states (`columns`) through the `transition_cache`, following a `plan`.
//!   `normalise` and `symmetry` then choose representatives.
//! - Counterexamples: `paths` (safety), `graph` and `cycles` (liveness) run after exploration.
//!
//! The counts and counterexamples of a complete search do not depend on the number of workers.

mod budget;
pub mod cluster;
mod columns;
mod compact_set;
mod components;
mod conclude;
mod cross_check;
mod cycles;
mod dataflow;
mod expand;
mod gather;
mod graph;
mod huge_pages;
mod intern;
mod job;
mod key;
mod key_table;
mod locality;
mod normalise;
mod pack;
mod paged_table;
mod paths;
mod plan;
mod queue;
mod renaming;
mod sample;
mod space;
mod store;
mod stored_successors;
mod successors;
mod symmetry;
#[cfg(test)]
mod tests;
mod timestamp;
mod transition_cache;
mod transitions;
mod tree;
mod unpacked;
mod word;
mod zeno;

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use timely::communication::allocator::AllocatorBuilder;
use timely::{CommunicationConfig, WorkerConfig};

use self::budget::Budget;
use self::cross_check::CrossCheck;
pub use self::cross_check::cross_checked;
use self::cycles::LivenessMode;
use self::dataflow::{Handover, Start, Summary, WorkerResult};
use self::job::Job;
use self::locality::Locality;
use self::normalise::Normaliser;
use self::pack::Packing;
use self::plan::Plan;
pub(crate) use self::sample::slot_values;
use self::store::Store;
pub use super::reductions::Reductions;
use super::result::SearchResult;
use super::sequential::guarded;
use fencepost_semantics::next_state::NextState;

use super::{Cause, Failure, Findings, Limits, Pass, Until, threads};

/// The parallel explicit-state search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ParallelSearch {
    /// Number of worker threads, at least one.
    pub threads: usize,
    /// The symmetry reductions to apply.
    pub reductions: Reductions,
}

impl Default for ParallelSearch {
    fn default() -> ParallelSearch {
        ParallelSearch {
            threads: 1,
            reductions: Reductions::ALL,
        }
    }
}

/// What a search is looking for.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Goal {
    until: Until,
    mode: LivenessMode,
}

impl Goal {
    pub(crate) fn of(pass: &Pass) -> Goal {
        Goal {
            until: pass.until,
            mode: match pass.builds_lassos {
                true => LivenessMode::FindLassos,
                false => LivenessMode::RuleOut,
            },
        }
    }

    fn complete(mode: LivenessMode) -> Goal {
        let until = Until::Complete;
        Goal { until, mode }
    }
}

impl ParallelSearch {
    /// Explores every state, within the limits.
    ///
    /// # Errors
    ///
    /// A model error, a panic or a breach of the [`NextState`] contract, with the path to it.
    pub fn explore(
        &self,
        system: &Arc<dyn NextState>,
        limits: &Limits,
    ) -> Result<SearchResult, Failure> {
        let goal = Goal::complete(LivenessMode::FindLassos);
        self.search(system, limits, goal).map(Into::into)
    }

    /// Like [`ParallelSearch::explore`], but leaves a liveness property open instead of building
    /// its lasso.
    ///
    /// # Errors
    ///
    /// As [`ParallelSearch::explore`].
    pub fn rule_out(
        &self,
        system: &Arc<dyn NextState>,
        limits: &Limits,
    ) -> Result<SearchResult, Failure> {
        let goal = Goal::complete(LivenessMode::RuleOut);
        self.search(system, limits, goal).map(Into::into)
    }

    pub(crate) fn search(
        &self,
        system: &Arc<dyn NextState>,
        limits: &Limits,
        goal: Goal,
    ) -> Result<Findings, Failure> {
        let threads = self.threads.max(1);
        let job = Job::new(system, limits, self.reductions, threads, Arc::default())?;
        let job = Arc::new(Job {
            until: goal.until,
            ..job
        });
        threads::check(threads)?;
        let (stores, summaries) = job.run_with_handover()?;
        job.conclude(stores, &summaries, goal.mode)
    }
}

impl Job {
    fn new(
        system: &Arc<dyn NextState>,
        limits: &Limits,
        reductions: Reductions,
        threads: usize,
        is_aborted: Arc<AtomicBool>,
    ) -> Result<Job, Failure> {
        let prepare = || Job::prepare(system, limits, reductions, threads, is_aborted);
        let prepared = guarded(prepare, Vec::new);
        prepared.map_err(|panicked| Failure::new(Cause::World, panicked.message))?
    }

    fn prepare(
        system: &Arc<dyn NextState>,
        limits: &Limits,
        reductions: Reductions,
        threads: usize,
        is_aborted: Arc<AtomicBool>,
    ) -> Result<Job, Failure> {
        let packing = Packing::new(system);
        let names = Normaliser::of(&**system);
        let invalid = |error: pack::ExpandError| Failure::new(Cause::World, error.to_string());
        let mut initial = vec![0; packing.words()];
        packing
            .pack(&system.initial(), &mut initial)
            .map_err(invalid)?;
        let (slot, violable) = match system.violated() {
            Some((slot, violable)) => (Some(slot), violable),
            None => (None, Vec::new()),
        };
        let mut job = Job {
            threads,
            plan: Arc::new(Plan::new(&**system, &packing, &names)),
            locality: Locality::new(&**system, &packing),
            violated: slot.and_then(|slot| packing.field(slot)),
            violable,
            until: Until::Complete,
            merges_clients: reductions.clients && symmetry::merges_clients(&**system),
            system: Arc::clone(system),
            packing: Arc::new(packing),
            names: Arc::new(names),
            reductions,
            budget: Arc::new(Budget::new(limits)),
            concrete_initial: initial.clone(),
            initial,
            is_aborted,
            cross_check: CrossCheck::for_this_thread(),
            expanders: Mutex::default(),
        };
        let mut representative = job.initial.clone();
        job.borrow_expander().canonicalise(&mut representative);
        job.initial = representative;
        Ok(job)
    }

    /// Starts with one worker and hands over to all threads at the first large level.
    fn run_with_handover(self: &Arc<Job>) -> Result<(Vec<Store>, Vec<Summary>), Failure> {
        let first = match self.threads {
            1 => Start::Together,
            _ => Start::Alone,
        };
        let mut all_summaries = Vec::new();
        let mut outputs = self.run_locally(vec![first])?;
        if let Some(first) = outputs.pop_if(|first| first.waiting.is_some())
            && let Some(waiting) = first.waiting
        {
            all_summaries.push(Summary {
                states: 0, // The new owners count them.
                ..first.summary
            });
            let handover = Arc::new(Handover::new(
                first.store,
                waiting,
                first.violated,
                &self.budget,
            ));
            outputs = self.run_locally(vec![Start::With(handover); self.threads])?;
        }
        let outputs = outputs
            .into_iter()
            .map(|output| (output.store, output.summary));
        let (stores, summaries): (_, Vec<_>) = outputs.unzip();
        all_summaries.extend(summaries);
        Ok((stores, all_summaries))
    }

    fn run_locally(self: &Arc<Job>, begins: Vec<Start>) -> Result<Vec<WorkerResult>, Failure> {
        let threads = begins.len();
        let communication = match threads {
            1 => CommunicationConfig::Thread,
            threads => CommunicationConfig::Process(threads),
        };
        let (builders, _) = communication
            .try_build()
            .map_err(|_| threads::refused(threads))?;
        self.run(builders, begins, |_, output| Some(output))
    }

    /// Runs the workers and applies `then` to each one's result.
    fn run<T: Send + 'static>(
        self: &Arc<Job>,
        builders: Vec<AllocatorBuilder>,
        begins: Vec<Start>,
        then: impl Fn(&mut timely::worker::Worker, WorkerResult) -> Option<T> + Send + Sync + 'static,
    ) -> Result<Vec<T>, Failure> {
        let job = Arc::clone(self);
        let begins = Mutex::new(begins);
        let work = move |worker: &mut timely::worker::Worker| {
            let _scope = job.budget.deadline().enter();
            let begin = begins.lock().ok().and_then(|mut begins| begins.pop());
            let explore = |worker: &mut _| {
                let output = dataflow::explore(worker, &job, begin.unwrap_or_default())?;
                then(worker, output)
            };
            let result = guarded(|| explore(worker), Vec::new);
            if result.is_err() {
                // Otherwise all workers would wait for this one's dataflow for ever.
                job.is_aborted.store(true, Ordering::Relaxed);
                dataflow::abort(worker);
            }
            result
        };
        let nothing = Box::new(());
        let guards =
            timely::execute::execute_from(builders, nothing, WorkerConfig::default(), work)
                .map_err(|_| threads::refused(self.threads))?;
        let lost = || Failure::new(Cause::Lost, "another process was lost during the search");
        let died = |message| Failure::new(Cause::Start, format!("a worker died: {message}"));
        let results = guards.join().into_iter();
        let results = results.map(|result| match result {
            Ok(Ok(result)) => Ok(result),
            Ok(Err(panicked)) => Err(died(panicked.message)),
            Err(_) => Err(died("panic without a message".to_string())),
        });
        let results: Vec<_> = results.collect::<Result<_, _>>()?;
        results.into_iter().map(|r| r.ok_or_else(lost)).collect()
    }
}

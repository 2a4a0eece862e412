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
mod zeno;

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use timely::communication::allocator::AllocatorBuilder;
use timely::{CommunicationConfig, WorkerConfig};

use self::budget::Budget;
use self::cross_check::CrossCheck;
pub use self::cross_check::cross_checked;
pub(crate) use self::cycles::LivenessMode;
use self::cycles::{CycleVerdict, Family};
use self::dataflow::{Handover, Start, Summary, WorkerResult};
use self::job::Job;
use self::locality::Locality;
use self::normalise::Normaliser;
use self::pack::Packing;
use self::plan::Plan;
pub(crate) use self::sample::slot_values;
use self::space::Space;
use self::store::Store;
pub use super::reductions::Reductions;
use super::result::{PropertySet, SearchResult};
use super::sequential::{Cost, guarded};
use fencepost_semantics::next_state::NextState;

use super::{Cause, Failure, Limit, Limits, threads};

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

impl ParallelSearch {
    /// Explores every state, within the limits.
    ///
    /// # Errors
    ///
    /// A model error, a panic or a breach of the [`NextState`] contract, with the path to it.
    pub fn explore(
        &self,
        rules: &Arc<dyn NextState>,
        limits: &Limits,
    ) -> Result<SearchResult, Failure> {
        self.search(rules, limits, LivenessMode::FindLassos, false)
    }

    /// Like [`ParallelSearch::explore`], but leaves a liveness property open instead of building
    /// its lasso.
    ///
    /// # Errors
    ///
    /// As [`ParallelSearch::explore`].
    pub fn rule_out(
        &self,
        rules: &Arc<dyn NextState>,
        limits: &Limits,
    ) -> Result<SearchResult, Failure> {
        self.search(rules, limits, LivenessMode::RuleOut, false)
    }

    /// A search that `stops_early` reports [`Limit::States`] after the cheapest violation. Its counterexamples are minimal.
    pub(crate) fn search(
        &self,
        rules: &Arc<dyn NextState>,
        limits: &Limits,
        mode: LivenessMode,
        stops_early: bool,
    ) -> Result<SearchResult, Failure> {
        let threads = self.threads.max(1);
        let job = Job::new(rules, limits, self.reductions, threads, Arc::default())?;
        let job = Arc::new(Job { stops_early, ..job });
        threads::check(threads)?;
        let (stores, summaries) = job.run_with_handover()?;
        job.build_result(stores, summaries, threads, mode)
    }
}

impl Job {
    fn new(
        rules: &Arc<dyn NextState>,
        limits: &Limits,
        reductions: Reductions,
        threads: usize,
        is_aborted: Arc<AtomicBool>,
    ) -> Result<Job, Failure> {
        let prepare = || Job::prepare(rules, limits, reductions, threads, is_aborted);
        let prepared = guarded(prepare, Vec::new);
        prepared.map_err(|panicked| Failure::new(Cause::World, panicked.message))?
    }

    fn prepare(
        rules: &Arc<dyn NextState>,
        limits: &Limits,
        reductions: Reductions,
        threads: usize,
        is_aborted: Arc<AtomicBool>,
    ) -> Result<Job, Failure> {
        let packing = Packing::new(rules);
        let names = Normaliser::of(&**rules);
        let wrong = |error: pack::ExpandError| Failure::new(Cause::World, error.to_string());
        let mut initial = vec![0; packing.words()];
        packing
            .pack(&rules.initial(), &mut initial)
            .map_err(wrong)?;
        let (slot, violable) = match rules.violated() {
            Some((slot, violable)) => (Some(slot), violable),
            None => (None, Vec::new()),
        };
        let mut job = Job {
            threads,
            plan: Arc::new(Plan::new(&**rules, &packing, &names)),
            locality: Locality::new(&**rules, &packing),
            violated: slot.and_then(|slot| packing.field(slot)),
            violable,
            stops_early: false,
            merges_clients: reductions.clients && symmetry::merges_clients(&**rules),
            rules: Arc::clone(rules),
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
            let handover = Arc::new(Handover::new(first.store, waiting, &self.budget));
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
            let whole = |worker: &mut _| {
                let output = dataflow::explore(worker, &job, begin.unwrap_or_default())?;
                then(worker, output)
            };
            let result = guarded(|| whole(worker), Vec::new);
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

    /// Merges the workers' results and builds the counterexamples.
    fn build_result(
        self: &Arc<Job>,
        stores: Vec<Store>,
        summaries: Vec<Summary>,
        threads: usize,
        mode: LivenessMode,
    ) -> Result<SearchResult, Failure> {
        let conclude = || self.conclude(stores, &summaries, threads, mode);
        let answered = guarded(conclude, Vec::new);
        answered.map_err(|panicked| Failure::new(Cause::World, panicked.message))?
    }

    fn conclude(
        self: &Arc<Job>,
        stores: Vec<Store>,
        summaries: &[Summary],
        threads: usize,
        mode: LivenessMode,
    ) -> Result<SearchResult, Failure> {
        let count = |of: fn(&Summary) -> u64| -> usize {
            usize::try_from(summaries.iter().map(of).sum::<u64>()).unwrap_or(usize::MAX)
        };
        let states = count(|summary| summary.states);
        let limit = summaries.iter().find_map(|summary| summary.cut_off);
        let mut found = SearchResult {
            asked: self.rules.asked(),
            states,
            transitions: count(|summary| summary.transitions),
            depth: summaries
                .iter()
                .map(|summary| summary.depth as usize)
                .max()
                .unwrap_or(0),
            cut_off: limit.or_else(|| self.budget.too_many(states)),
            violations: BTreeMap::new(),
            cheapest: true,
            reduced: self.reductions != Reductions::NONE,
            open: PropertySet::EMPTY,
            time: self.budget.elapsed(),
        };
        match Space::new(self, stores) {
            Some(space) => {
                let deadline = self.budget.deadline().with_grace();
                let rebuilt = deadline.run(|| {
                    paths::to_error(&space, summaries, threads).map_or(Ok(()), Err)?;
                    self.find_violations(&space, summaries, threads, &mut found)?;
                    self.find_lassos(&space, threads, mode, &mut found)
                });
                match rebuilt {
                    Ok(result) => result?,
                    Err(limit) => found.cut_off = Some(limit),
                }
            }
            None => found.cut_off = Some(Limit::States(states)),
        }
        found.cheapest = found.cut_off.is_none();
        found.time = self.budget.elapsed();
        Ok(found)
    }

    fn find_violations(
        &self,
        space: &Space,
        summaries: &[Summary],
        threads: usize,
        found: &mut SearchResult,
    ) -> Result<(), Failure> {
        let first = first(summaries, self.violable.len());
        if self.budget.is_over().is_some() {
            // The grace period may not suffice for all of them, so the shortest go first.
            let mut goals: Vec<_> = first.clone().into_iter().collect();
            goals.sort_by_key(|(_, cost)| cost.steps);
            for goal in goals {
                let path = paths::to_violations(space, &BTreeMap::from([goal]), threads);
                found.violations.extend(path);
            }
        } else if !first.is_empty() {
            found.violations = paths::to_violations(space, &first, threads);
        }
        let mut violated = first.keys().map(|bit| self.violable[*bit]);
        match violated.all(|property| found.violations.contains_key(&property)) {
            false if found.cut_off.is_none() => self.lost(),
            _ => Ok(()),
        }
    }

    /// Finds the best lasso of each liveness property, with one family of loops per thread.
    fn find_lassos(
        &self,
        space: &Space,
        threads: usize,
        mode: LivenessMode,
        found: &mut SearchResult,
    ) -> Result<(), Failure> {
        let threads = threads.max(1);
        let mut families = Family::all(self.rules.loops());
        if families.is_empty() || found.cut_off.is_some() {
            return Ok(());
        }
        let recurrent = match graph::recurrent_states(space, threads) {
            Ok(recurrent) => recurrent,
            Err(limit) => {
                found.cut_off = Some(limit);
                return Ok(());
            }
        };
        let mut lassos = Vec::new();
        while !families.is_empty() && found.cut_off.is_none() {
            let batch: Vec<_> = families.drain(..threads.min(families.len())).collect();
            let results = threads::each(&batch, |family| {
                family.find(space, &recurrent, threads, mode)
            });
            for (property, result) in batch.iter().map(Family::property).zip(results) {
                match result {
                    Ok(CycleVerdict::None) => {}
                    Ok(CycleVerdict::Found(lasso)) => lassos.push((property, lasso)),
                    Ok(CycleVerdict::Lost) if !self.merges_clients => self.lost()?,
                    Ok(CycleVerdict::Open | CycleVerdict::Lost) => found.open.insert(property),
                    Err(limit) => found.cut_off = Some(limit),
                }
            }
            families.retain(|family| !found.open.contains(family.property()));
        }
        lassos.retain(|(property, _)| !found.open.contains(*property));
        lassos.sort();
        for (property, lasso) in lassos {
            found.violations.entry(property).or_insert(lasso.into());
        }
        Ok(())
    }

    /// A violation without a counterexample is an internal error, unless the search is void anyway.
    fn lost(&self) -> Result<(), Failure> {
        if self.rules.doubts() != 0 {
            return Ok(());
        }
        let message = "a property is violated, but its counterexample could not be rebuilt";
        Err(Failure::new(Cause::World, message))
    }
}

/// The cost of the cheapest violation of each property that has one, by the bit of the property.
fn first(summaries: &[Summary], properties: usize) -> BTreeMap<usize, Cost> {
    let of = |bit: usize| {
        let costs = summaries
            .iter()
            .filter_map(|summary| summary.first.get(bit).copied().flatten());
        costs.min().map(|cost| (bit, cost))
    };
    (0..properties).filter_map(of).collect()
}

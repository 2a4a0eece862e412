//! Parallel explicit-state search over the [`NextState`] interface, on threads or a cluster.
//!
//! - Exploration: the threads of `explore` expand states in cost order. A `cluster` partitions them by `locality`.
//! - Storage: states are bit-packed (`pack`) and tree-compressed (`tree`) into a shared `store`, without loss. If they
//!   compress badly, `conversion` moves them to a `flat` table until the search is large.
//! - Successors: `successors` expands batches of states (`columns`) through the `transition_cache`, following a `plan`.
//!   An `invariant` over many slots is evaluated separately. `normalise` and `symmetry` then choose representatives.
//! - Counterexamples: `paths` (safety), `graph`, `recurrent` and `cycles` (liveness, from the `edge_log`) run after exploration.
//!
//! The counts and counterexamples of a complete search do not depend on the number of workers.
//!
//! A state is a vector of small integers, called *slots*. Its *cost* is the number of faults and then of steps on its cheapest path.
//! A *representative* is the one state that is stored for a set of equivalent states, such as states that differ only in the names of
//! clients. A `Job` is everything that the threads of one search share, and has nothing to do with `--job`. Its `Goal` says when the
//! search may end and which counterexamples it builds.

mod budget;
pub mod cluster;
mod coarse_timers;
mod columns;
mod compact_set;
mod components;
mod conclude;
mod conjuncts;
mod conversion;
mod cross_check;
mod cycles;
mod edge_log;
mod edges;
mod encoding;
mod expand;
mod explore;
mod flat;
mod goal;
mod graph;
mod huge_pages;
mod intern;
mod invariant;
mod job;
mod key;
mod key_table;
mod locality;
mod normalise;
mod outbox;
mod pack;
mod paged_table;
mod paths;
mod plan;
mod queue;
mod recurrent;
mod renaming;
mod resumable;
mod sample;
mod shard;
mod shared_lists;
mod space;
mod store;
mod stored_successors;
mod successors;
mod symmetry;
#[cfg(test)]
mod tests;
mod transition_cache;
mod transitions;
mod tree;
mod unpacked;
pub(crate) mod word;
mod zeno;

use std::sync::Arc;

use self::budget::Budget;
use self::cross_check::CrossCheck;
pub use self::cross_check::cross_checked;
pub(crate) use self::goal::Goal;
use self::goal::LivenessMode;
use self::job::Job;
pub(crate) use self::job::Model;
use self::job::{InitialState, ViolationBits};
use self::locality::Locality;
pub(crate) use self::normalise::{Normaliser, Ranks};
use self::pack::Packing;
use self::plan::Plan;
use self::renaming::Renamings;
pub(crate) use self::resumable::Resumable;
pub(crate) use self::sample::slot_values;
use self::symmetry::Symmetry;
use self::transition_cache::TransitionCache;

use super::plain_search::guarded;
pub use super::reductions::Reductions;
use crate::Cause;
use fencepost_semantics::next_state::NextState;

use super::{Failure, Findings, Limits, threads};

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
        system: &Arc<dyn NextState>,
        limits: &Limits,
    ) -> Result<Findings, Failure> {
        let goal = Goal::complete(LivenessMode::FindLassos);
        self.search(system, limits, goal)
    }

    pub(crate) fn search(
        &self,
        system: &Arc<dyn NextState>,
        limits: &Limits,
        goal: Goal,
    ) -> Result<Findings, Failure> {
        self.search_model(&system.into(), limits, goal)
    }

    pub(crate) fn search_model(
        &self,
        model: &Model,
        limits: &Limits,
        goal: Goal,
    ) -> Result<Findings, Failure> {
        Ok(self.begin(model, limits, goal)?.run()?.findings)
    }

    /// A search that has not run yet.
    pub(crate) fn begin(
        &self,
        model: &Model,
        limits: &Limits,
        goal: Goal,
    ) -> Result<Resumable, Failure> {
        let job = Job::new(model, limits, *self, goal)?;
        threads::check(job.threads)?;
        Ok(Resumable::new(job))
    }
}

impl Job {
    fn new(
        model: &Model,
        limits: &Limits,
        search: ParallelSearch,
        goal: Goal,
    ) -> Result<Arc<Job>, Failure> {
        let prepared = guarded(|| Job::prepare(model, limits, search, goal), Vec::new);
        prepared
            .map_err(|panicked| Failure::new(Cause::Internal, panicked.message))?
            .map(Arc::new)
    }

    fn prepare(
        model: &Model,
        limits: &Limits,
        ParallelSearch {
            threads,
            reductions,
        }: ParallelSearch,
        goal: Goal,
    ) -> Result<Job, Failure> {
        let system = &model.system;
        let packing = Arc::new(Packing::new(system));
        let normaliser = Arc::new(Normaliser::of(&**system));
        let invalid = |error: pack::ExpandError| Failure::new(Cause::Internal, error.to_string());
        let mut initial = vec![0; packing.words()];
        packing
            .pack(&system.initial(), &mut initial)
            .map_err(invalid)?;
        let budget = Arc::new(Budget::new(limits));
        let cache = Arc::new(TransitionCache::new(packing.words(), &budget));
        let plan = Plan::new(
            system,
            model.compiled.clone(),
            &packing,
            &normaliser,
            &cache,
        );
        let mut job = Job {
            threads: threads.max(1),
            cache,
            renamings: Renamings::new(),
            plan: Arc::new(plan),
            locality: Locality::new(&**system, &packing),
            violations: ViolationBits {
                field: system.violated().and_then(|slot| packing.field(slot)),
                properties: system.checks().safety.clone(),
            },
            goal,
            merges_clients: reductions.clients && symmetry::merges_clients(&**system),
            system: Arc::clone(system),
            packing,
            normaliser,
            reductions,
            budget,
            initial: InitialState {
                concrete: initial.clone(),
                canonical: initial,
            },
            cross_check: CrossCheck::for_this_thread(),
        };
        Symmetry::new(&**system, &job.packing, reductions).canonicalise(&mut job.initial.canonical);
        Ok(job)
    }
}

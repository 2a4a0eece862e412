//! Successor generation for batches of packed states, through the transition cache.
//!
//! A *batch* is a set of states that are processed together, and a state is named by its `u8` index in the batch. A *bundle* is a
//! list of the model's commands whose transitions are cached together (see `plan.rs`), and a *move* is a cached transition.
//! A *self-loop* is a transition that leads back to its own state. The *tick* is the transition that advances time.
//!
//! Each state gets the same transitions in the same order as from [`Unpacked`](super::unpacked::Unpacked), which
//! handles cache misses, except that [self-loops](SelfLoops) may be set aside. Debug builds verify this for the states
//! that [`CrossCheck`] selects.

mod learn;
mod lookups;
mod moves;
mod tick;
mod usage;

use std::sync::Arc;

use fencepost_semantics::next_state::TransitionLabel;

use self::lookups::Lookups;
use self::usage::Usage;
use super::Job;
use super::columns::{BATCH, Column, Columns, Selection, StateSet};
use super::cross_check::CrossCheck;
use super::invariant::Evaluation;
use super::pack::{ExpandError, Packing};
use super::plan::{Bundle, Plan};
use super::transitions::{SelfLoops, Transitions};

/// The misses that a bundle may have before it is split. They take about as long as splitting it.
const WARM_UP: u64 = 2048;

/// Reuses its buffers from batch to batch.
#[derive(Debug)]
pub(super) struct Successors {
    plan: Arc<Plan>,
    packing: Arc<Packing>,
    lookups: Lookups,
    /// The cache statistics of each bundle, indexed by the number of its cache table.
    usage: Vec<Usage>,
    /// The result of each of the plan's comparisons.
    compared: Vec<StateSet>,
    /// The states in which a bundle may be enabled.
    enabled: Selection,
    /// For each selected state, the start of its list in the cache.
    starts: Column<u32>,
    /// The transitions of a bundle that rename counters or ids, each with its renaming.
    renamed: Vec<(usize, usize)>,
    /// Whether the moves that the cache knows as self-loops are only counted in this batch.
    skips_self_loops: bool,
    evaluation: Evaluation,
    tick_kind: TransitionLabel,
    cross_check: CrossCheck,
}

/// A state whose transitions the cache cannot give. It has the state's index, and either its error or `None` if it must be expanded
/// without the cache.
pub(super) type Exception = (u8, Option<ExpandError>);

impl Successors {
    pub(super) fn new(job: &Job) -> Successors {
        Successors {
            plan: Arc::clone(&job.plan),
            packing: Arc::clone(&job.packing),
            lookups: Lookups::new(job),
            usage: Vec::new(),
            compared: Vec::new(),
            enabled: Selection::default(),
            starts: [0; BATCH],
            renamed: Vec::new(),
            skips_self_loops: false,
            evaluation: Evaluation::default(),
            tick_kind: job.system.tick_kind(),
            cross_check: job.cross_check,
        }
    }

    /// Lists the transitions of the selected states, as far as `keeps` accepts the index of the source and the label. Returns the
    /// states that it could not expand.
    #[inline]
    pub(super) fn expand(
        &mut self,
        states: &Columns,
        selection: &[u8],
        keeps: &impl Fn(u8, TransitionLabel) -> bool,
        out: &mut Transitions,
    ) -> Vec<Exception> {
        let plan = Arc::clone(&self.plan);
        out.clear();
        self.lookups.begin();
        let end = selection.last().map_or(0, |it| usize::from(*it) + 1);
        plan.timers().copy(states, end, &mut self.lookups.coarse);
        plan.comparisons.evaluate(states, end, &mut self.compared);
        // Every transition clears the violations of its source, so from a violating state it is never a self-loop.
        self.skips_self_loops = out.self_loops == SelfLoops::Counted && !plan.has_violation(states);
        let selected = StateSet::of(selection);
        for (conjuncts, bundle) in &plan.bundles {
            self.enabled
                .assign(conjuncts.filter(selected, &self.compared));
            if !self.enabled.is_empty() {
                let first = out.len();
                self.fire(bundle, states, keeps, out);
                if let Some(invariant) = plan.invariant().filter(|_| bundle.omits_invariant) {
                    invariant.note_changes(states, out, first, &mut self.evaluation);
                }
            }
        }
        if let Some(invariant) = plan.invariant() {
            // If the invariant has an error, the source is expanded again without the cache. The whole commands then find its first
            // error.
            let failed = invariant.evaluate(&self.packing, out, &mut self.evaluation);
            (self.lookups.exceptions).extend(failed.into_iter().map(|source| (source, None)));
        }
        self.tick(states, selection, keeps, out);
        let failed = std::mem::take(&mut self.lookups.exceptions);
        out.expanded.select(selection, |_| true);
        if !failed.is_empty() {
            out.remove_sources(&|source| failed.contains_key(&source));
        }
        out.set_self_loops_aside(states);
        if self.cross_check.is_enabled() {
            self.cross_check(states, keeps, out);
        }
        failed.into_iter().collect()
    }

    /// Adds the bundle's transitions in the states of `self.enabled`.
    fn fire(
        &mut self,
        bundle: &Bundle,
        states: &Columns,
        keeps: &impl Fn(u8, TransitionLabel) -> bool,
        out: &mut Transitions,
    ) {
        // The bundle has been split, so its parts are fired instead.
        if let Some(Some(parts)) = bundle.parts.get() {
            let all = self.enabled.clone();
            for part in parts {
                self.enabled.clone_from(&all);
                for (field, value) in &part.needs {
                    let value_in = states.field(*field);
                    self.enabled.retain(|_, index| value_in(index) == *value);
                }
                if !self.enabled.is_empty() {
                    self.fire(part, states, keeps, out);
                }
            }
            return;
        }
        let (table, count) = (bundle.lookup.table, self.enabled.len());
        if self.usage.len() <= table {
            self.usage.resize(table + 1, Usage::default());
        }
        if self.usage[table].is_cached() {
            self.fire_cached(bundle, states, keeps, out);
        } else {
            self.lookups
                .bypass(bundle, states, &self.enabled, keeps, out);
        }
        let misses = std::mem::take(&mut self.lookups.learner.misses);
        self.usage[table].add(count, misses);
        if misses > 0 {
            self.adapt(bundle);
        }
    }

    /// Splits a bundle that misses often, or else suspends its cache if that does not pay.
    #[cold]
    fn adapt(&mut self, bundle: &Bundle) {
        // Differential tests have small models, and should still exercise splitting and suspending.
        let warm_up = if self.cross_check.is_complete() {
            16
        } else {
            WARM_UP
        };
        let usage = &mut self.usage[bundle.lookup.table];
        if usage.misses_often(warm_up) && self.plan.split(bundle) || !usage.pays(warm_up) {
            usage.suspend();
            self.lookups.cache.clear(bundle.lookup.table);
            self.lookups.cache.clear(bundle.renaming_table);
        }
    }

    /// As [`Successors::expand`], for one state and without the cache. It lists self-loops too.
    #[cold]
    pub(super) fn expand_uncached(
        &mut self,
        states: &Columns,
        index: u8,
        keeps: &dyn Fn(u8, TransitionLabel) -> bool,
        out: &mut Transitions,
    ) -> Result<(), ExpandError> {
        out.clear();
        out.expanded.select(&[index], |_| true);
        self.lookups.learner.attempt(states, index, |learner| {
            learner.all(|kind, target| {
                if keeps(index, kind) {
                    out.push(index, kind, target.iter().copied());
                }
            })
        })
    }

    /// The liveness facts of every state of a batch.
    ///
    /// # Panics
    ///
    /// If the rules panic.
    pub(super) fn facts(&mut self, states: &Columns, facts: &mut Column<u64>) {
        let (all, lookups) = (states.all(), &mut self.lookups);
        lookups.begin();
        lookups.find(
            &self.plan.facts,
            states,
            &all,
            &mut self.starts,
            &|learner, list| {
                list.push(learner.facts());
                Ok(true)
            },
        );
        if let Some((_, Some(error))) = lookups.exceptions.first_key_value() {
            panic!("{error}");
        }
        for (index, (facts, start)) in all.iter().zip(facts.iter_mut().zip(&self.starts)) {
            *facts = lookups.lists()[*start as usize];
            if self.cross_check.is_enabled() && self.cross_check.selects_next() {
                let uncached = lookups.learner.attempt(states, *index, |it| Ok(it.facts()));
                assert_eq!(uncached, Ok(*facts), "cached and uncached facts differ");
            }
        }
    }

    /// Compares the cached transitions with uncached transitions, and panics if they differ.
    fn cross_check(
        &mut self,
        states: &Columns,
        keeps: &dyn Fn(u8, TransitionLabel) -> bool,
        cached: &Transitions,
    ) {
        let mut uncached = Transitions::new(cached.words);
        for index in cached.expanded.iter().copied() {
            if self.cross_check.selects_next() {
                let result = self.expand_uncached(states, index, keeps, &mut uncached);
                let own = (0..cached.len()).filter(|it| cached.sources[*it] == index);
                let own = own.map(|it| (cached.kinds[it], cached.target(it)));
                let (listed, self_loops): (Vec<_>, Vec<_>) = uncached.steps().partition(|it| {
                    cached.self_loops == SelfLoops::Listed
                        || !states.state(index).eq(it.1.iter().copied())
                });
                assert!(
                    result.is_ok() && own.eq(listed),
                    "cached and uncached successors differ"
                );
                // Each self-loop that was set aside is the index of its state and its label. A skipped self-loop was only counted.
                let set_aside = cached.set_aside.iter().filter(|it| it.0 == index);
                let are_equal = match cached.skipped_in(index) {
                    0 => set_aside
                        .map(|it| it.1)
                        .eq(self_loops.iter().map(|it| it.0)),
                    skipped => set_aside.count() + skipped == self_loops.len(),
                };
                assert!(are_equal, "cached and uncached self-loops differ");
            }
        }
    }
}

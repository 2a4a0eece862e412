//! The reductions and the knowledge that one round of the zone engine hands to the next.
//!
//! A *relaxation* is a version of the program with more behaviour but fewer locations, on which a proof of safety is tried (see
//! `relaxed.rs`).
//!
//! A *round* is one search for the properties that are still open, and its size is counted in *zones*, which are sets of timer
//! values. The *reductions* are symmetry, which renames interchangeable clients and servers, and the merging of a thread's wake-up
//! with its next step. The *product* is the program together with the monitors that detect violations. *Incidental* properties are
//! monitored, but do not steer the search.

use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::interpreter::timed::Interchangeable;
use fencepost_semantics::property::CheckSet;

use super::conditions::Condition;
use super::relaxed::{Relaxation, Relaxed};
use super::symmetry;
use crate::driver::sizes::Sizes;
use crate::engine::{Pass, Until};
use crate::hints::{Demand, Observer, STATES_PER_ZONE, Sketch};
use crate::limits::Limits;
use crate::slice::Slice;
use crate::turn::Continuation;

pub(super) struct Strategy {
    /// What symmetry reduction may rename.
    pub(super) symmetric: Interchangeable,
    /// Whether wake-ups are merged with steps.
    pub(super) merges_wakeups: bool,
    /// The properties that each relaxation has failed on.
    pub(super) failures: BTreeMap<Relaxation, CheckSet>,
    /// The slice without timing. It is built on demand, because most searches are too small to need it.
    pub(super) slice: OnceCell<Option<Slice>>,
    /// The search of a relaxation whose turn is over.
    pub(super) suspended: BTreeMap<Relaxation, Relaxed>,
    /// The zones that a relaxation may have, without reaching the limit that would end the whole search.
    pub(super) relaxed_zones: usize,
    /// Whether a round has left out executions with too many messages in flight.
    pub(super) fills_links: bool,
    /// Whether one violation is enough to answer the check.
    pub(super) needs_one: bool,
    /// The search ends when all rounds together have this many zones.
    pub(super) enough_zones: Option<usize>,
    pub(super) demand: Demand,
    /// A counterexample to try at the first probe.
    pub(super) sketch: Option<Arc<Sketch>>,
    /// Whether the sketch comes from a large search, so that this search is probably large too.
    pub(super) expects_large: bool,
    /// See [`Hints::automata`](crate::Hints::automata).
    pub(super) automata: Option<Continuation>,
    /// See [`Hints::revisits_last`](crate::Hints::revisits_last).
    pub(super) revisits_last: bool,
    pub(super) observer: Option<Observer>,
    pub(super) sizes: Sizes,
}

impl Strategy {
    pub(super) fn new(pass: &Pass, limits: &Limits, sizes: Sizes) -> Strategy {
        let reduces = pass.program.properties.selected.is_none();
        let mut symmetric = if reduces {
            symmetry::interchangeable(&pass.program)
        } else {
            Interchangeable::default()
        };
        symmetric.clients.retain(|_| pass.renames_clients);
        let mut strategy = Strategy {
            symmetric,
            merges_wakeups: reduces && !pass.hints.separates_wakeups,
            enough_zones: pass.enough_states.map(|states| states / STATES_PER_ZONE),
            demand: pass.hints.demand,
            fills_links: false,
            needs_one: pass.until == Until::AnyViolated,
            sketch: pass.hints.sketch.clone(),
            expects_large: pass
                .hints
                .sketch
                .as_ref()
                .is_some_and(|it| it.is_from_large_search),
            failures: BTreeMap::new(),
            slice: OnceCell::new(),
            suspended: BTreeMap::new(),
            relaxed_zones: (limits.states).map_or(usize::MAX, |most| {
                most.saturating_sub(limits.spent.states) / 16 * 15
            }),
            automata: pass.hints.automata.clone(),
            revisits_last: pass.hints.revisits_last,
            observer: pass.hints.observer.clone(),
            sizes,
        };
        if pass.hints.needs_fewer_reductions {
            strategy.drop_one_reduction();
        }
        strategy
    }

    /// Turns off either the symmetry of clients or the merging of wake-ups. With several servers, symmetry saves more than merging
    /// does, so it is kept.
    pub(super) fn drop_one_reduction(&mut self) {
        if self.symmetric.services.is_empty() {
            self.symmetric.clients.clear();
        } else {
            self.merges_wakeups = false;
        }
    }

    /// The product for the `open` properties. It also monitors the `incidental` ones, if that costs no reduction.
    pub(super) fn product(
        &self,
        program: &Arc<Program>,
        open: CheckSet,
        incidental: CheckSet,
    ) -> Product {
        let all = Product::new(program, open.union(incidental));
        let keeps_symmetry = self.symmetric.clients.is_empty()
            || (incidental.iter()).all(|it| Condition::symmetric(&all, it).is_some());
        if incidental.is_empty() || keeps_symmetry && !all.monitors().lacks_loops() {
            all
        } else {
            Product::new(program, open)
        }
    }
}

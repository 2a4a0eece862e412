//! Shrinks a timed counterexample: removes the faults, attempts, renewals and clock errors that it does not need.
//!
//! It edits the accelerated path, whose length does not depend on the rounds of busy loops, and keeps each edit after
//! which a cheaper path reaches the goal. Its effort is a count, so the result is deterministic. No proof depends on it.
//!
//! A *busy loop* is a cycle that one thread can run alone, such as polling, and a *round* is one pass through that cycle. An
//! *accelerated* path leaves those rounds out, and a *witness* is a concrete execution with all its steps and times. A *script*
//! describes the events of a path so that they can be replayed after an edit. Effort is counted in *zones*, the sets of timer
//! values that a replay computes.

mod candidate;
mod edits;
mod order;
mod replay;
mod script;

use std::collections::HashSet;

use fencepost_semantics::interpreter::Product;
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::interpreter::timed::Interchangeable;

use self::candidate::{Candidate, Cost, clock_errors};
use self::edits::Edit;
use self::replay::Replay;
use self::script::Script;
use super::automaton::Automaton;
use super::edge::{EdgeId, LocationId};
use super::witness::{self, Witness};
use crate::cancel::catch;
use crate::hints::{Clocks, Loops, Origin};

/// The zones that the edits of one path may use.
const BUDGET: usize = 60_000;

/// A longer path is not shrunk. The budget would allow only a few edits, and listing them takes quadratic time.
const MAX_EDGES: usize = 2_000;

/// Executing a new edge counts as this many zones.
const EDGE_COST: usize = 8;

/// Building an execution counts as this many zones, and one for each step.
const BUILD_COST: usize = 4_000;

type Build<'a> = &'a dyn Fn(&mut Automaton, &[EdgeId], &Clocks) -> Option<Witness>;
type IsGoal<'a> = &'a dyn Fn(&Automaton, LocationId) -> bool;

/// Returns an execution that reaches the goal and is no worse than `found`.
pub(super) fn improve(product: &Product, found: Witness, is_goal: IsGoal<'_>) -> Witness {
    let origin = found.origin.as_ref().filter(|_| !found.is_shrunk);
    let shrunk = origin.and_then(|it| finite(product, it, is_goal));
    better(product, found, shrunk)
}

/// Chooses between an execution and the result of shrinking it, which only had estimates of the costs.
pub(super) fn better(product: &Product, found: Witness, shrunk: Option<Witness>) -> Witness {
    let cost = |it: &Witness| Cost {
        faults: it.faults.into(),
        clock_errors: clock_errors(product, it.first.as_ref(), &it.rates),
        steps: it.events,
    };
    let old = cost(&found);
    let shrunk = shrunk.filter(|it| cost(it) == old || cost(it).is_better_than(old));
    shrunk.unwrap_or(found)
}

/// A small execution that reaches the goal of an accelerated path.
pub(super) fn finite(product: &Product, origin: &Origin, is_goal: IsGoal<'_>) -> Option<Witness> {
    let loops = origin.loops;
    let build = |automaton: &mut Automaton, path: &[EdgeId], clocks: &Clocks| {
        witness::with_clocks(automaton, path, clocks, loops, is_goal)
    };
    in_own_automaton(product, |automaton| {
        let path = origin.path(automaton)?;
        smallest(automaton, &path, &origin.clocks, loops, is_goal, &build)
    })
}

/// The execution of a path in the clearest order that `build` accepts, which may be its own.
pub(super) fn reordered(
    automaton: &mut Automaton,
    origin: &Origin,
    is_goal: IsGoal<'_>,
    build: Build<'_>,
) -> Option<Witness> {
    (origin.events.len() <= MAX_EDGES).then_some(())?;
    let path = origin.path(automaton)?;
    let found = Candidate::new(automaton, &path, origin.clocks.clone(), origin.loops)?;
    order::former_holder_last(automaton, &found, origin.loops, is_goal, build)
        .or_else(|| execution(automaton, &found, build))
}

/// Builds an execution in a new automaton, so that it adds nothing to the coverage and the cutoffs of a search.
pub(super) fn in_own_automaton(
    product: &Product,
    build: impl FnOnce(&mut Automaton) -> Option<Witness>,
) -> Option<Witness> {
    let own = Product::new(&product.world.program, product.asked);
    let mut automaton = Automaton::new(own, &Interchangeable::default());
    // At a limit the caller keeps the execution that it has.
    let witness = catch(|| build(&mut automaton)).ok()??;
    // After any other cutoff, a monitor may be wrong without the driver's knowledge.
    let is_harmless = |it| {
        matches!(
            it,
            Cutoff::InFlightBound | Cutoff::FullLink | Cutoff::CounterBound
        ) || product.cutoffs.contains(it)
    };
    let is_exact = automaton.product.cutoffs.met().all(is_harmless);
    (is_exact && automaton.inexact_ranks.is_none()).then_some(witness)
}

/// Shrinks a path, and builds its execution. Because of acceleration, the shrunk path may not have an execution. The path is then
/// shrunk again, and each edit is kept only if it has an execution.
pub(super) fn smallest(
    automaton: &mut Automaton,
    path: &[EdgeId],
    clocks: &Clocks,
    loops: Loops,
    is_goal: IsGoal<'_>,
    build: Build<'_>,
) -> Option<Witness> {
    (path.len() <= MAX_EDGES).then_some(())?;
    let original = Candidate::new(automaton, path, clocks.clone(), loops)?;
    [None, Some(build)].into_iter().find_map(|confirm| {
        let mut shrinker = Shrinker {
            best: original.clone(),
            tried: HashSet::new(),
            effort: 0,
            automaton,
            loops,
            is_goal,
            confirm,
        };
        shrinker.run();
        execution(shrinker.automaton, &shrinker.best, build)
    })
}

fn execution(
    automaton: &mut Automaton,
    candidate: &Candidate,
    build: Build<'_>,
) -> Option<Witness> {
    automaton.options.is_shrinking = true;
    automaton
        .options
        .reliable
        .clone_from(&candidate.script.reliable);
    let built = build(automaton, &candidate.path(), &candidate.script.clocks);
    automaton.options.is_shrinking = false;
    automaton.options.reliable.clear();
    built
}

struct Shrinker<'a> {
    automaton: &'a mut Automaton,
    loops: Loops,
    is_goal: IsGoal<'a>,
    best: Candidate,
    /// Builds the execution of each better candidate, if that is required.
    confirm: Option<Build<'a>>,
    /// The scripts that have been replayed. Different edits often give the same one.
    tried: HashSet<Script>,
    effort: usize,
}

impl Shrinker<'_> {
    /// Tries each kind of edit in turn, until none helps.
    fn run(&mut self) {
        let mut unchanged = 0;
        for kind in edits::KINDS.iter().cycle() {
            // One kind must leave some of the budget to the others.
            let limit = BUDGET.min(self.effort + BUDGET / 4);
            let (mut edits, mut next) = (kind(self.automaton, &self.best), 0);
            unchanged += 1;
            while next < edits.len() && self.effort < limit {
                match self.attempt(&edits[next]) {
                    Some(better) => {
                        self.best = better;
                        (edits, unchanged) = (kind(self.automaton, &self.best), 0);
                    }
                    None => next += 1,
                }
            }
            if unchanged == edits::KINDS.len() {
                return;
            }
        }
    }

    /// The result of an edit, if that is better.
    fn attempt(&mut self, edit: &Edit) -> Option<Candidate> {
        let automaton = &mut *self.automaton;
        let script = edit.apply(automaton, &self.best);
        (script != self.best.script && self.tried.insert(script.clone())).then_some(())?;
        let known = automaton.edges.len();
        let mut replay = Replay::new(automaton, &script, self.loops);
        let path = replay.run(&script.entries, edit.allowed_failures(), self.is_goal);
        self.effort += replay.zones.max(script.entries.len());
        self.effort += EDGE_COST * (automaton.edges.len() - known);
        let candidate = Candidate::new(automaton, &path?, script.clocks, self.loops)?;
        candidate
            .cost
            .is_better_than(self.best.cost)
            .then_some(())?;
        if let Some(build) = self.confirm {
            self.effort += BUILD_COST + usize::try_from(candidate.cost.steps).ok()?;
            execution(automaton, &candidate, build)?;
        }
        Some(candidate)
    }
}

//! Builds a lasso from a cycle of a reduced automaton.
//!
//! A few rounds of the cycle are translated into the automaton without reductions, and the ordinary search for a lasso
//! then runs on their edges alone. This only finds counterexamples, so it gives up early.
//!
//! A *lasso* is a counterexample to liveness: a path, the *stem*, followed by a cycle that repeats forever. The *reductions* make
//! the automaton smaller: symmetry renames interchangeable clients and servers, and the end of a thread's wait (a *wake-up*) is
//! merged with its next step. A cycle of the reduced automaton is therefore not yet a real execution. A *round* is one pass through
//! the cycle.

use std::cell::Cell;
use std::collections::HashSet;

use fencepost_semantics::interpreter::timed::{Interchangeable, Permutation};
use fencepost_semantics::property::CheckId;

use super::abstraction::Abstraction;
use super::automaton::Automaton;
use super::components::Facts;
use super::conditions::Condition;
use super::cycles::{self, Cycles};
use super::edge::EdgeId;
use super::guided::{Distances, Guided, Order};
use super::rates::Rates;
use super::reach::{Join, Reach};
use super::safety::BUDGET;
use super::{Answer, liveness, symmetry};
use crate::Counterexample;
use crate::hints::{Loops, Outline};

const LOOPS: Loops = Loops::WithoutWaits;

/// How many runs look for a cycle.
const MAX_RUNS: usize = 32;

/// How many cycles are translated. If the first few have no lasso, a search with fewer reductions is the quicker way.
const MAX_TRANSLATIONS: usize = 3;

/// How often a cycle is repeated, because its first rounds may place their wake-ups differently.
const ROUNDS: usize = 3;

pub(super) fn lasso(
    reduced: &mut Automaton,
    property: CheckId,
    explored: &Reach,
    facts: &Facts,
) -> Option<Counterexample> {
    let conditions = Condition::of(reduced, property)?;
    // A merged wake-up can let a timeout overtake a reply that is always in time, and most cycles then have no lasso.
    let abstraction = Abstraction::with_rates(Loops::All, Rates::Prompt);
    let reach = Reach::complete(reduced, abstraction, Join::Hull, &|it, _| {
        explored.has_taken(it)
    });
    let candidates = liveness::candidates(reduced, &conditions, &reach, facts);
    let goals = Vec::from_iter(candidates.iter().flat_map(|it| &it.1.locations).copied());
    let distances = Distances::to(reduced, reach.taken(), &goals);
    let order = Order::Cheapest {
        min: goals.iter().map(|it| facts[*it].faults).min()?,
        max: u32::MAX,
    };
    let mut search = Guided::new(reduced, prompt(), &distances, order);
    let entries = std::iter::from_fn(|| search.next(reduced, BUDGET)).take(MAX_RUNS);
    let entries = Vec::from_iter(entries);
    let budget = Cell::new(MAX_TRANSLATIONS);
    // Most runs end in a dead end or in a long search, so many short ones find a cycle sooner.
    for (seed, entry) in (0..).zip(entries.iter().cycle().take(MAX_RUNS)) {
        let (acceptance, part) = candidates
            .iter()
            .find(|it| it.1.locations.binary_search(&entry.location).is_ok())?;
        let cycles = Cycles {
            entry,
            acceptance: *acceptance,
            part,
            abstraction: prompt(),
            seed,
            budget: &budget,
            is_feasible,
            build: &|reduced, stem, cycle| {
                lasso_along(reduced, property, &unrolled(reduced, stem, cycle))
            },
        };
        let found = cycles::on_long_run(reduced, &cycles, &mut 0);
        if found.is_some() || budget.get() == 0 {
            return found;
        }
    }
    None
}

fn prompt() -> Abstraction {
    Abstraction::with_rates(LOOPS, Rates::Prompt)
}

/// The number of rounds of a cycle after which every client and server has its own name again.
fn period(reduced: &Automaton, cycle: &[EdgeId]) -> usize {
    let Some(symmetry) = &reduced.symmetry else {
        return 1;
    };
    let after_round = |back: &Permutation| {
        let back = cycle.iter().fold(back.clone(), |back, it| {
            symmetry.undo_before(&reduced.edges[*it].permutation, &back)
        });
        Some(back).filter(|it| *it != Permutation::default())
    };
    std::iter::successors(Some(Permutation::default()), after_round).count()
}

fn unrolled(reduced: &Automaton, stem: &[EdgeId], cycle: &[EdgeId]) -> Vec<EdgeId> {
    [stem, &cycle.repeat(ROUNDS * period(reduced, cycle))].concat()
}

/// Whether the timers allow a few rounds of a cycle. This costs much less than their translation.
fn is_feasible(automaton: &mut Automaton, stem: &[EdgeId], cycle: &[EdgeId]) -> bool {
    let path = &unrolled(automaton, stem, cycle);
    let abstraction = prompt();
    let initial = abstraction.initial(automaton, 0);
    abstraction.follow_path(automaton, path, initial).is_some()
}

/// Translates a path of the reduced automaton, and searches for a lasso among the edges of the translation.
fn lasso_along(
    reduced: &mut Automaton,
    property: CheckId,
    path: &[EdgeId],
) -> Option<Counterexample> {
    let plain = || Automaton::new(reduced.product.clone(), &Interchangeable::default());
    let (mut named, mut full) = (plain(), plain());
    named.options.merges_wakeups = reduced.options.merges_wakeups;
    let outline = match reduced.symmetry {
        Some(_) => {
            let path = symmetry::lift(reduced, path, &mut named)?;
            Outline::of(&named, &path)
        }
        None => Outline::of(reduced, path),
    };
    let edges = HashSet::<_>::from_iter(outline.path(&mut full, LOOPS)?);
    let allows = |id, _: &_| edges.contains(&id);
    let reach = Reach::complete(&mut full, Abstraction::new(LOOPS), Join::Hull, &allows);
    let facts = Facts::of(&mut full, &reach);
    match liveness::probe(&mut full, property, &reach, &facts, 1) {
        Answer::Found(lasso, _) if full.inexact_ranks.is_none() => Some(lasso),
        _ => None,
    }
}

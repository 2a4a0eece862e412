//! Decides a liveness property of a model with real durations. The property is proved if no candidate component is left, and violated
//! if a candidate yields a concrete lasso.
//!
//! - A *location* is a state without the ages of its timers, and a *zone* is a set of such ages.
//! - A *candidate* is a strongly connected set of locations in which a violating run might stay forever. To *refine* it is to remove
//!   the edges whose timing does not let them recur (see `components.rs`).
//! - A *lasso* is the counterexample: a path, called the *stem*, to an *entry*, followed by a cycle with concrete delays.
//! - `Loops` says which busy loops, such as polling, are *accelerated*, so that a thread may stay in them for any time. `Join` says
//!   whether the zones of a location are merged into their hull or kept apart. Accelerating and merging are faster, but add behaviour
//!   that may be *spurious*.

use std::cell::Cell;
use std::collections::HashMap;

use fencepost_document::collections::OrderBy;
use fencepost_semantics::property::CheckId;

use super::abstraction::Abstraction;
use super::automaton::Automaton;
use super::components::{Acceptance, Component, Facts};
use super::conditions::Condition;
use super::cycles::{self, Cycles, Search};
use super::edge::LocationId;
use super::guided::{Distances, Guided, Order};
use super::rates::{self, Rates};
use super::reach::{Join, Reach};
use super::safety::BUDGET;
use super::{Answer, concretise};
use crate::Counterexample;
use crate::hints::Loops;

/// The attempts, each with more precise arguments for [`Acceptance::refine`] than the previous attempt. An attempt has the loops to
/// accelerate, the way to join zones, and the number of rounds of refinement. The numbers are tuning choices.
const ATTEMPTS: [(Loops, Join, usize); 4] = [
    (Loops::WithoutFaults, Join::Hull, 2),
    (Loops::WithoutFaults, Join::Union, 3),
    (Loops::WithoutWaits, Join::Union, 3),
    (Loops::None, Join::Union, 8),
];

/// How many reachable zones are tried as the start of the cycle in one attempt.
const MAX_ENTRIES: usize = 64;

/// An acceptance condition (`.0`), which describes the violating runs, and a component (`.1`) in which a run may meet it forever.
pub(super) type Candidate<'a> = (Acceptance<'a>, Component);

/// Makes all attempts to decide the property. `reachable` must be a complete search.
pub(super) fn decide(
    automaton: &mut Automaton,
    property: CheckId,
    reachable: &Reach,
    facts: &Facts,
) -> Answer<Counterexample> {
    attempt(automaton, property, reachable, facts, &ATTEMPTS, usize::MAX)
}

/// Makes the first attempt on an incomplete search. [`Answer::Impossible`] only means that it has no candidate so far.
/// It looks for the times of at most `max_cycles` cycles, which is what costs most.
pub(super) fn probe(
    automaton: &mut Automaton,
    property: CheckId,
    explored: &Reach,
    facts: &Facts,
    max_cycles: usize,
) -> Answer<Counterexample> {
    attempt(
        automaton,
        property,
        explored,
        facts,
        &ATTEMPTS[..1],
        max_cycles,
    )
}

/// Whether the first attempt proves the property. `reachable` is a complete search.
pub(super) fn is_excluded(
    automaton: &mut Automaton,
    property: CheckId,
    reachable: &Reach,
    facts: &Facts,
) -> bool {
    Condition::of(automaton, property).is_some_and(|conditions| {
        let candidates = candidates(automaton, &conditions, reachable, facts);
        are_spurious(automaton, candidates, reachable)
    })
}

/// Whether the first attempt removes all the candidates. The smallest candidates are tried first.
fn are_spurious(
    automaton: &mut Automaton,
    mut candidates: Vec<Candidate<'_>>,
    reachable: &Reach,
) -> bool {
    candidates.order_by(|(_, part)| part.edges.len());
    let is_spurious =
        |candidate| refine(automaton, vec![candidate], reachable, ATTEMPTS[0]).is_empty();
    candidates.into_iter().all(is_spurious)
}

/// The candidates of all conditions, before any refinement.
pub(super) fn candidates<'a>(
    automaton: &Automaton,
    conditions: &'a [Condition],
    reachable: &Reach,
    facts: &'a Facts,
) -> Vec<Candidate<'a>> {
    let of = |condition| {
        let acceptance = Acceptance { condition, facts };
        let parts = acceptance.components(automaton, reachable).into_iter();
        parts.map(move |it| (acceptance, it))
    };
    conditions.iter().flat_map(of).collect()
}

fn refine<'a>(
    automaton: &mut Automaton,
    candidates: Vec<Candidate<'a>>,
    reachable: &Reach,
    (loops, join, rounds): (Loops, Join, usize),
) -> Vec<Candidate<'a>> {
    let (abstraction, mut refined) = (Abstraction::new(loops), Vec::new());
    for (acceptance, part) in candidates {
        let parts = acceptance.refine(automaton, part, reachable, &abstraction, join, rounds);
        refined.extend(parts.into_iter().map(|it| (acceptance, it)));
    }
    refined
}

/// Alternates between refining the candidates and looking for a lasso in them, until the property is decided or no attempt is left.
fn attempt(
    automaton: &mut Automaton,
    property: CheckId,
    reachable: &Reach,
    facts: &Facts,
    attempts: &[(Loops, Join, usize)],
    max_cycles: usize,
) -> Answer<Counterexample> {
    let Some(conditions) = Condition::of(automaton, property) else {
        return Answer::Undecided;
    };
    let mut candidates = candidates(automaton, &conditions, reachable, facts);
    // With renamed clients, the conditions are weaker versions that name no client. Searching again with the exact conditions costs
    // less than a second attempt with the weaker conditions.
    if automaton.renames_clients() {
        return if are_spurious(automaton, candidates, reachable) {
            Answer::Impossible
        } else {
            Answer::Undecided
        };
    }
    // A cycle of a reduced automaton is not necessarily a cycle of the program.
    let only_proves = automaton.is_reduced();
    let attempts = attempts
        .iter()
        .copied()
        .filter(|it| !only_proves || it.0 == Loops::WithoutFaults);
    for (number, attempt @ (loops, ..)) in attempts.enumerate() {
        candidates = refine(automaton, candidates, reachable, attempt);
        if candidates.is_empty() {
            return Answer::Impossible;
        }
        if only_proves {
            // The next attempt would cost more than the lasso that the full automaton probably has.
            if automaton.symmetry.is_none() {
                return if refine_by_clocks(automaton, candidates, reachable).is_empty() {
                    Answer::Impossible
                } else {
                    Answer::Undecided
                };
            }
            continue;
        }
        match find_lasso(automaton, &candidates, reachable, loops, max_cycles) {
            Answer::Undecided => {}
            answer => return answer,
        }
        if number == 0 {
            candidates = refine_by_clocks(automaton, candidates, reachable);
        }
    }
    Answer::Undecided
}

/// Refines the candidates in the time of each drifting clock, in which that clock's timers agree on their rate.
fn refine_by_clocks<'a>(
    automaton: &mut Automaton,
    mut candidates: Vec<Candidate<'a>>,
    reachable: &Reach,
) -> Vec<Candidate<'a>> {
    for clock in rates::drifting(automaton.program()) {
        let abstraction = Abstraction::with_rates(Loops::All, Rates::RelativeTo(clock));
        let reach = Reach::complete(automaton, abstraction, Join::Hull, &|id, _| {
            reachable.has_taken(id)
        });
        for (acceptance, mut part) in std::mem::take(&mut candidates) {
            part.locations.retain(|it| reach.has_reached(*it));
            part.edges.retain(|it| reach.has_taken(*it));
            let parts =
                acceptance.refine(automaton, part, &reach, &reach.abstraction, Join::Hull, 2);
            candidates.extend(parts.into_iter().map(|it| (acceptance, it)));
        }
    }
    candidates
}

/// Looks for a stem to a candidate, and then for a cycle from there. It looks for the times of at most `max_cycles` cycles.
fn find_lasso(
    automaton: &mut Automaton,
    candidates: &[Candidate<'_>],
    reachable: &Reach,
    loops: Loops,
    max_cycles: usize,
) -> Answer<Counterexample> {
    let lasso_budget = Cell::new(max_cycles);
    let mut by_location: HashMap<LocationId, Vec<_>> = HashMap::new();
    // `min` becomes a lower bound on the faults that it takes to reach any candidate.
    let mut min = u32::MAX;
    for candidate in candidates {
        for at in &candidate.1.locations {
            by_location.entry(*at).or_default().push(candidate);
            min = min.min(candidate.0.facts[*at].faults);
        }
    }
    let distances = Distances::to(
        automaton,
        reachable.taken(),
        &Vec::from_iter(by_location.keys().copied()),
    );
    // Faults may repeat on the way to the cycle.
    let widest = if loops == Loops::WithoutFaults {
        Loops::All
    } else {
        loops
    };
    let cheapest = Order::Cheapest { min, max: u32::MAX };
    let (shortest, on_long_run) = (cycles::shortest as Search, cycles::on_long_run as Search);
    let without_waits = loops.min(Loops::WithoutWaits);
    // Each search has the loops to accelerate, the order of its stems, the zones that it may use for stems, the function that closes
    // a cycle, and the zones that it may use for cycles.
    let searches = [
        (loops, cheapest, BUDGET, shortest, BUDGET),
        (without_waits, cheapest, BUDGET, on_long_run, usize::MAX),
        (widest, Order::Greedy, usize::MAX, shortest, usize::MAX),
    ];
    for (stem_loops, order, budget, close, cycle_budget) in searches {
        let mut search = Guided::new(automaton, Abstraction::new(stem_loops), &distances, order);
        let (mut tried, mut zones, mut fewest) = (0, 0, None);
        while tried < MAX_ENTRIES
            && zones < cycle_budget
            && let Some(entry) = search.next(automaton, budget)
        {
            let is_cheapest =
                order != Order::Greedy && entry.faults == *fewest.get_or_insert(entry.faults);
            for (acceptance, part) in &by_location[&entry.location] {
                tried += 1;
                let accepts = |automaton: &Automaton, it: &[_]| acceptance.accepts(automaton, it);
                let cycles = Cycles {
                    entry: &entry,
                    acceptance: *acceptance,
                    part,
                    abstraction: Abstraction::new(stem_loops),
                    seed: 0,
                    budget: &lasso_budget,
                    is_feasible: |_, _, _| true,
                    build: &|automaton, stem, cycle| {
                        concretise::lasso(automaton, stem, cycle, stem_loops, &accepts)
                    },
                };
                if let Some(lasso) = close(automaton, &cycles, &mut zones) {
                    return Answer::Found(lasso, is_cheapest);
                }
                if lasso_budget.get() == 0 {
                    return Answer::Undecided;
                }
            }
        }
        if tried == 0 && search.is_complete() {
            return Answer::Impossible;
        }
    }
    Answer::Undecided
}

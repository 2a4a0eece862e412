//! Decides a liveness property: proved if no candidate component is left, violated if one yields a concrete lasso.

use std::collections::HashMap;

use fencepost_semantics::property::CheckId;

use super::automaton::Automaton;
use super::components::{Acceptance, Component, Facts};
use super::conditions::Condition;
use super::edge::LocationId;
use super::guided::{Distances, Guided, Order};
use super::rates::{self, Rates};
use super::reach::{Join, Reach};
use super::safety::BUDGET;
use super::successor::Abstraction;
use super::{Answer, cycles};
use crate::Counterexample;
use crate::hints::Loops;

/// The attempts, each with more precise arguments for [`Acceptance::refine`] than the last.
const ATTEMPTS: [(Loops, Join, usize); 4] = [
    (Loops::WithoutFaults, Join::Hull, 2),
    (Loops::WithoutFaults, Join::Union, 3),
    (Loops::WithoutWaits, Join::Union, 3),
    (Loops::None, Join::Union, 8),
];

/// How many reachable zones are tried as the start of the cycle in one attempt.
const MAX_ENTRIES: usize = 64;

/// `reachable` is a complete search.
pub(super) fn decide(
    automaton: &mut Automaton,
    property: CheckId,
    reachable: &Reach,
    facts: &Facts,
) -> Answer<Counterexample> {
    attempt(automaton, property, reachable, facts, &ATTEMPTS)
}

/// Makes the first attempt on an incomplete search. [`Answer::Impossible`] only means that it has no candidate so far.
pub(super) fn probe(
    automaton: &mut Automaton,
    property: CheckId,
    explored: &Reach,
    facts: &Facts,
) -> Answer<Counterexample> {
    attempt(automaton, property, explored, facts, &ATTEMPTS[..1])
}

fn attempt(
    automaton: &mut Automaton,
    property: CheckId,
    reachable: &Reach,
    facts: &Facts,
    attempts: &[(Loops, Join, usize)],
) -> Answer<Counterexample> {
    let conditions = match automaton.renames_clients() {
        true => Condition::symmetric(&automaton.product, property),
        false => Some(Condition::exact(&automaton.product, property)),
    };
    let Some(conditions) = conditions else {
        return Answer::Undecided;
    };
    let mut candidates = Vec::new();
    for condition in &conditions {
        let acceptance = Acceptance { condition, facts };
        candidates.extend(
            acceptance
                .components(automaton, reachable)
                .into_iter()
                .map(|it| (acceptance, it)),
        );
    }
    // The loop of a leader can have a thousand steps between renewals, which only the accelerated attempts handle quickly.
    // A cycle of a reduced automaton is no cycle of the program.
    let only_proves = automaton.program().annotations().may_lack_marks || automaton.is_reduced();
    let attempts = attempts
        .iter()
        .copied()
        .filter(|it| !only_proves || it.0 == Loops::WithoutFaults);
    for (number, (loops, join, rounds)) in attempts.enumerate() {
        for (acceptance, part) in std::mem::take(&mut candidates) {
            let parts = acceptance.refine(
                automaton,
                part,
                reachable,
                &Abstraction::new(loops),
                join,
                rounds,
            );
            candidates.extend(parts.into_iter().map(|it| (acceptance, it)));
        }
        if candidates.is_empty() {
            return Answer::Impossible;
        }
        // The exact conditions cost less than the next attempt.
        if automaton.renames_clients() {
            return Answer::Undecided;
        }
        if only_proves {
            // The next attempt would cost more than the lasso that the full automaton probably has.
            if automaton.symmetry.is_none() && automaton.is_reduced() {
                return match refine_by_clocks(automaton, candidates, reachable).is_empty() {
                    true => Answer::Impossible,
                    false => Answer::Undecided,
                };
            }
            continue;
        }
        match find_lasso(automaton, &candidates, reachable, loops) {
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
    mut candidates: Vec<(Acceptance<'a>, Component)>,
    reachable: &Reach,
) -> Vec<(Acceptance<'a>, Component)> {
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

fn find_lasso(
    automaton: &mut Automaton,
    candidates: &[(Acceptance<'_>, Component)],
    reachable: &Reach,
    loops: Loops,
) -> Answer<Counterexample> {
    let mut by_location: HashMap<LocationId, Vec<_>> = HashMap::new();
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
    let searches: [(_, _, _, cycles::Search); 3] = [
        (loops, cheapest, BUDGET, cycles::shortest),
        (
            loops.min(Loops::WithoutWaits),
            cheapest,
            BUDGET,
            cycles::on_long_run,
        ),
        (widest, Order::Greedy, usize::MAX, cycles::shortest),
    ];
    for (stem_loops, order, budget, close) in searches {
        let mut search = Guided::new(automaton, Abstraction::new(stem_loops), &distances, order);
        let (mut tried, mut fewest) = (0, None);
        while tried < MAX_ENTRIES
            && let Some(entry) = search.next(automaton, budget)
        {
            let is_cheapest =
                order != Order::Greedy && entry.faults == *fewest.get_or_insert(entry.faults);
            for (acceptance, part) in &by_location[&entry.location] {
                tried += 1;
                if let Some(lasso) = close(automaton, &entry, *acceptance, part, stem_loops) {
                    return Answer::Found(lasso, is_cheapest);
                }
            }
        }
        if tried == 0 && search.is_complete() {
            return Answer::Impossible;
        }
    }
    Answer::Undecided
}

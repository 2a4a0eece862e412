//! Decides a liveness property: proved if no candidate component is left, violated if one yields a concrete lasso.

use std::collections::{HashMap, VecDeque};

use fencepost_semantics::property::Property;

use super::acceleration::Loops;
use super::automaton::{Automaton, LocationId};
use super::components::{Acceptance, Component, Facts};
use super::dbm::Zone;
use super::guided::{Arrival, Distances, Guided, Order};
use super::paths::Paths;
use super::reach::{Join, Reach};
use super::safety::BUDGET;
use super::successor::Abstraction;
use super::{Answer, witness};
use crate::Counterexample;

/// The attempts, each with more precise arguments for [`Acceptance::refine`] than the last.
const ATTEMPTS: [(Loops, Join, usize); 4] = [
    (Loops::WithoutFaults, Join::Hull, 2),
    (Loops::WithoutFaults, Join::Union, 3),
    (Loops::WithoutWaits, Join::Union, 3),
    (Loops::None, Join::Union, 8),
];

/// How many reachable zones are tried as the start of the cycle in one attempt.
const MAX_ENTRIES: usize = 64;

/// How many cycles are tried from each.
const MAX_CYCLES: usize = 4;

/// The search for cycles from one zone gives up after this many zones.
const MAX_ZONES: usize = 20_000;

/// `reachable` is a complete search.
pub(super) fn decide(
    automaton: &mut Automaton,
    property: Property,
    reachable: &Reach,
    facts: &Facts,
) -> Answer<Counterexample> {
    let conditions = automaton.product.loops();
    let mut candidates = Vec::new();
    for condition in conditions.iter().filter(|it| it.property == property) {
        let acceptance = Acceptance { condition, facts };
        candidates.extend(
            acceptance
                .components(automaton, reachable)
                .into_iter()
                .map(|it| (acceptance, it)),
        );
    }
    // The loop of a leader can have a thousand steps between renewals, which only the accelerated attempts handle quickly.
    let only_proves = automaton.program().annotations().may_lack_marks;
    let attempts = ATTEMPTS
        .into_iter()
        .filter(|it| !only_proves || it.0 == Loops::WithoutFaults);
    for (loops, join, rounds) in attempts {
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
        if only_proves {
            continue;
        }
        match find_lasso(automaton, &candidates, reachable, loops) {
            Answer::Undecided => {}
            answer => return answer,
        }
    }
    Answer::Undecided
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
            min = min.min(candidate.0.facts[at].faults);
        }
    }
    let distances = Distances::to(
        automaton,
        reachable,
        &Vec::from_iter(by_location.keys().copied()),
    );
    // Faults may repeat on the way to the cycle.
    let widest = if loops == Loops::WithoutFaults {
        Loops::All
    } else {
        loops
    };
    for (stem_loops, order, budget) in [
        (loops, Order::Cheapest { min, max: u32::MAX }, BUDGET),
        (widest, Order::Greedy, usize::MAX),
    ] {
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

/// Searches breadth first for a way back to the entry's location that meets the condition and ends all its timers.
fn close(
    automaton: &mut Automaton,
    entry: &Arrival,
    acceptance: Acceptance<'_>,
    part: &Component,
    loops: Loops,
) -> Option<Counterexample> {
    let abstraction = Abstraction::new(loops.min(Loops::WithoutFaults));
    let mut paths = Paths::default();
    let timers: Vec<usize> = (0..entry.zone.clocks()).collect();
    let start = (
        entry.location,
        acceptance.unmet(automaton, entry.location, 0),
        timers,
    );
    let mut waiting = VecDeque::from([(paths.add(None), start, entry.zone.clone())]);
    let mut stored: HashMap<_, Vec<Zone>> = HashMap::new();
    let mut tried = 0;
    while tried < MAX_CYCLES && paths.len() < MAX_ZONES {
        let (node, (at, unmet, timers), zone) = waiting.pop_front()?;
        if at == entry.location && unmet == 0 && timers.is_empty() {
            tried += 1;
            let accepts = |automaton: &Automaton, cycle: &[_]| acceptance.accepts(automaton, cycle);
            if let Some(lasso) =
                witness::lasso(automaton, &entry.path, &paths.to(node), loops, &accepts)
            {
                return Some(lasso);
            }
        }
        for (id, zone) in abstraction.successors(automaton, at, &zone, &|it, _| part.has_edge(it)) {
            let edge = &automaton.edges[id];
            let timers: Vec<usize> = timers.iter().filter_map(|it| edge.carry(*it)).collect();
            let key = (
                edge.to,
                unmet & acceptance.unmet(automaton, edge.to, edge.marks),
                timers,
            );
            let (known, windows) = (
                stored.entry(key.clone()).or_default(),
                abstraction.windows(automaton, edge.to),
            );
            if !known.iter().any(|it| it.subsumes(&zone, &windows)) {
                known.push(zone.clone());
                waiting.push_back((paths.add(Some((node, id))), key, zone));
            }
        }
    }
    None
}

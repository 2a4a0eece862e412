//! Decides a liveness property: proved if no candidate component is left, violated if one yields a concrete lasso.

use std::collections::{HashMap, VecDeque};

use fencepost_semantics::property::Property;

use super::automaton::{Automaton, LocationId};
use super::components::{Acceptance, Component, Facts};
use super::dbm::Zone;
use super::loops::Loops;
use super::reach::{Paths, Reach, Strategy, Visit};
use super::successor::Abstraction;
use super::{Answer, witness};
use crate::Counterexample;

/// The attempts, each more precise than the last: the accelerated loops, and the rounds of [`Acceptance::refine`].
const ATTEMPTS: [(Loops, usize); 4] = [
    (Loops::WithoutFaults, 1),
    (Loops::WithoutFaults, 3),
    (Loops::WithoutWaits, 3),
    (Loops::None, 8),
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
    for (loops, rounds) in ATTEMPTS {
        for (acceptance, part) in std::mem::take(&mut candidates) {
            let parts =
                acceptance.refine(automaton, part, reachable, &Abstraction::new(loops), rounds);
            candidates.extend(parts.into_iter().map(|it| (acceptance, it)));
        }
        if candidates.is_empty() {
            return Answer::Impossible;
        }
        match find_lasso(automaton, &candidates, loops) {
            Answer::Undecided => {}
            answer => return answer,
        }
    }
    Answer::Undecided
}

fn find_lasso(
    automaton: &mut Automaton,
    candidates: &[(Acceptance<'_>, Component)],
    loops: Loops,
) -> Answer<Counterexample> {
    let mut by_location: HashMap<LocationId, Vec<_>> = HashMap::new();
    for candidate in candidates {
        for at in &candidate.1.locations {
            by_location.entry(*at).or_default().push(candidate);
        }
    }
    let mut reach = Reach::new(automaton, Abstraction::new(loops), Strategy::Cheapest);
    let mut tried = 0;
    while tried < MAX_ENTRIES
        && let Some(entry) = reach.next(automaton, &|_| true)
    {
        for (acceptance, part) in by_location.get(&entry.location).into_iter().flatten() {
            tried += 1;
            if let Some(lasso) = close(automaton, &reach, &entry, *acceptance, part, loops) {
                return Answer::Found(lasso);
            }
        }
    }
    if tried == 0 {
        Answer::Impossible
    } else {
        Answer::Undecided
    }
}

/// Searches breadth first for a way back to the entry's location that meets the condition and ends all its timers.
fn close(
    automaton: &mut Automaton,
    reach: &Reach,
    entry: &Visit,
    acceptance: Acceptance<'_>,
    part: &Component,
    loops: Loops,
) -> Option<Counterexample> {
    let (abstraction, stem) = (Abstraction::new(loops), reach.paths.to(entry.node));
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
            if let Some(lasso) = witness::lasso(automaton, &stem, &paths.to(node), loops, &accepts)
            {
                return Some(lasso);
            }
        }
        for (id, zone) in abstraction.successors(automaton, at, &zone, &|it| part.has_edge(it)) {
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

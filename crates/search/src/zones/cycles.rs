//! Searches a candidate component for a cycle that can repeat with fixed delays.

use std::collections::{HashMap, VecDeque};

use super::automaton::Automaton;
use super::components::{Acceptance, Component};
use super::concretise;
use super::dbm::Zone;
use super::edge::{EdgeId, LocationId};
use super::guided::Arrival;
use super::paths::Paths;
use super::successor::Abstraction;
use crate::Counterexample;
use crate::hints::Loops;

/// How many cycles are tried from one entry.
const MAX_CYCLES: usize = 4;

/// The search for short cycles gives up after this many zones.
const MAX_ZONES: usize = 20_000;

/// How many cycles of a long run are tried.
const MAX_SEGMENTS: usize = 32;

/// The search for a long run gives up after this many zones.
const MAX_RUN: usize = 2_000;

/// A search for a lasso whose stem leads through an entry of a component.
pub(super) type Search =
    fn(&mut Automaton, &Arrival, Acceptance<'_>, &Component, Loops) -> Option<Counterexample>;

/// Searches breadth first for a way back to the entry's location that meets the condition and ends all its timers.
pub(super) fn shortest(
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
                concretise::lasso(automaton, &entry.path, &paths.to(node), loops, &accepts)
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

/// Follows a run depth first, and tries the cycles on it.
///
/// The shortest cycle often has too few rounds of some periodic wait to repeat, as when a client polls three times
/// where four periods pass. A long run has the right number on average.
pub(super) fn on_long_run(
    automaton: &mut Automaton,
    entry: &Arrival,
    acceptance: Acceptance<'_>,
    part: &Component,
    loops: Loops,
) -> Option<Counterexample> {
    let abstraction = Abstraction::new(loops);
    let accepts = |automaton: &Automaton, cycle: &[_]| acceptance.accepts(automaton, cycle);
    let successors = |automaton: &mut Automaton, at, zone: &Zone| {
        abstraction.successors(automaton, at, zone, &|it, _| part.has_edge(it))
    };
    let mut path = entry.path.clone();
    let mut stack = vec![successors(automaton, entry.location, &entry.zone)];
    let mut stored: HashMap<LocationId, Vec<Zone>> = HashMap::new();
    let mut tried = Vec::new();
    for _ in 0..MAX_RUN {
        let Some((edge, zone)) = stack.last_mut()?.pop() else {
            stack.pop();
            path.pop();
            continue;
        };
        path.push(edge);
        let at = automaton.edges[edge].to;
        let start = (entry.path.len()..path.len()).rfind(|it| {
            automaton.edges[path[*it]].from == at
                && ends_all_timers(automaton, &path[*it..])
                && accepts(automaton, &path[*it..])
        });
        if let Some((stem, cycle)) = start.map(|it| path.split_at(it)) {
            // Rotations of a cycle repeat equally well.
            let mut edges = cycle.to_vec();
            edges.sort_unstable();
            if !tried.contains(&edges) {
                tried.push(edges);
                let lasso = concretise::lasso(automaton, stem, cycle, loops, &accepts);
                if lasso.is_some() || tried.len() == MAX_SEGMENTS {
                    return lasso;
                }
            }
        }
        let (known, windows) = (
            stored.entry(at).or_default(),
            abstraction.windows(automaton, at),
        );
        if known.iter().any(|it| it.subsumes(&zone, &windows)) {
            path.pop();
        } else {
            stack.push(successors(automaton, at, &zone));
            known.push(zone);
        }
    }
    None
}

fn ends_all_timers(automaton: &Automaton, cycle: &[EdgeId]) -> bool {
    let timers = automaton.timers(automaton.edges[cycle[0]].from).len();
    let carry = |timer, edge: &EdgeId| automaton.edges[*edge].carry(timer);
    (0..timers).all(|it| cycle.iter().try_fold(it, carry).is_none())
}

//! Searches a candidate component for a cycle that can repeat with fixed delays.
//!
//! A *lasso* is a counterexample to liveness: a path, the *stem*, followed by a cycle that repeats forever. A *component* is a
//! strongly connected part of the automaton, in which such a cycle may lie, and the *entry* is a path that leads into it. The
//! *acceptance* condition says what a cycle must contain to violate the property, and `unmet` is a bit set of the requirements that
//! are still missing. A *location* is a state of the model without the ages of its timers, and an *edge* is a step from one
//! location to the next. A *zone* is a set of possible ages of the timers.

use std::cell::Cell;
use std::collections::VecDeque;
use std::hash::BuildHasher;

use foldhash::fast::FixedState;

use super::abstraction::Abstraction;
use super::automaton::Automaton;
use super::components::{Acceptance, Component};
use super::dbm::Zone;
use super::edge::EdgeId;
use super::guided::Arrival;
use super::paths::{Paths, Visited};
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

/// A search for cycles of a component, from one of its reachable zones.
pub(super) struct Cycles<'a> {
    pub(super) entry: &'a Arrival,
    pub(super) acceptance: Acceptance<'a>,
    pub(super) part: &'a Component,
    pub(super) abstraction: Abstraction,
    /// Varies the order in which [`on_long_run`] follows edges, unless it is 0.
    pub(super) seed: u64,
    /// Makes a lasso of a stem and a cycle, if they have one.
    pub(super) build: &'a Build<'a>,
    /// How many more calls of `build` are allowed. These calls are the most expensive part of the search.
    pub(super) budget: &'a Cell<usize>,
    /// A cheap test of a stem and a cycle. A pair that fails the test uses none of the budget.
    pub(super) is_feasible: fn(&mut Automaton, &[EdgeId], &[EdgeId]) -> bool,
}

impl Cycles<'_> {
    fn lasso(
        &self,
        automaton: &mut Automaton,
        stem: &[EdgeId],
        cycle: &[EdgeId],
    ) -> Option<Counterexample> {
        if self.budget.get() == 0 || !(self.is_feasible)(automaton, stem, cycle) {
            return None;
        }
        self.budget.set(self.budget.get() - 1);
        (self.build)(automaton, stem, cycle)
    }
}

type Build<'a> = dyn Fn(&mut Automaton, &[EdgeId], &[EdgeId]) -> Option<Counterexample> + 'a;

/// One way to search. It adds the zones that it has used to its last argument.
pub(super) type Search = fn(&mut Automaton, &Cycles<'_>, &mut usize) -> Option<Counterexample>;

/// Searches breadth first for a way back to the entry's location that meets the condition and ends all its timers.
pub(super) fn shortest(
    automaton: &mut Automaton,
    cycles: &Cycles<'_>,
    zones: &mut usize,
) -> Option<Counterexample> {
    let (entry, acceptance, part) = (cycles.entry, cycles.acceptance, cycles.part);
    let abstraction = Abstraction::new(cycles.abstraction.loops.min(Loops::WithoutFaults));
    let mut paths = Paths::default();
    let timers: Vec<usize> = (0..entry.zone.clocks()).collect();
    // A node of this search is a location, the unmet requirements, and the timers of the entry that are still running.
    let start = (
        entry.location,
        acceptance.unmet(automaton, entry.location, 0),
        timers,
    );
    let mut waiting = VecDeque::from([(paths.add(None), start, entry.zone.clone())]);
    let mut visited = Visited::default();
    let mut tried = 0;
    while tried < MAX_CYCLES && paths.len() < MAX_ZONES {
        let (node, (at, unmet, timers), zone) = waiting.pop_front()?;
        if at == entry.location && unmet == 0 && timers.is_empty() {
            tried += 1;
            if let Some(lasso) = cycles.lasso(automaton, &entry.path, &paths.to(node)) {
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
            if visited.insert(key.clone(), &zone, &abstraction.windows(automaton, edge.to)) {
                *zones += 1;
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
    cycles: &Cycles<'_>,
    zones: &mut usize,
) -> Option<Counterexample> {
    let (entry, acceptance, part) = (cycles.entry, cycles.acceptance, cycles.part);
    let (abstraction, seed) = (&cycles.abstraction, cycles.seed);
    let successors = |automaton: &mut Automaton, at, zone: &Zone| {
        let mut all = abstraction.successors(automaton, at, zone, &|it, _| part.has_edge(it));
        if seed != 0 {
            all.sort_unstable_by_key(|it| FixedState::with_seed(seed).hash_one(it.0 as u64));
        }
        all
    };
    let mut path = entry.path.clone();
    let mut stack = vec![successors(automaton, entry.location, &entry.zone)];
    let mut visited = Visited::default();
    let mut tried = Vec::new();
    for _ in 0..MAX_RUN {
        let Some((edge, zone)) = stack.last_mut()?.pop() else {
            stack.pop();
            path.pop();
            continue;
        };
        path.push(edge);
        let at = automaton.edges[edge].to;
        // The component has only edges that the condition allows.
        let mut unmet = u128::MAX;
        let start = (entry.path.len()..path.len()).rfind(|it| {
            let edge = &automaton.edges[path[*it]];
            if unmet != 0 {
                unmet &= acceptance.unmet(automaton, edge.to, edge.marks);
            }
            edge.from == at && unmet == 0 && ends_all_timers(automaton, &path[*it..])
        });
        if let Some((stem, cycle)) = start.map(|it| path.split_at(it)) {
            // Rotations of a cycle repeat equally well.
            let mut edges = cycle.to_vec();
            edges.sort_unstable();
            if !tried.contains(&edges) {
                tried.push(edges);
                let lasso = cycles.lasso(automaton, stem, cycle);
                if lasso.is_some() || tried.len() == MAX_SEGMENTS {
                    return lasso;
                }
            }
        }
        if visited.insert(at, &zone, &abstraction.windows(automaton, at)) {
            stack.push(successors(automaton, at, &zone));
            *zones += 1;
        } else {
            path.pop();
        }
    }
    None
}

/// Whether every timer that runs at the start of a cycle ends during the cycle.
fn ends_all_timers(automaton: &Automaton, cycle: &[EdgeId]) -> bool {
    let timers = automaton.timers(automaton.edges[cycle[0]].from).len();
    let carry = |timer, edge: &EdgeId| automaton.edges[*edge].carry(timer);
    (0..timers).all(|it| cycle.iter().try_fold(it, carry).is_none())
}

//! The parts of the timed automaton in which a run that violates a liveness property could stay forever.
//!
//! A *location* is a state without the ages of its timers, and a *zone* is a set of such ages. A location has *facts* and an edge
//! has *marks*, which are bit sets of the things that liveness properties test. An *acceptance condition* describes the violating
//! runs. It allows only some locations and edges, and has *requirements* that the run must meet again and again.
//!
//! Every step here only removes locations and edges that a run without faults, in which time grows without bound, cannot pass
//! infinitely often. If nothing is left, the property holds. What is left is only a *candidate*, and may not contain such a run.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::ops::Index;

use fencepost_semantics::property::marks;
use foldhash::fast::FixedState;
use petgraph::graph::DiGraph;

use super::abstraction::Abstraction;
use super::automaton::Automaton;
use super::conditions::Condition;
use super::edge::{Edge, EdgeId, Effect, LocationId};
use super::reach::{Join, Reach};

/// What is known of each location, indexed by its id. A location that has not been reached has `None`.
#[derive(Default)]
pub(super) struct Facts(Vec<Option<Known>>);

impl Facts {
    /// The facts of all locations that a search has reached. Their lower bounds on the faults are left at 0.
    pub(super) fn of(automaton: &mut Automaton, reach: &Reach) -> Facts {
        let known = |at| reach.has_reached(at).then(Known::default);
        let mut facts = Facts((0..automaton.locations()).map(known).collect());
        facts.complete(automaton);
        facts
    }

    /// Computes the liveness facts of its locations.
    pub(super) fn complete(&mut self, automaton: &mut Automaton) {
        for (at, known) in self.0.iter_mut().enumerate() {
            crate::cancel::checkpoint();
            if let Some(known) = known {
                known.facts = automaton.facts(at);
            }
        }
    }

    pub(super) fn get(&self, at: LocationId) -> Option<&Known> {
        self.0.get(at)?.as_ref()
    }

    pub(super) fn insert(&mut self, at: LocationId, known: Known) {
        self.0.resize_with(self.0.len().max(at + 1), || None);
        self.0[at] = Some(known);
    }
}

impl Index<LocationId> for Facts {
    type Output = Known;

    fn index(&self, at: LocationId) -> &Known {
        self.get(at).expect("the location is reachable")
    }
}

#[derive(Default)]
pub(super) struct Known {
    /// The liveness facts of the location, one bit each.
    pub(super) facts: u64,
    /// A lower bound on the number of faults that it takes to reach the location.
    pub(super) faults: u32,
}

/// A subgraph of the automaton. Both lists are sorted.
#[derive(Default)]
pub(super) struct Component {
    pub(super) locations: Vec<LocationId>,
    pub(super) edges: Vec<EdgeId>,
}

/// An acceptance condition, applied to the automaton.
#[derive(Clone, Copy)]
pub(super) struct Acceptance<'a> {
    pub(super) condition: &'a Condition,
    pub(super) facts: &'a Facts,
}

impl Acceptance<'_> {
    fn allows_location(&self, at: LocationId) -> bool {
        self.facts
            .get(at)
            .is_some_and(|it| self.condition.allows(it.facts))
    }

    fn allows_effect(&self, effect: &Effect) -> bool {
        effect.faults == 0 && effect.marks & self.condition.rest.never == 0
    }

    fn allows_edge(&self, automaton: &Automaton, edge: EdgeId) -> bool {
        let edge = &automaton.edges[edge];
        self.allows_effect(edge) && self.allows_location(edge.from) && self.allows_location(edge.to)
    }

    /// The requirements that entering a location with these marks does not meet, one bit each.
    pub(super) fn unmet(&self, automaton: &Automaton, at: LocationId, marks: u32) -> u128 {
        // A location in which time may pass counts as a tick.
        let marks = marks
            | if automaton.may_wait(at) {
                marks::TICK
            } else {
                0
            };
        let required = self
            .condition
            .rest
            .each
            .iter()
            .map(|it| (*it, 0))
            .chain(self.condition.rest.fair.iter().copied());
        // Each requirement is a pair of marks and facts, and any one of those bits meets it.
        required.fold(0, |unmet, it| {
            unmet << 1 | u128::from(it.0 & marks == 0 && it.1 & self.facts[at].facts == 0)
        })
    }

    /// Whether a run that takes exactly these edges infinitely often is accepted, timing aside.
    pub(super) fn accepts(&self, automaton: &Automaton, edges: &[EdgeId]) -> bool {
        edges.iter().all(|it| self.allows_edge(automaton, *it))
            && edges
                .iter()
                .map(|it| &automaton.edges[*it])
                .fold(u128::MAX, |unmet, it| {
                    unmet & self.unmet(automaton, it.to, it.marks)
                })
                == 0
    }

    /// The candidate components among the edges that a complete search has taken.
    pub(super) fn components(&self, automaton: &Automaton, reachable: &Reach) -> Vec<Component> {
        automaton.reserve_for_graph();
        let allowed = Vec::from_iter((0..automaton.locations()).map(|it| self.allows_location(it)));
        let is_allowed =
            |edge: &Edge| allowed[edge.from] && allowed[edge.to] && self.allows_effect(edge);
        let whole = Component {
            locations: (0..allowed.len()).filter(|it| allowed[*it]).collect(),
            edges: (reachable.taken())
                .filter(|it| is_allowed(&automaton.edges[*it]))
                .collect(),
        };
        self.split(automaton, whole)
    }

    /// The strongly connected parts that meet the condition, and in which every timer can end.
    fn split(&self, automaton: &Automaton, whole: Component) -> Vec<Component> {
        let (mut open, mut found) = (vec![whole], Vec::new());
        while let Some(graph) = open.pop() {
            for mut part in graph.strongly_connected(automaton) {
                crate::cancel::checkpoint();
                // The first test covers a run that stays in one location without taking any edge.
                if self.unmet(automaton, part.locations[0], 0) == 0
                    || self.accepts(automaton, &part.edges)
                {
                    if part.remove_blocked(automaton) {
                        open.push(part);
                    } else {
                        found.push(part);
                    }
                }
            }
        }
        found
    }

    /// Removes edges whose timing does not let them recur, and splits the rest again.
    ///
    /// A *class* is the set of edges that end the same timer and have the same marks. An edge that recurs is taken after any number
    /// of other edges of its class, and `rounds` is the number that is tested.
    pub(super) fn refine(
        &self,
        automaton: &mut Automaton,
        mut part: Component,
        reachable: &Reach,
        abstraction: &Abstraction,
        join: Join,
        rounds: usize,
    ) -> Vec<Component> {
        let mut classes: BTreeMap<_, Vec<EdgeId>> = BTreeMap::new();
        for id in &part.edges {
            let edge = &automaton.edges[*id];
            let timer = edge
                .guard
                .map(|it| automaton.timers(edge.from)[it].site)
                .filter(|it| it.expires());
            if timer.is_some() || edge.marks != 0 {
                classes
                    .entry((timer.is_none(), timer, edge.marks))
                    .or_default()
                    .push(*id);
            }
        }
        for class in classes.values() {
            let mut after = part.search_after(automaton, class, reachable, abstraction, join);
            for _ in 1..rounds {
                after = part.search_after(automaton, class, &after, abstraction, join);
            }
            // A run either takes the class infinitely often and stays within `after`, or stops taking it.
            let mut without = Component {
                locations: part.locations.clone(),
                edges: part.edges.clone(),
            };
            without.edges.retain(|it| class.binary_search(it).is_err());
            let without = self.split(automaton, without);
            let kept: HashSet<EdgeId, FixedState> =
                without.into_iter().flat_map(|it| it.edges).collect();
            part.edges
                .retain(|it| after.has_taken(*it) || kept.contains(it));
        }
        self.split(automaton, part)
    }
}

/// A refinement can compare few zones for hours, so this many comparisons count as one zone against
/// the limit on states. The search for a fix has no other limit.
const COMPARISONS_PER_ZONE: u64 = 2_000;

impl Component {
    pub(super) fn has_edge(&self, edge: EdgeId) -> bool {
        self.edges.binary_search(&edge).is_ok()
    }

    /// Each edge between two of the component's locations, with the positions of its source and its target in `locations`.
    fn positioned_edges(&self, automaton: &Automaton) -> impl Iterator<Item = (EdgeId, u32, u32)> {
        let positions: HashMap<_, _, FixedState> =
            self.locations.iter().copied().zip(0..).collect();
        let ends = move |id: &EdgeId| {
            let edge = &automaton.edges[*id];
            Some((*id, *positions.get(&edge.from)?, *positions.get(&edge.to)?))
        };
        self.edges.iter().filter_map(ends)
    }

    /// Splits the graph into its strongly connected components. It leaves out a single location that has a timer and no edge to end
    /// that timer.
    fn strongly_connected(&self, automaton: &Automaton) -> Vec<Component> {
        let mut graph =
            DiGraph::<(), EdgeId>::with_capacity(self.locations.len(), self.edges.len());
        for _ in &self.locations {
            graph.add_node(());
        }
        let edges = self.positioned_edges(automaton);
        graph.extend_with_edges(edges.map(|(edge, from, to)| (from, to, edge)));
        let (mut parts, mut part_of) = (Vec::new(), vec![0; self.locations.len()]);
        for mut members in petgraph::algo::kosaraju_scc(&graph) {
            members.sort_unstable();
            members
                .iter()
                .for_each(|it| part_of[it.index()] = parts.len());
            let locations = members
                .iter()
                .map(|it| self.locations[it.index()])
                .collect();
            parts.push(Component {
                locations,
                edges: Vec::new(),
            });
        }
        for edge in graph.raw_edges() {
            let part = part_of[edge.source().index()];
            if part == part_of[edge.target().index()] {
                parts[part].edges.push(edge.weight);
            }
        }
        parts.retain(|it| !it.edges.is_empty() || automaton.timers(it.locations[0]).is_empty());
        parts
    }

    /// Removes the locations with a timer that no path in the component ends, because time cannot pass that timer's deadline. Returns
    /// whether any location was removed.
    fn remove_blocked(&mut self, automaton: &Automaton) -> bool {
        let counts = self.locations.iter().map(|it| automaton.timers(*it).len());
        let mut can_end = Vec::from_iter(counts.map(|it| vec![false; it]));
        let (mut incoming, mut waiting) = (vec![Vec::new(); can_end.len()], Vec::new());
        // First find the timers that an edge ends directly. `carry` gives a timer's position after the edge, if it still runs.
        for (edge, from, to) in self.positioned_edges(automaton) {
            let (edge, from) = (&automaton.edges[edge], from as usize);
            incoming[to as usize].push((from, &edge.origins));
            for (timer, ends) in can_end[from].iter_mut().enumerate() {
                if !*ends && edge.carry(timer).is_none() {
                    *ends = true;
                    waiting.push((from, timer));
                }
            }
        }
        // Then follow these timers backwards. `origins` has each timer's position in the edge's source plus 1, or 0 if it starts.
        while let Some((at, timer)) = waiting.pop() {
            for (from, origins) in &incoming[at] {
                if let Some(origin) = usize::from(origins[timer]).checked_sub(1)
                    && !std::mem::replace(&mut can_end[*from][origin], true)
                {
                    waiting.push((*from, origin));
                }
            }
        }
        let before = self.locations.len();
        let kept = self
            .locations
            .iter()
            .zip(can_end)
            .filter(|it| !it.1.contains(&false));
        self.locations = kept.map(|it| *it.0).collect();
        self.locations.len() < before
    }

    /// Everything that is reachable in the component after one of these edges, taken from a zone of `before`.
    fn search_after(
        &self,
        automaton: &mut Automaton,
        edges: &[EdgeId],
        before: &Reach,
        abstraction: &Abstraction,
        join: Join,
    ) -> Reach {
        let mut after = Reach::new(abstraction.clone(), join);
        for id in edges.iter().filter(|it| self.has_edge(**it)) {
            let (from, to, guard) = (
                automaton.edges[*id].from,
                automaton.edges[*id].to,
                automaton.edges[*id].guard,
            );
            for zone in before.zones_at(from) {
                if let Some(enabled) = abstraction.enable(automaton, from, guard, zone) {
                    let zone = abstraction.follow(automaton, *id, &enabled);
                    after.add(automaton, to, zone);
                }
            }
        }
        while after.next(automaton, &|it, _| self.has_edge(it)).is_some() {
            automaton.refinement_cost += std::mem::take(&mut after.comparisons);
            let zones = automaton.refinement_cost / COMPARISONS_PER_ZONE;
            crate::cancel::charge(zones.try_into().unwrap_or(usize::MAX));
        }
        after
    }
}

//! A search for paths to a set of locations. It is an A* search over zones, guided by distances in the automaton.
//!
//! A *location* is a state of the model without the ages of its timers, and an *edge* is a step from one location to the next. A
//! *zone* is a set of possible ages of the timers. A zone *subsumes* another zone if it allows all the behaviour of the other zone,
//! which then need not be explored. The distances ignore the timers, so they are lower bounds on the real cost.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap, HashMap};

use super::abstraction::Abstraction;
use super::automaton::{Automaton, INITIAL};
use super::dbm::{Zone, subsumption};
use super::edge::{EdgeId, LocationId};
use super::paths::{Link, Paths};
use crate::Progress;

/// The cost of a path: its number of faults (`.0`), and then its number of edges (`.1`).
type Cost = (u32, usize);

/// In the [`Order::Greedy`] order, a fault counts as this many edges.
const FAULT_WEIGHT: usize = 4;

/// For each location that can reach a goal, lower bounds on the number of faults and on the number of edges that reaching a goal
/// takes.
pub(super) struct Distances(Vec<Option<Cost>>);

impl Distances {
    /// Computes the distances to the goals, using only the given edges.
    pub(super) fn to(
        automaton: &Automaton,
        edges: impl Iterator<Item = EdgeId>,
        goals: &[LocationId],
    ) -> Distances {
        automaton.reserve_for_graph();
        let mut incoming = vec![Vec::new(); automaton.locations()];
        for edge in edges.map(|it| &automaton.edges[it]) {
            incoming[edge.to].push((edge.from, edge.faults));
        }
        let shortest = |weight: fn(u32) -> u32| {
            let mut distances = vec![None; incoming.len()];
            let mut waiting: BinaryHeap<_> = goals.iter().map(|it| (Reverse(0), *it)).collect();
            while let Some((Reverse(distance), at)) = waiting.pop() {
                crate::cancel::checkpoint();
                if distances[at].is_none() {
                    distances[at] = Some(distance);
                    let open = incoming[at].iter().filter(|it| distances[it.0].is_none());
                    waiting.extend(
                        open.map(|(from, faults)| (Reverse(distance + weight(*faults)), *from)),
                    );
                }
            }
            distances
        };
        let both = shortest(|faults| faults).into_iter().zip(shortest(|_| 1));
        Distances(
            both.map(|(faults, edges)| Some((faults?, edges? as usize)))
                .collect(),
        )
    }

    /// The lower bound on the faults from the initial location.
    pub(super) fn fewest_faults(&self) -> Option<u32> {
        Some(self.0[INITIAL]?.0)
    }

    pub(super) fn is_finite(&self, at: LocationId) -> bool {
        self.0.get(at).is_some_and(Option::is_some)
    }
}

/// Which paths come first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Order {
    /// The paths with the fewest faults, and then with the fewest edges. No path has fewer faults than `min`, and paths with
    /// more than `max` faults are left out.
    Cheapest { min: u32, max: u32 },
    /// The paths that get close to a goal quickly.
    Greedy,
}

/// A path to a goal.
pub(super) struct Arrival {
    pub(super) path: Vec<EdgeId>,
    pub(super) faults: u32,
    pub(super) location: LocationId,
    pub(super) zone: Zone,
}

pub(super) struct Guided<'a> {
    abstraction: Abstraction,
    distances: &'a Distances,
    order: Order,
    paths: Paths,
    /// The node, cost and zone of each path that no other subsumes.
    stored: HashMap<LocationId, Vec<(usize, Cost, Zone)>, foldhash::fast::FixedState>,
    /// The paths to continue, ordered by estimated total cost, then by the distance left, and then by node.
    waiting: BTreeMap<(Cost, usize, usize), LocationId>,
}

impl<'a> Guided<'a> {
    pub(super) fn new(
        automaton: &mut Automaton,
        abstraction: Abstraction,
        distances: &'a Distances,
        order: Order,
    ) -> Self {
        let zone = abstraction.initial(automaton, 0);
        let mut search = Guided {
            abstraction,
            distances,
            order,
            paths: Paths::default(),
            stored: HashMap::default(),
            waiting: BTreeMap::new(),
        };
        search.add(automaton, None, INITIAL, (0, 0), zone);
        search
    }

    /// Whether every path has been followed.
    pub(super) fn is_complete(&self) -> bool {
        self.waiting.is_empty()
    }

    fn add(&mut self, automaton: &Automaton, link: Link, at: LocationId, cost: Cost, zone: Zone) {
        let Some(left) = self.distances.0.get(at).copied().flatten() else {
            return;
        };
        let estimate = match self.order {
            Order::Cheapest { max, .. } if cost.0 + left.0 > max => return,
            Order::Cheapest { min, .. } => (min.max(cost.0 + left.0), cost.1 + left.1),
            Order::Greedy => (0, FAULT_WEIGHT * cost.0 as usize + cost.1 + 2 * left.1),
        };
        let is_greedy = self.order == Order::Greedy;
        let (stored, windows) = (
            self.stored.entry(at).or_default(),
            self.abstraction.windows(automaton, at),
        );
        let mut subsumes = subsumption(&windows);
        if stored
            .iter()
            .rev()
            .any(|it| (is_greedy || it.1.0 <= cost.0) && subsumes(&it.2, &zone))
        {
            return;
        }
        stored.retain(|it| !((is_greedy || cost <= it.1) && subsumes(&zone, &it.2)));
        let node = self.paths.add(link);
        stored.push((node, cost, zone));
        self.waiting.insert((estimate, left.1, node), at);
    }

    /// The next path to a goal. `None` if there is none, or once the search has more than `budget` zones.
    pub(super) fn next(&mut self, automaton: &mut Automaton, budget: usize) -> Option<Arrival> {
        while self.paths.len() <= budget {
            let ((_, left, node), location) = self.waiting.pop_first()?;
            let Some((_, cost, zone)) = self.stored[&location]
                .iter()
                .rfind(|it| it.0 == node)
                .cloned()
            else {
                continue;
            };
            let progress = Progress {
                states: self.paths.len(),
                depth: cost.1,
                waiting: self.waiting.len(),
            };
            crate::cancel::report(progress, false);
            for (id, zone) in self
                .abstraction
                .successors(automaton, location, &zone, &|_, edge| {
                    self.distances.is_finite(edge.to)
                })
            {
                let edge = &automaton.edges[id];
                self.add(
                    automaton,
                    Some((node, id)),
                    edge.to,
                    (cost.0 + edge.faults, cost.1 + 1),
                    zone,
                );
            }
            if left == 0 {
                return Some(Arrival {
                    path: self.paths.to(node),
                    faults: cost.0,
                    location,
                    zone,
                });
            }
        }
        None
    }
}

//! Forward reachability over zones, with subsumption.

use std::collections::{BTreeMap, HashMap, VecDeque};

use super::automaton::{Automaton, EdgeId, INITIAL, LocationId};
use super::dbm::Zone;
use super::successor::Abstraction;

/// Zones between two checks of the memory limit.
const MEMORY_INTERVAL: usize = 2048;

/// What a search is optimised for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Strategy {
    /// One zone per location, the convex hull of all. This over-approximates, and its paths mean nothing.
    Hull,
    /// Few zones: one that subsumes another is explored first.
    Largest,
    /// Paths with the fewest faults, breadth first.
    Cheapest,
}

/// The paths of a search, as a tree. Nodes are numbered in order of insertion.
#[derive(Default)]
pub(super) struct Paths(Vec<Link>);

/// A node's parent and the edge from it; `None` for a root.
pub(super) type Link = Option<(usize, EdgeId)>;

impl Paths {
    pub(super) fn add(&mut self, link: Link) -> usize {
        self.0.push(link);
        self.0.len() - 1
    }

    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    /// The links from a root to a node.
    pub(super) fn links(&self, node: usize) -> Vec<(usize, EdgeId)> {
        let mut links: Vec<_> = std::iter::successors(self.0[node], |it| self.0[it.0]).collect();
        links.reverse();
        links
    }

    pub(super) fn to(&self, node: usize) -> Vec<EdgeId> {
        self.links(node).into_iter().map(|it| it.1).collect()
    }
}

/// A zone that the search has reached.
#[derive(Clone)]
pub(super) struct Visit {
    pub(super) node: usize,
    pub(super) location: LocationId,
    pub(super) zone: Zone,
    pub(super) depth: usize,
}

/// A search that is advanced zone by zone.
pub(super) struct Reach {
    abstraction: Abstraction,
    strategy: Strategy,
    pub(super) paths: Paths,
    /// The maximal zones of each location, with their nodes.
    stored: HashMap<LocationId, Vec<(usize, Zone)>, foldhash::fast::FixedState>,
    waiting: VecDeque<Visit>,
    /// The number of faults on the paths to the waiting zones, under [`Strategy::Cheapest`].
    pub(super) faults: u32,
    /// The successors that cost more, by faults and depth.
    deferred: BTreeMap<(u32, usize), Vec<(Link, LocationId, Zone)>>,
    taken: Vec<bool>,
    visited: usize,
    pub(super) zones: usize,
    pub(super) transitions: usize,
}

impl Reach {
    /// A search without a starting point.
    pub(super) fn empty(abstraction: Abstraction, strategy: Strategy) -> Reach {
        Reach {
            abstraction,
            strategy,
            paths: Paths::default(),
            stored: HashMap::default(),
            waiting: VecDeque::new(),
            faults: 0,
            deferred: BTreeMap::new(),
            taken: Vec::new(),
            visited: 0,
            zones: 0,
            transitions: 0,
        }
    }

    /// A search from the initial state.
    pub(super) fn new(
        automaton: &mut Automaton,
        abstraction: Abstraction,
        strategy: Strategy,
    ) -> Reach {
        let zone = abstraction.initial(automaton, 0);
        let mut reach = Reach::empty(abstraction, strategy);
        reach.add(automaton, None, INITIAL, zone, 0);
        reach
    }

    pub(super) fn zones_at(&self, location: LocationId) -> impl Iterator<Item = &Zone> {
        self.stored
            .get(&location)
            .into_iter()
            .flatten()
            .map(|it| &it.1)
    }

    pub(super) fn has_taken(&self, edge: EdgeId) -> bool {
        self.taken.get(edge) == Some(&true)
    }

    /// Adds a zone, unless a known one subsumes it.
    pub(super) fn add(
        &mut self,
        automaton: &Automaton,
        link: Link,
        location: LocationId,
        mut zone: Zone,
        depth: usize,
    ) {
        let windows = self.abstraction.windows(automaton, location);
        let stored = self
            .stored
            .entry(location)
            .or_insert_with(|| Vec::with_capacity(1));
        if stored.iter().rev().any(|it| it.1.subsumes(&zone, &windows)) {
            return;
        }
        if self.strategy == Strategy::Hull {
            stored.iter().for_each(|it| zone.join(&it.1));
        }
        let before = stored.len();
        stored.retain(|it| !zone.subsumes(&it.1, &windows));
        let removed = before - stored.len();
        self.zones = self.zones + 1 - removed;
        let node = self.paths.add(link);
        stored.push((node, zone.clone()));
        let visit = Visit {
            node,
            location,
            zone,
            depth,
        };
        match self.strategy == Strategy::Largest && removed > 0 {
            true => self.waiting.push_front(visit),
            false => self.waiting.push_back(visit),
        }
    }

    fn pop(&mut self, automaton: &Automaton) -> Option<Visit> {
        loop {
            // Deferred zones join the queue when the breadth-first search gets to their depth.
            if let Some(first) = self.deferred.first_entry()
                && self
                    .waiting
                    .front()
                    .is_none_or(|it| *first.key() <= (self.faults, it.depth))
            {
                let ((faults, depth), zones) = first.remove_entry();
                self.faults = faults;
                for (link, location, zone) in zones {
                    self.add(automaton, link, location, zone, depth);
                }
                continue;
            }
            let visit = self.waiting.pop_front()?;
            if self.strategy == Strategy::Cheapest
                || self.stored[&visit.location]
                    .iter()
                    .any(|it| it.0 == visit.node)
            {
                return Some(visit);
            }
        }
    }

    /// Explores the next zone, along the edges that `allows` accepts.
    pub(super) fn next(
        &mut self,
        automaton: &mut Automaton,
        allows: &dyn Fn(EdgeId) -> bool,
    ) -> Option<Visit> {
        let visit = self.pop(automaton)?;
        crate::cancel::report(
            crate::Progress {
                states: self.zones,
                depth: visit.depth,
                waiting: self.waiting.len(),
            },
            self.visited.is_multiple_of(MEMORY_INTERVAL) && self.visited > 0,
        );
        self.visited += 1;
        let successors =
            self.abstraction
                .successors(automaton, visit.location, &visit.zone, allows);
        self.taken.resize(automaton.edges.len(), false);
        for (id, zone) in successors {
            self.taken[id] = true;
            self.transitions += 1;
            let (edge, link, depth) = (
                &automaton.edges[id],
                Some((visit.node, id)),
                visit.depth + 1,
            );
            if self.strategy == Strategy::Cheapest && edge.faults > 0 {
                self.deferred
                    .entry((self.faults + edge.faults, depth))
                    .or_default()
                    .push((link, edge.to, zone));
            } else {
                self.add(automaton, link, edge.to, zone, depth);
            }
        }
        Some(visit)
    }
}

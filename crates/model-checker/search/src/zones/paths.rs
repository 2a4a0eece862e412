//! What a search for a path keeps: the tree of its paths, and the zones that it has visited.
//!
//! A model with real durations is searched as a *timed automaton*. Its nodes are *locations*, which
//! are states without the ages of their timers, and its *edges* are the steps between them. A
//! *zone* is a set of possible ages of the timers. A zone *subsumes* another zone if it allows
//! everything that the other zone allows, so that the other zone does not have to be searched. A
//! timer's *window* is the range of ages at which it can end.

use std::collections::HashMap;
use std::hash::Hash;

use super::dbm::{Window, Zone, subsumption};
use super::edge::EdgeId;

/// For each key, the zones that no other zone subsumes. A key has a location, and anything else by
/// which the search distinguishes its nodes.
#[derive(Default)]
pub(super) struct Visited<Key>(HashMap<Key, Vec<Zone>, foldhash::fast::FixedState>);

impl<Key: Eq + Hash> Visited<Key> {
    /// Adds a zone, unless a known zone subsumes it. Returns whether the zone was added.
    pub(super) fn insert(&mut self, key: Key, zone: &Zone, windows: &[Window]) -> bool {
        let (known, mut subsumes) = (self.0.entry(key).or_default(), subsumption(windows));
        let is_new = !known.iter().rev().any(|it| subsumes(it, zone));
        if is_new {
            known.retain(|it| !subsumes(zone, it));
            known.push(zone.clone());
        }
        is_new
    }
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

    /// The edges from a root to a node.
    pub(super) fn to(&self, node: usize) -> Vec<EdgeId> {
        self.links(node).into_iter().map(|it| it.1).collect()
    }
}

//! Detection of stopped time.
//!
//! A *trap* is a strongly connected set of states that no fault-free transition leaves, with no tick, no
//! model error and no transition removed by a bound. In a finite space, every state from which time can never
//! pass leads into one. Engines test states as they expand them and report the cheapest state of any trap.
//!
//! A *tick* is the transition that advances time. An `action` never keeps a tick from happening, so a cycle of actions alone is not
//! an error. It is not a liveness violation either, because a fair loop lets time pass (`action-repeats-at-once`). Nothing forces
//! an action to happen (`action-never-happens`), except where it is the only exit from a zero-time cycle of handlers or operations.

use std::collections::HashSet;
use std::hash::Hash;
use std::sync::{Mutex, PoisonError};

use indexmap::IndexSet;
use petgraph::algo::kosaraju_scc;
use petgraph::graph::DiGraph;

use super::cancel;

/// The error message, without a source place.
pub const MESSAGE: &str = "this repeats forever within one tick, so no time can pass";

/// Searches of fewer states are cheaper to repeat than to cache.
const MIN_CACHED: usize = 8;
/// The cache is emptied when it exceeds this size.
const MAX_CACHED: usize = 1 << 16;

/// Tests states for membership in a trap.
#[derive(Debug)]
pub struct Traps<S> {
    /// The states that are known not to be in a trap. Without this cache, a long chain of steps that take no time would need
    /// quadratic time.
    outside: Mutex<HashSet<S>>,
}

impl<S> Default for Traps<S> {
    fn default() -> Self {
        Traps {
            outside: Mutex::default(),
        }
    }
}

impl<S: Clone + Eq + Hash> Traps<S> {
    /// The trap that contains `start`, if any. `successors` returns the fault-free successors of a state, or
    /// `None` if that state cannot be in a trap.
    pub fn find(
        &self,
        start: &S,
        mut successors: impl FnMut(&S) -> Option<Vec<S>>,
    ) -> Option<IndexSet<S>> {
        let mut outside = self.outside.lock().unwrap_or_else(PoisonError::into_inner);
        let mut states = IndexSet::from([start.clone()]);
        let mut parents = vec![None];
        let mut edges = Vec::new();
        let mut stack = vec![0];
        // The loop explores everything that `start` can reach. Unless that is a trap, it ends with states that cannot be in a trap.
        let cleared: Vec<usize> = loop {
            let Some(from) = stack.pop() else {
                match transient(states.len(), &edges) {
                    none if none.is_empty() => return Some(states),
                    some => break some,
                }
            };
            let state = Some(&states[from]).filter(|state| !outside.contains(*state));
            let Some(next) = state.and_then(&mut successors).filter(|it| !it.is_empty()) else {
                break std::iter::successors(Some(from), |at| parents[*at]).collect();
            };
            for state in next {
                cancel::checkpoint_growing(edges.len(), size_of::<S>());
                let (to, is_new) = states.insert_full(state);
                edges.push((from, to));
                if is_new {
                    parents.push(Some(from));
                    stack.push(to);
                }
            }
        };
        if states.len() >= MIN_CACHED {
            if outside.len() > MAX_CACHED {
                outside.clear();
            }
            outside.extend(cleared.into_iter().map(|at| states[at].clone()));
        }
        None
    }
}

/// Returns the number of each vertex's strongly connected component. The graph has at least `vertices` vertices.
pub fn components(vertices: usize, edges: impl Iterator<Item = (usize, usize)>) -> Vec<usize> {
    let mut graph = DiGraph::<(), (), usize>::from_edges(edges);
    while graph.node_count() < vertices {
        graph.add_node(());
    }
    let mut numbers = vec![0; graph.node_count()];
    for (number, members) in kosaraju_scc(&graph).into_iter().enumerate() {
        members.iter().for_each(|it| numbers[it.index()] = number);
    }
    numbers
}

/// The vertices of all strongly connected components that some edge leaves.
fn transient(vertices: usize, edges: &[(usize, usize)]) -> Vec<usize> {
    let component = components(vertices, edges.iter().copied());
    let mut is_left = vec![false; vertices];
    for (from, to) in edges {
        is_left[component[*from]] |= component[*from] != component[*to];
    }
    (0..vertices).filter(|at| is_left[component[*at]]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_path_into_a_trap_is_searched_once() {
        let traps = Traps::default();
        let mut expanded = 0;
        let mut next = |state: &u32| {
            expanded += 1;
            Some(vec![if *state == 101 { 100 } else { state + 1 }])
        };
        let trapped = (0..102).filter(|state| traps.find(state, &mut next).is_some());
        assert!(trapped.eq([100, 101]));
        assert_eq!(expanded, 102 + 2 + 2);
    }
}

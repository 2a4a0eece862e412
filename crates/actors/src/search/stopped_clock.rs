//! Detects actors that answer each other forever without any delay. Time would then stop, and no lease would ever expire.
//!
//! A *world* is a state of the system without its clock values, and its *key* is its hash. A message is *due* if it must be
//! delivered before time can pass. Only a message without delay is due as soon as it is sent. So time can always pass, unless taking
//! the first possible delivery in each world leads round a cycle.
//!
//! A search with partial-order reduction skips worlds, so it cannot follow their first deliveries. It only rules out a cycle of
//! deliveries in any order, and otherwise leaves the question to the full search.

use std::collections::HashMap;
use std::iter;
use std::time::Duration;

use foldhash::fast::FixedState;

use crate::limit::Limit::AtMost;
use crate::semantics::enabled::enabled;
use crate::semantics::step::{Input, Move, Step};
use crate::semantics::transition::Machine;
use crate::semantics::world::World;

/// Beyond a boundary, this many deliveries in one instant count as endless.
const MAX_DELIVERIES: usize = 200;

/// Whether the step takes a message from a network without delay, and uses no fault.
pub(super) fn is_instant_delivery(machine: &Machine, step: &Step) -> bool {
    machine.settings.delay == AtMost(Duration::ZERO)
        && !step.moves().iter().any(Move::is_hold)
        && matches!(
            step.moves(),
            [
                Move {
                    input: Input::Receive(_) | Input::Lose(_),
                    fault: None,
                    crash: None,
                    ..
                },
                ..
            ]
        )
}

/// Whether deliveries go on endlessly from a world outside the *boundary*, the user's limit on the searched states. A loop that
/// increments a counter never closes a cycle, and leaves the boundary instead.
pub(super) fn keeps_delivering(machine: &Machine, outside: &World) -> bool {
    let next = |world: &World| {
        let steps = enabled(machine, world);
        let first = steps
            .iter()
            .find(|step| is_instant_delivery(machine, step))?;
        Some(machine.next(world, first))
    };
    machine.settings.delay == AtMost(Duration::ZERO)
        && iter::successors(Some(outside.clone()), next)
            .nth(MAX_DELIVERIES)
            .is_some()
}

#[derive(Default)]
pub(super) struct FirstDeliveries {
    /// Maps the key of a world to a pair: the key of the world after its first delivery, and the number of one of its own states.
    edges: HashMap<u64, (u64, usize), FixedState>,
}

impl FirstDeliveries {
    pub(super) fn add(&mut self, from: u64, to: u64, state: usize) {
        self.edges.entry(from).or_insert((to, state));
    }

    /// Returns the lowest number of a state on any cycle.
    pub(super) fn find_cycle(mut self) -> Option<usize> {
        let starts = Vec::from_iter(self.edges.keys().copied());
        let cycles = starts.into_iter().flat_map(|mut key| {
            let mut walk = Vec::new();
            while let Some((next, state)) = self.edges.remove(&key) {
                walk.push((key, state));
                key = next;
            }
            walk.into_iter()
                .skip_while(move |(visited, _)| *visited != key)
        });
        cycles.map(|(_, state)| state).min()
    }
}

/// Every delivery of a reduced search, as the keys of its two worlds.
#[derive(Default)]
pub(super) struct AllDeliveries {
    edges: Vec<Edge>,
}

#[derive(Clone, Copy, PartialEq)]
struct Edge {
    from: u64,
    to: u64,
}

impl AllDeliveries {
    pub(super) fn add(&mut self, from: u64, to: u64) {
        let edge = Edge { from, to };
        if self.edges.last() != Some(&edge) {
            self.edges.push(edge);
        }
    }

    /// Whether the deliveries form a cycle. Like a topological sort, this repeatedly removes the worlds to which no delivery leads.
    /// Any world that remains is on a cycle, or is reached from a cycle.
    pub(super) fn has_cycle(mut self) -> bool {
        self.edges.sort_unstable_by_key(|edge| edge.from);
        let mut incoming = HashMap::<u64, usize, FixedState>::default();
        for edge in &self.edges {
            *incoming.entry(edge.to).or_default() += 1;
        }
        let mut sources = Vec::from_iter(self.edges.iter().map(|edge| edge.from));
        sources.dedup();
        sources.retain(|world| !incoming.contains_key(world));
        while let Some(world) = sources.pop() {
            let later = &self.edges[self.edges.partition_point(|edge| edge.from < world)..];
            for edge in later.iter().take_while(|edge| edge.from == world) {
                let count = incoming.entry(edge.to).or_default();
                *count -= 1;
                if *count == 0 {
                    sources.push(edge.to);
                }
            }
        }
        incoming.values().any(|count| *count > 0)
    }
}

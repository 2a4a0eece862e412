//! Finds actors that answer each other for ever without delay, so that no lease would expire.
//!
//! Only a message without delay is due as soon as it exists. So time can always pass, unless the
//! first delivery of each world leads round a cycle.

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

/// A loop that counts its rounds leaves the boundary instead of closing a cycle. This follows it.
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
    /// From the key of a world to that of its successor, and the number of one of its states.
    edges: HashMap<u64, (u64, usize), FixedState>,
}

impl FirstDeliveries {
    pub(super) fn add(&mut self, from: u64, to: u64, state: usize) {
        self.edges.entry(from).or_insert((to, state));
    }

    /// The earliest state on any cycle.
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

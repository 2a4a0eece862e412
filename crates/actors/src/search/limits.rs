//! Stops a search at its limits, and says what has grown.

use std::collections::HashSet;
use std::time::Instant;

use foldhash::fast::FixedState;

use crate::limit::Limit::AtMost;
use crate::plan::Plan;
use crate::semantics::settings::Settings;
use crate::semantics::value::Value;
use crate::semantics::world::World;

/// Asking the system costs as much as several states.
const STATES_PER_MEMORY_CHECK: usize = 256;

/// The limit that forbids a further state, and the name of its setting.
pub(super) fn reached(plan: &Plan, began: Instant, states: usize) -> Option<(String, &str)> {
    let exceeds = |megabytes: usize| {
        states.is_multiple_of(STATES_PER_MEMORY_CHECK)
            && memory_stats::memory_stats().is_some_and(|used| used.physical_mem >> 20 >= megabytes)
    };
    match (plan.max_states, plan.timeout, plan.max_memory) {
        (AtMost(max), _, _) if states >= max => Some((format!("{max} states"), "max_states")),
        (_, AtMost(max), _) if began.elapsed() >= max => Some((format!("{max:?}"), "timeout")),
        (_, _, AtMost(max)) if exceeds(max) => Some((format!("using {max} MB"), "max_memory")),
        _ => None,
    }
}

#[derive(Default)]
pub(super) struct Growth {
    actors: Vec<ActorGrowth>,
    most_messages: usize,
}

#[derive(Default)]
struct ActorGrowth {
    states: HashSet<u64, FixedState>,
    newest: Option<Value>,
    /// How many worlds came before its newest state.
    found_after: usize,
}

impl Growth {
    pub(super) fn add(&mut self, world: &World, earlier_worlds: usize) {
        self.most_messages = self.most_messages.max(world.network.messages.len());
        self.actors
            .resize_with(world.actors.len(), ActorGrowth::default);
        for (actor, process) in self.actors.iter_mut().zip(&world.actors) {
            if process
                .state
                .as_ref()
                .is_some_and(|state| actor.states.insert(state.key()))
            {
                actor.newest.clone_from(&process.state);
                actor.found_after = earlier_worlds;
            }
        }
    }

    pub(super) fn advice(&self, settings: &Settings, worlds: usize, states: usize) -> String {
        let growing = self
            .actors
            .iter()
            .zip(&settings.names)
            .filter(|(actor, _)| actor.found_after > worlds / 2);
        if let Some((actor, name)) = growing.max_by_key(|(actor, _)| actor.states.len())
            && let Some(newest) = &actor.newest
            && states <= 20 * worlds
        {
            format!(
                "{name} still gains states ({} so far, the last is {newest:?}); set a `boundary`",
                actor.states.len()
            )
        } else if states > 4 * worlds {
            "most states differ only in their times; widen the margins, allow fewer faults"
                .to_owned()
        } else if self.most_messages > 1 {
            let symmetry = if settings.interchangeable.is_empty() {
                ", declare servers `interchangeable`"
            } else {
                ""
            };
            format!(
                "up to {} messages are in flight, in many orders; use fewer actors or \
                 faults{symmetry}",
                self.most_messages
            )
        } else {
            "use fewer actors or faults".to_owned()
        }
    }
}

//! Stops a search at its limits, and says what has grown.

use std::collections::HashSet;
use std::time::Instant;

use foldhash::fast::FixedState;

use crate::limit::Limit::AtMost;
use crate::plan::Plan;
use crate::semantics::settings::Settings;
use crate::semantics::transition::Machine;
use crate::semantics::value::Value;
use crate::semantics::world::World;

/// Asking the system costs as much as several states.
const STATES_PER_MEMORY_CHECK: usize = 256;
/// The free memory takes several files to read.
const STATES_PER_SYSTEM_CHECK: usize = 2048;

/// The limit that forbids a further state, and the way to more states.
pub(super) fn reached(plan: &Plan, began: Instant, states: usize) -> Option<(String, &str)> {
    let exceeds = |megabytes: usize| {
        states.is_multiple_of(STATES_PER_MEMORY_CHECK)
            && fencepost_memory::resident().is_some_and(|used| used >> 20 >= megabytes)
    };
    let is_out_of_memory = || {
        (states + 1).is_multiple_of(STATES_PER_SYSTEM_CHECK) && !fencepost_memory::can_allocate(0)
    };
    match (plan.max_states, plan.timeout, plan.max_memory) {
        (AtMost(max), _, _) if states >= max => {
            Some((format!("{max} states"), "raise `max_states`"))
        }
        (_, AtMost(max), _) if began.elapsed() >= max => {
            Some((format!("{max:?}"), "raise `timeout`"))
        }
        (_, _, AtMost(max)) if exceeds(max) => {
            Some((format!("using {max} MB"), "raise `max_memory`"))
        }
        _ if is_out_of_memory() => {
            Some(("using the free memory".to_owned(), "provide more memory"))
        }
        _ => None,
    }
}

#[derive(Default)]
pub(super) struct Growth {
    actors: Vec<ActorGrowth>,
    most_messages: usize,
    worlds_beyond_boundary: usize,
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
        self.worlds_beyond_boundary += usize::from(world.is_beyond_boundary);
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

    /// Wider margins help only a pass that `is_refining` what merged zones have left open.
    pub(super) fn advice(
        &self,
        machine: &Machine,
        is_refining: bool,
        worlds: usize,
        states: usize,
    ) -> String {
        let settings = &machine.settings;
        let mut smaller = "use fewer actors".to_owned();
        if settings.faults.iter().any(|fault| !fault.count.is_zero()) {
            smaller += " or faults";
        }
        let growing = self
            .actors
            .iter()
            .zip(&settings.names)
            .filter(|(actor, _)| actor.found_after > worlds / 2);
        if self.worlds_beyond_boundary > worlds / 2 {
            "most states follow a time limit beyond the boundary; shorten it, retry less often"
                .to_owned()
        } else if settings.reordering
            && settings.unlimited_duplicates().is_some()
            && !settings.network_is_set()
        {
            "the copies of messages pile up; add `delay(Unlimited)`, or limit `duplicates`"
                .to_owned()
        } else if let Some((actor, name)) = growing.max_by_key(|(actor, _)| actor.states.len())
            && let Some(newest) = &actor.newest
            && states <= 20 * worlds
        {
            let remedy = if machine.boundaries.is_empty() {
                "set a `boundary`".to_owned()
            } else {
                format!("tighten the `boundary`, {smaller}")
            };
            format!(
                "{name} still gains states ({} so far, the last is {newest:?}); {remedy}",
                actor.states.len()
            )
        } else if states > 4 * worlds {
            let margins = if is_refining {
                "widen the margins, "
            } else {
                ""
            };
            format!("most states differ only in their times; {margins}{smaller}")
        } else if self.most_messages > 1 {
            if self.has_unused_symmetry(machine) {
                smaller += ", declare servers `interchangeable`";
            }
            format!(
                "up to {} messages are in flight, in many orders; {smaller}",
                self.most_messages
            )
        } else {
            smaller
        }
    }

    /// Whether two neighbours could be declared interchangeable, as far as their handlers have run.
    fn has_unused_symmetry(&self, machine: &Machine) -> bool {
        machine.settings.interchangeable.is_empty()
            && (1..self.actors.len()).any(|second| {
                let pair = [second - 1, second];
                let [one, other] = pair.map(|actor| &self.actors[actor].states);
                let settings = Settings {
                    interchangeable: pair.to_vec(),
                    ..machine.settings.clone()
                };
                // An actor of another role might panic at the states of this one.
                2 * one.intersection(other).count() > one.len().max(other.len())
                    && settings.validate().is_ok()
                    && machine.handlers.are_symmetric(&settings)
            })
    }
}

//! Stops a search of actors at its limits on states, time and memory, and advises the user on how to make the search smaller.
//!
//! A *world* is a state of the system without its clock values. A *state* of the search is a world with a *zone*, which is a set of
//! clock values, so one world can have many states. A *boundary* is a condition with which the user limits the worlds that are
//! searched.

use std::collections::HashSet;
use std::time::Instant;

use foldhash::fast::FixedState;

use crate::limit::Limit::AtMost;
use crate::plan::Plan;
use crate::semantics::settings::Settings;
use crate::semantics::transition::Machine;
use crate::semantics::value::Value;
use crate::semantics::world::World;

/// The memory in use is read only this often, because asking the operating system costs as much as searching several states.
const STATES_PER_MEMORY_CHECK: usize = 256;
/// The free memory is checked less often, because that requires reading several files.
const STATES_PER_SYSTEM_CHECK: usize = 2048;

/// If a limit forbids a further state, returns a description of the limit and the advice on how to raise it.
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
            Some(("using up the free memory".to_owned(), "provide more memory"))
        }
        _ => None,
    }
}

/// Statistics about the worlds found so far, which show what makes the search large.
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
    /// The number of worlds that were found before this actor's newest state.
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

    /// Returns advice for a search that has stopped after so many `worlds` and `states`. The ratios below are heuristics that only
    /// choose the wording. Wider margins between durations are suggested only if the pass `is_refining`, which means that it
    /// examines what a pass with merged zones left undecided.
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
        // An actor counts as still growing if it gained a state in the second half of the search.
        let growing = self
            .actors
            .iter()
            .zip(&settings.names)
            .filter(|(actor, _)| actor.found_after > worlds / 2);
        if self.worlds_beyond_boundary > worlds / 2 {
            "most states are beyond the boundary, and are searched only to check a time limit; \
             shorten that time limit, retry less often"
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
                "{name} keeps reaching new states ({} so far, the last is {newest:?}); {remedy}",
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

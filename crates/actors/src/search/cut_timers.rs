//! Finds the timers that a boundary always cuts off before they fire.

use std::collections::{BTreeSet, HashSet};

use foldhash::fast::FixedState;

use crate::semantics::settings::Settings;
use crate::semantics::step::{Input, Step};
use crate::semantics::value::Value;
use crate::semantics::world::World;

/// Each with its actor.
type Timers = HashSet<(usize, Value), FixedState>;

#[derive(Default)]
pub(crate) struct CutTimers {
    cut: Timers,
    fired: Timers,
}

impl CutTimers {
    /// Notes a state from which a step leaves the boundary.
    pub(super) fn add_cut(&mut self, world: &World) {
        self.cut.extend(
            world
                .timers
                .iter()
                .map(|set| (set.actor, set.timer.clone())),
        );
    }

    /// Notes a step that stays within the boundary.
    pub(super) fn add_step(&mut self, step: &Step) {
        for made in step.moves() {
            if let Input::Timeout(timer) = &made.input {
                self.fired.insert((made.actor, timer.clone()));
            }
        }
    }

    /// Names and actors. Timers that differ only in their fields, such as a term, count as one.
    pub(crate) fn never_fired(&self, settings: &Settings) -> Vec<(String, usize)> {
        let named = |(actor, timer): &(usize, Value)| {
            let mut name = format!("{timer:?}");
            if let Some(fields @ 1..) = name.find(['(', ' '])
                && name.starts_with(char::is_alphabetic)
            {
                name.truncate(fields);
            }
            (name, settings.representative(*actor))
        };
        let [cut, fired] =
            [&self.cut, &self.fired].map(|timers| BTreeSet::from_iter(timers.iter().map(named)));
        cut.difference(&fired).cloned().collect()
    }
}

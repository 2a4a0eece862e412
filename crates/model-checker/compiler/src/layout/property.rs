//! Allocates the state that is needed to check a property which the user has written in a `[property]` table.
//!
//! The state of a compiled model is a vector of integers called *slots*, and each slot has an *owner*, such as a client. A search
//! checks at most one user property, the *selected* property. That property needs two kinds of slots.
//!
//! A *ghost* is a flag that records something for the property only, such as whether a client believes that it holds a lock.
//! A *status* records how far one *instance* of the property has got. A property with `for-each` has an instance for each value.

use fencepost_language::program::properties::{Ghost, PropertyKind};
use fencepost_semantics::next_state::Owner;

use super::allocator::Allocator;
use crate::ir::TimerKind;

impl Allocator<'_> {
    pub(super) fn user_property(&mut self) {
        let program = self.program;
        let Some(property) = program.selected_property() else {
            return;
        };
        for ghost in property.ghosts() {
            let client = match ghost {
                Ghost::Holds(client, _) => *client,
                Ghost::At(thread, _) => program.client_of(*thread),
            };
            // The argument 1 is the slot's maximum, so the slot is a flag.
            let slot = self.slot(ghost.name(program), 1, Owner::Client(client));
            self.layout.ghosts.insert(ghost.clone(), slot);
        }
        for instance in &property.instances {
            let name = match &instance.binding {
                Some((_, value)) => format!("status of {} for {value}", property.name),
                None => format!("status of {}", property.name),
            };
            let owner = instance.client.map_or(Owner::World, Owner::Client);
            let slot = match property.kind {
                // This property requires a response within a deadline, so its status is a timer. The maximum is at least 1,
                // because a timer with a maximum of 0 would not be declared.
                PropertyKind::Response(Some(ticks)) => {
                    self.timer(name, TimerKind::Response, ticks.max(1), owner, Vec::new())
                }
                _ => self.slot(name, 1, owner),
            };
            self.layout.statuses.push(slot);
        }
    }
}

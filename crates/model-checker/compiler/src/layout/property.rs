//! Allocates the monitor of the selected `[property]` table.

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
                // A timer with a maximum of 0 would not be declared.
                PropertyKind::Response(Some(ticks)) => {
                    self.timer(name, TimerKind::Response, ticks.max(1), owner, Vec::new())
                }
                _ => self.slot(name, 1, owner),
            };
            self.layout.statuses.push(slot);
        }
    }
}

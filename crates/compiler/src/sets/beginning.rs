//! What is written when the beginning is settled.

use fencepost_language::initial_state::VariableOwner;

use super::Walk;
use crate::known::{Known, only};

impl Walk<'_> {
    /// Variables begin with any value, and clocks run in any way.
    pub(super) fn settles_all(&mut self, known: &mut Known) {
        let world = self.world;
        let program = &world.program;
        self.settles(&program.open_variables(&program.homes()), known);
        for clock in &world.layout.clocks {
            for slot in clock.beat.iter().chain(&clock.ahead) {
                self.write(*slot, None, known);
            }
        }
        if let Some(slot) = world.layout.not_begun {
            self.write(slot, only(0), known);
        }
    }

    /// Variables begin with any of their values.
    pub(super) fn settles(&mut self, variables: &[(VariableOwner, usize)], known: &mut Known) {
        for (home, at) in variables {
            for slot in self.world.layout.variable_of(*home, *at).slots() {
                self.write(slot, None, known);
            }
        }
    }
}

//! What partitions read and write.

use fencepost_language::program::Machine;

use super::Walk;
use crate::code::Routine;
use crate::known::Known;

impl Walk<'_> {
    /// The network falls apart, or is whole again.
    pub(super) fn partition(&mut self, known: &mut Known) {
        self.acted_of_all();
        let Some(slots) = &self.world.layout.partition else {
            return;
        };
        let cut_off = slots.cut_off.values().copied();
        for slot in cut_off.chain([slots.lasts]).chain(slots.budget) {
            self.read(slot, known);
            self.may_write(slot, known);
        }
    }

    /// It is looked at whether one machine reaches another: whether it ever can be in vain.
    pub(super) fn is_cut_off(&mut self, from: Machine, to: Machine, known: &Known) -> bool {
        let sides = self.world.layout.sides(from, to);
        for slot in sides.iter().flat_map(|(one, other)| [one, other]) {
            self.read(*slot, known);
        }
        sides.is_some()
    }

    /// Likewise whether what a routine sends gets to a machine that is up.
    pub(super) fn is_in_vain(&mut self, from: &Routine, to: Machine, known: &Known) -> bool {
        let is_down = self.is_down(to, known);
        let from = self.world.home_of(from);
        from.is_some_and(|from| self.is_cut_off(from, to, known)) || is_down
    }
}

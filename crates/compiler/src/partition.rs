//! Partitions: who is cut off from whom, as slots.

use fencepost_language::program::Machine;

use super::code::Routine;
use super::layout::Layout;
use super::run::{Done, Run};
use super::world::World;

impl Layout {
    /// The slots that say on which side these two are; none if nothing can separate them.
    pub(super) fn sides(&self, one: Machine, other: Machine) -> Option<(u16, u16)> {
        let cut_off = &self.partition.as_ref()?.cut_off;
        let sides = (*cut_off.get(&one)?, *cut_off.get(&other)?);
        (sides.0 != sides.1).then_some(sides)
    }
}

impl World {
    /// Where a routine is executed; none if all servers of a service do it together, who reach everybody.
    pub(super) fn home_of(&self, routine: &Routine) -> Option<Machine> {
        match routine.is.server {
            Some((service, server)) => {
                let is_one = !self.program.is_of_all_servers(service, routine.code);
                is_one.then_some(Machine::Server(service, server))
            }
            None => Some(self.program.home(self.thread_of(routine))),
        }
    }
}

impl Run<'_> {
    /// Whether the network is whole, and can fall apart.
    pub(super) fn can_part(&self) -> bool {
        self.world.layout.partition.as_ref().is_some_and(|slots| {
            let has_room = |slot| self.cells[usize::from(slot)] > 0;
            self.cells[usize::from(slots.lasts)] == 0 && slots.budget.is_none_or(has_room)
        })
    }

    /// Whether it has fallen apart.
    pub(super) fn is_apart(&self) -> bool {
        let slots = self.world.layout.partition.as_ref();
        slots.is_some_and(|slots| self.cells[usize::from(slots.lasts)] > 0)
    }

    /// The network falls apart.
    pub(super) fn part(&mut self) -> Done<()> {
        let world = self.world;
        let rule = world.program.adversary.partitions();
        let (Some(slots), Some(rule)) = (&world.layout.partition, rule) else {
            return Ok(());
        };
        let ways = rule.ways();
        for machine in &ways[self.choose(ways.len())?] {
            self.cells[usize::from(slots.cut_off[machine])] = 1;
        }
        self.cells[usize::from(slots.lasts)] = 1 + slots.length;
        if let Some(budget) = slots.budget {
            self.cells[usize::from(budget)] -= 1;
        }
        self.kind.faults += 1;
        Ok(())
    }

    /// It is whole again.
    pub(super) fn heal(&mut self) {
        if let Some(slots) = &self.world.layout.partition {
            slots.heal(&mut self.cells);
        }
    }

    /// Whether what one machine sends gets to another.
    pub(super) fn reaches(&self, from: Machine, to: Machine) -> bool {
        let side = |slot: u16| self.cells[usize::from(slot)];
        let sides = self.world.layout.sides(from, to);
        sides.is_none_or(|(one, other)| side(one) == side(other))
    }

    /// Whether what a routine sends gets to a machine. Nothing is looked up where nothing can part them.
    pub(super) fn gets_to(&self, from: &Routine, to: Machine) -> bool {
        let reaches = |from| self.reaches(from, to);
        self.world.layout.partition.is_none() || self.world.home_of(from).is_none_or(reaches)
    }

    /// Likewise, to one that is up.
    pub(super) fn arrives(&self, from: &Routine, to: Machine) -> bool {
        !self.is_down(to) && self.gets_to(from, to)
    }
}

//! Dead-variable reset for services whose actions are the steps of processes.
//!
//! Such a service has no control flow of its own, so it is reconstructed (van de Pol and Timmer,
//! "State Space Reduction of Linear Processes Using Control Flow Reconstruction", 2009). A *control
//! slot* is one that guards compare with constants, such as `phase[p]`. Another slot is *dead* at a
//! value of the control slot if every sequence of commands from there writes it before it reads it.
//!
//! States that differ only in dead slots have the same transitions in the same order, so verdicts
//! and paths do not change. A lasso could close earlier than in the interpreter, so a search for
//! liveness keeps all slots.
//!
//! A state is a vector of small integers called *slots*. A *command* is a condition on the state (its *guard*) together with the code
//! that can run when the guard holds. Each command has a *group*, which lists the slots that it reads and writes, and in `needs` the
//! values that its guard requires. A *lasso* is a counterexample to liveness: a path that ends in a loop.

use std::collections::BTreeSet;

use fencepost_semantics::next_state::{Group, Owner, SlotType};
use fencepost_semantics::property::CheckId;

use crate::ir::{Analysis, Exit, Stmt, System, Var, ZERO, unite};

/// A slot with more values than this is not used as a control slot.
const MAX_LOCATIONS: u16 = 48;

/// Sets `slot` to 0 whenever the slot `control` has a value at which `slot` is dead.
struct Reset {
    slot: u16,
    control: u16,
    /// For each value of the control slot, whether `slot` is dead.
    is_dead: Vec<bool>,
}

pub(crate) fn reset(system: &mut System) {
    if system.program.has_actions() && !system.asked.iter().any(CheckId::is_liveness) {
        for reset in resets(system) {
            reset.apply(system);
        }
    }
}

fn resets(system: &System) -> Vec<Reset> {
    let (observed, changing) = outside_commands(system);
    let needs = system.groups.iter().flat_map(|group| &group.needs);
    let tested = BTreeSet::from_iter(needs.map(|(slot, _)| *slot));
    let of_services = (0..).zip(&system.slots).filter(|(index, slot)| {
        slot.meaning == SlotType::Plain
            && !matches!(slot.owner, Owner::Client(_) | Owner::Clients(..))
            && !system.monitor_slots.contains(index)
            && !changing.contains(index)
    });
    let (controls, others): (Vec<_>, Vec<_>) =
        of_services.partition(|(index, _)| tested.contains(index));
    let (mut exits, mut resets) = (Vec::new(), Vec::new());
    for &(slot, _) in others.iter().filter(|(slot, _)| !observed.contains(slot)) {
        let readers = system.groups.iter();
        let readers = Vec::from_iter(readers.filter(|group| group.reads.contains(&slot)));
        for &(control, declared) in &controls {
            let read_at = readers.iter().map(|group| needed(group, control));
            if let Some(read_at) = read_at.collect::<Option<Vec<u16>>>()
                && !read_at.is_empty()
                && declared.most < MAX_LOCATIONS
            {
                if exits.is_empty() {
                    let mut analysis = Analysis::new(system, &system.derived);
                    let commands = system.commands.iter();
                    exits.extend(
                        commands.map(|command| analysis.exit(&command.guard, &command.body)),
                    );
                }
                let is_dead = (0..=declared.most).map(|value| !read_at.contains(&value));
                let mut reset = Reset {
                    slot,
                    control,
                    is_dead: is_dead.collect(),
                };
                while reset.propagate(&system.groups, &exits) {}
                resets.extend(reset.is_dead.contains(&true).then_some(reset));
            }
        }
    }
    resets
}

/// The slots that are read, and those that are written, by the tick, deadlines and properties.
fn outside_commands(system: &System) -> (Vec<u16>, Vec<u16>) {
    let mut analysis = Analysis::new(system, &system.derived);
    let mut reads = Vec::new();
    let mut writes = Vec::from_iter(system.violated.iter().map(|(slot, _)| *slot));
    let calls = system.commands.iter().flat_map(|command| {
        let statements = command.body.blocks[0].iter();
        statements.rev().take(command.updates)
    });
    let updates = BTreeSet::from_iter(calls.map(|call| match call {
        Stmt::Call { procedure, .. } => *procedure,
        _ => unreachable!("an update is a call"),
    }));
    let updates = updates.iter().map(|index| &system.procedures[*index]);
    for procedure in updates.chain(&system.tick) {
        let footprint = analysis.footprint(None, Some(procedure));
        reads.extend(footprint.reads);
        writes.extend(footprint.writes);
    }
    for urgent in &system.urgent {
        reads.extend(analysis.reads(&urgent.condition));
    }
    for derived in &system.derived {
        let (key, _) = derived.key;
        reads.extend(derived.source.into_iter().chain([key]));
    }
    (reads, writes)
}

/// The only value of a slot at which a command can be enabled.
fn needed(group: &Group, control: u16) -> Option<u16> {
    let mut needs = group.needs.iter();
    needs.find_map(|&(slot, value)| (slot == control).then_some(value))
}

impl Reset {
    /// Marks the slot as live before each command that may leave it unwritten and move the control slot to a value at which it is
    /// live. Returns whether that has changed anything.
    fn propagate(&mut self, groups: &[Group], exits: &[Option<Exit>]) -> bool {
        let before = self.is_dead.clone();
        for (group, exit) in groups.iter().zip(exits) {
            let mut live = (0..).zip(&before).filter(|(_, is_dead)| !**is_dead);
            if let Some(exit) = exit
                && group.writes.contains(&self.control)
                && !exit.is_always_written(self.slot)
                && live.any(|(value, _)| exit.can_be(self.control, value))
            {
                let source = needed(group, self.control);
                for (value, is_dead) in (0..).zip(&mut self.is_dead) {
                    *is_dead &= source.is_some_and(|source| source != value);
                }
            }
        }
        self.is_dead != before
    }

    fn apply(&self, system: &mut System) {
        if self.is_dead[usize::from(system.initial[usize::from(self.control)])] {
            system.initial[usize::from(self.slot)] = 0;
        }
        let is_dead = Var::Slot(self.control)
            .get()
            .select(self.is_dead.iter().copied());
        let clear = vec![Stmt::Assign(Var::Slot(self.slot), ZERO)];
        let statement = Stmt::If(is_dead, clear, Vec::new());
        for (command, group) in system.commands.iter_mut().zip(&mut system.groups) {
            if group.writes.contains(&self.control) {
                let block = &mut command.body.blocks[0];
                block.insert(block.len() - command.updates, statement.clone());
                unite(&mut group.reads, &[self.control]);
                unite(&mut group.writes, &[self.slot]);
            }
        }
    }
}

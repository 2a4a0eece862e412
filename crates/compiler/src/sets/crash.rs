//! What crashes and restarts read and write.

use fencepost_language::program::{Machine, Variable};
use fencepost_semantics::interpreter::observation::Observation;

use super::Walk;
use crate::crash::{calls_at, pauses_of_node};
use crate::known::{Known, only};
use crate::layout::{CALL_SILENCE, Var};
use crate::moved::Moved;
use crate::step::rests;

impl Walk<'_> {
    /// A machine goes down.
    pub(super) fn crash(&mut self, number: usize, known: &mut Known) {
        let world = self.world;
        let machine = &world.layout.machines[number];
        self.uses_up(&machine.crashes, known);
        self.is_down(machine.of, known);
        self.see(&Observation::Crashed(machine.of), known);
        self.dies(machine.of, known);
        if let Some(slot) = world.layout.down(machine.of) {
            self.write(slot, only(1), known);
        }
    }

    /// A machine restarts at once.
    pub(super) fn restart(&mut self, number: usize, known: &mut Known) {
        let machine = &self.world.layout.machines[number];
        self.uses_up(&machine.restarts, known);
        self.is_down(machine.of, known);
        self.see(&Observation::Restarted(machine.of), known);
        self.dies(machine.of, known);
        self.begins_anew(machine.of, true, known);
    }

    /// A machine comes back.
    pub(super) fn recover(&mut self, number: usize, known: &mut Known) {
        let world = self.world;
        let machine = world.layout.machines[number].of;
        self.is_down(machine, known);
        self.acted_of_all();
        if let Some(slot) = world.layout.down(machine) {
            self.write(slot, only(0), known);
        }
        self.see(&Observation::Restarted(machine), known);
        self.begins_anew(machine, false, known);
    }

    /// It is looked at whether this is down: whether it ever can be.
    pub(super) fn is_down(&mut self, machine: Machine, known: &Known) -> bool {
        let slot = self.world.layout.down(machine);
        slot.into_iter().for_each(|slot| self.read(slot, known));
        slot.is_some()
    }

    fn uses_up(&mut self, rules: &[usize], known: &mut Known) {
        let budgets = &self.world.layout.crash_budgets;
        for slot in rules.iter().filter_map(|rule| budgets[*rule]) {
            self.read(slot, known);
            self.may_write(slot, known);
        }
    }

    fn dies(&mut self, machine: Machine, known: &mut Known) {
        let world = self.world;
        match machine {
            Machine::Server(service, server) => {
                let variables = &world.program.services[usize::from(service)].state;
                let column = &world.layout.servers[usize::from(service)][usize::from(server)];
                self.loses_volatile(variables, column, known);
                for thread in 0..world.program.threads.len() {
                    for slots in calls_at(world, thread, service) {
                        let slots = &slots[usize::from(server)];
                        self.read(slots.state, known);
                        let mut way = known.clone();
                        self.forgets_call(slots, &mut way);
                        self.write(slots.state, only(CALL_SILENCE), &mut way);
                        known.join(&way);
                    }
                }
                self.leaves_undone(service, server, known);
            }
            Machine::Node(node) => {
                let variables = &world.program.nodes[usize::from(node)].state;
                self.loses_volatile(variables, &world.layout.nodes[usize::from(node)], known);
                for client in world.program.inhabitants(node) {
                    self.loses_client(client, known);
                }
                for slot in pauses_of_node(world, node) {
                    self.write(slot, only(0), known);
                }
            }
        }
    }

    /// What does not survive goes back to its beginning.
    fn loses_volatile(&mut self, variables: &[Variable], vars: &[Var], known: &mut Known) {
        let volatile = variables.iter().zip(vars).filter(|(it, _)| !it.survives);
        volatile.for_each(|(_, var)| self.reset(var, known));
    }

    fn loses_client(&mut self, client: u8, known: &mut Known) {
        let world = self.world;
        let it = &world.program.clients[usize::from(client)];
        let variables = &world.program.kinds[usize::from(it.kind)].state;
        self.loses_volatile(variables, &world.layout.clients[usize::from(client)], known);
        for slots in world.layout.notices[usize::from(client)].iter().flatten() {
            self.write(slots.state, only(0), known);
            if let Some(var) = &slots.value {
                self.reset(var, known);
            }
        }
        for belief in &world.layout.beliefs {
            if belief.client == client {
                self.write(belief.slot, only(0), known);
            }
        }
        for thread in it.threads.clone() {
            self.gives_up_all(thread, known);
            self.halts(thread, known);
            for (data, _) in (0u8..).zip(&world.program.data) {
                self.see(&Observation::Forgot(thread, data), known);
            }
        }
        for (lock, _) in (0u8..).zip(&world.program.locks) {
            self.see(&Observation::Dropped(client, lock), known);
        }
        self.see(&Observation::Rests(client), known);
    }

    fn halts(&mut self, thread: u8, known: &mut Known) {
        let world = self.world;
        let slots = &world.layout.threads[usize::from(thread)];
        self.write(slots.pc, only(rests(world, thread)), known);
        if let Some(left) = slots.left {
            self.write(left, only(0), known);
        }
        for var in slots.locals.iter().flatten() {
            self.reset(var, known);
        }
        for slots in slots.calls.values().flatten() {
            self.forgets_call(slots, known);
        }
    }

    fn begins_anew(&mut self, machine: Machine, acted: bool, known: &mut Known) {
        let world = self.world;
        self.settles(&world.program.open_after_restart(machine), known);
        match machine {
            Machine::Server(service, server) => {
                let routines = &world.restarts.servers[usize::from(service)];
                if let Some(routine) = routines[usize::from(server)] {
                    self.operation(routine, &[], known);
                }
            }
            Machine::Node(node) => {
                for client in world.program.inhabitants(node) {
                    self.begins_client(client, acted, known);
                }
                self.follows_timers(known);
            }
        }
    }

    fn begins_client(&mut self, client: u8, acted: bool, known: &mut Known) {
        let world = self.world;
        for thread in world.program.clients[usize::from(client)].threads.clone() {
            let slots = &world.layout.threads[usize::from(thread)];
            for slot in [Some(slots.pc), slots.left].into_iter().flatten() {
                self.write(slot, only(world.layout.initial[usize::from(slot)]), known);
            }
            self.write(slots.acted, only(acted.into()), known);
        }
        if let Some(routine) = world.restarts.clients[usize::from(client)] {
            let routine = &world.routines[routine];
            self.begin(routine, &[], known);
            let ends = self.handler_lines(routine, known);
            if let Some(end) = Known::join_all(ends) {
                *known = end;
            }
        }
        self.forgets(client, Moved::Everybody, known);
    }
}

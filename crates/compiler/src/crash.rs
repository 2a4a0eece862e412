//! Crashes and restarts: what is volatile goes back to its beginning.

use fencepost_language::program::{Instruction, Machine, PauseTarget};
use fencepost_semantics::interpreter::observation::Observation;

use super::layout::{CALL_SILENCE, CALL_WAITS};
use super::moved::Moved;
use super::run::{Done, Run};
use super::step::rests;
use super::world::World;

/// The slots of the pauses of a node and of its threads.
pub(super) fn pauses_of_node(world: &World, node: u8) -> impl Iterator<Item = u16> + '_ {
    let program = &world.program;
    let is_there = move |of: PauseTarget| match of {
        PauseTarget::Node(other) => other == node,
        PauseTarget::Thread(thread) => program.node_of(thread) == node,
    };
    let pauses = world.layout.pauses.iter();
    pauses
        .filter(move |pause| is_there(pause.of))
        .map(|pause| pause.paused)
}

/// The calls of a thread, by line, that operations of this service answer and can take their time with.
pub(super) fn calls_at<'a>(
    world: &'a World,
    thread: usize,
    service: u8,
) -> impl Iterator<Item = &'a Vec<super::layout::CallSlots>> + 'a {
    let code = usize::from(world.program.threads[thread].code);
    let lines = &world.program.codes[code].lines;
    let is_there = move |pc: u16| matches!(&lines[usize::from(pc)], Instruction::Call(call) if call.service == service);
    let calls = world.layout.threads[thread].calls.iter();
    calls
        .filter(move |(pc, _)| is_there(**pc))
        .map(|(_, slots)| slots)
}

impl Run<'_> {
    /// Whether this is down.
    pub(super) fn is_down(&self, machine: Machine) -> bool {
        let slot = self.world.layout.down(machine);
        slot.is_some_and(|slot| self.cells[usize::from(slot)] > 0)
    }

    /// The first of these rules that may be used once more.
    pub(super) fn crash_rule(&self, rules: &[usize]) -> Option<usize> {
        let budgets = &self.world.layout.crash_budgets;
        let has_room =
            |rule: &usize| budgets[*rule].is_none_or(|slot| self.cells[usize::from(slot)] > 0);
        rules.iter().copied().find(has_room)
    }

    /// It is down from now on.
    pub(super) fn crash(&mut self, number: usize) {
        let world = self.world;
        let machine = &world.layout.machines[number];
        self.use_up(&machine.crashes);
        self.see(&Observation::Crashed(machine.of));
        self.die(machine.of);
        if let Some(slot) = world.layout.down(machine.of) {
            self.cells[usize::from(slot)] = 1;
        }
    }

    /// It stops and begins anew at once. Its threads have lost this tick.
    pub(super) fn restart(&mut self, number: usize) -> Done<()> {
        let machine = &self.world.layout.machines[number];
        self.use_up(&machine.restarts);
        self.see(&Observation::Restarted(machine.of));
        self.die(machine.of);
        self.begin_anew(machine.of, true)
    }

    /// It was down, and begins anew.
    pub(super) fn recover(&mut self, number: usize) -> Done<()> {
        let world = self.world;
        let machine = world.layout.machines[number].of;
        if let Some(slot) = world.layout.down(machine) {
            self.cells[usize::from(slot)] = 0;
        }
        self.see(&Observation::Restarted(machine));
        self.begin_anew(machine, false)
    }

    fn use_up(&mut self, rules: &[usize]) {
        let rule = self.crash_rule(rules);
        if let Some(slot) = rule.and_then(|rule| self.world.layout.crash_budgets[rule]) {
            self.cells[usize::from(slot)] -= 1;
        }
        self.kind.faults += 1;
    }

    /// What is volatile is gone.
    fn die(&mut self, machine: Machine) {
        let world = self.world;
        match machine {
            Machine::Server(service, server) => {
                let known = &world.program.services[usize::from(service)].state;
                let column = &world.layout.servers[usize::from(service)][usize::from(server)];
                let volatile = known.iter().zip(column).filter(|(it, _)| !it.survives);
                volatile.for_each(|(_, var)| self.reset(var));
                self.silence(service, server);
            }
            Machine::Node(node) => {
                let known = &world.program.nodes[usize::from(node)].state;
                let variables = known.iter().zip(&world.layout.nodes[usize::from(node)]);
                let volatile = variables.filter(|(it, _)| !it.survives);
                volatile.for_each(|(_, var)| self.reset(var));
                for client in world.program.inhabitants(node) {
                    self.lose_client(client);
                }
                for slot in pauses_of_node(world, node) {
                    self.cells[usize::from(slot)] = 0;
                }
            }
        }
    }

    /// Operations that wait at a server are never answered.
    fn silence(&mut self, service: u8, server: u8) {
        let world = self.world;
        for thread in 0..world.program.threads.len() {
            for slots in calls_at(world, thread, service) {
                let slots = &slots[usize::from(server)];
                if self.cells[usize::from(slots.state)] >= CALL_WAITS {
                    self.forget_call(slots);
                    self.cells[usize::from(slots.state)] = CALL_SILENCE;
                }
            }
        }
        self.leave_undone(service, server);
    }

    /// The process of a client ends: its memory, its beliefs, what it has read, what it was told.
    fn lose_client(&mut self, client: u8) {
        let world = self.world;
        let it = &world.program.clients[usize::from(client)];
        let known = &world.program.kinds[usize::from(it.kind)].state;
        let variables = known.iter().zip(&world.layout.clients[usize::from(client)]);
        let volatile = variables.filter(|(it, _)| !it.survives);
        volatile.for_each(|(_, var)| self.reset(var));
        for slots in world.layout.notices[usize::from(client)].iter().flatten() {
            self.cells[usize::from(slots.state)] = 0;
            slots.value.iter().for_each(|var| self.reset(var));
        }
        for belief in &world.layout.beliefs {
            if belief.client == client {
                self.cells[usize::from(belief.slot)] = 0;
            }
        }
        for thread in it.threads.clone() {
            self.hang_up(thread);
            self.halt(thread);
            for (data, _) in (0u8..).zip(&world.program.data) {
                self.see(&Observation::Forgot(thread, data));
            }
        }
        for (lock, _) in (0u8..).zip(&world.program.locks) {
            self.see(&Observation::Dropped(client, lock));
        }
        self.see(&Observation::Rests(client));
    }

    /// It begins anew: everything as at the beginning, then `on restart`.
    fn begin_anew(&mut self, machine: Machine, acted: bool) -> Done<()> {
        let world = self.world;
        self.settle(&world.program.open_after_restart(machine))?;
        match machine {
            Machine::Server(service, server) => {
                let routines = &world.restarts.servers[usize::from(service)];
                match routines[usize::from(server)] {
                    Some(routine) => self.alone(&world.routines[routine], &[]),
                    None => Ok(()),
                }
            }
            Machine::Node(node) => {
                for client in world.program.inhabitants(node) {
                    self.begin_client(client, acted)?;
                }
                self.follow_timers();
                Ok(())
            }
        }
    }

    fn begin_client(&mut self, client: u8, acted: bool) -> Done<()> {
        let world = self.world;
        for thread in world.program.clients[usize::from(client)].threads.clone() {
            let slots = &world.layout.threads[usize::from(thread)];
            for slot in [Some(slots.pc), slots.left].into_iter().flatten() {
                self.cells[usize::from(slot)] = world.layout.initial[usize::from(slot)];
            }
            self.cells[usize::from(slots.acted)] = acted.into();
        }
        if let Some(routine) = world.restarts.clients[usize::from(client)] {
            let routine = &world.routines[routine];
            self.begin(routine, &[])?;
            self.handler_lines(routine)?;
        }
        self.forget(client, Moved::Everybody);
        Ok(())
    }

    /// A thread is stopped where it was, and knows nothing any more.
    pub(super) fn halt(&mut self, thread: u8) {
        let world = self.world;
        let slots = &world.layout.threads[usize::from(thread)];
        self.cells[usize::from(slots.pc)] = rests(world, thread);
        if let Some(left) = slots.left {
            self.cells[usize::from(left)] = 0;
        }
        for var in slots.locals.iter().flatten() {
            self.reset(var);
        }
        for slots in slots.calls.values().flatten() {
            self.forget_call(slots);
        }
    }
}

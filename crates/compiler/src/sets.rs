//! Which slots an event reads and writes, found from the code.
//!
//! The code of an event is walked line by line with what is known there: the numbers that a cell can
//! hold, and the cells that were surely written before. A line that is reached only if the lock is free
//! clears nobody's promise; a token that was just assigned is not read from the state. Where something
//! is not known, everything that is possible is in the sets.

mod beginning;
mod calls;
mod crash;
mod effects;
mod letters;
mod partition;
mod terms;
mod threads;

use std::collections::{BTreeMap, BTreeSet};

use fencepost_language::program::PauseTarget;
use fencepost_semantics::interpreter::observation::Observation;

use super::code::{Op, Term, Whom};
use super::kind::{Due, GroupKind, Ready};
use super::known::{Known, Numbers, only};
use super::value::Val;
use super::world::World;

/// What an event can be found to read and write.
#[derive(Clone, Debug, Default)]
pub(super) struct Sets {
    pub(super) reads: BTreeSet<u16>,
    pub(super) writes: BTreeSet<u16>,
    /// The acts whose countdowns may begin or end with it.
    pub(super) acts: Vec<usize>,
}

/// The values that something can be, if they are few.
type Possible = Option<Vec<Val>>;

/// So many values are few.
const FEW: usize = 64;

/// How deep operations are followed from one another before everything is taken as possible.
const DEEP: usize = 6;

struct Walk<'a> {
    world: &'a World,
    sets: Sets,
    /// The operations that are being walked.
    stack: Vec<usize>,
    /// Those that were walked with nothing known.
    known_nothing: BTreeSet<usize>,
}

/// The sets of a group.
pub(super) fn sets_of(world: &World, kind: &GroupKind) -> Sets {
    let mut walk = Walk::new(world);
    walk.event(kind);
    walk.countdowns();
    if let Some(violated) = world.layout.violated {
        walk.sets.writes.insert(violated);
    }
    walk.finish()
}

/// The slots on which it depends whether something keeps the tick from ending.
pub(super) fn due_reads(world: &World, due: Due) -> BTreeSet<u16> {
    let mut walk = Walk::new(world);
    match due {
        Due::Thread(thread) => walk.dueness(thread),
        Due::Act(act) => walk.act_dueness(act),
        Due::Handler(client, handler) => {
            let notice = world.handlers_of(client.into())[usize::from(handler)].notice;
            if let Some(slots) = &world.layout.notices[usize::from(client)][usize::from(notice)] {
                walk.sets.reads.insert(slots.state);
                walk.sets
                    .reads
                    .extend(&world.node_pauses[usize::from(client)]);
            }
        }
        Due::Notice(client, notice) => {
            let slots = &world.layout.notices[usize::from(client)][usize::from(notice)];
            walk.sets
                .reads
                .extend(slots.iter().map(|slots| slots.state));
        }
        Due::Operation(thread, call, server) => walk.proceeding(thread, call, server),
        Due::Beginning => walk.sets.reads.extend(world.layout.not_begun),
        Due::Link(link) => {
            walk.sets.reads.insert(world.layout.links[link].due);
        }
        Due::Letter(letter) => walk.delivering(letter),
    }
    walk.finish().reads
}

/// The slots that decide whether a thread could take a step, apart from pauses.
pub(super) fn readiness_reads(world: &World, thread: u8) -> BTreeSet<u16> {
    let mut walk = Walk::new(world);
    let at = usize::from(thread);
    walk.sets.reads.insert(world.layout.threads[at].pc);
    (0..world.ready[at].len()).for_each(|rest| walk.readiness(thread, rest));
    walk.finish().reads
}

/// The slots that a condition reads.
pub(super) fn condition_reads(world: &World, is_so: &Term) -> BTreeSet<u16> {
    let mut walk = Walk::new(world);
    walk.term(is_so, &mut Known::default());
    walk.finish().reads
}

impl<'a> Walk<'a> {
    fn new(world: &'a World) -> Walk<'a> {
        Walk {
            world,
            sets: Sets::default(),
            stack: Vec::new(),
            known_nothing: BTreeSet::new(),
        }
    }

    /// The sets, without the cells that live for one step.
    fn finish(mut self) -> Sets {
        let slots = u16::try_from(self.world.layout.slots.len()).unwrap_or(u16::MAX);
        self.sets.reads.retain(|cell| *cell < slots);
        self.sets.writes.retain(|cell| *cell < slots);
        self.sets
    }

    fn read(&mut self, cell: u16, known: &Known) {
        if known.is_written(cell) {
            return;
        }
        // What is worked out from others is read by reading those.
        if let Some(promise) = self.world.promise_at(cell) {
            let holder = known.numbers_before(promise.to);
            let is_holder = only(u16::from(promise.client) + 1)
                .is_none_or(|bit| holder.is_none_or(|holder| holder & bit != 0));
            let (to, left, is_left) = (promise.to, promise.left, Some(cell) == promise.promised);
            // The promise is as it was in the state before, and so is what it is worked out from.
            self.sets.reads.insert(to);
            if let Some(left) = left.filter(|_| is_holder && is_left) {
                self.sets.reads.insert(left);
            }
            return;
        }
        self.sets.reads.insert(cell);
    }

    fn write(&mut self, cell: u16, numbers: Option<Numbers>, known: &mut Known) {
        self.sets.writes.insert(cell);
        known.write(cell, numbers);
    }

    fn may_write(&mut self, cell: u16, known: &mut Known) {
        self.sets.writes.insert(cell);
        known.may_write(cell);
    }

    fn event(&mut self, kind: &GroupKind) {
        let world = self.world;
        let mut known = Known::default();
        if !kind.can_come_first() {
            // What has to arrive in a tick comes first.
            let dues = world.layout.links.iter().map(|link| link.due);
            self.sets.reads.extend(dues);
        }
        match kind {
            GroupKind::Serve(act) => {
                self.due_acts();
                let act = &world.acts[*act];
                if let Some(countdown) = act.countdown {
                    self.read(countdown, &known);
                    self.acted_of_all();
                }
                self.see(
                    &Observation::Acted {
                        service: act.service,
                        server: act.server,
                        act: act.number,
                    },
                    &mut known,
                );
                self.operation(act.routine, &self.possible_all(&act.bound), &mut known);
                // It is looked whether it is due again, and what it would do then.
                let monitors = &world.layout.monitors;
                let written = self.sets.writes.iter().copied();
                let written: Vec<u16> = written.filter(|slot| !monitors.contains(slot)).collect();
                self.sets.reads.extend(written);
                return;
            }
            GroupKind::Resume(pause) => {
                let pause = &world.layout.pauses[*pause];
                self.read(pause.paused, &known);
                self.acted_of_all();
                self.write(pause.paused, only(0), &mut known);
                self.see(&Observation::Resumed(pause.of), &mut known);
            }
            GroupKind::Pause(pause) => self.pause(*pause, &mut known),
            GroupKind::Act { thread, rest } => self.act(*thread, *rest, &mut known),
            GroupKind::Handle { client, handler } => self.handle(*client, *handler, &mut known),
            GroupKind::Proceed {
                thread,
                call,
                server,
            } => {
                self.proceeding(*thread, *call, *server);
                self.proceed(*thread, *call, *server, &mut known);
            }
            GroupKind::Deliver(letter) => self.deliver(*letter, &mut known),
            GroupKind::Arrive { client, notice } => {
                if let Some(slots) =
                    &world.layout.notices[usize::from(*client)][usize::from(*notice)]
                {
                    self.read(slots.state, &known);
                    self.write(slots.state, only(1), &mut known);
                }
            }
            GroupKind::Fault(fault) => {
                let fault = &world.faults[*fault];
                if let Some(budget) = fault.budget {
                    self.read(budget, &known);
                    self.write(budget, None, &mut known);
                }
                if let Some(is_so) = &fault.condition {
                    self.term(is_so, &mut known);
                    self.refine(is_so, true, &mut known);
                }
                self.see(
                    &Observation::Faulted {
                        service: fault.service,
                        server: fault.server,
                        fault: fault.number,
                    },
                    &mut known,
                );
                self.operation(fault.routine, &self.possible_all(&fault.bound), &mut known);
            }
            GroupKind::Recover(machine) => self.recover(*machine, &mut known),
            GroupKind::Restart(machine) => self.restart(*machine, &mut known),
            GroupKind::Crash(machine) => self.crash(*machine, &mut known),
            GroupKind::Part | GroupKind::Heal => self.partition(&mut known),
            GroupKind::Begin => self.settles_all(&mut known),
            GroupKind::Jump { rule, clock } => self.jump(*rule, *clock, &mut known),
        }
        self.due_acts();
    }

    fn jump(&mut self, rule: usize, clock: u8, known: &mut Known) {
        let layout = &self.world.layout;
        self.acted_of_all();
        let running = layout.on_clocks.iter();
        let running = running.filter(|slot| slot.clock == clock);
        let slots = running.flat_map(super::clocks::OnClock::slots);
        let ahead = layout.clocks[usize::from(clock)].ahead;
        for slot in slots.chain(ahead).chain(layout.jump_budgets[rule]) {
            self.read(slot, known);
            self.may_write(slot, known);
        }
        self.follows_timers(known);
    }

    fn possible_all(&self, values: &[Val]) -> Vec<Possible> {
        values
            .iter()
            .map(|value| Some(vec![value.clone()]))
            .collect()
    }

    /// Nothing happens while an act is due, or before the beginning is settled.
    fn due_acts(&mut self) {
        self.sets.reads.extend(self.world.layout.not_begun);
        for act in 0..self.world.acts.len() {
            self.act_dueness(act);
        }
    }

    fn act_dueness(&mut self, act: usize) {
        let world = self.world;
        let act = &world.acts[act];
        match act.countdown {
            Some(countdown) => {
                self.sets.reads.insert(countdown);
            }
            None => {
                self.term(&act.condition, &mut Known::default());
            }
        }
    }

    /// Countdowns whose conditions may have changed.
    fn countdowns(&mut self) {
        let world = self.world;
        for (number, act) in world.acts.iter().enumerate() {
            let Some(countdown) = act.countdown else {
                continue;
            };
            let reads = condition_reads(world, &act.condition);
            if reads.is_disjoint(&self.sets.writes) {
                continue;
            }
            self.sets.reads.extend(reads);
            self.sets.reads.insert(countdown);
            self.sets.writes.insert(countdown);
            self.sets.acts.push(number);
        }
    }

    fn acted_of_all(&mut self) {
        let world = self.world;
        self.sets
            .reads
            .extend(world.layout.threads.iter().map(|thread| thread.acted));
    }

    /// Where a thread is, and whether it can act at all: it has not in this tick, and is not paused.
    fn may_act(&mut self, thread: u8) {
        let slots = &self.world.layout.threads[usize::from(thread)];
        let pauses = &self.world.pauses_of[usize::from(thread)];
        self.sets.reads.extend([slots.pc, slots.acted]);
        self.sets.reads.extend(pauses);
    }

    /// What decides whether a thread has to take its step, wherever it is.
    fn dueness(&mut self, thread: u8) {
        let world = self.world;

        self.may_act(thread);
        for rest in 0..world.ready[usize::from(thread)].len() {
            if world.ready[usize::from(thread)][rest] != Ready::Free {
                self.readiness(thread, rest);
            }
        }
    }

    fn readiness(&mut self, thread: u8, rest: usize) {
        let world = self.world;
        let is_timed = world.timed[usize::from(thread)][rest];
        if let Some(left) = world.layout.threads[usize::from(thread)]
            .left
            .filter(|_| is_timed)
        {
            self.sets.reads.insert(left);
        }
        match &world.ready[usize::from(thread)][rest] {
            Ready::Now | Ready::Free => {}
            Ready::When(is_so) => {
                self.term(is_so, &mut Known::default());
            }
            Ready::Notice(slot, _) => {
                self.sets.reads.insert(*slot);
            }
            Ready::Answers(slots, _) => self.sets.reads.extend(slots),
            Ready::Letters { links, .. } => self.reads_links(links),
        }
    }

    fn pause(&mut self, number: usize, known: &mut Known) {
        let world = self.world;
        let pause = &world.layout.pauses[number];
        self.read(pause.paused, known);
        for thread in &world.paused_by[&pause.of] {
            self.dueness(*thread);
        }
        for (client, handler) in world.handlers_stopped_by(pause.of) {
            self.sets
                .reads
                .extend(due_reads(world, Due::Handler(client, handler)));
        }
        for thread in &world.paused_by[&pause.of] {
            self.may_write(world.layout.threads[usize::from(*thread)].acted, known);
        }
        for rule in &pause.rules {
            if let Some(slot) = world.layout.pause_budgets[*rule] {
                self.read(slot, known);
                self.may_write(slot, known);
            }
        }
        self.write(pause.paused, None, known);
        self.see(&Observation::Paused(pause.of), known);
    }

    /// An observation that is surely made.
    fn see(&mut self, observation: &Observation, known: &mut Known) {
        let world = self.world;
        let begin = world.layout.monitors.start;
        let touched = world.monitors.touches(observation);
        for slot in &touched.reads {
            self.read(begin + slot, known);
        }
        for slot in &touched.writes {
            match touched.reads.contains(slot) {
                true => self.may_write(begin + slot, known),
                false => self.write(begin + slot, None, known),
            }
        }
    }

    /// An observation that may be made.
    fn may_see(&mut self, observation: &Observation, known: &mut Known) {
        let mut way = known.clone();
        self.see(observation, &mut way);
        known.join(&way);
    }
}

fn join_at<P: Ord + Copy>(at: &mut BTreeMap<P, Known>, todo: &mut Vec<P>, place: P, known: Known) {
    match at.get_mut(&place) {
        None => {
            at.insert(place, known);
            todo.push(place);
        }
        Some(before) => {
            if before.join(&known) && !todo.contains(&place) {
                todo.push(place);
            }
        }
    }
}

fn world_client(world: &World, thread: u8) -> u8 {
    world.program.threads[usize::from(thread)].client
}

/// The threads that a pause stops.
pub(super) fn paused_threads(
    program: &fencepost_language::program::Program,
    of: PauseTarget,
) -> Vec<u8> {
    match of {
        PauseTarget::Thread(thread) => vec![thread],
        PauseTarget::Node(node) => (0u8..)
            .zip(&program.threads)
            .filter(|(_, thread)| program.clients[usize::from(thread.client)].node == node)
            .map(|(number, _)| number)
            .collect(),
    }
}

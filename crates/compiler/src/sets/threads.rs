//! What the steps of threads and handlers read and write.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_language::program::{LossKind, Machine, Pc};
use fencepost_semantics::interpreter::observation::Observation;

use super::{Walk, join_at, world_client};
use crate::calls::call_slots;
use crate::code::{Op, Routine, Term};
use crate::kind::Ready;
use crate::known::{Known, only, up_to};
use crate::layout::{NoticeSlots, rest_at};
use crate::moved::Moved;
use crate::step::rests;

impl<'a> Walk<'a> {
    pub(super) fn proceeding(&mut self, thread: u8, call: Pc, server: u8) {
        let world = self.world;
        let slots = &world.layout.threads[usize::from(thread)].calls[&call][usize::from(server)];
        self.sets.reads.insert(slots.state);
        self.sets.reads.extend(slots.left);
        let routine = &world.routines[world.calls[&(thread, call)][usize::from(server)]];
        for op in &routine.lines {
            if let Op::WaitUntil(is_so) = op {
                self.term(is_so, &mut Known::default());
            }
        }
    }

    pub(super) fn proceed(&mut self, thread: u8, call: Pc, server: u8, known: &mut Known) {
        let world = self.world;
        let number = world.calls[&(thread, call)][usize::from(server)];
        let routine = &world.routines[number];
        let code = &world.program.codes[usize::from(routine.code)];
        let begins: Vec<Pc> = code.rests.iter().map(|rest| rest.pc + 1).collect();
        self.lines(number, begins, known.clone(), known);
        let machine = routine
            .is
            .server
            .map(|(service, server)| Machine::Server(service, server));
        if let Some(machine) = machine {
            self.is_cut_off(machine, world.program.home(thread), known);
        }
        if let (Some((service, _)), Some(operation)) = (routine.is.server, routine.is.operation) {
            self.loses(service, operation, LossKind::Answer, known);
        }
        if let Some(slots) = call_slots(world, routine.is) {
            self.may_note(slots, known);
        }
    }

    pub(super) fn act(&mut self, thread: u8, rest: u16, known: &mut Known) {
        let world = self.world;
        let slots = &world.layout.threads[usize::from(thread)];
        self.may_act(thread);
        self.readiness(thread, rest.into());
        if let Ready::When(is_so) = &world.ready[usize::from(thread)][usize::from(rest)] {
            self.refine(is_so, true, known);
        }
        known.learn(slots.pc, only(rest));
        self.write(slots.acted, only(1), known);
        let number = world.threads[usize::from(thread)];
        let routine = &world.routines[number];
        self.begin(routine, &[], known);
        let first = world.program.codes[usize::from(routine.code)].rests[usize::from(rest)].pc;
        self.thread_lines(thread, routine, first, known);
    }

    /// Walks a step of a thread from a line to all its ends.
    pub(super) fn thread_lines(
        &mut self,
        thread: u8,
        routine: &'a Routine,
        first: Pc,
        known: &Known,
    ) {
        // A place: the line, whether it is being left, had an effect, and passed a label.
        type Place = (Pc, bool, bool, bool);
        let mut at: BTreeMap<Place, Known> = BTreeMap::new();
        let mut todo: Vec<Place> = vec![(first, true, false, false)];
        at.insert(todo[0], known.clone());
        while let Some(place) = todo.pop() {
            let (pc, leaving, effective, passed) = place;
            let mut now = at[&place].clone();
            let mut next: Vec<(Place, Known)> = Vec::new();
            let after = |effective| (pc + 1, false, effective, passed);
            match routine.lines.get(usize::from(pc)) {
                None | Some(Op::Stop | Op::End) => self.stops(thread, true, &mut now),
                Some(Op::Step) if effective || passed => self.rests(thread, routine, pc, &mut now),
                Some(Op::Step) => next.push(((pc + 1, false, effective, true), now)),
                Some(Op::Jump(to)) => next.push(((*to, false, effective, passed), now)),
                Some(Op::Branch(is_so, otherwise)) => {
                    for (pc, known) in self.sides(is_so, pc, *otherwise, now) {
                        next.push(((pc, false, effective, passed), known));
                    }
                }
                Some(Op::Wait { .. } | Op::WaitUntil(_) | Op::WaitAny | Op::NextTick)
                    if leaving =>
                {
                    next.push((after(effective), now));
                }
                Some(op @ (Op::Wait { .. } | Op::WaitUntil(_) | Op::WaitAny | Op::NextTick)) => {
                    if let Op::Wait { least, most } = op {
                        self.term(least, &mut now);
                        most.as_ref().map(|most| self.term(most, &mut now));
                    }
                    self.rests(thread, routine, pc, &mut now);
                }
                Some(Op::Either(ways)) => {
                    let effective = effective || ways.len() > 1;
                    for way in ways {
                        next.push(((*way, false, effective, passed), now.clone()));
                    }
                }
                Some(Op::Await {
                    notice,
                    into,
                    within,
                }) => {
                    let client = world_client(self.world, thread);
                    if let Some(slots) =
                        &self.world.layout.notices[usize::from(client)][usize::from(*notice)]
                    {
                        self.read(slots.state, &now);
                    }
                    if !leaving {
                        let mut rests = now.clone();
                        within.as_ref().map(|term| self.term(term, &mut rests));
                        self.rests(thread, routine, pc, &mut rests);
                    }
                    self.takes(client, *notice, &mut now);
                    if let Some(place) = into {
                        self.store(place, None, &mut now);
                    }
                    next.push((after(true), now));
                }
                Some(Op::Call(call)) if call.travels => {
                    if leaving && self.can_begin_at(routine, pc) {
                        next.push(((pc, false, effective, passed), now.clone()));
                    }
                    if leaving {
                        self.hears(thread, call, &mut now);
                    } else {
                        self.posts(thread, call, &mut now);
                        self.rests(thread, routine, pc, &mut now.clone());
                    }
                    self.answers(call, &mut now);
                    next.push((after(effective || !leaving), now));
                }
                Some(Op::Send(call)) if call.travels => {
                    self.posts(thread, call, &mut now);
                    next.push((after(true), now));
                }
                Some(Op::Call(call)) if leaving && call.waits => {
                    if self.can_begin_at(routine, pc) {
                        next.push(((pc, false, effective, passed), now.clone()));
                    }
                    let slots = &self.world.layout.threads[usize::from(thread)].calls[&pc];
                    for slots in slots {
                        self.reads_call(slots, &now);
                        self.forgets_call(slots, &mut now);
                    }
                    self.signals_reads(routine, call, &mut now);
                    self.answers(call, &mut now);
                    next.push((after(effective), now));
                }
                Some(Op::Call(call)) => {
                    self.call(routine, call, &mut now);
                    if let Some(slots) = self.world.layout.threads[usize::from(thread)]
                        .calls
                        .get(&pc)
                    {
                        for slots in slots {
                            self.may_note(slots, &mut now);
                        }
                        self.rests(thread, routine, pc, &mut now.clone());
                    }
                    self.answers(call, &mut now);
                    next.push((after(true), now));
                }
                Some(Op::Send(call)) => {
                    self.call(routine, call, &mut now);
                    next.push((after(true), now));
                }
                Some(op) => {
                    self.effect(routine, op, &mut now);
                    if let Op::StopThread(other) = op
                        && *other == thread
                    {
                        self.ends(
                            world_client(self.world, thread),
                            Moved::Thread(thread),
                            &mut now,
                        );
                        continue;
                    }
                    next.push((after(true), now));
                }
            }
            for (place, known) in next {
                join_at(&mut at, &mut todo, place, known);
            }
        }
    }

    /// Whether a thread can begin at this line: then a call at which it rests may not have been made.
    pub(super) fn can_begin_at(&self, routine: &Routine, pc: Pc) -> bool {
        let code = &self.world.program.codes[usize::from(routine.code)];
        code.rests_first() == pc
    }

    /// The sides of a branch that are possible, with what is known there.
    pub(super) fn sides(
        &mut self,
        is_so: &Term,
        pc: Pc,
        otherwise: Pc,
        mut now: Known,
    ) -> Vec<(Pc, Known)> {
        let possible = self.term(is_so, &mut now);
        let mut sides = Vec::new();
        for (truth, pc) in [(true, pc + 1), (false, otherwise)] {
            let can = possible
                .as_ref()
                .is_none_or(|values| values.iter().any(|value| value.is_yes() == truth));
            let mut known = now.clone();
            if can && self.refine(is_so, truth, &mut known) {
                sides.push((pc, known));
            }
        }
        sides
    }

    pub(super) fn rests(&mut self, thread: u8, routine: &'a Routine, pc: Pc, known: &mut Known) {
        let world = self.world;
        let code = &world.program.codes[usize::from(routine.code)];
        let Some(rest) = rest_at(code, pc) else {
            return;
        };
        let slots = &world.layout.threads[usize::from(thread)];
        self.write(slots.pc, only(rest), known);
        if let Some(left) = slots.left {
            self.write(left, None, known);
        }
        for local in &code.rests[usize::from(rest)].forget.locals {
            if let Some(Some(var)) = slots.locals.get(usize::from(*local)) {
                self.reset(var, known);
            }
        }
        let client = world_client(world, thread);
        if world.wants[usize::from(thread)]
            && routine.lines.get(usize::from(pc)) == Some(&Op::WaitAny)
        {
            self.see(&Observation::Rests(client), known);
        }
        self.ends(client, Moved::Thread(thread), known);
    }

    pub(super) fn stops(&mut self, thread: u8, ends: bool, known: &mut Known) {
        let world = self.world;
        let slots = &world.layout.threads[usize::from(thread)];
        self.read(slots.pc, known);
        self.write(slots.pc, only(rests(world, thread)), known);
        if let Some(left) = slots.left {
            self.may_write(left, known);
        }
        for var in slots.locals.iter().flatten() {
            self.may_reset(var, known);
        }
        for slots in slots.calls.values().flatten() {
            self.may_forget_call(slots, known);
        }
        self.gives_up_all(thread, known);
        let client = world_client(world, thread);
        self.may_see(&Observation::Stopped(thread), known);
        if world.wants[usize::from(thread)] {
            self.may_see(&Observation::Rests(client), known);
        }
        if ends {
            self.ends(client, Moved::Thread(thread), known);
        }
    }

    /// A step of a client ends; `moved` is the thread that came to rest, if one did.
    pub(super) fn ends(&mut self, client: u8, moved: Moved, known: &mut Known) {
        self.forgets(client, moved, known);
        self.follows_timers(known);
    }

    /// Beliefs that depend on timers follow those that may have been set.
    pub(super) fn follows_timers(&mut self, known: &mut Known) {
        let world = self.world;
        for belief in &world.layout.beliefs {
            let set = belief.timers.iter().copied();
            let set: Vec<u16> = set.filter(|timer| known.is_touched(*timer)).collect();
            if set.is_empty() {
                continue;
            }
            self.read(belief.slot, known);
            // Whether a timer ran before this is looked at, unless the belief is new.
            if !known.is_written(belief.slot) {
                self.sets.reads.extend(&set);
            }
            let (client, lock) = (belief.client, belief.lock);
            for timer in set {
                self.read(timer, known);
            }
            for now in [false, true] {
                self.may_see(&Observation::Believes { client, lock, now }, known);
            }
        }
    }

    /// What no thread of a client can read any more.
    pub(super) fn forgets(&mut self, client: u8, moved: Moved, known: &mut Known) {
        let world = self.world;
        if world.keeps {
            return;
        }
        let forget = &world.forget[usize::from(client)];
        let mut places: Vec<(u8, u16, Vec<u16>)> = Vec::new();
        for thread in &forget.threads {
            let pc = world.layout.threads[usize::from(*thread)].pc;
            let most = rests(world, *thread);
            let numbers = known.numbers(pc).or_else(|| up_to(most));
            let possible = (0..=most).filter(|at| {
                numbers.is_none_or(|numbers| only(*at).is_none_or(|bit| numbers & bit != 0))
            });
            places.push((*thread, pc, possible.collect()));
        }
        let kind = world.program.clients[usize::from(client)].kind;
        for (variable, var) in (0u16..).zip(&world.layout.clients[usize::from(client)]) {
            if world.program.outlasts_restarts(kind, variable) {
                continue;
            }
            let says = |thread: u8, at: u16| forget.of_state(thread, at, variable);
            match self.all_say(&places, &says, known) {
                Some(true) => self.reset(var, known),
                Some(false) => {}
                None => self.may_reset(var, known),
            }
        }
        for (thread, pc, possible) in &places {
            if !moved.includes(*thread) && !known.is_touched(*pc) {
                continue;
            }
            let all: BTreeSet<u8> = possible
                .iter()
                .flat_map(|at| forget.reads(*thread, *at))
                .copied()
                .collect();
            for data in all {
                let is_sure = possible
                    .iter()
                    .all(|at| forget.reads(*thread, *at).contains(&data));
                let observation = Observation::Forgot(*thread, data);
                if is_sure {
                    self.see(&observation, known);
                } else {
                    self.read(*pc, known);
                    self.may_see(&observation, known);
                }
            }
        }
        for lock in 0..world.program.locks.len() {
            let lock = u8::try_from(lock).unwrap_or(u8::MAX);
            let says = |thread: u8, at: u16| forget.of_grant(thread, at, lock);
            match self.all_say(&places, &says, known) {
                Some(true) => self.see(&Observation::Idle(client, lock), known),
                Some(false) => {}
                None => self.may_see(&Observation::Idle(client, lock), known),
            }
        }
    }

    /// Whether all threads say so where they are, if that is known; otherwise places are read.
    pub(super) fn all_say(
        &mut self,
        places: &[(u8, u16, Vec<u16>)],
        says: &dyn Fn(u8, u16) -> bool,
        known: &Known,
    ) -> Option<bool> {
        let surely = |(thread, _, possible): &(u8, u16, Vec<u16>)| {
            let yes = possible.iter().filter(|at| says(*thread, **at)).count();
            match yes {
                0 => Some(false),
                yes if yes == possible.len() => Some(true),
                _ => None,
            }
        };
        let answers: Vec<Option<bool>> = places.iter().map(surely).collect();
        if answers.contains(&Some(false)) {
            return Some(false);
        }
        if answers.iter().all(|answer| *answer == Some(true)) {
            return Some(true);
        }
        for ((_, pc, _), answer) in places.iter().zip(&answers) {
            if answer.is_none() {
                self.read(*pc, known);
            }
        }
        None
    }

    pub(super) fn handle(&mut self, client: u8, number: u8, known: &mut Known) {
        let world = self.world;
        let handler = &world.handlers_of(client.into())[usize::from(number)];
        let first = world.program.clients[usize::from(client)].threads.start;
        self.sets
            .reads
            .extend(&world.node_pauses[usize::from(client)]);
        if let Some(slots) = &world.layout.notices[usize::from(client)][usize::from(handler.notice)]
        {
            self.read(slots.state, known);
        }
        self.takes(client, handler.notice, known);
        let routine_number = world.handlers[usize::from(client)][usize::from(number)];
        let routine = &world.routines[routine_number];
        self.begin(routine, &[None], known);
        for mut end in self.handler_lines(routine, known) {
            self.ends(client, Moved::Thread(first), &mut end);
        }
    }

    /// Walks the lines of a handler, or of `on restart`, and says what is known at each of their ends.
    pub(super) fn handler_lines(&mut self, routine: &'a Routine, known: &Known) -> Vec<Known> {
        let mut at: BTreeMap<Pc, Known> = BTreeMap::from([(0, known.clone())]);
        let mut ends: BTreeMap<Pc, Known> = BTreeMap::new();
        let mut todo = vec![0];
        while let Some(pc) = todo.pop() {
            let mut now = at[&pc].clone();
            let mut next = Vec::new();
            match routine.lines.get(usize::from(pc)) {
                None | Some(Op::Stop | Op::End) => {
                    ends.insert(pc, now);
                }
                Some(Op::Step) => next.push((pc + 1, now)),
                Some(Op::Jump(to)) => next.push((*to, now)),
                Some(Op::Branch(is_so, otherwise)) => next = self.sides(is_so, pc, *otherwise, now),
                Some(Op::Either(ways)) => {
                    next.extend(ways.iter().map(|way| (*way, now.clone())));
                }
                Some(Op::Call(call)) => {
                    self.call(routine, call, &mut now);
                    self.answers(call, &mut now);
                    next.push((pc + 1, now));
                }
                Some(Op::Send(call)) if call.travels => {
                    self.posts(self.world.thread_of(routine), call, &mut now);
                    next.push((pc + 1, now));
                }
                Some(Op::Send(call)) => {
                    self.call(routine, call, &mut now);
                    next.push((pc + 1, now));
                }
                Some(op) => {
                    self.effect(routine, op, &mut now);
                    next.push((pc + 1, now));
                }
            }
            for (place, known) in next {
                join_at(&mut at, &mut todo, place, known);
            }
        }
        ends.into_values().collect()
    }

    pub(super) fn takes(&mut self, client: u8, notice: u8, known: &mut Known) {
        for cell in self
            .world
            .notice_queue(client, notice)
            .into_iter()
            .flat_map(NoticeSlots::all)
        {
            self.read(cell, known);
            self.may_write(cell, known);
        }
        self.may_see(&Observation::TookNotice(client, notice), known);
    }
}

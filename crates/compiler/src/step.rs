//! Steps of threads and handlers, acts of servers, faults: what one event executes.

use fencepost_language::program::{CodeId, Pc};
use fencepost_semantics::interpreter::observation::Observation;

use super::calls::Outcome;
use super::code::{Op, Routine, Term};
use super::kind::{Due, GroupKind, Ready};
use super::layout::{CALL_WAITS, CALL_YES, NoticeSlots, rest_at};
use super::moved::Moved;
use super::run::{Done, Run, wrong};
use super::value::Val;
use super::world::World;

/// What a step does next.
enum Next {
    /// The line after.
    Line(Pc),
    /// The thread rests here, and waits so long.
    Rest(Pc, u16),
    /// The thread stops.
    Stop,
}

/// What a step has done so far.
#[derive(Default)]
struct Stepped {
    /// Whether a line had an effect.
    effective: bool,
    /// Whether a label was passed.
    passed: bool,
}

impl<'a> Run<'a> {
    /// Executes the event of a group, if it can happen: whether it has.
    ///
    /// `acts` are those whose countdowns may begin or end with it.
    pub(super) fn event(&mut self, kind: &GroupKind, acts: &[usize]) -> Done<bool> {
        let world = self.world;
        if !self.can_happen(kind)? {
            return Ok(false);
        }
        match kind {
            GroupKind::Resume(pause) => {
                let pause = &world.layout.pauses[*pause];
                self.cells[usize::from(pause.paused)] = 0;
                self.see(&Observation::Resumed(pause.of));
            }
            GroupKind::Pause(pause) => self.pause(*pause)?,
            GroupKind::Act { thread, rest } => self.act(*thread, *rest)?,
            GroupKind::Handle { client, handler } => self.handle(*client, *handler)?,
            GroupKind::Proceed {
                thread,
                call,
                server,
            } => self.proceed(*thread, *call, *server)?,
            GroupKind::Deliver(letter) => self.deliver(*letter)?,
            GroupKind::Arrive { client, notice } => {
                if let Some(slots) = self.mailbox(*client, *notice) {
                    self.cells[usize::from(slots.state)] = 1;
                }
            }
            GroupKind::Serve(act) => {
                let act = &world.acts[*act];
                let routine = &world.routines[act.routine];
                self.see(&Observation::Acted {
                    service: act.service,
                    server: act.server,
                    act: act.number,
                });
                self.alone(routine, &act.bound)?;
            }
            GroupKind::Fault(fault) => {
                let fault = &world.faults[*fault];
                if let Some(budget) = fault.budget {
                    self.cells[usize::from(budget)] -= 1;
                }
                self.kind.faults += 1;
                let routine = &world.routines[fault.routine];
                self.see(&Observation::Faulted {
                    service: fault.service,
                    server: fault.server,
                    fault: fault.number,
                });
                self.alone(routine, &fault.bound)?;
            }
            GroupKind::Recover(machine) => self.recover(*machine)?,
            GroupKind::Restart(machine) => self.restart(*machine)?,
            GroupKind::Crash(machine) => self.crash(*machine),
            GroupKind::Part => self.part()?,
            GroupKind::Heal => self.heal(),
            GroupKind::Begin => self.settle_all()?,
            GroupKind::Jump { rule, clock } => self.jump(*rule, *clock)?,
        }
        self.count_acts_down(acts)?;
        Ok(true)
    }

    /// Whether the event of a group can happen.
    fn can_happen(&mut self, kind: &GroupKind) -> Done<bool> {
        let world = self.world;
        if *kind == GroupKind::Begin || !self.has_begun() {
            return Ok(*kind == GroupKind::Begin && !self.has_begun());
        }
        if let GroupKind::Serve(act) = kind {
            return self.can_serve(*act);
        }
        let can = match kind {
            GroupKind::Serve(_) | GroupKind::Begin => false,
            GroupKind::Jump { rule, .. } => self.can_jump(*rule),
            GroupKind::Part => self.can_part(),
            GroupKind::Heal => self.is_apart() && self.nobody_has_acted(),
            GroupKind::Resume(pause) => {
                self.is(world.layout.pauses[*pause].paused) && self.nobody_has_acted()
            }
            GroupKind::Pause(pause) => self.can_pause(*pause)?,
            GroupKind::Act { thread, rest } => self.can_act(*thread, *rest)?,
            GroupKind::Handle { client, handler } => self.can_handle(*client, *handler),
            GroupKind::Proceed {
                thread,
                call,
                server,
            } => self.can_proceed(*thread, *call, *server)?.is_some(),
            GroupKind::Deliver(letter) => self.can_deliver(*letter)?.is_some(),
            GroupKind::Arrive { client, notice } => self
                .mailbox(*client, *notice)
                .is_some_and(|slots| self.cells[usize::from(slots.state)] >= 2),
            GroupKind::Fault(fault) => {
                let fault = &world.faults[*fault];
                let has_room = fault
                    .budget
                    .is_none_or(|slot| self.cells[usize::from(slot)] > 0);
                has_room
                    && match &fault.condition {
                        Some(is_so) => self.is_yes(is_so)?,
                        None => true,
                    }
            }
            GroupKind::Recover(at) => {
                self.is_down(world.layout.machines[*at].of) && self.nobody_has_acted()
            }
            GroupKind::Restart(at) => {
                let machine = &world.layout.machines[*at];
                !self.is_down(machine.of) && self.crash_rule(&machine.restarts).is_some()
            }
            GroupKind::Crash(at) => {
                let machine = &world.layout.machines[*at];
                !self.is_down(machine.of) && self.crash_rule(&machine.crashes).is_some()
            }
        };
        Ok(can && (kind.can_come_first() || !self.has_to_arrive()) && !self.is_any_act_due()?)
    }

    fn is(&self, slot: u16) -> bool {
        self.cells[usize::from(slot)] > 0
    }

    pub(super) fn nobody_has_acted(&self) -> bool {
        self.world
            .layout
            .threads
            .iter()
            .all(|thread| !self.is(thread.acted))
    }

    fn is_paused(&self, thread: u8) -> bool {
        self.world.is_paused(thread, &self.cells)
    }

    /// Whether a thread that rests here can take its step.
    fn can_act(&mut self, thread: u8, rest: u16) -> Done<bool> {
        let world = self.world;
        let slots = &world.layout.threads[usize::from(thread)];
        if self.cells[usize::from(slots.pc)] != rest
            || self.is(slots.acted)
            || self.is_paused(thread)
        {
            return Ok(false);
        }
        let is_timed = world.timed[usize::from(thread)][usize::from(rest)];
        let waits = is_timed && slots.left.is_some_and(|left| self.is(left));
        match &world.ready[usize::from(thread)][usize::from(rest)] {
            Ready::Now | Ready::Free => Ok(!waits),
            Ready::When(is_so) => Ok(!waits && self.is_yes(is_so)?),
            Ready::Notice(slot, has_end) => {
                Ok(self.cells[usize::from(*slot)] == 1 || *has_end && !waits)
            }
            Ready::Answers(servers, enough) => Ok(self.is_answered(servers, *enough)),
            Ready::Letters { links, .. } if !self.is_under_way(links) => Ok(!waits),
            Ready::Letters {
                links,
                enough,
                counts,
                has_end,
            } => Ok(*has_end && !waits || self.has_heard(links, *enough, *counts)),
        }
    }

    pub(super) fn is_answered(&self, servers: &[u16], enough: u8) -> bool {
        let states = || servers.iter().map(|slot| self.cells[usize::from(*slot)]);
        let positive = states().filter(|state| *state == CALL_YES).count();
        positive >= usize::from(enough) || states().all(|state| state < CALL_WAITS)
    }

    /// Whether a thread has to take its step before the tick ends.
    pub(super) fn is_due(&mut self, thread: u8) -> Done<bool> {
        Ok(!self.world.any_pace[usize::from(thread)] && self.is_ready(thread)?)
    }

    /// Whether a thread can take a step that it may not put off for ever.
    fn is_ready(&mut self, thread: u8) -> Done<bool> {
        let world = self.world;
        let pc = self.cells[usize::from(world.layout.threads[usize::from(thread)].pc)];
        match world.ready[usize::from(thread)].get(usize::from(pc)) {
            None | Some(Ready::Free) => Ok(false),

            Some(_) => self.can_act(thread, pc),
        }
    }

    fn can_pause(&mut self, pause: usize) -> Done<bool> {
        let world = self.world;
        let pause = &world.layout.pauses[pause];
        let Some(rule) = self
            .pause_rule(&pause.rules)
            .filter(|_| !self.is(pause.paused))
        else {
            return Ok(false);
        };
        let is_endless = world.program.adversary.pauses[rule].length.is_none();
        for thread in &world.paused_by[&pause.of] {
            let rest = self.cells[usize::from(world.layout.threads[usize::from(*thread)].pc)];
            let idles =
                world.idles_as_holder[usize::from(*thread)].get(usize::from(rest)) == Some(&true);
            if is_endless && idles || self.is_ready(*thread)? {
                return Ok(true);
            }
        }
        Ok(world
            .handlers_stopped_by(pause.of)
            .into_iter()
            .any(|(client, handler)| self.can_handle(client, handler)))
    }

    /// The first of these rules that may be used once more.
    fn pause_rule(&self, rules: &[usize]) -> Option<usize> {
        let budgets = &self.world.layout.pause_budgets;
        rules
            .iter()
            .copied()
            .find(|rule| budgets[*rule].is_none_or(|slot| self.is(slot)))
    }

    fn pause(&mut self, number: usize) -> Done<()> {
        let world = self.world;
        let pause = &world.layout.pauses[number];
        let Some(rule) = self.pause_rule(&pause.rules) else {
            return Ok(());
        };
        for thread in &world.paused_by[&pause.of] {
            if self.is_due(*thread)? {
                self.cells[usize::from(world.layout.threads[usize::from(*thread)].acted)] = 1;
            }
        }
        let length = world.program.adversary.pauses[rule].length;
        self.cells[usize::from(pause.paused)] = 1 + length.unwrap_or(0);
        if let Some(slot) = world.layout.pause_budgets[rule] {
            self.cells[usize::from(slot)] -= 1;
        }
        self.kind.faults += 1;
        self.see(&Observation::Paused(pause.of));
        Ok(())
    }

    fn mailbox(&self, client: u8, notice: u8) -> Option<&'a NoticeSlots> {
        let world = self.world;
        world.layout.notices[usize::from(client)][usize::from(notice)].as_ref()
    }

    /// Whether a notice is there and its handler can run.
    pub(super) fn can_handle(&self, client: u8, handler: u8) -> bool {
        let world = self.world;
        let known = &world.program.clients[usize::from(client)];
        let handler = &world.program.kinds[usize::from(known.kind)].handlers[usize::from(handler)];
        let is_there = self
            .mailbox(client, handler.notice)
            .is_some_and(|slots| self.cells[usize::from(slots.state)] == 1);
        is_there
            && !world.node_pauses[usize::from(client)]
                .iter()
                .any(|slot| self.is(*slot))
    }

    /// The rest at which an operation waits that can go on, and whether it has to.
    pub(super) fn can_proceed(&mut self, thread: u8, call: Pc, server: u8) -> Done<Option<bool>> {
        let world = self.world;
        let slots = &world.layout.threads[usize::from(thread)].calls[&call][usize::from(server)];
        let state = self.cells[usize::from(slots.state)];
        if state < CALL_WAITS || slots.left.is_some_and(|left| self.is(left)) {
            return Ok(None);
        }
        let routine = world.calls[&(thread, call)][usize::from(server)];
        self.can_go_on(routine, state - CALL_WAITS)
    }

    /// Whether an operation that waits at one of its rests can go on, and whether it has to.
    pub(super) fn can_go_on(&mut self, routine: usize, rest: u16) -> Done<Option<bool>> {
        let routine = &self.world.routines[routine];
        let code = &self.world.program.codes[usize::from(routine.code)];
        let rest = &code.rests[usize::from(rest)];
        Ok(match routine.lines.get(usize::from(rest.pc)) {
            Some(Op::WaitUntil(is_so)) => self.is_yes(is_so)?.then_some(true),
            Some(Op::Wait { most, .. }) => Some(most.is_some()),
            _ => None,
        })
    }

    fn proceed(&mut self, thread: u8, call: Pc, server: u8) -> Done<()> {
        let world = self.world;
        let slots = &world.layout.threads[usize::from(thread)].calls[&call][usize::from(server)];
        let state = self.cells[usize::from(slots.state)];
        let routine = &world.routines[world.calls[&(thread, call)][usize::from(server)]];
        let code = &world.program.codes[usize::from(routine.code)];
        let pc = code.rests[usize::from(state - CALL_WAITS)].pc;
        let mut outcome = self.operation(routine, pc, true)?;
        if outcome != Outcome::Waits && !self.gets_to(routine, world.program.home(thread)) {
            outcome = Outcome::Silence;
        }
        let mut outcomes = [(server, outcome)];
        if let Op::Call(call) =
            &world.routines[world.threads[usize::from(thread)]].lines[usize::from(call)]
        {
            self.lose_answers(thread, call, &mut outcomes)?;
        }
        self.note_answer(slots, &outcomes[0].1)
    }

    /// An act of a server, or a fault: code that nobody calls.
    pub(super) fn alone(&mut self, routine: &Routine, bound: &[Val]) -> Done<()> {
        self.begin(routine, bound)?;
        self.operation(routine, 0, false)?;
        Ok(())
    }

    fn can_serve(&mut self, number: usize) -> Done<bool> {
        let act = &self.world.acts[number];
        if self.is_act_due(number)? {
            return Ok(true);
        }
        let Some(countdown) = act.countdown else {
            return Ok(false);
        };
        let left = self.cells[usize::from(countdown)];
        let may = left > 0 && (self.nobody_has_acted() || left == act.within + 1);
        Ok(may && !self.has_to_arrive() && !self.is_any_act_due()?)
    }

    pub(super) fn is_act_due(&mut self, number: usize) -> Done<bool> {
        let act = &self.world.acts[number];
        match act.countdown {
            Some(countdown) => Ok(self.cells[usize::from(countdown)] == 1),
            None => self.is_yes(&act.condition),
        }
    }

    pub(super) fn is_any_act_due(&mut self) -> Done<bool> {
        for act in 0..self.world.acts.len() {
            if self.is_act_due(act)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether this keeps the tick from ending.
    pub(super) fn keeps_tick(&mut self, due: Due) -> Done<bool> {
        match due {
            Due::Thread(thread) => self.is_due(thread),
            Due::Handler(client, handler) => Ok(self.can_handle(client, handler)),
            Due::Notice(client, notice) => {
                let slots = self.mailbox(client, notice);
                Ok(slots.is_some_and(|slots| self.cells[usize::from(slots.state)] == 2))
            }
            Due::Operation(thread, call, server) => {
                Ok(self.can_proceed(thread, call, server)? == Some(true))
            }
            Due::Link(link) => Ok(self.is(self.world.layout.links[link].due)),
            Due::Letter(letter) => Ok(self.can_deliver(letter)? == Some(true)),
            Due::Act(act) => self.is_act_due(act),
            Due::Beginning => Ok(!self.has_begun()),
        }
    }

    /// Countdowns of acts run exactly while their conditions are so.
    pub(super) fn count_acts_down(&mut self, acts: &[usize]) -> Done<()> {
        let world = self.world;
        for act in acts {
            let act = &world.acts[*act];
            let Some(countdown) = act.countdown else {
                continue;
            };
            let is_so = self.is_yes(&act.condition)?;
            let cell = &mut self.cells[usize::from(countdown)];
            *cell = match (is_so, *cell) {
                (false, _) => 0,
                (true, 0) => act.within + 1,
                (true, left) => left,
            };
        }
        Ok(())
    }

    /// A thread takes its step.
    fn act(&mut self, thread: u8, rest: u16) -> Done<()> {
        let world = self.world;
        let routine = &world.routines[world.threads[usize::from(thread)]];
        let slots = &world.layout.threads[usize::from(thread)];
        self.cells[usize::from(slots.acted)] = 1;
        self.kind.marks |= world.act_marks[usize::from(thread)];
        self.begin(routine, &[])?;
        let code = &world.program.codes[usize::from(routine.code)];
        let mut pc = code.rests[usize::from(rest)].pc;
        let (mut stepped, mut leaving) = (Stepped::default(), true);
        loop {
            self.line(routine, pc)?;
            let next = self.thread_line(thread, routine, pc, leaving, &mut stepped)?;
            leaving = false;
            match next {
                Next::Line(next) => pc = next,
                Next::Rest(pc, left) => {
                    self.thread_rests(thread, pc, left)?;
                    break;
                }
                Next::Stop => {
                    self.stop(thread);
                    break;
                }
            }
            // Somebody else's line, or an own one, has stopped it.
            if self.cells[usize::from(slots.pc)] == rests(world, thread) {
                break;
            }
        }
        let client = world.program.threads[usize::from(thread)].client;
        self.forget(client, Moved::Thread(thread));
        self.follow_timers();
        Ok(())
    }

    fn thread_line(
        &mut self,
        thread: u8,
        routine: &'a Routine,
        pc: Pc,
        leaving: bool,
        stepped: &mut Stepped,
    ) -> Done<Next> {
        let Some(op) = routine.lines.get(usize::from(pc)) else {
            return Ok(Next::Stop);
        };
        let next = match op {
            Op::Step if stepped.effective || stepped.passed => Next::Rest(pc, 0),
            Op::Step => {
                stepped.passed = true;
                Next::Line(pc + 1)
            }
            Op::Jump(to) => Next::Line(*to),
            Op::Branch(is_so, otherwise) => {
                Next::Line(self.branch(routine, pc, is_so, *otherwise)?)
            }
            Op::Wait { .. } | Op::WaitUntil(_) | Op::WaitAny | Op::NextTick if leaving => {
                Next::Line(pc + 1)
            }
            Op::WaitUntil(_) | Op::WaitAny | Op::NextTick => Next::Rest(pc, 0),
            Op::Wait { least, most } => {
                let least = self.ticks(least)?;
                let most = most.as_ref().map(|term| self.ticks(term)).transpose()?;
                if least == 0 {
                    return wrong("a thread waits for 0 ticks");
                }
                let length = self.choose_length(least, most)?;
                Next::Rest(pc, self.pace(thread, length))
            }
            Op::Either(ways) => {
                stepped.effective |= ways.len() > 1;
                Next::Line(ways[self.choose(ways.len())?])
            }
            Op::Await {
                notice,
                into,
                within,
            } => {
                let client = self.world.program.threads[usize::from(thread)].client;
                if !leaving {
                    let left = within.as_ref().map_or(Ok(0), |term| self.ticks(term))?;
                    return Ok(Next::Rest(pc, left));
                }
                let value = self.take_notice(client, *notice);
                if let Some(place) = into {
                    self.store_notice(place, value.as_ref())?;
                }
                stepped.effective = true;
                Next::Line(pc + 1)
            }
            Op::Call(call) if leaving && self.is_under_way(&call.links) => {
                let outcomes = self.hear(thread, call);
                self.answer(routine, call, &outcomes)?;
                Next::Line(pc + 1)
            }
            Op::Call(call) if call.travels => {
                if self.post(thread, call, true)? {
                    let within = call.within.as_ref().map(|term| self.ticks(term));
                    return Ok(Next::Rest(pc, within.transpose()?.unwrap_or(0)));
                }
                self.answer(routine, call, &[])?;
                stepped.effective = true;
                Next::Line(pc + 1)
            }
            Op::Send(call) if call.travels => {
                self.post(thread, call, false)?;
                stepped.effective = true;
                Next::Line(pc + 1)
            }
            Op::Call(call) if leaving && call.waits && self.has_called(thread, pc) => {
                let slots = &self.world.layout.threads[usize::from(thread)].calls[&pc];
                let outcomes = self.noted_answers(slots);
                slots.iter().for_each(|slots| self.forget_call(slots));
                self.answer(routine, call, &outcomes)?;
                Next::Line(pc + 1)
            }
            Op::Call(call) => {
                let outcomes = self.ask(routine, call, false)?;
                if outcomes
                    .iter()
                    .any(|(_, outcome)| *outcome == super::calls::Outcome::Waits)
                {
                    let slots = &self.world.layout.threads[usize::from(thread)].calls[&pc];
                    self.note_answers(slots, &outcomes)?;
                    return Ok(Next::Rest(pc, 0));
                }
                if let Some(slots) = self.world.layout.threads[usize::from(thread)]
                    .calls
                    .get(&pc)
                {
                    slots.iter().for_each(|slots| self.forget_call(slots));
                }
                self.answer(routine, call, &outcomes)?;
                stepped.effective = true;
                Next::Line(pc + 1)
            }
            Op::Send(call) => {
                self.ask(routine, call, true)?;
                stepped.effective = true;
                Next::Line(pc + 1)
            }
            Op::Stop | Op::End => Next::Stop,
            op => {
                self.effect(routine, op)?;
                stepped.effective = true;
                Next::Line(pc + 1)
            }
        };
        Ok(next)
    }

    /// Whether servers were asked in a call at which a thread rests: it may begin there.
    fn has_called(&self, thread: u8, pc: Pc) -> bool {
        let slots = &self.world.layout.threads[usize::from(thread)].calls[&pc];
        !self.noted_answers(slots).is_empty()
    }

    /// Takes a notice: its value, `yes` if it has none; nothing if it is not there.
    fn take_notice(&mut self, client: u8, notice: u8) -> Option<Val> {
        let world = self.world;
        let slots = world.layout.notices[usize::from(client)][usize::from(notice)].as_ref()?;
        if self.cells[usize::from(slots.state)] != 1 {
            return None;
        }
        self.see(&Observation::TookNotice(client, notice));
        let value = slots.value.as_ref().map_or(Val::yes_no(true), |var| {
            var.shape.decode(&self.cells[usize::from(var.at)..])
        });
        let queue = world.notice_queue(client, notice);
        for pair in queue.windows(2) {
            for (to, from) in pair[0].all().zip(pair[1].all()) {
                self.cells[usize::from(to)] = self.cells[usize::from(from)];
            }
        }
        for slot in queue.last()?.all() {
            self.cells[usize::from(slot)] = world.layout.initial[usize::from(slot)];
        }
        Some(value)
    }

    fn store_notice(&mut self, place: &super::code::Addr, value: Option<&Val>) -> Done<()> {
        let absent = super::layout::empty(&place.shape);
        self.store(place, value.unwrap_or(&absent))
    }

    fn handle(&mut self, client: u8, number: u8) -> Done<()> {
        let world = self.world;
        let known = &world.program.clients[usize::from(client)];
        let handler = &world.program.kinds[usize::from(known.kind)].handlers[usize::from(number)];
        let routine = &world.routines[world.handlers[usize::from(client)][usize::from(number)]];
        let value = self
            .take_notice(client, handler.notice)
            .unwrap_or(Val::None);
        match handler.takes_value {
            true => self.begin(routine, &[value])?,
            false => self.begin(routine, &[])?,
        }
        self.handler_lines(routine)?;
        // What it reads and writes is read and written by the first thread.
        self.forget(client, Moved::Thread(known.threads.start));
        self.follow_timers();
        Ok(())
    }

    /// Executes the lines of a handler, or of `on restart`.
    pub(super) fn handler_lines(&mut self, routine: &Routine) -> Done<()> {
        let mut pc = 0;
        loop {
            self.line(routine, pc)?;
            let Some(op) = routine.lines.get(usize::from(pc)) else {
                break;
            };
            match op {
                Op::Step => pc += 1,
                Op::Jump(to) => pc = *to,
                Op::Branch(is_so, otherwise) => pc = self.branch(routine, pc, is_so, *otherwise)?,
                Op::Either(ways) => pc = ways[self.choose(ways.len())?],
                Op::Send(call) if call.travels => {
                    self.post(self.world.thread_of(routine), call, false)?;
                    pc += 1;
                }
                Op::Call(call) | Op::Send(call) => {
                    let is_call = matches!(op, Op::Call(_));
                    let outcomes = self.ask(routine, call, !is_call)?;
                    if is_call {
                        self.answer(routine, call, &outcomes)?;
                    }
                    pc += 1;
                }
                Op::Stop | Op::End => break,
                op => {
                    self.effect(routine, op)?;
                    pc += 1;
                }
            }
        }
        Ok(())
    }

    /// A thread rests at a line, and waits so long.
    fn thread_rests(&mut self, thread: u8, pc: Pc, left: u16) -> Done<()> {
        let world = self.world;
        let routine = &world.routines[world.threads[usize::from(thread)]];
        let code = &world.program.codes[usize::from(routine.code)];
        let Some(rest) = rest_at(code, pc) else {
            return wrong("a thread stops where it cannot rest");
        };
        let slots = &world.layout.threads[usize::from(thread)];
        self.cells[usize::from(slots.pc)] = rest;
        if let Some(slot) = slots.left {
            self.cells[usize::from(slot)] = left;
        }
        for local in &code.rests[usize::from(rest)].forget.locals {
            if let Some(Some(var)) = slots.locals.get(usize::from(*local)) {
                self.reset(var);
            }
        }
        if world.wants[usize::from(thread)]
            && routine.lines.get(usize::from(pc)) == Some(&Op::WaitAny)
        {
            self.see(&Observation::Rests(
                world.program.threads[usize::from(thread)].client,
            ));
        }
        Ok(())
    }

    /// Starts a thread; its first step is in the next tick.
    pub(super) fn start(&mut self, thread: u8) -> Done<()> {
        let world = self.world;
        let slots = &world.layout.threads[usize::from(thread)];
        if self.cells[usize::from(slots.pc)] != rests(world, thread) {
            return wrong("a thread is started that runs");
        }
        self.cells[usize::from(slots.pc)] = world.first_rests[usize::from(thread)];
        self.cells[usize::from(slots.acted)] = 1;
        let code =
            &world.program.codes[usize::from(world.program.threads[usize::from(thread)].code)];
        if let Some(left) = slots.left {
            self.cells[usize::from(left)] = code.waits_first();
        }
        self.see(&Observation::Started(thread));
        Ok(())
    }

    /// Stops a thread, if it runs.
    pub(super) fn stop(&mut self, thread: u8) {
        let world = self.world;
        let slots = &world.layout.threads[usize::from(thread)];
        if self.cells[usize::from(slots.pc)] == rests(world, thread) {
            return;
        }
        self.halt(thread);
        self.give_up_all(thread);
        self.see(&Observation::Stopped(thread));
        if world.wants[usize::from(thread)] {
            self.see(&Observation::Rests(
                world.program.threads[usize::from(thread)].client,
            ));
        }
    }

    /// What no thread of a client can read any more is forgotten.
    pub(super) fn forget(&mut self, client: u8, moved: Moved) {
        let world = self.world;
        if world.keeps {
            return;
        }
        let forget = &world.forget[usize::from(client)];
        let places: Vec<(u8, u16)> = forget
            .threads
            .iter()
            .map(|thread| {
                let pc = world.layout.threads[usize::from(*thread)].pc;
                (*thread, self.cells[usize::from(pc)])
            })
            .collect();
        let kind = world.program.clients[usize::from(client)].kind;
        for (variable, var) in (0u16..).zip(&world.layout.clients[usize::from(client)]) {
            if !world.program.outlasts_restarts(kind, variable)
                && places
                    .iter()
                    .all(|(thread, at)| forget.of_state(*thread, *at, variable))
            {
                self.reset(var);
            }
        }
        for (thread, at) in &places {
            let pc = world.layout.threads[usize::from(*thread)].pc;
            if !moved.includes(*thread) && self.before[usize::from(pc)] == *at {
                continue;
            }
            for data in forget.reads(*thread, *at) {
                self.see(&Observation::Forgot(*thread, *data));
            }
        }
        for lock in 0..world.program.locks.len() {
            let lock = u8::try_from(lock).unwrap_or(u8::MAX);
            if places
                .iter()
                .all(|(thread, at)| forget.of_grant(*thread, *at, lock))
            {
                self.see(&Observation::Idle(client, lock));
            }
        }
    }
}

/// The number in the slot of a thread that is stopped.
pub(super) fn rests(world: &World, thread: u8) -> u16 {
    let code = world.program.threads[usize::from(thread)].code;
    rests_of(world, code)
}

fn rests_of(world: &World, code: CodeId) -> u16 {
    u16::try_from(world.program.codes[usize::from(code)].rests.len()).unwrap_or(u16::MAX)
}

/// When a thread can go on from a line.
pub(super) fn ready(
    op: Option<&Op>,
    layout: &super::layout::Layout,
    client: u8,
    thread: u8,
    pc: Pc,
) -> Ready {
    match op {
        Some(Op::WaitAny | Op::Wait { most: None, .. }) => Ready::Free,
        Some(Op::WaitUntil(is_so)) => Ready::When(is_so.clone()),
        Some(Op::Await { notice, within, .. }) => {
            match &layout.notices[usize::from(client)][usize::from(*notice)] {
                Some(slots) => Ready::Notice(slots.state, within.is_some()),
                // Nobody ever sends it, but its time can be over.
                None if within.is_some() => Ready::Now,
                None => Ready::When(Term::Const(Val::NO)),
            }
        }
        Some(Op::Call(call)) if call.travels => Ready::Letters {
            links: call.links.clone(),
            enough: call.enough,
            counts: call.counts(),
            has_end: call.within.is_some(),
        },
        Some(Op::Call(call)) if call.waits => {
            let calls = &layout.threads[usize::from(thread)].calls[&pc];
            Ready::Answers(calls.iter().map(|slots| slots.state).collect(), call.enough)
        }
        _ => Ready::Now,
    }
}

//! Steps of threads and handlers: what one event executes, and when it can happen.

use fencepost_language::program::{DeadVariables, Expr, Handler, Instruction, PauseTarget, Pc};

use super::Unsupported;
use super::calls::{Run, either};
use super::flat::Flat;
use super::flow::{Next, flow};
use super::lines::{Given, forget_call, reset};
use super::scope::{Local, Scope};
use super::shape::unsupported;
use super::text::{Block, Stmt, all, any, not, set, sum, when, wrong};
use super::world::{CallVars, Maker, WAITS, YES, rest_at};

/// A place in a step of a thread.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct At {
    pc: Pc,
    /// Whether the step begins here.
    leaving: bool,
    /// Whether a line had an effect.
    effective: bool,
    /// Whether a label was passed.
    passed: bool,
}

impl At {
    fn to(self, pc: Pc) -> At {
        At {
            pc,
            leaving: false,
            ..self
        }
    }

    fn effective(self, pc: Pc) -> At {
        At {
            effective: true,
            ..self.to(pc)
        }
    }
}

impl Maker<'_> {
    pub(super) fn thread_scope(&self, thread: u8) -> Scope {
        let locals = self.world.threads[usize::from(thread)].locals.iter();
        Scope {
            client: Some(self.program.threads[usize::from(thread)].client),
            thread: Some(thread),
            locals: locals.cloned().map(Local::At).collect(),
            ..Scope::default()
        }
    }

    /// Whether a thread is paused.
    fn is_paused(&self, thread: u8) -> String {
        let client = self.program.threads[usize::from(thread)].client;
        let node = self.program.clients[usize::from(client)].node;
        let of = [PauseTarget::Node(node), PauseTarget::Thread(thread)];
        let pauses = self.world.pauses.iter();
        let paused: Vec<String> = pauses
            .filter(|pause| of.contains(&pause.of))
            .map(|pause| format!("{} > 0", pause.paused))
            .collect();
        match paused.as_slice() {
            [one] => format!("({one})"),
            paused => any(paused),
        }
    }

    /// When a thread can take its step from a rest.
    pub(super) fn can_act(&mut self, thread: u8, rest: usize) -> Result<String, Unsupported> {
        let mut so = self.can_go_on(thread, rest)?;
        so.extend(self.can_move(thread));
        Ok(all(&so))
    }

    fn can_move(&self, thread: u8) -> Vec<String> {
        let acted = &self.world.threads[usize::from(thread)].acted;
        let mut so = vec![not(acted)];
        let paused = self.is_paused(thread);
        if paused != "false" {
            so.push(not(&paused));
        }
        so
    }

    fn can_go_on(&mut self, thread: u8, rest: usize) -> Result<Vec<String>, Unsupported> {
        let vars = self.world.threads[usize::from(thread)].clone();
        let code = self.program.thread_code(thread);
        let pc = code.rests[rest].pc;
        let mut so = vec![format!("{} == {rest}", vars.at)];
        let waited = vars.left.as_ref().map(|left| format!("{left} == 0"));
        match code.lines.get(usize::from(pc)) {
            Some(Instruction::Wait { .. }) => so.extend(waited),
            Some(Instruction::WaitUntil(is_so)) => {
                let scope = self.thread_scope(thread);
                so.push(self.condition(&scope, is_so)?);
            }
            Some(Instruction::Await { notice, within, .. }) => {
                let client = self.program.threads[usize::from(thread)].client;
                let slots = &self.world.notices[usize::from(client)][usize::from(*notice)];
                let Some(slots) = slots else {
                    so.push("false".to_owned());
                    return Ok(so);
                };
                let is_there = format!("{} == 1", slots.state);
                match (within, waited) {
                    (Some(_), Some(waited)) => so.push(format!("({is_there} || {waited})")),
                    (Some(_), None) => {}
                    (None, _) => so.push(is_there),
                }
            }
            Some(Instruction::Call(call)) if self.is_far(call) => {
                so.push(self.can_hear(thread, call, waited.as_ref()));
            }
            Some(Instruction::Call(call)) => {
                if let Some(slots) = vars.calls.get(&pc) {
                    let yes: Vec<String> = slots
                        .iter()
                        .map(|slots| format!("({} == {YES})", slots.state))
                        .collect();
                    let ended: Vec<String> = slots
                        .iter()
                        .map(|slots| format!("{} < {WAITS}", slots.state))
                        .collect();
                    let enough = format!("{} >= {}", sum(&yes), call.enough);
                    so.push(format!("({enough} || {})", all(&ended)));
                }
            }
            _ => {}
        }
        Ok(so)
    }

    /// Whether a thread may rest where it is for as long as it likes.
    fn is_free(&self, thread: u8, rest: usize) -> bool {
        let code = self.program.thread_code(thread);
        matches!(
            code.lines.get(usize::from(code.rests[rest].pc)),
            Some(Instruction::WaitAny | Instruction::Wait { most: None, .. })
        )
    }

    /// When a thread has to take its step before the tick ends.
    pub(super) fn is_due(&mut self, thread: u8) -> Result<String, Unsupported> {
        let client = self.program.threads[usize::from(thread)].client;
        let kind = self.program.clients[usize::from(client)].kind;
        if self.program.kinds[usize::from(kind)].any_pace {
            return Ok("false".to_owned());
        }
        self.is_ready(thread)
    }

    /// When a thread can take a step that it may not put off for ever.
    pub(super) fn is_ready(&mut self, thread: u8) -> Result<String, Unsupported> {
        let mut ways = Vec::new();
        for rest in 0..self.rests(thread) {
            if !self.is_free(thread, rest) {
                let so = self.can_go_on(thread, rest)?;
                ways.push(match so.as_slice() {
                    [one] => format!("({one})"),
                    so => all(so),
                });
            }
        }
        let mut so = self.can_move(thread);
        so.push(any(&ways));
        Ok(all(&so))
    }

    /// A thread takes its step from a rest.
    pub(super) fn act(&mut self, thread: u8, rest: usize) -> Result<Block, Unsupported> {
        let vars = self.world.threads[usize::from(thread)].clone();
        let code = self.program.thread_code(thread);
        let client = self.program.threads[usize::from(thread)].client;
        let mut block = vec![set(&vars.acted, "1")];
        let places = self.places_before(client, Some(thread), &mut block);
        let start = At {
            pc: code.rests[rest].pc,
            leaving: true,
            effective: false,
            passed: false,
        };
        let prefix = self.label();
        let label = |at: &At| {
            format!(
                "{prefix}_{}_{}{}{}",
                at.pc,
                u8::from(at.leaving),
                u8::from(at.effective),
                u8::from(at.passed)
            )
        };
        let scope = self.thread_scope(thread);
        block.extend(flow(&start, &label, &mut |at| {
            self.thread_line(thread, &scope, *at)
        })?);
        block.extend(self.forget(client, Some(thread), &places));
        Ok(block)
    }

    fn thread_line(
        &mut self,
        thread: u8,
        scope: &Scope,
        at: At,
    ) -> Result<(Block, Next<At>), Unsupported> {
        let code = self.program.thread_code(thread);
        let vars = self.world.threads[usize::from(thread)].clone();
        let mut block = Vec::new();
        if at.pc == Pc::MAX {
            return Ok((block, Next::Done));
        }
        let next = at.pc + 1;
        let Some(line) = code.lines.get(usize::from(at.pc)) else {
            return Ok((self.stop(thread), Next::Done));
        };
        Ok(match line {
            Instruction::Step if at.effective || at.passed => {
                (self.thread_rests(thread, at.pc, Some("0"))?, Next::Done)
            }
            Instruction::Step => {
                let passed = At {
                    passed: true,
                    ..at.to(next)
                };
                (block, Next::To(passed))
            }
            Instruction::Jump(to) => (block, Next::To(at.to(*to))),
            Instruction::Branch(is_so, other) => {
                let is_so = self.checked(scope, is_so, None, &mut block)?;
                let next = Next::If(is_so.is_yes(), at.to(next), at.to(*other));
                (block, next)
            }
            Instruction::Wait { .. }
            | Instruction::WaitUntil(_)
            | Instruction::WaitAny
            | Instruction::NextTick
                if at.leaving =>
            {
                (block, Next::To(at.to(next)))
            }
            Instruction::WaitUntil(_) | Instruction::WaitAny | Instruction::NextTick => {
                (self.thread_rests(thread, at.pc, Some("0"))?, Next::Done)
            }
            Instruction::Wait { least, most } => {
                let Some(left) = &vars.left else {
                    return Ok((vec![wrong("a thread waits for 0 ticks")], Next::Done));
                };
                self.wait(scope, least, most.as_ref(), left, &mut block)?;
                let none = vec![wrong("a thread waits for 0 ticks")];
                block.push(when(format!("({left} == 0)"), none));
                block.extend(self.thread_rests(thread, at.pc, None)?);
                (block, Next::Done)
            }
            Instruction::Either(ways) => {
                let effective = at.effective || ways.len() > 1;
                let ways = ways.iter().map(|way| At {
                    effective,
                    ..at.to(*way)
                });
                (block, either(ways))
            }
            Instruction::Await { .. } => return self.await_line(thread, scope, at, line),
            Instruction::Call(call) if self.is_far(call) => {
                return self.call_that_travels(thread, scope, at, call);
            }
            Instruction::Call(call) => match vars.calls.get(&at.pc) {
                Some(slots) if at.leaving => {
                    let outcomes = noted(slots);
                    // Where answers go may be looked at by what forgets them.
                    block.extend(self.answer(scope, call, &outcomes)?);
                    slots
                        .iter()
                        .for_each(|slots| block.extend(forget_call(slots)));
                    (block, Next::To(at.to(next)))
                }
                Some(slots) => return self.call_that_waits(thread, scope, at, call, slots),
                None => {
                    let outcomes = self.ask(scope, call, None, &mut block)?;
                    block.extend(self.answer(scope, call, &outcomes)?);
                    (block, Next::To(at.effective(next)))
                }
            },
            Instruction::Send(call) if self.is_far(call) => {
                self.post(scope, call, false, &mut block)?;
                (block, Next::To(at.effective(next)))
            }
            Instruction::Send(call) => {
                self.ask(scope, call, None, &mut block)?;
                block.extend(self.end_reads(scope, call, &[]));
                (block, Next::To(at.effective(next)))
            }
            Instruction::Stop | Instruction::End => (self.stop(thread), Next::Done),
            line => {
                block.extend(self.line(scope, line, &mut Given::default())?);
                let own = self.program.threads[usize::from(thread)].number;
                let next = match line {
                    Instruction::StopThread(number) if *number == own => Next::Done,
                    _ => Next::To(at.effective(next)),
                };
                (block, next)
            }
        })
    }

    fn await_line(
        &mut self,
        thread: u8,
        scope: &Scope,
        at: At,
        line: &Instruction,
    ) -> Result<(Block, Next<At>), Unsupported> {
        let Instruction::Await {
            notice,
            into,
            within,
        } = line
        else {
            return unsupported("a line that waits for no notice");
        };
        let client = self.program.threads[usize::from(thread)].client;
        let vars = self.world.threads[usize::from(thread)].clone();
        let mut block = Vec::new();
        let slots = self.world.notices[usize::from(client)][usize::from(*notice)].clone();
        let is_there = slots.as_ref().map_or("false".to_owned(), |slots| {
            format!("({} == 1)", slots.state)
        });
        let (mut takes, mut absent) = (Vec::new(), Vec::new());

        if let Some(place) = into {
            let addr = self.place(scope, place)?;
            let value = match slots.as_ref().and_then(|slots| slots.value.as_ref()) {
                Some(var) => var.addr().load(),
                None => Flat::yes_no("1"),
            };
            takes.extend(self.store(&addr, &value)?);
            let pairs = addr.numbers().into_iter().zip(addr.shape.blank());
            absent.extend(pairs.map(|(number, blank)| set(&number, &blank)));
        }
        takes.extend(self.pop_notice(client, *notice));
        if at.leaving {
            block.push(Stmt::If(vec![(is_there, takes)], absent));
            return Ok((block, Next::To(at.effective(at.pc + 1))));
        }

        let mut rests = Vec::new();
        match (within, &vars.left) {
            (Some(within), Some(left)) => {
                let ticks = self.checked(scope, within, None, &mut rests)?;
                rests.push(set(left, &ticks.number()));
                rests.extend(self.thread_rests(thread, at.pc, None)?);
            }
            _ => rests.extend(self.thread_rests(thread, at.pc, Some("0"))?),
        }
        Ok((rests, Next::Done))
    }

    /// The thread sends its messages and rests, or goes on with the answers that are there.
    fn call_that_travels(
        &mut self,
        thread: u8,
        scope: &Scope,
        at: At,
        call: &fencepost_language::program::Call,
    ) -> Result<(Block, Next<At>), Unsupported> {
        let left = self.world.threads[usize::from(thread)].left.clone();
        let mut sends = Vec::new();
        self.post(scope, call, true, &mut sends)?;
        match (&call.within, &left) {
            (Some(within), Some(left)) => {
                let ticks = self.checked(scope, within, None, &mut sends)?;
                sends.push(set(left, &ticks.number()));
                sends.extend(self.thread_rests(thread, at.pc, None)?);
            }
            _ => sends.extend(self.thread_rests(thread, at.pc, Some("0"))?),
        }
        if !at.leaving {
            return Ok((sends, Next::Done));
        }
        let mut hears = Vec::new();
        self.hear(scope, call, &mut hears)?;
        let waits = self.temp();
        let block = vec![
            set(&waits, &self.is_under_way(thread, call)),
            Stmt::If(vec![(waits.clone(), hears)], sends),
        ];
        let end = At {
            pc: Pc::MAX,
            ..at.to(0)
        };
        Ok((block, Next::If(waits, at.to(at.pc + 1), end)))
    }

    fn call_that_waits(
        &mut self,
        thread: u8,
        scope: &Scope,
        at: At,
        call: &fencepost_language::program::Call,
        slots: &[CallVars],
    ) -> Result<(Block, Next<At>), Unsupported> {
        let mut block = Vec::new();
        let outcomes = self.ask(scope, call, Some(slots), &mut block)?;
        let waiting: Vec<String> = slots
            .iter()
            .map(|slots| format!("({} >= {WAITS})", slots.state))
            .collect();
        let waits = self.temp();
        block.push(set(&waits, &any(&waiting)));
        let mut notes = Vec::new();
        for outcome in &outcomes {
            let slots = &slots[usize::from(outcome.server)];
            notes.push(when(
                format!("({} != 0)", outcome.state),
                note_answer(slots, &outcome.state, &outcome.values),
            ));
        }
        notes.extend(self.thread_rests(thread, at.pc, Some("0"))?);
        let mut goes_on = Vec::new();
        slots
            .iter()
            .for_each(|slots| goes_on.extend(forget_call(slots)));
        goes_on.extend(self.answer(scope, call, &outcomes)?);
        block.push(Stmt::If(vec![(waits.clone(), notes)], goes_on));
        let end = At {
            pc: Pc::MAX,
            ..at.to(0)
        };
        let next = Next::If(waits, end, at.effective(at.pc + 1));
        Ok((block, next))
    }

    /// A thread rests at a line; how long it waits is set already, if nothing is said.
    fn thread_rests(
        &mut self,
        thread: u8,
        pc: Pc,
        left: Option<&str>,
    ) -> Result<Block, Unsupported> {
        let code = self.program.thread_code(thread);
        let Some(rest) = rest_at(code, pc) else {
            return unsupported("a thread that stops where it cannot rest");
        };
        let vars = self.world.threads[usize::from(thread)].clone();
        let mut block = vec![set(&vars.at, &rest.to_string())];
        if let (Some(slot), Some(left)) = (&vars.left, left) {
            block.push(set(slot, left));
        }
        for local in &code.rests[rest].forget.locals {
            block.extend(reset(&vars.locals[usize::from(*local)]));
        }
        if self.wants(thread) && code.lines.get(usize::from(pc)) == Some(&Instruction::WaitAny) {
            let client = self.program.threads[usize::from(thread)].client;
            block.extend(self.rests_now(client));
        }
        Ok(block)
    }

    /// Where the other threads of a client are before a step.
    pub(super) fn places_before(
        &mut self,
        client: u8,
        moved: Option<u8>,
        block: &mut Block,
    ) -> Vec<(u8, String)> {
        let threads = self.program.clients[usize::from(client)].threads.clone();
        let mut places = Vec::new();
        for thread in threads.filter(|thread| Some(*thread) != moved) {
            let temp = self.temp();
            let at = &self.world.threads[usize::from(thread)].at;
            block.push(set(&temp, at));
            places.push((thread, temp));
        }
        places
    }

    /// What no thread of a client can need any more is forgotten.
    pub(super) fn forget(
        &mut self,
        client: u8,
        moved: Option<u8>,
        before: &[(u8, String)],
    ) -> Block {
        let program = self.program;
        let threads: Vec<u8> = program.clients[usize::from(client)]
            .threads
            .clone()
            .collect();
        let mut block = Vec::new();
        for (number, var) in (0u16..).zip(self.world.clients[usize::from(client)].clone()) {
            let so: Vec<String> = threads
                .iter()
                .map(|thread| self.is_at(*thread, &|place| place.state.contains(&number)))
                .collect();
            block.push(when(all(&so), reset(&var)));
        }
        for thread in &threads {
            let moves = match before.iter().find(|(other, _)| other == thread) {
                _ if moved == Some(*thread) => None,
                Some((_, temp)) => Some(format!(
                    "{temp} != {}",
                    self.world.threads[usize::from(*thread)].at
                )),
                None => None,
            };
            for data in (0u8..).zip(&program.data).map(|(data, _)| data) {
                let mut so = vec![self.is_at(*thread, &|place| place.reads.contains(&data))];
                so.extend(moves.clone());
                block.push(when(all(&so), self.forgot(*thread, data)));
            }
        }
        for lock in (0u8..).zip(&program.locks).map(|(lock, _)| lock) {
            let so: Vec<String> = threads
                .iter()
                .map(|thread| self.is_at(*thread, &|place| place.grants.contains(&lock)))
                .collect();
            block.push(when(all(&so), self.idle(client, lock)));
        }
        block
    }

    /// Whether a thread is at one of the places for which this is so.
    fn is_at(&self, thread: u8, is_so: &dyn Fn(&DeadVariables) -> bool) -> String {
        let at = &self.world.threads[usize::from(thread)].at;
        let places = self.program.forgets_by_rest(thread);
        if places.iter().all(is_so) {
            return "true".to_owned();
        }
        let those = places.iter().enumerate().filter(|(_, place)| is_so(place));
        let ways: Vec<String> = those.map(|(rest, _)| format!("{at} == {rest}")).collect();
        match ways.as_slice() {
            [one] => format!("({one})"),
            ways => any(ways),
        }
    }

    /// When a handler can run.
    pub(super) fn can_handle(&self, client: u8, handler: &Handler) -> String {
        let slots = &self.world.notices[usize::from(client)][usize::from(handler.notice)];
        let Some(slots) = slots else {
            return "false".to_owned();
        };
        let node = self.program.clients[usize::from(client)].node;
        let mut so = vec![format!("{} == 1", slots.state)];
        let pauses = self.world.pauses.iter();
        so.extend(
            pauses
                .filter(|pause| pause.of == PauseTarget::Node(node))
                .map(|pause| format!("{} == 0", pause.paused)),
        );
        match so.as_slice() {
            [one] => format!("({one})"),
            so => all(so),
        }
    }

    /// A handler takes its notice.
    pub(super) fn handle(&mut self, client: u8, handler: &Handler) -> Result<Block, Unsupported> {
        let program = self.program;
        let code = &program.codes[usize::from(handler.code)];
        let mut block = Vec::new();
        let places = self.places_before(client, None, &mut block);
        let slots = self.world.notices[usize::from(client)][usize::from(handler.notice)].clone();
        let mut scope = Scope {
            client: Some(client),
            ..Scope::default()
        };
        let mut args = Vec::new();
        if let Some(slots) = &slots {
            let value = match &slots.value {
                Some(var) => var.addr().load(),
                None => Flat::yes_no("1"),
            };
            if handler.takes_value {
                args.push(value);
            }
        }
        self.begin_code(handler.code, &mut scope, &args, None, &mut block)?;
        block.extend(self.pop_notice(client, handler.notice));
        let prefix = self.label();
        let label = |pc: &Pc| format!("{prefix}_{pc}");
        block.extend(flow(&0, &label, &mut |pc| {
            let mut block = Vec::new();
            let next = Next::To(pc + 1);
            let Some(line) = code.lines.get(usize::from(*pc)) else {
                return Ok((block, Next::Done));
            };
            Ok(match line {
                Instruction::Step => (block, next),
                Instruction::Jump(to) => (block, Next::To(*to)),
                Instruction::Branch(is_so, other) => {
                    let is_so = self.checked(&scope, is_so, None, &mut block)?;
                    (block, Next::If(is_so.is_yes(), pc + 1, *other))
                }
                Instruction::Either(ways) => (block, either(ways.iter().copied())),
                Instruction::Call(call) => {
                    let outcomes = self.ask(&scope, call, None, &mut block)?;
                    block.extend(self.answer(&scope, call, &outcomes)?);
                    (block, next)
                }
                Instruction::Send(call) if self.is_far(call) => {
                    self.post(&scope, call, false, &mut block)?;
                    (block, next)
                }
                Instruction::Send(call) => {
                    self.ask(&scope, call, None, &mut block)?;
                    block.extend(self.end_reads(&scope, call, &[]));
                    (block, next)
                }
                Instruction::Stop | Instruction::End => (block, Next::Done),
                line => {
                    block.extend(self.line(&scope, line, &mut Given::default())?);
                    (block, next)
                }
            })
        })?);
        block.extend(self.forget(client, None, &places));
        Ok(block)
    }

    /// When an operation can go on from a rest, and whether it has to.
    pub(super) fn can_proceed(
        &mut self,
        scope: &Scope,
        slots: &CallVars,
        code: u16,
        rest: usize,
    ) -> Result<Option<(String, bool)>, Unsupported> {
        let known = &self.program.codes[usize::from(code)];
        let mut so = vec![
            format!("{} == {}", slots.state, usize::from(WAITS) + rest),
            format!("{} == 0", slots.left),
        ];
        let is_due = match known.lines.get(usize::from(known.rests[rest].pc)) {
            Some(Instruction::WaitUntil(is_so)) => {
                so.push(self.condition(scope, is_so)?);
                true
            }
            Some(Instruction::Wait { most, .. }) => most.is_some(),
            _ => return Ok(None),
        };
        Ok(Some((all(&so), is_due)))
    }

    /// An operation that waits goes on.
    pub(super) fn proceed(
        &mut self,
        scope: Scope,
        slots: &CallVars,
        code: u16,
        rest: usize,
    ) -> Result<Block, Unsupported> {
        let program = self.program;
        let pc = program.codes[usize::from(code)].rests[rest].pc;
        let state = self.temp();
        let operation = match (scope.server, scope.operation) {
            (Some((service, _)), Some(operation)) => {
                &program.services[usize::from(service)].operations[usize::from(operation)]
            }
            _ => return unsupported("an act that waits"),
        };
        let mut values = Vec::new();
        for ty in &operation.answers {
            let shape = super::world::optional(self.shapes().of(ty, true));
            let numbers = (0..shape.size()).map(|_| self.temp()).collect();
            values.push(Flat {
                numbers,
                shape,
                bad: None,
            });
        }
        let run = Run {
            code,
            from: (pc, true),
            outcome: Some(super::calls::Outcome {
                server: scope.server.map_or(0, |(_, server)| server),
                state: state.clone(),
                values: values.clone(),
            }),
            slots: Some(slots),
            scope,
        };
        let outcome = run.outcome.clone();
        let mut lines = program.codes.iter().flat_map(|code| &code.lines);
        let call = lines.find_map(|line| match line {
            Instruction::Call(call) if program.callee(call).code == code => Some(call),
            _ => None,
        });
        let mut block = self.execute(run)?;
        if let Some(call) = call {
            self.lose_answers(call, outcome.as_slice(), &mut block);
        }
        block.push(when(
            format!("({state} != 0)"),
            note_answer(slots, &state, &values),
        ));
        Ok(block)
    }

    /// Code of a server that nobody calls.
    pub(super) fn alone(
        &mut self,
        server: (u8, u8),
        code: u16,
        bound: &[Flat],
    ) -> Result<Block, Unsupported> {
        let mut scope = Scope {
            server: Some(server),
            ..Scope::default()
        };
        let mut block = Vec::new();
        self.begin_code(code, &mut scope, bound, None, &mut block)?;
        block.extend(self.execute(Run {
            code,
            scope,
            from: (0, false),
            outcome: None,
            slots: None,
        })?);
        Ok(block)
    }

    /// The condition of an act or a fault.
    pub(super) fn condition_of(
        &mut self,
        server: (u8, u8),
        code: u16,
        bound: &[Flat],
        is_so: &Expr,
    ) -> Result<String, Unsupported> {
        let locals = &self.program.codes[usize::from(code)].locals;
        let mut all = Vec::new();
        for (at, local) in locals.iter().enumerate() {
            let value = match bound.get(at) {
                Some(value) => value.clone(),
                None => {
                    let shape = self.shapes().of(&local.ty, true);
                    Flat {
                        numbers: self.shapes().constant(&local.initial, &shape)?,
                        shape,
                        bad: None,
                    }
                }
            };
            all.push(Local::Known(value));
        }
        let scope = Scope {
            server: Some(server),
            locals: all,
            ..Scope::default()
        };
        self.condition(&scope, is_so)
    }
}

/// The answers of a call that has waited.
fn noted(slots: &[CallVars]) -> Vec<super::calls::Outcome> {
    (0u8..)
        .zip(slots)
        .map(|(server, slots)| super::calls::Outcome {
            server,
            state: slots.state.clone(),
            values: slots.answers.iter().map(|var| var.addr().load()).collect(),
        })
        .collect()
}

/// Notes the answer of one server.
fn note_answer(slots: &CallVars, state: &str, values: &[Flat]) -> Block {
    let mut block = forget_call(slots);
    block.push(set(&slots.state, state));
    let mut notes = Vec::new();
    for (var, value) in slots.answers.iter().zip(values) {
        let pairs = var.numbers().into_iter().zip(&value.numbers);
        notes.extend(pairs.map(|(to, number)| set(&to, number)));
    }
    block.push(when(format!("({state} == {YES})"), notes));
    block
}

//! Calls: operations are executed at servers, and answers amount to something.

use fencepost_language::program::{LossKind, Machine, Pc, ReplyMode};
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::interpreter::signal::Signal;

use super::code::{CallOp, Is, Op, Routine, Whom};
use super::layout::{
    CALL_NO, CALL_NONE, CALL_SILENCE, CALL_WAITS, CALL_YES, CallSlots, LetterSlots, rest_at,
};
use super::lower::address;
use super::run::{Done, Run, wrong};
use super::value::Val;

/// How an operation ended at one server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    Yes(Vec<Val>),
    No,
    Silence,
    /// It has not ended.
    Waits,
}

/// How far a routine came.
struct Progress {
    /// What it has read and written of protected values, one bit each.
    read: u64,
    written: u64,
    /// What servers send when it has ended: the routine line and the arguments.
    sends: Vec<(Pc, Vec<Val>, Vec<u8>)>,
}

/// How deep sends can be in one another.
const MOST_SENDS: u32 = 64;

impl Run<'_> {
    /// Executes a call at its servers, in order, as far as they are reached; the answers.
    pub(super) fn ask(
        &mut self,
        caller: &Routine,
        call: &CallOp,
        sent: bool,
    ) -> Done<Vec<(u8, Outcome)>> {
        let args = self.arguments(call)?;
        let servers = self.whom(call)?;
        self.ask_with(caller, call, &args, &servers, sent)
    }

    pub(super) fn arguments(&mut self, call: &CallOp) -> Done<Vec<Val>> {
        call.args.iter().map(|arg| self.eval(arg)).collect()
    }

    fn ask_with(
        &mut self,
        caller: &Routine,
        call: &CallOp,
        args: &[Val],
        servers: &[u8],
        sent: bool,
    ) -> Done<Vec<(u8, Outcome)>> {
        let world = self.world;
        let thread = self.thread_of(caller);
        let reached = match caller.is.server {
            None => self.loss(
                call.service,
                call.operation,
                servers.len(),
                LossKind::Request,
            )?,
            Some(_) => vec![true; servers.len()],
        };
        let operation = &world.program.services[usize::from(call.service)].operations
            [usize::from(call.operation)];
        let needs_answer = !(sent && operation.can_write.is_empty());
        if needs_answer {
            for data in world.instant_reads(caller, call) {
                self.signal(&Signal::ReadBegins(thread, *data));
            }
        }
        let mut outcomes = Vec::with_capacity(servers.len());
        for (server, reached) in servers.iter().zip(reached) {
            if !reached {
                let (server, answer) = (*server, false);
                self.see(&Observation::Lost {
                    thread,
                    server,
                    answer,
                });
                outcomes.push((server, Outcome::Silence));
                continue;
            }
            if !self.arrives(caller, Machine::Server(call.service, *server)) {
                outcomes.push((*server, Outcome::Silence));
                continue;
            }
            let routine = &world.routines[call.routines[usize::from(*server)]];
            outcomes.push((*server, self.operate(routine, args)?));
        }
        if caller.is.server.is_none() {
            self.lose_answers(thread, call, &mut outcomes)?;
        }
        if sent && needs_answer {
            self.end_reads(caller, call, &[]);
        }
        Ok(outcomes)
    }

    /// Tells the monitors which reads of a call on the instant network were answered.
    fn end_reads(&mut self, caller: &Routine, call: &CallOp, outcomes: &[(u8, Outcome)]) {
        let world = self.world;
        for data in world.instant_reads(caller, call) {
            let home = world.program.data[usize::from(*data)].server;
            let mut answers = outcomes
                .iter()
                .filter(|(_, it)| matches!(it, Outcome::Yes(_) | Outcome::No));
            let is_answered = answers.any(|(server, _)| home.is_none_or(|home| home == *server));
            self.signal(&Signal::ReadEnds(
                world.thread_of(caller),
                *data,
                is_answered,
            ));
        }
    }

    /// Which answers arrive.
    pub(super) fn lose_answers(
        &mut self,
        thread: u8,
        call: &CallOp,
        outcomes: &mut [(u8, Outcome)],
    ) -> Done<()> {
        let given: Vec<usize> = (0..outcomes.len())
            .filter(|at| matches!(outcomes[*at].1, Outcome::Yes(_) | Outcome::No))
            .collect();
        let heard = self.loss(call.service, call.operation, given.len(), LossKind::Answer)?;
        for (at, heard) in given.into_iter().zip(heard) {
            if !heard {
                let (server, answer) = (outcomes[at].0, true);
                self.see(&Observation::Lost {
                    thread,
                    server,
                    answer,
                });
                outcomes[at].1 = Outcome::Silence;
            }
        }
        Ok(())
    }

    /// Which of so many servers a call reaches, or whose answers arrive: a free choice, if the adversary
    /// may lose any.
    pub(super) fn loss(
        &mut self,
        service: u8,
        operation: u8,
        count: usize,
        what: LossKind,
    ) -> Done<Vec<bool>> {
        let world = self.world;
        let rules = world.program.adversary.losses.iter().enumerate();
        for (number, rule) in rules {
            let is_it = rule.service == service
                && rule.operation.is_none_or(|of| of == operation)
                && rule.what == what;
            let used = self.lost >> number & 1 == 1;
            let slot = world.layout.loss_budgets[number];
            let has_room = match slot {
                None => rule.budget.is_none(),
                Some(slot) => self.cells[usize::from(slot)] > 0,
            };
            if !is_it || count == 0 || !(used || has_room) {
                continue;
            }
            let subsets = subsets(count);
            let way = self.choose(subsets.len())?;
            let some_lost = way > 0;
            if some_lost && !used {
                self.lost |= 1 << number;
                self.kind.faults += 1;
                if let Some(slot) = slot {
                    self.cells[usize::from(slot)] -= 1;
                }
            }
            let subset = subsets[way];
            return Ok((0..count).map(|at| subset >> at & 1 == 1).collect());
        }
        Ok(vec![true; count])
    }

    pub(super) fn whom(&mut self, call: &CallOp) -> Done<Vec<u8>> {
        let servers = call.routines.len();
        let all = || (0..servers).filter_map(|server| u8::try_from(server).ok());
        Ok(match &call.to {
            Whom::Servers(servers) => servers.clone(),
            Whom::AnyOne => {
                let way = self.choose(servers)?;
                all().nth(way).into_iter().collect()
            }
            Whom::One(term) => match self.eval(term)? {
                Val::Int(server) => u8::try_from(server).into_iter().collect(),
                Val::None | Val::Many(_) => return wrong("a call of a server that is `none`"),
            },
            Whom::Those(filter) => {
                let mut those = Vec::new();
                for server in all() {
                    if self.passes(&Val::Int(server.into()), Some(filter))? {
                        those.push(server);
                    }
                }
                those
            }
        })
    }

    /// Executes an operation from its beginning.
    fn operate(&mut self, routine: &Routine, args: &[Val]) -> Done<Outcome> {
        self.begin(routine, args)?;
        self.operation(routine, 0, false)
    }

    /// Sets locals to what they are at first, and takes the arguments.
    pub(super) fn begin(&mut self, routine: &Routine, args: &[Val]) -> Done<()> {
        for (cell, value) in &routine.scratch {
            self.cells[usize::from(*cell)] = *value;
        }
        for (place, value) in routine.arguments.iter().zip(args) {
            if let Some(addr) = place {
                self.store(addr, value)?;
            }
        }
        Ok(())
    }

    /// Executes the code of a server from a line on, until it ends or waits; then what it sends.
    pub(super) fn operation(
        &mut self,
        routine: &Routine,
        from: Pc,
        leaving: bool,
    ) -> Done<Outcome> {
        let mut progress = Progress {
            read: 0,
            written: 0,
            sends: Vec::new(),
        };
        let outcome = self.server_lines(routine, from, leaving, &mut progress)?;
        for given_back in std::mem::take(&mut self.given_back) {
            self.see(&given_back);
        }
        if outcome != Outcome::Waits {
            self.refused(routine, &progress);
        }
        self.send_all(routine, progress.sends)?;
        Ok(outcome)
    }

    fn server_lines(
        &mut self,
        routine: &Routine,
        from: Pc,
        leaving: bool,
        progress: &mut Progress,
    ) -> Done<Outcome> {
        let (mut pc, mut leaving) = (from, leaving);
        loop {
            self.line(routine, pc)?;
            let Some(op) = routine.lines.get(usize::from(pc)) else {
                return Ok(Outcome::Yes(Vec::new()));
            };
            let left = std::mem::take(&mut leaving);
            match op {
                Op::Step => {}
                Op::Jump(to) => {
                    pc = *to;
                    continue;
                }
                Op::Branch(is_so, otherwise) => {
                    pc = self.branch(routine, pc, is_so, *otherwise)?;
                    continue;
                }
                Op::Either(ways) => {
                    pc = ways[self.choose(ways.len())?];
                    continue;
                }
                Op::Refuse => return Ok(Outcome::No),
                Op::NoAnswer => return Ok(Outcome::Silence),
                Op::End => return Ok(Outcome::Yes(Vec::new())),
                Op::Return(terms) => {
                    let mut values = Vec::with_capacity(terms.len());
                    for term in terms {
                        values.push(self.eval(term)?);
                    }
                    return Ok(Outcome::Yes(values));
                }
                Op::Send(call) => {
                    let args = self.arguments(call)?;
                    let servers = self.whom(call)?;
                    progress.sends.push((pc, args, servers));
                }
                Op::Wait { .. } | Op::WaitUntil(_) if left => {}
                Op::Wait { least, most } => {
                    let least = self.ticks(least)?;
                    let most = most.as_ref().map(|term| self.ticks(term)).transpose()?;
                    let length = self.choose_length(least, most)?;
                    self.server_rests(routine, pc, length)?;
                    return Ok(Outcome::Waits);
                }
                Op::WaitUntil(_) => {
                    self.server_rests(routine, pc, 0)?;
                    return Ok(Outcome::Waits);
                }
                Op::Read(data) => {
                    progress.read |= bit(self.data(data)?);
                    self.effect(routine, op)?;
                }
                Op::Write(data, _) => {
                    progress.written |= bit(self.data(data)?);
                    self.effect(routine, op)?;
                }
                op => self.effect(routine, op)?,
            }
            pc += 1;
        }
    }

    /// Where it goes on after a branch; both sides are noted.
    pub(super) fn branch(
        &mut self,
        routine: &Routine,
        pc: Pc,
        is_so: &super::code::Term,
        otherwise: Pc,
    ) -> Done<Pc> {
        let is_so = self.is_yes(is_so)?;
        self.world.coverage.side(routine.code, pc, is_so);
        Ok(if is_so { pc + 1 } else { otherwise })
    }

    /// For how long: a free choice if there is one; the least if there is no end.
    pub(super) fn choose_length(&mut self, least: u16, most: Option<u16>) -> Done<u16> {
        match most {
            Some(most) if most < least => wrong("a wait whose most is less than its least"),
            Some(most) => {
                let way = self.choose(usize::from(most - least) + 1)?;
                Ok(least + u16::try_from(way).unwrap_or(0))
            }
            None => Ok(least),
        }
    }

    /// An operation waits at a line.
    fn server_rests(&mut self, routine: &Routine, pc: Pc, left: u16) -> Done<()> {
        let world = self.world;
        if let (Some(letter), Some(operation)) = (
            world.layout.letter_of(&world.program, routine.is),
            routine.is.operation,
        ) {
            return self.letter_rests(routine, letter, operation, pc, left);
        }
        let Some(slots) = call_slots(self.world, routine.is) else {
            return wrong("an operation waits although nobody waits for its answer");
        };
        let code = &world.program.codes[usize::from(routine.code)];
        let Some(rest) = rest_at(code, pc) else {
            return wrong("an operation waits where it cannot rest");
        };
        self.cells[usize::from(slots.state)] = CALL_WAITS + rest;
        if let Some(slot) = slots.left {
            self.cells[usize::from(slot)] = left;
        }
        for local in &code.rests[usize::from(rest)].forget.locals {
            if let Some(var) = slots.locals.get(usize::from(*local)) {
                self.reset(var);
            }
        }
        Ok(())
    }

    /// An operation that a message has asked for waits at a line.
    fn letter_rests(
        &mut self,
        routine: &Routine,
        letter: &LetterSlots,
        operation: u8,
        pc: Pc,
        left: u16,
    ) -> Done<()> {
        let code = &self.world.program.codes[usize::from(routine.code)];
        let slots = letter.operations[usize::from(operation)].as_ref();
        let (Some(rest), Some(slots)) = (rest_at(code, pc), slots) else {
            return wrong("an operation waits where it cannot rest");
        };
        self.cells[usize::from(letter.stage)] = slots.asks + 1 + rest;
        self.cells[usize::from(letter.left)] = 0;
        if let Some(slot) = letter.waits {
            self.cells[usize::from(slot)] = left;
        }
        for local in &code.rests[usize::from(rest)].forget.locals {
            if let Some(var) = slots.locals.get(usize::from(*local)) {
                self.reset(var);
            }
        }
        Ok(())
    }

    /// What was asked for at a server, and not done.
    fn refused(&mut self, routine: &Routine, progress: &Progress) {
        let (Some((service, server)), Some(operation)) = (routine.is.server, routine.is.operation)
        else {
            return;
        };
        let world = self.world;
        let thread = self.thread_of(routine);
        let operation =
            &world.program.services[usize::from(service)].operations[usize::from(operation)];
        let is_here = |data: &&u8| {
            let server_of = world.program.data[usize::from(**data)].server;
            server_of.is_none_or(|of| of == server)
        };
        for data in operation.can_read.iter().filter(is_here) {
            if progress.read & bit(*data) == 0 {
                self.see(&Observation::ReadRefused(thread, *data));
            }
        }
        for data in operation.can_write.iter().filter(is_here) {
            if progress.written & bit(*data) == 0 {
                self.see(&Observation::WriteRefused(thread, *data));
            }
        }
    }

    /// What a server sends, after its operation has ended.
    fn send_all(&mut self, routine: &Routine, sends: Vec<(Pc, Vec<Val>, Vec<u8>)>) -> Done<()> {
        for (pc, args, servers) in sends {
            if self.depth >= MOST_SENDS {
                return wrong("servers send to one another without end");
            }
            let Some(Op::Send(call)) = routine.lines.get(usize::from(pc)) else {
                continue;
            };
            if call.travels {
                self.post_to(self.thread_of(routine), (call, &args), &servers, false)?;
                continue;
            }
            self.depth += 1;
            self.ask_with(routine, call, &args, &servers, true)?;
            self.depth -= 1;
        }
        Ok(())
    }

    /// What answers amount to goes where it belongs.
    pub(super) fn answer(
        &mut self,
        caller: &Routine,
        call: &CallOp,
        outcomes: &[(u8, Outcome)],
    ) -> Done<()> {
        self.end_reads(caller, call, outcomes);
        let positive: Vec<&Vec<Val>> = outcomes
            .iter()
            .filter_map(|(_, outcome)| match outcome {
                Outcome::Yes(values) => Some(values),
                _ => None,
            })
            .collect();
        let is_enough = positive.len() >= usize::from(call.enough);
        let value = |at: usize, values: &[Val]| values.get(at).cloned().unwrap_or(Val::None);
        for (at, place) in call.into.iter().enumerate() {
            let all = positive.iter().map(|values| value(at, values));
            let result = match &call.answer {
                ReplyMode::YesNo => Val::yes_no(is_enough),
                ReplyMode::Count => {
                    let count = positive.len() * usize::from(call.weight);
                    Val::Int(super::shape::small(count))
                }
                ReplyMode::Each => self.each(call, at, outcomes),
                _ if !is_enough => Val::None,
                ReplyMode::Value => all.into_iter().next().unwrap_or(Val::None),
                ReplyMode::Highest => all.max().unwrap_or(Val::None),
                ReplyMode::Lowest => lowest(all.collect()),
                ReplyMode::Same => same(&all.collect::<Vec<_>>()),
            };
            self.store(place, &result)?;
        }
        Ok(())
    }

    fn each(&self, call: &CallOp, at: usize, outcomes: &[(u8, Outcome)]) -> Val {
        let service = &self.world.program.services[usize::from(call.service)];
        let is_plain = service.operations[usize::from(call.operation)]
            .answers
            .is_empty();
        let mut values = vec![if is_plain { Val::NO } else { Val::None }; service.servers.into()];
        for (server, outcome) in outcomes {
            if let Outcome::Yes(answer) = outcome {
                values[usize::from(*server)] = match is_plain {
                    true => Val::yes_no(true),
                    false => answer.get(at).cloned().unwrap_or(Val::None),
                };
            }
        }
        Val::Many(values)
    }

    /// Notes the answers of a call of which some are still to come.
    pub(super) fn note_answers(
        &mut self,
        slots: &[CallSlots],
        outcomes: &[(u8, Outcome)],
    ) -> Done<()> {
        for (server, outcome) in outcomes {
            self.note_answer(&slots[usize::from(*server)], outcome)?;
        }
        Ok(())
    }

    /// Notes the answer of one server.
    pub(super) fn note_answer(&mut self, slots: &CallSlots, outcome: &Outcome) -> Done<()> {
        let state = match outcome {
            Outcome::Waits => return Ok(()),
            Outcome::Yes(_) => CALL_YES,
            Outcome::No => CALL_NO,
            Outcome::Silence => CALL_SILENCE,
        };
        self.forget_call(slots);
        self.cells[usize::from(slots.state)] = state;
        if let Outcome::Yes(values) = outcome {
            for (var, value) in slots.answers.iter().zip(values) {
                self.store(&address(var), value)?;
            }
        }
        Ok(())
    }

    /// The answers of a call that has waited.
    pub(super) fn noted_answers(&self, slots: &[CallSlots]) -> Vec<(u8, Outcome)> {
        let answers = (0u8..).zip(slots);
        answers
            .filter_map(|(server, slots)| {
                let outcome = match self.cells[usize::from(slots.state)] {
                    CALL_NONE => return None,
                    CALL_NO => Outcome::No,
                    CALL_SILENCE => Outcome::Silence,
                    CALL_YES => {
                        let values = slots.answers.iter();
                        Outcome::Yes(
                            values
                                .map(|var| var.shape.decode(&self.cells[usize::from(var.at)..]))
                                .collect(),
                        )
                    }
                    _ => Outcome::Waits,
                };
                Some((server, outcome))
            })
            .collect()
    }

    /// Nothing of a call is under way any more at this server.
    pub(super) fn forget_call(&mut self, slots: &CallSlots) {
        self.cells[usize::from(slots.state)] = CALL_NONE;
        if let Some(left) = slots.left {
            self.cells[usize::from(left)] = 0;
        }
        for var in slots.locals.iter().chain(&slots.answers) {
            self.reset(var);
        }
    }

    /// A variable holds what it holds at the beginning.
    pub(super) fn reset(&mut self, var: &super::layout::Var) {
        let begin = usize::from(var.at);
        self.cells[begin..begin + var.initial.len()].copy_from_slice(&var.initial);
    }
}

/// What the call has at the server that executes a routine.
pub(super) fn call_slots(world: &super::world::World, is: Is) -> Option<&CallSlots> {
    let thread = &world.layout.threads[usize::from(is.thread?)];
    thread.calls.get(&is.call?)?.get(usize::from(is.server?.1))
}

/// The subsets of so many servers that a call can reach: all first, larger ones before smaller ones,
/// never none of several. Of one server: reached, or not.
fn subsets(count: usize) -> Vec<u32> {
    if count == 1 {
        return vec![1, 0];
    }
    let mut subsets: Vec<u32> = (1..1u32 << count.min(16)).collect();
    subsets.sort_by_key(|subset| (std::cmp::Reverse(subset.count_ones()), *subset));
    subsets
}

fn lowest(values: Vec<Val>) -> Val {
    let numbers = values.into_iter().filter(|value| *value != Val::None);
    numbers.min().unwrap_or(Val::None)
}

fn same(values: &[Val]) -> Val {
    match values {
        [first, rest @ ..] if rest.iter().all(|value| value == first) => first.clone(),
        _ => Val::None,
    }
}

fn bit(data: u8) -> u64 {
    1u64.checked_shl(data.into()).unwrap_or(0)
}

//! What operations read and write: who is asked, and what comes of it.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_language::program::{LossKind, Machine, Pc, ReplyMode};
use fencepost_semantics::interpreter::observation::Observation;

use super::{DEEP, Possible, Walk, join_at};
use crate::calls::call_slots;
use crate::code::{CallOp, Op, Routine, Whom};
use crate::known::{GivenBack, Known, only};
use crate::layout::{CALL_WAITS, CallSlots, Var, rest_at};
use crate::value::Val;

impl<'a> Walk<'a> {
    pub(super) fn begin(&mut self, routine: &Routine, args: &[Possible], known: &mut Known) {
        for (cell, value) in &routine.scratch {
            known.write(*cell, only(*value));
        }
        for (place, value) in routine.arguments.iter().zip(args) {
            if let Some(addr) = place {
                self.store(addr, value.clone(), known);
            }
        }
    }

    pub(super) fn call(&mut self, caller: &'a Routine, call: &'a CallOp, known: &mut Known) {
        let args: Vec<Possible> = call.args.iter().map(|arg| self.term(arg, known)).collect();
        self.call_with(caller, call, &args, known);
    }

    pub(super) fn call_with(
        &mut self,
        caller: &'a Routine,
        call: &'a CallOp,
        args: &[Possible],
        known: &mut Known,
    ) {
        let all: Vec<u8> = (0..call.routines.len())
            .filter_map(|server| u8::try_from(server).ok())
            .collect();
        self.signals_reads(caller, call, known);
        let asked = (caller, call);
        let is_lossy = caller.is.server.is_none()
            && self.loses(call.service, call.operation, LossKind::Request, known);
        match &call.to {
            Whom::Servers(servers) => {
                for server in servers {
                    self.at_server(asked, *server, args, known, is_lossy);
                }
            }
            Whom::AnyOne => self.at_one(asked, &all, args, known, is_lossy),
            Whom::One(term) => {
                let possible = self.term(term, known);
                let is_possible = |server: &u8| {
                    possible
                        .as_ref()
                        .is_none_or(|values| values.contains(&Val::Int((*server).into())))
                };
                let servers: Vec<u8> = all.into_iter().filter(is_possible).collect();
                self.at_one(asked, &servers, args, known, is_lossy);
            }
            Whom::Those(filter) => {
                let those: Vec<u8> = all
                    .into_iter()
                    .filter(|server| {
                        self.can_pass(filter, Some(&Val::Int((*server).into())), known)
                    })
                    .collect();
                for server in those {
                    self.at_server(asked, server, args, known, true);
                }
            }
        }
        if caller.is.server.is_none()
            && self.loses(call.service, call.operation, LossKind::Answer, known)
        {
            for server in 0..call.routines.len() {
                let server = u8::try_from(server).unwrap_or(u8::MAX);
                let thread = caller.is.thread.unwrap_or(0);
                self.may_see(
                    &Observation::Lost {
                        thread,
                        server,
                        answer: true,
                    },
                    known,
                );
            }
        }
    }

    /// The signals at the beginning and the end of a call that reads.
    pub(super) fn signals_reads(&mut self, caller: &Routine, call: &CallOp, known: &mut Known) {
        let world = self.world;
        for data in world.instant_reads(caller, call) {
            for slot in world.monitors.signal_slots(world.thread_of(caller), *data) {
                self.read(world.layout.monitors.start + slot, known);
                self.may_write(world.layout.monitors.start + slot, known);
            }
        }
    }

    pub(super) fn at_one(
        &mut self,
        asked: (&'a Routine, &'a CallOp),
        servers: &[u8],
        args: &[Possible],
        known: &mut Known,
        maybe: bool,
    ) {
        let ways: Vec<Known> = servers
            .iter()
            .map(|server| {
                let mut way = known.clone();
                self.at_server(asked, *server, args, &mut way, maybe);
                way
            })
            .collect();
        if let Some(joined) = Known::join_all(ways) {
            *known = joined;
        }
    }

    pub(super) fn at_server(
        &mut self,
        asked: (&'a Routine, &'a CallOp),
        server: u8,
        args: &[Possible],
        known: &mut Known,
        maybe: bool,
    ) {
        let (caller, call) = asked;
        let Some(routine) = call.routines.get(usize::from(server)) else {
            return;
        };
        let machine = Machine::Server(call.service, server);
        let maybe = self.is_in_vain(caller, machine, known) || maybe;
        let mut way = known.clone();
        self.operation(*routine, args, &mut way);
        if maybe {
            let thread = self.world.routines[*routine].is.thread.unwrap_or(0);
            self.may_see(
                &Observation::Lost {
                    thread,
                    server,
                    answer: false,
                },
                known,
            );
            known.join(&way);
        } else {
            *known = way;
        }
    }

    /// Whether the adversary may lose something of this call.
    pub(super) fn loses(
        &mut self,
        service: u8,
        operation: u8,
        what: LossKind,
        known: &mut Known,
    ) -> bool {
        let world = self.world;
        let mut any = false;
        for (number, rule) in world.program.adversary.losses.iter().enumerate() {
            let is_it = rule.service == service
                && rule.operation.is_none_or(|of| of == operation)
                && rule.what == what
                && rule.budget != Some(0);
            if is_it {
                any = true;
                if let Some(slot) = world.layout.loss_budgets[number] {
                    self.read(slot, known);
                    self.may_write(slot, known);
                }
            }
        }
        any
    }

    /// Walks an operation from its beginning.
    pub(super) fn operation(&mut self, number: usize, args: &[Possible], known: &mut Known) {
        let world = self.world;
        let is_deep = self.stack.len() >= DEEP || self.stack.contains(&number);
        if is_deep {
            known.forget_numbers();
            if !self.known_nothing.insert(number) {
                return;
            }
        }
        let (read_data, written_data) = (known.read_data, known.written_data);
        (known.read_data, known.written_data) = (0, 0);
        let mut begun = if is_deep {
            Known::default()
        } else {
            known.clone()
        };
        let nothing = vec![None; args.len()];
        self.begin(
            &world.routines[number],
            if is_deep { &nothing } else { args },
            &mut begun,
        );
        self.stack.push(number);
        let mut end = known.clone();
        self.lines(number, vec![0], begun, &mut end);
        self.stack.pop();
        if !is_deep {
            *known = end;
        }
        (known.read_data, known.written_data) = (read_data, written_data);
    }

    /// Walks the code of a server from some lines to all its ends, and leaves what is known then.
    pub(super) fn lines(&mut self, number: usize, from: Vec<Pc>, begun: Known, end: &mut Known) {
        let world = self.world;
        let routine = &world.routines[number];
        let mut at: BTreeMap<Pc, Known> = from.iter().map(|pc| (*pc, begun.clone())).collect();
        let mut todo = from;
        let mut ends: Vec<Known> = Vec::new();
        let mut sends: BTreeSet<Pc> = BTreeSet::new();
        while let Some(pc) = todo.pop() {
            let mut now = at[&pc].clone();
            let mut next = Vec::new();
            match routine.lines.get(usize::from(pc)) {
                None | Some(Op::Refuse | Op::NoAnswer | Op::End) => {
                    self.gives_back(&mut now);
                    self.refused(routine, &mut now);
                    ends.push(now);
                }
                Some(Op::Return(terms)) => {
                    for term in terms {
                        self.term(term, &mut now);
                    }
                    self.gives_back(&mut now);
                    self.refused(routine, &mut now);
                    ends.push(now);
                }
                Some(Op::Step) => next.push((pc + 1, now)),
                Some(Op::Jump(to)) => next.push((*to, now)),
                Some(Op::Branch(is_so, otherwise)) => next = self.sides(is_so, pc, *otherwise, now),
                Some(Op::Either(ways)) => next.extend(ways.iter().map(|way| (*way, now.clone()))),
                Some(Op::Send(call)) => {
                    self.reads_call_of(call, &mut now);
                    sends.insert(pc);
                    next.push((pc + 1, now));
                }
                Some(op @ (Op::Wait { .. } | Op::WaitUntil(_))) => {
                    if let Op::Wait { least, most } = op {
                        self.term(least, &mut now);
                        most.as_ref().map(|most| self.term(most, &mut now));
                    }
                    self.server_rests(routine, pc, &mut now);
                    self.gives_back(&mut now);
                    ends.push(now);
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
        let Some(mut joined) = Known::join_all(ends) else {
            return;
        };
        for pc in sends {
            if let Some(Op::Send(call)) = routine.lines.get(usize::from(pc)) {
                let mut way = joined.clone();
                match call.travels {
                    true => self.posts(world.thread_of(routine), call, &mut way),
                    false => self.call_with(routine, call, &vec![None; call.args.len()], &mut way),
                }
                joined.join(&way);
            }
        }
        *end = joined;
    }

    pub(super) fn server_rests(&mut self, routine: &Routine, pc: Pc, known: &mut Known) {
        let world = self.world;
        let code = &world.program.codes[usize::from(routine.code)];
        if let Some(letter) = world.layout.letter_of(&world.program, routine.is) {
            self.touches_link(letter.link, known);
            return;
        }
        let (Some(slots), Some(rest)) = (call_slots(world, routine.is), rest_at(code, pc)) else {
            return;
        };
        self.write(slots.state, only(CALL_WAITS + rest), known);
        if let Some(left) = slots.left {
            self.write(left, None, known);
        }
        for local in &code.rests[usize::from(rest)].forget.locals {
            if let Some(var) = slots.locals.get(usize::from(*local)) {
                self.reset(var, known);
            }
        }
    }

    /// Locks that were free were given back in an operation that comes to its end.
    pub(super) fn gives_back(&mut self, known: &mut Known) {
        for GivenBack {
            lock,
            server,
            client,
            thread,
        } in std::mem::take(&mut known.given_back)
        {
            let seen = Observation::GivenBack {
                lock,
                server,
                client,
                thread,
            };
            self.may_see(&seen, known);
        }
    }

    pub(super) fn refused(&mut self, routine: &Routine, known: &mut Known) {
        let (Some((service, server)), Some(operation)) = (routine.is.server, routine.is.operation)
        else {
            return;
        };
        let world = self.world;
        let thread = world.thread_of(routine);
        let operation =
            &world.program.services[usize::from(service)].operations[usize::from(operation)];
        let is_here = |data: u8| {
            let of = world.program.data[usize::from(data)].server;
            of.is_none_or(|of| of == server)
        };
        let is_done = |bits: u64, data: u8| bits.checked_shr(data.into()).unwrap_or(0) & 1 == 1;
        for data in operation
            .can_read
            .iter()
            .copied()
            .filter(|data| is_here(*data))
        {
            if !is_done(known.read_data, data) {
                self.may_see(&Observation::ReadRefused(thread, data), known);
            }
        }
        for data in operation
            .can_write
            .iter()
            .copied()
            .filter(|data| is_here(*data))
        {
            if !is_done(known.written_data, data) {
                self.may_see(&Observation::WriteRefused(thread, data), known);
            }
        }
    }

    pub(super) fn answers(&mut self, call: &CallOp, known: &mut Known) {
        for place in &call.into {
            let possible = match call.answer {
                ReplyMode::YesNo => Some(vec![Val::NO, Val::yes_no(true)]),
                _ => None,
            };
            self.store(place, possible, known);
        }
    }

    pub(super) fn reads_call(&mut self, slots: &CallSlots, known: &Known) {
        self.read(slots.state, known);
        for cell in slots.answers.iter().flat_map(Var::slots) {
            self.read(cell, known);
        }
    }

    pub(super) fn forgets_call(&mut self, slots: &CallSlots, known: &mut Known) {
        self.write(slots.state, only(0), known);
        if let Some(left) = slots.left {
            self.write(left, only(0), known);
        }
        for var in slots.locals.iter().chain(&slots.answers) {
            self.reset(var, known);
        }
    }

    pub(super) fn may_forget_call(&mut self, slots: &CallSlots, known: &mut Known) {
        let mut way = known.clone();
        self.forgets_call(slots, &mut way);
        known.join(&way);
    }

    pub(super) fn may_note(&mut self, slots: &CallSlots, known: &mut Known) {
        self.may_forget_call(slots, known);
    }
}

//! Translates (*lowers*) server code into the intermediate representation: operations, internal actions, declared faults and
//! `on restart`.
//!
//! Each entry point becomes a procedure that returns a [`Reply`]. An operation that waits is a stackless coroutine. Its state, a
//! [`Continuation`], is part of the model's state, and its `stage` says at which line the operation waits. `Code::rests` lists
//! the lines at which it can wait. A `send` is buffered until the code ends or waits, so server code is never interrupted.
//!
//! The *actor* says which server executes the code, and for which caller. The *monitors* are the code that checks the
//! properties, and a *protected value* is data whose reads and writes they track.

use fencepost_language::analysis::steps::Progress;
use fencepost_language::program::{
    Base, Code, CodeId, DataId, Expr as Source, Instruction, Operation, Pc, Type,
};
use fencepost_semantics::interpreter::observation::Observation;

use super::builder::{Builder, EXIT, Flag, Key, Scratch};
use super::rpc::{Reply, Request};
use super::scope::{Actor, Address, Scope};
use super::statement::Point;
use super::value::Value;
use crate::ir::{Expr, FALSE, MAX_LINES, Sort, Stmt, Var, any};
use crate::layout::{Constant, Continuation, Shape, location_at, status};

/// How deeply the sends between servers can nest within one transition. Deeper nesting is reported as an endless loop in the model.
const MAX_SEND_DEPTH: i32 = 64;

/// The buffer of one `send` line.
struct Outbox<'a> {
    pc: Pc,
    /// The oldest buffered request.
    head: Request<'a>,
    /// The position of `head` among all requests of this transition, from 1. It is 0 if the line has sent nothing.
    head_position: Var,
    /// The position and then the operands of each request, oldest first. The first row has the variables of `head`.
    rows: Vec<Vec<Var>>,
}

impl<'a> Builder<'a> {
    /// Where an operation keeps its state between transitions, if anywhere.
    pub(super) fn continuation(&self, actor: Actor) -> Option<&'a Continuation> {
        let (thread, server) = (actor.thread?, actor.server?);
        match self.layout.message(thread) {
            Some(message) => {
                let link = self.link_of(message);
                let operations =
                    (server == (link.service, link.server)).then_some(&message.operations)?;
                operations.get(&actor.operation?)
            }
            None => self.layout.threads[thread]
                .calls
                .get(&actor.call?)?
                .get(usize::from(server.1)),
        }
    }

    /// The encoding of an argument, if it is a valid constant.
    pub(super) fn constant_argument(
        &self,
        code: CodeId,
        index: usize,
        value: &Value,
    ) -> Option<i32> {
        let Shape::Scalar(scalar) = self.local_shape(&self.program.codes[code].locals[index])
        else {
            return None;
        };
        // A snapshot or version changes when its data is written, so it cannot be treated as a constant.
        let can_go_stale = matches!(scalar.sort, Sort::Copy(_) | Sort::Version(_));
        let number = value
            .as_number()
            .filter(|it| !it.optional && !can_go_stale)?;
        scalar
            .encode(&Constant::Int(number.expr.constant()?))
            .map(i32::from)
    }

    /// Runs server code from its start, specialised for the constant arguments that `may_fold` accepts.
    pub(super) fn start(
        &mut self,
        code: CodeId,
        actor: Actor,
        args: &[Value],
        may_fold: impl Fn(usize) -> bool,
    ) -> Reply {
        let source = &self.program.codes[code];
        let (mut constants, mut cells) = (Vec::new(), Vec::new());
        for (index, (value, variable)) in args.iter().zip(&source.locals).enumerate() {
            if let Some(storage) = self.persistent_local(actor, index) {
                self.store(&Address::of(storage), value);
                continue;
            }
            let constant = self
                .constant_argument(code, index, value)
                .filter(|_| may_fold(index) && !assigns(source, index));
            if constant.is_none() {
                cells.extend(self.encode(&variable.name, &self.local_shape(variable), value));
            }
            constants.push(constant);
        }
        self.run(code, actor, None, &constants, cells)
    }

    /// Resumes a waiting operation, and passes its reply to `finish`.
    pub(super) fn resume(
        &mut self,
        actor: Actor,
        state: &Continuation,
        mut finish: impl FnMut(&mut Self, Reply),
    ) {
        let locations = &self.program.codes[state.code].rests;
        self.switch(
            self.get(state.stage).minus(state.waiting.start),
            locations,
            |b, location| {
                let reply = b.run(state.code, actor, Some(location.pc), &[], Vec::new());
                finish(b, reply);
            },
        );
    }

    /// Whether a waiting operation can resume. If `urgently` is true, the result says whether it must resume in the current tick,
    /// which is never so for a `wait` without an upper bound.
    pub(super) fn can_resume(
        &mut self,
        actor: Actor,
        state: &Continuation,
        urgently: bool,
    ) -> Expr {
        let code = &self.program.codes[state.code];
        any(state
            .waiting
            .clone()
            .zip(&code.rests)
            .map(|(stage, location)| {
                let is_here = self
                    .get(state.stage)
                    .is(stage)
                    .and(self.is_zero(state.wait));
                self.and_then(is_here, |b| {
                    match code.lines.get(usize::from(location.pc)) {
                        Some(Instruction::WaitUntil(condition)) => {
                            let scope = b.read_only_scope(state.code, actor, &[]);
                            b.condition(&scope, condition)
                        }
                        Some(Instruction::Wait { most: max, .. }) => {
                            (!urgently || max.is_some()).into()
                        }
                        _ => FALSE,
                    }
                })
            }))
    }

    /// Calls the procedure for some server code, and generates that procedure on first use. `resume` is the line of the wait to
    /// continue from. `constants` has the arguments for which the procedure is specialised, and `args` the cells of the other arguments.
    fn run(
        &mut self,
        code: CodeId,
        actor: Actor,
        resume: Option<Pc>,
        constants: &[Option<i32>],
        args: Vec<Expr>,
    ) -> Reply {
        let key = Key::Operation(code, actor, resume, constants.to_vec());
        let results = self.call(&key, args, |b| {
            let scope = b.scope(code, actor, constants);
            // Operations that send to each other nest as deeply as the program says.
            stacker::maybe_grow(256 << 10, 4 << 20, || b.server_code(&scope, resume))
        });
        match &results[..] {
            [status, values] => Reply {
                status: status.number_or(0),
                values: values.clone(),
            },
            // A recursive call does not have results.
            _ => Reply::empty(status::SILENCE),
        }
    }

    /// Lowers server code from its start, or from the wait at `resume`. Returns the status and the values of the reply.
    fn server_code(&mut self, scope: &Scope, resume: Option<Pc>) -> Vec<Value> {
        let actor = scope.actor;
        let declared = actor
            .server
            .zip(actor.operation)
            .map(|((service, _), it)| &self.program.services[service].operations[usize::from(it)]);
        // At run time: the status, the index into `returns`, and the number of buffered requests.
        let (outcome, return_site, sent) = (self.local(), self.local(), self.local());
        let (mut returns, mut outboxes) = (Vec::new(), Vec::new());
        let start = Point {
            pc: resume.unwrap_or(0),
            resumed: resume.is_some(),
            progress: Progress::Effective,
        };
        self.lines(scope, start, &mut |b, point, line| {
            let status = match line {
                Instruction::Refuse => status::NO,
                Instruction::NoAnswer => status::SILENCE,
                Instruction::End | Instruction::Return(_) => {
                    let values = b.returned_values(scope, declared, line);
                    if !returns.is_empty() {
                        b.assign(return_site, returns.len());
                    }
                    returns.push(b.save_value(&values));
                    status::YES
                }
                Instruction::Wait { .. } | Instruction::WaitUntil(_) if point.resumed => {
                    return b.goto_line(point.pc + 1);
                }
                Instruction::Wait { .. } | Instruction::WaitUntil(_) => {
                    b.suspend(scope, point.pc, line);
                    status::WAITING
                }
                Instruction::Send(call) => {
                    let request = b.request(scope, call);
                    let capacity = max_executions(&b.program.codes[scope.code], point.pc);
                    outboxes.push(b.buffer(point.pc, &request, sent, capacity));
                    return b.goto_line(point.pc + 1);
                }
                _ => return b.statement(scope, point, line),
            };
            b.assign(outcome, status);
            b.goto(EXIT);
        });
        if let Some(declared) = declared {
            self.observe_refusals(scope, declared, &outcome.get());
        }
        self.flush(scope, &outboxes, sent);
        let values = if returns.is_empty() {
            Value::None
        } else {
            Value::select(&return_site.get(), &returns.iter().collect::<Vec<_>>())
        };
        vec![
            Value::number(outcome.get(), 0, status::WAITING.into()),
            values,
        ]
    }

    /// The values that a `return` or the end of the code replies with. The values that it omits are `none`.
    fn returned_values(
        &mut self,
        scope: &Scope,
        of: Option<&Operation>,
        end: &Instruction,
    ) -> Value {
        let types = of.iter().flat_map(|it| &it.answers).enumerate();
        Value::record(types.map(|(at, ty)| match end {
            Instruction::Return(all) if at < all.len() => self.value(scope, &all[at], Some(ty)),
            _ => Value::None,
        }))
    }

    /// Tells the monitors which protected values of this server the operation has refused to read or write.
    fn observe_refusals(&mut self, scope: &Scope, operation: &Operation, outcome: &Expr) {
        let thread = scope.actor.thread(self.program);
        let refuses_write = self.refuses_write(scope, outcome);
        let is_here = |data: &&DataId| {
            let stored_at = self.program.data[**data].server;
            stored_at.is_none() || stored_at == scope.actor.server.map(|(_, server)| server)
        };
        let has_ended = outcome.lt(status::WAITING).or(!operation.waits);
        for &data in operation.can_read.iter().filter(is_here) {
            let refuses_read = has_ended
                .and(self.flag(Flag::Read(data)).not())
                .or(&refuses_write);
            let refusal = Observation::ReadRefused(thread, data);
            self.when(refuses_read, |b| b.observe(refusal));
        }
        for &data in operation.can_write.iter().filter(is_here) {
            let refusal = Observation::WriteRefused(thread, data);
            self.when(refuses_write.clone(), |b| b.observe(refusal));
        }
    }

    /// Whether an operation has ended without a positive answer, and has written nothing.
    fn refuses_write(&mut self, scope: &Scope, outcome: &Expr) -> Expr {
        let code = &self.program.codes[scope.code];
        let can_refuse = code
            .lines
            .iter()
            .any(|it| matches!(it, Instruction::Refuse | Instruction::NoAnswer));
        // An operation that waits may have written in an earlier transition, which a generated local variable records.
        let earlier = code.written_flag().map_or(FALSE, |it| {
            self.load(&scope.locals[usize::from(it)]).number_or(0)
        });
        let is_negative = outcome.is(status::NO).or(outcome.is(status::SILENCE));
        is_negative
            .and(can_refuse)
            .and(self.flag(Flag::Wrote).or(earlier).not())
    }

    /// Saves the line at which an operation waits and the length of the wait. It resets the locals that are no longer needed there.
    fn suspend(&mut self, scope: &Scope, pc: Pc, line: &Instruction) {
        let ticks = match line {
            Instruction::Wait { least, most } => self.wait_length(scope, least, most.as_ref()),
            _ => 0.into(),
        };
        let code = &self.program.codes[scope.code];
        let (Some(state), Some(location)) = (self.continuation(scope.actor), location_at(code, pc))
        else {
            return self.fail("an operation waits, but no thread waits for its reply");
        };
        self.set(state.wait, ticks);
        self.set(state.stage, state.waiting.start + location);
        for local in &code.rests[usize::from(location)].forget.locals {
            self.reset(state.locals[usize::from(*local)].slots());
        }
    }

    /// Lowers a `send` that runs at most `capacity` times in one transition. `sent` counts the requests of all lines.
    fn buffer(&mut self, pc: Pc, request: &Request<'a>, sent: Var, capacity: usize) -> Outbox<'a> {
        let head_position = self.local();
        let (mut operands, mut first) = (vec![sent.get()], vec![head_position]);
        let head = request.map(&mut |operand| {
            let local = self.local();
            operands.push(operand.clone());
            first.push(local);
            local.get()
        });
        let mut rows = vec![first];
        rows.resize_with(capacity, || operands.iter().map(|_| self.local()).collect());
        let used = self.local();
        self.fail_if(used.get().is(capacity), "a loop that sends has no bound");
        self.increment(sent, 1);
        self.switch(used.get(), &rows, |b, row| {
            row.iter()
                .zip(&operands)
                .for_each(|(var, it)| b.assign(*var, it));
        });
        self.increment(used, 1);
        Outbox {
            pc,
            head,
            head_position,
            rows,
        }
    }

    /// Sends the buffered requests in the order in which they were buffered.
    fn flush(&mut self, scope: &Scope, outboxes: &[Outbox<'a>], sent: Var) {
        if outboxes.is_empty() {
            return;
        }
        let send = |b: &mut Self, outbox: &Outbox<'a>| {
            // The search of models with real durations compares the executed lines with the interpreter's, which lists this line twice.
            if b.is_timed() {
                b.emit(Stmt::Line(scope.code, outbox.pc));
            }
            let depth = b.scratch(Scratch::SendDepth);
            b.fail_if(
                depth.get().is(MAX_SEND_DEPTH),
                "servers send to each other endlessly",
            );
            b.increment(depth, 1);
            b.send(scope, &outbox.head);
            b.increment(depth, -1);
            for (row, next) in outbox.rows.iter().zip(&outbox.rows[1..]) {
                row.iter()
                    .zip(next)
                    .for_each(|(to, from)| b.assign(*to, *from));
            }
        };
        let code = &self.program.codes[scope.code];
        // Without a loop, each line has sent at most one request, and the lines have run in the order of the code.
        if back_edges(code).next().is_none() {
            for outbox in outboxes {
                self.when(outbox.head_position.get().gt(0), |b| send(b, outbox));
            }
            return;
        }
        let position = self.local();
        self.repeat_while(position.get().lt(sent), |b| {
            b.increment(position, 1);
            for outbox in outboxes {
                b.when(outbox.head_position.get().is(position), |b| send(b, outbox));
            }
        });
    }
}

/// Whether any line of the code assigns this local variable.
fn assigns(code: &Code, local: usize) -> bool {
    let mut places = code.lines.iter().flat_map(Instruction::written_places);
    places.any(|place| matches!(place.base, Base::Local(it) if usize::from(it) == local))
}

/// The source and target of each backward jump.
fn back_edges(code: &Code) -> impl Iterator<Item = (Pc, Pc)> {
    (0..).zip(&code.lines).flat_map(|(pc, line)| {
        line.targets()
            .filter(move |it| *it <= pc)
            .map(move |it| (pc, it))
    })
}

/// How often a line can run in one transition. The only loop that need not wait is `for each` over a
/// collection, whose head tests the collection's length.
fn max_executions(code: &Code, pc: Pc) -> usize {
    let heads = back_edges(code).filter(|(end, head)| (head..=end).contains(&&pc));
    let heads: std::collections::BTreeSet<Pc> = heads.map(|(_, head)| head).collect();
    let mut count = 1_usize;
    for head in heads {
        for expr in code.lines[usize::from(head)].expressions() {
            if let Source::LengthOf(place) = expr
                && let Type::Queue(_, capacity) | Type::Set(_, capacity) = place.ty
            {
                count = count.saturating_mul(capacity.into());
            }
        }
    }
    count.min(MAX_LINES as usize)
}

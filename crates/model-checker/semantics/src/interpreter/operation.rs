//! Executes server code (operations, internal actions, faults) atomically until it ends or blocks.
//! A `send` is deferred until then.
//!
//! An *operation* is code that a client or another server calls. An *internal action* is code that a service runs by itself. An
//! operation *blocks* at a `wait`, and a later event resumes it. On the *instant network*, a service has no `delay`, so a `send`
//! executes its operation within the same event.
//!
//! If an operation ends without reading or writing a value that its code can read or write, the properties are told of a *refusal*, as
//! when a store rejects a write with an old fencing token.

use fencepost_language::program::clocks::ClockOwner;
use fencepost_language::program::{
    Call, CodeId, DataId, Instruction, Pc, ServerId, ServiceId, ThreadId,
};

use super::Observation;
use super::journal::Entry;
use super::run::{Executor, Fallible, Frame, Run};
use super::signal::Signal;
use super::state::{BlockedOperation, Value};

/// How an operation ended at one server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    /// The operation succeeded, and returned these values.
    Yes(Vec<Value>),
    /// The operation rejected the request.
    No,
    /// The caller gets no reply.
    Silence,
    /// The operation is blocked, and may reply later.
    Waits(BlockedOperation),
}

/// What server code has done since it was started or resumed.
#[derive(Default)]
struct Progress {
    read: Vec<DataId>,
    has_written: bool,
    /// Deferred sends: instruction, call, arguments and targets.
    sends: Vec<(Pc, Call, Vec<Value>, Vec<ServerId>)>,
}

/// The maximum nesting of sends on the instant network.
const MAX_SEND_DEPTH: u32 = 64;

impl Run<'_> {
    /// Runs an operation at one server from its beginning. `thread` is the caller, if there is one.
    pub(super) fn operate(
        &mut self,
        service: ServiceId,
        operation: u8,
        server: ServerId,
        thread: Option<ThreadId>,
        args: &[Value],
    ) -> Fallible<Outcome> {
        let it = &self.program().services[service].operations[usize::from(operation)];
        let locals = self.initial_locals(it.code, args)?;
        let executor = Executor::Server {
            service,
            server,
            thread,
        };
        let mut frame = Frame {
            code: it.code,
            locals,
            executor,
        };
        let call = self.scratch.at;
        let outcome = self.run_server_code(&mut frame, Some(operation), 0, false)?;
        self.scratch.at = call;
        Ok(outcome)
    }

    /// The initial locals of an operation, arguments included.
    pub(super) fn initial_locals(&mut self, code: CodeId, args: &[Value]) -> Fallible<Vec<Value>> {
        let code = &self.program().codes[code];
        let mut locals = super::state::initials(self.program(), &code.locals);
        for (at, arg) in args.iter().enumerate() {
            locals[at] = self.coerce(&code.locals[at].ty, arg.clone(), true)?;
        }
        Ok(locals)
    }

    /// Executes server code from the instruction `from` until it ends or blocks. `operation` is `None` for code that is not an
    /// operation. `leaving` is true if the code resumes from a wait at `from`, so that it does not wait there again.
    pub(super) fn run_server_code(
        &mut self,
        frame: &mut Frame,
        operation: Option<u8>,
        from: Pc,
        leaving: bool,
    ) -> Fallible<Outcome> {
        let mut progress = Progress::default();
        let outcome = self.lines(frame, from, leaving, &mut progress)?;
        if let (
            Some(operation),
            Executor::Server {
                service,
                server,
                thread: Some(thread),
            },
        ) = (operation, frame.executor)
            && !matches!(outcome, Outcome::Waits(_))
        {
            // `progress` covers only this event. A generated local variable remembers a write from before a wait.
            let flag = self.program().codes[frame.code].written_flag();
            let has_written = progress.has_written
                || flag.is_some_and(|it| frame.locals[usize::from(it)] == Value::YesNo(true));
            let refuses_write = !has_written && !matches!(outcome, Outcome::Yes(_));
            self.refused(
                service,
                operation,
                server,
                thread,
                &progress.read,
                refuses_write,
            );
        }
        for (pc, call, args, servers) in progress.sends {
            self.note_line(frame.code, pc)?; // Errors point at the `send`.
            self.send((frame.executor, frame.code), &call, &args, &servers)?;
        }
        Ok(outcome)
    }

    fn send(
        &mut self,
        executor: (Executor, CodeId),
        call: &Call,
        args: &[Value],
        servers: &[ServerId],
    ) -> Fallible<()> {
        if self.is_delayed(call) {
            return self.send_requests(executor.0, call, args, servers, false);
        }
        if self.scratch.send_depth >= MAX_SEND_DEPTH {
            return Err(self.error("the servers keep sending messages to one another forever"));
        }
        self.scratch.send_depth += 1;
        self.at_servers(executor, call, args, servers, true)?;
        self.scratch.send_depth -= 1;
        Ok(())
    }

    fn lines(
        &mut self,
        frame: &mut Frame,
        from: Pc,
        mut leaving: bool,
        progress: &mut Progress,
    ) -> Fallible<Outcome> {
        let lines = &self.program().codes[frame.code].lines;
        let mut pc = from;
        loop {
            let Some(line) = lines.get(usize::from(pc)) else {
                return Ok(Outcome::Yes(Vec::new()));
            };
            self.note_line(frame.code, pc)?;
            let was_suspended = std::mem::take(&mut leaving);
            match line {
                Instruction::Step => {}
                Instruction::Jump(to) => {
                    pc = *to;
                    continue;
                }
                Instruction::Branch(condition, otherwise) => {
                    pc = self.branch(frame, pc, condition, *otherwise)?;
                    continue;
                }
                Instruction::Either(targets) => {
                    pc = targets[self.choose(targets.len())?];
                    continue;
                }
                Instruction::Refuse => return Ok(Outcome::No),
                Instruction::NoAnswer => return Ok(Outcome::Silence),
                Instruction::End => return Ok(Outcome::Yes(Vec::new())),
                Instruction::Return(values) => {
                    let values = values.iter().map(|value| self.eval(frame, value));
                    return Ok(Outcome::Yes(values.collect::<Fallible<_>>()?));
                }
                Instruction::Send(call) => {
                    let args = self.arguments(frame, call)?;
                    let servers = self.targets(frame, call)?;
                    progress.sends.push((pc, call.clone(), args, servers));
                }
                Instruction::Wait { .. } if was_suspended => {}
                Instruction::WaitUntil(guard) if was_suspended => self.check_guard(frame, guard)?,
                Instruction::Wait {
                    least: min,
                    most: max,
                } => {
                    let left = self.length(frame, min, max.as_ref())?;
                    return Ok(Outcome::Waits(self.suspend(frame, pc, left)));
                }
                Instruction::WaitUntil(_) => return Ok(Outcome::Waits(self.suspend(frame, pc, 0))),
                Instruction::Read(place) => {
                    progress.read.push(self.data(frame, place)?);
                    self.change(frame, pc, line)?;
                }
                Instruction::Write(..) => {
                    progress.has_written = true;
                    self.change(frame, pc, line)?;
                }
                line => self.change(frame, pc, line)?,
            }
            pc += 1;
        }
    }

    /// Suspends an operation and resets its dead locals.
    fn suspend(&mut self, frame: &Frame, pc: Pc, left: u16) -> BlockedOperation {
        let Executor::Server {
            service, server, ..
        } = frame.executor
        else {
            unreachable!("only servers run operations");
        };
        let code = &self.program().codes[frame.code];
        let mut locals = frame.locals.clone();
        self.reset_dead_at(code, pc, &mut locals, ClockOwner::Server(service, server));
        BlockedOperation { pc, left, locals }
    }

    /// Evaluates a branch and returns the next instruction.
    pub(super) fn branch(
        &mut self,
        frame: &mut Frame,
        pc: Pc,
        condition: &fencepost_language::program::Expr,
        otherwise: Pc,
    ) -> Fallible<Pc> {
        let is_true = self.is_true(frame, condition)?;
        self.output
            .executed
            .branches
            .push((frame.code, pc, is_true));
        if let Some((service, server)) = frame.executor.server() {
            self.record(|_| Entry::Branch(service, server, frame.code));
        }
        if !is_true && self.program().checks_assertion(frame.code, pc) {
            let values = self.readings(frame, condition);
            self.signal(Signal::AssertionFailed(frame.code, pc, values));
        }
        if let Executor::Thread(thread) = frame.executor
            && let Some(runs) = looks_at_timer(condition)
            && !self.program().is_assertion(frame.code, pc)
        {
            self.emit(Observation::LookedAtTimer(thread, is_true == runs));
        }
        Ok(if is_true { pc + 1 } else { otherwise })
    }

    /// Chooses the length of a wait; the minimum if it is unbounded.
    pub(super) fn length(
        &mut self,
        frame: &mut Frame,
        min: &fencepost_language::program::Expr,
        max: Option<&fencepost_language::program::Expr>,
    ) -> Fallible<u16> {
        let min = self.ticks(frame, min)?;
        let Some(max) = max else {
            return Ok(min);
        };
        let max = self.ticks(frame, max)?;
        if max < min {
            return Err(self.error("the longest time of a wait is less than its shortest time"));
        }
        if self.program().timing.is_some() {
            return Ok(super::timed::interval(min, max));
        }
        let choice = self.choose(usize::from(max - min) + 1)?;
        Ok(min + u16::try_from(choice).unwrap_or(0))
    }

    /// Emits a refused read for each value that the operation could have read at this server and did not. If `refuses_write` is true,
    /// it also emits a refused read for each value that was read, and a refused write for each value that could have been written.
    fn refused(
        &mut self,
        service: ServiceId,
        operation: u8,
        server: ServerId,
        thread: ThreadId,
        read: &[DataId],
        refuses_write: bool,
    ) {
        let it = &self.program().services[service].operations[usize::from(operation)];
        let is_here = |data: &DataId| {
            let of = self.program().data[*data].server;
            of.is_none_or(|of| of == server)
        };
        let reads = it.can_read.iter().copied().filter(is_here);
        let writes = it.can_write.iter().copied().filter(is_here);
        let refusals: Vec<_> = reads
            .filter(|data| refuses_write || !read.contains(data))
            .map(|it| Observation::ReadRefused(thread, it))
            .chain(
                writes
                    .filter(|_| refuses_write)
                    .map(|it| Observation::WriteRefused(thread, it)),
            )
            .collect();
        self.output.observations.extend(refusals);
    }
}

/// If a condition only tests a timer, the result that means "running".
fn looks_at_timer(condition: &fencepost_language::program::Expr) -> Option<bool> {
    use fencepost_language::program::Expr;
    match condition {
        Expr::IsRunning(_) => Some(true),
        Expr::Not(inner) => looks_at_timer(inner).map(|runs| !runs),
        _ => None,
    }
}

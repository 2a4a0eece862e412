//! Executes one atomic step of client code: a thread from one yield point to the next, or a whole
//! handler. Also resumes the blocked operations of instant calls.
//!
//! - A *yield point* is a place at which a thread is suspended so that other threads can run: a wait, a call that has to wait for
//!   replies, or a label (`Instruction::Step`).
//! - A *handler* is client code that runs when a notification, or *notice*, arrives. It runs under the id of its client's first thread.
//! - An *instant call* goes to a service without a `delay`, and its operation runs within the caller's step.
//! - A *timed* program, which has `timing`, uses real durations instead of ticks.
//!
//! What a thread does at a label depends on its `Progress` in this step. If it has done nothing that depends on when it runs (`Idle`),
//! it passes the label. If it has only read something that can change (`Tested`), it yields and can continue in the same tick. If it
//! has had an effect (`Effective`), it yields and has used up its step.

use fencepost_language::analysis::steps::Progress;
use fencepost_language::failed_calls::{fails_at_any_time, forgets_timeout};
use fencepost_language::program::{
    Base, Call, ClientId, CodeId, Expr, Instruction, Machine, Pc, ServerId, ThreadId, Ticks,
};

use super::Observation;
use super::operation::Outcome;
use super::run::{Executor, Fallible, Frame, Run};
use super::signal::{Agent, Signal};
use super::state::{CallState, Reply, Value};

/// What a thread does after an instruction.
enum Next {
    Line(Pc),
    /// Yield at this instruction for this many ticks.
    Yield(Pc, Ticks),
    Stop,
}

impl Run<'_> {
    /// Runs one step of a thread.
    pub(super) fn act(&mut self, id: ThreadId) -> Fallible<()> {
        let code = self.program().threads[id].code;
        let thread = &mut self.state.threads[id];
        thread.acted = true;
        let mut pc = thread.pc;
        let locals = std::mem::take(&mut thread.locals);
        let mut frame = Frame {
            code,
            locals,
            executor: Executor::Thread(id),
        };
        let mut progress = Progress::Idle;
        let mut is_leaving = true;
        loop {
            self.note_line(code, pc)?;
            self.signal_all(Agent::Thread(id).signals_at(self.program(), code, pc));
            self.share_holds(id, &frame, pc)?;
            if self.program().annotations.requests.begins_at(code, pc) {
                self.begin_request(id, &mut frame);
            }
            let next = self.line(id, &mut frame, pc, is_leaving, &mut progress)?;
            is_leaving = false;
            self.outdate_locals(&mut frame);
            if !self.state.threads[id].running {
                // One of its own lines has stopped it.
                self.reset_locals(id, frame.locals);
                break;
            }
            match next {
                Next::Line(next) => {
                    if self
                        .program()
                        .annotations
                        .requests
                        .begins_with_jump(code, pc, next)
                    {
                        self.begin_request(id, &mut frame);
                    }
                    progress = progress.after(self.program(), code, pc);
                    pc = next;
                }
                Next::Yield(pc, left) => {
                    self.yield_at(id, frame, pc, left);
                    break;
                }
                Next::Stop => {
                    self.signal_giving_up(id, code, pc);
                    self.stop(id);
                    self.reset_locals(id, frame.locals);
                    break;
                }
            }
        }
        self.reset_dead_variables(self.program().threads[id].client);
        Ok(())
    }

    /// Executes one instruction of a thread. `is_leaving` is true for the first instruction of the step, at which the thread was
    /// suspended. A wait or a call that the thread was suspended in then ends, instead of beginning again.
    fn line(
        &mut self,
        id: ThreadId,
        frame: &mut Frame,
        pc: Pc,
        is_leaving: bool,
        progress: &mut Progress,
    ) -> Fallible<Next> {
        let lines = &self.program().codes[frame.code].lines;
        let Some(line) = lines.get(usize::from(pc)) else {
            return Ok(Next::Stop);
        };
        Ok(match line {
            Instruction::Step if *progress == Progress::Effective => Next::Yield(pc, 0),
            Instruction::Step if *progress == Progress::Tested => {
                self.state.threads[id].acted = false;
                self.signal(Signal::Continues(id));
                Next::Yield(pc, 0)
            }
            Instruction::Step => {
                *progress = Progress::Effective;
                self.enter_label(id, pc);
                Next::Line(pc + 1)
            }
            Instruction::Under(_) => Next::Line(pc + 1),
            Instruction::Jump(to) => Next::Line(*to),
            Instruction::Branch(condition, otherwise) => {
                Next::Line(self.branch(frame, pc, condition, *otherwise)?)
            }
            Instruction::Either(targets) => Next::Line(targets[self.choose(targets.len())?]),
            Instruction::WaitUntil(guard) if is_leaving => {
                self.check_guard(frame, guard)?;
                Next::Line(pc + 1)
            }
            Instruction::Wait { .. } | Instruction::WaitAny | Instruction::NextTick
                if is_leaving =>
            {
                Next::Line(pc + 1)
            }
            Instruction::WaitUntil(_) | Instruction::WaitAny | Instruction::NextTick => {
                Next::Yield(pc, 0)
            }
            Instruction::Wait {
                least: min,
                most: max,
            } => {
                let left = self.length(frame, min, max.as_ref())?;
                if left == 0 && self.program().timing.is_none() {
                    return Err(self.error(
                        "a thread waits for 0 ticks; to wait for the next tick, write `wait 1`",
                    ));
                }
                Next::Yield(pc, self.pace(id, left))
            }
            Instruction::Await {
                notice,
                into,
                within,
            } => {
                if !is_leaving {
                    return Ok(Next::Yield(pc, self.timeout(frame, within.as_ref())?));
                }
                let value = self.take_notice(id, *notice);
                if let Some(value) = &value {
                    self.signal_notice(id, *notice, value);
                }
                if let Some(place) = into {
                    let absent = match place.base {
                        Base::Local(_) => super::state::unset(self.program(), &place.ty),
                        _ => super::state::absent(self.program(), &place.ty),
                    };
                    self.store(frame, place, value.unwrap_or(absent))?;
                }
                *progress = Progress::Effective;
                Next::Line(pc + 1)
            }
            Instruction::Call(call) if is_leaving && self.state.threads[id].call.is_some() => {
                let state = self.state.threads[id].call.take();
                let outcomes = state.map(|state| state.outcomes()).unwrap_or_default();
                self.answer(frame, call, &outcomes)?;
                Next::Line(pc + 1)
            }
            Instruction::Call(call)
                if is_leaving && self.state.is_in_flight(self.program(), id, call) =>
            {
                let outcomes = self.take_replies(id, call);
                self.answer(frame, call, &outcomes)?;
                Next::Line(pc + 1)
            }
            Instruction::Call(call) => {
                if self
                    .program()
                    .annotations
                    .requests
                    .begins_with_call(frame.code, pc)
                {
                    self.begin_request(id, frame);
                }
                self.signal_call(frame, call)?;
                let args = self.arguments(frame, call)?;
                let servers = self.targets(frame, call)?;
                if self.is_delayed(call) && !servers.is_empty() {
                    let left = self.timeout(frame, call.within.as_ref());
                    self.send_requests(Executor::Thread(id), call, &args, &servers, true)?;
                    return Ok(Next::Yield(pc, left?));
                }
                let outcomes =
                    self.at_servers((frame.executor, frame.code), call, &args, &servers, false)?;
                if self.waits_for(frame, call, &outcomes)? {
                    self.state.threads[id].call = Some(CallState::of(outcomes));
                    self.outdate_locals(frame);
                    let counts_down = !forgets_timeout(self.program(), call);
                    let within = call.within.as_ref().filter(|_| counts_down);
                    return Ok(Next::Yield(pc, self.timeout(frame, within)?));
                }
                self.answer(frame, call, &outcomes)?;
                *progress = Progress::Effective;
                Next::Line(pc + 1)
            }
            Instruction::Send(call) => {
                self.signal_call(frame, call)?;
                let args = self.arguments(frame, call)?;
                let servers = self.targets(frame, call)?;
                self.send_from(id, call, &args, &servers)?;
                self.outdate_locals(frame);
                *progress = Progress::Effective;
                Next::Line(pc + 1)
            }
            Instruction::Stop | Instruction::End => Next::Stop,
            line => {
                self.change(frame, pc, line)?;
                *progress = Progress::Effective;
                Next::Line(pc + 1)
            }
        })
    }

    /// Whether the caller has to wait after a call on the instant network. It waits if blocked operations can still change the result.
    /// If only lost replies could have changed the result, the search tries both a wait and an immediate failure. Such a call must
    /// fail immediately if its timeout has no tick left.
    fn waits_for(
        &mut self,
        frame: &mut Frame,
        call: &Call,
        outcomes: &[(ServerId, Outcome)],
    ) -> Fallible<bool> {
        let count = |is_kind: fn(&Outcome) -> bool| {
            outcomes
                .iter()
                .filter(|(_, outcome)| is_kind(outcome))
                .count()
        };
        let positive = count(|outcome| matches!(outcome, Outcome::Yes(_)));
        let waiting = count(|outcome| matches!(outcome, Outcome::Waits(_)));
        let silent = count(|outcome| matches!(outcome, Outcome::Silence));
        Ok(!call.is_decided_by(positive, waiting)
            || !call.is_decided_by(positive, waiting + silent)
                && fails_at_any_time(self.program(), call)
                && (self.program().timing.is_some()
                    || self.timeout(frame, call.within.as_ref())? > 0)
                && self.choose(2)? == 1)
    }

    /// The countdown of a `within`; 0 if there is none.
    fn timeout(&mut self, frame: &mut Frame, within: Option<&Expr>) -> Fallible<Ticks> {
        within.map_or(Ok(0), |it| self.ticks(frame, it))
    }

    fn signal_call(&mut self, frame: &Frame, call: &Call) -> Fallible<()> {
        if let Some(agent) = self.agent(frame) {
            self.follow_work_timers(Some(frame), agent.client(self.program()))?;
            self.signal(Signal::Calls(agent, call.service, call.operation));
        }
        Ok(())
    }

    fn signal_giving_up(&mut self, thread: ThreadId, code: CodeId, pc: Pc) {
        if self.program().gives_up(code, pc) {
            self.signal(Signal::GivesUp(thread));
        }
    }

    fn yield_at(&mut self, id: ThreadId, frame: Frame, pc: Pc, left: Ticks) {
        self.signal_giving_up(id, frame.code, pc);
        let code = &self.program().codes[frame.code];
        let forgets = self
            .program()
            .forgets_step(id, code.lines.get(usize::from(pc)));
        let thread = &mut self.state.threads[id];
        thread.acted &= !forgets;
        thread.pc = pc;
        thread.left = left;
        thread.locals = frame.locals;
        let wants_nothing = matches!(code.lines.get(usize::from(pc)), Some(Instruction::WaitAny));
        if wants_nothing && self.wants(id) {
            let client = self.program().threads[id].client;
            self.emit(Observation::Rests(client));
        }
    }

    fn has_arrived(&self, id: ThreadId, notice: u8) -> bool {
        let client = self.program().threads[id].client;
        let notices = &self.state.clients[client].notices;
        notices[usize::from(notice)]
            .as_ref()
            .is_some_and(|pending| pending.late.is_none())
    }

    /// Dequeues a notification, if one has arrived.
    fn take_notice(&mut self, id: ThreadId, notice: u8) -> Option<Value> {
        if !self.has_arrived(id, notice) {
            return None;
        }
        let client = self.program().threads[id].client;
        let queue = self.notice_queue(client, notice);
        let notices = &mut self.state.clients[client].notices;
        let taken = notices[usize::from(notice)].take();
        // The remaining notifications move up by one place in the queue.
        for &[place, next] in queue.places.array_windows() {
            notices.swap(place.into(), next.into());
        }
        self.emit(Observation::TookNotice(client, notice));
        taken.map(|pending| pending.value)
    }

    /// Runs a handler on its notification, as one step.
    pub(super) fn handle(&mut self, client: ClientId, handler: u8) -> Fallible<()> {
        let it = &self.program().clients[client];
        let handler = &self.program().kinds[usize::from(it.kind)].handlers[usize::from(handler)];
        let first = it.threads.start;
        let value = self
            .take_notice(first, handler.notice)
            .unwrap_or(Value::None);
        let code = &self.program().codes[handler.code];
        let mut locals = super::state::initials(self.program(), &code.locals);
        if handler.takes_value
            && let Some(local) = locals.first_mut()
        {
            *local = value.clone();
        }
        self.handler_lines(handler.code, locals, first, Some((handler.notice, &value)))?;
        self.reset_dead_variables(client);
        Ok(())
    }

    /// Executes the lines of a handler, or of `on restart`, for the client of a thread.
    pub(super) fn handler_lines(
        &mut self,
        number: CodeId,
        locals: Vec<Value>,
        thread: ThreadId,
        notice: Option<(u8, &Value)>,
    ) -> Fallible<()> {
        let code = &self.program().codes[number];
        let mut frame = Frame {
            code: number,
            locals,
            executor: Executor::Thread(thread),
        };
        let client = self.program().client_of(thread);
        self.signal(Signal::HandlerBegins(client));
        if let Some((notice, value)) = notice {
            self.signal_notice(thread, notice, value);
        }
        let mut pc = 0;
        while let Some(line) = code.lines.get(usize::from(pc)) {
            self.note_line(number, pc)?;
            self.signal_all(Agent::Handler(client).signals_at(self.program(), number, pc));
            self.outdate_locals(&mut frame);
            pc = match line {
                Instruction::Step | Instruction::Under(_) => pc + 1,
                Instruction::Jump(to) => *to,
                Instruction::Branch(condition, otherwise) => {
                    self.branch(&mut frame, pc, condition, *otherwise)?
                }
                Instruction::Either(targets) => targets[self.choose(targets.len())?],
                Instruction::Send(call) => {
                    self.signal_call(&frame, call)?;
                    let args = self.arguments(&mut frame, call)?;
                    let servers = self.targets(&mut frame, call)?;
                    self.send_from(thread, call, &args, &servers)?;
                    self.outdate_locals(&mut frame);
                    pc + 1
                }
                Instruction::Call(call) => {
                    self.signal_call(&frame, call)?;
                    let args = self.arguments(&mut frame, call)?;
                    let servers = self.targets(&mut frame, call)?;
                    let outcomes = self.at_servers(
                        (frame.executor, frame.code),
                        call,
                        &args,
                        &servers,
                        false,
                    )?;
                    self.answer(&mut frame, call, &outcomes)?;
                    pc + 1
                }
                Instruction::Stop | Instruction::End => break,
                line => {
                    self.change(&mut frame, pc, line)?;
                    pc + 1
                }
            };
        }
        self.signal(Signal::HandlerEnds(client));
        Ok(())
    }

    /// Resumes the operation that a thread's instant call has left blocked at a server, and records its outcome.
    pub(super) fn proceed(&mut self, id: ThreadId, server: ServerId) -> Fallible<()> {
        let thread = &self.state.threads[id];
        let line_code = self.program().threads[id].code;
        let line = &self.program().codes[line_code].lines[usize::from(thread.pc)];
        let (Instruction::Call(call), Some(state)) = (line, &thread.call) else {
            return Ok(());
        };
        let at = state.replies.iter().position(|(of, _)| *of == server);
        let Some((at, Reply::Waits(pending))) = at.map(|at| (at, state.replies[at].1.clone()))
        else {
            return Ok(());
        };
        let code = self.program().callee(call).code;
        let executor = Executor::Server {
            service: call.service,
            server,
            thread: Some(id),
        };
        let mut frame = Frame {
            code,
            locals: pending.locals,
            executor,
        };
        let mut outcome =
            self.run_server_code(&mut frame, Some(call.operation), pending.pc, true)?;
        self.emit_answered(id, call.service, call.operation, server, &outcome);
        let (from, to) = (
            Machine::Server(call.service, server),
            self.program().home(id),
        );
        if !matches!(outcome, Outcome::Waits(_)) && !self.state.reaches(self.program(), from, to) {
            outcome = Outcome::Silence;
        }
        let mut outcomes = vec![(server, outcome)];
        self.lose_answers(Some(id), call, &mut outcomes)?;
        let reply = CallState::of(outcomes).replies.remove(0);
        if let Some(state) = &mut self.state.threads[id].call {
            state.replies[at] = reply;
        }
        Ok(())
    }
}

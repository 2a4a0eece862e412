//! The conditions under which a thread, handler, blocked operation or pause is enabled.
//!
//! An event is *enabled* if it can happen next. Time passes in *ticks*. A thread's `acted` flag says that it has taken a step in
//! the current tick, and `left` counts down its current wait or timeout. An *urgent* event must happen before the tick can end. A
//! *handler* is client code that runs when a notification (a *notice*) arrives. A *blocked operation* is server code that waits
//! before it replies. An *instant* network has no message delay.

use fencepost_language::program::{
    ClientId, Expr, Instruction, PauseTarget, Program, ServerId, ServiceId, ThreadId,
};

use super::run::{Executor, Frame, Run};
use super::signal::Activity;
use super::state::{BlockedOperation, Reply, State};

impl State {
    /// Whether a thread must take a step before the tick can end.
    #[must_use]
    pub fn is_due(&self, program: &Program, id: ThreadId) -> bool {
        self.has_deadline(program, id) && self.is_ready(program, id)
    }

    /// Whether a thread can take its first step of this tick.
    pub(super) fn is_ready(&self, program: &Program, id: ThreadId) -> bool {
        !self.threads[id].acted && self.can_act(program, id)
    }

    /// Whether a thread must take its next step in time: it neither runs at any pace nor is at an unbounded wait.
    pub(super) fn has_deadline(&self, program: &Program, id: ThreadId) -> bool {
        !program.kind_of_thread(id).any_pace && !self.is_free(program, id)
    }

    /// Whether a thread is running, is not paused, and may still take a step in this tick.
    fn is_awake(&self, program: &Program, id: ThreadId) -> bool {
        let thread = &self.threads[id];
        thread.running
            && (!thread.acted || program.can_step_again(id, self.line(program, id)))
            && self.pause_of(program, id).is_none()
    }

    /// Whether a thread is at an unbounded wait.
    pub(super) fn is_free(&self, program: &Program, id: ThreadId) -> bool {
        matches!(
            self.line(program, id),
            Some(Instruction::WaitAny | Instruction::Wait { most: None, .. })
        )
    }

    pub(super) fn line<'p>(&self, program: &'p Program, id: ThreadId) -> Option<&'p Instruction> {
        let code = program.threads[id].code;
        let pc = self.threads[id].pc;
        program.codes[code].lines.get(usize::from(pc))
    }

    /// Whether a thread is awake, and whatever its current instruction waits for has happened.
    pub(super) fn can_act(&self, program: &Program, id: ThreadId) -> bool {
        let thread = &self.threads[id];
        if !self.is_awake(program, id) {
            return false;
        }
        match self.line(program, id) {
            Some(Instruction::WaitUntil(condition)) => {
                thread.left == 0 && self.holds(program, id, condition)
            }
            Some(Instruction::Await { notice, within, .. }) => {
                let client = program.threads[id].client;
                let inbox = &self.clients[client].notices[usize::from(*notice)];
                let has_arrived = inbox.as_ref().is_some_and(|pending| pending.late.is_none());
                has_arrived || (within.is_some() && thread.left == 0)
            }
            Some(Instruction::Call(call)) if call.within.is_some() && thread.left == 0 => true,
            Some(Instruction::Call(call)) => match &thread.call {
                Some(state) => state.is_decided(program, call),
                None if self.is_in_flight(program, id, call) => {
                    self.is_call_decided(program, id, call)
                }
                None => thread.left == 0,
            },
            _ => thread.left == 0,
        }
    }

    /// Whether a thread may end a lost call now, although it need not.
    pub(super) fn can_fail_call(&self, program: &Program, id: ThreadId) -> bool {
        let Some(Instruction::Call(call)) = self.line(program, id) else {
            return false;
        };
        self.is_awake(program, id)
            && match &self.threads[id].call {
                Some(state) => state.can_end(call),
                None => self.is_call_lost(program, id, call),
            }
    }

    /// Whether a thread is exempt from fairness: stopped, paused, at an unbounded wait, or blocked
    /// on something other than time.
    pub fn has_nothing_to_do(&self, program: &Program, id: ThreadId) -> bool {
        let thread = &self.threads[id];
        if !thread.running || self.is_free(program, id) || self.pause_of(program, id).is_some() {
            return true;
        }
        match self.line(program, id) {
            Some(Instruction::WaitUntil(condition)) => !self.holds(program, id, condition),
            Some(Instruction::Await { notice, within, .. }) => {
                let client = program.threads[id].client;
                let inbox = &self.clients[client].notices[usize::from(*notice)];
                let has_arrived = inbox.as_ref().is_some_and(|pending| pending.late.is_none());
                !has_arrived && within.is_none()
            }
            Some(Instruction::Call(call)) if call.within.is_none() => match &thread.call {
                Some(state) => !state.is_decided(program, call),
                None => !self.is_call_decided(program, id, call),
            },
            _ => false,
        }
    }

    /// What a thread is doing, as far as progress is concerned.
    pub(super) fn activity(&self, program: &Program, id: ThreadId) -> Activity {
        let thread = &self.threads[id];
        Activity {
            at: thread.running.then_some(thread.pc),
            is_paused: self.pause_of(program, id).is_some(),
        }
    }

    /// Evaluates a thread's condition. An error counts as true, so that the next step reports it.
    fn holds(&self, program: &Program, id: ThreadId, condition: &Expr) -> bool {
        evaluated(program, self, self.frame(program, id), condition)
    }

    pub(super) fn frame(&self, program: &Program, id: ThreadId) -> Frame {
        Frame {
            code: program.threads[id].code,
            locals: self.threads[id].locals.clone(),
            executor: Executor::Thread(id),
        }
    }

    /// If the blocked operation at this position of a call can resume, returns whether that is urgent. Otherwise returns `None`.
    pub(super) fn can_proceed(&self, program: &Program, id: ThreadId, at: usize) -> Option<bool> {
        let thread = &self.threads[id];
        let Some(Instruction::Call(call)) = self.line(program, id) else {
            return None;
        };
        let (server, reply) = thread.call.as_ref()?.replies.get(at)?;
        let Reply::Waits(pending) = reply else {
            return None;
        };
        self.can_resume(program, call.service, call.operation, *server, id, pending)
    }

    /// If a blocked operation can resume, returns whether that is urgent. Otherwise returns `None`.
    pub(super) fn can_resume(
        &self,
        program: &Program,
        service: ServiceId,
        operation: u8,
        server: ServerId,
        thread: ThreadId,
        pending: &BlockedOperation,
    ) -> Option<bool> {
        if pending.left > 0 {
            return None;
        }
        let known = &program.services[service];
        let code = known.operations[usize::from(operation)].code;
        match &program.codes[code].lines[usize::from(pending.pc)] {
            Instruction::Wait { most: max, .. } => Some(max.is_some()),
            Instruction::WaitUntil(condition) => {
                let executor = Executor::Server {
                    service,
                    server,
                    thread: Some(thread),
                };
                let frame = Frame {
                    code,
                    locals: pending.locals.clone(),
                    executor,
                };
                evaluated(program, self, frame, condition).then_some(true)
            }
            _ => None,
        }
    }

    /// Whether a client that is not paused has received this notification.
    pub(super) fn can_handle(&self, program: &Program, client: ClientId, notice: u8) -> bool {
        let targets = program.pauses_of_client(client);
        let is_paused = self.paused.iter().any(|it| targets.contains(&it.of));
        let inbox = &self.clients[client].notices[usize::from(notice)];
        !is_paused && inbox.as_ref().is_some_and(|pending| pending.late.is_none())
    }

    pub(super) fn nobody_has_acted(&self) -> bool {
        self.threads.iter().all(|thread| !thread.acted)
    }
}

/// Whether any handler can run.
pub fn has_ready_handler(program: &Program, state: &State) -> bool {
    program.clients.iter_enumerated().any(|(id, client)| {
        let mut handlers = program.kinds[usize::from(client.kind)].handlers.iter();
        handlers.any(|handler| state.can_handle(program, id, handler.notice))
    })
}

/// Whether a thread waits for the timeout of a call that the instant network has lost.
pub fn awaits_lost_call(program: &Program, state: &State, thread: ThreadId) -> bool {
    match (state.line(program, thread), &state.threads[thread].call) {
        (Some(Instruction::Call(call)), Some(pending)) => {
            pending.can_end(call) && !pending.is_decided(program, call)
        }
        _ => false,
    }
}

fn evaluated(program: &Program, state: &State, mut frame: Frame, condition: &Expr) -> bool {
    let mut run = Run::for_condition(program, state);
    run.is_true(&mut frame, condition).unwrap_or(true)
}

/// The index of the first pause rule that covers this target and has pauses left.
pub(super) fn pause_rule(program: &Program, state: &State, of: PauseTarget) -> Option<usize> {
    let rules = program.adversary.pauses.iter().zip(&state.pauses_left);
    rules
        .into_iter()
        .position(|(rule, left)| rule.of.contains(&of) && *left != Some(0))
}

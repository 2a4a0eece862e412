//! In-flight messages of services with a `delay`.
//!
//! A call sends one request per target server. The operation executes on delivery and may block;
//! then the reply travels back. The caller resumes when enough replies have arrived or it times
//! out. A request stays in flight after its caller has stopped waiting.
//!
//! Observations identify a message as a pseudo-thread of its client (see
//! [`fencepost_language::program::network`]). Each link keeps its messages in sending order, without gaps.
//!
//! - A *link* is the connection from one sender to one server. In this file, `at` is the index of a link, and `number` is the position
//!   of a message on its link.
//! - One `Message` is first the request and then the reply. Its stage, `way`, goes from `Asks` (the request is in flight) through
//!   `Works` (the operation is blocked) and `Answers` (the reply is in flight) to `Answered` or `Lost`.
//! - A message is *awaited* while its caller waits for the reply. A delivery is *due* if it cannot be delayed any longer.
//! - A *timed* program, which has `timing`, uses real durations instead of ticks.

use fencepost_language::failed_calls::fails_at_any_time;
use fencepost_language::program::{
    Call, Instruction, Link, LossKind, Machine, Program, Sender, ServerId, ThreadId, Ticks,
};

use super::cutoff::Cutoff;
use super::operation::Outcome;
use super::run::{Executor, Fallible, Frame, Run};
use super::signal::{Invocation, Signal};
use super::state::{BlockedOperation, DeliveryStage, Message, Reply, State, Value};
use super::{Event, Observation};

impl DeliveryStage {
    /// The values that the message carries: the operation's arguments and local variables, or its results.
    pub(super) fn payload(&self) -> Option<&Vec<Value>> {
        match self {
            DeliveryStage::Asks { locals, .. }
            | DeliveryStage::Works(BlockedOperation { locals, .. }) => Some(locals),
            DeliveryStage::Answers { values, .. } | DeliveryStage::Answered(values) => {
                values.as_ref()
            }
            DeliveryStage::Lost => None,
        }
    }

    pub(super) fn payload_mut(&mut self) -> Option<&mut Vec<Value>> {
        match self {
            DeliveryStage::Asks { locals, .. }
            | DeliveryStage::Works(BlockedOperation { locals, .. }) => Some(locals),
            DeliveryStage::Answers { values, .. } | DeliveryStage::Answered(values) => {
                values.as_mut()
            }
            DeliveryStage::Lost => None,
        }
    }

    /// Counts down the delay, in true time.
    pub(super) fn tick(&mut self) {
        if let DeliveryStage::Asks { left, .. } | DeliveryStage::Answers { left, .. } = self {
            *left = left.saturating_sub(1);
        }
    }
}

impl Message {
    /// The maximum remaining delay, if the message is in flight.
    pub(super) fn remaining_delay(&self) -> Option<Ticks> {
        match self.way {
            DeliveryStage::Asks { left, .. } | DeliveryStage::Answers { left, .. } => Some(left),
            DeliveryStage::Works(_) | DeliveryStage::Answered(_) | DeliveryStage::Lost => None,
        }
    }

    /// Whether the message is a request in flight.
    pub(super) fn asks(&self) -> bool {
        matches!(self.way, DeliveryStage::Asks { .. })
    }

    /// Whether the caller still waits for the reply.
    fn is_open(&self) -> bool {
        self.is_awaited && !matches!(self.way, DeliveryStage::Answered(_))
    }
}

impl State {
    /// The messages of a call whose replies the thread awaits.
    fn awaited<'a>(
        &'a self,
        program: &'a Program,
        thread: ThreadId,
        call: &'a Call,
    ) -> impl Iterator<Item = &'a Message> {
        let links = program.network.links.iter().zip(&self.messages);
        let own = links.filter(move |(link, _)| is_of(link, thread, call));
        own.flat_map(|(_, messages)| messages)
            .filter(|message| message.is_awaited)
    }

    pub(super) fn is_in_flight(&self, program: &Program, thread: ThreadId, call: &Call) -> bool {
        self.awaited(program, thread, call).next().is_some()
    }

    /// Whether the quorum is reached or unreachable. `Count` and `Each` wait for all replies.
    pub(super) fn is_call_decided(&self, program: &Program, thread: ThreadId, call: &Call) -> bool {
        let awaited = || self.awaited(program, thread, call);
        let positive =
            awaited().filter(|message| matches!(message.way, DeliveryStage::Answered(Some(_))));
        let open = awaited().filter(|message| message.is_open());
        call.is_decided_by(positive.count(), open.count())
    }

    /// Whether a call has lost messages, and may fail because the others cannot make up for them.
    pub(super) fn is_call_lost(&self, program: &Program, thread: ThreadId, call: &Call) -> bool {
        let (mut positive, mut outstanding, mut has_loss) = (0, 0, false);
        for message in self.awaited(program, thread, call) {
            match &message.way {
                DeliveryStage::Answered(values) => positive += usize::from(values.is_some()),
                DeliveryStage::Lost => has_loss = true,
                _ => outstanding += 1,
            }
        }
        has_loss && call.is_decided_by(positive, outstanding) && fails_at_any_time(program, call)
    }

    /// Whether a thread is at a call that has enough positive replies.
    pub fn has_positive_answer(&self, program: &Program, thread: ThreadId) -> bool {
        let state = &self.threads[thread];
        let Some(Instruction::Call(call)) =
            program.thread_code(thread).lines.get(usize::from(state.pc))
        else {
            return false;
        };
        let replies = state
            .call
            .iter()
            .flat_map(|it| &it.replies)
            .filter(|(_, reply)| matches!(reply, Reply::Yes(_)));
        let messages = self
            .awaited(program, thread, call)
            .filter(|it| matches!(it.way, DeliveryStage::Answered(Some(_))));
        replies.count() + messages.count() >= usize::from(call.enough)
    }

    /// Whether a delivery must precede all steps of this tick.
    pub(super) fn has_to_arrive(&self, program: &Program) -> bool {
        let mut links = program.network.links.iter().zip(&self.messages);
        program.timing.is_none()
            && links.any(|(link, messages)| {
                let delay = program.network.delay(link.service);
                let is_due = |left: Ticks| delay.is_some_and(|delay| delay.is_due(left));
                messages
                    .iter()
                    .any(|message| message.remaining_delay().is_some_and(is_due))
            })
    }

    /// Whether a message is a reply that may be discarded, because it can come after the end of its call. A thread that is paused or
    /// slow may still see the reply, or may have taken the call's result before it was delayed.
    pub(super) fn can_ignore(&self, program: &Program, message: ThreadId) -> bool {
        let Some(at) = program.network.link_of(message) else {
            return false;
        };
        let link = &program.network.links[at];
        let (id, number) = (link.from.thread, link.position_of(message));
        let Some(&DeliveryStage::Answers { left, .. }) =
            self.messages[at].get(number).map(|it| &it.way)
        else {
            return false;
        };
        let thread = &self.threads[id];
        let Instruction::Call(call) = &program.thread_code(id).lines[usize::from(thread.pc)] else {
            return false;
        };
        let is_timed = program.timing.is_some();
        let is_due = program
            .network
            .delay(link.service)
            .is_some_and(|it| it.is_due(left));
        let is_delayed =
            self.pause_of(program, id).is_some() || program.kind_of_thread(id).any_pace;
        // If the call is decided, discarding the reply matters only if a further reply could change the result. Otherwise the
        // reply can be too late only if the call's timeout is over.
        (is_timed || !is_due)
            && if self.is_call_decided(program, id, call) {
                is_delayed && program.uses_surplus_replies(call)
            } else {
                (is_delayed || is_timed) && call.within.is_some() && thread.left == 0
            }
    }

    /// Whether an event discards a reply because its call is over.
    pub fn ignores_reply(&self, program: &Program, event: &Event) -> bool {
        matches!(event, Event::Deliver { message, choices } if self.can_ignore(program, *message)
            && (self.can_deliver(program, *message).is_none() || choices.first() == Some(&1)))
    }

    /// `Some(is_urgent)` if a message can advance to its next stage now. An urgent message must do so before time passes.
    pub(super) fn can_deliver(&self, program: &Program, message: ThreadId) -> Option<bool> {
        let at = program.network.link_of(message)?;
        let link = &program.network.links[at];
        let number = link.position_of(message);
        let it = self.messages[at].get(number)?;
        if let DeliveryStage::Works(pending) = &it.way {
            return self.can_resume(
                program,
                link.service,
                it.operation,
                link.server,
                message,
                pending,
            );
        }
        let (left, delay) = (it.remaining_delay()?, program.network.delay(link.service)?);
        // A client's restart counts as its step, and must not hold up a message that is due.
        let may = program.timing.is_some()
            || delay.is_due(left)
            || self.nobody_has_acted() && delay.may_arrive(left);
        // Requests arrive in sending order unless the network reorders them. `turn` records that order between two servers.
        let is_next = !it.asks()
            || delay.reorders
            || match link.from.server {
                Some(_) => it.turn <= 1,
                None => is_next(&self.messages[at], number),
            };
        (may && is_next).then_some(delay.is_due(left))
    }
}

/// Whether a link leads from this thread to the service that it calls.
fn is_of(link: &Link, thread: ThreadId, call: &Call) -> bool {
    (link.from, link.service) == (Sender::of(thread), call.service)
}

/// Whether a request is first in its connection's FIFO order. Duplicates are unordered. A request with `is_last` has closed an earlier
/// connection, so neither it nor the requests before it hold up later requests.
fn is_next(messages: &[Message], number: usize) -> bool {
    let earlier = messages[..number].iter().rev();
    let mut same = earlier
        .filter(|message| !message.is_copy)
        .take_while(|message| !message.is_last);
    messages[number].is_copy || !same.any(Message::asks)
}

impl Run<'_> {
    /// Whether the called service has a `delay`.
    pub(super) fn is_delayed(&self, call: &Call) -> bool {
        self.program().network.delay(call.service).is_some()
    }

    /// Executes a client's `send`.
    pub(super) fn send_from(
        &mut self,
        thread: ThreadId,
        call: &Call,
        args: &[Value],
        servers: &[ServerId],
    ) -> Fallible<()> {
        if self.is_delayed(call) {
            return self.send_requests(Executor::Thread(thread), call, args, servers, false);
        }
        let code = self.program().threads[thread].code;
        self.at_servers((Executor::Thread(thread), code), call, args, servers, true)
            .map(|_| ())
    }

    pub(super) fn send_requests(
        &mut self,
        executor: Executor,
        call: &Call,
        args: &[Value],
        servers: &[ServerId],
        is_awaited: bool,
    ) -> Fallible<()> {
        let program = self.program();
        let (Some(delay), Some(thread)) = (
            program.network.delay(call.service),
            super::run::thread_of(executor),
        ) else {
            return Ok(());
        };
        let from = Sender {
            thread: program.sender(thread),
            server: executor.server(),
        };
        let invocation = from.server.is_none().then(|| Invocation::of(thread, call));
        self.signal_all(invocation.map(Signal::CallBegins));
        for server in servers {
            let Some(at) = program.network.link(from, call.service, *server) else {
                return Err(self.error(
                    "a message is sent, but too many messages are already in flight to its \
                     receiver",
                ));
            };
            let link = program.network.links[at];
            self.check_capacity(at);
            let number = self.state.messages[at].len();
            let locals = self.carried(call, args)?;
            let turn = self.state.next_turn(program, link);
            self.state.messages[at].push(Message {
                operation: call.operation,
                is_awaited,
                is_last: false,
                is_copy: false,
                turn,
                way: DeliveryStage::Asks {
                    left: delay.most,
                    locals,
                },
            });
            self.signal(Signal::Request(call.service, call.operation, args.to_vec()));
            self.emit(Observation::Sent {
                message: link.first + u8::try_from(number).unwrap_or(0),
                thread,
                service: call.service,
                operation: call.operation,
                server: *server,
                args: args.iter().map(Value::shown).collect(),
                awaited: is_awaited,
            });
        }
        self.signal_all(invocation.map(Signal::CallEnds));
        Ok(())
    }

    /// Cuts the execution off if a link has no room for another message.
    pub(super) fn check_capacity(&mut self, at: usize) {
        let network = &self.program().network;
        if self.state.messages[at].len() >= usize::from(network.links[at].room) {
            self.cut(Cutoff::of_full(network, at));
        }
    }

    /// The initial locals of an operation, arguments included.
    fn carried(&mut self, call: &Call, args: &[Value]) -> Fallible<Vec<Value>> {
        self.initial_locals(self.program().callee(call).code, args)
    }

    /// Advances a message by one stage.
    pub(super) fn deliver(&mut self, id: ThreadId) -> Fallible<()> {
        let program = self.program();
        let Some(at) = program.network.link_of(id) else {
            return Ok(());
        };
        let link = program.network.links[at];
        let number = link.position_of(id);
        let (client, server) = (
            program.origin(link.from),
            Machine::Server(link.service, link.server),
        );
        if self.state.can_ignore(program, id)
            // If the reply can also be delivered, choice 0 delivers it and choice 1 discards it.
            && (self.state.can_deliver(program, id).is_none() || self.choose(2)? == 1)
        {
            self.state.messages[at][number].way = DeliveryStage::Lost;
            return Ok(());
        }
        self.state.takes_turn(program, at, number);
        let Message {
            operation,
            is_copy,
            way: stage,
            ..
        } = self.state.messages[at][number].clone();
        match stage {
            DeliveryStage::Asks { .. } if !self.arrives(Some(client), server) => {
                self.emit_answered(id, link.service, operation, link.server, &Outcome::Silence);
                self.record_outcome(at, number, Outcome::Silence)
            }
            DeliveryStage::Asks { locals, .. } => {
                if self.is_lost(id, link, operation, LossKind::Request)? {
                    return self.record_outcome(at, number, Outcome::Silence);
                }
                let is_duplicated = !is_copy && self.is_duplicated(link, operation)?;
                if is_duplicated {
                    self.duplicate(at, number)?;
                }
                let mut frame = self.frame_of(link, operation, id, locals.clone());
                // The operation starts at its first instruction. In the next arm, it resumes from its wait instead.
                let outcome = self.run_server_code(&mut frame, Some(operation), 0, false)?;
                self.emit_answered(id, link.service, operation, link.server, &outcome);
                if is_duplicated {
                    self.finish_duplicate(at, number, locals);
                }
                self.record_outcome(at, number, outcome)
            }
            DeliveryStage::Works(pending) => {
                let mut frame = self.frame_of(link, operation, id, pending.locals);
                let outcome =
                    self.run_server_code(&mut frame, Some(operation), pending.pc, true)?;
                self.emit_answered(id, link.service, operation, link.server, &outcome);
                self.record_outcome(at, number, outcome)
            }
            DeliveryStage::Answers { .. } if !self.state.reaches(program, server, client) => {
                self.state.messages[at][number].way = DeliveryStage::Lost;
                Ok(())
            }
            DeliveryStage::Answers { values, .. } => {
                let is_lost = self.is_lost(id, link, operation, LossKind::Answer)?;
                self.state.messages[at][number].way = if is_lost {
                    DeliveryStage::Lost
                } else {
                    DeliveryStage::Answered(values)
                };
                Ok(())
            }
            DeliveryStage::Answered(_) | DeliveryStage::Lost => Ok(()),
        }
    }

    fn frame_of(&self, link: Link, operation: u8, id: ThreadId, locals: Vec<Value>) -> Frame {
        let service = &self.program().services[link.service];
        Frame {
            code: service.operations[usize::from(operation)].code,
            locals,
            executor: Executor::Server {
                service: link.service,
                server: link.server,
                thread: Some(id),
            },
        }
    }

    /// Chooses whether the network loses this message, which counts as one fault.
    fn is_lost(
        &mut self,
        id: ThreadId,
        link: Link,
        operation: u8,
        what: LossKind,
    ) -> Fallible<bool> {
        let arrives = self.loss(link.service, operation, 1, what)?;
        let is_lost = arrives == [false];
        if is_lost {
            self.emit(Observation::Lost {
                thread: id,
                server: link.server,
                answer: what == LossKind::Answer,
            });
        }
        Ok(is_lost)
    }

    /// Updates a message with the outcome of its operation.
    fn record_outcome(&mut self, at: usize, number: usize, outcome: Outcome) -> Fallible<()> {
        let program = self.program();
        let delay = program.network.delay(program.network.links[at].service);
        let left = delay.map_or(1, |delay| delay.most);
        let message = &mut self.state.messages[at][number];
        message.way = match outcome {
            Outcome::Waits(pending) => {
                (message.is_last, message.is_copy) = (false, false); // It is no longer in flight.
                DeliveryStage::Works(pending)
            }
            _ if !message.is_awaited => {
                self.remove(at, number);
                return Ok(());
            }
            Outcome::Silence => DeliveryStage::Lost,
            Outcome::No => DeliveryStage::Answers { left, values: None },
            Outcome::Yes(values) => DeliveryStage::Answers {
                left,
                values: Some(values),
            },
        };
        Ok(())
    }

    /// Removes a message and renumbers later ones.
    pub(super) fn remove(&mut self, at: usize, number: usize) {
        let first = self.program().network.links[at].first;
        self.state.messages[at].remove(number);
        let id = |number: usize| first + u8::try_from(number).unwrap_or(0);
        self.emit(Observation::Gone(id(number)));
        for next in number..self.state.messages[at].len() {
            self.emit(Observation::Renumbered {
                from: id(next + 1),
                to: id(next),
            });
        }
    }

    /// Takes the replies that have arrived; later ones are discarded. A timeout closes the
    /// connections with outstanding requests.
    pub(super) fn take_replies(
        &mut self,
        thread: ThreadId,
        call: &Call,
    ) -> Vec<(ServerId, Outcome)> {
        let program = self.program();
        let gives_up = !self.state.is_call_decided(program, thread, call);
        let mut outcomes = Vec::new();
        for (at, link) in program.network.links.iter().enumerate() {
            if is_of(link, thread, call)
                && let Some(outcome) = self.take_reply(at, thread, gives_up)
            {
                outcomes.push((link.server, outcome));
            }
        }
        outcomes
    }

    /// Stops awaiting the message on a link, and returns its outcome.
    fn take_reply(&mut self, at: usize, thread: ThreadId, gives_up: bool) -> Option<Outcome> {
        let messages = &mut self.state.messages[at];
        let number = messages.iter().position(|message| message.is_awaited)?;
        let message = &mut messages[number];
        let outcome = match &message.way {
            DeliveryStage::Asks { .. } | DeliveryStage::Works(_) => {
                message.is_awaited = false;
                message.is_last = gives_up && message.asks();
                return Some(Outcome::Silence);
            }
            DeliveryStage::Answers { .. } | DeliveryStage::Lost => Outcome::Silence,
            DeliveryStage::Answered(None) => Outcome::No,
            DeliveryStage::Answered(Some(values)) => Outcome::Yes(values.clone()),
        };
        if let Outcome::Yes(_) = outcome {
            let first = self.program().network.links[at].first;
            self.emit(Observation::Heard {
                message: first + u8::try_from(number).unwrap_or(0),
                thread,
            });
        }
        self.remove(at, number);
        Some(outcome)
    }

    /// Abandons the calls of a stopped thread.
    pub(super) fn abandon_calls(&mut self, thread: ThreadId) {
        for at in 0..self.state.messages.len() {
            if self.program().network.links[at].from == Sender::of(thread) {
                self.abandon_call(at);
            }
        }
    }

    fn abandon_call(&mut self, at: usize) {
        let messages = &mut self.state.messages[at];
        let Some(number) = messages.iter().position(|message| message.is_awaited) else {
            return;
        };
        let message = &mut messages[number];
        match message.way {
            DeliveryStage::Asks { .. } | DeliveryStage::Works(_) => {
                message.is_awaited = false;
                message.is_last = message.asks();
            }
            DeliveryStage::Answers { .. } | DeliveryStage::Answered(_) | DeliveryStage::Lost => {
                self.remove(at, number);
            }
        }
    }
}

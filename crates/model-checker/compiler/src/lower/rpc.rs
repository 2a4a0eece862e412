//! Translates (*lowers*) remote calls into the intermediate representation: choosing servers, calling them and combining replies.
//!
//! A service without message delays is on the *instant network*: a call runs the server's operation and gets its reply within
//! the caller's own step. This file executes such calls, and `link.rs` queues the requests to services with delays. A call
//! succeeds if at least `call.enough` servers, its quorum, reply positively. The *monitors* are the code that checks the
//! properties, and a *signal* tells them what has happened.
//!
//! Everything is unrolled over the servers in order, with one [`Reply`] for each server. If an operation waits, all replies of its
//! call are kept in the model's state, in one `Continuation` for each server, until the caller resumes.

use fencepost_language::program::call_failure::Failure;
use fencepost_language::program::{
    Call, CallTarget, Expr as Source, Instruction, LossKind, Machine, Pc, ReplyMode, ServerId,
    ThreadId, Type,
};
use fencepost_semantics::interpreter::signal::{Invocation, Signal};
use fencepost_semantics::interpreter::{Choices, Event};

use super::builder::{Builder, Scratch};
use super::command::Priority;
use super::scope::{Actor, Address, Scope};
use super::value::Value;
use crate::ir::{Expr, all, sum, to_i32};
use crate::layout::{Continuation, status};

/// A call with its operands evaluated.
pub(super) struct Request<'a> {
    pub(super) call: &'a Call,
    pub(super) args: Vec<Value>,
    /// Whether each server is addressed.
    pub(super) targets: Vec<Expr>,
}

impl Request<'_> {
    /// Replaces every expression that is not a constant, as [`Value::map`] does.
    pub(super) fn map(&self, replace: &mut dyn FnMut(&Expr) -> Expr) -> Self {
        Request {
            call: self.call,
            args: self.args.iter().map(|it| it.map(replace)).collect(),
            targets: self
                .targets
                .iter()
                .map(|it| it.constant().map_or_else(|| replace(it), Expr::Const))
                .collect(),
        }
    }
}

/// The outcome of a call at one server.
pub(super) struct Reply {
    /// One of the constants in [`status`]: not called, rejected, no reply, accepted or still waiting.
    pub(super) status: Expr,
    /// A record of the results, meaningful only if the status is [`status::YES`].
    pub(super) values: Value,
}

impl Reply {
    pub(super) fn empty(status: u16) -> Reply {
        Reply {
            status: status.into(),
            values: Value::None,
        }
    }

    /// Whether the server has sent a reply, either positive or negative.
    pub(super) fn is_answer(&self) -> Expr {
        self.status.is(status::YES).or(self.status.is(status::NO))
    }
}

impl<'a> Builder<'a> {
    pub(super) fn is_delayed(&self, call: &Call) -> bool {
        self.program.network.delay(call.service).is_some()
    }

    /// Reports that a client issues a request.
    pub(super) fn signal_call(&mut self, scope: &Scope, call: &Call) {
        if let Some(agent) = scope.actor.agent() {
            self.follow_work_timers(agent.client(self.program));
            self.signal(Signal::Calls(agent, call.service, call.operation));
        }
    }

    /// Evaluates the arguments of a call, and chooses the servers that it addresses.
    pub(super) fn request<'c>(&mut self, scope: &Scope, call: &'c Call) -> Request<'c> {
        let code = &self.program.codes[self.program.callee(call).code];
        let args = call
            .args
            .iter()
            .zip(&code.locals)
            .map(|(arg, it)| self.value(scope, arg, Some(&it.ty)))
            .collect();
        let servers = 0..self.program.services[call.service].servers;
        let only = |index: Expr| servers.clone().map(|it| index.is(it)).collect();
        let targets = match &call.to {
            CallTarget::All => servers.map(|_| true.into()).collect(),
            CallTarget::Others => servers
                .map(|it| (scope.actor.server != Some((call.service, it))).into())
                .collect(),
            CallTarget::AnyOne => only(self.choose(servers.end)),
            CallTarget::One(server) => {
                let server = self.value(scope, server, Some(&Type::Server(call.service)));
                only(
                    self.require_number(&server, "the called server is `none`")
                        .expr,
                )
            }
            CallTarget::Those(local, condition) => servers
                .map(|it| self.condition_for(scope, *local, &Value::int(it), condition))
                .collect(),
        };
        Request {
            call,
            args,
            targets,
        }
        .map(&mut |it| self.save(it))
    }

    /// Sends a request without waiting for replies.
    pub(super) fn send(&mut self, scope: &Scope, request: &Request<'_>) {
        let call = request.call;
        if self.is_delayed(call) {
            return self.enqueue(scope.actor, request, false);
        }
        self.invoke(scope, request, None);
        if let Some(invocation) = self.invocation(scope.actor, call) {
            if self.program.send_is_read(call) {
                for (server, is_target) in (0..).zip(&request.targets) {
                    self.when(is_target.clone(), |b| {
                        b.signal(Signal::ReplyArrives(invocation, server));
                    });
                }
            }
            self.signal(Signal::CallEnds(invocation));
        }
    }

    /// The description by which the monitors identify a client's call. It is `None` if a server makes the call.
    pub(super) fn invocation(&self, caller: Actor, call: &Call) -> Option<Invocation> {
        caller
            .server
            .is_none()
            .then(|| Invocation::of(caller.thread(self.program), call))
    }

    /// Executes a request on the instant network. `line` is given if the caller can wait there.
    pub(super) fn invoke(
        &mut self,
        scope: &Scope,
        request: &Request<'_>,
        line: Option<Pc>,
    ) -> Vec<Reply> {
        let (caller, call) = (scope.actor, request.call);
        let thread = caller.thread(self.program);
        // On the instant network, only the messages of a client can be lost, and not the messages between servers.
        let at_risk = |it: &Expr| it.and(caller.server.is_none());
        let sent: Vec<_> = (0..).zip(request.targets.iter().map(at_risk)).collect();
        let lost = self.lose(
            thread,
            call.service,
            &call.operation.into(),
            LossKind::Request,
            &sent,
        );
        self.signal_all(self.invocation(caller, call).map(Signal::CallBegins));
        let code = self.program.callee(call).code;
        // The callee is specialised for its constant arguments. Computed arguments are excluded, because specialising for them
        // would unroll a recursion that counts.
        let may_fold = |index| {
            !matches!(
                call.args[index],
                Source::Plus(..) | Source::Minus(..) | Source::Choose(..)
            )
        };
        // If the call writes a value, the client's local snapshots of that value become outdated. The callee cannot reach these
        // locals, so it sets a flag for the value, which is cleared here and tested after the call.
        let snapshots = scope
            .local_snapshots()
            .into_iter()
            .filter(|_| caller.server.is_none());
        let snapshots: Vec<_> = snapshots
            .map(|(data, local)| (self.scratch(Scratch::Wrote(data)), local))
            .collect();
        snapshots
            .iter()
            .for_each(|(wrote, _)| self.assign(*wrote, false));
        let mut replies = Vec::new();
        for ((server, is_target), lost) in (0..).zip(&request.targets).zip(lost) {
            let reachable = self.is_reachable(scope, Machine::Server(call.service, server));
            let arrives = is_target.and(lost.not()).and(reachable);
            let reply = self.when(arrives.clone(), |b| {
                b.start(
                    code,
                    callee(caller, call, server, line),
                    &request.args,
                    may_fold,
                )
            });
            let reply = reply.unwrap_or(Reply::empty(status::NONE));
            let status = arrives.if_else(
                &reply.status,
                is_target.if_else(status::SILENCE, status::NONE),
            );
            replies.push(Reply { status, ..reply });
        }
        for (wrote, local) in snapshots {
            self.when(wrote.get(), |b| b.assign(local, b.outdated(&local.get())));
        }
        if caller.server.is_none() {
            self.lose_replies(thread, call, 0, &mut replies);
        }
        replies
    }

    /// Lets the network lose replies, which then count as silence. `replies` belong to consecutive servers, starting with `first`.
    fn lose_replies(
        &mut self,
        thread: ThreadId,
        call: &Call,
        first: ServerId,
        replies: &mut [Reply],
    ) {
        let sent: Vec<_> = (first..)
            .zip(replies.iter().map(Reply::is_answer))
            .collect();
        let lost = self.lose(
            thread,
            call.service,
            &call.operation.into(),
            LossKind::Answer,
            &sent,
        );
        for (reply, lost) in replies.iter_mut().zip(lost) {
            reply.status = lost.if_else(status::SILENCE, &reply.status);
        }
    }

    /// Tells the monitors which answers a thread takes, and what they carry.
    fn end_call(&mut self, invocation: Invocation, call: &Call, replies: &[Reply]) {
        let operation = self.program.callee(call);
        let carries = self.program.returns_stored_snapshot(operation);
        for (server, reply) in (0..).zip(replies) {
            self.when(reply.is_answer().and(!self.is_delayed(call)), |b| {
                b.signal(Signal::ReplyArrives(invocation, server));
            });
            let values = operation
                .answers
                .iter()
                .zip(reply.values.items().iter().map(|it| &it.1));
            self.when(reply.status.is(status::YES).and(carries), |b| {
                b.signal_snapshots(invocation.thread, values, |it| {
                    Signal::ReplyCarries(invocation.thread, it)
                });
            });
        }
        let positive = sum(replies.iter().map(|it| it.status.is(status::YES)));
        self.when(positive.lt(call.enough).not(), |b| {
            b.signal(Signal::Acknowledged(invocation));
        });
        self.signal(Signal::CallEnds(invocation));
    }

    /// Assigns the results of a call.
    pub(super) fn finish_call(&mut self, scope: &Scope, call: &Call, replies: &[Reply]) {
        if let Some(invocation) = self.invocation(scope.actor, call) {
            self.end_call(invocation, call, replies);
        }
        let positive: Vec<Expr> = replies.iter().map(|it| it.status.is(status::YES)).collect();
        let has_quorum = sum(&positive).lt(call.enough).not();
        if let Some(agent) = scope.actor.agent() {
            self.branch(
                has_quorum.clone(),
                |b| b.signal(Signal::Answered(agent, true)),
                |b| b.signal(Signal::Answered(agent, false)),
            );
        }
        let has_values = !self.program.callee(call).answers.is_empty();
        for (index, place) in call.results.iter().enumerate() {
            let values: Vec<_> = positive
                .iter()
                .zip(replies.iter().map(|it| it.values.item(index).1))
                .collect();
            let result = match call.answer {
                ReplyMode::YesNo => Value::boolean(has_quorum.clone()),
                ReplyMode::Count => {
                    // If equal servers have been merged, one reply stands for the replies of several servers.
                    let weight = i32::from(self.weights[usize::from(call.service)]);
                    Value::number(
                        sum(positive.iter().map(|it| it.if_else(weight, 0))),
                        0,
                        weight * to_i32(replies.len()),
                    )
                }
                ReplyMode::Each if has_values => {
                    Value::record(values.iter().map(|(yes, it)| it.only_if(yes)))
                }
                ReplyMode::Each => Value::record(positive.iter().cloned().map(Value::boolean)),
                ReplyMode::Value if self.program.returns_yes_no(call, index) => {
                    Value::boolean(has_quorum.and(self.combine(&call.answer, &values).is_true()))
                }
                ReplyMode::Value | ReplyMode::Highest | ReplyMode::Lowest | ReplyMode::Same => {
                    self.combine(&call.answer, &values).only_if(&has_quorum)
                }
            };
            let address = self.address(scope, place);
            self.store(&address, &result);
        }
        if let Some(place) = &call.failure {
            let address = self.address(scope, place);
            self.store(&address, &failure(call, replies));
        }
    }

    /// The first, highest, lowest or common value of the positive replies.
    fn combine(&mut self, rule: &ReplyMode, values: &[(&Expr, &Value)]) -> Value {
        let mut best = Value::None;
        for (positive, value) in values.iter().rev() {
            let wins = match rule {
                ReplyMode::Highest => best.precedes(value),
                ReplyMode::Lowest => value
                    .is_none()
                    .not()
                    .and(best.is_none().or(value.precedes(&best))),
                _ => true.into(),
            };
            best = self.save_value(&Value::select(&positive.and(wins), &[&best, value]));
        }
        match rule {
            ReplyMode::Same => best.only_if(&all(values
                .iter()
                .map(|(positive, it)| positive.not().or(it.equals(&best))))),
            _ => best,
        }
    }

    /// Keeps a reply for a caller that waits on the instant network.
    pub(super) fn record_reply(&mut self, state: &Continuation, reply: &Reply) {
        self.when(reply.status.lt(status::WAITING), |b| {
            b.reset(state.slots());
            b.set(state.stage, &reply.status);
            b.store_results(state, reply);
        });
    }

    pub(super) fn store_results(&mut self, state: &Continuation, reply: &Reply) {
        for (storage, (_, value)) in state.results.iter().zip(reply.values.items()) {
            self.when(
                reply.status.is(status::YES).and(value.is_none().not()),
                |b| b.store(&Address::of(storage), value),
            );
        }
    }

    pub(super) fn load_results(&self, state: &Continuation) -> Value {
        Value::record(state.results.iter().map(|it| self.load(&Address::of(it))))
    }

    /// Takes the recorded replies, and abandons operations that still wait.
    pub(super) fn take_replies(&mut self, states: &[Continuation]) -> Vec<Reply> {
        let take = |state: &Continuation| {
            let reply = Reply {
                status: self.save(&self.get(state.stage)),
                values: self.save_value(&self.load_results(state)),
            };
            self.reset(state.slots());
            reply
        };
        states.iter().map(take).collect()
    }

    /// The commands that resume the operations which a thread has called on the instant network.
    pub(super) fn resume_commands(&mut self, thread: ThreadId) {
        let program = self.program;
        for (pc, states) in &self.layout.threads[thread].calls {
            let Instruction::Call(call) = &program.thread_code(thread).lines[usize::from(*pc)]
            else {
                continue;
            };
            if !program.callee(call).waits {
                continue;
            }
            for (server, state) in (0..).zip(states) {
                let actor = callee(self.thread_actor(thread), call, server, Some(*pc));
                let name = &program.codes[state.code].name;
                let label = format!(
                    "{name} resumes at server {} for {}",
                    server + 1,
                    program.thread_name(thread)
                );
                let finish = |b: &mut Self, mut reply: Reply| {
                    let connected = b
                        .are_connected(Machine::Server(call.service, server), program.home(thread));
                    reply.status = connected
                        .or(reply.status.is(status::WAITING))
                        .if_else(&reply.status, status::SILENCE);
                    b.lose_replies(thread, call, server, std::slice::from_mut(&mut reply));
                    b.record_reply(state, &reply);
                };
                self.command(
                    label,
                    Event::Proceed {
                        thread,
                        server,
                        choices: Choices::new(),
                    },
                    Priority::Normal,
                    Vec::new(),
                    |b| b.can_resume(actor, state, false),
                    |b| b.resume(actor, state, finish),
                );
                // Time cannot pass while the operation must resume, which can happen several times in one tick.
                self.urgent(true, |b| b.can_resume(actor, state, true));
            }
        }
    }
}

/// Why a call has failed: it was rejected or it timed out. This is the compiled form of [`Call::failure_of`]. An operation that
/// still waits counts as a server that has not replied.
fn failure(call: &Call, replies: &[Reply]) -> Value {
    let count = |status: u16| sum(replies.iter().map(|it| it.status.is(status)));
    let waiting = sum(replies.iter().map(|it| it.status.lt(status::WAITING).not()));
    let (positive, silent) = (count(status::YES), count(status::SILENCE).plus(waiting));
    let timed_out = if call.waits_for_all() {
        silent.gt(0)
    } else {
        positive.plus(silent).lt(call.enough).not()
    };
    let has_reason = timed_out.or(count(status::NO).gt(0));
    let [refusal, timeout] = [Failure::Refused, Failure::TimedOut].map(|it| Value::int(it as u8));
    Value::select(&timed_out, &[&refusal, &timeout])
        .only_if(&positive.lt(call.enough).and(has_reason))
}

/// The actor that executes a call at one server. `line` is the line of the call, if the caller can wait there.
fn callee(caller: Actor, call: &Call, server: ServerId, line: Option<Pc>) -> Actor {
    Actor {
        server: Some((call.service, server)),
        operation: Some(call.operation),
        call: line,
        ..caller
    }
}

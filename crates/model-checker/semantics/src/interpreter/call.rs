//! Executes a call to a service: selects the target servers, runs the operation at each of them, loses requests and replies, and
//! combines the replies into one result.
//!
//! - A service without a `delay` is on the *instant network*: its operations run within the caller's step, and no message is in
//!   flight. `message.rs` handles the other services, and uses this file to combine their replies.
//! - The *outcome* at one server is a positive reply (`Yes`), a rejection (`No`), no reply (`Silence`), or an operation that is
//!   blocked and may reply later (`Waits`). A call succeeds if it has at least `call.enough` positive replies.
//! - *Observations* and *signals* report what happens to the code that checks the properties. They never affect the model.
//! - A *snapshot* is a copy of a value whose reads and writes the properties follow.

use fencepost_language::failed_calls::fails_at_any_time;
use fencepost_language::program::{
    Call, CallTarget, CodeId, LossKind, Machine, Program, ReplyMode, ServerId, ServiceId, ThreadId,
};

use super::operation::Outcome;
use super::run::{Executor, Fallible, Frame, Run};
use super::signal::{Invocation, Signal};
use super::snapshots::snapshots_in;
use super::state::{CallState, Reply, Value};
use super::{Observation, Response};

impl Run<'_> {
    pub(super) fn arguments(&mut self, frame: &mut Frame, call: &Call) -> Fallible<Vec<Value>> {
        call.args.iter().map(|arg| self.eval(frame, arg)).collect()
    }

    /// The target servers of a call, in order.
    pub(super) fn targets(&mut self, frame: &mut Frame, call: &Call) -> Fallible<Vec<ServerId>> {
        let all = 0..self.program().services[call.service].servers;
        Ok(match &call.to {
            CallTarget::All => all.collect(),
            CallTarget::Others => {
                let own = frame.executor.server();
                all.filter(|server| Some((call.service, *server)) != own)
                    .collect()
            }
            CallTarget::AnyOne => {
                let choice = self.choose(usize::from(all.end))?;
                vec![u8::try_from(choice).unwrap_or(0)]
            }
            CallTarget::One(server) => match super::eval::server(&self.eval(frame, server)?) {
                Some(server) => vec![server],
                None => match self.eval(frame, server)? {
                    Value::Number(number) => vec![u8::try_from(number).unwrap_or(0)],
                    _ => return Err(self.error("the server that is called is `none`")),
                },
            },
            CallTarget::Those(local, condition) => {
                let servers = all.map(Value::Server).collect();
                let filter = (*local, Box::new(condition.clone()));
                let those = self.filter_members(frame, servers, Some(&filter))?;
                those.iter().filter_map(super::eval::server).collect()
            }
        })
    }

    /// Executes a call at each reachable target, in order. `sent` is true for a `send`, whose caller does not wait for the replies.
    pub(super) fn at_servers(
        &mut self,
        (executor, code): (Executor, CodeId),
        call: &Call,
        args: &[Value],
        servers: &[ServerId],
        sent: bool,
    ) -> Fallible<Vec<(ServerId, Outcome)>> {
        let from = self.machine_of(executor, code);
        let thread = super::run::thread_of(executor);
        let by_client = matches!(executor, Executor::Thread(_));
        let reached = if by_client {
            self.loss(
                call.service,
                call.operation,
                servers.len(),
                LossKind::Request,
            )?
        } else {
            vec![true; servers.len()]
        };
        if let Executor::Thread(thread) = executor {
            self.signal(Signal::CallBegins(Invocation::of(thread, call)));
        }
        let mut outcomes = Vec::with_capacity(servers.len());
        for (server, reached) in servers.iter().zip(reached) {
            if !reached {
                self.signal(Signal::Request(call.service, call.operation, args.to_vec()));
                self.emit_lost(thread, *server, false);
                outcomes.push((*server, Outcome::Silence));
                continue;
            }
            let outcome = if self.arrives(from, Machine::Server(call.service, *server)) {
                self.operate(call.service, call.operation, *server, thread, args)?
            } else {
                Outcome::Silence
            };
            self.emit_called(thread, call, *server, args, &outcome, sent);
            outcomes.push((*server, outcome));
        }
        if by_client {
            self.lose_answers(thread, call, &mut outcomes)?;
        }
        if let (Executor::Thread(thread), true) = (executor, sent) {
            let invocation = Invocation::of(thread, call);
            if self.program().send_is_read(call) {
                self.signal_all(
                    servers
                        .iter()
                        .map(|it| Signal::ReplyArrives(invocation, *it)),
                );
            }
            self.signal(Signal::CallEnds(invocation));
        }
        Ok(outcomes)
    }

    /// Tells the properties which replies a thread receives, and which snapshots those replies contain.
    fn end_call(&mut self, thread: ThreadId, call: &Call, outcomes: &[(ServerId, Outcome)]) {
        let (invocation, operation) = (Invocation::of(thread, call), self.program().callee(call));
        let carries = self.program().returns_stored_snapshot(operation);
        for (server, outcome) in outcomes {
            if !self.is_delayed(call) && matches!(outcome, Outcome::Yes(_) | Outcome::No) {
                self.signal(Signal::ReplyArrives(invocation, *server));
            }
            if let (Outcome::Yes(values), true) = (outcome, carries) {
                let snapshots =
                    snapshots_in(operation.answers.iter().zip(values), self.mark_of(thread));
                self.signal_all(
                    snapshots
                        .into_iter()
                        .map(|it| Signal::ReplyCarries(thread, it)),
                );
            }
        }
        let positive = outcomes.iter().filter(|it| matches!(it.1, Outcome::Yes(_)));
        if positive.count() >= usize::from(call.enough) {
            self.signal(Signal::Acknowledged(invocation));
        }
        self.signal(Signal::CallEnds(invocation));
    }

    /// Reports a lost message. `answer` is true if the reply was lost, and false if the request was lost.
    fn emit_lost(&mut self, thread: Option<ThreadId>, server: ServerId, answer: bool) {
        if let Some(thread) = thread {
            self.emit(Observation::Lost {
                thread,
                server,
                answer,
            });
        }
    }

    fn emit_called(
        &mut self,
        thread: Option<ThreadId>,
        call: &Call,
        server: ServerId,
        args: &[Value],
        outcome: &Outcome,
        sent: bool,
    ) {
        let Some(thread) = thread else {
            return;
        };
        self.signal(Signal::Request(call.service, call.operation, args.to_vec()));
        let (answer, values) = self.observed(outcome);
        self.emit(Observation::Called {
            thread,
            service: call.service,
            operation: call.operation,
            server,
            args: args.iter().map(Value::shown).collect(),
            answer,
            values,
            sent,
        });
    }

    /// Emits the outcome of an operation that was delivered by a message, or had blocked.
    pub(super) fn emit_answered(
        &mut self,
        thread: ThreadId,
        service: ServiceId,
        operation: u8,
        server: ServerId,
        outcome: &Outcome,
    ) {
        let (answer, values) = self.observed(outcome);
        if answer == Response::Later {
            return;
        }
        self.emit(Observation::Called {
            thread,
            service,
            operation,
            server,
            args: super::Values::new(),
            answer,
            values,
            sent: false,
        });
    }

    /// Converts an outcome into the simplified form that an observation has. The full results are emitted as a signal.
    fn observed(&mut self, outcome: &Outcome) -> (Response, super::Values) {
        match outcome {
            Outcome::Yes(values) => {
                self.signal(Signal::Results(values.clone()));
                (Response::Yes, values.iter().map(Value::shown).collect())
            }
            Outcome::No => (Response::No, super::Values::new()),
            Outcome::Silence => (Response::Silence, super::Values::new()),
            Outcome::Waits(_) => (Response::Later, super::Values::new()),
        }
    }

    /// Applies the loss rules to the replies.
    pub(super) fn lose_answers(
        &mut self,
        thread: Option<ThreadId>,
        call: &Call,
        outcomes: &mut [(ServerId, Outcome)],
    ) -> Fallible<()> {
        let given: Vec<usize> = (0..outcomes.len())
            .filter(|at| matches!(outcomes[*at].1, Outcome::Yes(_) | Outcome::No))
            .collect();
        let heard = self.loss(call.service, call.operation, given.len(), LossKind::Answer)?;
        for (at, heard) in given.into_iter().zip(heard) {
            if !heard {
                self.emit_lost(thread, outcomes[at].0, true);
                outcomes[at].1 = Outcome::Silence;
            }
        }
        Ok(())
    }

    /// Chooses which of `count` messages arrive (see [`subsets`]). Any number of losses under one
    /// rule in one event costs one fault.
    pub(super) fn loss(
        &mut self,
        service: ServiceId,
        operation: u8,
        count: usize,
        what: LossKind,
    ) -> Fallible<Vec<bool>> {
        let rules = &self.program().adversary.losses;
        // A rule applies if it has budget left, or if this event has already paid for a loss under it.
        let applies = |number: &usize| {
            let rule = &rules[*number];
            rule.service == service
                && rule.operation.is_none_or(|of| of == operation)
                && rule.what == what
                && (self.scratch.charged_losses.contains(number)
                    || self.state.losses_left[*number] != Some(0))
        };
        let Some(number) = (0..rules.len()).find(applies).filter(|_| count > 0) else {
            return Ok(vec![true; count]);
        };
        let subsets = subsets(count);
        let choice = self.choose(subsets.len())?;
        // Choice 0 is the largest subset, in which every message arrives.
        if choice > 0 && !self.scratch.charged_losses.contains(&number) {
            self.scratch.charged_losses.push(number);
            self.output.faults += 1;
            let left = &mut self.state.losses_left[number];
            *left = left.map(|left| left - 1);
        }
        Ok((0..count)
            .map(|at| subsets[choice] >> at & 1 == 1)
            .collect())
    }

    /// Aggregates the replies and stores the result.
    pub(super) fn answer(
        &mut self,
        frame: &mut Frame,
        call: &Call,
        outcomes: &[(ServerId, Outcome)],
    ) -> Fallible<()> {
        if let Executor::Thread(thread) = frame.executor {
            self.end_call(thread, call, outcomes);
        }
        self.outdate_locals(frame);
        let positive: Vec<&Vec<Value>> = outcomes
            .iter()
            .filter_map(|(_, outcome)| match outcome {
                Outcome::Yes(values) => Some(values),
                _ => None,
            })
            .collect();
        let is_enough = positive.len() >= usize::from(call.enough);
        self.signal_all(self.agent(frame).map(|it| Signal::Answered(it, is_enough)));
        for (at, place) in call.results.iter().enumerate() {
            let all = positive
                .iter()
                .map(|values| values.get(at).cloned().unwrap_or(Value::None));
            let all: Vec<Value> = all.collect();
            let result = match call.answer {
                ReplyMode::YesNo => Value::YesNo(is_enough),
                ReplyMode::Count => Value::Number(i32::try_from(positive.len()).unwrap_or(0)),
                ReplyMode::Each => self.each(call, at, outcomes),
                ReplyMode::Value if self.program().returns_yes_no(call, at) => {
                    Value::YesNo(is_enough && all.first() == Some(&Value::YesNo(true)))
                }
                _ if !is_enough => Value::None,
                ReplyMode::Value => all.into_iter().next().unwrap_or(Value::None),
                ReplyMode::Highest => all.into_iter().max().unwrap_or(Value::None),
                ReplyMode::Lowest => all
                    .into_iter()
                    .filter(|value| *value != Value::None)
                    .min()
                    .unwrap_or(Value::None),
                ReplyMode::Same => match all.split_first() {
                    Some((first, rest)) if rest.iter().all(|value| value == first) => first.clone(),
                    _ => Value::None,
                },
            };
            self.store(frame, place, result)?;
        }
        if let Some(place) = &call.failure {
            let negative = outcomes.iter().filter(|it| it.1 == Outcome::No).count();
            let silent = outcomes.len() - positive.len() - negative;
            let failure = call.failure_of(positive.len(), negative, silent);
            self.store(
                frame,
                place,
                failure.map_or(Value::None, |it| Value::Choice(it as u8)),
            )?;
        }
        Ok(())
    }

    /// The result number `at` of a call, as a table with one entry for each server. If the operation returns no values, an entry says
    /// whether that server has replied positively.
    fn each(&self, call: &Call, at: usize, outcomes: &[(ServerId, Outcome)]) -> Value {
        let service = &self.program().services[call.service];
        let is_plain = self.program().callee(call).answers.is_empty();
        let nothing = if is_plain {
            Value::YesNo(false)
        } else {
            Value::None
        };
        let mut values = vec![nothing; usize::from(service.servers)];
        for (server, outcome) in outcomes {
            if let Outcome::Yes(answer) = outcome {
                values[usize::from(*server)] = if is_plain {
                    Value::YesNo(true)
                } else {
                    answer.get(at).cloned().unwrap_or(Value::None)
                };
            }
        }
        Value::Table(values)
    }
}

impl CallState {
    /// The state of a call with outstanding replies.
    pub(super) fn of(outcomes: Vec<(ServerId, Outcome)>) -> CallState {
        let reply = |outcome| match outcome {
            Outcome::Yes(values) => Reply::Yes(values),
            Outcome::No => Reply::No,
            Outcome::Silence => Reply::Silence,
            Outcome::Waits(pending) => Reply::Waits(pending),
        };
        let replies = outcomes
            .into_iter()
            .map(|(server, outcome)| (server, reply(outcome)));
        CallState {
            replies: replies.collect(),
        }
    }

    /// The current outcome at each server.
    pub(super) fn outcomes(&self) -> Vec<(ServerId, Outcome)> {
        let outcome = |reply: &Reply| match reply {
            Reply::Yes(values) => Outcome::Yes(values.clone()),
            Reply::No => Outcome::No,
            Reply::Silence => Outcome::Silence,
            Reply::Waits(pending) => Outcome::Waits(pending.clone()),
        };
        self.replies
            .iter()
            .map(|(server, reply)| (*server, outcome(reply)))
            .collect()
    }

    /// Whether the positive answers are enough, or the operations that still wait cannot change the result.
    pub(super) fn can_end(&self, call: &Call) -> bool {
        self.is_decided_without(call, |reply| matches!(reply, Reply::Waits(_)))
    }

    /// Whether the caller knows the result of its call. The caller cannot distinguish a lost reply from a reply that is still to come,
    /// so a silent server counts as outstanding. That applies only to a call that `fails_at_any_time`.
    pub(super) fn is_decided(&self, program: &Program, call: &Call) -> bool {
        let is_missing = |reply: &Reply| matches!(reply, Reply::Waits(_) | Reply::Silence);
        self.is_decided_without(call, is_missing)
            || self.can_end(call) && !fails_at_any_time(program, call)
    }

    fn is_decided_without(&self, call: &Call, is_outstanding: fn(&Reply) -> bool) -> bool {
        let replies = || self.replies.iter().map(|(_, reply)| reply);
        let positive = replies().filter(|reply| matches!(reply, Reply::Yes(_)));
        let outstanding = replies().filter(|reply| is_outstanding(reply));
        call.is_decided_by(positive.count(), outstanding.count())
    }
}

/// The subsets of servers that a call can reach, as bit masks, largest first. The empty set is included only for a single server.
fn subsets(count: usize) -> Vec<u32> {
    if count == 1 {
        return vec![1, 0];
    }
    let mut subsets: Vec<u32> = (1..1u32 << count.min(16)).collect();
    subsets.sort_by_key(|subset| (std::cmp::Reverse(subset.count_ones()), *subset));
    subsets
}

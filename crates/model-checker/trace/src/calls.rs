//! The requests and replies of a trace, in one form for the instant and the delayed network.
//!
//! A *trace* is an execution that has been replayed for a report, and a *position* is the index of one of its steps. On the *instant*
//! network, a request is sent, executed and answered within one step. On the *delayed* network, each of these *stages* is a step of
//! its own. A `Call` is one stage of one request to one server.
//!
//! The calls are reconstructed from the *observations* that the interpreter has emitted in each step (`step.seen`), and from
//! its *signals*, which have the full arguments and results. A message in flight is identified by its *slot*, a `ThreadId` that stands
//! for a position on a connection. The slot changes when an earlier message is removed.

use std::collections::BTreeMap;

use fencepost_language::program::{
    ClientId, Instruction, Link, Machine, Operation, Program, ServerId, ServiceId, ThreadId,
    Variable,
};
use fencepost_semantics::interpreter::signal::Signal;
use fencepost_semantics::interpreter::{
    DeliveryStage, Event, Message, Observation, Response, Value,
};

use crate::{Frame, Trace, variables};

/// What a step does with a request to one server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// The request leaves its sender.
    Sent,
    /// The request does not arrive.
    RequestLost,
    /// The server executes the request, and gives this response.
    Executed(Response),
    /// The answer does not arrive.
    ReplyLost,
    /// The answer reaches the caller.
    ReplyDelivered,
}

/// One stage of one request to one server.
#[derive(Clone, Debug)]
pub(crate) struct Call {
    pub stage: Stage,
    /// The index of its observation in the step; 0 if it has none.
    pub at: usize,
    /// The calling thread, or the slot of the message.
    pub thread: ThreadId,
    pub service: ServiceId,
    pub server: ServerId,
    pub operation: u8,
    /// Whether this is the first stage of the request, rather than a later stage of a known request.
    pub is_new: bool,
    /// Empty unless the request is new or arrives.
    pub arguments: Vec<Value>,
    pub results: Vec<Value>,
}

impl Call {
    pub(crate) fn callee<'a>(&self, program: &'a Program) -> &'a Operation {
        &program.services[self.service].operations[usize::from(self.operation)]
    }

    /// Each argument with its parameter.
    pub(crate) fn bindings<'a>(
        &'a self,
        program: &'a Program,
    ) -> impl Iterator<Item = (&'a Variable, &'a Value)> {
        let code = &program.codes[self.callee(program).code];
        code.locals.iter().zip(&self.arguments)
    }

    /// Whether a fault or a partition drops the message, or a server has sent it to another server that is down.
    pub(crate) fn is_lost(&self, program: &Program, before: &Frame) -> bool {
        let (state, to) = (
            &before.node.state,
            Machine::Server(self.service, self.server),
        );
        let request = message(program, before, self.thread)
            .filter(|it| !self.is_new && matches!(it.1.way, DeliveryStage::Asks { .. }));
        matches!(self.stage, Stage::RequestLost | Stage::ReplyLost)
            || request.is_some_and(|(link, _)| {
                !state.reaches(program, program.origin(link.from), to)
                    || link.from.server.is_some() && !state.is_up(to)
            })
    }

    pub(crate) fn has_callee_of(&self, other: &Call) -> bool {
        (self.service, self.operation) == (other.service, other.operation)
    }
}

/// The calls of a step, in order.
pub(crate) fn of_step(trace: &Trace, position: usize) -> Vec<Call> {
    let step = &trace.steps[position];
    let signals = trace
        .model
        .signals(&trace.before(position).node, &step.event);
    let signals = signals.expect("the step has been replayed before");
    let resumed = resumed(trace, position);
    let mut calls: Vec<Call> = Vec::new();
    for (at, seen) in step.seen.iter().enumerate() {
        let (stage, thread, server) = match *seen {
            Observation::Sent {
                message: message_id,
                server,
                ..
            } => (Stage::Sent, message_id, server),
            Observation::Called {
                thread,
                server,
                answer,
                ..
            } => (Stage::Executed(answer), thread, server),
            Observation::Lost {
                thread,
                server,
                answer,
            } => {
                if answer {
                    (Stage::ReplyLost, thread, server)
                } else {
                    (Stage::RequestLost, thread, server)
                }
            }
            _ => continue,
        };
        let (mut request, mut results) = (None, Vec::new());
        // Each signal is paired with the index of the observation that it precedes.
        for (_, signal) in signals.iter().filter(|it| it.0 == at) {
            match signal {
                Signal::Request(service, operation, arguments) => {
                    request = Some((*service, *operation, arguments.clone()));
                }
                Signal::Results(values) => results.clone_from(values),
                _ => {}
            }
        }
        let is_new = request.is_some();
        let known = resumed.as_ref().or(calls.last());
        let (service, operation, arguments) = request
            .or_else(|| known.map(|it| (it.service, it.operation, it.arguments.clone())))
            .expect("a stage starts a request or continues one");
        calls.push(Call {
            stage,
            at,
            thread,
            service,
            server,
            operation,
            is_new,
            arguments,
            results,
        });
    }
    // If no observation belongs to the request that the step continues, that request is added at the front.
    if calls.iter().all(|it| it.is_new) {
        calls.splice(..0, resumed);
    }
    calls
}

/// The notices that a partition drops in a step, each with its recipient.
pub(crate) fn lost_notices(trace: &Trace, position: usize) -> Vec<(ClientId, u8)> {
    let node = &trace.before(position).node;
    if node.state.partition.is_none() || trace.is_folded(position) {
        return Vec::new();
    }
    let signals = trace.model.signals(node, &trace.steps[position].event);
    let signals = signals.expect("the step has been replayed before");
    let lost = signals.into_iter().filter_map(|(_, signal)| match signal {
        Signal::NoticeLost(client, notice) => Some((client, notice)),
        _ => None,
    });
    lost.collect()
}

/// The request that an event continues, with the stage that it reaches if nothing is observed.
fn resumed(trace: &Trace, position: usize) -> Option<Call> {
    let (program, before, step) = (
        trace.program(),
        trace.before(position),
        &trace.steps[position],
    );
    let (mut stage, mut arguments) = (Stage::Executed(Response::Later), Vec::new());
    let (thread, service, server, operation) = match step.event {
        Event::Deliver {
            message: message_id,
            ..
        } => {
            let (link, old) = message(program, before, message_id)?;
            if let DeliveryStage::Answers { .. } = old.way {
                stage = match message(program, &step.after, message_id)?.1.way {
                    DeliveryStage::Lost => Stage::ReplyLost,
                    _ => Stage::ReplyDelivered,
                };
            }
            if let DeliveryStage::Asks { locals, .. } = &old.way {
                let operations = &program.services[link.service].operations;
                let count = operations[usize::from(old.operation)].arguments;
                arguments = locals[..usize::from(count)].to_vec();
            }
            (message_id, link.service, link.server, old.operation)
        }
        Event::Proceed { thread, server, .. } => match variables::line(program, before, thread)? {
            Instruction::Call(call) => (thread, call.service, server, call.operation),
            _ => return None,
        },
        _ => return None,
    };
    Some(Call {
        stage,
        at: 0,
        thread,
        service,
        server,
        operation,
        is_new: false,
        arguments,
        results: Vec::new(),
    })
}

/// The message in a slot, and its link.
pub(crate) fn message<'a>(
    program: &Program,
    now: &'a Frame,
    slot: ThreadId,
) -> Option<(Link, &'a Message)> {
    let index = program.network.link_of(slot)?;
    let link = program.network.links[index];
    Some((
        link,
        now.node.state.messages[index].get(link.position_of(slot))?,
    ))
}

/// A call joined with the earlier stages of its request, from which it takes arguments and results.
#[derive(Clone, Debug)]
pub(crate) struct Tracked {
    pub call: Call,
    /// The number of the request, from 1. A duplicate has the number of its original.
    pub id: usize,
    pub position: usize,
    /// The position and kind of the previous stage.
    pub previous: Option<(usize, Stage)>,
}

/// All calls of a trace, following messages through renumbering and duplication.
pub(crate) fn tracked(trace: &Trace) -> Vec<Tracked> {
    let mut log: Vec<Tracked> = Vec::new();
    // The log entry of each request's latest stage.
    let mut latest = BTreeMap::new();
    // The log entry of each request's first stage.
    let mut requests = Vec::new();
    for (position, step) in trace.steps.iter().enumerate() {
        let calls = of_step(trace, position);
        for at in 0..=step.seen.len() {
            for mut call in calls.iter().filter(|it| it.at == at).cloned() {
                let key = (call.thread, (call.service, call.server, call.operation));
                let earlier = latest
                    .insert(key, log.len())
                    .filter(|_| !call.is_new)
                    .map(|it| &log[it]);
                match earlier {
                    Some(earlier) => {
                        call.arguments.clone_from(&earlier.call.arguments);
                        call.results.extend_from_slice(&earlier.call.results);
                    }
                    None => requests.push(log.len()),
                }
                let id = earlier.map_or(requests.len(), |it| it.id);
                let previous = earlier.map(|it| (it.position, it.call.stage));
                log.push(Tracked {
                    call,
                    id,
                    position,
                    previous,
                });
            }
            let (from, to, is_copy) = match step.seen.get(at) {
                Some(Observation::Renumbered { from, to }) => (*from, *to, false),
                Some(Observation::Doubled {
                    message: message_id,
                    copy,
                }) => (*message_id, *copy, true),
                _ => continue,
            };
            for (key, entry) in latest.clone().into_iter().filter(|(key, _)| key.0 == from) {
                // A copy continues from the sending, although its original has been executed.
                let sent = is_copy.then(|| requests[log[entry].id - 1]);
                latest.insert((to, key.1), sent.unwrap_or(entry));
            }
        }
    }
    log
}

//! Answers questions about one step of a trace, so that the traces of two programs can be compared: which requests the step
//! makes, which clients have a lock, and why a thread cannot run. A *trace* is a replayed execution, and a *position* is the
//! index of one of its steps.

use fencepost_language::program::{ClientId, Instruction, LockId, ThreadId};
use fencepost_semantics::interpreter::Response;

pub use crate::calls::Stage;
use crate::narrate::refusal;
use crate::variables::{self, Status};
use crate::{Trace, calls, phrase};

/// One request to one server.
#[derive(Clone, Debug)]
pub struct Request {
    /// The client for which it is made.
    pub client: ClientId,
    /// The name of the operation.
    pub operation: String,
    /// The name of the server, such as "resource" or "redis 2".
    pub server: String,
    /// Whether the service has other servers.
    pub is_replicated: bool,
    /// What the step does with the request.
    pub stage: Stage,
    /// Why the request is rejected, if that is known, such as "its token is 1, and the store has seen 2".
    pub reason: Option<String>,
}

/// The requests of the step at this position, in order.
#[must_use]
pub fn of_step(trace: &Trace, position: usize) -> Vec<Request> {
    let program = trace.program();
    let request = |call: calls::Call| Request {
        client: program.client_of(call.thread),
        operation: phrase::plain(&call.callee(program).name),
        server: phrase::server(program, call.service, call.server),
        is_replicated: program.services[call.service].servers > 1,
        stage: match call.stage {
            Stage::Executed(_) if call.is_lost(program, trace.before(position)) => {
                Stage::RequestLost
            }
            stage => stage,
        },
        reason: (call.stage == Stage::Executed(Response::No))
            .then(|| refusal::clause(trace, position, call.service))
            .flatten(),
    };
    let calls = calls::of_step(trace, position);
    calls.into_iter().map(request).collect()
}

/// Whether enough servers record a client as the holder of a lock before this position.
#[must_use]
pub fn has_quorum(trace: &Trace, position: usize, client: ClientId, lock: LockId) -> bool {
    trace.has_quorum(position, client, lock)
}

/// Says what keeps a thread from taking a step before this position, such as "A is paused" or "B's worker waits 3 ticks". Returns
/// `None` if the thread can run, or only waits for the end of the tick.
#[must_use]
pub fn hindrance(trace: &Trace, position: usize, thread: ThreadId) -> Option<String> {
    let (program, now) = (trace.program(), trace.before(position));
    let status = match variables::status(program, now, thread) {
        _ if variables::pause_left(program, now, thread).is_some() => "is paused".to_owned(),
        Status::Done => "is not running".to_owned(),
        Status::Sleeping(text) | Status::Blocked(text) => text,
        Status::Idle => return None,
        Status::Ready => {
            let Instruction::Call(call) = variables::line(program, now, thread)? else {
                return None;
            };
            let state = &now.node.state;
            // A thread at a call does not wait for a response if it has already taken its step in this tick, or must take a step
            // now.
            if state.threads[thread].acted || state.is_due(program, thread) {
                return None;
            }
            let operation = &program.callee(call).name;
            format!("waits for the response to {}", phrase::plain(operation))
        }
    };
    Some(format!("{} {status}", phrase::thread(program, thread)))
}

//! The requests of a step and the status of a thread, by name, for comparing the traces of two programs.

use fencepost_language::program::{ClientId, Instruction, ThreadId};
use fencepost_semantics::interpreter::Response;

use crate::calls::{self, Stage};
use crate::narrate::refusal;
use crate::{Trace, phrase, variables};

/// What a step does with a request to one server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// The request leaves its sender.
    Sent,
    /// It does not arrive.
    Lost,
    /// The server executes it, with this answer.
    Executed(Response),
    /// The answer does not arrive.
    ReplyLost,
    /// The answer reaches the caller.
    ReplyDelivered,
}

/// One request to one server.
#[derive(Clone, Debug)]
pub struct Request {
    /// The client for which it is made.
    pub client: ClientId,
    /// The name of the operation.
    pub operation: String,
    /// "resource", "redis 2".
    pub server: String,
    /// What the step does with it.
    pub progress: Progress,
    /// Why it is refused, if that is known: "token 1 < bar 2".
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
        progress: match call.stage {
            Stage::Sent => Progress::Sent,
            Stage::ReplyLost => Progress::ReplyLost,
            Stage::RequestLost => Progress::Lost,
            _ if call.is_lost(program, trace.before(position)) => Progress::Lost,
            Stage::Executed(response) => Progress::Executed(response),
            Stage::ReplyDelivered => Progress::ReplyDelivered,
        },
        reason: (call.stage == Stage::Executed(Response::No))
            .then(|| refusal::reason(trace, position, call.service))
            .flatten(),
    };
    let calls = calls::of_step(trace, position);
    calls.into_iter().map(request).collect()
}

/// What keeps a thread from taking a step before this position, other than the end of the tick: "A is paused",
/// "B's worker waits 3 ticks".
#[must_use]
pub fn hindrance(trace: &Trace, position: usize, thread: ThreadId) -> Option<String> {
    let (program, now) = (trace.program(), trace.before(position));
    let status = variables::thread_status(program, now, thread);
    let status = match variables::line(program, now, thread) {
        _ if variables::pause_left(program, now, thread).is_some() => "is paused".to_owned(),
        None if status == "is done" => "is not running".to_owned(),
        Some(Instruction::Call(call)) if status.starts_with("next: ") => {
            let state = &now.node.state;
            if state.threads[usize::from(thread)].acted || state.is_due(program, thread) {
                return None;
            }
            let operation = &program.callee(call).name;
            format!("waits for the answer to {}", phrase::plain(operation))
        }
        _ if status.starts_with("next: ") || status == "is idle" => return None,
        _ => status.split(", next: ").next()?.to_owned(),
    };
    Some(format!("{} {status}", phrase::thread(program, thread)))
}

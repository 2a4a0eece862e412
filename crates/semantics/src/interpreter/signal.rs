//! What properties and traces need to know of an event beyond its [`Observation`](super::observation::Observation)s.

use fencepost_language::analysis::acquisitions::CallSite;
use fencepost_language::program::{ClientId, CodeId, DataId, Pc, ServiceId, ThreadId};

use super::state::Value;

/// A signal. Signals are interleaved with observations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Signal {
    /// On the instant network, a thread calls an operation that can read this value.
    ReadBegins(ThreadId, DataId),
    /// That call is over, and its answer has reached the thread or has not.
    ReadEnds(ThreadId, DataId, bool),
    /// The lease observed next is not a renewal, and completes a quorum of fields that name its
    /// client.
    NewGrant,
    /// The full value of the job of the effect that is observed next.
    Job(Value),
    /// The service, operation and full arguments of the request that is observed next as sent, called or lost.
    Request(ServiceId, u8, Vec<Value>),
    /// The full results of the call that is observed next.
    Results(Vec<Value>),
    /// A thread enters a label, or (`None`) is started or stopped by other code. Only emitted while a
    /// named property is selected.
    Label(ThreadId, Option<String>),
    /// An `assert` fails, with the names and values that it reads. Only emitted while assertions are
    /// selected.
    AssertionFailed(CodeId, Pc, Vec<(String, String)>),
    /// A notification is dropped, because its client is down or cut off.
    NoticeLost(ClientId, u8),
    /// A client's call reaches a stage.
    Call(CallSite, CallStage),
}

/// How far a client's call has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum CallStage {
    /// The request is about to be sent.
    Issued,
    /// The thread continues after a call that it waited for, or after a `retry` that has succeeded.
    Completed,
}

/// What a thread is doing, as far as progress is concerned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Activity {
    /// Not running.
    Stopped,
    /// Paused by the adversary.
    Paused,
    /// At this line it waits for an answer without a timeout, or for a positive answer to a `retry`.
    Blocked(Pc),
    /// The `retry` at this line has failed and will be repeated.
    Retrying(Pc),
    /// Running, and in none of the other states.
    Active,
}

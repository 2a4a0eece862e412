//! What properties need to know of an event beyond its [`Observation`](super::observation::Observation)s.
//! Traces do not show signals.

use super::state::Held;
use crate::language::program::{DataId, ThreadId};

/// A signal. Signals are interleaved with observations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Signal {
    /// On the instant network, a thread calls an operation that can read this value.
    ReadBegins(ThreadId, DataId),
    /// That call is over, and its answer has reached the thread or has not.
    ReadEnds(ThreadId, DataId, bool),
    /// The promise that is observed next is no renewal, and completes a quorum of fields that name its client.
    NewGrant,
    /// The full value of the job of the effect that is observed next.
    Job(Held),
}

/// What a thread is doing, as far as progress is concerned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Activity {
    Stopped,
    Paused,
    /// It waits for an answer without a timeout, or for a positive answer to a `retry`.
    Blocked,
    /// The `retry` at this line has failed and will be repeated.
    Retrying(crate::language::program::Pc),
    Active,
}

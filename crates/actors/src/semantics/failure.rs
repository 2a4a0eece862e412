//! The reasons why an execution of actors cannot continue. Some are errors in the user's code, and others make the check start
//! again with more precision.
//!
//! An *event* says what a step means for the lock, such as a write. The *ledger* follows the events to decide the built-in
//! properties. A *grant* is one period in which a client has the lock, and the *basis* of a write is the value from which it was
//! computed. If the network is a *set*, equal messages are stored only once, so the network forgets what distinguishes them for
//! the ledger.

use std::panic::{AssertUnwindSafe, catch_unwind};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Failure {
    /// The user's code has panicked with this message.
    Panic(String),
    /// The system is described wrongly.
    Invalid(String),
    /// A timer on a drifting clock would fire between two ticks, which are the units of time. The check then starts again with a
    /// shorter tick.
    DriftNeedsShorterTick,
    /// An event depends on information that the network has forgotten. The check then starts again, and keeps that information.
    Needs(Need),
}

/// Information about messages that the ledger may need if the network is a set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Need {
    /// Whether a message of this kind was sent before a lease began. This is needed because the message can be a release.
    Release(Request),
    /// The grant and the basis of a message of this kind. They are needed because the message can be a write.
    Write(Request),
    /// The grants that the messages of the servers announce to the clients.
    Grants,
}

/// A kind of message: all messages of one enum variant that are sent to one actor, or to an actor that is interchangeable with
/// it. There are few variants, so a check does not start again for each new number in a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Request {
    pub(crate) recipient: usize,
    pub(crate) variant: u64,
}

pub(crate) fn invalid<T>(message: impl Into<String>) -> Result<T, Failure> {
    Err(Failure::Invalid(message.into()))
}

/// The error for code that treats servers differently although the user has declared them interchangeable.
pub(crate) fn asymmetric<T>(reason: &str) -> Result<T, Failure> {
    invalid(format!(
        "the servers are not interchangeable: {reason}, or remove `interchangeable`"
    ))
}

/// Runs the user's code, and turns a panic into a `Failure`.
pub(crate) fn catch_panic<T>(code: impl FnOnce() -> T) -> Result<T, Failure> {
    catch_unwind(AssertUnwindSafe(code)).map_err(|payload| {
        let formatted = payload.downcast_ref::<String>().map(String::as_str);
        let message = formatted.or(payload.downcast_ref::<&str>().copied());
        Failure::Panic(message.unwrap_or("no message").to_owned())
    })
}

//! Why an execution cannot go on.

use std::panic::{AssertUnwindSafe, catch_unwind};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Failure {
    Panic(String),
    /// The system is described wrongly.
    Invalid(String),
    /// A drifting timer falls between two ticks. A check then starts again with a shorter tick.
    DriftNeedsShorterTick,
    /// An event depends on what the network has forgotten. A check then starts again, and keeps that.
    Needs(Need),
}

/// What the ledger may need to know of the messages, if the network is a set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Need {
    /// Whether such a message predates a lease, since it can be a release.
    Release(Request),
    /// The grant and the basis of such a message, since it can be a write.
    Write(Request),
    /// The grants that they announce.
    Grants,
}

/// The messages of one variant to an actor, or to one that is interchangeable with it. There are few variants, so a check
/// does not start again for each new number in a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Request {
    pub(crate) recipient: usize,
    pub(crate) variant: u64,
}

pub(crate) fn invalid<T>(message: impl Into<String>) -> Result<T, Failure> {
    Err(Failure::Invalid(message.into()))
}

pub(crate) fn asymmetric<T>(reason: &str) -> Result<T, Failure> {
    invalid(format!(
        "the servers are not interchangeable: {reason}, or remove `interchangeable`"
    ))
}

/// Runs the user's code.
pub(crate) fn catch_panic<T>(code: impl FnOnce() -> T) -> Result<T, Failure> {
    catch_unwind(AssertUnwindSafe(code)).map_err(|payload| {
        let formatted = payload.downcast_ref::<String>().map(String::as_str);
        let message = formatted.or(payload.downcast_ref::<&str>().copied());
        Failure::Panic(message.unwrap_or("no message").to_owned())
    })
}

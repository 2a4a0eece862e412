//! [`Failure`]: an error that ends a search.
//!
//! A *peer* is another process of a search that is distributed over several machines. *Stopped
//! time* is an error in which the model can take steps forever without letting time pass.

use std::fmt;

use fencepost_semantics::choice::Choice;
use serde::{Deserialize, Serialize};

/// An error that ended a search.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Failure {
    /// The kind of error.
    pub cause: Cause,
    /// The error message.
    pub message: String,
    /// The path to a model error or panic, ending with the failing transition. For stopped time it
    /// leads to the first state of the cycle.
    pub choices: Vec<Choice>,
}

/// The kind of a [`Failure`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Cause {
    /// A run-time error of the model, such as a value out of range.
    Model,
    /// An internal error of the checker, such as a panic.
    Internal,
    /// The workers could not be started.
    Start,
    /// The host list or process number is invalid.
    Hosts,
    /// A peer did not connect in time.
    Absent,
    /// A limit or Ctrl-C ended the wait for a peer.
    Stopped,
    /// A peer has a different version, model or options.
    Mismatch,
    /// A peer was lost during the search.
    Lost,
}

impl Failure {
    /// A failure without a path.
    pub fn new(cause: Cause, message: impl Into<String>) -> Failure {
        Failure {
            cause,
            message: message.into(),
            choices: Vec::new(),
        }
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for Failure {}

//! A *journal* lists the variables that one event (a step of the model) reads and writes, in order. The explanation of a
//! counterexample uses the journals to find out which steps depend on which. `recording.rs` fills the journal.

use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::{CodeId, Pc, ServerId, ServiceId, ThreadId};

use super::Value;

/// The owner of a variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    /// A service, server, node or client.
    State(VariableOwner),
    /// A thread, whose locals last from step to step.
    Thread(ThreadId),
    /// One execution of an operation, rule or handler.
    Routine(CodeId),
}

/// A variable, or a part of one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Location {
    /// The owner of the variable.
    pub scope: Scope,
    /// The variable's position among the variables of its owner.
    pub variable: u16,
    /// The positions of table entries and record fields.
    pub path: Vec<usize>,
}

impl Location {
    /// Whether the two locations are equal, or one location is a part of the other.
    #[must_use]
    pub fn overlaps(&self, other: &Location) -> bool {
        (self.scope, self.variable) == (other.scope, other.variable)
            && self.path.iter().zip(&other.path).all(|(a, b)| a == b)
    }
}

/// One entry of a journal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Entry {
    /// A server evaluates a branch.
    Branch(ServiceId, ServerId, CodeId),
    /// A location is read.
    Load(Location),
    /// A location is written.
    Store {
        /// The location.
        location: Location,
        /// The location's value before the write.
        old: Value,
        /// The location's value after the write.
        new: Value,
        /// The instruction that writes. It is `None` if the write is the choice of an initial value.
        at: Option<(CodeId, Pc)>,
    },
    /// The code tests whether this thread is stopped.
    Status(ThreadId),
}

//! The [`Interpreter`] type: a program and the options that are constant during an execution.

use std::sync::Arc;

use fencepost_language::program::Program;

/// The reference interpreter. All mutable data is in [`State`](super::State).
#[derive(Clone, Debug)]
pub struct Interpreter {
    /// The program to execute.
    pub program: Arc<Program>,
    /// Disables the dead-variable reset. No verdict depends on it.
    pub keeps_everything: bool,
}

impl Interpreter {
    /// An interpreter for a program.
    #[must_use]
    pub fn new(program: &Arc<Program>) -> Interpreter {
        Interpreter {
            program: Arc::clone(program),
            keeps_everything: false,
        }
    }
}

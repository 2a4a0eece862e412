//! The [`Interpreter`] type: a program and the options that are constant during an execution.

use std::sync::Arc;

use fencepost_language::program::Program;

/// The reference interpreter. All mutable data is in [`State`](super::State).
#[derive(Clone, Debug)]
pub struct Interpreter {
    /// The program to execute.
    pub program: Arc<Program>,
    /// If this is true, the interpreter does not reset *dead* variables, whose values will never be read again. No verdict
    /// depends on this option.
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

//! What stays the same during an execution.

use std::sync::Arc;

use fencepost_language::program::Program;

/// The fixed part of a world. What moves is in [`State`](super::State).
#[derive(Clone, Debug)]
pub struct Interpreter {
    /// What is executed.
    pub program: Arc<Program>,
    /// Whether nothing is forgotten, not even what nothing can read any more. No verdict depends on it.
    pub keeps_everything: bool,
}

impl Interpreter {
    /// The world of this program.
    #[must_use]
    pub fn new(program: &Arc<Program>) -> Interpreter {
        Interpreter {
            program: Arc::clone(program),
            keeps_everything: false,
        }
    }
}

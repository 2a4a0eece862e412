//! The line and branch coverage of a compiled program.

use fencepost_language::program::{CodeId, Pc, Program};
use fencepost_semantics::coverage_bits::{CoverageBits, EXECUTED, branch};

/// The lines and branches executed so far, by all search threads together.
#[derive(Debug)]
pub struct Coverage(pub(crate) CoverageBits);

impl Coverage {
    /// Empty coverage.
    #[must_use]
    pub fn new(program: &Program) -> Coverage {
        Coverage(CoverageBits::new(program))
    }

    /// Whether a line was executed.
    #[must_use]
    pub fn was_executed(&self, code: CodeId, pc: Pc) -> bool {
        self.0.get(code, pc, EXECUTED) == Some(true)
    }

    /// Whether the condition of a branch was ever true, and whether it was ever false.
    #[must_use]
    pub fn sides(&self, code: CodeId, pc: Pc) -> (bool, bool) {
        let was = |result| self.0.get(code, pc, branch(result)) == Some(true);
        (was(true), was(false))
    }

    pub(crate) fn line(&self, code: CodeId, pc: Pc) {
        self.0.set(code, pc, EXECUTED);
    }

    pub(crate) fn side(&self, code: CodeId, pc: Pc, taken: bool) {
        self.0.set(code, pc, branch(taken));
    }
}

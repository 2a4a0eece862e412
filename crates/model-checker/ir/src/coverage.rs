//! Records which lines and branches of a model a search of its compiled form has executed. A line is identified by its routine
//! (`CodeId`) and its index in that routine (`Pc`).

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

    /// Records that a line was executed.
    pub(crate) fn line(&self, code: CodeId, pc: Pc) {
        self.0.set(code, pc, EXECUTED);
    }

    /// Records that the condition of a branch had the result `taken`.
    pub(crate) fn side(&self, code: CodeId, pc: Pc, taken: bool) {
        self.0.set(code, pc, branch(taken));
    }
}

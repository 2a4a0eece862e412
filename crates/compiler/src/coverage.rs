//! Line and branch coverage, as one atomic bit set per line.
//!
//! Bits are only ever set, so the result does not depend on how the search is scheduled.

use std::sync::atomic::{AtomicU8, Ordering};

use fencepost_language::program::{CodeId, Pc, Program};

const EXECUTED: u8 = 1;
const WAS_TRUE: u8 = 2;
const WAS_FALSE: u8 = 4;

/// The lines and branches executed so far, by all search threads together.
#[derive(Debug)]
pub struct Coverage {
    lines: Vec<Vec<AtomicU8>>,
}

impl Coverage {
    /// Empty coverage.
    #[must_use]
    pub fn new(program: &Program) -> Coverage {
        let lines = program
            .codes
            .iter()
            .map(|code| code.lines.iter().map(|_| AtomicU8::new(0)).collect());
        Coverage {
            lines: lines.collect(),
        }
    }

    /// Whether a line was executed.
    #[must_use]
    pub fn was_executed(&self, code: CodeId, pc: Pc) -> bool {
        self.bits(code, pc) & EXECUTED != 0
    }

    /// Whether the condition of a branch was ever true, and whether it was ever false.
    #[must_use]
    pub fn sides(&self, code: CodeId, pc: Pc) -> (bool, bool) {
        let bits = self.bits(code, pc);
        (bits & WAS_TRUE != 0, bits & WAS_FALSE != 0)
    }

    fn bits(&self, code: CodeId, pc: Pc) -> u8 {
        let line = self
            .lines
            .get(usize::from(code))
            .and_then(|code| code.get(usize::from(pc)));
        line.map_or(0, |line| line.load(Ordering::Relaxed))
    }

    pub(crate) fn line(&self, code: CodeId, pc: Pc) {
        self.add(code, pc, EXECUTED);
    }

    pub(crate) fn side(&self, code: CodeId, pc: Pc, taken: bool) {
        self.add(code, pc, if taken { WAS_TRUE } else { WAS_FALSE });
    }

    /// One byte per line, for another process.
    pub(crate) fn to_bytes(&self) -> Vec<u8> {
        let lines = self.lines.iter().flatten();
        lines.map(|line| line.load(Ordering::Relaxed)).collect()
    }

    /// Adds the coverage of another process.
    pub(crate) fn merge(&self, executed: &[u8]) {
        for (line, bits) in self.lines.iter().flatten().zip(executed) {
            line.fetch_or(*bits, Ordering::Relaxed);
        }
    }

    fn add(&self, code: CodeId, pc: Pc, bit: u8) {
        let line = self
            .lines
            .get(usize::from(code))
            .and_then(|code| code.get(usize::from(pc)));
        if let Some(line) = line
            && line.load(Ordering::Relaxed) & bit == 0
        {
            line.fetch_or(bit, Ordering::Relaxed);
        }
    }
}

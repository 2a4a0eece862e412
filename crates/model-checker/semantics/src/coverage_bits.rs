//! Records which lines and branches of a model a search has executed. Both back ends, the interpreter and the compiled model,
//! record them here. A line is identified by its routine (`CodeId`, also called a *code*) and its index in that routine (`Pc`).
//!
//! Bits are only ever set, so the result does not depend on how the threads of a search are scheduled.

use std::sync::atomic::{AtomicU8, Ordering::Relaxed};

use fencepost_language::program::{Code, CodeId, Pc, Program};

/// The bit of a line that was executed.
pub const EXECUTED: u8 = 1;

/// The bit of a branch whose condition had this result.
pub const fn branch(result: bool) -> u8 {
    if result { 2 } else { 4 }
}

/// One set of bits for each line of each code.
#[derive(Debug)]
pub struct CoverageBits(Vec<Vec<AtomicU8>>);

impl CoverageBits {
    /// Creates the coverage of a program, with no bit set.
    pub fn new(program: &Program) -> CoverageBits {
        let zeros = |code: &Code| code.lines.iter().map(|_| AtomicU8::new(0)).collect();
        CoverageBits(program.codes.iter().map(zeros).collect())
    }

    /// Whether this bit is set for a line. Returns `None` if there is no such line.
    #[inline]
    pub fn get(&self, code: CodeId, pc: Pc, bit: u8) -> Option<bool> {
        let line = self.0.get(usize::from(code))?.get(usize::from(pc))?;
        Some(line.load(Relaxed) & bit != 0)
    }

    /// Sets a bit. It reads first, because a write takes the cache line from the other threads.
    #[inline]
    pub fn set(&self, code: CodeId, pc: Pc, bit: u8) {
        if self.get(code, pc, bit) == Some(false) {
            self.0[usize::from(code)][usize::from(pc)].fetch_or(bit, Relaxed);
        }
    }

    /// Returns one byte for each line, which another process of a distributed search can `merge`.
    pub fn to_bytes(&self) -> Vec<u8> {
        self.0.iter().flatten().map(|it| it.load(Relaxed)).collect()
    }

    /// Sets the bits that another process has exported with `to_bytes`.
    pub fn merge(&self, bytes: &[u8]) {
        for (line, bits) in self.0.iter().flatten().zip(bytes) {
            line.fetch_or(*bits, Relaxed);
        }
    }
}

//! Which lines were ever executed, and which sides of branches were taken.

use std::sync::atomic::{AtomicU8, Ordering};

use fencepost_language::program::{CodeId, Pc, Program};

/// The line was executed.
const EXECUTED: u8 = 1;
/// It is a branch, and went on with the next line.
const WAS_SO: u8 = 2;
/// It is a branch, and went elsewhere.
const WAS_NOT_SO: u8 = 4;

/// What was ever executed. Threads that search at the same time add to the same.
#[derive(Debug)]
pub struct Coverage {
    lines: Vec<Vec<AtomicU8>>,
}

impl Coverage {
    /// Nothing was executed yet.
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

    /// Whether this line was executed.
    #[must_use]
    pub fn was_executed(&self, code: CodeId, pc: Pc) -> bool {
        self.bits(code, pc) & EXECUTED != 0
    }

    /// Whether the condition of this branch was so at some time, and whether it was not so at some time.
    #[must_use]
    pub fn sides(&self, code: CodeId, pc: Pc) -> (bool, bool) {
        let bits = self.bits(code, pc);
        (bits & WAS_SO != 0, bits & WAS_NOT_SO != 0)
    }

    fn bits(&self, code: CodeId, pc: Pc) -> u8 {
        let line = self
            .lines
            .get(usize::from(code))
            .and_then(|code| code.get(usize::from(pc)));
        line.map_or(0, |line| line.load(Ordering::Relaxed))
    }

    pub(super) fn line(&self, code: CodeId, pc: Pc) {
        self.add(code, pc, EXECUTED);
    }

    pub(super) fn side(&self, code: CodeId, pc: Pc, is_so: bool) {
        self.add(code, pc, if is_so { WAS_SO } else { WAS_NOT_SO });
    }

    /// What was executed, a byte for each line, one code behind another.
    pub(super) fn all(&self) -> Vec<u8> {
        let lines = self.lines.iter().flatten();
        lines.map(|line| line.load(Ordering::Relaxed)).collect()
    }

    /// Adds what was executed elsewhere.
    pub(super) fn add_all(&self, executed: &[u8]) {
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

//! Merges positions of a thread that differ only by a wait that takes no time.

use fencepost_language::program::control_flow::follow_jumps;
use fencepost_language::program::{CodeId, Expr, Instruction, Literal, Pc, Program};

use crate::interpreter::State;

impl State {
    /// Moves each thread to the [label after its empty wait](after_empty_wait).
    pub fn skip_empty_waits(&mut self, program: &Program) {
        for (thread, state) in program.threads.iter().zip(&mut self.threads) {
            if state.running && state.left == 0 {
                state.pc = after_empty_wait(program, thread.code, state.pc).unwrap_or(state.pc);
            }
        }
    }
}

/// The label that follows a wait which is always over. A thread's next step is the same from there, but liveness and
/// user properties can distinguish the two positions. A wait that begins a request does not count.
pub fn after_empty_wait(program: &Program, code: CodeId, pc: Pc) -> Option<Pc> {
    let lines = &program.codes[code].lines;
    let is_empty = match lines.get(usize::from(pc)) {
        Some(Instruction::NextTick) => true,
        Some(Instruction::WaitUntil(condition)) => constant(condition) == Some(true),
        _ => false,
    };
    let is_skipped = is_empty && !program.annotations.requests.begins_at(code, pc);
    let next = is_skipped.then(|| follow_jumps(lines, pc + 1));
    next.filter(|it| matches!(lines.get(usize::from(*it)), Some(Instruction::Step)))
}

/// The value of a condition that reads nothing.
fn constant(condition: &Expr) -> Option<bool> {
    match condition {
        Expr::Value(Literal::YesNo(it)) => Some(*it),
        Expr::Not(it) => Some(!constant(it)?),
        Expr::And(a, b) => Some(constant(a)? && constant(b)?),
        Expr::Or(a, b) => Some(constant(a)? || constant(b)?),
        _ => None,
    }
}

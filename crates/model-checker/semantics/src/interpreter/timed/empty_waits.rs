//! Merges two positions of a thread that differ only by a wait that takes no time, so that a search has fewer states.
//!
//! This applies to *timed* programs, which have real durations instead of ticks. A wait is *empty* if it is always over: it is a
//! wait for the next tick, or a `wait until` whose condition is constantly true. A *label* (`Instruction::Step`) begins a new
//! atomic step of the thread.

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

/// If the instruction at `pc` is an empty wait that is followed by a label, returns the position of that label. A thread's next
/// step is the same from both positions, but liveness and user properties can distinguish them. A wait that begins a request does
/// not count as empty.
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

/// The value of a condition that consists only of constants. Returns `None` for any other condition.
fn constant(condition: &Expr) -> Option<bool> {
    match condition {
        Expr::Value(Literal::YesNo(it)) => Some(*it),
        Expr::Not(it) => Some(!constant(it)?),
        Expr::And(a, b) => Some(constant(a)? && constant(b)?),
        Expr::Or(a, b) => Some(constant(a)? || constant(b)?),
        _ => None,
    }
}

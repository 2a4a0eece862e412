//! Merges positions of a thread that differ only by a wait that takes no time.

use fencepost_language::program::control_flow::follow_jumps;
use fencepost_language::program::{Expr, Instruction, Literal, Program};

use crate::interpreter::State;

impl State {
    /// Moves threads from a wait that is always over to the label that follows it. Their next step is the same from
    /// there, but liveness and user properties can tell the positions apart. A wait that begins a request stays.
    pub fn skip_empty_waits(&mut self, program: &Program) {
        for (id, thread) in self.threads.iter_mut_enumerated() {
            let lines = &program.thread_code(id).lines;
            let is_empty = match lines.get(usize::from(thread.pc)) {
                Some(Instruction::NextTick) => true,
                Some(Instruction::WaitUntil(condition)) => constant(condition) == Some(true),
                _ => false,
            };
            let code = program.threads[id].code;
            let begins_request = program.annotations.requests.begins_at(code, thread.pc);
            if is_empty && !begins_request && thread.running && thread.left == 0 {
                let next = follow_jumps(lines, thread.pc + 1);
                if matches!(lines.get(usize::from(next)), Some(Instruction::Step)) {
                    thread.pc = next;
                }
            }
        }
    }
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

//! Decides which labels must be yield points, and which tests are atomic with the action that they guard.
//!
//! A *yield point* is a place where a thread is suspended so that other threads can run. A *step* is the code that a thread runs
//! atomically from one yield point to the next.
//!
//! A *label* is a name in the model's code that starts a new step. A *tick* is the model's unit of time.

use crate::program::control_flow::{reach_from, successors};
use crate::program::operands::{Access, Operand};
use crate::program::{Base, CodeId, Expr, Instruction, Pc, Program, Type};

/// What a thread has done since it resumed, which decides what happens at the next label.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// The thread has done nothing that depends on when it runs. A pause at the label is equivalent to a pause before the step,
    /// so the thread passes the label without yielding.
    Idle,
    /// The thread has only read, but it has read something that can change. It yields, and continues in the same tick or instant.
    Tested,
    /// The thread has had an effect, made a choice or passed a label. It yields, and has used up its step.
    Effective,
}

impl Progress {
    /// The progress after a jump, a test, or the end of a wait or of a call that the thread has waited for.
    #[must_use]
    #[inline]
    pub fn after(self, program: &Program, code: CodeId, pc: Pc) -> Progress {
        match &program.codes[code].lines[usize::from(pc)] {
            Instruction::Either(targets) if targets.len() > 1 => Progress::Effective,
            Instruction::Call(call) if call.stores_in_state() => Progress::Effective,
            _ if self == Progress::Idle && program.reads_changing_state(code, pc) => {
                Progress::Tested
            }
            _ => self,
        }
    }
}

impl Program {
    /// Whether a thread that continues from a line has read something that can change while it is paused. That is
    /// anything but constants, the reply, and its own locals that hold no time.
    fn reads_changing_state(&self, code: CodeId, pc: Pc) -> bool {
        let can_change = |operand: Operand<'_>| match operand {
            Operand::Place(place, _) => {
                !matches!(place.base, Base::Local(_)) || self.holds_time(&place.ty)
            }
            Operand::Expr(expr) => matches!(expr, Expr::Now | Expr::IsStopped(_) | Expr::IsUp(_)),
            Operand::Data(_) => true,
            Operand::Binder(_) | Operand::Target(_) => false,
        };
        match &self.codes[code].lines[usize::from(pc)] {
            line @ (Instruction::Branch(..) | Instruction::WaitUntil(_)) => {
                line.operands().any(can_change)
            }
            // The arguments were read before the thread waited. The indexes of the destinations are read now.
            Instruction::Call(call) => call.results.iter().any(|place| {
                let place = Operand::Place(place, Access::Overwrite);
                place.subtree().skip(1).any(can_change)
            }),
            _ => self.annotations.takes_grant(code, pc),
        }
    }

    /// The lines of client code that test a timer or a clock, and that a write, a `serve` or an effect can follow in
    /// the same step.
    pub fn atomic_time_tests(&self, code: CodeId) -> Vec<Pc> {
        let lines = &self.codes[code].lines;
        let acts_after = |test: usize| {
            let ends_step = |at: usize| self.ends_step(&lines[at]);
            let reached = reach_from(lines, successors(lines, test), &ends_step);
            (0..lines.len()).any(|at| reached[at] && self.is_external_action(&lines[at]))
        };
        (0..)
            .zip(lines)
            .filter(|(pc, line)| self.tests_time(*pc, line) && acts_after(usize::from(*pc)))
            .map(|(pc, _)| pc)
            .collect()
    }

    fn holds_time(&self, ty: &Type) -> bool {
        ty.count(
            |it| matches!(it, Type::Timer(_) | Type::Instant { .. }),
            self,
        ) > 0
    }

    fn tests_time(&self, pc: Pc, line: &Instruction) -> bool {
        let is_time = |expr: &Expr| match expr {
            Expr::Load(place) => self.holds_time(&place.ty),
            other => *other == Expr::Now,
        };
        let is_test = |expr: &Expr| match expr {
            Expr::IsRunning(_) | Expr::LeftOf(_) => true,
            Expr::Less(..) | Expr::Is(..) => expr.subexpressions().any(is_time),
            Expr::Minus(_, subtrahend) => subtrahend.subexpressions().any(is_time),
            _ => false,
        };
        let decides = match line {
            // An `assert` decides nothing.
            Instruction::Branch(_, otherwise) => *otherwise != pc + 1,
            _ => matches!(line, Instruction::WaitUntil(_) | Instruction::Set(..)),
        };
        decides && line.expressions().any(is_test)
    }

    fn is_external_action(&self, line: &Instruction) -> bool {
        let acts = |line: &Instruction| {
            matches!(
                line,
                Instruction::Write(..) | Instruction::Serve(_) | Instruction::Effect(..)
            )
        };
        match line {
            Instruction::Call(call) | Instruction::Send(call) => {
                let codes = self.with_callees([self.callee(call).code].into());
                let mut codes = codes.into_iter().map(|it| &self.codes[it]);
                codes.any(|it| it.lines.iter().any(acts))
            }
            _ => acts(line),
        }
    }

    /// Whether a thread that has made a test always yields at a line.
    fn ends_step(&self, line: &Instruction) -> bool {
        match line {
            Instruction::Call(call) => self.network.delay(call.service).is_some(),
            _ => line.ends_step(),
        }
    }
}

//! Queries on the control-flow graph of a routine, which is the list of instructions of one thread, handler or operation.
//!
//! A *line* is one instruction. A *yield point* is a place where a thread is suspended so that other threads can run. A *tick* is the
//! model's unit of time. A *timed* program has real durations instead of ticks.

use crate::program::{Code, Expr, Instruction, Literal, Pc, Ticks};

/// A `wait a..b` with constant bounds at which a thread starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FirstWait {
    /// The position of the `wait` instruction.
    pub pc: Pc,
    /// The lower bound.
    pub least: Ticks,
    /// The upper bound.
    pub most: Ticks,
}

impl Code {
    /// The duration of the wait at a thread's entry point, or 0. That wait has not started yet.
    #[must_use]
    pub fn waits_first(&self) -> u16 {
        match self.lines.get(usize::from(self.rests_first())) {
            Some(Instruction::Wait {
                least: Expr::Value(Literal::Number(ticks)),
                ..
            }) => u16::try_from(*ticks).unwrap_or(0),
            _ => 0,
        }
    }

    /// The wait of variable length at which a thread starts. In a timed program it is the entry point. Otherwise it
    /// follows a generated step that chooses the length, which a thread skips if it starts too late in a tick.
    #[must_use]
    pub fn first_wait(&self) -> Option<FirstWait> {
        let is_generated = *self.lines.first()? == Instruction::Step && self.spans[0].is_empty();
        let pc = follow_jumps(&self.lines, is_generated.into());
        match self.lines.get(usize::from(pc))? {
            Instruction::Wait {
                least: Expr::Value(Literal::Number(least)),
                most: Some(Expr::Value(Literal::Number(most))),
            } if least < most => Some(FirstWait {
                pc,
                least: Ticks::try_from(*least).ok()?,
                most: Ticks::try_from(*most).ok()?,
            }),
            _ => None,
        }
    }

    /// A thread's initial yield point.
    #[must_use]
    pub fn rests_first(&self) -> Pc {
        follow_jumps(&self.lines, 0)
    }
}

/// Follows a chain of jumps, and returns its end. A model with a cycle of jumps is rejected when it is loaded.
pub fn follow_jumps(lines: &[Instruction], mut at: Pc) -> Pc {
    for _ in 0..lines.len() {
        match lines.get(usize::from(at)) {
            Some(Instruction::Jump(to)) => at = *to,
            _ => break,
        }
    }
    at
}

/// Whether a line ends its code.
pub fn ends(line: &Instruction) -> bool {
    use Instruction::{End, NoAnswer, Refuse, Return, Stop};
    matches!(line, Refuse | NoAnswer | Return(_) | Stop | End)
}

/// Whether execution can continue with the next line.
pub(crate) fn falls_through(line: &Instruction) -> bool {
    !ends(line) && !matches!(line, Instruction::Jump(_) | Instruction::Either(_))
}

/// The lines that can follow a line.
pub fn successors(lines: &[Instruction], at: usize) -> Vec<usize> {
    let line = &lines[at];
    let next = (falls_through(line) && at + 1 < lines.len()).then_some(at + 1);
    next.into_iter()
        .chain(line.targets().map(usize::from))
        .collect()
}

/// For each line, whether a path leads there from a line that passes `opens`, without continuing past a line that passes `closes`.
pub(crate) fn reach(
    lines: &[Instruction],
    opens: &dyn Fn(&Instruction) -> bool,
    closes: &dyn Fn(&Instruction) -> bool,
) -> Vec<bool> {
    let opening = (0..lines.len()).filter(|at| opens(&lines[*at]));
    let after = opening.flat_map(|at| successors(lines, at)).collect();
    reach_from(lines, after, &|at| closes(&lines[at]))
}

/// For each line, whether a path leads there from one of the lines in `todo`. A barrier itself can be reached, but no path continues
/// past it.
pub fn reach_from(
    lines: &[Instruction],
    mut todo: Vec<usize>,
    is_barrier: &dyn Fn(usize) -> bool,
) -> Vec<bool> {
    let mut reached = vec![false; lines.len()];
    while let Some(at) = todo.pop() {
        if !std::mem::replace(&mut reached[at], true) && !is_barrier(at) {
            todo.extend(successors(lines, at));
        }
    }
    reached
}

//! The instruction emitter, which collects the instructions of one routine, such as an operation or a thread.
//!
//! A jump first names a *mark*, which is a target whose position may not be known yet. `finish` replaces the marks by positions and
//! removes unreachable code. It also *threads* jumps: a jump to another jump goes directly to the final target.
//!
//! A *label* is a name in the model's code that starts a step, which is a piece of a thread that runs atomically. A *yield point* is
//! an instruction at which a thread is suspended between two steps.

use std::collections::BTreeSet;
use std::rc::Rc;

use crate::program::control_flow::falls_through;
use crate::program::{Call, Expr, Instruction, Pc};
use crate::syntax::ast::Span;
use crate::syntax::limits;

/// A symbolic jump target.
pub(super) type Mark = Pc;

/// Until `finish`, jump operands are marks.
#[derive(Debug, Default)]
pub(super) struct Emitter {
    lines: Vec<Emitted>,
    /// For each mark, the position of its instruction. It is `None` until the mark is placed.
    marks: Vec<Option<usize>>,
    /// The current label.
    pub label: Option<Rc<str>>,
    /// Whether marks or instructions have exceeded their limit.
    pub too_long: bool,
}

#[derive(Debug)]
struct Emitted {
    line: Instruction,
    span: Span,
    label: Option<Rc<str>>,
    kind: JumpKind,
}

/// Only a plain jump may be threaded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum JumpKind {
    Plain,
    /// The back edge of a loop that terminates.
    Bounded,
    /// A jump to the next instruction that stands for a source line.
    Placeholder,
}

#[derive(Debug, Default)]
pub(super) struct Finished {
    pub lines: Vec<Instruction>,
    pub spans: Vec<Span>,
    pub labels: Vec<Option<Rc<str>>>,
    /// The back edges of bounded loops.
    pub bounded: BTreeSet<usize>,
}

impl Emitter {
    pub(super) fn mark(&mut self) -> Mark {
        let Ok(mark) = Mark::try_from(self.marks.len()) else {
            self.too_long = true;
            return 0;
        };
        self.marks.push(None);
        mark
    }

    /// Binds a mark to the next instruction.
    pub(super) fn place(&mut self, mark: Mark) {
        self.marks[usize::from(mark)] = Some(self.lines.len());
    }

    /// Binds `mark` to the instruction to which `other` is already bound.
    pub(super) fn place_at(&mut self, mark: Mark, other: Mark) {
        self.marks[usize::from(mark)] = self.marks[usize::from(other)];
    }

    pub(super) fn line(&mut self, line: Instruction, span: &Span) {
        self.add(line, span, JumpKind::Plain);
    }

    pub(super) fn bounded_jump(&mut self, mark: Mark, span: &Span) {
        self.add(Instruction::Jump(mark), span, JumpKind::Bounded);
    }

    /// Emits an instruction that does nothing and is not optimised away.
    pub(super) fn placeholder(&mut self, span: &Span) {
        let next = self.mark();
        self.add(Instruction::Jump(next), span, JumpKind::Placeholder);
        self.place(next);
    }

    /// The instructions from a position on, with their spans.
    pub(super) fn since(&self, from: usize) -> impl Iterator<Item = (&Instruction, &Span)> {
        self.lines[from..].iter().map(|it| (&it.line, &it.span))
    }

    /// The calls that wait for an answer, including unreachable ones.
    pub(super) fn calls(&mut self) -> impl Iterator<Item = &mut Call> {
        self.lines.iter_mut().filter_map(|it| match &mut it.line {
            Instruction::Call(call) => Some(call),
            _ => None,
        })
    }

    fn add(&mut self, line: Instruction, span: &Span, kind: JumpKind) {
        if self.lines.len() >= limits::INSTRUCTIONS.max {
            self.too_long = true;
            return;
        }
        self.lines.push(Emitted {
            line,
            span: span.clone(),
            label: self.label.clone(),
            kind,
        });
    }

    /// Inserts a yield point at the start of a thread if the thread's first instruction needs it.
    ///
    /// A thread that is suspended at a call, at an `await` with a timeout or at a wait of variable length has already started that
    /// instruction. A thread that begins with any of these instructions therefore needs a yield point in front. In a timed model,
    /// which has real durations instead of ticks, a wait with constant bounds needs no step to choose between the bounds.
    pub(super) fn yield_at_entry(&mut self, is_timed: bool) {
        // Follow the leading jumps to the first instruction that does something. `take` ends a cycle of jumps.
        let next = |at: &usize| match self.lines.get(*at)?.line {
            Instruction::Jump(mark) => *self.marks.get(usize::from(mark))?,
            _ => None,
        };
        let entry = std::iter::successors(Some(0), next)
            .take(self.lines.len())
            .last();
        let Some(first) = entry.and_then(|at| self.lines.get(at)) else {
            return;
        };
        let has_to_ask = match &first.line {
            Instruction::Call(_) => true,
            Instruction::Await { within, .. } => within.is_some(),
            Instruction::Wait {
                least: Expr::Value(_),
                most: Some(Expr::Value(_)),
            } if is_timed => false,
            Instruction::Wait {
                least: min,
                most: max,
            } => !matches!(min, Expr::Value(_)) || max.as_ref().is_some_and(|max| max != min),
            _ => false,
        };
        if !has_to_ask {
            return;
        }
        let label = first.label.clone();
        let step = Emitted {
            line: Instruction::Step,
            span: 0..0,
            label,
            kind: JumpKind::Plain,
        };
        self.lines.insert(0, step);
        self.marks.iter_mut().flatten().for_each(|at| *at += 1);
    }

    pub(super) fn len(&self) -> usize {
        self.lines.len()
    }

    /// Appends `ending` as the last instruction, and returns the final code.
    pub(super) fn finish(mut self, ending: Instruction) -> Finished {
        self.label = None;
        if self.too_long {
            // The exceeded limit is already reported. The truncated code has dangling jumps, so it is discarded.
            return Finished {
                lines: vec![ending],
                spans: std::iter::once(0..0).collect(),
                labels: vec![None],
                ..Finished::default()
            };
        }
        self.lines.push(Emitted {
            line: ending,
            span: 0..0,
            label: None,
            kind: JumpKind::Plain,
        });
        let targets = self.resolved();
        let reached = self.reached(&targets);
        // Drop jumps to the next instruction.
        let mut kept: Vec<usize> = Vec::new();
        let positions: Vec<usize> = (0..self.lines.len()).filter(|at| reached[*at]).collect();
        for (order, position) in positions.iter().enumerate() {
            let next = positions.get(order + 1).copied();
            let needless = matches!(self.lines[*position].line, Instruction::Jump(_))
                && self.lines[*position].kind != JumpKind::Placeholder
                && next.is_some_and(|next| {
                    self.end_of_jumps(*position, &targets) == self.end_of_jumps(next, &targets)
                });
            if !needless {
                kept.push(*position);
            }
        }
        let mut numbers = vec![0; self.lines.len() + 1];
        for position in (0..self.lines.len()).rev() {
            // A removed instruction maps to the next one kept.
            numbers[position] = match kept.binary_search(&position) {
                Ok(number) => number,
                Err(_) => numbers[position + 1],
            };
        }
        let mut finished = Finished::default();
        for (number, position) in kept.iter().enumerate() {
            let mut line = self.lines[*position].line.clone();
            for mark in line.targets_mut() {
                let target = targets[usize::from(*mark)];
                let end = self.end_of_jumps(target, &targets);
                *mark = Pc::try_from(numbers[end]).unwrap_or(Pc::MAX);
            }
            let emitted = &self.lines[*position];
            if emitted.kind == JumpKind::Bounded {
                finished.bounded.insert(number);
            }
            finished.lines.push(line);
            finished.spans.push(emitted.span.clone());
            finished.labels.push(emitted.label.clone());
        }
        finished
    }

    /// The position of each mark. Marks are unbound only after a reported error.
    fn resolved(&self) -> Vec<usize> {
        let last = self.lines.len() - 1;
        self.marks
            .iter()
            .map(|mark| mark.unwrap_or(last).min(last))
            .collect()
    }

    /// For each instruction, whether it is reachable from the first instruction. `targets` has the position of each mark.
    fn reached(&self, targets: &[usize]) -> Vec<bool> {
        let mut reached = vec![false; self.lines.len()];
        let mut open = vec![0];
        while let Some(at) = open.pop() {
            if std::mem::replace(&mut reached[at], true) {
                continue;
            }
            let line = &self.lines[at].line;
            open.extend(line.targets().map(|mark| targets[usize::from(mark)]));
            if falls_through(line) {
                open.push(at + 1);
            }
        }
        reached
    }

    /// The final target of a chain of jumps.
    fn end_of_jumps(&self, from: usize, targets: &[usize]) -> usize {
        let mut at = from;
        for _ in 0..self.lines.len() {
            match self.lines[at].line {
                Instruction::Jump(mark) if self.lines[at].kind == JumpKind::Plain => {
                    at = targets[usize::from(mark)];
                }
                _ => return at,
            }
        }
        // The jumps form a cycle, which the module `paths` reports later.
        at
    }
}

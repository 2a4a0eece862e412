//! Translates `wait`, `wait until` and `wait any` into instructions. A *tick* is the unit of time in a model that is not *timed*,
//! which means that the model does not use real durations such as `30s`.

use fencepost_document::help::Help;

use crate::program::{Domain, Expr, Instruction, Literal};
use crate::resolve::lower::{Context, Lower};
use crate::syntax::ast::{MaxWait, Span, SpannedExpr};

impl Lower<'_, '_> {
    pub(in crate::resolve) fn wait(
        &mut self,
        min: &SpannedExpr,
        max: Option<&MaxWait>,
        span: &Span,
    ) {
        let in_thread = matches!(self.context, Context::Thread(..));
        if !in_thread && !matches!(self.context, Context::Operation(..)) {
            self.only_in(false, "wait", "a thread or an operation", span);
            return;
        }
        let shortest = match max {
            None => self.length_or_remainder(min),
            Some(_) => self.ticks(min),
        };
        let Some((value, high)) = shortest else {
            return;
        };
        let is_first = in_thread && self.emit.len() == 0;
        // `high` is the largest value that the lower bound can have. A thread may only wait for 0 ticks with a range in its first
        // line.
        let can_be_zero = in_thread && high < 1 && !self.dead && !self.is_timed();
        if can_be_zero && !(is_first && self.depth == 1 && max.is_some()) {
            let note = match max {
                Some(_) => {
                    "start the range at 1; it can start at 0 only in the first line of a thread"
                }
                None => "write `wait 1` to continue in the next tick",
            };
            self.report
                .error(&min.span, "a thread must wait for at least 1 tick")
                .note(note);
            // End the step anyway, so that a loop around this `wait` does not get a second error.
            return self.emit.line(Instruction::NextTick, span);
        }
        let max = match max {
            None => Some(value.clone()),
            Some(MaxWait::Any) => None,
            Some(MaxWait::Ticks(max)) => {
                let Some((ticks, highest)) = self.ticks(max) else {
                    return;
                };
                if let Expr::Value(Literal::Number(low)) = value
                    && i32::from(highest) < low
                {
                    self.report
                        .error(
                            &max.span,
                            "the upper bound of this wait is less than its lower bound",
                        )
                        .help("write the lower bound first");
                    return;
                }
                Some(ticks)
            }
        };
        let is_constant = |it: &Expr| matches!(it, Expr::Value(_));
        if is_first && !(is_constant(&value) && max.as_ref().is_none_or(is_constant)) {
            self.report
                .error(
                    span,
                    "the wait at the start of a thread needs constant bounds",
                )
                .help(
                    "use numbers or parameters, or put a label before the wait, so that the \
                     wait begins in the thread's first step",
                );
            return;
        }
        if can_be_zero {
            return self.optional_wait(max, span);
        }
        let line = Instruction::Wait {
            least: value,
            most: max,
        };
        self.emit.line(line, span);
    }

    /// Translates `wait 0..most` in the first line of a thread. The first step either continues immediately or waits for `1..most`.
    fn optional_wait(&mut self, most: Option<Expr>, span: &Span) {
        if most == Some(Expr::Value(Literal::Number(0))) {
            return self.emit.placeholder(span);
        }
        // Unlike `either`, a test does not use up the step before the next label.
        let (waits, end) = (Expr::AnyOf(Domain::YesNo, None), self.emit.mark());
        self.emit.line(Instruction::Branch(waits, end), &(0..0));
        let least = Expr::Value(Literal::Number(1));
        self.emit.line(Instruction::Wait { least, most }, span);
        self.emit.place(end);
    }

    pub(super) fn wait_until(&mut self, condition: &SpannedExpr, span: &Span) {
        if !matches!(self.context, Context::Thread(..) | Context::Operation(..)) {
            self.only_in(false, "wait until", "a thread or an operation", span);
            return;
        }
        let saved = self.no_calls.replace(
            "calls are not allowed in this condition, because it is evaluated again and again",
        );
        let condition = self.guard_condition(condition);
        self.no_calls = saved;
        self.emit.line(Instruction::WaitUntil(condition), span);
    }

    pub(super) fn wait_any(&mut self, span: &Span) {
        if let Context::Operation(..) = self.context {
            self.report
                .error(span, "`wait any` can only be used in a thread of a client")
                .help(Help::replace(
                    "in an operation, write `{}`",
                    &["wait 0..any"],
                ));
            return;
        }
        if self.in_thread("wait any", span) {
            self.emit.line(Instruction::WaitAny, span);
        }
    }
}

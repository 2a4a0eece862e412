//! Lowers `wait`, `wait until` and `wait any`.

use crate::program::{Expr, Instruction, Literal};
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
        if in_thread && high < 1 && !self.dead && !self.is_timed() {
            self.report
                .error(&min.span, "a thread waits for at least 1 tick")
                .note("`wait 1` is the ordinary next tick");
            return;
        }
        let is_fixed = max.is_none() && matches!(value, Expr::Value(Literal::Number(_)));
        if in_thread && self.emit.len() == 0 && !is_fixed {
            self.report
                .error(span, "a thread cannot begin with a wait of variable length")
                .help("begin with `wait any`, or with a wait of a fixed length such as `wait 1`");
            return;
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
                        .error(&max.span, "the bounds are the wrong way round")
                        .help("the lower bound comes first");
                    return;
                }
                Some(ticks)
            }
        };
        let line = Instruction::Wait {
            least: value,
            most: max,
        };
        self.emit.line(line, span);
    }

    pub(super) fn wait_until(&mut self, condition: &SpannedExpr, span: &Span) {
        if !matches!(self.context, Context::Thread(..) | Context::Operation(..)) {
            self.only_in(false, "wait until", "a thread or an operation", span);
            return;
        }
        let saved = self
            .no_calls
            .replace("calls are not allowed in this condition: it is re-evaluated continually");
        let condition = self.guard_condition(condition);
        self.no_calls = saved;
        self.emit.line(Instruction::WaitUntil(condition), span);
    }

    pub(super) fn wait_any(&mut self, span: &Span) {
        if let Context::Operation(..) = self.context {
            self.report
                .error(span, "`wait any` belongs to a thread of a client")
                .help("in an operation, write `wait 0..any`");
            return;
        }
        if self.in_thread("wait any", span) {
            self.emit.line(Instruction::WaitAny, span);
        }
    }
}

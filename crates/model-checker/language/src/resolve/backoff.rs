//! Lowers the interval of `retry CALL every first doubling to cap`.
//!
//! This is exponential backoff. The resolver *lowers* (translates) the syntax tree to instructions. The possible intervals are
//! computed in advance, and a generated variable holds the next interval. A *timed* program has real durations instead of ticks.

use fencepost_document::help::Help;

use super::durations::{Usage, constant_index};
use super::lower::Lower;
use super::tabulation::lookup;
use super::types::{self, number};
use crate::program::{Base, Expr, Instruction, Literal, Place, Ticks};
use crate::syntax::ast::{self, Formula, Span, SpannedExpr};

/// The variable that holds the next interval, and the intervals in order.
pub(super) struct Backoff {
    next: Place,
    intervals: Vec<Expr>,
}

impl Lower<'_, '_> {
    /// If the interval doubles, emits what precedes the first attempt.
    pub(super) fn begin_backoff(&mut self, interval: &SpannedExpr) -> Option<Backoff> {
        let ast::Expr::Formula(formula) = &interval.node else {
            return None;
        };
        let Formula::Doubling(first, cap) = &**formula else {
            return None;
        };
        let intervals = self.intervals(first, cap, &interval.span);
        let intervals = intervals.unwrap_or_else(|| vec![Expr::Value(Literal::Number(1))]);
        let highest = intervals.iter().filter_map(constant_index).max();
        let ty = if self.is_timed() {
            types::duration()
        } else {
            number(0, highest.unwrap_or(1).into())
        };
        let local = self.temporary("backoff", Some(ty));
        let next = self.found(Base::Local(local)).place;
        let reset = Instruction::Set(next.clone(), intervals[0].clone());
        self.emit.line(reset, &interval.span);
        Some(Backoff { next, intervals })
    }

    /// The intervals from `first` to `cap`. Returns `None` after an error, and in unreachable code.
    fn intervals(
        &mut self,
        first: &SpannedExpr,
        cap: &SpannedExpr,
        span: &Span,
    ) -> Option<Vec<Expr>> {
        let (first, cap) = (self.constant_time(first), self.constant_time(cap));
        let (first, cap) = first.zip(cap).filter(|_| !self.dead)?;
        if !(1..=cap).contains(&first) {
            self.report
                .error(
                    span,
                    "the first interval must be greater than 0, and must not be longer than the \
                     maximum after `doubling to`",
                )
                .help(Help::replace(
                    "write for example `{}`",
                    &["every 1s doubling to 16s"],
                ));
            return None;
        }
        let all = std::iter::successors(Some(first), |it| (*it < cap).then(|| cap.min(2 * it)));
        let lowered = all.map(|time| {
            if self.is_timed() {
                self.constant_duration(time, span, Usage::Operand).expr
            } else {
                self.constant_number(time, span).expr
            }
        });
        Some(lowered.collect())
    }

    /// The value of a constant time, in ticks or, in a timed program, in nanoseconds.
    fn constant_time(&mut self, expr: &SpannedExpr) -> Option<i64> {
        match self.env.durations {
            Some(table) => {
                let index: Ticks = self.fixed_duration(expr)?;
                Some(table.timing.duration(index))
            }
            None => self.constant(expr).map(i64::from),
        }
    }

    /// Emits the wait after a failed attempt.
    pub(super) fn back_off(&mut self, Backoff { next, intervals }: Backoff, span: &Span) {
        let current = Expr::Load(next.clone());
        let wait = Instruction::Wait {
            least: current.clone(),
            most: Some(current.clone()),
        };
        self.emit.line(wait, span);
        let steps = intervals
            .array_windows()
            .map(|[interval, next]| (interval.clone(), next.clone()));
        let doubled = lookup(
            &current,
            steps.collect(),
            intervals[intervals.len() - 1].clone(),
        );
        self.emit.line(Instruction::Set(next, doubled), span);
    }
}

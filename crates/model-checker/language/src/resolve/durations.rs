//! Lowers durations to indexes, and rejects what has no meaning in continuous time.
//!
//! Code that the parameters make unreachable is exempt, so one program can serve tick and timed variants.
//!
//! The resolver *lowers* (translates) the syntax tree to instructions. In a *timed* model, which has real durations instead of ticks,
//! an instruction refers to a duration by its index in a sorted table. To *fold* an expression is to compute its value while the model
//! is loaded. To *tabulate* arithmetic on a variable is to compute the result for each possible value in advance. `self.dead` says
//! that the current code is unreachable.

use fencepost_document::duration;

use super::constant::dimensions;
use super::constant::{self, NotConstant, Parameters, Value};
use super::duration_table::RemarkKind;
use super::lower::{Lower, Typed};
use super::number::to_id;
use super::types::{self, Ty, contains_timer, is_zero, type_name};
use crate::program::timing::Nanos;
use crate::program::{Expr, Literal, Ticks, Type};
use crate::syntax::ast::{self, BinaryOp, Span, SpannedExpr};

/// Where the result of an expression goes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Usage {
    /// The result can go anywhere, so a variable may come to hold it.
    Value,
    /// The result goes only into a wait, a timer or a lease.
    Operand,
}

impl Typed {
    pub(super) fn is_duration(&self) -> bool {
        self.ty.known().is_some_and(Type::is_duration)
    }
}

impl Lower<'_, '_> {
    pub(super) fn is_timed(&self) -> bool {
        self.env.durations.is_some()
    }

    /// Folds a constant expression that mentions a duration or a fraction, or is used as a duration, and tabulates
    /// arithmetic on a variable. `None` for any other expression.
    pub(super) fn fold(
        &mut self,
        expr: &SpannedExpr,
        expected: Option<&Type>,
        usage: Usage,
    ) -> Option<Typed> {
        // `and` and `or` are not folded here, because their right operand may be unreachable.
        if matches!(&expr.node, ast::Expr::Binary(_, it, _) if matches!(it.node, BinaryOp::And | BinaryOp::Or))
        {
            return None;
        }
        let parameters = self.text().parameters.clone();
        let is_expected = expected.is_some_and(Type::is_duration);
        match dimensions::must_be_folded(expr, &parameters, &mut self.env.used) {
            None => return self.tabulated(expr, usage),
            Some(false) if !is_expected => return None,
            Some(_) => {}
        }
        self.note_steps(expr, &parameters);
        let folded = match constant::evaluate(expr, &parameters, &mut self.env.used) {
            Ok(value) if is_expected || value.is_duration() => {
                dimensions::as_duration((expr, &value), &parameters).map(|exact| {
                    if let Some(table) = self.env.durations.filter(|_| !self.dead) {
                        let (source, nanos) = (self.report.source, exact.rounded());
                        table.note_rounding(exact, source, &expr.span);
                        if nanos != 0 && !value.is_duration() {
                            table.remark(RemarkKind::Steps(nanos), source, &expr.span);
                        }
                    }
                    self.constant_duration(exact.rounded(), &expr.span, usage)
                })
            }
            Ok(Value::YesNo(value)) => Ok(Typed::yes_no(Expr::Value(Literal::YesNo(value)))),
            Ok(Value::Word(_)) => return None,
            Ok(value) => {
                constant::as_number(expr, &value).map(|it| self.constant_number(it, &expr.span))
            }
            Err(error) => Err(error),
        };
        Some(folded.unwrap_or_else(|error| self.reject_if_reachable(error)))
    }

    pub(super) fn constant_duration(&mut self, nanos: Nanos, span: &Span, usage: Usage) -> Typed {
        self.note_stated(nanos);
        self.computed_duration(nanos, span, usage)
    }

    pub(super) fn note_stated(&self, nanos: Nanos) {
        if let Some(table) = self.env.durations.filter(|_| !self.dead) {
            table.note_stated(nanos);
        }
    }

    /// Remarks on each number that an expression combines with a duration, as in `ttl + 2`.
    pub(super) fn note_steps(&self, expr: &SpannedExpr, parameters: &Parameters<'_>) {
        if let Some(table) = self.env.durations.filter(|_| !self.dead) {
            for (span, nanos) in dimensions::operands_in_steps(expr, parameters) {
                table.remark(RemarkKind::Steps(nanos), self.report.source, &span);
            }
        }
    }

    /// A duration that the model does not state: an entry of a table of results.
    pub(super) fn computed_duration(&mut self, nanos: Nanos, span: &Span, usage: Usage) -> Typed {
        let index = match duration::checked(nanos) {
            _ if self.dead => Some(0),
            Ok(nanos) => self.env.durations.and_then(|table| match usage {
                Usage::Value => table.storable(nanos),
                Usage::Operand => table.index(nanos),
            }),
            Err(cause) => return self.reject_if_reachable(NotConstant::new(span, cause)),
        };
        index.map_or_else(Typed::unknown, |index| {
            Typed::new(
                Expr::Value(Literal::Number(index.into())),
                types::duration(),
            )
        })
    }

    pub(super) fn reject_if_reachable(&mut self, error: NotConstant) -> Typed {
        if !self.dead {
            error.report(self.report);
        }
        Typed::unknown()
    }

    pub(super) fn unsupported(&mut self, span: &Span, what: &str, instead: &str) -> Typed {
        let title = format!("{what} is not supported in a timed model");
        self.reject_if_reachable(NotConstant::new(span, title).help(format!(
            "{instead}; or remove `time.step` to check the model in ticks"
        )))
    }

    /// Rejects an operation that compares values, if these contain a timer or an instant.
    pub(super) fn check_comparable(&mut self, ty: &Type, span: &Span) {
        self.check_without_instants(ty, span);
        if self.is_timed() && contains_timer(ty) {
            self.unsupported(
                span,
                "comparing values that contain timers",
                "do not put timers in sets or queues; use a table such as `timer per client`",
            );
        }
    }

    /// A time operand and the highest index that it can evaluate to.
    pub(super) fn duration(&mut self, expr: &SpannedExpr) -> Option<(Expr, Ticks)> {
        let expected = types::duration();
        let typed = match self.fold(expr, Some(&expected), Usage::Operand) {
            Some(typed) if typed.ty == Ty::Unknown => {
                self.omit(&expr.span);
                typed
            }
            Some(typed) => typed,
            None => self.expr(expr, Some(&expected)),
        };
        let found = match &typed.ty {
            _ if self.dead => return Some((Expr::Value(Literal::Number(0)), 0)),
            Ty::Unknown => return None,
            Ty::Is(ty) if ty.is_duration() || is_zero(ty) => {
                let last = to_id(self.env.durations?.timing.durations.len() - 1);
                let highest = constant_index(&typed.expr).unwrap_or(last);
                return Some((typed.expr, highest));
            }
            Ty::Is(ty) => type_name(ty),
            Ty::None => "none".to_string(),
        };
        self.report.error(&expr.span, format!("this is {found}, not a duration"))
            .help("in a timed model, use a value with a unit, or a variable of a type such as `0..30s`");
        None
    }

    /// A time operand that must be constant.
    pub(super) fn fixed_duration(&mut self, expr: &SpannedExpr) -> Option<Ticks> {
        let index = constant_index(&self.duration(expr)?.0);
        if index.is_none() {
            self.report
                .error(&expr.span, "a constant duration is needed here");
        }
        index
    }

    /// A sum or difference of durations that inlining or a condition has made constant.
    pub(super) fn duration_sum(
        &mut self,
        one: &Typed,
        right: &SpannedExpr,
        plus: bool,
        span: &Span,
    ) -> Typed {
        let (Some(table), Some((other, _))) = (self.env.durations, self.duration(right)) else {
            return Typed::unknown();
        };
        let nanos = |expr| constant_index(expr).map(|index| table.timing.duration(index));
        match (nanos(&one.expr), nanos(&other)) {
            (Some(one), Some(other)) => self.constant_duration(
                if plus { one + other } else { one - other },
                span,
                Usage::Value,
            ),
            _ => self.unsupported(
                span,
                "arithmetic on several duration variables, or on a field or entry of a variable,",
                "copy the field or entry to a separate variable, or choose between constants \
                 with `if`",
            ),
        }
    }

    /// Adds the current service's longest message delay to the delay of a notification. Tick programs do that later.
    pub(super) fn with_message_delay(&mut self, within: Ticks, span: &Span) -> Option<Ticks> {
        let timing = &self.env.durations?.timing;
        let delay = self.env.decl.services[self.context.service()?].delay?;
        let sum = timing.duration(within) + timing.duration(delay.most);
        constant_index(&self.constant_duration(sum, span, Usage::Operand).expr)
    }
}

pub(super) fn constant_index(expr: &Expr) -> Option<Ticks> {
    match expr {
        Expr::Value(Literal::Number(index)) => Ticks::try_from(*index).ok(),
        _ => None,
    }
}

//! Translates the expressions about points in time and remaining time in a *timed* model, which uses real durations such as `30s`.
//!
//! An *instant* is a reading of a clock, such as `now + ttl`. `left of t` is the time that remains on the timer `t`, and is called
//! a *remainder* here. A remainder can only be compared with a constant, or be used as the length of another timer or wait.

use super::clocks;
use super::expr::added;
use super::lower::{Lower, Typed};
use super::types::{self, Ty, optional};
use crate::analysis::types::contains;
use crate::program::{Expr, Literal, Ticks, Type};
use crate::syntax::ast::{self, Span, SpannedExpr};

impl Lower<'_, '_> {
    pub(super) fn instant_sum(&mut self, at: Typed, by: &SpannedExpr, plus: bool) -> Typed {
        let Some((by, _)) = self.duration(by) else {
            return Typed::unknown();
        };
        Typed {
            expr: added(at.expr, by, plus),
            ..at
        }
    }

    /// Rejects an operation that compares whole values, if these contain an instant.
    pub(super) fn check_without_instants(&mut self, ty: &Type, span: &Span) {
        if self.is_timed() && contains_instant(ty) {
            self.unsupported(
                span,
                "comparing instants in collections, records or responses",
                "keep the instants in a table such as `instant per client`, and compare two at a \
                 time",
            );
        }
    }

    /// The operand of an expression that is `left of` something, in a timed model.
    pub(super) fn measured<'e>(&self, expr: &'e SpannedExpr) -> Option<&'e SpannedExpr> {
        match &expr.node {
            ast::Expr::LeftOf(of) if self.is_timed() => Some(of),
            _ => None,
        }
    }

    /// Translates `left of` in a position where the interpreter can use the running timer itself in place of its remaining time.
    fn remainder(&mut self, of: &SpannedExpr) -> Typed {
        let left = self.left_of(of);
        let ty = match &left.ty {
            Ty::Is(ty) if types::can_be_none(ty) => optional(&types::duration()),
            Ty::Is(_) => types::duration(),
            _ => return Typed::unknown(),
        };
        Typed::new(left.expr, ty)
    }

    /// Translates the length of a new timer, lease, wait or timeout. With `left of`, it ends together with a timer that is already
    /// running.
    ///
    /// The second result is an upper bound on the expression. In a timed model, a duration is an index into the model's list of
    /// durations.
    pub(super) fn length_or_remainder(&mut self, expr: &SpannedExpr) -> Option<(Expr, Ticks)> {
        let Some(of) = self.measured(expr) else {
            return self.ticks(expr);
        };
        let left = self.remainder(of);
        let highest = self.env.durations?.timing.durations.len() - 1;
        left.ty.known()?;
        Some((left.expr, super::number::to_id(highest)))
    }

    /// The operands of a comparison, if one of them is `left of` something in a timed model.
    pub(super) fn remainder_sides(
        &mut self,
        left: &SpannedExpr,
        right: &SpannedExpr,
    ) -> Option<(Typed, Typed)> {
        if let Some(of) = self.measured(left) {
            return Some(self.remainder_and_bound(of, right));
        }
        let (remainder, bound) = self.remainder_and_bound(self.measured(right)?, left);
        Some((bound, remainder))
    }

    fn remainder_and_bound(&mut self, of: &SpannedExpr, bound: &SpannedExpr) -> (Typed, Typed) {
        let remainder = self.remainder(of);
        let typed = self.expr(bound, Some(&types::duration()));
        let bound = match typed.expr {
            _ if !typed.is_duration() => typed,
            Expr::Value(Literal::Number(_)) if clocks::max_backward_jump(self.env.decl) > 0 => self
                .unsupported(
                    &of.span,
                    "comparing `left of` while clocks can jump back",
                    "store the expiry time as an instant, as in `end = now + ttl`, and compare \
                     that instant with `now`",
                ),
            Expr::Value(_) => typed,
            _ => self.unsupported(
                &bound.span,
                "comparing `left of` with a variable",
                "compare it with a constant duration",
            ),
        };
        (remainder, bound)
    }

    pub(super) fn misplaced_remainder(&mut self, span: &Span) -> Typed {
        self.unsupported(
            span,
            "using `left of` as a value",
            "compare it with a constant, write it after `start t for`, `wait` or `within`, or \
             store the expiry time as an instant",
        )
    }
}

fn contains_instant(ty: &Type) -> bool {
    contains(ty, &|it| matches!(it, Type::Instant { .. }))
}

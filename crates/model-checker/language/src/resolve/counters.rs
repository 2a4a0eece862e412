//! Reports the errors for code that uses a counter as if it were a number.
//!
//! A *counter*, such as a fencing token, can grow without limit. To keep the number of states finite, the search normally stores
//! only the order of the counters, and not their values. Code can therefore only copy a counter, compare it, or increment it with
//! `raise`.

use fencepost_document::help::Help;

use super::lower::{Context, Lower};
use super::types::Ty;
use crate::program::Type;
use crate::syntax::ast::{BinaryOp, Expr, SpannedExpr};

const TITLE: &str = "counters do not support arithmetic";

pub(super) const NO_NUMERIC_VALUE: &str = "a counter has no numeric value: you can only increment it with `raise`, copy it, or \
     compare it with another counter; if you need a number, declare a range such as `0..9`";

pub(super) const COUNTER_IS_A_TYPE: &str = "`counter` is a type: declare `last: counter` under `state`, and increment it with \
     `raise last`";

impl Lower<'_, '_> {
    /// Whether the expression is a counter. This only tries translating the expression, to learn its type.
    pub(super) fn is_counter(&mut self, expr: &SpannedExpr) -> bool {
        !self.has_call(expr)
            && matches!(
                self.tentatively(|it| it.expr(expr, None).ty),
                Ty::Is(Type::Counter(_))
            )
    }

    /// Reports arithmetic on a counter. If the operation is an addition (`is_sum`), the help suggests `raise`, except in a
    /// property, which cannot contain statements.
    pub(super) fn reject_counter_arithmetic(&mut self, counter: &SpannedExpr, is_sum: bool) {
        let name = self.written(&counter.span);
        let help = if is_sum && self.context != Context::Property {
            format!("write `raise {name}` on an earlier line, and then use `{name}`")
        } else {
            NO_NUMERIC_VALUE.to_string()
        };
        self.report.error(&counter.span, TITLE).help(help);
    }

    /// Reports an error if the assignment adds a positive constant to a counter, as in `target = counter + 1`. Returns whether it
    /// has reported the error.
    pub(super) fn rejects_increment(&mut self, target: &SpannedExpr, value: &SpannedExpr) -> bool {
        let Expr::Binary(left, operator, right) = &value.node else {
            return false;
        };
        let counter = match (&left.node, operator.node, &right.node) {
            (_, BinaryOp::Plus, Expr::Number(1..)) => left,
            (Expr::Number(1..), BinaryOp::Plus, _) => right,
            _ => return false,
        };
        if !self.is_counter(counter) {
            return false;
        }
        let (target, counter) = (self.written(&target.span), self.written(&counter.span));
        let error = self.report.error(&value.span, TITLE);
        if target == counter {
            error.help(Help::replace(
                "write `{}` instead of this line",
                &[&format!("raise {counter}")],
            ));
        } else {
            error
                .help(format!("to increment `{counter}`, write `raise {counter}` and then \
                         `{target} = {counter}`"))
                .help(format!("to leave `{counter}` as it is, write `{target} = {counter}` and then `raise {target}`"));
        }
        true
    }
}

//! Evaluates a sweep formula for one cell, with checked 64-bit arithmetic.
//!
//! The formula is the condition that the user gives with `--formula`. Its variables are the
//! settings that the sweep varies, the *axes*, and a *cell* has one value for each axis.

use std::ops::Range;

use super::resolve::Positions;
use super::tree::{Arithmetic, Expr, ExprKind, Extreme};

#[derive(Debug)]
pub(super) struct EvalError {
    pub what: &'static str,
    pub span: Range<usize>,
}

/// Returns the value of an expression in the cell with these `values`. The expression's names and
/// types must already have been checked. `axes` gives the index in `values` for each name. A
/// condition is 0 or 1.
pub(super) fn value(expr: &Expr, axes: &Positions, values: &[u16]) -> Result<i64, EvalError> {
    let inner = |expr| value(expr, axes, values);
    let error = |what| EvalError {
        what,
        span: expr.span.clone(),
    };
    let number = match &expr.what {
        ExprKind::Literal(number) => Some(*number),
        ExprKind::Name(name) => values.get(axes[name]).map(|value| i64::from(*value)),
        ExprKind::Negative(expr) => inner(expr)?.checked_neg(),
        ExprKind::Extreme(extreme, operands) => {
            let numbers = operands.iter().map(inner).collect::<Result<Vec<_>, _>>()?;
            match extreme {
                Extreme::Min => numbers.into_iter().min(),
                Extreme::Max => numbers.into_iter().max(),
            }
        }
        ExprKind::Arithmetic(left, operation, right) => {
            let (left, right) = (inner(left)?, inner(right)?);
            match operation {
                Arithmetic::Plus => left.checked_add(right),
                Arithmetic::Minus => left.checked_sub(right),
                Arithmetic::Times => left.checked_mul(right),
                Arithmetic::Divide if right == 0 => {
                    return Err(error("the formula divides by zero"));
                }
                Arithmetic::Divide => floor_division(left, right),
            }
        }
        ExprKind::Comparison(left, accepts, right) => {
            Some(accepts(inner(left)?.cmp(&inner(right)?)).into())
        }
        ExprKind::Not(expr) => Some(1 - inner(expr)?),
        // Both sides are evaluated, so that an error in either is reported.
        ExprKind::And(left, right) => Some(inner(left)? & inner(right)?),
        ExprKind::Or(left, right) => Some(inner(left)? | inner(right)?),
    };
    number.ok_or_else(|| error("a number does not fit in 64 bits"))
}

/// Divides and rounds down, whereas `/` rounds towards zero.
fn floor_division(left: i64, right: i64) -> Option<i64> {
    let quotient = left.checked_div(right)?;
    let is_too_high = left % right != 0 && (left < 0) != (right < 0);
    Some(quotient - i64::from(is_too_high))
}

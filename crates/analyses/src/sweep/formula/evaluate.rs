//! Evaluates a sweep formula for one cell, with checked 64-bit arithmetic.

use std::ops::Range;

use super::tree::{Arithmetic, BoolExpr, Comparison, Extreme, IntExpr, IntExprKind};

#[derive(Debug)]
pub(super) struct EvalError {
    pub what: &'static str,
    pub span: Range<usize>,
}

/// `and` and `or` do not short-circuit, so one operand cannot hide an error in the other.
pub(super) fn boolean(boolean: &BoolExpr, values: &[u16]) -> Result<bool, EvalError> {
    let inner = |expr| self::boolean(expr, values);
    Ok(match boolean {
        BoolExpr::Not(expr) => !inner(expr)?,
        BoolExpr::And(left, right) => inner(left)? & inner(right)?,
        BoolExpr::Or(left, right) => inner(left)? | inner(right)?,
        BoolExpr::Comparison(left, comparison, right) => {
            let (left, right) = (integer(left, values)?, integer(right, values)?);
            match comparison {
                Comparison::Less => left < right,
                Comparison::AtMost => left <= right,
                Comparison::Equal => left == right,
                Comparison::NotEqual => left != right,
                Comparison::AtLeast => left >= right,
                Comparison::Greater => left > right,
            }
        }
    })
}

fn integer(expr: &IntExpr, values: &[u16]) -> Result<i64, EvalError> {
    let inner = |expr| integer(expr, values);
    let number = match &expr.what {
        IntExprKind::Literal(number) => Some(*number),
        IntExprKind::Axis(position, _) => values.get(*position).map(|value| i64::from(*value)),
        IntExprKind::Negative(expr) => inner(expr)?.checked_neg(),
        IntExprKind::Extreme(extreme, operands) => {
            let numbers = operands.iter().map(inner).collect::<Result<Vec<_>, _>>()?;
            match extreme {
                Extreme::Min => numbers.into_iter().min(),
                Extreme::Max => numbers.into_iter().max(),
            }
        }
        IntExprKind::Arithmetic(left, operation, right) => {
            let (left, right) = (inner(left)?, inner(right)?);
            match operation {
                Arithmetic::Plus => left.checked_add(right),
                Arithmetic::Minus => left.checked_sub(right),
                Arithmetic::Times => left.checked_mul(right),
                Arithmetic::Divide if right == 0 => {
                    return Err(eval_error("the formula divides by zero", expr));
                }
                Arithmetic::Divide => floor_division(left, right),
            }
        }
    };
    number.ok_or_else(|| eval_error("a number leaves the range of 64 bits", expr))
}

fn floor_division(left: i64, right: i64) -> Option<i64> {
    let quotient = left.checked_div(right)?;
    let is_too_high = left % right != 0 && (left < 0) != (right < 0);
    Some(quotient - i64::from(is_too_high))
}

fn eval_error(what: &'static str, expr: &IntExpr) -> EvalError {
    EvalError {
        what,
        span: expr.span.clone(),
    }
}

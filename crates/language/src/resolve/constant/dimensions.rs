//! Constant arithmetic on durations, with dimension checking.
//!
//! Where a duration is needed, a literal without a unit is that many steps. A parameter without a unit must be 0.

use std::collections::BTreeSet;

use super::{NotConstant, Parameters, as_number, evaluate, find};
use crate::document::duration;
use crate::document::wording::quoted;
use crate::program::timing::{Nanos, STEP_KEY};
use crate::resolve::declaration::{Constant, Parameter};
use crate::syntax::ast::{BinaryOp, Expr, Span, SpannedExpr};

/// A constant expression and its value.
type Operand<'a> = (&'a SpannedExpr, &'a Constant);

fn named<'p>(name: &str, parameters: &Parameters<'p>) -> Option<&'p Parameter> {
    parameters.iter().copied().find(|it| it.name == name)
}

fn step(span: &Span, parameters: &Parameters<'_>) -> Result<Nanos, NotConstant> {
    let step = named(STEP_KEY, parameters).and_then(|it| it.value.duration());
    step.ok_or_else(|| {
        NotConstant::new(span, "a duration with a unit requires `time.step`")
            .help(duration::NEEDS_STEP)
    })
}

pub(super) fn literal(
    text: &str,
    span: &Span,
    parameters: &Parameters<'_>,
) -> Result<Constant, NotConstant> {
    step(span, parameters)?;
    let nanos = duration::parse(text).map_err(|cause| NotConstant::new(span, cause))?;
    Ok(Constant::of_duration(nanos))
}

/// For an expression of only literals and parameters, whether it mentions a duration. Marks the parameters as used.
pub(in crate::resolve) fn mentions_duration(
    expr: &SpannedExpr,
    parameters: &Parameters<'_>,
    used: &mut BTreeSet<u32>,
) -> Option<bool> {
    let mut of = |part| mentions_duration(part, parameters, used);
    match &expr.node {
        Expr::Number(_) | Expr::Yes | Expr::No => Some(false),
        Expr::Name(text) if duration::has_unit(text) => Some(true),
        Expr::Name(name) => Some(find(name, parameters, used)?.value.duration().is_some()),
        Expr::Minus(inner) | Expr::Not(inner) => of(inner),
        Expr::Binary(left, _, right) => Some(of(right)? | of(left)?),
        Expr::Choose(yes, condition, no) => Some(of(yes)? | of(condition)? | of(no)?),
        _ => None,
    }
}

/// A non-zero parameter without a unit that contributes to the value of a constant expression.
fn unitless<'p>(expr: &SpannedExpr, parameters: &Parameters<'p>) -> Option<&'p Parameter> {
    let of = |part| unitless(part, parameters);
    match &expr.node {
        Expr::Name(name) => named(name, parameters)
            .filter(|it| matches!(it.value, Constant::Number(number) if number != 0)),
        Expr::Minus(inner) => of(inner),
        // The last operand first: factors usually precede the duration that they scale.
        Expr::Binary(left, _, right) => of(right).or_else(|| of(left)),
        Expr::Choose(yes, condition, no) => {
            match evaluate(condition, parameters, &mut BTreeSet::new()) {
                Ok(Constant::YesNo(true)) => of(yes),
                _ => of(no),
            }
        }
        _ => None,
    }
}

/// Converts a constant to a duration, whose range is not yet checked.
pub(in crate::resolve) fn as_duration(
    (expr, value): Operand<'_>,
    parameters: &Parameters<'_>,
) -> Result<Nanos, NotConstant> {
    let Constant::Number(steps) = *value else {
        return value
            .duration()
            .ok_or_else(|| NotConstant::new(&expr.span, "this has to be a duration"));
    };
    if let Some(parameter) = unitless(expr, parameters).filter(|_| steps != 0) {
        let (name, number) = (quoted(&parameter.name), as_number(expr, &parameter.value)?);
        return Err(NotConstant::new(
            &expr.span,
            format!("{name} is used as a duration, but {number} has no unit"),
        )
        .help(format!(
            "the model sets `time.step`: write for example `{number}s` or `{number}ms`"
        ))
        .caused_by(parameter));
    }
    steps
        .checked_mul(step(&expr.span, parameters)?)
        .ok_or_else(|| too_long(&expr.span))
}

fn too_long(span: &Span) -> NotConstant {
    NotConstant::new(span, "this duration is too long")
}

/// Applies an operator to constants of which at least one is a duration.
pub(super) fn binary(
    span: &Span,
    left: Operand<'_>,
    operator: BinaryOp,
    right: Operand<'_>,
    parameters: &Parameters<'_>,
) -> Result<Constant, NotConstant> {
    let time = |operand| as_duration(operand, parameters);
    let factor = |(expr, value)| as_number(expr, value);
    let computed = |nanos: Option<Nanos>| {
        nanos
            .map(Constant::of_duration)
            .ok_or_else(|| too_long(span))
    };
    let compared =
        |holds: fn(&Nanos, &Nanos) -> bool| Ok(Constant::YesNo(holds(&time(left)?, &time(right)?)));
    match operator {
        BinaryOp::Plus => computed(time(left)?.checked_add(time(right)?)),
        BinaryOp::Minus => computed(time(left)?.checked_sub(time(right)?)),
        BinaryOp::Times => match left.1.duration() {
            Some(nanos) => computed(nanos.checked_mul(factor(right)?)),
            None => computed(time(right)?.checked_mul(factor(left)?)),
        },
        BinaryOp::Over => match right.1.duration() {
            Some(nanos) => {
                quotient(span, time(left)?, nanos, &duration::format(nanos)).map(Constant::Number)
            }
            None => {
                let by = factor(right)?;
                quotient(span, time(left)?, by, &by.to_string()).map(Constant::of_duration)
            }
        },
        BinaryOp::Is => compared(Nanos::eq),
        BinaryOp::IsNot => compared(Nanos::ne),
        BinaryOp::Less => compared(Nanos::lt),
        BinaryOp::AtMost => compared(Nanos::le),
        BinaryOp::Greater => compared(Nanos::gt),
        BinaryOp::AtLeast => compared(Nanos::ge),
        BinaryOp::And | BinaryOp::Or => {
            Err(NotConstant::new(span, "both sides have to be yes or no"))
        }
    }
}

fn quotient(span: &Span, nanos: Nanos, by: i64, shown: &str) -> Result<i64, NotConstant> {
    match nanos.checked_rem(by) {
        Some(0) => Ok(nanos / by),
        Some(_) => Err(NotConstant::new(
            span,
            format!("{} / {shown} has a remainder", duration::format(nanos)),
        )
        .help("durations are never rounded: choose one that divides exactly")),
        None => Err(NotConstant::new(span, "this divides by zero")),
    }
}

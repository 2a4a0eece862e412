//! Durations in constant expressions.
//!
//! Where a duration is needed, a literal without a unit is that many steps. A *step* is the duration that the model sets with the key
//! `time.step`. A parameter without a unit must be 0.
//!
//! To *fold* an expression is to compute its value while the model is loaded.

use std::collections::BTreeSet;

use fencepost_document::duration;
use fencepost_document::fraction::Fraction;
use fencepost_document::help::Help;
use fencepost_document::wording::quoted;

use super::{NotConstant, Operand, Parameters, Value, as_amount, evaluate, find, function_call};
use crate::program::timing::{Nanos, STEP_KEY};
use crate::resolve::declaration::{Constant, Parameter};
use crate::settings::amount::Amount;
use crate::syntax::ast::{BinaryOp, Expr, Span, SpannedExpr};

fn named<'p>(name: &str, parameters: &Parameters<'p>) -> Option<&'p Parameter> {
    parameters.iter().copied().find(|it| it.name == name)
}

fn step(span: &Span, parameters: &Parameters<'_>) -> Result<Nanos, NotConstant> {
    let step = named(STEP_KEY, parameters).and_then(|it| it.value.duration());
    step.ok_or_else(|| {
        NotConstant::new(span, "a duration with a unit requires `time.step`")
            .help(duration::needs_step())
    })
}

pub(super) fn literal(
    text: &str,
    span: &Span,
    parameters: &Parameters<'_>,
) -> Result<Value, NotConstant> {
    step(span, parameters)?;
    let nanos = duration::parse(text).map_err(|cause| NotConstant::new(span, cause))?;
    Ok(Value::Amount(Amount::duration(nanos)))
}

/// Whether the expression mentions a duration or a fraction, which have no arithmetic at run time. Returns `None` unless the
/// expression has only literals and parameters. Marks the parameters as used.
pub(in crate::resolve) fn must_be_folded(
    expr: &SpannedExpr,
    parameters: &Parameters<'_>,
    used: &mut BTreeSet<u32>,
) -> Option<bool> {
    let mut of = |part| must_be_folded(part, parameters, used);
    match &expr.node {
        Expr::Number(_) | Expr::Yes | Expr::No => Some(false),
        Expr::Name(text) if text.starts_with(|it: char| it.is_ascii_digit()) => Some(true),
        Expr::Name(name) => {
            let value = &find(name, parameters, used)?.value;
            Some(matches!(value, Constant::Word(_)) && value.amount().is_some())
        }
        Expr::Minus(inner) | Expr::Not(inner) => of(inner),
        Expr::Binary(left, _, right) => Some(of(right)? | of(left)?),
        Expr::Choose(yes, condition, no) => Some(of(yes)? | of(condition)? | of(no)?),
        _ => {
            let (one, other, _) = function_call(expr)?;
            of(one).and(of(other)).map(|_| true)
        }
    }
}

/// A non-zero parameter without a unit that contributes to the value of a constant expression.
fn unitless<'p>(expr: &SpannedExpr, parameters: &Parameters<'p>) -> Option<&'p Parameter> {
    let of = |part| unitless(part, parameters);
    match &expr.node {
        Expr::Name(name) => named(name, parameters)
            .filter(|it| matches!(it.value, Constant::Number(number) if number != 0)),
        Expr::Minus(inner) => of(inner),
        // The last operand is tried first, because factors usually precede the duration that they scale.
        Expr::Binary(left, _, right) => of(right).or_else(|| of(left)),
        Expr::Choose(yes, condition, no) => {
            match evaluate(condition, parameters, &mut BTreeSet::new()) {
                Ok(Value::YesNo(true)) => of(yes),
                _ => of(no),
            }
        }
        _ => function_call(expr).and_then(|(one, other, _)| of(one).or_else(|| of(other))),
    }
}

/// Converts a constant to nanoseconds, which are not yet rounded, and whose range is not yet checked.
pub(in crate::resolve) fn as_duration(
    (expr, value): Operand<'_>,
    parameters: &Parameters<'_>,
) -> Result<Fraction, NotConstant> {
    let steps = match value {
        Value::Amount(Amount::Duration(nanos)) => return Ok(*nanos),
        Value::Amount(Amount::Number(steps)) => *steps,
        _ => return Err(NotConstant::new(&expr.span, "this must be a duration")),
    };
    let lacks_unit = |what: &str, number: Fraction| {
        let title = format!("{what} is used as a duration, but {number} has no unit");
        NotConstant::new(&expr.span, title).help(Help::replace(
            "the model sets `time.step`, so durations need a unit: write for example `{}` or `{}`",
            &[&format!("{number}s"), &format!("{number}ms")],
        ))
    };
    if let Some(parameter) = unitless(expr, parameters).filter(|_| steps != 0.into())
        && let Some(number) = parameter.value.amount()
    {
        return Err(lacks_unit(&quoted(&parameter.name), number.magnitude()).caused_by(parameter));
    }
    if steps.whole().is_none() {
        return Err(lacks_unit("this", steps));
    }
    let nanos = steps.times(step(&expr.span, parameters)?.into());
    nanos.ok_or_else(|| NotConstant::new(&expr.span, "this duration is too long"))
}

/// Converts two operands to the same dimension: two numbers, or two durations if one operand is a duration.
pub(super) fn alike(
    left: Operand<'_>,
    right: Operand<'_>,
    parameters: &Parameters<'_>,
) -> Result<[Amount; 2], NotConstant> {
    let converted = |operand: Operand<'_>| {
        if left.1.is_duration() || right.1.is_duration() {
            as_duration(operand, parameters).map(Amount::Duration)
        } else {
            as_amount(operand.0, operand.1)
        }
    };
    Ok([converted(left)?, converted(right)?])
}

/// The non-zero operands that [`alike`] converts to durations for arithmetic, with those durations. Comparisons are
/// left out: `if work > 1` is how code that also serves tick variants asks for more than a step.
pub(in crate::resolve) fn operands_in_steps(
    expr: &SpannedExpr,
    parameters: &Parameters<'_>,
) -> Vec<(Span, Nanos)> {
    let of = |part: &SpannedExpr| operands_in_steps(part, parameters);
    let value = |part: &SpannedExpr| evaluate(part, parameters, &mut BTreeSet::new()).ok();
    let (left, right, operator) = match (&expr.node, function_call(expr)) {
        (Expr::Minus(inner) | Expr::Not(inner), _) => return of(inner),
        (Expr::Choose(yes, condition, no), _) => {
            let is_met = value(condition) == Some(Value::YesNo(true));
            return [of(condition), of(if is_met { yes } else { no })].concat();
        }
        (Expr::Binary(left, operator, right), _) => (&**left, &**right, Some(operator.node)),
        (_, Some((left, right, _))) => (left, right, None),
        _ => return Vec::new(),
    };
    let converted = |part: &SpannedExpr, other: &SpannedExpr| {
        let number = value(part).filter(|it| !it.is_duration())?;
        value(other).filter(Value::is_duration)?;
        let nanos = as_duration((part, &number), parameters).ok()?.rounded();
        (nanos != 0).then(|| (part.span.clone(), nanos))
    };
    let own = match operator {
        None | Some(BinaryOp::Plus | BinaryOp::Minus) => {
            converted(left, right).or_else(|| converted(right, left))
        }
        Some(BinaryOp::Over) => converted(left, right),
        _ => None,
    };
    [of(left), of(right), Vec::from_iter(own)].concat()
}

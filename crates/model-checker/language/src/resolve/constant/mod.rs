//! Evaluates constant expressions over literals and parameters.
//!
//! A *parameter* is a constant that the model file or the command line sets. An `Amount` is an exact number or duration, and
//! arithmetic on amounts never rounds. Each parameter has a `place`, which identifies its location in the model file. The functions
//! here add the places of the parameters that they read to the set `used`.

pub(super) mod dimensions;

use std::collections::BTreeSet;

use fencepost_document::duration;
use fencepost_document::fraction::Fraction;
use fencepost_document::help::Help;
use fencepost_document::wording::{did_you_mean, quoted};

use super::diagnostics::Diagnostics;
use crate::resolve::declaration::{Constant, Parameter};
use crate::settings::amount::{Amount, NEVER_ROUNDED, not_whole};
use crate::syntax::ast::{BinaryOp, CallTarget, Expr, Span, SpannedExpr};
use crate::syntax::function::Function;
use crate::syntax::hints;

/// The error for an expression that cannot be evaluated as a constant.
#[derive(Debug)]
pub(super) struct NotConstant {
    span: Span,
    title: String,
    help: Option<Help>,
    /// The location key of the parameter at fault.
    parameter: Option<u32>,
}

impl NotConstant {
    pub(super) fn new(span: &Span, title: impl Into<String>) -> NotConstant {
        NotConstant {
            span: span.clone(),
            title: title.into(),
            help: None,
            parameter: None,
        }
    }

    pub(super) fn help(self, help: impl Into<Help>) -> NotConstant {
        NotConstant {
            help: Some(help.into()),
            ..self
        }
    }

    pub(super) fn caused_by(self, parameter: &Parameter) -> NotConstant {
        NotConstant {
            parameter: Some(parameter.place),
            ..self
        }
    }

    pub(super) fn report(self, report: &mut Diagnostics) {
        let error = report
            .error(&self.span, self.title)
            .declared_at(self.parameter);
        if let Some(help) = self.help {
            error.help(help);
        }
    }
}

/// The parameters in scope, innermost first.
pub(super) type Parameters<'p> = Vec<&'p Parameter>;

/// Finds a parameter, and notes that it is used.
pub(super) fn find<'p>(
    name: &str,
    parameters: &Parameters<'p>,
    used: &mut BTreeSet<u32>,
) -> Option<&'p Parameter> {
    let found = parameters
        .iter()
        .find(|parameter| parameter.name == name)
        .copied()?;
    used.insert(found.place);
    Some(found)
}

/// The exact value of a constant expression.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Value {
    Amount(Amount),
    YesNo(bool),
    Word(String),
}

impl Value {
    fn of(constant: &Constant) -> Value {
        match (constant, constant.amount()) {
            (Constant::Number(number), _) => Value::Amount(Amount::number(*number)),
            (Constant::YesNo(value), _) => Value::YesNo(*value),
            (Constant::Word(_), Some(amount)) => Value::Amount(amount),
            (Constant::Word(word), None) => Value::Word(word.clone()),
        }
    }

    pub(super) fn is_duration(&self) -> bool {
        matches!(self, Value::Amount(Amount::Duration(_)))
    }
}

/// The operands and the function of a call such as `min(a, b)`.
pub(super) fn function_call(expr: &SpannedExpr) -> Option<(&SpannedExpr, &SpannedExpr, Function)> {
    let Expr::Call(call) = &expr.node else {
        return None;
    };
    let is_plain = call.service.is_none()
        && call.to == CallTarget::Unsaid
        && call.enough.is_none()
        && call.gather.is_none()
        && call.within.is_none();
    match &call.args[..] {
        [one, other] if is_plain => Some((one, other, Function::named(&call.operation.node)?)),
        _ => None,
    }
}

pub(super) fn evaluate(
    expr: &SpannedExpr,
    parameters: &Parameters<'_>,
    used: &mut BTreeSet<u32>,
) -> Result<Value, NotConstant> {
    let mut of = |part| evaluate(part, parameters, used);
    if let Some((left, right, function)) = function_call(expr) {
        let (one, other) = (of(left)?, of(right)?);
        let [one, other] = dimensions::alike((left, &one), (right, &other), parameters)?;
        let is_first = match function {
            Function::Min => one.magnitude() <= other.magnitude(),
            Function::Max => one.magnitude() > other.magnitude(),
            Function::RoundDown => return rounded_down(one, other, &right.span),
        };
        return Ok(Value::Amount(if is_first { one } else { other }));
    }
    match &expr.node {
        Expr::Number(number) => Ok(Value::Amount(Amount::number(*number))),
        Expr::Yes => Ok(Value::YesNo(true)),
        Expr::No => Ok(Value::YesNo(false)),
        // The syntax tree stores durations such as `30s`, and fractions, as names.
        Expr::Name(text) if duration::has_unit(text) => {
            dimensions::literal(text, &expr.span, parameters)
        }
        Expr::Name(name) => match (Fraction::parse(name), find(name, parameters, used)) {
            (Some(fraction), _) => Ok(Value::Amount(Amount::Number(fraction))),
            (None, Some(parameter)) => Ok(Value::of(&parameter.value)),
            (None, None) => Err(NotConstant {
                help: suggestion(name, parameters),
                ..NotConstant::new(
                    &expr.span,
                    format!(
                        "a constant is needed here, but {} is not a parameter",
                        quoted(name)
                    ),
                )
            }),
        },
        Expr::Minus(inner) => {
            let amount = as_amount(inner, &of(inner)?)?;
            applied(&expr.span, Amount::number(0), "-", amount)
        }
        Expr::Not(inner) => match of(inner)? {
            Value::YesNo(value) => Ok(Value::YesNo(!value)),
            _ => Err(NotConstant::new(&inner.span, "this must be `yes` or `no`")),
        },
        Expr::Choose(yes, condition, no) => match of(condition)? {
            Value::YesNo(true) => of(yes),
            Value::YesNo(false) => of(no),
            _ => Err(NotConstant::new(
                &condition.span,
                "this must be `yes` or `no`",
            )),
        },
        Expr::Binary(left, operator, right) => {
            let (one, other) = (of(left)?, of(right)?);
            let operands = [(&**left, &one), (&**right, &other)];
            binary(&expr.span, operator.node, operands, parameters)
        }
        _ => Err(NotConstant::new(
            &expr.span,
            "a constant is needed here: use a number, a parameter, or an expression made of \
             numbers and parameters",
        )),
    }
}

/// The largest multiple of a unit that is at most a value.
fn rounded_down(value: Amount, unit: Amount, span: &Span) -> Result<Value, NotConstant> {
    if unit.magnitude() <= 0.into() {
        return Err(NotConstant::new(
            span,
            "the unit of `round-down` must be greater than 0",
        ));
    }
    let quotient = value
        .apply("/", unit)
        .map_err(|cause| NotConstant::new(span, cause))?;
    let (numerator, denominator) = quotient.magnitude().terms();
    applied(
        span,
        unit,
        "*",
        Amount::number(numerator.div_euclid(denominator)),
    )
}

/// A hint for an unknown parameter.
fn suggestion(name: &str, parameters: &Parameters<'_>) -> Option<Help> {
    let names = || parameters.iter().map(|one| one.name.as_str());
    hints::minus(name, |part| names().any(|known| known == part))
        .or_else(|| hints::instead_of(name))
        .or_else(|| did_you_mean(name, names()))
}

pub(super) fn number(
    expr: &SpannedExpr,
    parameters: &Parameters<'_>,
    used: &mut BTreeSet<u32>,
) -> Result<i64, NotConstant> {
    as_number(expr, &evaluate(expr, parameters, used)?)
}

pub(super) fn as_number(expr: &SpannedExpr, value: &Value) -> Result<i64, NotConstant> {
    let Amount::Number(number) = as_amount(expr, value)? else {
        return Err(NotConstant::new(
            &expr.span,
            "this is a duration, not a number",
        ));
    };
    number.whole().ok_or_else(|| {
        let is_quotient = matches!(&expr.node, Expr::Binary(_, it, _) if it.node == BinaryOp::Over);
        NotConstant::new(&expr.span, not_whole(number, is_quotient)).help(NEVER_ROUNDED)
    })
}

fn as_amount(expr: &SpannedExpr, value: &Value) -> Result<Amount, NotConstant> {
    match value {
        Value::Amount(amount) => Ok(*amount),
        Value::YesNo(_) | Value::Word(_) => {
            Err(NotConstant::new(&expr.span, "this must be a number"))
        }
    }
}

fn applied(span: &Span, one: Amount, sign: &str, other: Amount) -> Result<Value, NotConstant> {
    let result = one.apply(sign, other).map(Value::Amount);
    result.map_err(|cause| NotConstant::new(span, cause))
}

/// A constant expression and its value.
type Operand<'a> = (&'a SpannedExpr, &'a Value);

fn binary(
    span: &Span,
    operator: BinaryOp,
    [left, right]: [Operand<'_>; 2],
    parameters: &Parameters<'_>,
) -> Result<Value, NotConstant> {
    let alike = || dimensions::alike(left, right, parameters);
    let sum = |sign| alike().and_then(|[one, other]| applied(span, one, sign, other));
    let product = |sign| {
        let (one, other) = (as_amount(left.0, left.1)?, as_amount(right.0, right.1)?);
        applied(span, one, sign, other)
    };
    let compared = |holds: fn(&Fraction, &Fraction) -> bool| {
        alike().map(|[one, other]| Value::YesNo(holds(&one.magnitude(), &other.magnitude())))
    };
    let has_unit = left.1.is_duration() || right.1.is_duration();
    match (operator, left.1, right.1) {
        (BinaryOp::Plus, ..) => sum("+"),
        (BinaryOp::Minus, ..) => sum("-"),
        (BinaryOp::Times, ..) => product("*"),
        // As in a sum, both operands must be durations if the divisor is a duration.
        (BinaryOp::Over, _, by) if by.is_duration() => sum("/"),
        (BinaryOp::Over, ..) => product("/"),
        (BinaryOp::Is, ..) if has_unit => compared(Fraction::eq),
        (BinaryOp::IsNot, ..) if has_unit => compared(Fraction::ne),
        (BinaryOp::Is, one, other) => Ok(Value::YesNo(one == other)),
        (BinaryOp::IsNot, one, other) => Ok(Value::YesNo(one != other)),
        (BinaryOp::Less, ..) => compared(Fraction::lt),
        (BinaryOp::AtMost, ..) => compared(Fraction::le),
        (BinaryOp::Greater, ..) => compared(Fraction::gt),
        (BinaryOp::AtLeast, ..) => compared(Fraction::ge),
        (BinaryOp::And, Value::YesNo(a), Value::YesNo(b)) => Ok(Value::YesNo(*a && *b)),
        (BinaryOp::Or, Value::YesNo(a), Value::YesNo(b)) => Ok(Value::YesNo(*a || *b)),
        (BinaryOp::And | BinaryOp::Or, ..) => Err(NotConstant::new(
            span,
            "both sides of `and` or `or` must be `yes` or `no`",
        )),
    }
}

//! Evaluates constant expressions over literals and parameters.

pub(super) mod dimensions;

use std::collections::BTreeSet;

use super::diagnostics::Diagnostics;
use crate::document::duration;
use crate::document::wording::{did_you_mean, quoted};
use crate::resolve::declaration::{Constant, Parameter};
use crate::syntax::ast::{BinaryOp, Expr, Span, Spanned, SpannedExpr};
use crate::syntax::hints;

#[derive(Debug)]
pub(super) struct NotConstant {
    span: Span,
    title: String,
    help: Option<String>,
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

    pub(super) fn help(self, help: impl Into<String>) -> NotConstant {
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

pub(super) fn evaluate(
    expr: &SpannedExpr,
    parameters: &Parameters<'_>,
    used: &mut BTreeSet<u32>,
) -> Result<Constant, NotConstant> {
    match &expr.node {
        Expr::Number(number) => Ok(Constant::Number(*number)),
        Expr::Yes => Ok(Constant::YesNo(true)),
        Expr::No => Ok(Constant::YesNo(false)),
        Expr::Name(text) if duration::has_unit(text) => {
            dimensions::literal(text, &expr.span, parameters)
        }
        Expr::Name(name) => match find(name, parameters, used) {
            Some(parameter) => Ok(parameter.value.clone()),
            None => Err(NotConstant {
                help: suggestion(name, parameters),
                ..NotConstant::new(
                    &expr.span,
                    format!(
                        "{} is not a parameter: a constant is needed here",
                        quoted(name)
                    ),
                )
            }),
        },
        Expr::Minus(inner) => {
            let value = evaluate(inner, parameters, used)?;
            match value.duration() {
                Some(nanos) => Ok(Constant::of_duration(nanos.saturating_neg())),
                None => Ok(Constant::Number(-as_number(inner, &value)?)),
            }
        }
        Expr::Not(inner) => match evaluate(inner, parameters, used)? {
            Constant::YesNo(value) => Ok(Constant::YesNo(!value)),
            _ => Err(NotConstant::new(&inner.span, "this has to be yes or no")),
        },
        Expr::Choose(yes, condition, no) => match evaluate(condition, parameters, used)? {
            Constant::YesNo(true) => evaluate(yes, parameters, used),
            Constant::YesNo(false) => evaluate(no, parameters, used),
            _ => Err(NotConstant::new(
                &condition.span,
                "this has to be yes or no",
            )),
        },
        Expr::Binary(left, operator, right) => {
            binary(&expr.span, left, operator, right, parameters, used)
        }
        _ => Err(NotConstant::new(
            &expr.span,
            "a constant is needed here: numbers, parameters, or expressions over them",
        )),
    }
}

/// A hint for an unknown parameter.
fn suggestion(name: &str, parameters: &Parameters<'_>) -> Option<String> {
    let names = || parameters.iter().map(|one| one.name.as_str());
    hints::minus(name, |part| names().any(|known| known == part))
        .or_else(|| hints::instead_of(name).map(str::to_string))
        .or_else(|| did_you_mean(name, names()))
}

pub(super) fn number(
    expr: &SpannedExpr,
    parameters: &Parameters<'_>,
    used: &mut BTreeSet<u32>,
) -> Result<i64, NotConstant> {
    as_number(expr, &evaluate(expr, parameters, used)?)
}

pub(super) fn as_number(expr: &SpannedExpr, value: &Constant) -> Result<i64, NotConstant> {
    match value {
        Constant::Number(number) => Ok(*number),
        _ if value.duration().is_some() => Err(NotConstant::new(
            &expr.span,
            "this is a duration, not a number",
        )),
        Constant::YesNo(_) | Constant::Word(_) => {
            Err(NotConstant::new(&expr.span, "this has to be a number"))
        }
    }
}

fn binary(
    span: &Span,
    left: &SpannedExpr,
    operator: &Spanned<BinaryOp>,
    right: &SpannedExpr,
    parameters: &Parameters<'_>,
    used: &mut BTreeSet<u32>,
) -> Result<Constant, NotConstant> {
    let one = evaluate(left, parameters, used)?;
    let other = evaluate(right, parameters, used)?;
    if one.duration().or(other.duration()).is_some() {
        return dimensions::binary(
            span,
            (left, &one),
            operator.node,
            (right, &other),
            parameters,
        );
    }
    if let BinaryOp::Is | BinaryOp::IsNot | BinaryOp::And | BinaryOp::Or = operator.node {
        return match (operator.node, &one, &other) {
            (BinaryOp::Is, _, _) => Ok(Constant::YesNo(one == other)),
            (BinaryOp::IsNot, _, _) => Ok(Constant::YesNo(one != other)),
            (BinaryOp::And, Constant::YesNo(a), Constant::YesNo(b)) => {
                Ok(Constant::YesNo(*a && *b))
            }
            (BinaryOp::Or, Constant::YesNo(a), Constant::YesNo(b)) => Ok(Constant::YesNo(*a || *b)),
            _ => Err(NotConstant::new(span, "both sides have to be yes or no")),
        };
    }
    let one = as_number(left, &one)?;
    let other = as_number(right, &other)?;
    let too_large = || NotConstant::new(span, "this is too large");
    match operator.node {
        BinaryOp::Plus => one
            .checked_add(other)
            .map(Constant::Number)
            .ok_or_else(too_large),
        BinaryOp::Minus => one
            .checked_sub(other)
            .map(Constant::Number)
            .ok_or_else(too_large),
        BinaryOp::Times => one
            .checked_mul(other)
            .map(Constant::Number)
            .ok_or_else(too_large),
        BinaryOp::Over => divided(span, one, other),
        BinaryOp::Less => Ok(Constant::YesNo(one < other)),
        BinaryOp::AtMost => Ok(Constant::YesNo(one <= other)),
        BinaryOp::Greater => Ok(Constant::YesNo(one > other)),
        BinaryOp::AtLeast | BinaryOp::And | BinaryOp::Or | BinaryOp::Is | BinaryOp::IsNot => {
            Ok(Constant::YesNo(one >= other))
        }
    }
}

fn divided(span: &Span, one: i64, other: i64) -> Result<Constant, NotConstant> {
    if other == 0 {
        return Err(NotConstant::new(span, "this divides by zero"));
    }
    if one % other != 0 {
        return Err(NotConstant {
            help: Some(
                "choose parameters that divide exactly: ticks and bounds are whole numbers"
                    .to_string(),
            ),
            ..NotConstant::new(span, format!("{one} / {other} has a remainder"))
        });
    }
    Ok(Constant::Number(one / other))
}

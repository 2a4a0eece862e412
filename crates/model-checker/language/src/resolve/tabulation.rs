//! Lowers arithmetic on one variable, such as `min(delay * 2, 16s)`, to a lookup table.
//!
//! A lowered program cannot multiply. In a *timed* model, which has real durations instead of ticks, a duration is only an index
//! into the model's table of durations. So the expression is evaluated for every value that the variable can have, and becomes a
//! chain of conditionals that selects the result.
//!
//! `Usage::Value` says that a variable may come to hold the result. With `Usage::Operand`, the result only sets a wait, a timer or a
//! lease.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use fencepost_document::duration;
use fencepost_document::wording::quoted;

use super::constant::{self, NotConstant, Parameters, Value, dimensions};
use super::duration_table::RemarkKind;
use super::durations::{Usage, constant_index};
use super::lower::{Lower, Typed};
use super::types::{self, Ty, number};
use crate::program::timing::{MAX_DURATIONS, Nanos};
use crate::program::{Expr, Literal, Type};
use crate::resolve::declaration::{Constant, Parameter};
use crate::settings::amount::Amount;
use crate::syntax::ast::{self, BinaryOp, SpannedExpr};

/// An arithmetic expression over constants and one variable.
struct Function<'a, 'p> {
    expr: &'a SpannedExpr,
    variable: &'a str,
    parameters: Parameters<'p>,
}

impl Function<'_, '_> {
    fn at(&self, value: Constant) -> Result<Value, NotConstant> {
        self.with_variable(value, |parameters| {
            constant::evaluate(self.expr, parameters, &mut BTreeSet::new())
        })
    }

    /// Calls `then` with the parameters, among which the variable has this value.
    fn with_variable<T>(&self, value: Constant, then: impl FnOnce(&Parameters<'_>) -> T) -> T {
        let bound = Parameter {
            name: self.variable.to_string(),
            value,
            one_of: None,
            place: u32::MAX,
            used: true,
        };
        then(&[&[&bound], &self.parameters[..]].concat())
    }
}

impl Lower<'_, '_> {
    /// Lowers an expression to a lookup table. Returns `None` unless the expression is arithmetic that the program cannot do itself.
    pub(super) fn tabulated(&mut self, expr: &SpannedExpr, usage: Usage) -> Option<Typed> {
        let is_function = constant::function_call(expr).is_some();
        let is_sum = match &expr.node {
            ast::Expr::Binary(_, operator, _) => match operator.node {
                BinaryOp::Plus | BinaryOp::Minus if self.is_timed() => true,
                BinaryOp::Times | BinaryOp::Over => false,
                _ => return None,
            },
            _ if is_function => false,
            _ => return None,
        };
        let tabulated = self.table_of(expr, usage, is_sum);
        tabulated.or_else(|| {
            let error = NotConstant::new(
                &expr.span,
                "the arguments of `min`, `max` and `round-down` must be numbers or durations, \
                 and can contain at most one variable",
            );
            let error =
                error.help("to get the smaller of two variables, write `a if a < b else b`");
            is_function.then(|| self.reject_if_reachable(error))
        })
    }

    /// Builds the lookup table if the expression has exactly one variable. `is_sum` says that the expression is an addition or a
    /// subtraction, which needs a table only if its variable or its result is a duration.
    fn table_of(&mut self, expr: &SpannedExpr, usage: Usage, is_sum: bool) -> Option<Typed> {
        let parameters = self.text().parameters.clone();
        let mut variables = BTreeMap::new();
        self.find_variables(expr, &parameters, &mut variables)?;
        let (variable, load) = variables.pop_first().filter(|_| variables.is_empty())?;
        self.lookup(variable)?;
        let input = self.expr(load, None);
        if input.ty == Ty::Unknown {
            return Some(input);
        }
        let function = Function {
            expr,
            variable,
            parameters,
        };
        let example = if input.is_duration() {
            Constant::of_duration(1)
        } else {
            Constant::Number(1)
        };
        function.with_variable(example, |parameters| self.note_steps(expr, parameters));
        let result = match input.ty {
            _ if input.is_duration() => self.table_of_durations(&function, input.expr, usage),
            _ if is_sum
                && !function
                    .at(Constant::Number(1))
                    .is_ok_and(|it| it.is_duration()) =>
            {
                return None;
            }
            Ty::Is(Type::Number {
                low,
                high,
                optional: false,
            }) => self.table_of_numbers(&function, input.expr, low..=high, usage),
            _ if is_sum => return None,
            Ty::Is(Type::Counter(_)) => {
                self.reject_counter_arithmetic(load, false);
                return Some(Typed::unknown());
            }
            ref ty => {
                let title = "this must be a duration, or a number that cannot be `none`";
                let error = NotConstant::new(&load.span, title);
                let number = ty.known().filter(|ty| matches!(ty, Type::Number { .. }));
                Err(match number.and_then(types::how_to_avoid_none) {
                    Some(help) => error.help(help),
                    None => error,
                })
            }
        };
        Some(result.unwrap_or_else(|error| self.reject_if_reachable(error)))
    }

    /// Collects the names that are not constants. `None` if the expression is not just arithmetic.
    fn find_variables<'e>(
        &mut self,
        expr: &'e SpannedExpr,
        parameters: &Parameters<'_>,
        found: &mut BTreeMap<&'e str, &'e SpannedExpr>,
    ) -> Option<()> {
        if dimensions::must_be_folded(expr, parameters, &mut self.env.used).is_some() {
            let value = constant::evaluate(expr, parameters, &mut BTreeSet::new());
            if let Ok(Value::Amount(Amount::Duration(nanos))) = value
                && let Ok(nanos) = duration::checked(nanos.rounded())
            {
                self.note_stated(nanos);
            }
            return Some(());
        }
        let (one, other) = match &expr.node {
            ast::Expr::Name(name) => {
                found.insert(name, expr);
                return Some(());
            }
            ast::Expr::Binary(one, _, other) => (&**one, &**other),
            _ => constant::function_call(expr).map(|it| (it.0, it.1))?,
        };
        self.find_variables(one, parameters, found)?;
        self.find_variables(other, parameters, found)
    }

    /// Builds the table for a variable that holds a duration. The inputs are all durations that any variable may hold. Most of them
    /// never reach this variable, so a result that is out of range is not an error here. That result is `none`, which is an error
    /// when it is used.
    fn table_of_durations(
        &mut self,
        function: &Function<'_, '_>,
        input: Expr,
        usage: Usage,
    ) -> Result<Typed, NotConstant> {
        let (span, Some(table)) = (&function.expr.span, self.env.durations) else {
            return Ok(Typed::unknown());
        };
        let constant = constant_index(&input).map(|it| table.timing.duration(it));
        let mut inputs = constant.map_or_else(|| table.all_storable(), |it| [it].into());
        let mut results = BTreeMap::<Nanos, Nanos>::new();
        while let Some(nanos) = inputs.pop_first().filter(|_| !self.dead) {
            let value = function.at(Constant::of_duration(nanos))?;
            if !value.is_duration() {
                return Err(NotConstant::new(
                    span,
                    "arithmetic on a duration in a variable must give a duration",
                ));
            }
            let exact = dimensions::as_duration((function.expr, &value), &function.parameters)?;
            if constant.is_some() {
                table.note_rounding(exact, self.report.source, span);
                return Ok(self.constant_duration(exact.rounded(), span, usage));
            }
            let Ok(result) = duration::checked(exact.rounded()) else {
                continue;
            };
            if exact.whole().is_none() {
                table.remark(RemarkKind::Rounded(None), self.report.source, span);
            }
            results.insert(nanos, result);
            // The result may be the next input. If there are more results than the table of durations can hold, that is reported
            // with the table.
            let is_new = usage == Usage::Value && !results.contains_key(&result);
            inputs.extend((is_new && results.len() <= MAX_DURATIONS.into()).then_some(result));
        }
        let mut cases = Vec::new();
        for (nanos, result) in results {
            let [when, then] = [nanos, result].map(|it| self.computed_duration(it, span, usage));
            cases.push((when.expr, then.expr));
        }
        let expr = lookup(&input, cases, Expr::Value(Literal::None));
        Ok(Typed::new(expr, types::duration()))
    }

    /// Builds the table for a variable that holds a number from the range `inputs`.
    fn table_of_numbers(
        &mut self,
        function: &Function<'_, '_>,
        input: Expr,
        inputs: RangeInclusive<i32>,
        usage: Usage,
    ) -> Result<Typed, NotConstant> {
        let (span, name) = (&function.expr.span, quoted(function.variable));
        if inputs.clone().count() > MAX_DURATIONS.into() {
            let title = format!(
                "{name} can have more than {MAX_DURATIONS} values, which is too many for this \
                 arithmetic"
            );
            return Err(NotConstant::new(span, title).help(
                "limit the value with `min(…, limit)`, or declare a smaller range under \
                     `state`",
            ));
        }
        let (mut cases, mut ty) = (Vec::new(), None);
        for at in inputs {
            let value = function.at(Constant::Number(at.into()))?;
            let then = if value.is_duration() {
                let exact = dimensions::as_duration((function.expr, &value), &function.parameters)?;
                if let Some(table) = self
                    .env
                    .durations
                    .filter(|_| !self.dead && exact.whole().is_none())
                {
                    table.remark(RemarkKind::Rounded(None), self.report.source, span);
                }
                self.computed_duration(exact.rounded(), span, usage)
            } else {
                let result = constant::as_number(function.expr, &value);
                let result = result.map_err(|it| {
                    it.help(format!(
                        "the expression has this value when {name} is {at}, and Fencepost never \
                         rounds ticks"
                    ))
                })?;
                self.constant_number(result, span)
            };
            ty = match (ty, then.ty) {
                (Some(Type::Number { low, high, .. }), Ty::Is(Type::Number { low: new, .. })) => {
                    Some(number(low.min(new), high.max(new)))
                }
                (_, Ty::Is(ty)) => Some(ty),
                _ => None,
            };
            cases.push((Expr::Value(Literal::Number(at)), then.expr));
        }
        Ok(match (cases.pop(), ty) {
            (Some((_, last)), Some(ty)) => Typed::new(lookup(&input, cases, last), ty),
            _ => Typed::unknown(),
        })
    }
}

/// An expression that gives the result of the first case whose value equals the input. Each case is a value and its result.
pub(super) fn lookup(input: &Expr, cases: Vec<(Expr, Expr)>, otherwise: Expr) -> Expr {
    cases.into_iter().rfold(otherwise, |rest, (when, then)| {
        if then == rest {
            return rest;
        }
        let test = Expr::Is(input.clone().into(), when.into());
        Expr::Choose(test.into(), then.into(), rest.into())
    })
}

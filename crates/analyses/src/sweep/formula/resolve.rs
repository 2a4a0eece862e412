//! Name resolution and type checking of sweep formulas.

use std::sync::Arc;

use fencepost_language::document::wording::{did_you_mean, listed, quoted};
use fencepost_language::document::{SourceText, SpecError};

use super::Axis;
use super::error::error_at;
use super::tree::{BoolExpr, Expr, ExprKind, IntExpr, IntExprKind};

pub(super) fn boolean(
    text: &Arc<SourceText>,
    axes: &[Axis],
    expr: &Expr,
) -> Result<BoolExpr, SpecError> {
    Resolver { text, axes }.boolean(expr)
}

struct Resolver<'a> {
    text: &'a Arc<SourceText>,
    axes: &'a [Axis],
}

impl Resolver<'_> {
    fn boolean(&self, expr: &Expr) -> Result<BoolExpr, SpecError> {
        let boxed = |expr: &Expr| self.boolean(expr).map(Box::new);
        Ok(match &expr.what {
            ExprKind::Comparison(left, comparison, right) => {
                BoolExpr::Comparison(self.integer(left)?, *comparison, self.integer(right)?)
            }
            ExprKind::Not(inner) => BoolExpr::Not(boxed(inner)?),
            ExprKind::And(left, right) => BoolExpr::And(boxed(left)?, boxed(right)?),
            ExprKind::Or(left, right) => BoolExpr::Or(boxed(left)?, boxed(right)?),
            ExprKind::Literal(_)
            | ExprKind::Name(_)
            | ExprKind::Negative(_)
            | ExprKind::Arithmetic(..)
            | ExprKind::Extreme(..) => {
                let title = "expected a condition, found a number";
                let error = error_at(self.text, expr.span.clone(), title, "a number");
                return Err(error.help(["compare it with something, as in `pause > 12`"]));
            }
        })
    }

    fn integer(&self, expr: &Expr) -> Result<IntExpr, SpecError> {
        let boxed = |expr: &Expr| self.integer(expr).map(Box::new);
        let what = match &expr.what {
            ExprKind::Literal(number) => IntExprKind::Literal(*number),
            ExprKind::Name(name) => {
                let position = self.axis(name, expr)?;
                IntExprKind::Axis(position, self.axes[position].key().to_string())
            }
            ExprKind::Negative(inner) => IntExprKind::Negative(boxed(inner)?),
            ExprKind::Arithmetic(left, operation, right) => {
                IntExprKind::Arithmetic(boxed(left)?, *operation, boxed(right)?)
            }
            ExprKind::Extreme(extreme, operands) => {
                let operands = operands.iter().map(|expr| self.integer(expr));
                IntExprKind::Extreme(*extreme, operands.collect::<Result<_, _>>()?)
            }
            ExprKind::Comparison(..) | ExprKind::Not(_) | ExprKind::And(..) | ExprKind::Or(..) => {
                let title = "expected a number, found a condition";
                return Err(error_at(
                    self.text,
                    expr.span.clone(),
                    title,
                    "true or false",
                ));
            }
        };
        Ok(IntExpr {
            span: expr.span.clone(),
            what,
        })
    }

    fn axis(&self, name: &str, expr: &Expr) -> Result<usize, SpecError> {
        let is_whole_name = |axis: &Axis| axis.key() == name || axis.short() == name;
        if let Some(position) = self.axes.iter().position(is_whole_name) {
            return Ok(position);
        }
        let is_last_part = |axis: &&Axis| axis.key().rsplit('.').next() == Some(name);
        let short = || self.axes.iter().map(Axis::short);
        match self.axes.iter().filter(is_last_part).count() {
            1 => Ok(self
                .axes
                .iter()
                .position(|axis| is_last_part(&axis))
                .unwrap_or(0)),
            0 => {
                let title = format!("no axis is called {}", quoted(name));
                let error = error_at(self.text, expr.span.clone(), &title, "unknown name");
                let names = short().chain(self.axes.iter().map(Axis::key));
                Err(error
                    .note(format!("the axes are {}", listed(short(), "and")))
                    .help(did_you_mean(name, names)))
            }
            _ => {
                let title = format!("two axes are called {}", quoted(name));
                let error = error_at(self.text, expr.span.clone(), &title, "which of them?");
                Err(error.help([format!("say {}", listed(short(), "or"))]))
            }
        }
    }
}

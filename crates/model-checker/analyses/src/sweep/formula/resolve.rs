//! Name resolution and type checking of sweep formulas.
//!
//! A *sweep* checks a model over a grid, and each *axis* of the grid is a setting that varies. A *formula*, such as `pause > ttl`,
//! is the user's prediction of the cells that have a violation. Every name in a formula must refer to an axis.

use std::collections::BTreeMap;
use std::sync::Arc;

use fencepost_document::wording::{did_you_mean, listed, quoted};
use fencepost_document::{SourceText, SpecError};

use super::Axis;
use super::error::error_at;
use super::tree::{Expr, ExprKind};

/// For each name in a formula, the position of its axis.
pub(super) type Positions = BTreeMap<String, usize>;

/// Checks that `expr` is a condition on these axes.
pub(super) fn condition(
    text: &Arc<SourceText>,
    axes: &[Axis],
    expr: &Expr,
) -> Result<Positions, SpecError> {
    let mut positions = Positions::new();
    Resolver { text, axes }.boolean(expr, &mut positions)?;
    Ok(positions)
}

struct Resolver<'a> {
    text: &'a Arc<SourceText>,
    axes: &'a [Axis],
}

impl Resolver<'_> {
    fn boolean(&self, expr: &Expr, found: &mut Positions) -> Result<(), SpecError> {
        match &expr.what {
            ExprKind::Comparison(left, _, right) => {
                self.integer(left, found)?;
                self.integer(right, found)
            }
            ExprKind::Not(inner) => self.boolean(inner, found),
            ExprKind::And(left, right) | ExprKind::Or(left, right) => {
                self.boolean(left, found)?;
                self.boolean(right, found)
            }
            _ => {
                let title = "expected a condition, found a number";
                let error = error_at(self.text, expr.span.clone(), title, "a number");
                Err(error.help(["compare it with something, as in `pause > 12`"]))
            }
        }
    }

    fn integer(&self, expr: &Expr, found: &mut Positions) -> Result<(), SpecError> {
        match &expr.what {
            ExprKind::Literal(_) => Ok(()),
            ExprKind::Name(name) => {
                found.insert(name.clone(), self.axis(name, expr)?);
                Ok(())
            }
            ExprKind::Negative(inner) => self.integer(inner, found),
            ExprKind::Arithmetic(left, _, right) => {
                self.integer(left, found)?;
                self.integer(right, found)
            }
            ExprKind::Extreme(_, all) => all.iter().try_for_each(|it| self.integer(it, found)),
            ExprKind::Comparison(..) | ExprKind::Not(_) | ExprKind::And(..) | ExprKind::Or(..) => {
                let title = "expected a number, found a condition";
                Err(error_at(
                    self.text,
                    expr.span.clone(),
                    title,
                    "true or false",
                ))
            }
        }
    }

    /// Returns the position of the axis that has this name as its key or short name, or else as the last part of its dotted key.
    fn axis(&self, name: &str, expr: &Expr) -> Result<usize, SpecError> {
        let is_whole_name = |axis: &Axis| axis.key() == name || axis.short() == name;
        if let Some(position) = self.axes.iter().position(is_whole_name) {
            return Ok(position);
        }
        let is_last_part = |at: &usize| self.axes[*at].key().rsplit('.').next() == Some(name);
        let short = || self.axes.iter().map(Axis::short);
        match Vec::from_iter((0..self.axes.len()).filter(is_last_part))[..] {
            [position] => Ok(position),
            [] => {
                let title = format!("no axis is called {}", quoted(name));
                let error = error_at(self.text, expr.span.clone(), &title, "unknown name");
                let names = short().chain(self.axes.iter().map(Axis::key));
                Err(error
                    .note(format!("the axes are {}", listed(short(), "and")))
                    .help(did_you_mean(name, names)))
            }
            _ => {
                let title = format!("two axes are called {}", quoted(name));
                let error = error_at(
                    self.text,
                    expr.span.clone(),
                    &title,
                    "this name is ambiguous",
                );
                Err(error.help([format!("say {}", listed(short(), "or"))]))
            }
        }
    }
}

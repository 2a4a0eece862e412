//! The syntax tree of a sweep formula.
//!
//! The formula is the condition that the user gives with `sweep --formula` to predict which
//! settings lead to a violation.

use std::cmp::Ordering;
use std::ops::Range;

#[derive(Clone, Debug)]
pub(super) struct Expr {
    pub span: Range<usize>,
    pub what: ExprKind,
}

#[derive(Clone, Debug)]
pub(super) enum ExprKind {
    Literal(i64),
    Name(String),
    Negative(Box<Expr>),
    Arithmetic(Box<Expr>, Arithmetic, Box<Expr>),
    /// A call of `min` or `max`, which has at least one operand.
    Extreme(Extreme, Vec<Expr>),
    Comparison(Box<Expr>, Comparison, Box<Expr>),
    Not(Box<Expr>),
    And(Box<Expr>, Box<Expr>),
    Or(Box<Expr>, Box<Expr>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Arithmetic {
    Plus,
    Minus,
    Times,
    /// Rounds down.
    Divide,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Extreme {
    Min,
    Max,
}

/// Whether a comparison is true for this order of its operands.
pub(super) type Comparison = fn(Ordering) -> bool;

impl Expr {
    pub(super) fn binary(
        first: Expr,
        second: Expr,
        make: impl FnOnce(Box<Expr>, Box<Expr>) -> ExprKind,
    ) -> Expr {
        Expr {
            span: first.span.start..second.span.end,
            what: make(Box::new(first), Box::new(second)),
        }
    }
}

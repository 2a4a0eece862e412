//! Syntax trees of sweep formulas: untyped ([`Expr`]) and type-checked ([`IntExpr`], [`BoolExpr`]).

use std::fmt;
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
    Extreme(Extreme, Vec<Expr>),
    Comparison(Box<Expr>, Comparison, Box<Expr>),
    Not(Box<Expr>),
    And(Box<Expr>, Box<Expr>),
    Or(Box<Expr>, Box<Expr>),
}

#[derive(Clone, Debug)]
pub(super) struct IntExpr {
    pub span: Range<usize>,
    pub what: IntExprKind,
}

#[derive(Clone, Debug)]
pub(super) enum IntExprKind {
    Literal(i64),
    /// The value of the axis at this position.
    Axis(usize, String),
    Negative(Box<IntExpr>),
    Arithmetic(Box<IntExpr>, Arithmetic, Box<IntExpr>),
    /// Has at least one operand.
    Extreme(Extreme, Vec<IntExpr>),
}

#[derive(Clone, Debug)]
pub(super) enum BoolExpr {
    Comparison(IntExpr, Comparison, IntExpr),
    Not(Box<BoolExpr>),
    And(Box<BoolExpr>, Box<BoolExpr>),
    Or(Box<BoolExpr>, Box<BoolExpr>),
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

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Comparison {
    Less,
    AtMost,
    Equal,
    NotEqual,
    AtLeast,
    Greater,
}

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

impl fmt::Display for IntExpr {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.what {
            IntExprKind::Literal(number) => write!(f, "{number}"),
            IntExprKind::Axis(_, name) => write!(f, "\"{name}\""),
            IntExprKind::Negative(inner) => write!(f, "-({inner})"),
            IntExprKind::Arithmetic(left, op, right) => {
                let sign = match op {
                    Arithmetic::Plus => '+',
                    Arithmetic::Minus => '-',
                    Arithmetic::Times => '*',
                    Arithmetic::Divide => '/',
                };
                write!(f, "({left} {sign} {right})")
            }
            IntExprKind::Extreme(extreme, operands) => {
                let name = match extreme {
                    Extreme::Min => "min",
                    Extreme::Max => "max",
                };
                let operands: Vec<_> = operands.iter().map(ToString::to_string).collect();
                write!(f, "{name}({})", operands.join(", "))
            }
        }
    }
}

impl fmt::Display for BoolExpr {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            BoolExpr::Comparison(left, op, right) => {
                let sign = match op {
                    Comparison::Less => "<",
                    Comparison::AtMost => "<=",
                    Comparison::Equal => "=",
                    Comparison::NotEqual => "!=",
                    Comparison::AtLeast => ">=",
                    Comparison::Greater => ">",
                };
                write!(f, "{left} {sign} {right}")
            }
            BoolExpr::Not(inner) => write!(f, "not ({inner})"),
            BoolExpr::And(left, right) => write!(f, "({left}) and ({right})"),
            BoolExpr::Or(left, right) => write!(f, "({left}) or ({right})"),
        }
    }
}

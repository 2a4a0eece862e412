//! Expression constructors with constant folding.
//!
//! Expressions are pure and total, so operands may be dropped. A constant addend is kept on the right and
//! moved across comparisons with constants, which gives the analysis tests of the form `variable == constant`.

use std::sync::Arc;

use super::{BinOp, Expr, Var};

impl BinOp {
    /// The result for two operands.
    #[inline]
    #[must_use]
    pub fn apply(self, a: i32, b: i32) -> i32 {
        match self {
            BinOp::Add => a.wrapping_add(b),
            BinOp::Sub => a.wrapping_sub(b),
            BinOp::Min => a.min(b),
            BinOp::Max => a.max(b),
            BinOp::Eq => (a == b).into(),
            BinOp::Lt => (a < b).into(),
            BinOp::BitOr => a | b,
            BinOp::Bit => a.wrapping_shr(b.cast_unsigned()) & 1,
        }
    }
}

macro_rules! constant_from {
    ($($number:ty),*) => {$(
        impl From<$number> for Expr {
            fn from(number: $number) -> Expr {
                Expr::Const(number.into())
            }
        }
    )*};
}
constant_from!(bool, u8, u16, i16, i32);

impl From<usize> for Expr {
    fn from(count: usize) -> Expr {
        Expr::Const(i32::try_from(count).expect("counts fit in 32 bits"))
    }
}

impl From<Var> for Expr {
    fn from(var: Var) -> Expr {
        Expr::Var(var)
    }
}

impl From<&Expr> for Expr {
    fn from(expr: &Expr) -> Expr {
        expr.clone()
    }
}

impl Var {
    pub fn get(self) -> Expr {
        Expr::Var(self)
    }
}

pub const TRUE: Expr = Expr::Const(1);
pub const FALSE: Expr = Expr::Const(0);
pub const ZERO: Expr = Expr::Const(0);

/// The position that [`Expr::Select`] picks among `count` alternatives.
#[inline]
pub fn selected(index: i32, count: usize) -> usize {
    (index.cast_unsigned() as usize).min(count - 1)
}

impl Expr {
    pub fn constant(&self) -> Option<i32> {
        match self {
            Expr::Const(value) => Some(*value),
            _ => None,
        }
    }

    /// Subtracts the number of nodes from a budget. Returns false as soon as it is used up.
    pub fn fits(&self, budget: &mut usize) -> bool {
        *budget -= 1;
        *budget > 0
            && match self {
                Expr::Const(_) | Expr::Var(_) | Expr::Remaining(_) => true,
                Expr::Not(it) | Expr::Old(it) | Expr::Changed(it) => it.fits(budget),
                Expr::Binary(_, pair) => pair.iter().all(|it| it.fits(budget)),
                Expr::All(all) | Expr::Any(all) => all.iter().all(|it| it.fits(budget)),
                Expr::Select(index, all) => {
                    index.fits(budget) && all.iter().all(|it| it.fits(budget))
                }
            }
    }

    /// Splits `x + constant`.
    fn addend(&self) -> Option<(&Expr, i32)> {
        match self {
            Expr::Binary(BinOp::Add, pair) => Some((&pair[0], pair[1].constant()?)),
            _ => None,
        }
    }

    pub fn binary(&self, op: BinOp, other: impl Into<Expr>) -> Expr {
        use BinOp::{Add, BitOr, Eq, Lt, Sub};
        let other = other.into();
        let folded = match (op, self.constant(), other.constant()) {
            (_, Some(a), Some(b)) => Some(op.apply(a, b).into()),
            (Add | Eq | BitOr, Some(a), _) => Some(other.binary(op, a)),
            (Add | BitOr, _, Some(0)) => Some(self.clone()),
            (Sub, _, Some(b)) => Some(self.plus(-b)),
            (Add, _, Some(b)) => self.addend().map(|(x, a)| x.plus(a + b)),
            (Eq | Lt, _, Some(b)) => self.addend().map(|(x, a)| x.binary(op, b - a)),
            (Lt, Some(a), _) => other.addend().map(|(x, b)| x.gt(a - b)),
            _ => None,
        };
        folded.unwrap_or_else(|| Expr::Binary(op, Arc::new([self.clone(), other])))
    }

    pub fn plus(&self, other: impl Into<Expr>) -> Expr {
        self.binary(BinOp::Add, other)
    }

    pub fn minus(&self, other: impl Into<Expr>) -> Expr {
        self.binary(BinOp::Sub, other)
    }

    pub fn min(&self, other: impl Into<Expr>) -> Expr {
        self.binary(BinOp::Min, other)
    }

    pub fn max(&self, other: impl Into<Expr>) -> Expr {
        self.binary(BinOp::Max, other)
    }

    pub fn is(&self, other: impl Into<Expr>) -> Expr {
        self.binary(BinOp::Eq, other)
    }

    pub fn lt(&self, other: impl Into<Expr>) -> Expr {
        self.binary(BinOp::Lt, other)
    }

    pub fn gt(&self, other: impl Into<Expr>) -> Expr {
        other.into().lt(self)
    }

    pub fn not(&self) -> Expr {
        match self {
            Expr::Const(value) => (*value == 0).into(),
            Expr::Not(inner) => Expr::clone(inner),
            _ => Expr::Not(Arc::new(self.clone())),
        }
    }

    pub fn and(&self, other: impl Into<Expr>) -> Expr {
        all([self.clone(), other.into()])
    }

    pub fn or(&self, other: impl Into<Expr>) -> Expr {
        any([self.clone(), other.into()])
    }

    pub fn if_else(&self, then: impl Into<Expr>, otherwise: impl Into<Expr>) -> Expr {
        self.select([otherwise.into(), then.into()])
    }

    pub fn select(&self, alternatives: impl IntoIterator<Item: Into<Expr>>) -> Expr {
        let mut alternatives: Vec<Expr> = alternatives.into_iter().map(Into::into).collect();
        // An index beyond the end selects the last alternative, so equal alternatives at the end are redundant.
        while matches!(&alternatives[..], [.., a, b] if a == b) {
            alternatives.pop();
        }
        match (self, alternatives.len()) {
            (_, 1) => alternatives.swap_remove(0),
            (Expr::Const(index), count) => alternatives.swap_remove(selected(*index, count)),
            _ => Expr::Select(Arc::new(self.clone()), alternatives.into()),
        }
    }
}

pub fn all(conditions: impl IntoIterator<Item = Expr>) -> Expr {
    connective(&mut conditions.into_iter(), true)
}

pub fn any(conditions: impl IntoIterator<Item = Expr>) -> Expr {
    connective(&mut conditions.into_iter(), false)
}

/// Builds a conjunction if `is_all` is true, and otherwise a disjunction. Folds constants and flattens nested operands.
fn connective(conditions: &mut dyn Iterator<Item = Expr>, is_all: bool) -> Expr {
    let mut operands = Vec::new();
    for condition in conditions {
        match (condition, is_all) {
            (Expr::Const(value), _) if (value != 0) == is_all => {}
            (Expr::Const(_), _) => return (!is_all).into(),
            (Expr::All(inner), true) | (Expr::Any(inner), false) => {
                operands.extend_from_slice(&inner);
            }
            (condition, _) => operands.push(condition),
        }
    }
    match operands.len() {
        0 => is_all.into(),
        1 => operands.swap_remove(0),
        _ if is_all => Expr::All(operands.into()),
        _ => Expr::Any(operands.into()),
    }
}

pub fn sum(terms: impl IntoIterator<Item: Into<Expr>>) -> Expr {
    terms.into_iter().fold(ZERO, |total, term| total.plus(term))
}

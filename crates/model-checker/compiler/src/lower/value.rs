//! Symbolic values, with which the compiler represents a value of the modelling language as a tree of integer expressions.
//!
//! The expressions are evaluated later, during the search. Records and collections (*aggregates*) are broken up into one expression
//! for each number in them, which compilers call scalar replacement of aggregates. Each number carries the interval in which it
//! lies, which makes most range checks unnecessary. In a variable, a value is stored as integers, its *cells*, and its *shape*
//! says how.
//!
//! Values are ordered as in the interpreter: `none` comes first, and aggregates are ordered lexicographically.

use crate::ir::{BinOp, Expr, FALSE, TRUE, all, any, selected};
use crate::layout::{Constant, Scalar, Shape};

#[derive(Clone, Debug)]
pub(super) enum Value {
    None,
    Number(Number),
    /// A record, table, queue or set.
    Aggregate {
        /// False if the value is `none`.
        present: Expr,
        items: Vec<Item>,
        /// Whether the items that exist come first, without gaps. A set of clients has gaps, because it has an item for each client.
        dense: bool,
    },
}

/// A field or member of an aggregate: first the condition that it exists, and then its value if it does.
pub(super) type Item = (Expr, Value);

/// A scalar in `low..=high`. If it is optional, `low - 1` represents `none`.
#[derive(Clone, Debug)]
pub(super) struct Number {
    pub(super) expr: Expr,
    pub(super) low: i32,
    pub(super) high: i32,
    pub(super) optional: bool,
}

impl Number {
    pub(super) fn new(expr: Expr, low: i32, high: i32) -> Number {
        let (low, high) = expr.constant().map_or((low, high), |it| (it, it));
        Number {
            expr,
            low,
            high,
            optional: false,
        }
    }

    fn is_none(&self) -> Expr {
        if self.optional {
            self.expr.is(self.low - 1)
        } else {
            FALSE
        }
    }

    /// Whether it is a number outside `low..=high`.
    pub(super) fn is_outside(&self, low: i32, high: i32) -> Expr {
        if low <= self.low && self.high <= high {
            return FALSE;
        }
        let below = (self.low < low).then(|| self.expr.lt(low));
        let above = (self.high > high).then(|| self.expr.gt(high));
        self.is_none()
            .not()
            .and(any(below.into_iter().chain(above)))
    }
}

impl Value {
    pub(super) fn number(expr: Expr, low: i32, high: i32) -> Value {
        Value::Number(Number::new(expr, low, high))
    }

    pub(super) fn int(value: impl Into<i32>) -> Value {
        let value = value.into();
        Value::number(value.into(), value, value)
    }

    pub(super) fn boolean(condition: Expr) -> Value {
        Value::number(condition, 0, 1)
    }

    pub(super) fn collection(items: Vec<Item>, dense: bool) -> Value {
        Value::Aggregate {
            present: TRUE,
            items,
            dense,
        }
    }

    pub(super) fn record(fields: impl IntoIterator<Item = Value>) -> Value {
        Value::collection(fields.into_iter().map(|it| (TRUE, it)).collect(), true)
    }

    pub(super) fn constant(constant: &Constant) -> Value {
        match constant {
            Constant::None => Value::None,
            Constant::Int(value) => Value::int(*value),
            Constant::Aggregate(items) => Value::record(items.iter().map(Value::constant)),
        }
    }

    /// The value that cells of this shape hold.
    pub(super) fn decode(shape: &Shape, cells: &[Expr]) -> Value {
        let part = |shape: &Shape, offset: u16| Value::decode(shape, &cells[offset.into()..]);
        match shape {
            Shape::Empty => Value::None,
            Shape::Scalar(scalar) | Shape::Grant { holder: scalar, .. } => {
                let Scalar {
                    low,
                    high,
                    optional,
                    ..
                } = *scalar;
                match cells[0].plus(low - i32::from(optional)) {
                    Expr::Const(value) if value < low => Value::None,
                    Expr::Const(value) => Value::int(value),
                    expr => Value::Number(Number {
                        expr,
                        low,
                        high,
                        optional,
                    }),
                }
            }
            Shape::ClientSet { clients, .. } => {
                let items =
                    (0..*clients).map(|it| (cells[0].binary(BinOp::Bit, it), Value::int(it)));
                Value::collection(items.collect(), false)
            }
            // The first cell holds the length, and the members follow it.
            Shape::Queue(member, capacity) | Shape::Set(member, capacity) => {
                let items = (0..*capacity)
                    .map(|it| (cells[0].gt(it), part(member, 1 + it * member.size())));
                Value::collection(items.collect(), true)
            }
            Shape::Record { optional, .. } => {
                let fields = (0..).map_while(|field| shape.field(field));
                let record = Value::record(fields.map(|(offset, field)| part(field, offset)));
                if *optional {
                    record.only_if(&cells[0])
                } else {
                    record
                }
            }
            Shape::Table(count, element) => {
                Value::record((0..*count).map(|it| part(element, it * element.size())))
            }
        }
    }

    /// Replaces every expression that is not a constant, in a fixed order.
    pub(super) fn map(&self, replace: &mut dyn FnMut(&Expr) -> Expr) -> Value {
        let mut leaf = |expr: &Expr| expr.constant().map_or_else(|| replace(expr), Expr::Const);
        match self {
            Value::None => Value::None,
            Value::Number(number) => Value::Number(Number {
                expr: leaf(&number.expr),
                ..*number
            }),
            Value::Aggregate {
                present,
                items,
                dense,
            } => Value::Aggregate {
                present: leaf(present),
                items: items
                    .iter()
                    .map(|(exists, it)| (leaf(exists), it.map(&mut leaf)))
                    .collect(),
                dense: *dense,
            },
        }
    }

    pub(super) fn as_number(&self) -> Option<&Number> {
        match self {
            Value::Number(number) => Some(number),
            _ => None,
        }
    }

    pub(super) fn items(&self) -> &[Item] {
        match self {
            Value::Aggregate { items, .. } => items,
            _ => &[],
        }
    }

    /// The condition that the item at an index exists, and its value. An item past the end does not exist.
    pub(super) fn item(&self, index: usize) -> (&Expr, &Value) {
        self.items()
            .get(index)
            .map_or((&FALSE, &Value::None), |(exists, it)| (exists, it))
    }

    pub(super) fn is_dense(&self) -> bool {
        !matches!(self, Value::Aggregate { dense: false, .. })
    }

    pub(super) fn is_none(&self) -> Expr {
        match self {
            Value::None => TRUE,
            Value::Number(number) => number.is_none(),
            Value::Aggregate { present, .. } => present.not(),
        }
    }

    pub(super) fn is_true(&self) -> Expr {
        match self {
            Value::Number(Number {
                expr,
                low: 0,
                high: 1,
                optional: false,
            }) => expr.clone(),
            _ => self.equals(&Value::int(1)),
        }
    }

    /// The number, or `default` if it is not one.
    pub(super) fn number_or(&self, default: i32) -> Expr {
        match self {
            Value::Number(it) if !it.optional || it.low - 1 == default => it.expr.clone(),
            Value::Number(it) => it.is_none().if_else(default, &it.expr),
            _ => default.into(),
        }
    }

    pub(super) fn equals(&self, other: &Value) -> Expr {
        match (self, other) {
            (Value::Number(a), Value::Number(b)) => {
                let none = a.low.min(b.low) - 1;
                self.number_or(none).is(other.number_or(none))
            }
            (Value::Aggregate { .. }, Value::Aggregate { .. }) => {
                let items = (0..self.items().len().max(other.items().len())).map(|index| {
                    let ((in_a, a), (in_b, b)) = (self.item(index), other.item(index));
                    in_a.is(in_b).and(in_a.and(in_b).not().or(a.equals(b)))
                });
                self.is_none()
                    .is(other.is_none())
                    .and(self.is_none().or(all(items)))
            }
            _ => self.is_none().and(other.is_none()),
        }
    }

    /// Whether this value is less than another value.
    pub(super) fn precedes(&self, other: &Value) -> Expr {
        if let (Value::Number(a), Value::Number(b)) = (self, other) {
            let none = a.low.min(b.low) - 1;
            return self.number_or(none).lt(other.number_or(none));
        }
        // The expression is built from the last item to the first, so that the first item that differs decides.
        let mut less = FALSE;
        for index in (0..self.items().len().max(other.items().len())).rev() {
            let ((in_a, a), (in_b, b)) = (self.item(index), other.item(index));
            let has_more =
                |it: &Value| any(it.items().iter().skip(index + 1).map(|it| it.0.clone()));
            let tied = in_a.is(in_b).and(in_a.not().or(a.equals(b)));
            let decision = in_a.if_else(
                in_b.if_else(a.precedes(b), has_more(other)),
                has_more(self).not(),
            );
            less = tied.if_else(less, decision);
        }
        other.is_none().not().and(self.is_none().or(less))
    }

    /// This value if the condition holds, otherwise `none`.
    pub(super) fn only_if(&self, condition: &Expr) -> Value {
        Value::select(condition, &[&Value::None, self])
    }

    /// The value at an index that is known only at run time, as in [`Expr::Select`]. A condition as the index selects the first
    /// value if it is false, and the second value if it is true.
    pub(super) fn select(index: &Expr, values: &[&Value]) -> Value {
        if let Some(index) = index.constant() {
            return values[selected(index, values.len())].clone();
        }
        let numbers = || values.iter().filter_map(|it| it.as_number());
        if let (Some(low), Some(high)) = (
            numbers().map(|it| it.low).min(),
            numbers().map(|it| it.high).max(),
        ) {
            let expr = index.select(values.iter().map(|it| it.number_or(low - 1)));
            let optional = values
                .iter()
                .any(|it| it.as_number().is_none_or(|it| it.optional));
            return Value::Number(Number {
                expr,
                low,
                high,
                optional,
            });
        }
        let aggregates = values.iter().filter(|it| !matches!(it, Value::None));
        let Some(longest) = aggregates.max_by_key(|it| it.items().len()) else {
            return Value::None;
        };
        // A part that does not exist is never used, so any value can stand in for it.
        let items = longest
            .items()
            .iter()
            .enumerate()
            .map(|(position, filler)| {
                let exists = values.iter().map(|it| match it {
                    Value::None => &filler.0,
                    it => it.item(position).0,
                });
                let parts: Vec<_> = values
                    .iter()
                    .map(|it| &it.items().get(position).unwrap_or(filler).1)
                    .collect();
                (index.select(exists), Value::select(index, &parts))
            });
        Value::Aggregate {
            present: index.select(values.iter().map(|it| it.is_none().not())),
            items: items.collect(),
            dense: values.iter().all(|it| it.is_dense()),
        }
    }
}

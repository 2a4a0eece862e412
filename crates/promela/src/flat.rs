//! Values: numbers, each an expression of Promela without effects.

use super::Unsupported;
use super::shape::{Scalar, Shape, What};
use super::text::{all, any, not};

/// A value: its numbers, each an expression.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Flat {
    pub(super) numbers: Vec<String>,
    pub(super) shape: Shape,
    /// When it is an error of the model to ask for it.
    pub(super) bad: Option<String>,
}

/// Either is bad.
pub(super) fn or(one: Option<String>, other: Option<String>) -> Option<String> {
    match (one, other) {
        (Some(one), Some(other)) if one == other => Some(one),
        (Some(one), Some(other)) => Some(format!("({one} || {other})")),
        (one, other) => one.or(other),
    }
}

/// It is bad, if this is so.
pub(super) fn if_so(is_so: &str, bad: Option<String>) -> Option<String> {
    bad.map(|bad| format!("({is_so} && {bad})"))
}

impl Flat {
    pub(super) fn one(scalar: Scalar, number: impl Into<String>) -> Flat {
        Flat {
            numbers: vec![number.into()],
            shape: Shape::One(scalar),
            bad: None,
        }
    }

    pub(super) fn constant_of(what: What, number: i32) -> Flat {
        Flat::one(Scalar::plain(what, number, number), number.to_string())
    }

    pub(super) fn yes_no(is_so: impl Into<String>) -> Flat {
        Flat::one(Scalar::plain(What::YesNo, 0, 1), is_so)
    }

    pub(super) fn none() -> Flat {
        let scalar = Scalar {
            none: true,
            ..Scalar::plain(What::Number, 0, -1)
        };
        Flat::one(scalar, "none")
    }

    pub(super) fn bad(mut self, bad: Option<String>) -> Flat {
        self.bad = or(self.bad, bad);
        self
    }

    /// Its only number; the client that a lock is promised to.
    pub(super) fn number(&self) -> String {
        self.numbers.first().cloned().unwrap_or_default()
    }

    /// What its only number stands for.
    pub(super) fn scalar(&self) -> Option<Scalar> {
        match &self.shape {
            Shape::One(scalar) | Shape::Grant { to: scalar, .. } => Some(*scalar),
            _ => None,
        }
    }

    /// Its only number, if it is known.
    pub(super) fn constant(&self) -> Option<i32> {
        match self.scalar()? {
            scalar if scalar.low == scalar.high && !scalar.none => Some(scalar.low),
            _ => None,
        }
    }

    /// Whether it is `none` and nothing else.
    pub(super) fn is_none(&self) -> bool {
        self.scalar().is_some_and(|scalar| scalar.high < scalar.low)
    }

    /// Whether it is `yes`.
    pub(super) fn is_yes(&self) -> String {
        match self.scalar() {
            Some(Scalar {
                what: What::YesNo,
                none: false,
                ..
            }) => self.number(),
            _ => format!("({} == 1)", self.number()),
        }
    }

    /// When its number is out of these bounds, `none` included; nothing if it cannot be.
    pub(super) fn leaves(&self, low: i32, high: i32) -> Option<String> {
        let scalar = self.scalar()?;
        let number = self.number();
        let mut ways = Vec::new();
        if scalar.none {
            ways.push(format!("{number} == none"));
        }
        if scalar.low < low {
            ways.push(format!("{number} < {low}"));
        }
        if scalar.high > high {
            ways.push(format!("{number} > {high}"));
        }
        (!ways.is_empty()).then(|| any(&ways))
    }

    /// When it is absent, if it can be.
    pub(super) fn absent(&self) -> Option<String> {
        let scalar = self.scalar()?;
        scalar.none.then(|| format!("({} == none)", self.number()))
    }

    pub(super) fn part(&self, at: usize, shape: &Shape) -> Flat {
        Flat {
            numbers: self.numbers[at..at + shape.size()].to_vec(),
            shape: shape.clone(),
            bad: self.bad.clone(),
        }
    }

    /// One of two values.
    pub(super) fn choose(is_so: &str, one: &Flat, other: &Flat) -> Flat {
        let pairs = one.numbers.iter().zip(&other.numbers);
        let numbers = pairs.map(|(one, other)| match one == other {
            true => one.clone(),
            false => format!("({is_so} -> {one} : {other})"),
        });
        let shape = match (one.scalar(), other.scalar()) {
            (Some(a), Some(b)) => Shape::One(Scalar {
                what: if one.is_none() { b.what } else { a.what },
                low: a.low.min(b.low),
                high: a.high.max(b.high),
                none: a.none || b.none,
            }),
            _ => one.shape.clone(),
        };
        let bad = or(
            if_so(is_so, one.bad.clone()),
            if_so(&not(is_so), other.bad.clone()),
        );
        Flat {
            numbers: numbers.collect(),
            shape,
            bad,
        }
    }

    /// Whether it is the same.
    pub(super) fn is(&self, other: &Flat) -> String {
        if self.numbers.len() != other.numbers.len() {
            return match (&self.shape, &other.shape) {
                // A lock is compared as the client that it is promised to.
                (Shape::Grant { .. }, Shape::One(_)) | (Shape::One(_), Shape::Grant { .. }) => {
                    format!("({} == {})", self.number(), other.number())
                }
                (Shape::Record { none: true, .. }, _) if other.is_none() => {
                    format!("({} == 0)", self.number())
                }
                (_, Shape::Record { none: true, .. }) if self.is_none() => {
                    format!("({} == 0)", other.number())
                }
                (Shape::Record { none: true, .. }, Shape::Record { none: false, .. }) => {
                    let fields = self.fields();
                    format!("({} && {})", self.number(), fields.is(other))
                }
                (Shape::Record { none: false, .. }, Shape::Record { none: true, .. }) => {
                    other.is(self)
                }
                _ => "false".to_owned(),
            };
        }
        let pairs = self.numbers.iter().zip(&other.numbers);
        let each: Vec<String> = pairs
            .map(|(one, other)| format!("{one} == {other}"))
            .collect();
        match each.as_slice() {
            [one] => format!("({one})"),
            each => all(each),
        }
    }

    /// A record that can be absent, without the number that says so.
    fn fields(&self) -> Flat {
        match &self.shape {
            Shape::Record { none: true, fields } => Flat {
                numbers: self.numbers[1..].to_vec(),
                shape: Shape::Record {
                    none: false,
                    fields: fields.clone(),
                },
                bad: self.bad.clone(),
            },
            _ => self.clone(),
        }
    }

    /// Its numbers in another shape, and when it does not fit.
    pub(super) fn fit(&self, shape: &Shape) -> Result<Flat, Unsupported> {
        let fitted = |numbers, bad| Flat {
            numbers,
            shape: shape.clone(),
            bad: or(self.bad.clone(), bad),
        };
        let never = Some("true".to_owned());
        if self.shape == *shape {
            return Ok(self.clone());
        }
        Ok(match (shape, &self.shape) {
            (Shape::Nothing, _) => fitted(Vec::new(), None),
            (Shape::One(scalar), _) if self.scalar().is_some() => {
                let (number, bad) = self.fit_scalar(scalar);
                fitted(vec![number], bad)
            }
            (Shape::Grant { to, longest }, _) if self.scalar().is_some() => {
                let (number, bad) = self.fit_scalar(to);
                let left = (*longest > 0).then(|| "0".to_owned());
                fitted(std::iter::once(number).chain(left).collect(), bad)
            }
            (Shape::Record { none: true, .. }, _) if self.is_none() => fitted(shape.blank(), None),
            (
                Shape::Record { none, fields },
                Shape::Record {
                    none: maybe,
                    fields: own,
                },
            ) => {
                let inner = self.fields();
                let (mut at, mut bad) = (0, None);
                let mut numbers: Vec<String> = match (none, maybe) {
                    (true, true) => vec![self.number()],
                    (true, false) => vec!["1".to_owned()],
                    (false, true) => {
                        bad = Some(not(&self.number()));
                        Vec::new()
                    }
                    (false, false) => Vec::new(),
                };
                for (field, own) in fields.iter().zip(own) {
                    let field = inner.part(at, own).fit(field)?;
                    at += own.size();
                    numbers.extend(field.numbers);
                    // Fields of a record that is absent may be anything.
                    if !maybe {
                        bad = or(bad, field.bad);
                    }
                }
                fitted(numbers, bad)
            }
            (Shape::Table(_, count, element), Shape::Table(_, _, own)) => {
                let (mut numbers, mut bad) = (Vec::new(), None);
                for at in 0..*count {
                    let element = self.part(at * own.size(), own).fit(element)?;
                    numbers.extend(element.numbers);
                    bad = or(bad, element.bad);
                }
                fitted(numbers, bad)
            }
            (
                Shape::Queue(member, most) | Shape::Set(member, most),
                Shape::Queue(own, of) | Shape::Set(own, of),
            ) if member.size() == own.size() => {
                let mut numbers = self.numbers.clone();
                let size = 1 + most * member.size();
                let bad = (of > most).then(|| format!("({} > {most})", self.number()));
                while numbers.len() < size {
                    numbers.extend(member.blank());
                }
                numbers.truncate(size);
                fitted(numbers, bad)
            }
            (shape, _) => fitted(shape.blank(), never),
        })
    }

    fn fit_scalar(&self, to: &Scalar) -> (String, Option<String>) {
        let number = self.number();
        let Some(own) = self.scalar() else {
            return (number, None);
        };
        let mut ways = Vec::new();
        if own.none && !to.none {
            ways.push(format!("{number} == none"));
        }
        // Counters and ids have no bounds but those that raising keeps.
        if matches!(to.what, What::Counter(_) | What::Id) {
            return (number, (!ways.is_empty()).then(|| any(&ways)));
        }
        let is_there = |way: String| match own.none {
            true => format!("({number} != none && {way})"),
            false => way,
        };
        if to.what == What::Instant {
            let too_far = (own.high > to.high).then(|| is_there(format!("{number} > {}", to.high)));
            return (clamped(&number, &own, to), too_far);
        }
        if !self.is_none() && own.low < to.low {
            ways.push(is_there(format!("{number} < {}", to.low)));
        }
        if !self.is_none() && own.high > to.high {
            ways.push(is_there(format!("{number} > {}", to.high)));
        }
        (number, (!ways.is_empty()).then(|| any(&ways)))
    }
}

/// A reading of a clock that is too far away is kept as far as can be.
fn clamped(number: &str, own: &Scalar, to: &Scalar) -> String {
    let mut text = number.to_owned();
    if own.low < to.low {
        text = format!("({number} < {} -> {} : {text})", to.low, to.low);
    }
    if own.high > to.high {
        text = format!("({number} > {} -> {} : {text})", to.high, to.high);
    }
    if own.none && text != number {
        text = format!("({number} == none -> none : {text})");
    }
    text
}

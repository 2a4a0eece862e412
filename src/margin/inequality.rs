//! The condition on durations under which a counterexample is possible.

use std::fmt;

use fencepost_language::document::duration;
use fencepost_language::document::fraction::Fraction;
use fencepost_language::document::wording::counted;
use fencepost_language::program::timing::STEP_KEY;
use fencepost_semantics::property::Property;

pub(super) const PAUSE_KEY: &str = "adversary.pauses.length";

/// What makes a counterexample possible.
#[derive(Debug)]
pub(super) enum Reason {
    Timing(Inequality),
    /// The order of its events alone.
    Order(Property),
}

/// The sum of the terms is at least 0, or above 0 if it is strict.
#[derive(Debug)]
pub(super) struct Inequality {
    pub(super) property: Property,
    pub(super) terms: Vec<Term>,
    pub(super) is_strict: bool,
}

/// A multiple of a duration.
#[derive(Clone, Debug)]
pub(super) struct Term {
    /// `None` for a constant.
    pub(super) key: Option<String>,
    pub(super) coefficient: Fraction,
    /// The parts of the coefficient that come from clocks of different rates, which are written apart.
    pub(super) by_rate: Vec<Fraction>,
    /// The duration in the counterexample.
    pub(super) value: i64,
    /// The model rounds the key down to a multiple of this.
    pub(super) unit: i64,
}

impl Term {
    /// 1 on the left side, and -1 on the right.
    pub(super) fn sign(&self) -> i64 {
        self.coefficient.terms().0.signum()
    }

    fn has_key(&self, key: &str) -> bool {
        self.key.as_deref() == Some(key)
    }

    fn at(&self, value: i64) -> i128 {
        let (numerator, denominator) = self.coefficient.terms();
        i128::from(value) * i128::from(numerator) / i128::from(denominator)
    }

    fn parts(&self) -> impl Iterator<Item = Term> {
        self.by_rate.iter().map(|it| Term {
            coefficient: *it,
            ..self.clone()
        })
    }

    fn in_names(&self) -> String {
        match (self.key.as_deref(), self.coefficient.whole()) {
            (Some(STEP_KEY), Some(count)) => counted(count.abs(), "step"),
            (Some(PAUSE_KEY), _) => self.multiple_of("pause"),
            (Some(key), _) => self.multiple_of(key),
            (None, _) => self.in_values(),
        }
    }

    fn in_values(&self) -> String {
        self.multiple_of(&duration::format(self.value))
    }

    fn multiple_of(&self, operand: &str) -> String {
        let (numerator, denominator) = self.coefficient.terms();
        let inverse = Fraction::from(self.sign()).over(self.coefficient);
        match (
            numerator.abs(),
            denominator,
            inverse.filter(|it| it.ppm().is_some()),
        ) {
            (1, 1, _) => operand.to_owned(),
            (factor, 1, _) => format!("{factor} * {operand}"),
            (1, _, Some(divisor)) | (_, 9.., Some(divisor)) => format!("{operand} / {divisor}"),
            (factor, divisor, _) => format!("{factor} * {operand} / {divisor}"),
        }
    }
}

impl Inequality {
    /// Puts the pause first, the steps last, and the other terms in order of size.
    pub(super) fn new(property: Property, mut terms: Vec<Term>, is_strict: bool) -> Inequality {
        terms.retain(|it| it.sign() != 0);
        terms.sort_by_key(|it| {
            (
                !it.has_key(PAUSE_KEY),
                it.has_key(STEP_KEY),
                -it.at(it.value).abs(),
            )
        });
        Inequality {
            property,
            terms,
            is_strict,
        }
    }

    /// The value of a key at which both sides are equal, once another key has a new value.
    pub(super) fn solve(&self, key: &str, (changed, new): (&str, i64)) -> Option<i64> {
        let (numerator, denominator) = self
            .terms
            .iter()
            .find(|it| it.has_key(key))?
            .coefficient
            .terms();
        let others = self.terms.iter().filter(|it| !it.has_key(key));
        let sum: i128 = others
            .map(|it| it.at(if it.has_key(changed) { new } else { it.value }))
            .sum();
        (-sum * i128::from(denominator) / i128::from(numerator))
            .try_into()
            .ok()
    }

    /// With the counterexample's durations in place of the names.
    pub(super) fn in_values(&self) -> String {
        self.written(Term::in_values)
    }

    fn written(&self, term: fn(&Term) -> String) -> String {
        let [left, right] = [1, -1].map(|sign| {
            let parts = self.terms.iter().flat_map(Term::parts);
            let sum = parts
                .filter(|it| it.sign() == sign)
                .map(|it| term(&it))
                .reduce(|sum, it| format!("{sum} + {it}"));
            sum.unwrap_or_else(|| "0".to_owned())
        });
        format!("{left} {} {right}", if self.is_strict { ">" } else { ">=" })
    }
}

impl fmt::Display for Inequality {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.written(Term::in_names))
    }
}

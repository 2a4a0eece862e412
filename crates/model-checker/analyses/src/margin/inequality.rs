//! The condition on durations under which a counterexample is possible, such as "the pause is longer than the lease".
//!
//! The condition is a linear inequality over the model's durations. `margin` prints it to explain why a value is unsafe.
//!
//! Durations are in nanoseconds. A *key* is the name of the setting for a duration, and a *schedule* is the order of a
//! counterexample's events.

use fencepost_document::collections::OrderBy;
use fencepost_document::fraction::Fraction;
use fencepost_language::program::timing::STEP_KEY;
use fencepost_semantics::property::Property;

pub(super) const MILLISECOND: i64 = 1_000_000;

pub(super) const PAUSE_KEY: &str = "adversary.pauses.length";

/// What makes a counterexample possible.
#[derive(Debug)]
pub(super) enum Reason {
    Timing(Inequality),
    /// The order of the counterexample's events makes it possible, whatever the durations are.
    Order(Property),
}

/// The sum of the terms is at least 0, or above 0 if it is strict.
#[derive(Clone, Debug)]
pub(super) struct Inequality {
    pub(super) property: Property,
    pub(super) terms: Vec<Term>,
    pub(super) is_strict: bool,
}

/// A multiple of a duration.
#[derive(Clone, Debug)]
pub(super) struct Term {
    /// The key that sets the duration, or `None` for a constant.
    pub(super) key: Option<String>,
    /// The coefficient if no clock drifted.
    pub(super) nominal: Fraction,
    /// The parts of the coefficient that come from clocks of different rates.
    pub(super) by_rate: Vec<Fraction>,
    /// The duration in the counterexample.
    pub(super) value: i64,
    /// The model rounds the key down to a multiple of this.
    pub(super) unit: i64,
}

/// How far one duration can move before a schedule becomes impossible. Another schedule may remain.
#[derive(Clone, Debug)]
pub(super) struct Threshold {
    pub(super) key: String,
    /// The value of the key in the counterexample's schedule.
    pub(super) value: i64,
    /// The model rounds the key down to a multiple of this.
    pub(super) unit: i64,
    /// 1 for longer, and -1 for shorter.
    pub(super) direction: i64,
    /// The last value at which the inequality holds.
    pub(super) last: i64,
    pub(super) inequality: Inequality,
}

impl Threshold {
    pub(super) fn moves_like(&self, other: &Threshold) -> bool {
        self.key == other.key && self.direction == other.direction
    }

    /// Returns the first value beyond `last` that is a multiple of the unit, or of a millisecond if that is longer.
    /// The result is never negative.
    pub(super) fn just_beyond(&self) -> i64 {
        let first = self.last + self.direction;
        (first + self.direction * (-self.direction * first).rem_euclid(self.unit.max(MILLISECOND)))
            .max(0)
    }
}

pub(super) fn scaled(value: i64, factor: Fraction) -> i128 {
    let (numerator, denominator) = factor.terms();
    i128::from(value) * i128::from(numerator) / i128::from(denominator)
}

/// Adds up the parts. Returns `None` if the sum overflows.
fn total(parts: &[Fraction]) -> Option<Fraction> {
    parts.iter().copied().try_fold(0.into(), Fraction::plus)
}

impl Term {
    /// Positive on the left side, and negative on the right.
    pub(super) fn coefficient(&self) -> Fraction {
        total(&self.by_rate).expect("`Inequality::new` rejects an overflow")
    }

    /// The term's contribution to the sum of the inequality: its duration times its coefficient.
    pub(super) fn amount(&self) -> i128 {
        scaled(self.value, self.coefficient())
    }

    fn has_key(&self, key: &str) -> bool {
        self.key.as_deref() == Some(key)
    }
}

impl Inequality {
    /// Puts the pause first, the steps last, and the other terms in order of size. `None` if a coefficient overflows.
    pub(super) fn new(
        property: Property,
        mut terms: Vec<Term>,
        is_strict: bool,
    ) -> Option<Inequality> {
        terms
            .iter()
            .try_for_each(|it| total(&it.by_rate).map(drop))?;
        terms.retain(|it| it.coefficient() != 0.into());
        terms.order_by(|it| {
            (
                !it.has_key(PAUSE_KEY),
                it.has_key(STEP_KEY),
                -it.amount().abs(),
            )
        });
        Some(Inequality {
            property,
            terms,
            is_strict,
        })
    }

    pub(super) fn sum(&self) -> i128 {
        self.terms.iter().map(Term::amount).sum()
    }

    pub(super) fn with_value(&self, key: &str, value: i64) -> Inequality {
        let mut changed = self.clone();
        for term in changed.terms.iter_mut().filter(|it| it.has_key(key)) {
            term.value = value - value % term.unit;
        }
        changed
    }

    /// Returns, for each key, the value at which both sides are equal. The keys that must be increased come first.
    pub(super) fn thresholds(&self) -> Vec<Threshold> {
        let solve = |term: &Term| {
            let inverse = Fraction::from(1).over(term.coefficient())?;
            let last = scaled((term.amount() - self.sum()).try_into().ok()?, inverse);
            Some(Threshold {
                key: term.key.clone()?,
                value: term.value,
                unit: term.unit,
                // The first element of `terms()` is the numerator. A duration with a positive coefficient must shrink.
                direction: -inverse.terms().0.signum(),
                last: last.try_into().ok()?,
                inequality: self.clone(),
            })
        };
        let mut all = Vec::from_iter(self.terms.iter().filter_map(solve));
        all.order_by(|it| -it.direction);
        all
    }
}

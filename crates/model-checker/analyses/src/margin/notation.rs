//! Formats the inequality with which `margin` explains a counterexample, such as `pause + allowance > ttl`.
//!
//! An `Inequality` says that a sum of terms is at least 0, or above 0. Each `Term` is a duration of the model times a coefficient.
//! Terms with a positive coefficient are written on the left side, and terms with a negative coefficient on the right side.
//!
//! If clocks drift, the coefficient of a term has one part for each clock rate that measures the duration (`Term::by_rate`).
//! The *nominal* coefficient is the coefficient that the term would have if no clock drifted (`Term::nominal`).
//!
//! The *exact* form writes every part. The *simplified* form writes the nominal coefficients, and gathers the drift and the small
//! terms into one duration, the *allowance*. All durations are in nanoseconds.

use fencepost_document::duration;
use fencepost_document::fraction::Fraction;
use fencepost_document::wording::counted;
use fencepost_language::program::timing::STEP_KEY;
use indexmap::IndexSet;

use super::Plan;
use super::inequality::{Inequality, MILLISECOND, PAUSE_KEY, Term, scaled};

/// A term is small if the largest term is at least this many times as long.
const SMALL: i128 = 20;

/// An inequality as a person would write it.
pub(super) struct Simplified {
    /// The inequality with the names of the durations.
    pub(super) in_names: String,
    /// The inequality with the values that the durations have in the counterexample.
    pub(super) in_values: String,
    /// The name of the allowance and the things that it stands for, or `None` if the allowance is 0.
    pub(super) allowance: Option<(&'static str, Vec<String>)>,
}

impl Inequality {
    /// Writes the exact form, which has a summand for each duration and each clock rate that measures the duration.
    pub(super) fn exact(&self) -> String {
        let parts = self.terms.iter().flat_map(|term| {
            term.by_rate
                .iter()
                .map(|it| (numerator(*it), in_names(term, *it)))
        });
        self.written(&Vec::from_iter(parts))
    }

    /// Writes the simplified form. The settings and the key that `margin` varies keep their own terms, even if they are small.
    pub(super) fn simplified(&self, plan: &Plan) -> Simplified {
        let largest = self
            .terms
            .iter()
            .map(|it| it.amount().abs())
            .max()
            .unwrap_or(0);
        let is_small = |term: &&Term| {
            let key = term.key.as_deref();
            term.amount().abs() * SMALL <= largest
                && !key.is_some_and(|it| plan.is_setting(it) || it == plan.tunable.key)
        };
        let (mut small, mut kept): (Vec<_>, Vec<_>) = self.terms.iter().partition(is_small);
        let has_drift = self.terms.iter().any(|it| it.coefficient() != it.nominal);
        // An allowance that stands for a single term would only hide that term's name.
        if !has_drift && small.len() == 1 {
            kept.append(&mut small);
        }
        let summands = |write: fn(&Term, Fraction) -> String| {
            Vec::from_iter(
                kept.iter()
                    .map(|it| (numerator(it.nominal), write(it, it.nominal))),
            )
        };
        let (mut names, mut values) = (summands(in_names), summands(in_values));
        // The allowance is whatever the written terms leave out of the exact sum.
        let rest = self.sum()
            - kept
                .iter()
                .map(|it| scaled(it.value, it.nominal))
                .sum::<i128>();
        let rest = rounded_up(rest.try_into().unwrap_or(duration::MAX_DURATION));
        let is_taken = plan.file.parameters().iter().any(|it| it == "allowance");
        let name = if is_taken { "overhead" } else { "allowance" };
        names.push((rest, name.to_owned()));
        values.push((rest, duration::format(rest.abs())));
        let parts = small.iter().map(|it| match it.key {
            Some(_) => in_names(it, it.nominal),
            None => "short fixed times".to_owned(),
        });
        let parts: IndexSet<_> = has_drift
            .then(|| "clock drift".to_owned())
            .into_iter()
            .chain(parts)
            .collect();
        Simplified {
            in_names: self.written(&names),
            in_values: self.written(&values),
            allowance: (rest != 0).then(|| (name, Vec::from_iter(parts))),
        }
    }

    /// Joins the summands into an inequality. Each summand is a number and a text, and only the sign of the number matters:
    /// a positive summand goes on the left side, a negative summand on the right side, and a summand of 0 is left out.
    fn written(&self, summands: &[(i64, String)]) -> String {
        let [left, right] = [1, -1].map(|sign| {
            let side = summands.iter().filter(|it| it.0.signum() == sign);
            let sum = side
                .map(|it| it.1.clone())
                .reduce(|sum, it| format!("{sum} + {it}"));
            sum.unwrap_or_else(|| "0".to_owned())
        });
        format!("{left} {} {right}", if self.is_strict { ">" } else { ">=" })
    }
}

/// Returns the numerator of a coefficient, which has the coefficient's sign.
fn numerator(coefficient: Fraction) -> i64 {
    let (numerator, _denominator) = coefficient.terms();
    numerator
}

/// Rounds a duration up to whole milliseconds, unless it is shorter than a millisecond. Rounding up keeps the inequality true.
fn rounded_up(nanos: i64) -> i64 {
    if nanos.abs() < MILLISECOND {
        nanos
    } else {
        nanos + (-nanos).rem_euclid(MILLISECOND)
    }
}

/// Writes `factor` times the term's duration with the duration's name, such as `2 * ttl`. A constant has only its value.
fn in_names(term: &Term, factor: Fraction) -> String {
    match (term.key.as_deref(), factor.whole()) {
        (Some(STEP_KEY), Some(count)) => counted(count.abs(), "step"),
        (Some(PAUSE_KEY), _) => multiple("pause", factor),
        (Some(key), _) => multiple(key, factor),
        (None, _) => in_values(term, factor),
    }
}

/// Writes `factor` times the term's duration with the duration's value.
fn in_values(term: &Term, factor: Fraction) -> String {
    multiple(&duration::format(term.value), factor)
}

/// Writes `factor` times `operand`, without the factor's sign. If the factor's inverse has a short decimal form, the result may be
/// a division by that inverse, such as `ttl / 1.01`.
fn multiple(operand: &str, factor: Fraction) -> String {
    let (numerator, denominator) = factor.terms();
    let inverse = Fraction::from(numerator.signum()).over(factor);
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

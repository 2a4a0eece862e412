//! Writes an inequality: exactly, or with its drift and small terms gathered into one allowance.

use fencepost_document::duration;
use fencepost_document::fraction::Fraction;
use fencepost_document::wording::counted;
use fencepost_language::program::timing::STEP_KEY;
use indexmap::IndexSet;

use super::Plan;
use super::inequality::{Inequality, MILLISECOND, PAUSE_KEY, Term, scaled};

/// A term is small if the largest one is this many times as long.
const SMALL: i128 = 20;

/// An inequality as a person would write it.
pub(super) struct Simplified {
    pub(super) in_names: String,
    pub(super) in_values: String,
    /// The name of the allowance and what it stands for, if there is one.
    pub(super) allowance: Option<(&'static str, Vec<String>)>,
}

impl Inequality {
    /// With a summand for each duration and each clock that measures it.
    pub(super) fn exact(&self) -> String {
        let parts = self.terms.iter().flat_map(|term| {
            term.by_rate
                .iter()
                .map(|it| (it.terms().0, in_names(term, *it)))
        });
        self.written(&Vec::from_iter(parts))
    }

    /// The settings and the margin's key always keep their own terms.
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
        if !has_drift && small.len() == 1 {
            kept.append(&mut small);
        }
        let summands = |write: fn(&Term, Fraction) -> String| {
            Vec::from_iter(
                kept.iter()
                    .map(|it| (it.nominal.terms().0, write(it, it.nominal))),
            )
        };
        let (mut names, mut values) = (summands(in_names), summands(in_values));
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

    /// A summand with a positive number goes left, and one with a negative number right.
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

/// To milliseconds, unless it is shorter. Rounding up keeps the inequality true.
fn rounded_up(nanos: i64) -> i64 {
    if nanos.abs() < MILLISECOND {
        nanos
    } else {
        nanos + (-nanos).rem_euclid(MILLISECOND)
    }
}

fn in_names(term: &Term, factor: Fraction) -> String {
    match (term.key.as_deref(), factor.whole()) {
        (Some(STEP_KEY), Some(count)) => counted(count.abs(), "step"),
        (Some(PAUSE_KEY), _) => multiple("pause", factor),
        (Some(key), _) => multiple(key, factor),
        (None, _) => in_values(term, factor),
    }
}

fn in_values(term: &Term, factor: Fraction) -> String {
    multiple(&duration::format(term.value), factor)
}

/// Without the factor's sign.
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

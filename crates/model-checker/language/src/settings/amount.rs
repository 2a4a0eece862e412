//! Exact arithmetic on numbers and durations, for expressions such as `ttl / 3`. It is used both for a model's code and for its
//! TOML values.
//!
//! The *dimension* of a value says whether it is a plain number or a duration. An operation whose dimensions do not fit, such as
//! adding a number to a duration, is an error.

use std::fmt;

use fencepost_document::duration::{self, Nanos};
use fencepost_document::fraction::Fraction;

/// The value of an arithmetic expression. Intermediate results are exact fractions. Only the final result is rounded, or has to be
/// a whole number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Amount {
    /// A number without a unit.
    Number(Fraction),
    /// A duration, in nanoseconds.
    Duration(Fraction),
}

impl Amount {
    /// A whole number.
    pub fn number(number: i64) -> Amount {
        Amount::Number(number.into())
    }

    /// A whole number of nanoseconds.
    pub fn duration(nanos: Nanos) -> Amount {
        Amount::Duration(nanos.into())
    }

    /// The value without its unit.
    pub fn magnitude(self) -> Fraction {
        let (Amount::Number(value) | Amount::Duration(value)) = self;
        value
    }

    /// Applies `+`, `-`, `*` or `/`.
    ///
    /// # Errors
    /// The cause, as a sentence without a final stop.
    pub fn apply(self, sign: &str, other: Amount) -> Result<Amount, String> {
        use Amount::{Duration, Number};
        let zero = Amount::number(0);
        // `dimension` is the constructor of the result: `Number` or `Duration`.
        let dimension = match (self, sign, other) {
            (Number(_), _, Number(_)) | (Duration(_), "/", Duration(_)) => Number,
            (Duration(_), "+" | "-", Duration(_))
            | (Duration(_), "*" | "/", Number(_))
            | (Number(_), "*", Duration(_)) => Duration,
            // The number 0 does not need a unit, so it can be combined with a duration.
            (_, "+" | "-", _) if self == zero || other == zero => Duration,
            (_, "+" | "-", _) => {
                return Err(format!("in {self} {sign} {other}, one side has no unit"));
            }
            _ => {
                return Err(format!(
                    "{self} {sign} {other} is neither a number nor a duration"
                ));
            }
        };
        let (left, right) = (self.magnitude(), other.magnitude());
        let value = match sign {
            "+" => left.plus(right),
            "-" => left.minus(right),
            "*" => left.times(right),
            _ if right == 0.into() => return Err("this divides by zero".into()),
            _ => left.over(right),
        };
        value.map(dimension).ok_or_else(|| match dimension(left) {
            Number(_) => "this is too large".into(),
            Duration(_) => "this duration is too long".into(),
        })
    }
}

impl fmt::Display for Amount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Amount::Number(number) => number.fmt(f),
            Amount::Duration(nanos) => f.write_str(&duration::format(nanos.rounded())),
        }
    }
}

/// Explains why a result cannot be used as a whole number, in a sentence without a final stop. `is_quotient` says whether to
/// describe the value as a division.
pub fn not_whole(value: Fraction, is_quotient: bool) -> String {
    match value.terms() {
        (dividend, divisor) if is_quotient => format!("{dividend} / {divisor} has a remainder"),
        _ => format!("{value} is not a whole number"),
    }
}

/// The fix for [`not_whole`].
pub const NEVER_ROUNDED: &str =
    "ticks and bounds must be whole numbers, so choose parameters that divide without a remainder";

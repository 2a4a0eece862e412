//! Exact arithmetic on numbers and durations, with dimension checking. Code and TOML values share it.

use std::fmt;

use fencepost_document::duration::{self, Nanos};
use fencepost_document::fraction::Fraction;

/// The value of an arithmetic expression. Only a final result is rounded, or has to be whole.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Amount {
    /// A number without a unit.
    Number(Fraction),
    /// Nanoseconds.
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
        let dimension = match (self, sign, other) {
            (Number(_), _, Number(_)) | (Duration(_), "/", Duration(_)) => Number,
            (Duration(_), "+" | "-", Duration(_))
            | (Duration(_), "*" | "/", Number(_))
            | (Number(_), "*", Duration(_)) => Duration,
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

/// Why a result cannot be used as a whole number, as a sentence without a final stop.
pub fn not_whole(value: Fraction, is_quotient: bool) -> String {
    match value.terms() {
        (dividend, divisor) if is_quotient => format!("{dividend} / {divisor} has a remainder"),
        _ => format!("{value} is not a whole number"),
    }
}

/// The fix for [`not_whole`].
pub const NEVER_ROUNDED: &str =
    "ticks and bounds must be whole numbers, so choose parameters that divide without a remainder";

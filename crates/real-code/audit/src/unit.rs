//! Reads times and durations from text, as nanoseconds. A *plain* number has no unit of its own, and is read in a `Unit`.

use std::str::FromStr;

use jiff::civil::Time;

use crate::stamp;
use crate::time::{DATES, FOREVER, Nanos};
use crate::zone::Zone;

/// The unit of times and durations that are plain numbers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Unit {
    /// `ns`
    Nanoseconds,
    /// `us`
    Microseconds,
    /// `ms`
    #[default]
    Milliseconds,
    /// `s`
    Seconds,
}

impl FromStr for Unit {
    type Err = String;

    fn from_str(text: &str) -> Result<Unit, String> {
        match text {
            "ns" => Ok(Unit::Nanoseconds),
            "us" | "µs" => Ok(Unit::Microseconds),
            "ms" => Ok(Unit::Milliseconds),
            "s" => Ok(Unit::Seconds),
            _ => Err("expected `s`, `ms`, `us` or `ns`".to_owned()),
        }
    }
}

impl Unit {
    /// The plural of its name.
    pub fn name(self) -> &'static str {
        match self {
            Unit::Nanoseconds => "nanoseconds",
            Unit::Microseconds => "microseconds",
            Unit::Milliseconds => "milliseconds",
            Unit::Seconds => "seconds",
        }
    }

    /// The number of decimal places down to a nanosecond.
    fn places(self) -> u32 {
        // The variants are declared from nanoseconds upwards, each a thousand times as long as the previous variant.
        3 * self as u32
    }

    pub(crate) fn nanos(self) -> Nanos {
        10_i64.pow(self.places())
    }

    /// The only unit in which a number is a time since 1970 in the years 2001 to 2096.
    pub(crate) fn since_1970(number: f64) -> Option<Unit> {
        let units = [
            Unit::Seconds,
            Unit::Milliseconds,
            Unit::Microseconds,
            Unit::Nanoseconds,
        ];
        let dates = DATES.start as f64..DATES.end as f64;
        let fits = |unit: &Unit| dates.contains(&(number * unit.nanos() as f64));
        units.into_iter().find(fits)
    }

    /// Reads a number in this unit, a duration with a unit of its own, or `forever`.
    ///
    /// # Errors
    /// If it is none of these, or longer than 292 years.
    pub fn duration(self, text: &str) -> Result<Nanos, String> {
        let text = text.trim();
        if text.eq_ignore_ascii_case("forever") {
            return Ok(FOREVER);
        }
        self.decimal(text).unwrap_or_else(|| {
            // Java writes `PT30S`, and SQL `00:00:30`.
            let iso = || with_unit(&text.strip_prefix("PT")?.to_ascii_lowercase());
            let interval = || {
                let time = Time::strptime("%H:%M:%S%.f", text).ok()?;
                time.duration_since(Time::MIN).as_nanos().try_into().ok()
            };
            let nanos = with_unit(text).or_else(iso).or_else(interval);
            let expected = format!("a number of {}, or a duration such as `1.5s`", self.name());
            nanos.ok_or_else(|| format!("expected {expected}"))
        })
    }

    /// Reads a number in this unit, a time since any origin with a unit of its own, or a calendar time.
    pub(crate) fn time(self, text: &str, zone: Option<Zone>) -> Result<Nanos, String> {
        let text = text.trim();
        if let Some(time) = self.decimal(text).or_else(|| stamp::instant(text, zone)) {
            return time;
        }
        with_unit(text).ok_or_else(|| {
            format!(
                "expected a number of {}, or a time with its zone such as `2025-01-31T12:00:00.250Z`",
                self.name()
            )
        })
    }

    /// Reinterprets a lease that was read in this unit, as if the same number had been read in the unit `other`.
    pub(crate) fn reread_lease(self, ttl: Nanos, other: Unit) -> Nanos {
        let nanos = i128::from(ttl) * i128::from(other.nanos()) / i128::from(self.nanos());
        let finite = nanos.try_into().ok().filter(|_| ttl != FOREVER);
        finite.unwrap_or(FOREVER).max(1)
    }

    pub(crate) fn integer(self, number: i128) -> Result<Nanos, String> {
        self.in_range(number.checked_mul(10_i128.pow(self.places())))
    }

    /// Returns `None` unless the text is a decimal number. Digits below a nanosecond are dropped.
    fn decimal(self, text: &str) -> Option<Result<Nanos, String>> {
        let (sign, size) = text.strip_prefix('-').map_or((1, text), |it| (-1, it));
        let (whole, fraction) = size.split_once('.').unwrap_or((size, ""));
        if whole.is_empty()
            || !(whole.bytes().chain(fraction.bytes())).all(|it| it.is_ascii_digit())
        {
            return None;
        }
        let fraction = fraction.bytes().chain(std::iter::repeat(b'0'));
        let mut digits = whole.bytes().chain(fraction.take(self.places() as usize));
        Some(self.in_range(digits.try_fold(0_i128, |sum, digit| {
            sum.checked_mul(10)?
                .checked_add(sign * i128::from(digit - b'0'))
        })))
    }

    fn in_range(self, nanos: Option<i128>) -> Result<Nanos, String> {
        let nanos = nanos.and_then(|it| Nanos::try_from(it).ok());
        nanos.ok_or_else(|| {
            format!(
                "that is more than 292 years in {}; give the unit of the numbers, as in `--time-unit ns`",
                self.name()
            )
        })
    }
}

fn with_unit(text: &str) -> Option<Nanos> {
    fencepost_document::duration::parse_lenient(text)
        .ok()?
        .as_nanos()
        .try_into()
        .ok()
}

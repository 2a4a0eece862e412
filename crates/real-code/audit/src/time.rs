//! The representation of times and durations in an audit, which is a number of nanoseconds, with functions to convert and format
//! them.

use std::ops::Range;

use jiff::Timestamp;
use jiff::civil::DateTime;
use serde::Serializer;

/// A time or a duration in nanoseconds.
pub type Nanos = i64;

/// The `ttl` of a lock that never expires.
pub const FOREVER: Nanos = Nanos::MAX;

pub(crate) const MILLISECOND: Nanos = 1_000_000;
pub(crate) const MINUTE: Nanos = 60 * SECOND;
pub(crate) const SECOND: Nanos = 1_000_000_000;

/// The years 2001 to 2096. A number without a unit can be a Unix time if some unit puts it in this range.
pub(crate) const DATES: Range<Nanos> = 1_000_000_000 * SECOND..4_000_000_000 * SECOND;

pub(crate) fn now() -> Nanos {
    Timestamp::now().as_second().saturating_mul(SECOND)
}

pub(crate) fn timestamp(nanos: Nanos) -> Timestamp {
    Timestamp::from_nanosecond(nanos.into()).expect("within 292 years of 1970")
}

/// The date and the time of day, for nanoseconds since the start of 1970 in the same zone.
pub(crate) fn civil(nanos: Nanos) -> DateTime {
    jiff::tz::Offset::UTC.to_datetime(timestamp(nanos))
}

/// The inverse of [`civil`].
pub(crate) fn since_1970(time: DateTime) -> Option<Nanos> {
    let time = jiff::tz::Offset::UTC.to_timestamp(time).ok()?;
    time.as_nanosecond().try_into().ok()
}

/// Whether the text is a number without a unit.
pub(crate) fn is_plain_number(text: &str) -> bool {
    text.trim().parse::<f64>().is_ok()
}

/// An exact duration, such as `1.5s` or `20ms`.
pub fn show(nanos: Nanos) -> String {
    if nanos == FOREVER {
        return "forever".to_owned();
    }
    let (sign, size) = (if nanos < 0 { "-" } else { "" }, nanos.unsigned_abs());
    let (unit, digits) = match size {
        ..1_000_000_000 => ("ms", 6),
        _ => ("s", 9),
    };
    let scale = 10_u64.pow(digits);
    let fraction = format!(".{:01$}", size % scale, digits as usize);
    let fraction = fraction.trim_end_matches('0').trim_end_matches('.');
    format!("{sign}{}{fraction}{unit}", size / scale)
}

/// Writes milliseconds as a number if that is exact, and otherwise a string with a unit.
pub(crate) fn serialize<S: Serializer>(nanos: &Nanos, to: S) -> Result<S::Ok, S::Error> {
    match *nanos {
        nanos if nanos % MILLISECOND == 0 => to.serialize_i64(nanos / MILLISECOND),
        // A double keeps 15 decimal digits, so it is exact to the nanosecond only for fewer than a million seconds.
        nanos if (-SECOND * 1_000_000..SECOND * 1_000_000).contains(&nanos) => {
            to.serialize_f64(nanos as f64 / MILLISECOND as f64)
        }
        nanos => to.serialize_str(&show(nanos)),
    }
}

pub(crate) fn serialize_option<S: Serializer>(
    nanos: &Option<Nanos>,
    to: S,
) -> Result<S::Ok, S::Error> {
    match nanos {
        Some(nanos) => serialize(nanos, to),
        None => to.serialize_none(),
    }
}

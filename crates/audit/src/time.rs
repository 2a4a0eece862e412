//! Times and durations.

use serde::Serializer;

/// A time or a duration in nanoseconds.
pub type Nanos = i64;

/// The `ttl` of a lock that never expires.
pub const FOREVER: Nanos = Nanos::MAX;

const MILLISECOND: Nanos = 1_000_000;
const SECOND: Nanos = 1_000_000_000;

/// An exact duration, such as `1.5s` or `20ms`.
pub(crate) fn show(nanos: Nanos) -> String {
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
        // A double keeps 15 decimal digits.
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

//! Parses and formats durations with units.

use std::time::Duration;

use jiff::fmt::friendly::SpanParser;

use crate::fraction::Fraction;
use crate::help::{Cause, Help};
use crate::wording::quoted;

/// A duration or an instant, in nanoseconds.
pub type Nanos = i64;

/// The longest duration: 365 days. Sums of many such durations still fit in [`Nanos`].
pub const MAX_DURATION: Nanos = 365 * 24 * 3600 * 1_000_000_000;

/// The suggested fix for a duration with a unit in a model that measures time in abstract ticks.
#[must_use]
pub fn needs_step() -> Help {
    Help::with_cause(
        Cause::NeedsStep,
        "to use real durations, say how long one step can take at most: add `[time]` with \
         `step = \"10ms\"`",
    )
}

const UNITS: &str = "the units are ns, us, ms, s, m, h and d";

/// Whether the text is meant as a duration: it starts like a number, contains a letter, and is not a fraction such as `100ppm`.
pub fn has_unit(text: &str) -> bool {
    let unsigned = text.trim().trim_start_matches('-');
    unsigned.starts_with(|c: char| c.is_ascii_digit())
        && unsigned.contains(char::is_alphabetic)
        && Fraction::parse(unsigned).is_none()
}

/// Parses `30s`, `30 s`, `0.5m`, `1m30s` or `0`.
///
/// # Errors
/// The cause, as a sentence without a final stop.
pub fn parse(text: &str) -> Result<Nanos, String> {
    let nanos = sum(text.trim())?.as_nanos();
    checked(Nanos::try_from(nanos).unwrap_or(Nanos::MAX))
}

/// Unlike [`parse`], accepts spaces within a number, and more than 365 days.
///
/// # Errors
/// The cause, as a sentence without a final stop.
pub fn parse_lenient(text: &str) -> Result<Duration, String> {
    sum(&text.replace(char::is_whitespace, ""))
}

/// Parses terms such as `1m` and `30s`, and adds them. The crate jiff cannot parse the whole text, because it rounds fractions, and
/// accepts them only in the last term and for units below a day.
fn sum(text: &str) -> Result<Duration, String> {
    let error = |cause: &str| format!("{} {cause}", quoted(text));
    if text.starts_with('-') {
        return Err(format!("a duration cannot be negative: {}", quoted(text)));
    }
    if text == "0" {
        return Ok(Duration::ZERO);
    }
    let (mut rest, mut nanos) = (text, 0_u128);
    loop {
        let (number, after) = rest.split_at(rest.find(|c| !is_numeral(c)).unwrap_or(rest.len()));
        let (unit, after) = after.split_at(after.find(is_numeral).unwrap_or(after.len()));
        let (whole, fraction) = number.split_once('.').unwrap_or((number, "0"));
        if whole.is_empty() || fraction.is_empty() || fraction.contains('.') {
            return Err(error("is not a duration such as `30s` or `1m30s`"));
        }
        if unit.trim().is_empty() {
            return Err(error(&format!("needs a unit: {UNITS}")));
        }
        let length = unit_length(unit.trim())?.as_nanos();
        let times_length = |digits: &str| digits.parse::<u128>().ok()?.checked_mul(length);
        // The nanoseconds that the digits after the decimal point stand for. They must come to a whole number.
        let part = (times_length(fraction).zip(scale_of(fraction)))
            .and_then(|(scaled, scale)| scaled.is_multiple_of(scale).then(|| scaled / scale))
            .ok_or_else(|| error("has too many digits: use a whole number of a smaller unit"))?;
        nanos = (times_length(whole).and_then(|term| term.checked_add(nanos + part)))
            .filter(|total| *total <= Duration::MAX.as_nanos())
            .ok_or_else(too_long)?;
        rest = after;
        if rest.is_empty() {
            return Ok(Duration::from_nanos_u128(nanos));
        }
    }
}

fn is_numeral(c: char) -> bool {
    c.is_ascii_digit() || c == '.'
}

/// The denominator of the digits after a decimal point.
fn scale_of(fraction: &str) -> Option<u128> {
    10_u128.checked_pow(fraction.len().try_into().ok()?)
}

/// The length of one unit. A month has 30.44 days, and a year has 365.25 days.
fn unit_length(unit: &str) -> Result<Duration, String> {
    let span = (SpanParser::new().parse_span(format!("1{unit}")).ok())
        .filter(|_| unit.chars().all(char::is_alphabetic))
        .ok_or_else(|| format!("unknown unit {}: {UNITS}", quoted(unit)))?;
    Ok(if span.get_years() == 1 {
        Duration::from_secs(31_557_600)
    } else if span.get_months() == 1 {
        Duration::from_secs(2_630_016)
    } else {
        let length = span.to_duration(jiff::SpanRelativeTo::days_are_24_hours());
        length.expect("at most a week").unsigned_abs()
    })
}

fn too_long() -> String {
    "the duration is too long: the limit is 365 days".to_string()
}

/// Checks the range of a computed duration.
///
/// # Errors
/// If it is negative or above [`MAX_DURATION`].
pub fn checked(nanos: Nanos) -> Result<Nanos, String> {
    match nanos {
        ..0 => Err(format!("a duration cannot be negative: {}", format(nanos))),
        0..=MAX_DURATION => Ok(nanos),
        _ => Err(too_long()),
    }
}

/// Formats a duration exactly: `30.001 s`, `50 ms`, `2 h`.
pub fn format(nanos: Nanos) -> String {
    const HOUR: u64 = 3_600_000_000_000;
    let (sign, size) = (if nanos < 0 { "-" } else { "" }, nanos.unsigned_abs());
    let (scale, unit) = match size {
        HOUR.. if size % HOUR == 0 => (HOUR, "h"),
        0 | 1_000_000_000.. => (1_000_000_000, "s"),
        1_000_000.. => (1_000_000, "ms"),
        1_000.. => (1_000, "us"),
        _ => (1, "ns"),
    };
    let digits = scale.ilog10() as usize;
    let fraction = format!(".{:0digits$}", size % scale);
    let fraction = fraction.trim_end_matches(['0', '.']);
    format!("{sign}{}{fraction} {unit}", size / scale)
}

/// Formats a duration as a literal of code or of a command line: `30.001s`.
pub fn literal(nanos: Nanos) -> String {
    format(nanos).replace(' ', "")
}

/// The length in bytes of the literal at the start of the text, such as `1m30s` in `1m30s..2m`. It has no spaces.
pub fn literal_len(text: &str) -> usize {
    let belongs = |at: usize, c: char| match c {
        '.' => text[at + 1..].starts_with(|c: char| c.is_ascii_digit()),
        _ => c.is_alphanumeric(),
    };
    let end = text.char_indices().find(|(at, c)| !belongs(*at, *c));
    end.map_or(text.len(), |(at, _)| at)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_spellings_of_a_duration_parse_to_the_same_value() {
        for text in ["30 s", "30s", "0.5m", "30000ms", "29s 1000ms"] {
            assert_eq!(parse(text), Ok(30_000_000_000), "{text}");
        }
        assert_eq!(parse("1m30s"), parse("90s"));
    }

    #[test]
    fn each_term_has_any_unit_and_an_exact_fraction() {
        for (text, same) in [
            ("0", "0s"),
            ("0.5d", "12h"),
            ("1.5w", "10d 12 hours"),
            ("1month", "30.44d"),
            ("0.5y", "182.625 days"),
            ("30s1.5m", "2min"),
            ("1.001µs", "1001ns"),
            ("1.000000000000s", "1 sec"),
        ] {
            assert_eq!(parse(text).expect(text), parse(same).expect(same));
        }
    }

    #[test]
    fn lenient_parsing_reports_an_overflow() {
        assert_eq!(parse_lenient("1 000d").unwrap().as_secs(), 86_400_000);
        assert!(parse_lenient("18446744073709551615s1000ms").is_err());
    }

    #[test]
    fn formatting_is_exact() {
        for text in [
            "0 s", "7 ns", "1.5 us", "50 ms", "30.001 s", "100 s", "3601 s", "8760 h",
        ] {
            assert_eq!(parse(text).map(format).as_deref(), Ok(text));
        }
    }

    #[test]
    fn errors_name_the_cause() {
        for (text, cause) in [
            ("-1s", "negative"),
            ("366d", "too long"),
            ("99999999999999999999999s", "too long"),
            ("18446744073709551615s1000ms", "too long"),
            ("3 parsecs", "unknown unit `parsecs`"),
            ("1M", "unknown unit `M`"),
            ("1m30", "needs a unit"),
            ("1 0s", "needs a unit"),
            ("0.0000000001s", "too many digits"),
            ("1.0001us", "too many digits"),
            ("1s ago", "unknown unit `s ago`"),
            ("1.5.2s", "not a duration"),
            ("", "not a duration"),
        ] {
            let error = parse(text).expect_err(text);
            assert!(error.contains(cause), "{text}: {error}");
        }
    }
}

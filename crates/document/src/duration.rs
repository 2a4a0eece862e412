//! Parses and formats durations with units.

use crate::fraction::Fraction;
use crate::wording::quoted;

/// A duration or an instant, in nanoseconds.
pub type Nanos = i64;

/// The longest duration: 365 days. Sums of many such durations still fit in [`Nanos`].
pub const MAX_DURATION: Nanos = 365 * 24 * 3600 * 1_000_000_000;

/// The fix for a unit in a model that counts ticks.
pub const NEEDS_STEP: &str =
    "set the longest time that a step takes: `[time]` with `step = \"10ms\"`";

const UNITS: &str = "the units are ns, us, ms, s, m, h and d";

/// Whether the text is meant as a duration: it starts like a number, contains a letter, and is no fraction.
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
    let text = text.trim();
    if text.starts_with('-') {
        return Err(format!("a duration cannot be negative: {}", quoted(text)));
    }
    // Term by term, because humantime can panic on a sum near 2^64 seconds.
    let (mut rest, mut sum) = (text, 0);
    loop {
        let unit = rest.trim_start_matches(is_numeral);
        let after = unit.trim_start_matches(|c| !is_numeral(c));
        // humantime reads this as months.
        if unit[..unit.len() - after.len()].trim() == "M" {
            return Err(format!("unknown unit `M`: {UNITS}"));
        }
        let term = humantime::parse_duration(&rest[..rest.len() - after.len()]);
        sum += term.map_err(|error| cause(text, &error))?.as_nanos();
        rest = after;
        if rest.is_empty() {
            return checked(Nanos::try_from(sum).unwrap_or(Nanos::MAX));
        }
    }
}

/// Unlike [`parse`], accepts all that `humantime` does: months, spaces within a number, and more than 365 days.
///
/// # Errors
/// If the text is no duration, or too long for the type.
pub fn parse_lenient(text: &str) -> Result<std::time::Duration, humantime::DurationError> {
    // humantime panics on a sum of exactly 2^64 seconds.
    std::panic::catch_unwind(|| humantime::parse_duration(text))
        .unwrap_or(Err(humantime::DurationError::NumberOverflow))
}

fn is_numeral(c: char) -> bool {
    c.is_ascii_digit() || c == '.'
}

fn cause(text: &str, error: &humantime::DurationError) -> String {
    use humantime::DurationError::{NumberOverflow, UnknownUnit};
    let shown = quoted(text);
    match error {
        UnknownUnit { unit, .. } if unit.is_empty() => format!("{shown} needs a unit: {UNITS}"),
        UnknownUnit { unit, .. } => format!("unknown unit {}: {UNITS}", quoted(unit)),
        NumberOverflow if text.contains('.') => {
            format!("{shown} has too many digits: use a whole number of a smaller unit")
        }
        NumberOverflow => too_long(),
        _ => format!("{shown} is not a duration such as `30s` or `1m30s`"),
    }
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
            ("", "not a duration"),
        ] {
            let error = parse(text).expect_err(text);
            assert!(error.contains(cause), "{text}: {error}");
        }
    }
}

//! Wraps text without separating a number from its unit.
//!
//! The spaces at which a line must not break are first replaced with no-break spaces, and are changed back after the text has been
//! wrapped.

use textwrap::Options;

/// The no-break space. A line is not broken at this character, and it is printed as an ordinary space.
pub const NBSP: char = '\u{a0}';

const UNITS: [&str; 5] = ["ns", "us", "ms", "s", "h"];

/// The text with a no-break space inside each time, such as `30 ms`.
pub fn join_units(text: &str) -> String {
    let is_inside_time = |at: usize| {
        let word = text[at + 1..].split(|c: char| !c.is_alphanumeric()).next();
        text[..at].ends_with(|c: char| c.is_ascii_digit())
            && word.is_some_and(|it| UNITS.contains(&it))
    };
    let joined = |(at, c)| {
        if c == ' ' && is_inside_time(at) {
            NBSP
        } else {
            c
        }
    };
    text.char_indices().map(joined).collect()
}

/// As [`textwrap::fill`], but a time, a quoted option, the bounds of an interval and the sides of `=` stay together.
#[must_use]
pub fn fill(text: &str, options: Options<'_>) -> String {
    let text = join_units(text).replace(" = ", &format!("{NBSP}={NBSP}"));
    // The longest option that fits on a line of its own, with its two backticks and a full stop. A longer option may be broken.
    let room = options
        .width
        .saturating_sub(options.subsequent_indent.len() + "``.".len());
    let parts = text.split('`').map(|it| {
        if it.starts_with("--") && it.len() <= room && text.contains(&format!("`{it}`")) {
            it.replace(' ', &NBSP.to_string())
        } else {
            it.to_owned()
        }
    });
    let text = Vec::from_iter(parts).join("`");
    // Whether the word is the first half of an interval, such as `[10,` in `[10, 20)`.
    let starts_interval = |word: &str| {
        let bound = word.strip_circumfix('[', ',');
        bound.is_some_and(|it| it.starts_with(|c: char| c.is_ascii_digit()))
    };
    let words = text
        .split_inclusive(' ')
        .map(|it| match it.strip_suffix(' ') {
            Some(word) if starts_interval(word) => format!("{word}{NBSP}"),
            _ => it.to_string(),
        });
    textwrap::fill(&words.collect::<String>(), options).replace(NBSP, " ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_stays_on_one_line() {
        for width in 11..40 {
            let text = fill(
                "at 30.001 s, A waits 50 ms for [10, 20)",
                Options::new(width),
            );
            assert!(
                text.contains("30.001 s") && text.contains("50 ms") && text.contains("[10, 20)"),
                "{text}"
            );
        }
        assert_eq!(fill("2 servers", Options::new(8)), "2\nservers");
    }
}

//! Decides whether a word after a time of day belongs to the timestamp, or is the start of a longer name in the log line.
//!
//! For example, `MSK` is a time zone in `10:00:00 MSK`, but is a part of a thread's name in `10:00:00 [MSK-1]`.

use super::abbreviation::Abbreviation;
use crate::zone::SIGNS;

/// The names of log levels.
const LEVELS: [&str; 10] = [
    "trace", "debug", "info", "notice", "warn", "warning", "error", "severe", "critical", "fatal",
];

fn first_letters(text: &str) -> &str {
    text.split(|letter: char| !letter.is_alphabetic())
        .next()
        .unwrap_or_default()
}

pub(crate) fn starts_with_level(text: &str) -> bool {
    let word = first_letters(text);
    LEVELS.iter().any(|level| level.eq_ignore_ascii_case(word))
}

/// Whether `word` is a whole word beside the time, so that it may be a time zone, AM or PM. `gap` is the text between the time and
/// the word, and `after` is the text that follows the word.
pub(super) fn stands_alone(gap: &str, word: &str, after: &str) -> bool {
    if let Some(number) = word.strip_prefix(SIGNS) {
        // A signed number is an offset from UTC, unless it looks like a process id between dashes, as in `-18123-INFO`.
        let is_process_id = word.starts_with('-')
            && !number.starts_with('0')
            && number.bytes().all(|byte| byte.is_ascii_digit())
            && (number.len() > 4 || after.starts_with('-'));
        return !is_process_id;
    }
    if gap.is_empty() {
        return true;
    }
    // Whether the text after the word is an offset from UTC, as in `UTC-5` or `MSK+3`.
    let is_offset = |text: &str| {
        let is_signed = text.starts_with(SIGNS) && !text.contains(char::is_alphabetic);
        // A dash needs more evidence than a plus sign, because `[MSK-1]` is the name of a thread.
        is_signed
            && (!text.starts_with('-')
                || text.starts_with("-0") && text.len() > 4
                || text.contains(':')
                || matches!(word, "UTC" | "GMT"))
    };
    // In brackets, the word must be alone or be followed only by an offset.
    if gap.trim_end().ends_with(['(', '[']) {
        let rest = after
            .split([')', ']'])
            .next()
            .unwrap_or_default()
            .trim_matches([' ', ',']);
        return rest.is_empty() || is_offset(rest);
    }
    // Otherwise the character after the word (`joint`) shows whether the word goes on, as in `key=value` or `user@host`.
    let mut letters = after.chars();
    let (joint, rest) = (letters.next(), letters.as_str());
    match joint {
        _ if gap.contains(']') => false,
        Some('=' | '@' | '#') => false,
        // Some layouts put a dash between all their fields.
        Some('-' | '.' | '/') if rest.starts_with(char::is_alphabetic) => {
            starts_with_level(rest)
                || joint == Some('/') && Abbreviation::named(first_letters(rest)).is_some()
        }
        Some('-') => {
            word.ends_with(char::is_uppercase)
                || is_offset(after.split(' ').next().unwrap_or_default())
        }
        Some('[') => word.ends_with(char::is_uppercase),
        _ => true,
    }
}

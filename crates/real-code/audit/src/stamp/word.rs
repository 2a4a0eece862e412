//! Tells a word of a timestamp from the start of a longer name, in free text.

use super::abbreviation::Abbreviation;
use crate::zone::SIGNS;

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

/// Whether a word is whole and beside the time, so that it may be a zone, AM or PM. `gap` is the
/// text between them.
pub(super) fn stands_alone(gap: &str, word: &str, after: &str) -> bool {
    if let Some(number) = word.strip_prefix(SIGNS) {
        // As in `-18123-INFO`.
        let is_process_id = word.starts_with('-')
            && !number.starts_with('0')
            && number.bytes().all(|byte| byte.is_ascii_digit())
            && (number.len() > 4 || after.starts_with('-'));
        return !is_process_id;
    }
    if gap.is_empty() {
        return true;
    }
    let is_offset = |text: &str| {
        let is_signed = text.starts_with(SIGNS) && !text.contains(char::is_alphabetic);
        // `[MSK-1]` is a thread.
        is_signed
            && (!text.starts_with('-')
                || text.starts_with("-0") && text.len() > 4
                || text.contains(':')
                || matches!(word, "UTC" | "GMT"))
    };
    if gap.trim_end().ends_with(['(', '[']) {
        let rest = after
            .split([')', ']'])
            .next()
            .unwrap_or_default()
            .trim_matches([' ', ',']);
        return rest.is_empty() || is_offset(rest);
    }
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

//! Shortens the bytes of a message so that they fit on one line of a *timeline*, which is the list of a run's steps in a report.
//!
//! A message's *pattern* is its text without the numbers and identifiers that differ between repetitions of the same request.

use std::hash::{DefaultHasher, Hasher};

use fencepost_document::wording::truncated;

const LONGEST_WORD: usize = 36;
const LONGEST_KEY: usize = 60;
const MOST_WORDS: usize = 10;
/// The most bytes that are kept of an SQL statement. A longer statement is mostly data, which every run would have to store.
pub(super) const LONGEST_SQL: usize = 64 << 10;

/// Printable ASCII on one line. A long word is cut, and ends with an ellipsis.
pub(crate) fn word(bytes: &[u8]) -> String {
    excerpt(bytes, LONGEST_WORD)
}

/// Works like [`word`], but adds a checksum to a key that is cut, so that two such keys still differ.
pub(crate) fn key(bytes: &[u8]) -> String {
    let text = excerpt(bytes, LONGEST_KEY);
    if text.contains('…') {
        text + &checksum(bytes)
    } else {
        text
    }
}

/// A checksum that stands for the bytes that an ellipsis hides. It has only digits, so patterns leave it out.
pub(super) fn checksum(bytes: &[u8]) -> String {
    let mut hasher = DefaultHasher::new();
    hasher.write(bytes);
    format!("{:06}", hasher.finish() % 1_000_000)
}

/// Works like [`word`], but cuts the text at `longest`. A hexadecimal hash that is too long is cut to 8 characters, and text with
/// several words is put in quotes.
pub(crate) fn excerpt(bytes: &[u8], longest: usize) -> String {
    let parts: Vec<_> = bytes
        .split(u8::is_ascii_whitespace)
        .filter(|it| !it.is_empty())
        .collect();
    let mut joined = parts.join(&b' ');
    joined.truncate(longest + 1);
    let mut text = joined.escape_ascii().to_string().replace("\\'", "'");
    if text.len() > longest {
        let is_hash = bytes.iter().all(u8::is_ascii_hexdigit);
        text = truncated(&text, if is_hash { 8 } else { longest });
    }
    if parts.len() == 1 {
        text
    } else {
        format!("\"{text}\"")
    }
}

/// Cuts a request for a short report. The bugs of an SQL statement are in its condition, so `longest` counts from its last `WHERE`.
pub(crate) fn shortened_request(text: &str, longest: usize) -> String {
    let condition = text.to_ascii_lowercase().rfind(" where ");
    truncated(text, condition.unwrap_or(0) + longest)
}

/// Joins the first `MOST_WORDS` items, and adds an ellipsis if there are more.
pub(crate) fn list(mut items: impl Iterator<Item = String>, separator: &str) -> String {
    let mut shown: Vec<_> = items.by_ref().take(MOST_WORDS).collect();
    shown.extend(items.next().map(|_| "…".to_owned()));
    shown.join(separator)
}

/// Leaves out the numbers and random identifiers, which differ between two attempts.
pub(crate) fn without_identifiers(text: &str) -> String {
    let mut is_identifier = false;
    let words = text.split(|it: char| !it.is_alphanumeric());
    let kept = words.filter(|it| !it.is_empty()).filter(|word| {
        // A word of hexadecimal digits is an identifier if it has a decimal digit or is long. A word of four letters, such as
        // `face`, is an identifier only after another identifier, where it is a group of a UUID.
        is_identifier = word.bytes().all(|it| it.is_ascii_hexdigit())
            && (word.contains(char::is_numeric)
                || word.len() >= 8
                || is_identifier && word.len() == 4);
        !is_identifier
    });
    Vec::from_iter(kept).join(" ").replace(char::is_numeric, "")
}

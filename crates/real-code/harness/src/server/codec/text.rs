//! Puts the bytes of a message on one line of a timeline.

use std::hash::{DefaultHasher, Hasher};

use fencepost_document::wording::truncated;

const LONGEST_WORD: usize = 36;
const LONGEST_KEY: usize = 60;
const MOST_WORDS: usize = 10;
/// A longer statement is mostly data, which every run would have to keep.
pub(super) const LONGEST_SQL: usize = 64 << 10;

/// Printable ASCII on one line. A long word is cut, and ends with an ellipsis.
pub(crate) fn word(bytes: &[u8]) -> String {
    excerpt(bytes, LONGEST_WORD)
}

/// As [`word`], but two keys that are cut still differ.
pub(crate) fn key(bytes: &[u8]) -> String {
    let text = excerpt(bytes, LONGEST_KEY);
    if text.contains('…') {
        text + &checksum(bytes)
    } else {
        text
    }
}

/// Stands for the bytes that an ellipsis hides. It has only digits, which patterns leave out.
pub(super) fn checksum(bytes: &[u8]) -> String {
    let mut hasher = DefaultHasher::new();
    hasher.write(bytes);
    format!("{:06}", hasher.finish() % 1_000_000)
}

/// As [`word`], with another limit.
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
        // `face` is a name, unless it is a group of a UUID.
        is_identifier = word.bytes().all(|it| it.is_ascii_hexdigit())
            && (word.contains(char::is_numeric)
                || word.len() >= 8
                || is_identifier && word.len() == 4);
        !is_identifier
    });
    Vec::from_iter(kept).join(" ").replace(char::is_numeric, "")
}

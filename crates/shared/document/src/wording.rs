//! Text helpers for messages: quoting, plurals, lists, and spelling suggestions by
//! Damerau–Levenshtein distance.

use crate::help::Help;
use crate::text::{harmless, harmless_line};

/// The most characters of a user's text that a message quotes. A longer word does not get a spelling suggestion either.
const MAX_QUOTE_LEN: usize = 40;

/// At most `width` characters of a text, with an ellipsis if it has more.
pub fn truncated(text: &str, width: usize) -> String {
    match text.char_indices().nth(width) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}

/// User text in backticks: single-line, sanitised and abbreviated.
pub fn quoted(text: &str) -> String {
    let one_line = harmless(text).replace(['\n', '\r', '\t'], " ");
    format!("`{}`", truncated(&one_line, MAX_QUOTE_LEN))
}

/// A number with its noun in the singular or plural: "1 tick", "0 processes", or "10,000 states" for a [`grouped`] number.
pub fn counted(number: impl ToString, noun: &str) -> String {
    let number = number.to_string();
    let plural = match number.as_str() {
        "1" => "",
        _ if noun.ends_with('s') => "es",
        _ => "s",
    };
    format!("{number} {noun}{plural}")
}

/// A number with thousands separators.
pub fn grouped(number: usize) -> String {
    let digits = number.to_string();
    let parts: Vec<_> = digits
        .as_bytes()
        .rchunks(3)
        .rev()
        .map(String::from_utf8_lossy)
        .collect();
    parts.join(",")
}

/// Quotes an argument for a shell command that a message suggests, on one line. Control characters are replaced, because a command
/// that does not work is safer than a command that hides what it does.
pub fn for_a_shell(argument: &str) -> String {
    let quoted = shlex::try_quote(argument);
    harmless_line(quoted.as_deref().unwrap_or(argument))
}

/// Lists the words in backticks, with commas between them and the conjunction before the last word.
pub fn listed<S: AsRef<str>>(words: impl IntoIterator<Item = S>, conjunction: &str) -> String {
    let mut all = Vec::new();
    for word in words {
        all.push(quoted(word.as_ref()));
    }
    joined(all, conjunction)
}

/// "a", "a and b" or "a, b and c", without quotes.
pub fn joined(mut words: Vec<String>, conjunction: &str) -> String {
    match words.pop() {
        None => String::new(),
        Some(only) if words.is_empty() => only,
        Some(last) => format!("{} {conjunction} {last}", words.join(", ")),
    }
}

/// The candidate that was probably meant, if one is near enough.
pub fn nearest<S: AsRef<str>>(word: &str, candidates: impl IntoIterator<Item = S>) -> Option<S> {
    nearest_of(word, &mut candidates.into_iter())
}

/// The body of `nearest`. It takes a trait object, so that it is compiled once for all types of iterators.
fn nearest_of<S: AsRef<str>>(word: &str, candidates: &mut dyn Iterator<Item = S>) -> Option<S> {
    let length = word.chars().count();
    if length > MAX_QUOTE_LEN {
        return None;
    }
    let word = word.to_lowercase();
    // A third of the word may be wrong, but never all of a short word.
    let max = (length / 3).max(1).min(length.saturating_sub(1));
    candidates
        .map(|candidate| {
            (
                strsim::damerau_levenshtein(&word, &candidate.as_ref().to_lowercase()),
                candidate,
            )
        })
        .filter(|(distance, _)| *distance <= max)
        .min_by_key(|(distance, _)| *distance)
        .map(|(_, candidate)| candidate)
}

/// "did you mean `ttl`?", if there is something near.
pub fn did_you_mean<S: AsRef<str>>(
    word: &str,
    candidates: impl IntoIterator<Item = S>,
) -> Option<Help> {
    Some(ask_if_meant(&[nearest(word, candidates)?.as_ref()]))
}

/// Returns the help that asks whether the user meant one of these words, and suggests each word as a replacement.
pub fn ask_if_meant(words: &[&str]) -> Help {
    Help {
        text: format!("did you mean {}?", listed(words, "or")),
        ..Help::replace("", words)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_are_pluralised() {
        let texts = [0, 1, 2, 10_000].map(|number| counted(grouped(number), "state"));
        assert_eq!(texts, ["0 states", "1 state", "2 states", "10,000 states"]);
        assert_eq!(counted(2, "process"), "2 processes");
        assert_eq!(counted(1_000, "tick"), "1000 ticks");
    }

    #[test]
    fn lists_are_joined_with_commas_and_a_conjunction() {
        assert_eq!(listed::<&str>([], "or"), "");
        assert_eq!(listed(["a"], "or"), "`a`");
        assert_eq!(listed(["a", "b", "c"], "and"), "`a`, `b` and `c`");
    }

    #[test]
    fn only_close_words_are_suggested() {
        assert_eq!(nearest("tll", ["servers", "ttl"]), Some("ttl"));
        assert_eq!(nearest("ON", ["off", "on"]), Some("on"));
        assert_eq!(nearest("banana", ["servers", "ttl"]), None);
        assert_eq!(nearest("", ["a"]), None);
        assert_eq!(nearest("C", ["A", "B"]), None);
    }

    #[test]
    fn quoted_text_is_truncated_to_one_sanitised_line() {
        assert_eq!(quoted("a\nb\x1b[2J"), "`a b?[2J`");
        assert_eq!(quoted(&"x".repeat(50)), format!("`{}…`", "x".repeat(40)));
    }
}

//! Detects timestamps of an unknown format between a line's known timestamps and its message.
//!
//! If a line has such a timestamp, the known timestamp may come from the log collector, and so be later than the event.

use std::net::{IpAddr, SocketAddr};
use std::sync::LazyLock;

use regex::Regex;

/// The fewest digits that could be a time, because an hour and a minute need four digits.
const FEWEST_DIGITS: usize = 4;

/// A word that starts with a date, a time of day or a count from 1970, whatever its separators.
static LIKE_A_TIME: LazyLock<Regex> = LazyLock::new(|| {
    // `sixty` matches minutes or seconds, and `joint` matches a separator, which is any character but a hexadecimal digit. The forms
    // are, in order: a date with the year first, a date with the year last, a time with separators, a time after `T`, six digits
    // before a fraction or a zone, and a Unix time.
    let (hour, sixty, joint) = ("(?:[01]?[0-9]|2[0-3])", "[0-5][0-9]", "[^0-9a-f]");
    let forms = [
        format!("20[0-9]{{2}}{joint}*[01][0-9]{joint}*[0-3][0-9](?:[0-9]{{4,}})?"),
        format!("[0-3]?[0-9]{joint}[0-3]?[0-9]{joint}20[0-9]{{2}}"),
        format!("{hour}(?:[:h]|{joint}{sixty}{joint}){sixty}"),
        format!(".*T{hour}:?{sixty}(?:{sixty})?"),
        format!("[0-2][0-9]{sixty}{sixty}[.,+Z][0-9]*"),
        "1[5-9][0-9]{8}(?:[0-9]{3})*".to_owned(),
    ];
    Regex::new(&format!("^[A-Z]?(?:{})(?:$|{joint})", forms.join("|"))).expect("a valid pattern")
});

/// A time of day within a word, as in `Wednesday_10h00m10s`.
static TIME_OF_DAY: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new("[0-9](?:h[0-5][0-9]m|:[0-5][0-9]:[0-5][0-9]|:[0-5][0-9](?i:[ap]m))")
        .expect("a valid pattern")
});

/// Why some text may contain a timestamp that the audit has not read. The variants are ordered from the weaker to the stronger
/// reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Doubt {
    /// The text has numbers that may be ids. The report states the assumption that they are ids.
    Numbers,
    /// The text has a word that looks like a time. The report warns about it.
    Time,
}

pub(super) fn doubt_in(text: &str) -> Option<Doubt> {
    let mut digits = 0;
    for word in text.split([' ', '\t', '=', '|', '"', ']']) {
        let word = word.trim_matches(|letter: char| !letter.is_alphanumeric());
        let count = word.chars().filter(|letter| letter.is_numeric()).count();
        let letters = word.bytes().filter(u8::is_ascii_alphabetic).count();
        // A process is written as in `orders[812]`.
        let is_process = || word.starts_with(char::is_alphabetic) && word.contains('[');
        let is_address = || word.parse::<IpAddr>().is_ok() || word.parse::<SocketAddr>().is_ok();
        if count == 0 || is_process() || is_address() {
            continue;
        }
        // The digits of a word with at least as many letters as digits are not counted. Such a word matters only if it contains a
        // time of day.
        if count <= letters {
            if TIME_OF_DAY.is_match(word) {
                return Some(Doubt::Time);
            }
            continue;
        }
        if LIKE_A_TIME.is_match(word) {
            return Some(Doubt::Time);
        }
        digits += count;
    }
    (digits >= FEWEST_DIGITS).then_some(Doubt::Numbers)
}

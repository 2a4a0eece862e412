//! Finds where two log lines have been joined because a line break was lost, as when two processes write to one file.
//!
//! A line of text is taken to be joined if its header appears a second time. A *clock* is the byte offset of a time of day such as
//! `12:30:05`. The *lead* is the text before the first clock, and a `Sequel` describes what follows a clock. A second clock begins a
//! new line only if the text around it has the same shape, because a message can also quote a time. *klog* is the log format of
//! Kubernetes, whose lines begin like `I0304 12:30:05`.

use std::collections::BTreeSet;

use serde::de::IgnoredAny;

use super::entries::Entries;
use super::json;
use super::names::{TIMES, is_named};
use crate::stamp::{self, CLOCK_LENGTH, starts_with_level};

pub(super) const RUNS_ON: &str = "the line runs into the next; restore the line break";

/// The most bytes before the time of day in a line's header.
const LONGEST_LEAD: usize = 256;
/// How many starts of JSON objects are tried as the beginning of the next line, when a line is cut off.
const MOST_OBJECTS: usize = 32;

/// Where the next line begins, in a text that starts like JSON but is not one value.
pub(super) fn in_json(text: &str) -> Option<usize> {
    if let Ok((IgnoredAny, length)) = json::read_json(text, 1) {
        let rest = &text[length..];
        return (rest.contains("{\"") || stamp::clocks(rest).next().is_some()).then_some(length);
    }
    let mut objects = text.match_indices("{\"").skip(1).take(MOST_OBJECTS);
    objects.find_map(|(start, _)| {
        serde_json::from_str::<IgnoredAny>(&text[start..])
            .ok()
            .map(|_| start)
    })
}

/// Returns the offset at which the header of a line of text is repeated. A time that a message only quotes stands between other
/// words.
pub(super) fn in_text(text: &str) -> Option<usize> {
    let mut clocks = stamp::clocks(text);
    let first = clocks.next().filter(|clock| *clock <= LONGEST_LEAD)?;
    let (lead, mut previous) = (&text[..first], first);
    clocks.find_map(|clock| {
        let from = std::mem::replace(&mut previous, clock) + CLOCK_LENGTH;
        let between = text.get(from..clock)?;
        let sequel = Sequel::of(text, first).filter(|own| Sequel::of(text, clock) == Some(*own))?;
        let is_attached = |start: &usize| ends_message(&text[..*start]);
        let is_certain = sequel.next != Next::Other;
        if !is_certain && lead.contains(['=', '{']) {
            return None;
        }
        if ends_like(between, lead) {
            return Some(clock - lead.len())
                .filter(|start| is_certain && !is_quoted(&text[..*start]) || is_attached(start));
        }
        // The name of a pod or a level can have another length.
        let opening = lead.find(char::is_alphabetic).and_then(|word| {
            let length = lead[word..].find(|next: char| !next.is_alphabetic())?;
            lead.get(..=word + length)
        })?;
        let date = lead.get(lead.len().checked_sub("0304 ".len())?..)?;
        let start = between
            .rfind(opening)
            .filter(|_| ends_like(between, date))?;
        Some(from + start).filter(is_attached)
    })
}

/// Whether a line that starts with a field has two times, and repeats another field too.
pub(super) fn repeats_fields(text: &str, Entries(fields): &Entries<'_>) -> bool {
    let has_two_times = || {
        let times = fields.iter().filter(|(key, value)| {
            is_named(key, &TIMES) && stamp::clocks(&value.text()).next().is_some()
        });
        has_repetition(times.map(|(key, _)| key))
    };
    let starts_with_field = text
        .split(' ')
        .next()
        .is_some_and(|word| word.contains('='));
    let others = fields
        .iter()
        .map(|(key, _)| key)
        .filter(|key| !is_named(key, &TIMES));
    starts_with_field && has_two_times() && has_repetition(others)
}

fn has_repetition<T: Ord>(mut items: impl Iterator<Item = T>) -> bool {
    let mut seen = BTreeSet::new();
    items.any(|item| !seen.insert(item))
}

/// Whether a text ends with a label or an opening quote.
fn is_quoted(before: &str) -> bool {
    before.trim_end().ends_with([':', '=']) || before.ends_with(" \"")
}

/// What follows a time of day.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Sequel<'a> {
    has_fraction: bool,
    /// The character after the seconds and their fraction.
    separator: char,
    next: Next<'a>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Next<'a> {
    /// klog writes the level before the date.
    Klog,
    Level {
        has_capitals: bool,
    },
    Key(&'a str),
    Other,
}

impl<'a> Sequel<'a> {
    /// Describes what follows the time of day at `clock`. Returns `None` if no word follows it.
    fn of(text: &'a str, clock: usize) -> Option<Sequel<'a>> {
        let after = &text[clock + CLOCK_LENGTH..];
        let fraction = after.trim_prefix(['.', ',']);
        let rest = fraction.trim_start_matches(|digit: char| digit.is_ascii_digit());
        let words = rest.trim_start_matches('Z');
        let words = &words[words.find(char::is_alphabetic)?..];
        let (word, end) = words.split_at(
            words
                .find(|next: char| !next.is_alphabetic())
                .unwrap_or(words.len()),
        );
        let next = if matches!(
            text.as_bytes()[..clock],
            [
                ..,
                b'I' | b'W' | b'E' | b'F',
                b'0' | b'1',
                b'0'..=b'9',
                b'0'..=b'3',
                b'0'..=b'9',
                b' '
            ]
        ) {
            Next::Klog
        } else if end.starts_with('=') || end.starts_with("\":") {
            Next::Key(word)
        } else if starts_with_level(word) {
            Next::Level {
                has_capitals: word.ends_with(char::is_uppercase),
            }
        } else {
            Next::Other
        };
        Some(Sequel {
            has_fraction: rest.len() < fraction.len(),
            separator: rest.chars().next()?,
            next,
        })
    }
}

/// Whether `text` ends with the same shape as `model`: a digit matches any digit, and a letter matches any letter of the same case.
fn ends_like(text: &str, model: &str) -> bool {
    let class = |byte: u8| match byte {
        b'0'..=b'9' => b'0',
        b'a'..=b'z' => b'a',
        b'A'..=b'Z' => b'A',
        other => other,
    };
    let end = text
        .len()
        .checked_sub(model.len())
        .and_then(|start| text.get(start..));
    end.is_some_and(|end| end.bytes().map(class).eq(model.bytes().map(class)))
}

/// Whether a text ends as a message does, and not as the words before a quoted time do.
fn ends_message(text: &str) -> bool {
    match text.as_bytes() {
        // The date of a timestamp, or an opening quote.
        [.., b'0'..=b'9', b'T']
        | [
            ..,
            b'=' | b':' | b' ' | b'\t' | b'(' | b'[' | b',',
            b'"' | b'\'',
        ] => false,
        [.., last] => {
            last.is_ascii_alphanumeric() || !last.is_ascii() || b".!?%)]}\"'".contains(last)
        }
        [] => false,
    }
}

//! Chooses the timestamps of a line. `zone` is the one that the user has given.

use std::sync::LazyLock;

use regex::Regex;

use super::Match;
use crate::date::Missing;
use crate::stamp::{self, Reading, Stamp};
use crate::time::SECOND;
use crate::unit::Unit;
use crate::zone::{Offset, Zone};

/// A date that a message quotes, as in `pg_control last modified: Wed Mar 4 10:00:00 2026`. A shorter label may be a prefix.
static LABELLED_DATE: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"^[A-Za-z_]+ [a-z]+ [a-z]+:\s+(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun) ")
        .expect("a valid pattern")
});

/// Those of the message and of its wrappers, from the innermost.
pub(super) fn of_match(found: &Match<'_>, zone: Option<Zone>) -> Vec<Reading> {
    let mut all = of_prefix(found.before_fields(), found.prefix.len(), zone);
    all.extend(found.line.times().filter_map(|it| of_field(&it, zone)));
    let outer = found.line.outer_prefix();
    all.extend(of_prefix(outer, outer.len(), zone));
    all
}

/// Those that start in the first `length` bytes, from the last.
fn of_prefix(text: &str, length: usize, zone: Option<Zone>) -> Vec<Reading> {
    // A prefix has one for each wrapper.
    let all = stamp::in_text(text, zone).take(8);
    let mut all = Vec::from_iter(all.take_while(|it| it.0.start < length).map(|it| it.1));
    all.reverse();
    // journald's `short-unix` puts seconds with a fraction before the line.
    if all.is_empty() || text.as_bytes().get(10) == Some(&b'.') {
        all.extend(since_1970(&text[..length]).map(Ok));
    }
    all
}

fn of_field(text: &str, zone: Option<Zone>) -> Option<Reading> {
    stamp::in_field(text.trim(), zone).or_else(|| since_1970(text).map(Ok))
}

/// The value of `start`, `end` or `expiry`. A group that has only a part of a timestamp stands for all of it.
pub(super) fn of_value(value: &str, found: &Match<'_>, zone: Option<Zone>) -> Option<Reading> {
    let mut groups = found.captures.iter().flat_map(|it| it.iter().flatten());
    let in_message = groups.find(|it| it.as_str() == value).and_then(|group| {
        let mut all = stamp::in_text(found.message, zone);
        all.find(|(place, _)| place.start < group.end() && group.start() < place.end)
            .filter(|(place, _)| place.start < group.start() || group.end() < place.end)
    });
    in_message.map(|it| it.1).or_else(|| of_field(value, zone))
}

/// The timestamp at the start of a line, or after a collector's prefix. A later one is part of the message.
pub(super) fn leading(text: &str, zone: Option<Zone>) -> Option<Reading> {
    const PREFIX_WORDS: usize = 3;
    let first = stamp::in_text(text, zone).next();
    let first = first.filter(|it| {
        let prefix = &text[..it.0.start];
        let is_quoted = it.0.end == text.len() && LABELLED_DATE.is_match(text);
        prefix.split_whitespace().nth(PREFIX_WORDS).is_none() && !is_quoted
    });
    first.map(|it| it.1).or_else(|| since_1970(text).map(Ok))
}

/// Reads a first word that counts from 1970. Only one unit puts it in the years 2001 to 2096.
fn since_1970(text: &str) -> Option<Stamp> {
    let word = text.split_whitespace().next()?;
    let number: f64 = word.parse().ok()?;
    let decimal = if word.contains(['e', 'E']) {
        &number.to_string()
    } else {
        word
    };
    let units = [
        Unit::Seconds,
        Unit::Milliseconds,
        Unit::Microseconds,
        Unit::Nanoseconds,
    ];
    let mut times = units
        .into_iter()
        .filter_map(|it| it.time(decimal, None).ok());
    let local = times.find(|it| (1_000_000_000..4_000_000_000).contains(&(it / SECOND)))?;
    Some(Stamp {
        local,
        zone: Some(Offset::UTC),
        missing: Missing::Nothing,
        later_number: None,
    })
}

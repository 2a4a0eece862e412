//! Chooses among the timestamps of a log line. A line can have several, because a *wrapper*, such as the record of a log collector, can
//! enclose the original message. In this file, `zone` is the time zone that the user has given.
//!
//! A line is an *event* if a rule of the profile has matched it, and the event is *bare* if the rule has matched outside any wrapper.
//! A `Reading` is a timestamp, or the reason why it was rejected. A `Doubt` is a sign that the event's real time is in a part of the
//! line that could not be read. A time is *quoted* if it is part of the message rather than the time of the line.

use std::ops::Range;
use std::sync::LazyLock;

use regex::Regex;

use super::unread::{Doubt, doubt_in};
use super::{Line, Match};
use crate::date::Missing;
use crate::stamp::{self, Reading, Stamp, starts_with_level};
use crate::unit::Unit;
use crate::zone::{Offset, Zone};

/// A date that a message quotes, as in `pg_control last modified: Wed Mar 4 10:00:00 2026`. A shorter label may be a prefix.
static LABELLED_DATE: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"^[A-Za-z_]+(?: [a-z]+){2,}:\s+(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun) ")
        .expect("a valid pattern")
});

/// The most timestamps that are read from one text. A line has one timestamp for each wrapper.
const MOST_STAMPS: usize = 8;
/// Up to this many words before a timestamp count as a prefix of the line, whatever they say.
const SHORT_PREFIX: usize = 3;
/// A plain number is only considered as a time if it is among this many first words.
const LONGEST_PREFIX: usize = 12;

/// The timestamps of a line.
pub(super) struct LineTimes {
    /// The timestamps that precede any wrapper.
    outer: Vec<Reading>,
    /// The timestamps in fields, starting with the innermost.
    fields: Vec<Reading>,
    /// The timestamps inside a wrapped message.
    inner: Vec<Reading>,
    /// Whether a rule has matched outside any wrapper.
    is_bare: bool,
    /// The doubt that is raised by the unread text between the closest timestamp and the message of an event.
    unread: Option<Doubt>,
    /// The number of words before the first timestamp.
    pub(super) prefix_words: usize,
}

/// How much is known of where the message of a line begins.
#[derive(Clone, Copy)]
pub(super) enum Message<'a> {
    At(&'a Match<'a>),
    /// The line is not an event. The events of its file have up to `prefix_words` words before their first timestamp.
    Unknown {
        prefix_words: usize,
    },
}

impl LineTimes {
    pub(super) fn of(line: &Line<'_>, message: Message<'_>, zone: Option<Zone>) -> LineTimes {
        let mut prefix_words = 0;
        // Finds the timestamps that start in the first `length` bytes of a text. In a line that is not an event, they are discarded if
        // the first timestamp is only quoted.
        let mut header = |text: &str, length: usize| {
            let mut all = in_text(text, length, zone);
            if let Some((Range { start, .. }, _)) = all.first() {
                let words = text[..*start].split_whitespace().count();
                prefix_words = prefix_words.max(words);
                if let Message::Unknown { prefix_words } = message
                    && is_quoted(text, *start, words > prefix_words.max(SHORT_PREFIX))
                {
                    all.clear();
                }
            }
            all
        };
        let fields = Vec::from_iter(line.times().filter_map(|text| of_field(&text, zone)));
        let (text, wrapped) = (
            line.outer_text(),
            line.wrapped_message().unwrap_or_default(),
        );
        let is_bare = matches!(message, Message::At(found) if found.message == line.text);
        let (mut outer, inner) = match message {
            Message::At(found) => {
                let own = header(found.before_fields(), found.prefix.len());
                if is_bare {
                    (own, Vec::new())
                } else {
                    (header(text, text.len()), own)
                }
            }
            Message::Unknown { .. } => (header(text, text.len()), header(wrapped, wrapped.len())),
        };
        // The line's time may be in a field with an unknown name, so search the whole text.
        if matches!(message, Message::Unknown { .. }) && outer.is_empty() && fields.is_empty() {
            outer = header(line.text, line.text.len());
        }
        let lacks_zone =
            || zone.is_none() && matches!(fields.first(), Some(Ok(own)) if own.zone.is_none());
        let unread = match message {
            // A field with a time zone may also describe what the line is about, so that zone is not applied.
            Message::At(_) if lacks_zone() && line.has_zone_field() => Some(Doubt::Time),
            Message::At(found) => {
                let own = if is_bare { &outer } else { &inner };
                let in_wrappers = own.is_empty().then(|| doubt_in_wrappers(line, zone));
                doubt_after(own, found.prefix).max(in_wrappers.flatten())
            }
            // A collector's time is later, so it can only lengthen a hold.
            Message::Unknown { .. } => None,
        };
        let [outer, inner] =
            [outer, inner].map(|all| Vec::from_iter(all.into_iter().map(|(_, reading)| reading)));
        LineTimes {
            outer,
            fields,
            inner,
            unread,
            is_bare,
            prefix_words,
        }
    }

    /// The timestamps in the order outer, fields, inner. The first is a time of the line itself. A later timestamp may come from the
    /// logger, or may only be quoted.
    pub(super) fn leading(&self) -> impl Iterator<Item = &Reading> {
        self.outer.iter().chain(&self.fields).chain(&self.inner)
    }

    /// Whether the line has a timestamp between the collector's timestamp and the message.
    pub(super) fn has_loggers_time(&self) -> bool {
        !self.inner.is_empty() || self.is_bare && self.outer.len() > 1
    }

    /// Why the closest time that can be read may not be that of the event.
    pub(super) fn doubt(&self) -> Option<Doubt> {
        self.is_overruled().then_some(Doubt::Time).or(self.unread)
    }

    /// Whether the event's own time cannot be read, or states a zone that the collector's time contradicts.
    fn is_overruled(&self) -> bool {
        let mut all = self.outwards();
        match all.next() {
            Some(Ok(own)) => {
                let shown = all
                    .flatten()
                    .find_map(|outer| own.zone_by(outer.absolute()?));
                own.zone
                    .zip(shown)
                    .is_some_and(|(stated, shown)| stated != shown)
            }
            own => own.and_then(clear_part).is_none(),
        }
    }

    /// The timestamps of an event, starting with the timestamp that is closest to its message.
    pub(super) fn outwards(&self) -> impl Iterator<Item = &Reading> + Clone {
        // The fields of a bare line are about its subject, so its own timestamp comes first.
        let (near, far) = if self.is_bare {
            (&self.outer, &self.inner)
        } else {
            (&self.inner, &self.outer)
        };
        near.iter()
            .rev()
            .chain(&self.fields)
            .chain(far.iter().rev())
    }
}

fn doubt_after(times: &[(Range<usize>, Reading)], text: &str) -> Option<Doubt> {
    let end = times.last().map_or(0, |(place, _)| place.end);
    doubt_in(text.get(end..)?)
}

/// The doubt about a message without a timestamp. Examines its wrappers from the inside out, up to the first wrapper that has a
/// timestamp.
fn doubt_in_wrappers(line: &Line<'_>, zone: Option<Zone>) -> Option<Doubt> {
    let mut doubt = None;
    for wrapper in line.wrappers() {
        let (read, unread): (Vec<_>, Vec<_>) = wrapper
            .times
            .iter()
            .partition(|text| of_field(text, zone).is_some());
        doubt = unread
            .iter()
            .map(|text| doubt_in(text))
            .fold(doubt, Ord::max);
        if !read.is_empty() {
            return doubt;
        }
        doubt = wrapper
            .others
            .iter()
            .map(|text| doubt_in(&text.text()))
            .fold(doubt, Ord::max);
        doubt = doubt.max(doubt_in(wrapper.prefix));
    }
    let text = line.outer_text();
    doubt.max(doubt_after(&in_text(text, text.len(), zone), text))
}

/// The timestamp without any zone that is unclear.
pub(super) fn clear_part(reading: &Reading) -> Option<Stamp> {
    match reading {
        Ok(stamp) => Some(*stamp),
        Err(refusal) => refusal.unclear.as_ref().map(|zone| zone.rest),
    }
}

/// Whether the timestamp at `start` follows words of a message, or the name of a value.
fn is_quoted(text: &str, start: usize, has_long_prefix: bool) -> bool {
    if !has_long_prefix {
        let ends_text = || stamp::in_text(text, None).any(|(place, _)| place.end == text.len());
        return start > 0 && LABELLED_DATE.is_match(text) && ends_text();
    }
    let prefix = text[..start].trim_end_matches([' ', '"', '\'', '(', '[']);
    let last = prefix
        .split_whitespace()
        .next_back()
        .unwrap_or_default()
        .trim_end_matches([':', '=', '"']);
    last.ends_with(char::is_lowercase) && !starts_with_level(last)
}

/// The times that start in the first `length` bytes, each with its place.
fn in_text(text: &str, length: usize, zone: Option<Zone>) -> Vec<(Range<usize>, Reading)> {
    let stamps = stamp::in_text(text, zone).take(MOST_STAMPS);
    let mut all = Vec::from_iter(stamps.take_while(|(place, _)| place.start < length));
    let words = text[..length].split_ascii_whitespace().take(LONGEST_PREFIX);
    // This is a cheap first test for a Unix time, which has at least ten digits.
    for word in words.filter(|word| word.len() >= 10 && word.starts_with(['1', '2', '3'])) {
        let Some(time) = since_1970(word) else {
            continue;
        };
        let range = text.substr_range(word).expect("a word of this text");
        let (before, after) = (text[..range.start].trim_end(), &text[range.end..]);
        let (index, has_fraction) = (
            all.partition_point(|(other, _)| other.start < range.start),
            word.contains('.'),
        );
        let is_first = before.is_empty() || index == 0 && before.ends_with([']', '|', ':']);
        // Elsewhere, such a number may be an id.
        if is_first && (all.is_empty() || has_fraction)
            || has_fraction && starts_with_level(after.trim_start())
        {
            all.insert(index, (range.into(), Ok(time)));
        }
    }
    all
}

pub(super) fn of_field(text: &str, zone: Option<Zone>) -> Option<Reading> {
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

/// Reads the first word of a text as a Unix time.
pub(super) fn since_1970(text: &str) -> Option<Stamp> {
    let word = text.split_whitespace().next()?;
    let number: f64 = word.parse().ok()?;
    let decimal = if word.contains(['e', 'E']) {
        &number.to_string()
    } else {
        word
    };
    let local = Unit::since_1970(number)?.time(decimal, None).ok()?;
    Some(Stamp {
        local,
        zone: Some(Offset::UTC),
        missing: Missing::Nothing,
        later_number: None,
    })
}

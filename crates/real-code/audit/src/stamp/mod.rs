//! Reads timestamps, in fields and in free text. A timestamp is either read with all of its parts or rejected.
//!
//! A pattern finds the time of day and the date before it. `day` reads that date, and `suffix` what follows the time.
//!
//! A *field* is a value that consists of one timestamp, while in *free text* a message can follow the timestamp. A `Reading` is either
//! a `Stamp` or a `Refusal`, which says why the timestamp was rejected. A *zone* is a time zone, and `given` is the zone that the user
//! has given for the log.

mod abbreviation;
mod day;
mod patterns;
mod suffix;
mod word;

use std::ops::Range;

use jiff::civil::Time;
use jiff::fmt::rfc2822::DateTimeParser;

use crate::date::Missing;
use crate::time::{Nanos, since_1970};
use crate::zone::{Offset, Zone};
use day::Day;
use patterns::{LATER_DATE, OTHER_DATE, SHORT_TIME, STAMP};
use suffix::Suffix;
pub(crate) use word::starts_with_level;

pub(crate) const CLOCK_LENGTH: usize = "00:00:00".len();
pub(crate) const NOT_VALID: &str =
    "it is ambiguous or not valid; log times such as `2026-03-04 10:00:00.250+01:00`";

/// A timestamp that has been read.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Stamp {
    /// The time as it is written, counted from 1970.
    pub(crate) local: Nanos,
    pub(crate) zone: Option<Offset>,
    /// The part of the date that the timestamp does not state.
    pub(crate) missing: Missing,
    /// Three digits after its seconds and a space, which may be milliseconds.
    pub(crate) later_number: Option<u16>,
}

#[derive(Clone, Debug)]
pub(crate) struct Refusal {
    text: String,
    /// Why the timestamp was rejected, and what the user can do about it.
    why: String,
    /// The time zone of the timestamp, if the zone is its only unclear part.
    pub(crate) unclear: Option<Unclear>,
}

/// A zone whose offset is not known.
#[derive(Clone, Debug)]
pub(crate) struct Unclear {
    /// Times with the same name have the same offset.
    pub(crate) name: String,
    /// Whether the name is surely a zone, and not the one that the user has given.
    pub(crate) is_certain: bool,
    /// The timestamp without its zone.
    pub(crate) rest: Stamp,
}

pub(crate) type Reading = Result<Stamp, Refusal>;

impl Refusal {
    pub(crate) fn new(text: &str, why: &str) -> Refusal {
        Refusal {
            text: format!("{text:.80}"),
            why: why.to_owned(),
            unclear: None,
        }
    }
}

impl From<Refusal> for String {
    fn from(Refusal { text, why, .. }: Refusal) -> String {
        format!("cannot read the time `{text}`: {why}")
    }
}

/// The start of each `00:00:00` in a text. This is much faster than [`in_text`].
pub(crate) fn clocks(text: &str) -> impl Iterator<Item = usize> {
    let bytes = text.as_bytes();
    let starts = memchr::memchr_iter(b':', bytes).filter_map(|colon| colon.checked_sub(2));
    starts.filter(|start| {
        matches!(
            bytes[*start..],
            [
                b'0'..=b'2',
                b'0'..=b'9',
                _,
                b'0'..=b'5',
                b'0'..=b'9',
                b':',
                b'0'..=b'5',
                b'0'..=b'9',
                ..
            ]
        )
    })
}

/// The timestamps in free text, with their places. `given` is the user's zone, which settles an abbreviation.
pub(crate) fn in_text(
    text: &str,
    given: Option<Zone>,
) -> impl Iterator<Item = (Range<usize>, Reading)> {
    let mut end = 0;
    std::iter::from_fn(move || {
        // Looking for the colons of `:00:` is faster than a search that fails.
        let rest = &text[end..];
        rest.match_indices(':')
            .find(|(at, _)| rest.as_bytes().get(at + 3) == Some(&b':'))?;
        let found = STAMP.find_at(text, end)?;
        let before = &text[end..found.start()];
        let (day, clock) = split(found.as_str());
        // `false` says that this is free text, and not a field.
        let mut parts = Parts::new(day, clock, &text[found.end()..], false);
        parts.suffix.add_leading_zone(before);
        let mut start = found.start();
        if day.is_empty()
            && let Some(date) = OTHER_DATE.find(before)
        {
            (parts.day, start) = (None, end + date.start());
        }
        end = text.len() - parts.suffix.rest.len();
        Some((start..end, parts.stamp(text[start..end].trim(), given)))
    })
}

/// Reads a text that is one timestamp. Returns `None` if the text does not have a time of day.
pub(crate) fn in_field(text: &str, given: Option<Zone>) -> Option<Reading> {
    let text = text.trim_start_matches(['[', '(']);
    let parts = match STAMP.find(text).filter(|it| it.start() == 0) {
        Some(found) => {
            let (day, clock) = split(found.as_str());
            Parts::new(day, clock, &text[found.end()..], true)
        }
        None => {
            let groups = SHORT_TIME.captures(text)?;
            let mut found = groups.iter().flatten();
            // Without a date, it may be a duration.
            let time = found.next().filter(|it| it.start() > 0)?;
            let clock = [(); 3].map(|()| found.next().map_or("", |it| it.as_str()));
            Parts::new(&text[..time.start()], clock, &text[time.end()..], true)
        }
    };
    let rest = parts
        .suffix
        .rest
        .trim_matches(|it: char| it.is_whitespace() || ")]\"',:;|".contains(it));
    // After the offset, JavaScript names the zone in the user's language, and Go shows its monotonic clock.
    let is_comment = |stamp: &Stamp| {
        stamp.zone.is_some() && rest.starts_with('(')
            || parts.suffix.has_offset() && rest.starts_with(char::is_alphabetic)
    };
    Some(parts.stamp(text, given).and_then(|stamp| {
        if rest.is_empty() || is_comment(&stamp) {
            return Ok(stamp);
        }
        let why = format!(
            "`{rest:.40}` is not a known zone; write the zone as an offset, such as `+01:00`"
        );
        let may_be_a_zone = stamp.zone.is_none() && rest.starts_with(char::is_alphabetic);
        Err(Refusal {
            unclear: may_be_a_zone.then(|| Unclear {
                name: rest.to_owned(),
                is_certain: false,
                rest: stamp,
            }),
            ..Refusal::new(text, &why)
        })
    }))
}

/// The nanoseconds since 1970 according to RFC 2822, which treats a zone that it does not define as UTC.
pub(crate) fn rfc_2822(text: &str) -> Option<Nanos> {
    let time = DateTimeParser::new().parse_timestamp(text).ok()?;
    time.as_nanosecond().try_into().ok()
}

/// The refusal of a field that follows RFC 2822 and in which only the zone is unclear. Returns `None` for any other field.
pub(crate) fn unclear_in_rfc_2822(text: &str, given: Option<Zone>) -> Option<Refusal> {
    rfc_2822(text)?;
    let mut refusal = in_field(text, given)?.err()?;
    refusal.unclear.as_mut()?.is_certain = true;
    Some(refusal)
}

/// The nanoseconds since 1970. Returns `None` unless the field has a date and a time of day.
pub(crate) fn instant(text: &str, given: Option<Zone>) -> Option<Result<Nanos, String>> {
    // This is faster, but would skip a zone in brackets.
    if !text.ends_with(']')
        && let Ok(time) = text.parse::<jiff::Timestamp>()
    {
        return time.as_nanosecond().try_into().ok().map(Ok);
    }
    let stamp = match in_field(text, given)? {
        Ok(stamp) => Some(stamp).filter(|it| it.missing == Missing::Nothing)?,
        Err(Refusal { why, unclear, .. }) => {
            // These abbreviations are ambiguous in general, but RFC 2822 defines them.
            let is_defined = |it: Unclear| matches!(&*it.name.to_uppercase(), "CST" | "CDT");
            let time = unclear.is_some_and(is_defined).then(|| rfc_2822(text));
            return Some(time.flatten().ok_or(why));
        }
    };
    let offset = match (stamp.zone, given) {
        (Some(offset), _) => Ok(offset),
        (None, Some(zone)) => match zone.offsets_of(stamp.local) {
            [first, second] if first == second => Ok(first),
            _ => Err(zone.ambiguity()),
        },
        (None, None) => Err(
            "expected a time with its zone; give the log's time zone, as in `--time-zone UTC`"
                .to_owned(),
        ),
    };
    offset
        .map(|it| stamp.local.checked_sub(it.nanos()))
        .transpose()
}

/// The date, hour, minute and second in a match of [`STAMP`].
fn split(text: &str) -> (&str, [&str; 3]) {
    let (head, tail) = text.split_at(text.len() - ":00:00".len());
    let day = head.trim_end_matches(|it: char| it.is_ascii_digit());
    (day, [&head[day.len()..], &tail[1..3], &tail[4..]])
}

/// The pieces of a timestamp, before they are validated and combined.
struct Parts<'a> {
    day: Option<Day>,
    /// The hour, the minute and the second. The second may be empty.
    clock: [&'a str; 3],
    /// The fraction of a second, with its separator.
    fraction: &'a str,
    later_number: Option<u16>,
    suffix: Suffix<'a>,
}

impl<'a> Parts<'a> {
    /// Reads the date, and the fraction and the suffix from `after`, which is the text that follows the time of day.
    fn new(date: &str, clock: [&'a str; 3], after: &'a str, is_field: bool) -> Parts<'a> {
        let group = |text: &'a str, separators: &[char]| {
            let digits = text.strip_prefix(separators)?;
            let rest = digits.trim_start_matches(|it: char| it.is_ascii_digit());
            (rest.len() < digits.len()).then_some(rest)
        };
        let groups = std::iter::successors(group(after, &['.', ',', ':']), |it| group(it, &['.']));
        let mut rest = groups.last().unwrap_or(after);
        let mut day = Day::parse(date);
        let years = day.as_ref().map_or(0..0, Day::later_years);
        let mut suffix = Suffix::default();
        suffix.read(rest, years.clone(), is_field);
        let mut later_number = None;
        if let Some(later) = group(after, &[' '])
            && let digits = &after[1..after.len() - later.len()]
            && matches!(digits.len(), 3 | 6 | 9)
            && !later
                .trim_start_matches(['.', ':'])
                .starts_with(char::is_numeric)
        {
            // Three, six or nine digits after a space may be a fraction of a second. They count as a fraction in a field, or if more
            // of the timestamp follows them.
            let mut longer = Suffix::default();
            longer.read(later, years, is_field);
            if is_field || longer.rest.len() < later.len() && !longer.is_malformed {
                (suffix, rest) = (longer, later);
            } else if digits.len() == 3 && !later.starts_with(char::is_alphabetic) {
                later_number = digits.parse().ok();
            }
        }
        if date.is_empty()
            && let Some(later) = LATER_DATE.find(suffix.rest)
            && !later.as_str().ends_with(':')
        {
            day = Day::parse(later.as_str());
            suffix.read(&suffix.rest[later.end()..], 0..0, is_field);
        }
        if let Some(day) = &mut day {
            day.year = day.year.or(suffix.year);
        }
        let fraction = &after[..after.len() - rest.len()];
        Parts {
            day,
            clock,
            fraction,
            later_number,
            suffix,
        }
    }

    /// Digits below a nanosecond are dropped.
    fn time(&self) -> Option<Time> {
        let [hour, minute, second] = self.clock.map(|it| it.parse::<i8>().ok());
        let hour = match (hour?, self.suffix.is_afternoon) {
            (13.., Some(false)) => return None,
            (12, Some(false)) => 0,
            (hour @ ..12, Some(true)) => hour + 12,
            (hour, _) => hour,
        };
        let digits = self.fraction.get(1..).unwrap_or_default();
        // After a colon, or in several groups, other lengths may be another number.
        let is_grouped = self.fraction.starts_with(':') || digits.contains('.');
        if is_grouped && digits.split('.').any(|it| it.len() % 3 != 0) {
            return None;
        }
        let second = second.or(digits.is_empty().then_some(0))?;
        let (mut nanos, mut unit) = (0, 1_000_000_000);
        for digit in digits.bytes().filter(u8::is_ascii_digit) {
            unit /= 10;
            nanos += unit * i32::from(digit - b'0');
        }
        Time::new(hour, minute?, second, nanos).ok()
    }

    fn without_zone(&self) -> Option<Stamp> {
        let (date, missing) = self.day.as_ref()?.date()?;
        // Zones west of Greenwich show the start of 1970 in 1969.
        let local = since_1970(date.to_datetime(self.time()?))
            .filter(|_| (1969..2200).contains(&date.year()))?;
        Some(Stamp {
            local,
            zone: None,
            missing,
            later_number: self.later_number,
        })
    }

    fn stamp(&self, text: &str, given: Option<Zone>) -> Reading {
        let stamp = self
            .without_zone()
            .ok_or_else(|| Refusal::new(text, NOT_VALID))?;
        match self.suffix.offset(stamp.local, stamp.missing, given) {
            Ok(zone) => Ok(Stamp { zone, ..stamp }),
            Err(why) => Err(Refusal {
                unclear: Some(Unclear {
                    name: self
                        .suffix
                        .zone_name(stamp.missing)
                        .unwrap_or(text)
                        .to_owned(),
                    is_certain: self.suffix.is_abbreviation(),
                    rest: stamp,
                }),
                ..Refusal::new(text, &why)
            }),
        }
    }
}

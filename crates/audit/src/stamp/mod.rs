//! Reads timestamps, in fields and in free text. One is read with all its parts, or refused.
//!
//! A pattern finds the time of day and the date before it. `day` reads that date, and `suffix` what follows the time.

mod abbreviation;
mod day;
mod suffix;

use std::ops::Range;
use std::sync::LazyLock;

use jiff::civil::Time;
use regex::Regex;

use crate::date::Missing;
use crate::time::{Nanos, since_1970};
use crate::zone::{Offset, Zone};
use day::Day;
use suffix::Suffix;

pub(crate) const NOT_VALID: &str =
    "it is ambiguous or not valid; log times such as `2026-03-04 10:00:00.250+01:00`";

/// They also match dates that are then refused, so that their times are not taken for times without a date.
struct Patterns {
    /// Up to the seconds.
    stamp: Regex,
    /// A date that follows its time.
    later_date: Regex,
    /// The end of a text that has a date in another form or language.
    other_date: Regex,
    /// The times that only a field has: without seconds, padding or colons.
    short_time: Regex,
}

static PATTERNS: LazyLock<Patterns> = LazyLock::new(|| {
    let [month, weekday] = day::name_patterns();
    let day = r"\d\d?(?:st|nd|rd|th)?";
    let whole = format!(
        r"\d{{4}}[-/._](?:\d\d?|{month})[-/._]\d\d?|\d\d?[-/.]\d\d?[-/.]\d{{4}}|{day}\.?[-/ ]{month},?[-/ ]\d{{4}}|{month} +{day},? \d{{4}}|[IWEF]?20\d{{6}}"
    );
    let other = format!(
        r"[IWEF]\d{{4}}|\d{{8}}|\d{{1,4}}[-/.]\d\d?(?:[-/.]\d{{1,4}})?|{month}(?: +|-){day}|\d\d?[- ]{month}|\d\d?[-/]{month}[-/]\d\d"
    );
    let date = format!(
        r"(?:{weekday},? +)?(?:(?:{whole})(?: {weekday}| at)?(?:[Tt]|[-_:,;|@\[\]\s]+)|(?:{other})(?:[T_]|,?\s+| @ ))"
    );
    let compile = |text: &str| {
        let ascii = text.replace(r"\d", "[0-9]").replace(r"\b", r"(?-u:\b)");
        Regex::new(&ascii).expect("a valid pattern")
    };
    Patterns {
        stamp: compile(&format!(
            r"(?:^\[?20\d\d {month} +{day} |\b(?:{date})?)\d\d?:\d\d:\d\d"
        )),
        later_date: compile(&format!(
            r"^[-,|)\[\]\s]+(?:{weekday},? +)?(?:{whole})\b(?:[T ]\d\d?:)?"
        )),
        other_date: compile(
            r"(?:(?:^|[\s\[])20\d\d(?:[-/.][\dW]|[^[:ascii:]])|\d[-/.]20\d\d\b|\d\.?[-/ ][^\s\d][^\s\dA-Z]{2,}[-/ ]20\d\d\b)\S*(?:\s+\S+){0,3}\s*$",
        ),
        short_time: compile(r"(\d\d?):(\d\d?)(?::(\d\d?))?|T(\d\d)(\d\d)(\d\d)"),
    }
});

#[derive(Clone, Copy, Debug)]
pub(crate) struct Stamp {
    /// The time as it is written, counted from 1970.
    pub(crate) local: Nanos,
    pub(crate) zone: Option<Offset>,
    pub(crate) missing: Missing,
}

#[derive(Clone, Debug)]
pub(crate) struct Refusal {
    text: String,
    /// With the way out.
    why: String,
    /// The rest of the timestamp, if only its zone is unclear.
    pub(crate) without_zone: Option<Stamp>,
}

pub(crate) type Reading = Result<Stamp, Refusal>;

impl Refusal {
    pub(crate) fn new(text: &str, why: &str) -> Refusal {
        Refusal {
            text: format!("{text:.80}"),
            why: why.to_owned(),
            without_zone: None,
        }
    }
}

impl From<Refusal> for String {
    fn from(Refusal { text, why, .. }: Refusal) -> String {
        format!("cannot read the time `{text}`: {why}")
    }
}

/// The timestamps in free text, with their places. `given` is the user's zone, which settles an abbreviation.
pub(crate) fn in_text(
    text: &str,
    given: Option<Zone>,
) -> impl Iterator<Item = (Range<usize>, Reading)> {
    let mut end = 0;
    std::iter::from_fn(move || {
        let found = PATTERNS.stamp.find_at(text, end)?;
        let before = &text[end..found.start()];
        let (day, clock) = split(found.as_str());
        let mut parts = Parts::new(day, clock, &text[found.end()..], false);
        parts.suffix.add_leading_zone(before);
        let mut start = found.start();
        if day.is_empty()
            && let Some(date) = PATTERNS.other_date.find(before)
        {
            (parts.day, start) = (None, end + date.start());
        }
        end = text.len() - parts.suffix.rest.len();
        Some((start..end, parts.stamp(text[start..end].trim(), given)))
    })
}

/// Reads a text that is one timestamp. Nothing, unless it has a time of day.
pub(crate) fn in_field(text: &str, given: Option<Zone>) -> Option<Reading> {
    let parts = match PATTERNS.stamp.find(text).filter(|it| it.start() == 0) {
        Some(found) => {
            let (day, clock) = split(found.as_str());
            Parts::new(day, clock, &text[found.end()..], true)
        }
        None => {
            let groups = PATTERNS.short_time.captures(text)?;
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
    let is_comment = parts.suffix.has_offset() && (rest.starts_with('(') || rest.starts_with("m="));
    Some(parts.stamp(text, given).and_then(|stamp| match rest.is_empty() || is_comment {
        true => Ok(stamp),
        false => Err(Refusal::new(text, &format!("`{rest:.40}` is no known zone; write the zone as an offset, such as `+01:00`"))),
    }))
}

/// The nanoseconds since 1970. Nothing, unless the field has a date and a time of day.
pub(crate) fn instant(text: &str, given: Option<Zone>) -> Option<Result<Nanos, String>> {
    // This is faster, but would skip a zone in brackets.
    if !text.ends_with(']')
        && let Ok(time) = text.parse::<jiff::Timestamp>()
    {
        return time.as_nanosecond().try_into().ok().map(Ok);
    }
    let stamp = match in_field(text, given)? {
        Ok(stamp) => Some(stamp).filter(|it| it.missing == Missing::Nothing)?,
        Err(refusal) => return Some(Err(refusal.why)),
    };
    let offset = match (stamp.zone, given) {
        (Some(offset), _) => Ok(offset),
        (None, Some(zone)) => match zone.offsets_of(stamp.local) {
            [first, second] if first == second => Ok(first),
            _ => Err(zone.ambiguity()),
        },
        (None, None) => Err(
            "expected a time with its zone; give that of the log, as in `--time-zone UTC`"
                .to_owned(),
        ),
    };
    offset
        .map(|it| stamp.local.checked_sub(it.nanos()))
        .transpose()
}

/// The date, hour, minute and second in a match of [`Patterns::stamp`].
fn split(text: &str) -> (&str, [&str; 3]) {
    let (head, tail) = text.split_at(text.len() - ":00:00".len());
    let day = head.trim_end_matches(|it: char| it.is_ascii_digit());
    (day, [&head[day.len()..], &tail[1..3], &tail[4..]])
}

struct Parts<'a> {
    day: Option<Day>,
    /// The second may be empty.
    clock: [&'a str; 3],
    /// With its separator.
    fraction: &'a str,
    suffix: Suffix<'a>,
}

impl<'a> Parts<'a> {
    fn new(date: &str, clock: [&'a str; 3], after: &'a str, is_field: bool) -> Parts<'a> {
        let group = |text: &'a str, separators: &[char]| {
            let digits = text.strip_prefix(separators)?;
            let rest = digits.trim_start_matches(|it: char| it.is_ascii_digit());
            (rest.len() < digits.len()).then_some(rest)
        };
        let groups = std::iter::successors(group(after, &['.', ',', ':']), |it| group(it, &['.']));
        let rest = groups.last().unwrap_or(after);
        let mut day = Day::parse(date);
        let years = day.as_ref().map_or(0..0, Day::later_years);
        let mut suffix = Suffix::default();
        suffix.read(rest, years, is_field);
        if date.is_empty()
            && let Some(later) = PATTERNS.later_date.find(suffix.rest)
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
        let digits = digits.bytes().filter(u8::is_ascii_digit).chain([b'0'; 9]);
        let nanos = digits
            .take(9)
            .fold(0, |sum, it| sum * 10 + i32::from(it - b'0'));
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
        })
    }

    fn stamp(&self, text: &str, given: Option<Zone>) -> Reading {
        let stamp = self
            .without_zone()
            .ok_or_else(|| Refusal::new(text, NOT_VALID))?;
        match self.suffix.offset(stamp.local, stamp.missing, given) {
            Ok(zone) => Ok(Stamp { zone, ..stamp }),
            Err(why) => Err(Refusal {
                without_zone: Some(stamp),
                ..Refusal::new(text, &why)
            }),
        }
    }
}

//! Finds the timestamps in free text, which often lack the zone, the year or the whole date.

use std::sync::LazyLock;

use jiff::civil::{Date, Time};
use regex::Regex;

use crate::date::Missing;
use crate::time::{self, Nanos, SECOND};
use crate::unit::Unit;
use crate::zone::Offset;

/// The year of dates that have none, until it is inferred.
const LEAP_YEAR: i16 = 1972;

/// Names of zones, and their hours east of UTC. Ambiguous ones, such as `CST` and `IST`, are left out.
const ZONES: [(&str, i64); 15] = [
    ("PST", -8),
    ("PDT|MST", -7),
    ("MDT", -6),
    ("EST", -5),
    ("EDT", -4),
    ("UTC|GMT|WET", 0),
    ("CET|WEST|BST", 1),
    ("CEST|EET|SAST", 2),
    ("EEST|MSK", 3),
    ("HKT|SGT|AWST", 8),
    ("JST|KST", 9),
    ("AEST", 10),
    ("AEDT", 11),
    ("NZST", 12),
    ("NZDT", 13),
];

/// It also matches dates that are then refused, so that their times are not taken for times without a date.
static STAMP: LazyLock<Regex> = LazyLock::new(|| {
    let month = "(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)";
    let date = format!(
        r"[IWEF]\d{{4}}|\d{{8}}|\d{{1,4}}[-/.]\d\d?(?:[-/.]\d{{1,4}})?|\d\d[-/ ]{month}[-/ ]\d{{4}}|{month} +\d\d?(?:,? \d{{4}})?"
    );
    let time = r"\d\d?:\d\d:\d\d(?:[.,]\d+|:\d{3})?(?: [AP]M\b)?";
    let names = ZONES.map(|(names, _)| names).join("|");
    let zone = format!(
        r"(?: (?:GMT|UTC)[+-]\d\b|(?:Z| (?:{names})\b)?(?: ?[+-]\d\d:?\d\d\b|[+-]\d\d\b)?)"
    );
    Regex::new(&format!(
        r"(?-u)\b(?:(?:{date})(?:[T_]|,?\s+| @ ))?{time}{zone}"
    ))
    .expect("a valid pattern")
});

#[derive(Clone, Copy, Debug)]
pub(super) struct Stamp {
    /// The time as it is written, counted from 1970.
    pub(super) local: Nanos,
    pub(super) zone: Option<Offset>,
    pub(super) missing: Missing,
}

/// Parses timestamps. It keeps the latest date, since most lines repeat it.
#[derive(Debug, Default)]
pub(super) struct Stamps(Option<(String, Date, Missing)>);

impl Stamps {
    /// Appends the timestamps of a text, from the last. An error has the one that is not understood.
    pub(super) fn find(&mut self, text: &str, found: &mut Vec<Result<Stamp, String>>) {
        let before = found.len();
        // A prefix has one for each wrapper.
        let texts = STAMP.find_iter(text).take(8).map(|it| it.as_str());
        found.extend(texts.map(|it| self.parse(it).ok_or_else(|| it.to_owned())));
        found[before..].reverse();
        // journald's `short-unix` puts seconds with a fraction before the line.
        if found.len() == before || text.as_bytes().get(10) == Some(&b'.') {
            found.extend(since_1970(text).map(Ok));
        }
    }

    /// The timestamp at the start of a line, or after a collector's prefix. A later one is part of the message.
    pub(super) fn leading(&mut self, text: &str) -> Option<Stamp> {
        const PREFIX_WORDS: usize = 3;
        let found = STAMP.find(text).filter(|it| {
            text[..it.start()]
                .split_whitespace()
                .nth(PREFIX_WORDS)
                .is_none()
        });
        found
            .and_then(|it| self.parse(it.as_str()))
            .or_else(|| since_1970(text))
    }

    fn parse(&mut self, text: &str) -> Option<Stamp> {
        let (head, tail) = text.split_once(':')?;
        let day = head.trim_end_matches(|it: char| it.is_ascii_digit());
        if self.0.as_ref().is_none_or(|it| it.0 != day) {
            self.0 = date(day).map(|(date, missing)| (day.to_owned(), date, missing));
        }
        let &(_, date, missing) = self.0.as_ref()?;
        let (fraction, rest) = match tail[5..].strip_prefix(['.', ',', ':']) {
            Some(rest) => rest.split_at(rest.bytes().take_while(u8::is_ascii_digit).count()),
            None => ("", &tail[5..]),
        };
        let digits = fraction.bytes().chain([b'0'; 9]).take(9);
        let nanos = digits.fold(0, |sum, it| sum * 10 + i32::from(it - b'0'));
        let hour: i8 = head[day.len()..].parse().ok()?;
        let (hour, zone) = match rest.split_at_checked(3) {
            Some((" AM", zone)) => (hour % 12, zone),
            Some((" PM", zone)) => (hour % 12 + 12, zone),
            _ => (hour, rest),
        };
        let time = Time::new(
            hour,
            tail[..2].parse().ok()?,
            tail[3..5].parse().ok()?,
            nanos,
        )
        .ok()?;
        let zone = match zone.trim() {
            "" => None,
            "Z" => Some(Offset::UTC),
            zone => Some(zone_of(zone)?),
        };
        let local = time::since_1970(date.to_datetime(time)).filter(|it| *it >= 0)?;
        Some(Stamp {
            local,
            zone,
            missing,
        })
    }
}

/// An offset overrides the name before it.
fn zone_of(text: &str) -> Option<Offset> {
    if let Some(sign) = text.find(['+', '-']) {
        return text[sign..].parse().ok();
    }
    let (_, hours) = ZONES
        .iter()
        .find(|(names, _)| names.split('|').any(|it| it == text))?;
    Offset::east(hours * 3600 * SECOND)
}

fn date(text: &str) -> Option<(Date, Missing)> {
    let text = text.replace(['-', '/', '.', ',', '@', '_', 'T'], " ");
    let parse = |text: &str, format: &str| Date::strptime(format, text).ok();
    let in_any_year = |text: &str, format| {
        Some((
            parse(&format!("{LEAP_YEAR} {text}"), format)?,
            Missing::Year,
        ))
    };
    let whole = |format| Some((parse(text.trim(), format)?, Missing::Nothing));
    match Vec::from_iter(text.split_whitespace())[..] {
        [] => Some((Date::new(LEAP_YEAR, 1, 1).ok()?, Missing::Date)),
        [klog] if klog.len() == 5 => in_any_year(&klog[1..], "%Y %m%d"),
        [_, _] => in_any_year(text.trim(), "%Y %b %d"),
        [year, ..] if year.len() >= 4 => whole("%Y %m %d").or_else(|| whole("%Y%m%d")),
        _ => whole("%d %b %Y").or_else(|| whole("%b %d %Y")),
    }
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
    })
}

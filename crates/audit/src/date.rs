//! Calendar times and zones, as loggers and databases write them.

use std::fmt;
use std::str::FromStr;

use chrono::format::{Parsed, StrftimeItems};
use chrono::{DateTime, FixedOffset, NaiveDateTime, TimeDelta};

/// In none of these can the day be taken for the month.
const FORMATS: [&str; 5] = [
    "%Y-%m-%dT%H:%M:%S%.f",
    "%Y-%m-%d %H:%M:%S%.f",
    "%Y/%m/%d %H:%M:%S%.f",
    "%Y%m%dT%H%M%S%.f",
    "%d/%b/%Y:%H:%M:%S%.f",
];

/// An offset from UTC.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Zone(FixedOffset);

impl Zone {
    pub(crate) const UTC: Zone = Zone(FixedOffset::east_opt(0).expect("a valid offset"));

    pub(crate) fn east(nanos: i64) -> Option<Zone> {
        FixedOffset::east_opt(
            TimeDelta::nanoseconds(nanos)
                .num_seconds()
                .try_into()
                .ok()?,
        )
        .map(Zone)
    }

    /// The nanoseconds by which it is ahead of UTC.
    pub(crate) fn offset(self) -> i64 {
        i64::from(self.0.local_minus_utc()) * 1_000_000_000
    }
}

/// The part of the date that a timestamp lacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Missing {
    Nothing,
    Year,
    Date,
}

/// Shows times with the parts that their log has.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Calendar {
    pub(crate) zone: Option<Zone>,
    pub(crate) missing: Missing,
}

impl Calendar {
    pub(crate) fn show(self, nanos: i64) -> String {
        let time =
            DateTime::from_timestamp_nanos(nanos).with_timezone(&self.zone.unwrap_or(Zone::UTC).0);
        let date = match self.missing {
            Missing::Nothing => "%F ",
            Missing::Year => "%b %-d ",
            Missing::Date => "",
        };
        let zone = self
            .zone
            .map_or("", |it| if it == Zone::UTC { "Z" } else { "%:z" });
        time.format(&format!("{date}%T%.f{zone}")).to_string()
    }
}

impl FromStr for Zone {
    type Err = String;

    fn from_str(text: &str) -> Result<Zone, String> {
        let upper = text.to_ascii_uppercase();
        let offset = match upper.strip_prefix("UTC").or(upper.strip_prefix("GMT")) {
            Some("") => "Z",
            rest => rest.unwrap_or(&upper),
        };
        let mut parsed = Parsed::new();
        chrono::format::parse(&mut parsed, offset, StrftimeItems::new("%#z"))
            .and_then(|()| parsed.to_fixed_offset())
            .map(Zone)
            .map_err(|_| "write the zone as `UTC`, or as an offset such as `+01:00`".to_owned())
    }
}

impl fmt::Display for Zone {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "UTC{}", self.0)
    }
}

/// The nanoseconds since 1970. Nothing, unless the text starts with a date and a time of day.
pub(crate) fn parse(text: &str, default: Option<Zone>) -> Option<Result<i64, String>> {
    let standard =
        DateTime::parse_from_rfc3339(text).or_else(|_| DateTime::parse_from_rfc2822(text));
    if let Ok(time) = standard {
        return time.timestamp_nanos_opt().map(Ok);
    }
    let text = text.replace(',', ".");
    let read = |format| NaiveDateTime::parse_and_remainder(&text, format).ok();
    let (local, rest) = FORMATS.into_iter().find_map(read)?;
    // Go and Java add the name of the zone to its offset.
    let mut words = rest.split([' ', '[', ']']).filter(|it| !it.is_empty());
    let offset = words.clone().find(|it| it.starts_with(['+', '-']));
    let zone = match words.next() {
        Some("UTC" | "GMT") => offset.unwrap_or("UTC").parse(),
        Some(zone) => zone.parse(),
        None => default.ok_or_else(|| {
            "expected a time with its zone; give that of the log, as in `--time-zone UTC`"
                .to_owned()
        }),
    };
    let nanos = |zone: Zone| {
        local
            .and_local_timezone(zone.0)
            .single()?
            .timestamp_nanos_opt()
    };
    zone.map(nanos).transpose()
}

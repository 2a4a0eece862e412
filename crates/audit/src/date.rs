//! Calendar times and zones, as loggers and databases write them.

use std::fmt;
use std::str::FromStr;

use chrono::format::{Parsed, StrftimeItems};
use chrono::{DateTime, FixedOffset, NaiveDateTime};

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

//! Calendar times, as loggers and databases write them.

use std::borrow::Cow;

use jiff::fmt::rfc2822::DateTimeParser;
use jiff::fmt::strtime::BrokenDownTime;

use crate::time::{Nanos, civil, since_1970};
use crate::zone::{Offset, Zone};

/// In none of these can the day be taken for the month.
const FORMATS: [&str; 5] = [
    "%Y-%m-%dT%H:%M:%S%.f",
    "%Y-%m-%d %H:%M:%S%.f",
    "%Y/%m/%d %H:%M:%S%.f",
    "%Y%m%dT%H%M%S%.f",
    "%d/%b/%Y:%H:%M:%S%.f",
];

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
    pub(crate) fn show(self, nanos: Nanos) -> String {
        let offset = self.zone.map(|it| it.offset_at(nanos));
        let time = civil(nanos.saturating_add(offset.map_or(0, Offset::nanos)));
        let date = match self.missing {
            Missing::Nothing => "%F ",
            Missing::Year => "%b %-d ",
            Missing::Date => "",
        };
        let fraction = match time.subsec_nanosecond() {
            0 => "",
            it if it % 1_000_000 == 0 => "%.3f",
            it if it % 1_000 == 0 => "%.6f",
            _ => "%.9f",
        };
        let zone = match offset {
            Some(Offset::UTC) => "Z".to_owned(),
            other => other.map(|it| it.to_string()).unwrap_or_default(),
        };
        format!("{}{zone}", time.strftime(&format!("{date}%T{fraction}")))
    }
}

/// The nanoseconds since 1970. Nothing, unless the text starts with a date and a time of day.
pub(crate) fn parse(text: &str, default: Option<Zone>) -> Option<Result<Nanos, String>> {
    let text = without_digits_below_a_nanosecond(text);
    let standard = text
        .parse()
        .or_else(|_| DateTimeParser::new().parse_timestamp(&*text));
    if let Ok(time) = standard {
        return time.as_nanosecond().try_into().ok().map(Ok);
    }
    let text = text.replace(',', ".");
    let read = |format| BrokenDownTime::parse_prefix(format, &text).ok();
    let (local, length) = FORMATS.into_iter().find_map(read)?;
    let local = since_1970(local.to_datetime().ok()?)?;
    // Go and Java add the name of the zone to its offset.
    let mut words = text[length..]
        .split([' ', '[', ']'])
        .filter(|it| !it.is_empty());
    let offset = words.clone().find(|it| it.starts_with(['+', '-']));
    let offset = match (words.next(), default) {
        (Some("UTC" | "GMT"), _) => offset.unwrap_or("UTC").parse(),
        (Some(zone), _) => zone.parse(),
        (None, Some(zone)) => match zone.offsets_of(local) {
            [first, second] if first == second => Ok(first),
            _ => Err(zone.ambiguity()),
        },
        (None, None) => Err(
            "expected a time with its zone; give that of the log, as in `--time-zone UTC`"
                .to_owned(),
        ),
    };
    offset.map(|it| local.checked_sub(it.nanos())).transpose()
}

fn without_digits_below_a_nanosecond(text: &str) -> Cow<'_, str> {
    let Some((_, rest)) = text.rsplit_once(['.', ',']) else {
        return text.into();
    };
    match rest.bytes().take_while(u8::is_ascii_digit).count() {
        ..=9 => text.into(),
        digits => [&text[..text.len() - rest.len() + 9], &rest[digits..]]
            .concat()
            .into(),
    }
}

//! Time zones: the offsets that logs state, and the zones that users name.

use std::fmt;
use std::str::FromStr;

use jiff::tz::{self, AmbiguousOffset, TimeZone};

use crate::time::{Nanos, SECOND, civil, timestamp};

/// The signs that an offset can have. Some locales write a typographic minus sign or a dash in place of the hyphen.
pub(crate) const SIGNS: [char; 4] = ['+', '-', '−', '–'];

/// An offset from UTC, of less than a day.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Offset(tz::Offset);

impl Offset {
    pub(crate) const UTC: Offset = Offset(tz::Offset::UTC);

    /// The offset that is this far ahead of UTC, or `None` if that is a day or more in either direction.
    pub(crate) fn east(nanos: Nanos) -> Option<Offset> {
        let seconds = i32::try_from(nanos / SECOND).ok();
        let seconds = seconds.filter(|it| it.unsigned_abs() < 24 * 3600)?;
        tz::Offset::from_seconds(seconds).ok().map(Offset)
    }

    /// How far it is ahead of UTC.
    pub(crate) fn nanos(self) -> Nanos {
        Nanos::from(self.0.seconds()) * SECOND
    }
}

impl FromStr for Offset {
    type Err = String;

    fn from_str(text: &str) -> Result<Offset, String> {
        let upper = text.to_ascii_uppercase();
        let offset = upper.strip_prefix("UTC").or(upper.strip_prefix("GMT"));
        match (offset, offset.unwrap_or(&upper).trim()) {
            (Some(""), _) | (_, "Z") => Some(Offset::UTC),
            (_, offset) => numeric(offset),
        }
        .ok_or_else(|| "write the zone as `UTC`, or as an offset such as `+01:00`".to_owned())
    }
}

/// Reads `+5`, `+05`, `+5:30`, `+0530` or `+05:30:00`.
fn numeric(text: &str) -> Option<Offset> {
    let digits = text.strip_prefix(SIGNS)?.trim_start();
    let (mut rest, mut seconds) = (digits, 0);
    // The hours have one or two digits. The minutes and the seconds always have two digits.
    let mut width = digits.find(':').unwrap_or(digits.len()).min(2);
    for unit in [3600, 60, 1] {
        let (number, after) = rest.split_at_checked(width)?;
        let is_valid = |it: &Nanos| *it < 60 && !number.starts_with(SIGNS);
        seconds += unit * number.parse().ok().filter(is_valid)?;
        if after.is_empty() {
            return Offset::east(
                seconds
                    * if text.starts_with('+') {
                        SECOND
                    } else {
                        -SECOND
                    },
            );
        }
        (rest, width) = (after.trim_prefix(':'), 2);
    }
    None
}

impl From<tz::Offset> for Offset {
    fn from(offset: tz::Offset) -> Offset {
        Offset(offset)
    }
}

impl fmt::Display for Offset {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sign = if self.0.is_negative() { '-' } else { '+' };
        let minutes = self.0.seconds().unsigned_abs() / 60;
        write!(f, "{sign}{:02}:{:02}", minutes / 60, minutes % 60)
    }
}

/// An offset from UTC, or a zone of the IANA database, such as `Europe/Berlin`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Zone(Rules);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Rules {
    Fixed(Offset),
    /// The rules are leaked, and so kept until the process exits, because a `Zone` must be `Copy`.
    Named(&'static TimeZone),
}

impl Zone {
    pub(crate) fn fixed(offset: Offset) -> Zone {
        Zone(Rules::Fixed(offset))
    }

    pub(crate) fn is_named(self) -> bool {
        matches!(self.0, Rules::Named(_))
    }

    /// The error message for a local time that this zone repeats or skips when its clocks change.
    pub(crate) fn ambiguity(self) -> String {
        format!(
            "{self} changes its clocks at this time, so the time's offset is not known; give it, as in `--time-zone=FILE=+02:00`, and split a file that has both offsets"
        )
    }

    /// The zone's offset at a time that is given in UTC.
    pub(crate) fn offset_at(self, time: Nanos) -> Offset {
        match self.0 {
            Rules::Fixed(offset) => offset,
            Rules::Named(zone) => Offset(zone.to_offset(timestamp(time))),
        }
    }

    /// The offsets of the zone during the year that starts at `from`, except for offsets whose abbreviation differs from `name`.
    pub(crate) fn offsets_called(self, name: &str, from: Nanos) -> impl Iterator<Item = Offset> {
        const SEASON: Nanos = 91 * 24 * 3600 * SECOND;
        // Four samples, a quarter of a year apart, find both summer time and winter time. If the database has only a number such as
        // `+03` as the abbreviation, that offset is kept for any name.
        (0..4).filter_map(move |seasons| match self.0 {
            Rules::Fixed(offset) => Some(offset),
            Rules::Named(zone) => {
                let info = zone.to_offset_info(timestamp(from.saturating_add(seasons * SEASON)));
                let own = info.abbreviation();
                (own.eq_ignore_ascii_case(name) || own.starts_with(SIGNS))
                    .then_some(Offset(info.offset()))
            }
        })
    }

    /// The two offsets for a local time. They differ if a change of the clocks repeats or skips that time, and the earlier comes first.
    pub(crate) fn offsets_of(self, local: Nanos) -> [Offset; 2] {
        let zone = match self.0 {
            Rules::Fixed(offset) => return [offset; 2],
            Rules::Named(zone) => zone,
        };
        match zone.to_ambiguous_timestamp(civil(local)).offset() {
            AmbiguousOffset::Unambiguous { offset } => [offset; 2],
            AmbiguousOffset::Gap { before, after } | AmbiguousOffset::Fold { before, after } => {
                [before, after]
            }
        }
        .map(Offset)
    }
}

impl FromStr for Zone {
    type Err = String;

    fn from_str(text: &str) -> Result<Zone, String> {
        // Names without a region are easy to mistake: `EST` has no summer time, but `CET` has.
        let named = || {
            let zone = TimeZone::get(text).ok().filter(|_| text.contains('/'))?;
            Some(Zone(Rules::Named(Box::leak(Box::new(zone)))))
        };
        let zone = text.parse().ok().map(Zone::fixed).or_else(named);
        zone.ok_or_else(|| {
            "that is not a known zone; write it as `UTC`, as an offset such as `+01:00`, or as a name such as `Europe/Berlin`".to_owned()
        })
    }
}

impl fmt::Display for Zone {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            Rules::Fixed(offset) => write!(f, "UTC{offset}"),
            Rules::Named(zone) => f.write_str(zone.iana_name().unwrap_or_default()),
        }
    }
}

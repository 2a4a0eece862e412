//! Formats a time as a date and a time of day, for reports. It leaves out the year, the date or the time zone if the log does not
//! state them.

use crate::time::{Nanos, civil};
use crate::zone::{Offset, Zone};

/// The part of the date that a timestamp does not state.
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
        // Use the fewest groups of three digits that show the fraction of a second exactly.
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

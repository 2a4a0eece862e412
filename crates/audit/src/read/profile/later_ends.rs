//! A line can end a hold at a later time that it states, as in "will be released at".

use std::collections::BTreeSet;

use super::Meaning;
use super::calendar::{self, DAY};
use super::log::{Log, Mark};
use crate::date::Missing;
use crate::event::Op;
use crate::history::History;
use crate::time::{MINUTE, Nanos, SECOND};

/// All zones differ by a multiple of it.
const ZONE_STEP: Nanos = 15 * MINUTE;
/// A line can be logged this long after the time that it announces.
const LONGEST_LAG: Nanos = MINUTE;

/// Moves each `drop` with an expiry to that time.
pub(super) fn apply(history: &mut History, marks: &[Mark], logs: &[Log]) {
    let unit = coarsest_unit(history, marks);
    let drops = marks
        .iter()
        .filter(|mark| mark.meaning == Meaning::Event(Op::Drop));
    for mark in drops {
        let Some(expiry) = mark.expiry else {
            continue;
        };
        let logged = history.records[mark.record].start;
        let mut rest = (expiry - expiry.rem_euclid(unit)).saturating_sub(logged);
        let zone = calendar::zone_of(mark, &logs[mark.log]);
        let ambiguity = match mark.stamp.filter(|_| zone.is_some()) {
            Some(stamp) if stamp.missing == Missing::Nothing => None,
            Some(_) => Some((DAY, "23 hours")),
            None => Some((ZONE_STEP, "14 minutes (or give `--time-zone`)")),
        };
        // Without its date or zone, only the shortest such wait is certain.
        if let Some((period, limit)) = ambiguity {
            rest = rest.saturating_add(LONGEST_LAG).rem_euclid(period) - LONGEST_LAG;
            history.assume(&format!("an announced release follows within {limit}"));
        }
        let record = &mut history.records[mark.record];
        record.start = logged.saturating_add(rest.max(0));
        record.end = record.end.max(record.start);
    }
}

/// A finer time would seem later than the truncated time of the next holder's line.
fn coarsest_unit(history: &History, marks: &[Mark]) -> Nanos {
    let has_fraction = |mark: &&Mark| history.records[mark.record].start % SECOND != 0;
    let fine = BTreeSet::from_iter(marks.iter().filter(has_fraction).map(|mark| mark.log));
    if marks.iter().all(|mark| fine.contains(&mark.log)) {
        SECOND / 1000
    } else {
        SECOND
    }
}

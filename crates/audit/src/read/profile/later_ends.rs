//! A line can end a hold at a later time that it states, as in "will be released at".

use std::collections::BTreeSet;

use super::Meaning;
use super::calendar::{self, DAY};
use super::log::{Log, Mark};
use crate::date::Missing;
use crate::event::Op;
use crate::history::History;
use crate::time::{MINUTE, Nanos, SECOND};

/// The minutes by which some zones are ahead of UTC. All others differ from it by whole hours.
const ODD_ZONES: [Nanos; 13] = [
    -570, -210, -150, 210, 270, 330, 345, 390, 525, 570, 630, 765, 825,
];
/// A line can be logged this long after the time that it announces.
const LONGEST_LAG: Nanos = SECOND / 100;

/// Moves each `drop` with an expiry to that time.
pub(super) fn apply(history: &mut History, marks: &[Mark], logs: &[Log]) {
    let mut unit = None;
    let drops = marks
        .iter()
        .filter(|mark| mark.meaning == Meaning::Event(Op::Drop));
    for mark in drops {
        let Some(expiry) = mark.expiry else {
            continue;
        };
        let logged = history.records[mark.record].start;
        let mut rest = expiry.saturating_sub(logged);
        let has_zone = calendar::zone_of(mark, &logs[mark.log]).is_some();
        if !has_zone
            || mark
                .stamp
                .is_none_or(|stamp| stamp.missing != Missing::Nothing)
        {
            // Only the shortest wait that fits some date and zone is certain.
            let difference = rest;
            let in_zone = |minutes: Nanos| {
                let wait = difference.saturating_add(minutes * MINUTE + LONGEST_LAG);
                wait.rem_euclid(DAY) - LONGEST_LAG
            };
            let zones = (0..24)
                .map(|hour| 60 * hour)
                .chain(ODD_ZONES)
                .filter(|_| !has_zone);
            rest = zones.map(in_zone).fold(in_zone(0), Nanos::min);
            history.assume(if has_zone {
                "an announced release follows within a day"
            } else {
                "an announced release follows as soon as any time zone allows, which is within an \
                 hour (or give `--time-zone`)"
            });
        }
        let unit = *unit.get_or_insert_with(|| coarsest_unit(history, marks));
        let record = &mut history.records[mark.record];
        let end = logged.saturating_add(rest);
        record.start = logged.max(end - end.rem_euclid(unit));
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

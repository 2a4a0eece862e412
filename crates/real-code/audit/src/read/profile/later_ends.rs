//! Handles log lines that announce the end of a hold for a later time, as in "will be released at".
//!
//! A *hold* is a period in which a client acts as the holder, and a `drop` is the event that ends it. A *mark* is a line that a rule
//! of the profile has matched, and its `expiry` is the announced time. If the line or the announced time has no date or no time
//! zone, the end is only known to lie in a range.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use super::Meaning;
use super::calendar::{self, DAY};
use super::log::{Log, Mark};
use crate::date::Missing;
use crate::event::Op;
use crate::history::{History, Lacks};
use crate::stamp::Stamp;
use crate::time::{MINUTE, Nanos, SECOND};
use crate::zone::Offset;

/// How far a zone can be behind UTC, and ahead of it.
const MOST_BEHIND: Nanos = 12 * 60 * MINUTE;
pub(super) const MOST_AHEAD: Nanos = 14 * 60 * MINUTE;

/// An announced release that cannot be placed on the clock of its log.
#[derive(Clone, Copy)]
pub(super) struct Unplaced {
    pub(super) latest: Nanos,
    pub(super) lacks: Lacks,
}

/// Moves each `drop` with an expiry to the earliest time that it can mean. Returns the drops that can also mean a later time, by the
/// index of their record.
pub(super) fn apply(
    history: &mut History,
    marks: &[Mark],
    logs: &[Log],
) -> BTreeMap<usize, Unplaced> {
    let (mut unit, mut unplaced) = (None, BTreeMap::new());
    let drops = marks
        .iter()
        .filter(|mark| mark.meaning == Meaning::Event(Op::Drop));
    for mark in drops {
        let Some(expiry) = mark.expiry else {
            continue;
        };
        let (wait, lacks) = wait(history, mark, expiry, &logs[mark.log]);
        let unit = *unit.get_or_insert_with(|| coarsest_unit(history, marks));
        let record = &mut history.records[mark.record];
        let logged = record.start;
        let [earliest, latest] = [wait.start(), wait.end()].map(|wait| {
            let end = logged.saturating_add(*wait);
            logged.max(end.saturating_sub(end.rem_euclid(unit)))
        });
        (record.start, record.end) = (earliest, record.end.max(earliest));
        if let Some(lacks) = lacks.filter(|_| earliest < latest) {
            unplaced.insert(mark.record, Unplaced { latest, lacks });
        }
    }
    unplaced
}

/// Returns the range of the time from a line to the release that it announces, and what is missing if that time is not exact.
fn wait(
    history: &mut History,
    mark: &Mark,
    expiry: Stamp,
    log: &Log,
) -> (RangeInclusive<Nanos>, Option<Lacks>) {
    let Some(stamp) = mark.stamp else {
        return (0..=Nanos::MAX, Some(Lacks::Date));
    };
    let zone = calendar::zone_of(mark, log);
    // The coarse timestamp has more parts missing, and takes them from the fine timestamp.
    let (coarse, fine, sign) = if stamp.missing >= expiry.missing {
        (stamp, expiry, 1)
    } else {
        (expiry, stamp, -1)
    };
    let dated = coarse.after(coarse.periods_to(fine.local));
    let difference = sign * fine.local.saturating_sub(dated);
    let local = expiry.local.saturating_sub(difference);
    let offset_at = |local| zone.map(|zone| zone.offsets_of(local)[0].nanos());
    // An expiry without a zone is in the zone of its line.
    let stated = expiry.zone.map(Offset::nanos);
    let (least, most) = match (offset_at(local), stated.or(offset_at(expiry.local))) {
        (None, Some(other)) => (-MOST_BEHIND - other, MOST_AHEAD - other),
        (Some(own), Some(other)) => (own - other, own - other),
        (_, None) => (0, 0),
    };
    let wait = difference.saturating_add(least)..=difference.saturating_add(most);
    let lacks = (least < most).then_some(Lacks::Zone);
    if coarse.missing != Missing::Date {
        return (wait, lacks);
    }
    history.assume("an announced release follows within a day");
    match wait.start().rem_euclid(DAY) {
        _ if lacks.is_some() => (0..=DAY, lacks),
        // The line may as well have been written just after the release.
        wait if wait > DAY - MINUTE => (0..=wait, Some(Lacks::Date)),
        wait => (wait..=wait, None),
    }
}

/// Returns the unit to which an announced end is rounded down: a second if some log has only whole seconds, and otherwise a
/// millisecond. A finer time would seem later than the truncated time of the next holder's line.
fn coarsest_unit(history: &History, marks: &[Mark]) -> Nanos {
    let has_fraction = |mark: &&Mark| history.records[mark.record].start % SECOND != 0;
    let fine = BTreeSet::from_iter(marks.iter().filter(has_fraction).map(|mark| mark.log));
    if marks.iter().all(|mark| fine.contains(&mark.log)) {
        SECOND / 1000
    } else {
        SECOND
    }
}

//! Rejects logs in which the audit would have to compare times that have a time zone with times that do not.
//!
//! A time without a zone is called *local*. A `Mark` is a log line that a rule of the profile has matched, and a *hold* is a period
//! in which a client believes that it holds the lock. `MOST_AHEAD` is the largest offset of any zone from UTC.

use std::collections::BTreeMap;

use super::later_ends::MOST_AHEAD;
use super::log::{Log, Mark};
use super::{Meaning, calendar};
use crate::error::Error;
use crate::history::{History, Name};
use crate::time::Nanos;

/// Either all events of one lock that have a zone, or all its events that do not have a zone.
struct Group {
    /// The index of the record of the group's first event.
    first: usize,
    has_several_clients: bool,
    /// From this time to `until`, the clients of the group may have held the lock.
    from: Nanos,
    until: Nanos,
}

/// Fails if a missing zone could change a verdict. The zone does not matter for a process that never holds the lock, for events of
/// different locks, or for holds that are too far apart to overlap in any zone.
pub(super) fn check(history: &mut History, marks: &[Mark], logs: &[Log]) -> Result<(), Error> {
    // If a log does not show whether its process is the holder, the mark for that process does not have a timestamp of its own. The
    // other lines of the log then decide.
    let is_local = |mark: &Mark| match mark.stamp {
        Some(_) => calendar::zone_of(mark, &logs[mark.log]).is_none(),
        None => logs[mark.log].has_local_lines,
    };
    let has_zones = history
        .calendar
        .is_some_and(|calendar| calendar.zone.is_some());
    if !(has_zones && marks.iter().any(is_local)) {
        return Ok(());
    }
    let records = &history.records;
    let only_lock = history.only_lock();
    let periods = Vec::from_iter(logs.iter().map(Log::period));
    // The key is the lock, and whether the times are local.
    let mut groups = BTreeMap::<(Option<Name>, bool), Group>::new();
    for mark in marks
        .iter()
        .filter(|mark| matches!(mark.meaning, Meaning::Event(_)))
    {
        let record = &records[mark.record];
        // A hold can reach only to the start and the end of its log, but a lease can reach beyond them.
        let period = periods[mark.log].filter(|_| history.logs_only_holds);
        let (from, until) = period.unwrap_or((Nanos::MIN, Nanos::MAX));
        let group = groups
            .entry((record.lock.or(only_lock), is_local(mark)))
            .or_insert(Group {
                first: mark.record,
                has_several_clients: false,
                from,
                until,
            });
        group.has_several_clients |= record.client != records[group.first].client;
        (group.from, group.until) = (group.from.min(from), group.until.max(until).max(record.end));
    }
    for (&(lock, _), local) in groups.iter().filter(|((_, is_local), _)| *is_local) {
        if let Some(zoned) = groups.get(&(lock, false))
            && local.from <= zoned.until.saturating_add(MOST_AHEAD)
            && zoned.from <= local.until.saturating_add(MOST_AHEAD)
            && (local.has_several_clients
                || zoned.has_several_clients
                || records[local.first].client != records[zoned.first].client)
        {
            let place = history.place(local.first);
            let message = format!(
                "this time has no zone, but the time at {} has a zone; give the missing zone, as \
                 in `--time-zone=UTC` or `--time-zone={}=+01:00`",
                history.place(zoned.first),
                place.file.as_deref().unwrap_or_default()
            );
            return Err(Error::at(place, message));
        }
    }
    history.assume("times without a zone are UTC, which changes no verdict");
    Ok(())
}

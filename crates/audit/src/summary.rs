//! What a history was understood to contain, so that a wrong field or unit shows.

use std::collections::HashSet;

use crate::error::Error;
use crate::event::{Op, Outcome};
use crate::history::{History, Name, Record};
use crate::time::{MILLISECOND, Nanos, SECOND, is_plain_number, show};

/// Later times are those of a real clock, and not counted from the start of a test.
const YEAR: Nanos = 365 * 86_400 * SECOND;

/// The size of a history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Summary {
    /// The number of locks.
    pub locks: usize,
    /// The number of clients.
    pub clients: usize,
    /// From the first time to the last, if the history has times.
    pub span: Option<Nanos>,
    /// The median lease of the successful acquisitions and renewals.
    pub typical_lease: Option<Nanos>,
    /// A sign that the leases are in another unit.
    pub warning: Option<String>,
}

impl Summary {
    /// `ttl` is the lease of grants that state none, as the user wrote it.
    ///
    /// # Errors
    /// If `ttl` is no duration, or the assumed unit of the times or of the leases is clearly wrong.
    pub fn of(history: &History, ttl: Option<&str>) -> Result<Summary, Error> {
        let records = &history.records;
        if history.has_assumed_unit && counts_days(history) {
            let message = "the times look like a spreadsheet's day numbers; format them as `2026-03-04 10:00:00.250`. \
                If they are milliseconds, pass `--time-unit ms`";
            return Err(Error::at(history.place(0), message));
        }
        let default = ttl.map(|it| history.ttl_unit().duration(it));
        let default = default.transpose().map_err(Error::new)?;
        let leases = || records.iter().filter_map(|it| lease(it, default));
        let typical_lease = median(leases());
        let has_assumed_unit = history.ttl_unit.is_none()
            && (history.has_plain_ttl || ttl.is_some_and(is_plain_number));
        let warning = match typical_lease {
            Some(typical) if has_assumed_unit => check_unit(history, default, typical)?,
            _ => None,
        };
        let bounds = history
            .extents
            .values()
            .filter(|extent| extent.release_lacks.is_none())
            .flat_map(|it| it.from.iter().chain(&it.until))
            .map(|it| it.time);
        let start = history
            .start()
            .map(|it| bounds.clone().fold(it, Nanos::min));
        let end = records.iter().map(|it| it.end).chain(bounds).max();
        Ok(Summary {
            // If only one lock is named, all events belong to it.
            locks: match distinct(records.iter().filter_map(|it| it.lock)) {
                ..=1 => usize::from(!records.is_empty()),
                named => named + usize::from(records.iter().any(|it| it.lock.is_none())),
            },
            clients: distinct(records.iter().map(|it| it.client)),
            span: start.zip(end).map(|(start, end)| end.saturating_sub(start)),
            typical_lease,
            warning,
        })
    }
}

/// Whether the times, read as days since 1900, are within one year of this century and give calls of a few minutes at most.
fn counts_days(history: &History) -> bool {
    let (records, start) = (&history.records, history.start().unwrap_or(0));
    let fits =
        |it: &Record| it.end - start < 366 * MILLISECOND && it.end - it.start < MILLISECOND / 100;
    (36_526..73_051).contains(&(start / MILLISECOND))
        && records.iter().all(fits)
        && records.iter().any(|it| it.start % 1_000 != 0)
}

/// Leases that are too short hide overlaps. Returns a warning if they may be, and an error if they clearly are.
fn check_unit(
    history: &History,
    default: Option<Nanos>,
    typical: Nanos,
) -> Result<Option<String>, Error> {
    let length = |it: &Record| it.end.saturating_sub(it.start);
    let is_short = |it: &Record| lease(it, default).is_some_and(|ttl| ttl < length(it));
    // A coarse clock gives many calls no length.
    let calls = || history.records.iter().filter(|it| length(it) > 0);
    let short = calls().filter(|it| is_short(it)).count();
    let are_most_short = 2 * short > calls().filter_map(|it| lease(it, default)).count();
    // One call can be slow, and every acquisition can wait for its turn.
    let other_call = median(calls().filter(|it| it.op != Op::Acquire).map(length));
    let is_wrong = are_most_short && other_call.map_or(short > 1, |it| typical < it);

    let message = format!(
        "in {}, the typical lease is only {}{}; give the unit of leases with `--ttl-unit`: `s`, `ms`, `us` or `ns`",
        history.ttl_unit().name(),
        show(typical),
        if are_most_short {
            ", and most leases are shorter than their own calls"
        } else {
            ""
        }
    );
    if is_wrong && let Some(first) = history.records.iter().position(is_short) {
        return Err(Error::at(history.place(first), message));
    }
    let is_unusual = typical < SECOND && history.start().is_some_and(|it| it > YEAR);
    Ok((are_most_short || is_unusual).then_some(message))
}

fn lease(record: &Record, default: Option<Nanos>) -> Option<Nanos> {
    match (record.op, record.result) {
        (Op::Acquire, Outcome::Ok) => record.ttl().or(default),
        (Op::Renew, Outcome::Ok) => record.ttl(),
        _ => None,
    }
}

fn median(values: impl Iterator<Item = Nanos>) -> Option<Nanos> {
    let mut values = Vec::from_iter(values);
    let middle = values.len().checked_sub(1)? / 2;
    Some(*values.select_nth_unstable(middle).1)
}

fn distinct(names: impl Iterator<Item = Name>) -> usize {
    // Collecting would first store every repetition.
    let mut seen = HashSet::new();
    names.filter(|it| seen.insert(*it)).count()
}

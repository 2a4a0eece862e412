//! Summarises what the audit understood a history to contain, so that the user notices a wrong field or unit.

use std::collections::HashSet;

use crate::error::Error;
use crate::event::{Op, Outcome};
use crate::history::{History, Name, Record};
use crate::time::{MILLISECOND, Nanos};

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
}

impl Summary {
    /// Summarises a history. `ttl` is the lease of grants that do not state their lease, as the user wrote it.
    ///
    /// # Errors
    /// If `ttl` is not a duration, or the assumed unit of the times is clearly wrong.
    pub fn of(history: &History, ttl: Option<&str>) -> Result<Summary, Error> {
        let records = &history.records;
        if history.has_assumed_unit && counts_days(history) {
            let message = "the times look like a spreadsheet's day numbers; format them as `2026-03-04 10:00:00.250`. \
                If they are milliseconds, pass `--time-unit ms`";
            return Err(Error::at(history.place(0), message));
        }
        let default = ttl.map(|it| history.ttl_unit().duration(it));
        let default = default.transpose().map_err(Error::new)?;
        let typical_lease = median(records.iter().filter_map(|record| lease(record, default)));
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
        })
    }
}

/// Whether the times, read as days since 1900, are within one year of this century and give calls of a few minutes at most.
fn counts_days(history: &History) -> bool {
    // The numbers have been read as milliseconds, so `MILLISECOND` stands for one day here. In a spreadsheet, day 36,526 is 1
    // January 2000, and day 73,051 is 1 January 2100.
    let (records, start) = (&history.records, history.start().unwrap_or(0));
    let fits =
        |it: &Record| it.end - start < 366 * MILLISECOND && it.end - it.start < MILLISECOND / 100;
    (36_526..73_051).contains(&(start / MILLISECOND))
        && records.iter().all(fits)
        && records.iter().any(|it| it.start % 1_000 != 0)
}

/// The result of [`lease`], or `None` if the record states its lease with a unit.
pub(crate) fn plain_lease(record: &Record, default: Option<Nanos>) -> Option<Nanos> {
    lease(record, default).filter(|_| !record.has_ttl_unit)
}

/// The lease of a successful call. `default` applies to acquisitions that do not state their lease.
fn lease(record: &Record, default: Option<Nanos>) -> Option<Nanos> {
    match (record.op, record.result) {
        (Op::Acquire, Outcome::Ok) => record.ttl().or(default),
        (Op::Renew, Outcome::Ok) => record.ttl(),
        _ => None,
    }
}

pub(crate) fn median(values: impl Iterator<Item = Nanos>) -> Option<Nanos> {
    let mut values = Vec::from_iter(values);
    let middle = values.len().checked_sub(1)? / 2;
    Some(*values.select_nth_unstable(middle).1)
}

fn distinct(names: impl Iterator<Item = Name>) -> usize {
    // Collecting would first store every repetition.
    let mut seen = HashSet::new();
    names.filter(|it| seen.insert(*it)).count()
}

//! Infers the unit of times that are plain numbers since 1970, if the user has not given their unit.
//!
//! The size of such a number shows its unit, with one ambiguity. A log may instead count a machine's *uptime*, the time since it
//! started. Seconds since 1970 are as large as the milliseconds of a machine that has run for 12 to 46 days, and microseconds since
//! 1970 are as large as its nanoseconds. The reader therefore first treats each number as such an uptime, which is called the *first
//! reading*. [`place`] decides once all numbers have been read.

use std::collections::BTreeSet;
use std::ops::Range;

use crate::event::{Op, Outcome};
use crate::history::{History, UnixTimes};
use crate::summary::{median, plain_lease};
use crate::time::{DATES, MINUTE, Nanos};
use crate::unit::Unit;

/// The ratio of two neighbouring units.
const STEP: Nanos = 1000;
/// The uptimes that look like times since 1970.
pub(crate) const UPTIMES: Range<Nanos> = DATES.start / STEP..DATES.end / STEP;
/// A time in this range, but outside [`UPTIMES`], shows that the clock is an uptime which has only passed through that range.
const AROUND_UPTIMES: Range<Nanos> = UPTIMES.start / 2..UPTIMES.end * 2;
/// No lock service responds to its typical call faster than this, in nanoseconds.
pub(crate) const SHORTEST_CALL: Nanos = 20_000;
/// If the typical lease is longer than this when read as milliseconds, leases are taken to be in the unit of the times.
const LONGEST_LEASE: Nanos = 24 * 60 * MINUTE;

/// The unit in which the reader first takes a number that looks like a time since 1970 in `unit`.
pub(crate) fn first_reading(unit: Unit) -> Unit {
    match unit {
        Unit::Seconds | Unit::Milliseconds => Unit::Milliseconds,
        Unit::Microseconds | Unit::Nanoseconds => Unit::Nanoseconds,
    }
}

/// Turns the times of the first reading into times since 1970. `units` has the units that the numbers appear to be in.
pub(crate) fn place(history: &mut History, units: &BTreeSet<Unit>) {
    let records = &history.records;
    let times = || records.iter().flat_map(|record| [record.start, record.end]);
    let is_passing = |time: Nanos| AROUND_UPTIMES.contains(&time) && !UPTIMES.contains(&time);
    let own_unit = units.iter().find(|unit| **unit != Unit::Milliseconds);
    let Some(&own_unit) = own_unit.filter(|_| !times().any(is_passing)) else {
        return;
    };
    let has_dates = times().any(|time| time >= AROUND_UPTIMES.end);
    let is_mixed = units.len() > 1 || has_dates && own_unit != Unit::Nanoseconds;
    let may_be_uptime = !(is_mixed || has_dates || are_calls_too_short(history));
    let uptime_unit = may_be_uptime.then(|| first_reading(own_unit));
    // Beside times in several units, leases are read as they are beside dates.
    let unit = if is_mixed {
        history.assume("times count from 1970, in several units");
        Unit::Milliseconds
    } else {
        let mut assumption = format!("times are {} since 1970", own_unit.name());
        assumption.extend(uptime_unit.map(|unit| format!(", or else {}", unit.name())));
        history.assume(&assumption);
        own_unit
    };
    let leases = history.records.iter();
    let typical = median(leases.filter_map(|record| plain_lease(record, None)));
    let lease_unit = if unit == Unit::Seconds || typical > Some(LONGEST_LEASE) {
        unit
    } else {
        Unit::Milliseconds
    };
    if history.ttl_unit.is_none() {
        history.reread_leases(Unit::Milliseconds, lease_unit);
    }
    change_times(history, UPTIMES, |time| time * STEP);
    history.unit = unit;
    history.unix_times = Some(UnixTimes {
        lease_unit,
        uptime_unit,
    });
}

/// Returns the history with its times read as a machine's uptime, if that is possible. Leases that are in the unit of the times
/// change their unit too.
pub(crate) fn as_uptime(history: &History) -> Option<History> {
    let times = history.unix_times?;
    let unit = times.uptime_unit?;
    let mut other = history.clone();
    change_times(&mut other, DATES, |time| time / STEP);
    other.unit = unit;
    other.unix_times = Some(UnixTimes {
        lease_unit: if times.lease_unit == history.unit {
            unit
        } else {
            times.lease_unit
        },
        uptime_unit: None,
    });
    other.reread_leases(history.ttl_unit(), other.ttl_unit());
    Some(other)
}

/// Whether the typical call is too short to be real. Only successful calls to the lock count, because other calls may not leave the
/// process. Calls of length zero are ignored, because a coarse clock produces many of them.
fn are_calls_too_short(history: &History) -> bool {
    let calls = history.records.iter().filter(|record| {
        matches!(record.op, Op::Acquire | Op::Renew | Op::Release) && record.result == Outcome::Ok
    });
    let lengths = calls.map(|call| call.end.saturating_sub(call.start));
    median(lengths.filter(|length| *length > 0)).is_some_and(|length| length < SHORTEST_CALL)
}

fn change_times(history: &mut History, range: Range<Nanos>, change: fn(Nanos) -> Nanos) {
    for record in history.records_with_unmapped() {
        for time in [&mut record.start, &mut record.end] {
            if range.contains(time) {
                *time = change(*time);
            }
        }
        // A call can start with a plain number, and end with a date.
        record.end = record.end.max(record.start);
    }
}

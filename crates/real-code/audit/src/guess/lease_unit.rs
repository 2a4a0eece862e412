//! Leases that are plain numbers, if the user has not given their unit.

use crate::error::Error;
use crate::event::Op;
use crate::history::{History, Record};
use crate::summary::{median, plain_lease};
use crate::time::{MILLISECOND, MINUTE, Nanos, SECOND, show};
use crate::unit::Unit;

/// Later times are those of a real clock, and not counted from the start of a test.
const YEAR: Nanos = 365 * 86_400 * SECOND;

/// A number that gives a shorter lease is not meant in that unit.
const SHORTEST_LEASE: Nanos = 100 * MILLISECOND;

pub(super) const ADVICE: &str =
    "give the unit of leases with `--ttl-unit`: `s`, `ms`, `us` or `ns`";

/// The unit in which the leases would look more usual. `default` is the lease of grants that state none.
pub(super) fn other_unit(history: &History, default: Option<Nanos>) -> Result<Option<Unit>, Error> {
    let lease = |record: &Record| plain_lease(record, default);
    let leases = || history.records.iter().filter_map(lease);
    let Some(typical) = median(leases()) else {
        return Ok(None);
    };
    let length = |record: &Record| record.end.saturating_sub(record.start);
    let is_short = |record: &Record| lease(record).is_some_and(|ttl| ttl < length(record));
    // A coarse clock gives many calls no length.
    let calls = || history.records.iter().filter(|record| length(record) > 0);
    let short = calls().filter(|call| is_short(call)).count();
    let are_most_short = 2 * short > calls().filter_map(lease).count();
    // One call can be slow, and every acquisition can wait for its turn.
    let other_call = median(calls().filter(|call| call.op != Op::Acquire).map(length));
    let is_wrong = are_most_short && other_call.map_or(short > 1, |call| typical < call);
    if is_wrong && let Some(first) = history.records.iter().position(is_short) {
        let message = format!(
            "if leases are in {}, the typical lease is only {}, and most leases are shorter than \
             the calls that request them; {ADVICE}",
            history.ttl_unit().name(),
            show(typical),
        );
        return Err(Error::at(history.place(first), message));
    }
    // 1800 and 3600 are round in seconds, and 1500 and 30000 in milliseconds.
    let number = typical / history.ttl_unit().nanos();
    let is_round_in_milliseconds = number % (SECOND / MILLISECOND / 2) == 0;
    let is_round_in_seconds = number % (5 * MINUTE / SECOND) == 0 && !is_round_in_milliseconds;
    let (unit, is_unit_inferred) = (history.ttl_unit(), history.unix_times.is_some());
    let fits = |unit: Unit| number.saturating_mul(unit.nanos()) >= SHORTEST_LEASE;
    Ok(if unit == Unit::Seconds {
        let are_whole_minutes = typical % MINUTE == 0 && !is_round_in_milliseconds;
        let is_doubtful = if is_unit_inferred {
            fits(Unit::Milliseconds) && !are_whole_minutes
        } else {
            typical > 60 * MINUTE && is_round_in_milliseconds
        };
        is_doubtful.then_some(Unit::Milliseconds)
    } else if unit != history.unit && fits(history.unit) {
        Some(history.unit)
    } else {
        // Leases that do not share the unit of the times are as doubtful as beside dates.
        let has_real_clock = history.start().is_some_and(|start| start > YEAR);
        let look_like_seconds = leases().min() < Some(SECOND) || is_round_in_seconds;
        (are_most_short || (has_real_clock || unit != history.unit) && look_like_seconds)
            .then_some(Unit::Seconds)
    })
}

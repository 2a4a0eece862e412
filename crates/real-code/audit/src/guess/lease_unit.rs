//! Decides whether the leases of a log may be in another unit than the audit has assumed.
//!
//! This concerns only *plain* leases, which are numbers without a unit, as in `ttl=30`, and only if the user has not passed
//! `--ttl-unit`. The *typical* lease is the median. The section "The unit of leases" of `docs/internals/audit-rules.md` lists the
//! cases.

use crate::error::Error;
use crate::event::Op;
use crate::history::{History, Record};
use crate::summary::{median, plain_lease};
use crate::time::{MILLISECOND, MINUTE, Nanos, SECOND, show};
use crate::unit::Unit;

/// If a log starts later than this, its times come from a real clock, and are not counted from the start of a test.
const YEAR: Nanos = 365 * 86_400 * SECOND;

/// If a unit would make a lease shorter than this, the lease is assumed not to be in that unit.
const SHORTEST_LEASE: Nanos = 100 * MILLISECOND;

pub(super) const ADVICE: &str =
    "give the unit of leases with `--ttl-unit`: `s`, `ms`, `us` or `ns`";

/// Returns a second unit in which the leases would look more usual, if there is such a unit. `default` is the lease of acquisitions
/// that do not state their lease. It is an error if the assumed unit is clearly wrong.
pub(super) fn other_unit(history: &History, default: Option<Nanos>) -> Result<Option<Unit>, Error> {
    let lease = |record: &Record| plain_lease(record, default);
    let leases = || history.records.iter().filter_map(lease);
    let Some(typical) = median(leases()) else {
        return Ok(None);
    };
    let length = |record: &Record| record.end.saturating_sub(record.start);
    let is_short = |record: &Record| lease(record).is_some_and(|ttl| ttl < length(record));
    // With a coarse clock, many calls start and end at the same time. Such calls are left out.
    let calls = || history.records.iter().filter(|record| length(record) > 0);
    let short = calls().filter(|call| is_short(call)).count();
    let are_most_short = 2 * short > calls().filter_map(lease).count();
    // Leases that are shorter than their calls do not prove a wrong unit: a single call can be slow, and every acquisition can wait
    // for its turn. So the typical lease must also be shorter than the typical call that is not an acquisition.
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
    // `number` is the typical lease as the log writes it. A multiple of 500, such as 1500 or 30000, looks like milliseconds. Any
    // other multiple of 300, such as 1800 or 3600, looks like seconds.
    let number = typical / history.ttl_unit().nanos();
    let is_round_in_milliseconds = number % (SECOND / MILLISECOND / 2) == 0;
    let is_round_in_seconds = number % (5 * MINUTE / SECOND) == 0 && !is_round_in_milliseconds;
    // `unit` is the assumed unit of the leases, and `history.unit` is the unit of the times. The unit of the times is *inferred* if
    // the times look like Unix times.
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
        // If the leases do not share the unit of the times, their unit is as uncertain as in a log whose times are dates.
        let has_real_clock = history.start().is_some_and(|start| start > YEAR);
        let look_like_seconds = leases().min() < Some(SECOND) || is_round_in_seconds;
        (are_most_short || (has_real_clock || unit != history.unit) && look_like_seconds)
            .then_some(Unit::Seconds)
    })
}

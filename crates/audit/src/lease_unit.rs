//! Leases that are plain numbers, if the user has not given their unit. A wrong unit hides overlaps, or makes them up.

use crate::check::{Options, check};
use crate::error::Error;
use crate::event::Op;
use crate::history::{History, Record};
use crate::report::{Report, Verdict};
use crate::summary::{lease, median, typical_lease};
use crate::time::{FOREVER, MILLISECOND, MINUTE, Nanos, SECOND, is_plain_number, show};
use crate::unit::Unit;

/// Later times are those of a real clock, and not counted from the start of a test.
const YEAR: Nanos = 365 * 86_400 * SECOND;

const ADVICE: &str = "give the unit of leases with `--ttl-unit`: `s`, `ms`, `us` or `ns`";

/// Like [`check`]. If the leases look as if they had another unit, a verdict that would differ in that unit is only
/// *possible*. `ttl` is [`Options::ttl`] as the user wrote it.
///
/// # Errors
/// Those of [`check`], and if the assumed unit is clearly wrong.
pub fn check_in_likely_units(
    history: &History,
    options: &Options,
    ttl: Option<&str>,
) -> Result<Report, Error> {
    let mut report = check(history, options)?;
    let is_option_plain = ttl.is_some_and(is_plain_number);
    let is_assumed = history.ttl_unit.is_none() && (history.has_plain_ttl || is_option_plain);
    let Some(unit) = other_unit(history, options.ttl, is_assumed)? else {
        return Ok(report);
    };
    let assumed = history.ttl_unit();
    let converted = |ttl: Nanos| {
        let nanos = i128::from(ttl) * i128::from(unit.nanos()) / i128::from(assumed.nanos());
        let finite = nanos.try_into().ok().filter(|_| ttl != FOREVER);
        finite.unwrap_or(FOREVER).max(1)
    };
    let (mut history, mut options) = (history.clone(), options.clone());
    if history.has_plain_ttl {
        for record in &mut history.records {
            record.set_ttl(record.ttl().map(converted));
        }
    }
    if is_option_plain {
        options.ttl = options.ttl.map(converted);
    }
    let others = check(&history, &options)?.properties;
    for (result, other) in report.properties.iter_mut().zip(others) {
        let [own_weight, other_weight] = [&*result, &other].map(|one| (one.is_note, one.verdict));
        if own_weight == other_weight || result.verdict.min(other.verdict) >= Verdict::NotSeen {
            continue;
        }
        let mut condition = assumed;
        if other_weight < own_weight {
            (*result, condition) = (other, unit);
        }
        result.verdict = Verdict::Possible;
        result.possible += std::mem::take(&mut result.violations);
        for finding in &mut result.findings {
            finding.message += &format!(
                ". That is so if the leases are in {}; {ADVICE}",
                condition.name()
            );
        }
    }
    Ok(report)
}

/// The unit in which the leases would look more usual. `default` is the lease of grants that state none.
fn other_unit(
    history: &History,
    default: Option<Nanos>,
    is_assumed: bool,
) -> Result<Option<Unit>, Error> {
    let Some(typical) = typical_lease(history, default).filter(|_| is_assumed) else {
        return Ok(None);
    };
    let length = |record: &Record| record.end.saturating_sub(record.start);
    let is_short = |record: &Record| lease(record, default).is_some_and(|ttl| ttl < length(record));
    // A coarse clock gives many calls no length.
    let calls = || history.records.iter().filter(|record| length(record) > 0);
    let short = calls().filter(|call| is_short(call)).count();
    let are_most_short = 2 * short > calls().filter_map(|call| lease(call, default)).count();
    // One call can be slow, and every acquisition can wait for its turn.
    let other_call = median(calls().filter(|call| call.op != Op::Acquire).map(length));
    let is_wrong = are_most_short && other_call.map_or(short > 1, |call| typical < call);
    if is_wrong && let Some(first) = history.records.iter().position(is_short) {
        let message = format!(
            "in {}, the typical lease is only {}, and most leases are shorter than their own calls; {ADVICE}",
            history.ttl_unit().name(),
            show(typical),
        );
        return Err(Error::at(history.place(first), message));
    }
    // 1800 and 3600 are round in seconds, and 1500 and 30000 in milliseconds.
    let number = typical / history.ttl_unit().nanos();
    let is_round_in_milliseconds = number % (SECOND / MILLISECOND / 2) == 0;
    let is_round_in_seconds = number % (5 * MINUTE / SECOND) == 0 && !is_round_in_milliseconds;
    let shortest = history
        .records
        .iter()
        .filter_map(|record| lease(record, default))
        .min();
    let has_real_clock = history.start().is_some_and(|start| start > YEAR);
    Ok(if history.ttl_unit() == Unit::Seconds {
        (typical > 60 * MINUTE && is_round_in_milliseconds).then_some(Unit::Milliseconds)
    } else {
        (are_most_short || has_real_clock && (shortest < Some(SECOND) || is_round_in_seconds))
            .then_some(Unit::Seconds)
    })
}

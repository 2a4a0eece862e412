//! Checks a log again with another unit for its times or leases, if the unit is uncertain. A wrong unit can hide an overlap, or show
//! an overlap that did not happen.
//!
//! The unit is uncertain only for a *plain* number, which is written without a unit. For example, a number that looks like a Unix
//! time in seconds can also be a machine's uptime in milliseconds. If two checks disagree about a property, its findings are
//! reported as only *possible*.

use super::comparison::{Reading, doubt_differences};
use super::lease_unit::{self, other_unit};
use crate::check::{Options, check};
use crate::error::Error;
use crate::history::History;
use crate::report::Report;
use crate::time::is_plain_number;
use crate::unit::Unit;
use crate::unix_times::as_uptime;

const TIME_ADVICE: &str = "give the unit of times with `--time-unit`: `s`, `ms`, `us` or `ns`";

/// `ttl` is [`Options::ttl`] as the user wrote it.
pub(super) fn check_in_likely_units(
    history: &History,
    options: &Options,
    ttl: Option<&str>,
) -> Result<Report, Error> {
    let is_option_plain = ttl.is_some_and(is_plain_number);
    let mut report = check_with_likely_leases(history, options, is_option_plain)?;
    if let Some(uptime) = as_uptime(history) {
        let lease_units = [history.ttl_unit(), uptime.ttl_unit()];
        let options = reread_option(options, is_option_plain, lease_units);
        let other = check_with_likely_leases(&uptime, &options, is_option_plain)?;
        let units = [history.unit, uptime.unit];
        doubt_units(&mut report, other, "times", units, TIME_ADVICE);
    }
    Ok(report)
}

fn check_with_likely_leases(
    history: &History,
    options: &Options,
    is_option_plain: bool,
) -> Result<Report, Error> {
    let mut report = check(history, options)?;
    let is_assumed = history.ttl_unit.is_none() && (history.has_plain_ttl || is_option_plain);
    if is_assumed && let Some(unit) = other_unit(history, options.ttl)? {
        let (units, mut reread) = ([history.ttl_unit(), unit], history.clone());
        reread.reread_leases(history.ttl_unit(), unit);
        let other = check(&reread, &reread_option(options, is_option_plain, units))?;
        doubt_units(&mut report, other, "leases", units, lease_unit::ADVICE);
    }
    Ok(report)
}

/// The options with `--ttl` read in the unit `to` instead of the unit `from`. Nothing changes unless the option is a plain number.
fn reread_option(options: &Options, is_plain: bool, [from, to]: [Unit; 2]) -> Options {
    let mut options = options.clone();
    if is_plain {
        options.ttl = options.ttl.map(|ttl| from.reread_lease(ttl, to));
    }
    options
}

/// Marks the findings on which two reports differ as *possible*, and says which unit each finding needs. `numbers` is the word
/// "times" or "leases". `report` was made with `assumed_unit`, and `other` with `other_unit`.
fn doubt_units(
    report: &mut Report,
    other: Report,
    numbers: &str,
    [assumed_unit, other_unit]: [Unit; 2],
    advice: &str,
) {
    doubt_differences(report, other, |reading, _| {
        let unit = match reading {
            Reading::Assumed => assumed_unit,
            Reading::Other => other_unit,
        };
        format!("the {numbers} are in {}; {advice}", unit.name())
    });
}

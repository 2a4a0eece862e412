//! A verdict must not depend on a guess about what a log means.
//!
//! Where a log has a second likely reading, the audit checks that reading too. A verdict on which the two readings differ
//! is only *possible*, and its findings name the option that decides it.

mod comparison;
mod lease_unit;
mod lock_field;
mod new_terms;
mod spare_fields;
mod units;
mod unmapped;

use crate::check::Options;
use crate::error::Error;
use crate::history::History;
use crate::report::Report;

/// Like [`check`](crate::check), but a verdict that would differ in another likely reading of the log is only *possible*.
/// `ttl` is [`Options::ttl`] as the user wrote it.
///
/// # Errors
/// Fails if [`check`](crate::check) fails, or if the assumed unit is clearly wrong.
pub fn check_likely_readings(
    history: &History,
    options: &Options,
    ttl: Option<&str>,
) -> Result<Report, Error> {
    // The guesses are nested, because a finding may disappear only if two of them are wrong.
    let mut report = spare_fields::check(history, &|history| {
        lock_field::check(history, &|history| {
            unmapped::check(history, &|history| {
                new_terms::check(history, &|history| {
                    units::check_in_likely_units(history, options, ttl)
                })
            })
        })
    })?;
    unmapped::doubt_fences(history, &mut report);
    Ok(report)
}

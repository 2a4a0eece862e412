//! Checks a log again for each ignored field whose name suggests that it means `ttl` or `based-on`.
//!
//! An *ignored* (or *spare*) field is a field that the user has not mapped to the audit's format. `ttl` is the length of a lease,
//! and `based-on` is the version of the data from which a write was computed. If the two checks disagree about a property, its
//! findings are reported as only *possible*.

use super::comparison::{Judge, Reading, doubt_differences};
use crate::error::Error;
use crate::history::{History, SpareField, Suggests};
use crate::report::Report;
use crate::time::is_plain_number;

pub(super) fn check(history: &History, judge: Judge<'_>) -> Result<Report, Error> {
    let mut report = judge(history)?;
    for field in &history.spare_fields {
        let ours = match field.suggests {
            _ if field.values.is_empty() => continue,
            // The checker uses such a field when it pairs acquisitions with releases.
            Suggests::Client => continue,
            Suggests::Ttl => "ttl",
            Suggests::BasedOn => "based-on",
        };
        // Numbers that cannot be leases are an error only if the user maps them.
        let Ok(other) = judge(&with_field(history, field)) else {
            continue;
        };
        doubt_differences(&mut report, other, |reading, _| {
            let name = &field.path;
            let verb = match reading {
                Reading::Assumed => "does not mean",
                Reading::Other => "means",
            };
            format!(
                "the ignored field `{name}` {verb} `{ours}`. Pass `--map {ours}={name}` if it does, \
                 and `--map {ours}=-` if it does not"
            )
        });
    }
    Ok(report)
}

/// A copy of the history in which `field` has the meaning that its name suggests.
fn with_field(history: &History, field: &SpareField) -> History {
    let mut other = history.clone();
    for record in &mut other.records {
        let Some(value) = field.of(record) else {
            continue;
        };
        if field.suggests == Suggests::BasedOn {
            record.based_on = Some(value);
        } else if let Ok(ttl @ 1..) = history.ttl_unit().duration(history.text(value)) {
            record.set_ttl(Some(ttl));
            record.has_ttl_unit = !is_plain_number(history.text(value));
            other.has_plain_ttl |= !record.has_ttl_unit;
        }
    }
    other
}

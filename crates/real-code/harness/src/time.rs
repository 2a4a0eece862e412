//! The type for virtual time, which is the simulated time in which `fencepost test` runs its programs, and two ways to format a
//! duration.

use std::time::Duration;

use jiff::fmt::friendly::{Spacing, SpanPrinter};

/// Milliseconds of virtual time.
pub(crate) type Millis = u64;

/// Formats a duration as in `2m30s`, which is a form that files and options accept too.
pub(crate) fn duration_literal(duration: Millis) -> String {
    let printer = SpanPrinter::new().spacing(Spacing::None);
    printer.unsigned_duration_to_string(&Duration::from_millis(duration))
}

/// Formats a duration for a sentence of a report, as in `150 s`.
pub(crate) fn shown_duration(duration: Millis) -> String {
    let nanos = i64::try_from(duration.saturating_mul(1_000_000));
    fencepost_document::duration::format(nanos.unwrap_or(i64::MAX))
}

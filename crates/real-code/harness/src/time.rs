//! Virtual time, and its text.

use std::time::Duration;

use jiff::fmt::friendly::{Spacing, SpanPrinter};

/// Milliseconds of virtual time.
pub(crate) type Millis = u64;

/// As in `2m30s`, which files and options accept too.
pub(crate) fn duration_literal(duration: Millis) -> String {
    let printer = SpanPrinter::new().spacing(Spacing::None);
    printer.unsigned_duration_to_string(&Duration::from_millis(duration))
}

/// As in `150 s`.
pub(crate) fn shown_duration(duration: Millis) -> String {
    let nanos = i64::try_from(duration.saturating_mul(1_000_000));
    fencepost_document::duration::format(nanos.unwrap_or(i64::MAX))
}

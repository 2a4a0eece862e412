//! Virtual time, and its text.

use std::time::Duration;

/// Milliseconds of virtual time.
pub(crate) type Millis = u64;

/// As in `2m30s`, which files and options accept too.
pub(crate) fn duration_literal(duration: Millis) -> String {
    let text = humantime::format_duration(Duration::from_millis(duration));
    text.to_string().replace(' ', "")
}

/// As in `150 s`.
pub(crate) fn shown_duration(duration: Millis) -> String {
    let nanos = i64::try_from(duration.saturating_mul(1_000_000));
    fencepost_document::duration::format(nanos.unwrap_or(i64::MAX))
}

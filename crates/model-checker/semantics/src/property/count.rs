//! Conversion of collection lengths to the `u8` ids of a program.

/// Converts a length to a `u8`. The fallback is never used, because a program has fewer than 256 of each item that is counted
/// here.
pub(super) fn count(length: usize) -> u8 {
    u8::try_from(length).unwrap_or(u8::MAX)
}

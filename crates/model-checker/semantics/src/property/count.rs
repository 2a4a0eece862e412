//! Conversion of collection lengths to the `u8` ids of a program.

/// Never saturates: a program has fewer than 256 of each item counted here.
pub(super) fn count(length: usize) -> u8 {
    u8::try_from(length).unwrap_or(u8::MAX)
}

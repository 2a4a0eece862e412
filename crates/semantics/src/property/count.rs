//! How many there are of something, as a small number.

/// How many there are. A program has fewer than 256 of everything that is counted here.
pub(super) fn count(length: usize) -> u8 {
    u8::try_from(length).unwrap_or(u8::MAX)
}

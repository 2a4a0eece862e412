//! Operations on 64-bit words.

use wide::u8x16;

/// A hash of one word, which is the same in every process.
#[inline]
#[allow(clippy::cast_possible_truncation, reason = "it folds both halves")]
pub(super) fn mix(word: u64) -> u64 {
    let product = u128::from(word ^ 0x2545_F491_4F6C_DD1D) * 0x9E37_79B9_7F4A_7C15;
    product as u64 ^ (product >> 64) as u64
}

#[inline]
#[allow(clippy::cast_possible_truncation, reason = "it returns both halves")]
pub(super) fn split(word: u64) -> (u32, u32) {
    (word as u32, (word >> 32) as u32)
}

/// A hash of several words, which is the same in every process.
#[inline]
pub(super) fn hash(words: impl IntoIterator<Item = u64>) -> u64 {
    words.into_iter().fold(0, |hash, word| mix(hash ^ word))
}

/// One bit for each of the bytes, which is set if the byte has this value.
#[inline(always)]
pub(super) fn equal_bytes(bytes: &[[u8; 16]], value: u8) -> u64 {
    let equal = |bytes: &[u8; 16]| u8x16::new(*bytes).cmp_eq(u8x16::splat(value)).move_mask();
    let masks = bytes
        .iter()
        .rev()
        .map(|it| u64::from(equal(it).cast_unsigned()));
    masks.fold(0, |all, mask| all << 16 | mask)
}

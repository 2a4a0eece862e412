//! Operations on 64-bit words.
//!
//! A *slot* is one 16-bit variable of an unpacked state.

use wide::{i16x8, u8x16};

/// A hash of one word, which is the same in every process.
#[inline]
#[allow(clippy::cast_possible_truncation, reason = "it folds both halves")]
pub(crate) fn mix(word: u64) -> u64 {
    let product = u128::from(word ^ 0x2545_F491_4F6C_DD1D) * 0x9E37_79B9_7F4A_7C15;
    product as u64 ^ (product >> 64) as u64
}

/// The low half and the high half of a word, in that order.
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

/// The bits of either mask.
pub(super) fn union(one: &[u64], other: &[u64]) -> Vec<u64> {
    one.iter()
        .zip(other)
        .map(|(one, other)| one | other)
        .collect()
}

/// One bit for each of the bytes, which is set if the byte has this value.
#[inline(always)]
pub(super) fn equal_bytes(bytes: &[[u8; 16]], value: u8) -> u64 {
    let equal = |bytes: &[u8; 16]| {
        u8x16::from_array(*bytes)
            .simd_eq(u8x16::splat(value))
            .to_bitmask()
    };
    let masks = bytes.iter().rev().map(|it| u64::from(equal(it)));
    masks.fold(0, |all, mask| all << 16 | mask)
}

/// The positions at which two states differ. They are usually few.
#[inline(always)]
pub(super) fn changed_slots(before: &[u16], after: &[u16]) -> impl Iterator<Item = usize> {
    let mut chunks = before.chunks(64).zip(after.chunks(64));
    // `changed` has a bit for each difference in the current chunk that has not been returned yet,
    // and the chunk starts at `end - 64`.
    let (mut changed, mut end) = (0_u64, 0);
    std::iter::from_fn(move || {
        while changed == 0 {
            let (before, after) = chunks.next()?;
            (changed, end) = (unequal_slots(before, after), end + 64);
        }
        let position = end - 64 + changed.trailing_zeros() as usize;
        changed &= changed - 1;
        Some(position)
    })
}

/// One bit for each of at most 64 pairs, which is set if they differ.
#[inline(always)]
fn unequal_slots(left: &[u16], right: &[u16]) -> u64 {
    let ((left, left_rest), (right, right_rest)) = (left.as_chunks(), right.as_chunks());
    let lanes = |chunk: &[u16; 8]| i16x8::from_array(chunk.map(u16::cast_signed));
    let rest = left_rest
        .iter()
        .zip(right_rest)
        .rfold(0, |all, (a, b)| all << 1 | u64::from(a != b));
    left.iter().zip(right).rfold(rest, |all, (a, b)| {
        all << 8 | u64::from(lanes(a).simd_eq(lanes(b)).to_bitmask() ^ 0xFF)
    })
}

//! An invertible hash function.
//!
//! The compact set stores only a part of each hash, and the position in the table implies the rest.
//! Because the hash is invertible, two keys never have the same hash, and the set can recover a key
//! from its hash.
//!
//! The hash multiplies by an odd number, XORs the upper half of the bits into the lower half, and
//! multiplies again. Each of these steps can be undone.

/// A bijection on the keys of this many bits.
#[derive(Clone, Copy, Debug)]
pub(super) struct Mix {
    pub(super) bits: u32,
}

pub(super) const MIN_KEY_BITS: u32 = 16;

impl Mix {
    /// Creates the hash for keys of at most this many bits.
    pub(super) fn new(bits: u32) -> Mix {
        let bits = bits.max(MIN_KEY_BITS);
        Mix { bits }
    }

    fn mask(self) -> u64 {
        u64::MAX >> (u64::BITS - self.bits)
    }

    #[inline]
    pub(super) fn mix(self, key: u64) -> u64 {
        let (mask, half) = (self.mask(), self.bits.div_ceil(2));
        let first = key.wrapping_mul(ODD[0]) & mask;
        (first ^ first >> half).wrapping_mul(ODD[1]) & mask
    }

    pub(super) fn unmix(self, mixed: u64) -> u64 {
        let (mask, half) = (self.mask(), self.bits.div_ceil(2));
        let folded = mixed.wrapping_mul(const { inverse(ODD[1]) }) & mask;
        (folded ^ folded >> half).wrapping_mul(const { inverse(ODD[0]) }) & mask
    }
}

/// The two multipliers. They must be odd, because only odd numbers have an inverse modulo a power
/// of two.
const ODD: [u64; 2] = [0x9E37_79B9_7F4A_7C15, 0xD6E8_FEB8_6659_FD93];

/// Multiplicative inverse modulo 2^64, by Newton iteration.
const fn inverse(odd: u64) -> u64 {
    let mut known = odd;
    while odd.wrapping_mul(known) != 1 {
        known = known.wrapping_mul(2_u64.wrapping_sub(odd.wrapping_mul(known)));
    }
    known
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_hash_is_invertible() {
        for bits in [16, 17, 40, 63, 64] {
            let mix = Mix { bits };
            for key in (0..40_000).map(|it| crate::parallel::word::mix(it) & mix.mask()) {
                assert_eq!(mix.unmix(mix.mix(key)), key);
            }
        }
    }
}

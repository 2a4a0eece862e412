//! Builds the keys of the transition cache.
//!
//! The effect of a group of transitions depends only on the bits of the state that the group reads,
//! its *read set*. These bits are the key under which the effect is cached. They are spread over
//! several 64-bit words of the state, so the bits of each word are rotated into a free position of
//! the key, which then fills few words.
//!
//! The *coarse* copy of a state says of each timer only whether it runs. A key can take bits from
//! that copy too.

use fencepost_document::collections::OrderBy;

use super::columns::{Column, Columns};

#[derive(Clone, Debug)]
pub(super) struct Key {
    pieces: Vec<Piece>,
    /// The bits in use in each word of the key. There is at least one word.
    used: Vec<u64>,
}

/// The bits that one word of the state contributes: word `from` is masked, rotated left, and put
/// into word `to` of the key. Pieces do not overlap, so a key does not lose any information.
#[derive(Clone, Copy, Debug)]
struct Piece {
    from: usize,
    mask: u64,
    rotation: u32,
    to: usize,
    /// Whether no earlier piece goes to the same word.
    is_first: bool,
}

impl Key {
    /// `mask` has the bits of the read set, for each word of the state.
    pub(super) fn new(mask: &[u64]) -> Key {
        let (mut pieces, mut used) = (Vec::new(), vec![0]);
        let mut words: Vec<_> = mask.iter().copied().enumerate().collect();
        words.retain(|(_, mask)| *mask != 0);
        // Place the words with the most bits first. Each goes into the first word of the key in
        // which some rotation fits, with the rotation that gives the smallest number.
        words.order_by(|(_, mask)| mask.count_zeros());
        for (from, mask) in words {
            let place = |(to, used): (usize, &u64)| {
                let free = (0..u64::BITS).filter(|it| mask.rotate_left(*it) & used == 0);
                Some((to, free.min_by_key(|it| mask.rotate_left(*it))?))
            };
            let found = used.iter().enumerate().find_map(place);
            let (to, rotation) = found.unwrap_or((used.len(), 0));
            used.resize(used.len().max(to + 1), 0);
            pieces.push(Piece {
                from,
                mask,
                rotation,
                to,
                is_first: used[to] == 0,
            });
            used[to] |= mask.rotate_left(rotation);
        }
        Key { pieces, used }
    }

    pub(super) fn words(&self) -> usize {
        self.used.len()
    }

    /// The largest key, if keys have one word.
    pub(super) fn max(&self) -> Option<u64> {
        (self.used.len() == 1).then(|| self.used[0])
    }

    /// Writes the keys of the selected states, by their positions in the selection. The words of
    /// the mask beyond the length of a state refer to `coarse`.
    #[inline]
    pub(super) fn write(
        &self,
        states: &Columns,
        coarse: &[Column<u64>],
        selection: &[u8],
        keys: &mut [Column<u64>],
    ) {
        if self.pieces.is_empty() {
            keys[0][..selection.len()].fill(0);
        }
        for piece in &self.pieces {
            let exact = states.words.get(piece.from);
            let from = exact.unwrap_or_else(|| &coarse[piece.from - states.words.len()]);
            let to = keys[piece.to].iter_mut().zip(selection);
            let bits =
                |index: &u8| (from[usize::from(*index)] & piece.mask).rotate_left(piece.rotation);
            if piece.is_first {
                to.for_each(|(key, index)| *key = bits(index));
            } else {
                to.for_each(|(key, index)| *key |= bits(index));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parallel::columns::BATCH;
    use crate::parallel::word::mix;

    #[test]
    fn each_bit_of_the_mask_has_its_own_bit_in_the_key() {
        for seed in 0..200 {
            let sparse = |word: u64| {
                (0..seed % 5).fold(!0, |all, it| all & mix(seed ^ (word << 8) ^ (it << 16)))
            };
            let mask = [0, 1, 2].map(sparse);
            let (key, mut states) = (Key::new(&mask), Columns::new(3));
            let bit = |at: usize| [0, 1, 2].map(|word| u64::from(at / 64 == word) << (at % 64));
            let bits = Vec::from_fn(192, bit);
            states.load(bits.iter().map(|it| &it[..]));
            let mut keys = vec![[!0; BATCH]; key.words()];
            key.write(&states, &[], &states.all(), &mut keys);
            let mut seen = vec![0; key.words()];
            for at in 0..192 {
                let ones: u32 = keys.iter().map(|it| it[at].count_ones()).sum();
                assert_eq!(u64::from(ones), mask[at / 64] >> (at % 64) & 1);
                for (seen, column) in seen.iter_mut().zip(&keys) {
                    assert_eq!(*seen & column[at], 0);
                    *seen |= column[at];
                }
            }
        }
    }

    #[test]
    fn narrow_fields_of_different_words_give_a_small_key() {
        assert_eq!(Key::new(&[0b111 << 40, 0, 0b11 << 62]).max(), Some(31));
    }
}

//! Roots that stand in a line until it is their turn.

use std::collections::VecDeque;

use super::budget::Budget;
use super::store::Root;
use crate::Limit;

/// Roots, in the order in which they came.
#[derive(Debug, Default)]
pub(super) struct Line {
    full: VecDeque<Piece>,
    last: Vec<Root>,
}

/// How many roots make a piece.
const PIECE: usize = 1 << 12;

/// So many roots in as few bits as the largest of their halves needs.
#[derive(Debug)]
struct Piece {
    /// How many bits the halves have.
    bits: (u32, u32),
    words: Box<[u64]>,
}

impl Line {
    /// How many roots there are.
    pub(super) fn len(&self) -> usize {
        self.full.len() * PIECE + self.last.len()
    }

    /// Adds a root.
    #[inline]
    pub(super) fn push(&mut self, root: Root, budget: &Budget) -> Result<(), Limit> {
        if self.last.len() == PIECE {
            let piece = Piece::of(&self.last);
            budget.claim(piece.bytes())?;
            self.full.push_back(piece);
            self.last.clear();
        }
        self.last.push(root);
        Ok(())
    }

    /// Takes about so many of the roots that came first.
    pub(super) fn take(&mut self, most: usize, taken: &mut Vec<Root>, budget: &Budget) {
        taken.clear();
        while taken.len() < most {
            let Some(piece) = self.full.pop_front() else {
                taken.append(&mut self.last);
                return;
            };
            budget.release(piece.bytes());
            taken.extend(piece.roots());
        }
    }

    /// Gives back all memory.
    pub(super) fn clear(&mut self, budget: &Budget) {
        budget.release(self.full.iter().map(Piece::bytes).sum());
        *self = Line::default();
    }

    /// All roots, in their order.
    pub(super) fn iter(&self) -> impl Iterator<Item = Root> + '_ {
        let full = self.full.iter().flat_map(Piece::roots);
        full.chain(self.last.iter().copied())
    }
}

impl Piece {
    fn of(roots: &[Root]) -> Piece {
        let (low, high) = roots.iter().fold((0, 0), |(low, high), root| {
            (low | root & LOW, high | root >> u32::BITS)
        });
        let length = |bits: u64| u64::BITS - bits.leading_zeros();
        let bits = (length(low), length(high));
        let total = (bits.0 + bits.1) as usize;
        let mut words = vec![0; (PIECE * total).div_ceil(64)];
        for (number, root) in roots.iter().enumerate() {
            let short = root & LOW | (root >> u32::BITS) << bits.0;
            let (word, behind) = (number * total / 64, number * total % 64);
            if total > 0 {
                words[word] |= short << behind;
            }
            if behind + total > 64 {
                words[word + 1] = short >> (64 - behind);
            }
        }
        Piece {
            bits,
            words: words.into_boxed_slice(),
        }
    }

    fn roots(&self) -> impl Iterator<Item = Root> + '_ {
        let total = (self.bits.0 + self.bits.1) as usize;
        let mask = u64::MAX.checked_shr(64 - self.bits.0 - self.bits.1);
        let mask = mask.unwrap_or(0);
        (0..PIECE).map(move |number| {
            let (word, behind) = (number * total / 64, number * total % 64);
            let first = self.words.get(word).map_or(0, |first| first >> behind);
            let rest = match behind + total > 64 {
                true => self.words[word + 1] << (64 - behind),
                false => 0,
            };
            let short = (first | rest) & mask;
            let low = short & ((1 << self.bits.0) - 1);
            low | (short >> self.bits.0) << u32::BITS
        })
    }

    fn bytes(&self) -> usize {
        size_of_val(&*self.words)
    }
}

/// The bits of the first half of a root.
const LOW: u64 = u32::MAX as u64;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Limits;

    #[test]
    fn what_is_put_into_the_line_comes_out_in_order() {
        let budget = Budget::new(&Limits::default());
        let roots: [fn(u64) -> Root; 4] = [
            |_| 0,
            |number| number,
            |number| (number << 40) | (number * 7),
            |number| u64::MAX - number * number,
        ];
        for root in roots {
            let mut line = Line::default();
            (0..10_000).for_each(|number| line.push(root(number), &budget).unwrap());
            assert_eq!((line.len(), line.iter().count()), (10_000, 10_000));
            assert!(line.iter().eq((0..10_000).map(root)));
            let (mut all, mut taken) = (Vec::new(), Vec::new());
            while line.len() > 0 {
                line.take(5_000, &mut taken, &budget);
                all.extend_from_slice(&taken);
            }
            assert!(all.into_iter().eq((0..10_000).map(root)));
        }
    }
}

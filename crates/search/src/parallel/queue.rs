//! FIFO queue of state roots, bit-packed in chunks that are charged to the memory budget.

use std::collections::VecDeque;

use super::budget::Budget;
use super::columns::BATCH;
use super::tree::Root;
use crate::Limit;

#[derive(Debug, Default)]
pub(super) struct Queue {
    full: VecDeque<Chunk>,
    last: Vec<Root>,
}

/// [`BATCH`] roots, each half packed to the width of its largest value.
#[derive(Debug)]
struct Chunk {
    bits: (u32, u32),
    words: Box<[u64]>,
}

impl Queue {
    pub(super) fn len(&self) -> usize {
        self.full.len() * BATCH + self.last.len()
    }

    #[inline]
    pub(super) fn push(&mut self, root: Root, budget: &Budget) -> Result<(), Limit> {
        if self.last.len() == BATCH {
            let chunk = Chunk::of(&self.last);
            budget.claim(chunk.bytes())?;
            self.full.push_back(chunk);
            self.last.clear();
        }
        self.last.push(root);
        Ok(())
    }

    /// Replaces the contents of `taken` by the next [`BATCH`] roots, or by all that are left.
    pub(super) fn take(&mut self, taken: &mut Vec<Root>, budget: &Budget) {
        taken.clear();
        match self.full.pop_front() {
            Some(chunk) => {
                budget.release(chunk.bytes());
                taken.extend(chunk.roots());
            }
            None => taken.append(&mut self.last),
        }
    }

    pub(super) fn clear(&mut self, budget: &Budget) {
        budget.release(self.full.iter().map(Chunk::bytes).sum());
        *self = Queue::default();
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = Root> + '_ {
        let full = self.full.iter().flat_map(Chunk::roots);
        full.chain(self.last.iter().copied())
    }
}

impl Chunk {
    fn of(roots: &[Root]) -> Chunk {
        let (low, high) = roots.iter().fold((0, 0), |(low, high), root| {
            (low | root & LOW, high | root >> u32::BITS)
        });
        let length = |bits: u64| u64::BITS - bits.leading_zeros();
        let bits = (length(low), length(high));
        let total = (bits.0 + bits.1) as usize;
        let mut words = vec![0; (BATCH * total).div_ceil(64)];
        for (number, root) in roots.iter().enumerate() {
            let short = root & LOW | (root >> u32::BITS) << bits.0;
            let (word, shift) = (number * total / 64, number * total % 64);
            if total > 0 {
                words[word] |= short << shift;
            }
            if shift + total > 64 {
                words[word + 1] = short >> (64 - shift);
            }
        }
        Chunk {
            bits,
            words: words.into_boxed_slice(),
        }
    }

    fn roots(&self) -> impl Iterator<Item = Root> + '_ {
        let total = (self.bits.0 + self.bits.1) as usize;
        let mask = u64::MAX.checked_shr(64 - self.bits.0 - self.bits.1);
        let mask = mask.unwrap_or(0);
        (0..BATCH).map(move |number| {
            let (word, shift) = (number * total / 64, number * total % 64);
            let first = self.words.get(word).map_or(0, |first| first >> shift);
            let rest = match shift + total > 64 {
                true => self.words[word + 1] << (64 - shift),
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

const LOW: u64 = u32::MAX as u64;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Limits;

    #[test]
    fn roots_are_dequeued_in_order() {
        let budget = Budget::new(&Limits::default());
        let roots: [fn(u64) -> Root; 4] = [
            |_| 0,
            |number| number,
            |number| (number << 40) | (number * 7),
            |number| u64::MAX - number * number,
        ];
        for root in roots {
            let mut queue = Queue::default();
            (0..10_000).for_each(|number| queue.push(root(number), &budget).unwrap());
            assert_eq!((queue.len(), queue.iter().count()), (10_000, 10_000));
            assert!(queue.iter().eq((0..10_000).map(root)));
            let (mut all, mut taken) = (Vec::new(), Vec::new());
            while queue.len() > 0 {
                queue.take(&mut taken, &budget);
                all.extend_from_slice(&taken);
            }
            assert!(all.into_iter().eq((0..10_000).map(root)));
        }
    }
}

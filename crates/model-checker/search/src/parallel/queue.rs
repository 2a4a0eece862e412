//! FIFO queue of state roots, packed in chunks that are charged to the memory budget.
//!
//! A *root* is the 64-bit value that identifies a stored state. It has two 32-bit *halves*, which are indices into tables and are
//! usually small, so a chunk stores only the bits that its roots need.

use std::collections::VecDeque;

use super::budget::Budget;
use super::columns::BATCH;
use super::conversion::Translator;
use super::tree::{Root, Widths};
use crate::Limit;

#[derive(Debug, Default)]
pub(super) struct Queue {
    /// The older roots, in chunks of exactly `BATCH` roots.
    full: VecDeque<PackedRoots>,
    /// The newest roots, which do not fill a chunk yet.
    last: Vec<Root>,
}

/// Roots, with each half packed to the width of its largest value. Each root takes whole bytes.
#[derive(Debug)]
pub(super) struct PackedRoots {
    widths: Widths,
    len: usize,
    bytes: Box<[u8]>,
}

impl Queue {
    pub(super) fn len(&self) -> usize {
        self.full.len() * BATCH + self.last.len()
    }

    pub(super) fn extend(&mut self, mut roots: &[Root], budget: &Budget) -> Result<(), Limit> {
        while let Some((first, rest)) = roots.split_at_checked(BATCH - self.last.len()) {
            self.last.extend_from_slice(first);
            let chunk = PackedRoots::of(&self.last);
            budget.claim(chunk.bytes())?;
            self.full.push_back(chunk);
            self.last.clear();
            roots = rest;
        }
        self.last.extend_from_slice(roots);
        Ok(())
    }

    /// Replaces the contents of `taken` by the next [`BATCH`] roots, or by all that are left. Returns whether there were any.
    pub(super) fn take(&mut self, taken: &mut Vec<Root>, budget: &Budget) -> bool {
        match self.full.pop_front() {
            Some(chunk) => {
                budget.release(chunk.bytes());
                chunk.unpack(taken);
            }
            None => {
                taken.clear();
                taken.append(&mut self.last);
            }
        }
        !taken.is_empty()
    }

    /// Replaces the roots, after the store has changed its encoding.
    pub(super) fn translate(&mut self, translator: &mut Translator, budget: &Budget) {
        for chunk in &mut self.full {
            budget.release(chunk.bytes());
            chunk.translate(translator);
            budget.record(chunk.bytes());
        }
        self.last = translator.translate(&self.last);
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = Root> + '_ {
        let full = self.full.iter().flat_map(PackedRoots::roots);
        full.chain(self.last.iter().copied())
    }
}

impl PackedRoots {
    pub(super) fn of(roots: &[Root]) -> PackedRoots {
        let widths = Widths::of(roots.iter().fold(0, |all, root| all | root));
        let size = widths.total().div_ceil(8) as usize;
        // A root is accessed as a word, so the last one needs padding.
        let mut bytes = vec![0; roots.len() * size + 8];
        for (number, root) in roots.iter().enumerate() {
            bytes[number * size..][..8].copy_from_slice(&widths.pack(*root).to_le_bytes());
        }
        PackedRoots {
            widths,
            len: roots.len(),
            bytes: bytes.into_boxed_slice(),
        }
    }

    pub(super) fn len(&self) -> usize {
        self.len
    }

    pub(super) fn bytes(&self) -> usize {
        self.bytes.len()
    }

    pub(super) fn translate(&mut self, translator: &mut Translator) {
        let roots: Vec<_> = self.roots().collect();
        *self = PackedRoots::of(&translator.translate(&roots));
    }

    /// Replaces the contents of `to` by the roots.
    fn unpack(&self, to: &mut Vec<Root>) {
        to.clear();
        to.extend(self.roots());
    }

    pub(super) fn roots(&self) -> impl Iterator<Item = Root> + '_ {
        let (widths, bytes) = (self.widths, &self.bytes[..]);
        let size = widths.total().div_ceil(8) as usize;
        let mask = u64::MAX.checked_shr(64 - self.widths.total()).unwrap_or(0);
        (0..self.len).map(move |number| {
            let word = bytes[number * size..]
                .first_chunk()
                .map_or(0, |it| u64::from_le_bytes(*it));
            widths.unpack(word & mask)
        })
    }
}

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
            let roots: Vec<_> = (0..10_000).map(root).collect();
            roots
                .chunks(300)
                .for_each(|it| queue.extend(it, &budget).unwrap());
            assert_eq!((queue.len(), queue.iter().count()), (10_000, 10_000));
            assert!(queue.iter().eq((0..10_000).map(root)));
            let (mut all, mut taken) = (Vec::new(), Vec::new());
            while queue.take(&mut taken, &budget) {
                all.extend_from_slice(&taken);
            }
            assert!(all.into_iter().eq((0..10_000).map(root)));
        }
    }
}

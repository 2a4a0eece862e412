//! Lock-free interning of 64-bit words by linear probing, for tree compression. Only growing needs exclusive access.
//!
//! A thread reserves a range of indices. It writes a new word at its next index, and then publishes that index in the
//! table with one compare-and-swap. So indices are stable, and dense except for the unused ends of those ranges.

use std::fmt;
use std::ops::Range;
use std::sync::atomic::Ordering::{Relaxed, SeqCst};
use std::sync::atomic::{AtomicU32, AtomicU64};

use prefetch_index::prefetch_index;

use super::budget::Claim;
use super::compact_set::LOOKAHEAD;
use super::huge_pages::{Atomics32, Atomics64, Pages};
use super::word::mix;
use crate::Limit;

/// The index of a word that is not interned.
pub(super) const ABSENT: u32 = u32::MAX;

pub(super) struct Interner {
    words: Atomics64,
    /// An entry is 0 if empty. Otherwise the bits of `mask` hold an index plus one, and the others are from the hash.
    table: Atomics32,
    /// The table's size minus one. The size is a power of two.
    mask: u32,
    /// The end of the reserved indices.
    reserved: Counter,
}

/// Aligned so that writing it does not evict the fields that every lookup reads.
#[derive(Default)]
#[repr(align(128))]
struct Counter(AtomicU32);

/// An interner has no room for another word.
#[derive(Debug)]
pub(super) struct Full;

/// An interner's memory, borrowed for a loop.
#[derive(Clone, Copy)]
struct View<'a> {
    words: &'a [AtomicU64],
    table: &'a [AtomicU32],
    mask: u32,
}

const MIN_MASK: u32 = (1 << 8) - 1;

/// Indices per reservation. It divides the number of words of every table.
const RESERVATION: u32 = 32;

/// How many words a table of this size holds. Small tables are sparse, so that most lookups need one probe.
fn max_len(capacity: usize) -> usize {
    match capacity.ilog2() {
        ..=15 => capacity / 8,
        16..=18 => capacity / 4,
        _ => capacity / 8 * 7,
    }
}

/// Smaller tables stay in the processor's caches.
const MIN_PREFETCHED_CAPACITY: usize = 1 << 15;

impl Interner {
    pub(super) fn new() -> Interner {
        let capacity = MIN_MASK as usize + 1;
        Interner {
            words: Atomics64::of(Pages::small(8 * max_len(capacity))),
            table: Atomics32::of(Pages::small(4 * capacity)),
            mask: MIN_MASK,
            reserved: Counter::default(),
        }
    }

    #[inline]
    fn view(&self) -> View<'_> {
        View {
            words: self.words.get(),
            table: self.table.get(),
            mask: self.mask,
        }
    }

    #[inline]
    pub(super) fn get(&self, number: u32) -> u64 {
        self.view().get(number)
    }

    #[inline]
    pub(super) fn get_all(&self, numbers: impl Iterator<Item = u32>, words: &mut [u64]) {
        let view = self.view();
        for (word, number) in words.iter_mut().zip(numbers) {
            *word = view.get(number);
        }
    }

    /// Writes the index of each word, or [`ABSENT`].
    pub(super) fn find_all(&self, words: &[u64], numbers: &mut [u32]) {
        let view = self.view();
        if view.table.len() < MIN_PREFETCHED_CAPACITY {
            for (number, word) in numbers.iter_mut().zip(words) {
                *number = view.find(*word).0;
            }
            return;
        }
        // Three stages, each of which prefetches what the next one needs.
        let word_at = |number: u32| (number as usize).min(view.words.len() - 1);
        for first in 0..words.len() + 2 * LOOKAHEAD {
            let stage = |behind: usize| {
                words
                    .get(first.wrapping_sub(behind))
                    .map(|it| (first - behind, *it))
            };
            if let Some((_, word)) = stage(0) {
                prefetch_index(view.table, (hash(word).0 & view.mask) as usize);
            }
            if let Some((at, word)) = stage(LOOKAHEAD) {
                numbers[at] = view.probe(word, |_| true).0;
                prefetch_index(view.words, word_at(numbers[at]));
            }
            if let Some((at, word)) = stage(2 * LOOKAHEAD)
                && (numbers[at] != ABSENT)
                    & (view.words[word_at(numbers[at])].load(Relaxed) != word)
            {
                numbers[at] = view.find(word).0;
            }
        }
    }

    /// Writes the index of each word, and adds those that are new. `spare` is this thread's reservation.
    pub(super) fn intern_all(
        &self,
        words: &[u64],
        numbers: &mut [u32],
        spare: &mut Range<u32>,
    ) -> Result<(), Full> {
        self.find_all(words, numbers);
        let view = self.view();
        let mut next = 0;
        while let Some(skipped) = first_absent(&numbers[next..]) {
            let (number, word) = (&mut numbers[next + skipped], &words[next + skipped]);
            next += skipped + 1;
            if spare.start == spare.end {
                let has_room =
                    |end: u32| ((end as usize) < view.words.len()).then_some(end + RESERVATION);
                let first = self
                    .reserved
                    .0
                    .try_update(Relaxed, Relaxed, has_room)
                    .map_err(|_| Full)?;
                *spare = first..first + RESERVATION;
            }
            *number = view.insert(*word, spare.start);
            spare.start += u32::from(*number == spare.start);
        }
        Ok(())
    }

    /// Doubles the table, unless it has room.
    #[cold]
    pub(super) fn grow(&mut self, claim: &mut Claim) -> Result<(), Limit> {
        let View { words, table, mask } = self.view();
        if (self.reserved.0.load(Relaxed) as usize) < words.len() {
            return Ok(());
        }
        let capacity = 2 * table.len();
        let wider = u32::try_from(capacity - 1).map_err(|_| Limit::States(words.len()))?;
        claim.add(4 * table.len() + 8 * (max_len(capacity) - words.len()))?;
        let mut is_used = vec![0_u64; words.len() / 64 + 1];
        for entry in table {
            let index = (entry.load(Relaxed) & mask) as usize;
            is_used[index / 64] |= 1 << (index % 64);
        }
        let (table, copy) = (
            Pages::zeroed(4 * capacity)?,
            Pages::zeroed(8 * max_len(capacity))?,
        );
        // New pages take no memory until they are written, so this order keeps the peak low.
        self.table = Atomics32::of(Pages::small(0));
        let old = std::mem::replace(&mut self.words, Atomics64::of(copy));
        let len = old.get().len();
        for (new, old) in self.words.get().iter().zip(old.get()) {
            new.store(old.load(Relaxed), Relaxed);
        }
        drop(old);
        table.commit();
        (self.table, self.mask) = (Atomics32::of(table), wider);
        let View { words, table, mask } = self.view();
        for (entry, word) in (1_u32..).zip(&words[..len]) {
            if let Some(ahead) = words.get(entry as usize + 16) {
                prefetch_index(table, (hash(ahead.load(Relaxed)).0 & mask) as usize);
            }
            if is_used[entry as usize / 64] >> (entry % 64) & 1 == 1 {
                let (mut at, tag) = hash(word.load(Relaxed));
                while table[(at & mask) as usize].load(Relaxed) != 0 {
                    at = at.wrapping_add(1);
                }
                table[(at & mask) as usize].store(tag & !mask | entry, Relaxed);
            }
        }
        Ok(())
    }
}

impl fmt::Debug for Interner {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Interner").field(&self.reserved.0).finish()
    }
}

impl View<'_> {
    #[inline]
    fn get(self, number: u32) -> u64 {
        self.words[number as usize].load(Relaxed)
    }

    /// The word's index. That is `spare`, unless the word is there already or another thread adds it first.
    #[inline]
    fn insert(self, word: u64, spare: u32) -> u32 {
        loop {
            let (number, place) = self.find(word);
            if number != ABSENT {
                return number;
            }
            self.words[spare as usize].store(word, Relaxed);
            let entry = hash(word).1 & !self.mask | (spare + 1);
            if self.table[place]
                .compare_exchange(0, entry, SeqCst, Relaxed)
                .is_ok()
            {
                return spare;
            }
        }
    }

    /// The word's index, or [`ABSENT`], and the position where it is or belongs.
    #[inline]
    fn find(self, word: u64) -> (u32, usize) {
        self.probe(word, |number| self.get(number) == word)
    }

    /// As [`View::find`], for the first index with the word's hash that passes a test.
    #[inline]
    fn probe(self, word: u64, is_it: impl Fn(u32) -> bool) -> (u32, usize) {
        let (mut at, tag) = hash(word);
        loop {
            let place = (at & self.mask) as usize;
            let entry = self.table[place].load(SeqCst);
            let number = (entry & self.mask).wrapping_sub(1);
            if entry == 0 || (entry ^ tag) & !self.mask == 0 && is_it(number) {
                return (number, place);
            }
            at = at.wrapping_add(1);
        }
    }
}

/// Most words are known, so this skips whole chunks first.
#[inline]
fn first_absent(numbers: &[u32]) -> Option<usize> {
    let is_known = |chunk: &&[u32; 16]| chunk.iter().fold(true, |all, it| all & (*it != ABSENT));
    let known = 16 * numbers.as_chunks().0.iter().take_while(is_known).count();
    Some(known + numbers[known..].iter().position(|it| *it == ABSENT)?)
}

/// The first position to probe, and the bits that an entry keeps.
#[inline]
fn hash(word: u64) -> (u32, u32) {
    super::word::split(mix(word))
}

#[cfg(test)]
mod tests {
    use std::sync::{Arc, RwLock};

    use super::*;
    use crate::parallel::budget::Budget;
    use crate::{Limits, threads};

    #[test]
    fn threads_that_add_the_same_words_get_the_same_indices() {
        let claim = Claim::new(&Arc::new(Budget::new(&Limits::default())));
        let shared = RwLock::new((Interner::new(), claim));
        // Enough for every kind of table. Each word comes twice in its batch.
        let words: Vec<u64> = (0..200_000).map(|it| ((it / 2) << 40) | (it / 2)).collect();
        let all = threads::each(0..3, |_| {
            let (mut numbers, mut spare) = (vec![0; words.len()], 0..0);
            for (words, numbers) in words.chunks(1000).zip(numbers.chunks_mut(1000)) {
                while shared
                    .read()
                    .unwrap()
                    .0
                    .intern_all(words, numbers, &mut spare)
                    .is_err()
                {
                    let (interner, claim) = &mut *shared.write().unwrap();
                    interner.grow(claim).unwrap();
                }
            }
            numbers
        });
        let (interner, _) = shared.into_inner().unwrap();
        let mut numbers = vec![0; words.len()];
        interner.find_all(&words, &mut numbers);
        assert!(all.iter().all(|it| *it == numbers));
        assert!(numbers.iter().all(|it| *it < 100_000 + 3 * RESERVATION));
        assert!(
            words
                .iter()
                .zip(&numbers)
                .all(|it| interner.get(*it.1) == *it.0)
        );
        let others: Vec<u64> = words.iter().map(|it| !it).collect();
        interner.find_all(&others, &mut numbers);
        assert!(numbers.iter().all(|it| *it == ABSENT));
    }
}

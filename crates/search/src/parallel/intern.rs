//! Interning of 64-bit words by linear probing, for tree compression. Indices are dense and stable.

use prefetch_index::prefetch_index;

use super::huge_pages::Pages;
use super::word::mix;
use crate::Limit;

/// The index of a word that is not interned.
pub(super) const ABSENT: u32 = u32::MAX;

#[derive(Debug, Default)]
pub(super) struct Interner {
    words: Pages,
    len: usize,
    /// An entry is 0 if empty. Otherwise the bits of `mask` hold an index plus one, and the others are from the hash.
    table: Pages,
    /// The table's size minus one. The size is a power of two.
    mask: u32,
}

/// An interner's memory, borrowed for a loop.
#[derive(Clone, Copy)]
struct View<'a> {
    words: &'a [[u8; 8]],
    table: &'a [[u8; 4]],
    mask: u32,
}

const MIN_CAPACITY: usize = 1 << 8;

/// How many words a table of this size holds. Small tables are sparse, so that most lookups need one probe.
fn max_len(capacity: usize) -> usize {
    match capacity.ilog2() {
        ..=15 => capacity / 8,
        16..=18 => capacity / 4,
        _ => capacity / 4 * 3,
    }
}

/// Smaller tables stay in the processor's caches.
const MIN_PREFETCHED_CAPACITY: usize = 1 << 15;

impl Interner {
    pub(super) fn len(&self) -> usize {
        self.len
    }

    #[inline]
    fn view(&self) -> View<'_> {
        View {
            words: self.words.as_chunks().0,
            table: self.table.as_chunks().0,
            mask: self.mask,
        }
    }

    #[inline]
    pub(super) fn get(&self, number: u32) -> u64 {
        self.view().get(number)
    }

    #[inline]
    pub(super) fn get_all(&self, numbers: &[u32], words: &mut [u64]) {
        let view = self.view();
        for (word, number) in words.iter_mut().zip(numbers) {
            *word = view.get(*number);
        }
    }

    /// Writes the index of each word, or [`ABSENT`].
    pub(super) fn find_all(&self, words: &[u64], numbers: &mut [u32]) {
        let view = self.view();
        if view.table.is_empty() {
            return numbers.fill(ABSENT);
        }
        if view.table.len() < MIN_PREFETCHED_CAPACITY {
            for (number, word) in numbers.iter_mut().zip(words) {
                *number = view.find(*word).0;
            }
            return;
        }
        // Each pass loads what the next one needs.
        for word in words {
            prefetch_index(view.table, (hash(*word).0 & view.mask) as usize);
        }
        for (number, word) in numbers.iter_mut().zip(words) {
            *number = view.probe(*word, |_| true).0;
            prefetch_index(view.words, (*number as usize).min(self.len - 1));
        }
        for (number, word) in numbers.iter_mut().zip(words) {
            let known = view.words[(*number as usize).min(self.len - 1)];
            if (*number != ABSENT) & (u64::from_le_bytes(known) != *word) {
                *number = view.find(*word).0;
            }
        }
    }

    /// Writes the index of each word, and adds those that are new. `claim` is called before allocating.
    pub(super) fn intern_all(
        &mut self,
        words: &[u64],
        numbers: &mut [u32],
        claim: &mut impl FnMut(usize) -> Result<(), Limit>,
    ) -> Result<(), Limit> {
        self.find_all(words, numbers);
        for (number, word) in numbers.iter_mut().zip(words).filter(|it| *it.0 == ABSENT) {
            if self.len == self.words.len() / size_of::<u64>() {
                self.grow(&mut *claim)?;
            }
            *number = self.intern(*word);
        }
        Ok(())
    }

    /// There must be room for one more word.
    #[inline]
    fn intern(&mut self, word: u64) -> u32 {
        let (number, place) = self.view().find(word);
        if number != ABSENT {
            return number;
        }
        self.words.as_chunks_mut().0[self.len] = word.to_le_bytes();
        self.len += 1;
        let entry = u32::try_from(self.len).expect("the table has at most 2^32 entries");
        self.table.as_chunks_mut().0[place] = (hash(word).1 & !self.mask | entry).to_le_bytes();
        entry - 1
    }

    #[cold]
    fn grow(&mut self, claim: impl FnOnce(usize) -> Result<(), Limit>) -> Result<(), Limit> {
        let before = self.view().table.len();
        let capacity = (2 * before).max(MIN_CAPACITY);
        let mask = u32::try_from(capacity - 1).map_err(|_| Limit::States(self.len))?;
        claim(4 * (capacity - before) + 8 * (max_len(capacity) - self.len))?;
        let (table, mut words) = (
            Pages::zeroed(4 * capacity)?,
            Pages::zeroed(8 * max_len(capacity))?,
        );
        // New pages take no memory until they are written, so this order keeps the peak low.
        (self.table, self.mask) = (table, mask);
        words[..self.words.len()].copy_from_slice(&self.words);
        self.words = words;
        let (words, table) = (self.words.as_chunks().0, self.table.as_chunks_mut().0);
        for (entry, word) in (1..).zip(&words[..self.len]) {
            let (mut at, tag) = hash(u64::from_le_bytes(*word));
            while table[(at & mask) as usize] != [0; 4] {
                at = at.wrapping_add(1);
            }
            table[(at & mask) as usize] = (tag & !mask | entry).to_le_bytes();
        }
        Ok(())
    }
}

impl View<'_> {
    #[inline]
    fn get(self, number: u32) -> u64 {
        u64::from_le_bytes(self.words[number as usize])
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
            let entry = u32::from_le_bytes(self.table[place]);
            let number = (entry & self.mask).wrapping_sub(1);
            if entry == 0 || (entry ^ tag) & !self.mask == 0 && is_it(number) {
                return (number, place);
            }
            at = at.wrapping_add(1);
        }
    }
}

/// The first position to probe, and the bits that an entry keeps.
#[inline]
fn hash(word: u64) -> (u32, u32) {
    super::word::split(mix(word))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_word_has_one_number() {
        let mut interner = Interner::default();
        // Enough for every kind of table. Each word comes twice in its batch.
        let words: Vec<u64> = (0..400_000).map(|it| ((it / 2) << 40) | (it / 2)).collect();
        let expected: Vec<u32> = (0..400_000).map(|it| it / 2).collect();
        let mut numbers = vec![0; words.len()];
        for (words, numbers) in words.chunks(1000).zip(numbers.chunks_mut(1000)) {
            interner
                .intern_all(words, numbers, &mut |_| Ok(()))
                .unwrap();
        }
        assert!(numbers == expected);
        interner.find_all(&words, &mut numbers);
        assert!(numbers == expected);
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

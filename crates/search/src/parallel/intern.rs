//! Interning of 64-bit words by linear probing, for tree compression. Indices are dense and stable.

use super::huge_pages::Pages;
use super::store::mix;
use crate::Limit;

#[derive(Debug, Default)]
pub(super) struct Interner {
    words: Vec<u64>,
    /// Entries are index + 1; zero is empty.
    table: Pages,
    /// Table size: zero or a power of two.
    capacity: usize,
}

const MIN_CAPACITY: usize = 1 << 8;

/// Tables up to this size are kept sparse, so that most lookups need one probe.
const MAX_SPARSE_CAPACITY: usize = 1 << 18;

/// How many words a table of this size holds.
fn max_len(capacity: usize) -> usize {
    match capacity <= MAX_SPARSE_CAPACITY {
        true => capacity / 4,
        false => capacity / 4 * 3,
    }
}

impl Interner {
    pub(super) fn len(&self) -> usize {
        self.words.len()
    }

    #[inline]
    pub(super) fn get(&self, number: u32) -> u64 {
        self.words[number as usize]
    }

    #[inline]
    pub(super) fn find(&self, word: u64) -> Option<u32> {
        self.probe(word).ok()
    }

    /// The word's index, or the empty position where it belongs.
    #[inline]
    fn probe(&self, word: u64) -> Result<u32, usize> {
        if self.capacity == 0 {
            return Err(0);
        }
        let mut at = hash(word) & (self.capacity - 1);
        loop {
            match self.at(at) {
                0 => return Err(at),
                number if self.words[number as usize - 1] == word => return Ok(number - 1),
                _ => at = (at + 1) & (self.capacity - 1),
            }
        }
    }

    /// Loads the entries of these words into the processor's cache, unless the table is small.
    #[inline]
    pub(super) fn prefetch(&self, words: impl Iterator<Item = u64> + Clone) {
        if self.capacity <= MAX_SPARSE_CAPACITY / 8 {
            return;
        }
        let numbers = words.map(|word| self.at(hash(word) & (self.capacity - 1)));
        std::hint::black_box(numbers.clone().fold(0, |seen, number| seen ^ number));
        let words = numbers.map(|number| self.words[number.saturating_sub(1) as usize]);
        std::hint::black_box(words.fold(0, |seen, word| seen ^ word));
    }

    #[inline]
    fn at(&self, place: usize) -> u32 {
        let bytes = self.table.get(4 * place..);
        bytes
            .and_then(<[u8]>::first_chunk)
            .map_or(0, |bytes| u32::from_le_bytes(*bytes))
    }

    /// Interns a word. `claim` is called before allocating.
    #[inline]
    pub(super) fn number(
        &mut self,
        word: u64,
        claim: impl FnOnce(usize) -> Result<(), Limit>,
    ) -> Result<u32, Limit> {
        match self.probe(word) {
            Ok(number) => Ok(number),
            Err(place) => self.add(word, place, claim),
        }
    }

    #[cold]
    fn add(
        &mut self,
        word: u64,
        place: usize,
        claim: impl FnOnce(usize) -> Result<(), Limit>,
    ) -> Result<u32, Limit> {
        let mut place = place;
        if self.words.len() >= max_len(self.capacity) {
            self.grow(claim)?;
            place = self.probe(word).err().unwrap_or(place);
        }
        let number = u32::try_from(self.words.len())
            .ok()
            .filter(|number| *number < u32::MAX)
            .ok_or(Limit::States(self.words.len()))?;
        self.words.push(word);
        self.write(place, number + 1);
        Ok(number)
    }

    fn grow(&mut self, claim: impl FnOnce(usize) -> Result<(), Limit>) -> Result<(), Limit> {
        let capacity = (2 * self.capacity).max(MIN_CAPACITY);
        let additional = max_len(capacity) - self.words.len();
        claim(size_of::<u32>() * (capacity - self.capacity) + size_of::<u64>() * additional)?;
        self.table = Pages::zeroed(4 * capacity)?;
        self.capacity = capacity;
        let reserved = self.words.try_reserve_exact(additional);
        reserved.map_err(|_| Limit::NoMemory)?;
        for (number, word) in (1..).zip(0..self.words.len()) {
            let place = self.find_vacant(self.words[word]);
            self.write(place, number);
        }
        Ok(())
    }

    fn find_vacant(&self, word: u64) -> usize {
        let mut at = hash(word) & (self.capacity - 1);
        while self.at(at) != 0 {
            at = (at + 1) & (self.capacity - 1);
        }
        at
    }

    fn write(&mut self, place: usize, number: u32) {
        self.table[4 * place..][..4].copy_from_slice(&number.to_le_bytes());
    }
}

#[inline]
#[allow(clippy::cast_possible_truncation, reason = "any bits will do")]
fn hash(word: u64) -> usize {
    mix(word) as usize
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_word_has_one_number() {
        let mut words = Interner::default();
        for turn in 0..2 {
            for word in 0..3_000_u64 {
                let number = words.number(word << 40 | word, |_| Ok(())).unwrap();
                assert_eq!((number, turn < 2), (u32::try_from(word).unwrap(), true));
                assert_eq!(words.get(number), word << 40 | word);
            }
        }
        assert_eq!((words.len(), words.find(1)), (3_000, None));
    }
}

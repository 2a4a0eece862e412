//! Transition cache, keyed by the slots that a group reads (as in LTSmin's PINS cache).
//!
//! A group has the same effect in all states that agree on its read set, so each case is computed
//! once and stored as bit masks. The cache is cleared when full, which affects only speed.

use std::collections::HashMap;
use std::ops::Range;
use std::sync::Arc;

use fencepost_semantics::next_state::TransitionLabel;
use foldhash::fast::FixedState;

use super::budget::{Budget, Claim};
use super::normalise::Renaming;
use super::store::mix;

/// Maps a bundle number and a masked state to a list of *moves*. A move is a keep mask, a flip mask
/// and a trailer word. It describes only the change, so most keys can share their lists.
#[derive(Debug)]
pub(super) struct TransitionCache {
    /// Open addressing: each key is followed by the location of its moves, or 0 if empty.
    entries: Vec<u64>,
    /// Words per key.
    words: usize,
    len: usize,
    /// The number of entries, a power of two.
    capacity: usize,
    moves: Vec<u64>,
    /// Start of the move list with a given hash.
    begins: HashMap<u64, u32, FixedState>,
    /// Interned renamings, one entry per class each.
    names: Vec<Renaming>,
    known: HashMap<Vec<Renaming>, u32, FixedState>,
    claim: Claim,
}

/// The location of a move list.
#[derive(Clone, Copy, Debug)]
pub(super) struct Moves {
    pub(super) first: u32,
    pub(super) count: u16,
}

/// Initial capacity in keys, and maximum total size in words.
const INITIAL_KEYS: usize = 1 << 8;
const MAX_WORDS: usize = 1 << 23;

const SPARSE_BYTES: usize = 1 << 18;

/// Position of the renaming index in a trailer.
const RENAMING_SHIFT: u32 = 40;

impl TransitionCache {
    pub(super) fn new(words: usize, budget: &Arc<Budget>) -> TransitionCache {
        TransitionCache {
            entries: vec![0; INITIAL_KEYS * (words + 1)],
            words,
            len: 0,
            capacity: INITIAL_KEYS,
            moves: Vec::new(),
            begins: HashMap::default(),
            names: Vec::new(),
            known: HashMap::default(),
            claim: Claim::new(budget),
        }
    }

    pub(super) fn bytes(&self) -> usize {
        size_of_val(&*self.entries) + size_of_val(&*self.moves)
    }

    #[inline(always)]
    pub(super) fn find(&self, number: u16, key: &[u64]) -> Option<Moves> {
        let (words, max) = (key.len(), self.capacity - 1);
        let mut at = hash(number, key) & max;
        loop {
            let entry = &self.entries[at * (words + 1)..][..=words];
            let place = entry[words];
            if place == 0 {
                return None;
            }
            // Comparing slices would call `memcmp`.
            let differences = entry.iter().zip(key).map(|(known, key)| known ^ key);
            if differences.fold((place >> 48) ^ (u64::from(number) + 1), |all, it| all | it) == 0 {
                return Some(moves(place));
            }
            at = (at + 1) & max;
        }
    }

    #[inline]
    pub(super) fn moves(&self) -> &[u64] {
        &self.moves
    }

    #[inline]
    pub(super) fn names(&self, number: usize, classes: usize) -> &[Renaming] {
        &self.names[number * classes - classes..][..classes]
    }

    /// Interns a renaming under a non-zero index. `None` on overflow.
    pub(super) fn number_of(&mut self, names: Vec<Renaming>) -> Option<u32> {
        if let Some(number) = self.known.get(&names) {
            return Some(*number);
        }
        let number = u32::try_from(self.known.len() + 1).ok()?;
        if number >> (u64::BITS - RENAMING_SHIFT) != 0 {
            return None;
        }
        self.names.extend(&names);
        self.known.insert(names, number);
        Some(number)
    }

    /// Caches `count` moves, encoded in `words`. `None` if there are too many.
    pub(super) fn insert(
        &mut self,
        number: u16,
        key: &[u64],
        count: usize,
        words: &[u64],
    ) -> Option<Moves> {
        // A small table is kept sparse, so that most lookups need one probe.
        let spread = if self.bytes() < SPARSE_BYTES { 4 } else { 2 };
        if spread * self.len >= self.capacity {
            self.grow();
        }
        let first = self.begin_of(words)?;
        let count = u16::try_from(count).ok()?;
        let place = (u64::from(number) + 1) << 48 | u64::from(count) << 32 | u64::from(first);
        self.put(hash(number, key), key, place);
        self.len += 1;
        Some(Moves { first, count })
    }

    /// Interns a move list and returns its start.
    fn begin_of(&mut self, words: &[u64]) -> Option<u32> {
        let hash = super::store::hash(words.iter().copied());
        if let Some(first) = self.begins.get(&hash)
            && self.moves[*first as usize..].starts_with(words)
        {
            return Some(*first);
        }
        let more = self.moves.len() + words.len() > self.moves.capacity();
        let is_full = u32::try_from(self.moves.len() + words.len()).is_err();
        if is_full || more && !self.try_claim(words.len().max(self.moves.len())) {
            self.clear();
        }
        let first = u32::try_from(self.moves.len()).ok()?;
        self.moves.extend_from_slice(words);
        self.begins.insert(hash, first);
        Some(first)
    }

    fn put(&mut self, hash: usize, key: &[u64], place: u64) {
        let stride = self.words + 1;
        let max = self.capacity - 1;
        let mut at = hash & max;
        while self.entries[at * stride + self.words] != 0 {
            at = (at + 1) & max;
        }
        self.entries[at * stride..][..self.words].copy_from_slice(key);
        self.entries[at * stride + self.words] = place;
    }

    /// Doubles the table, or clears it if memory is short.
    #[cold]
    fn grow(&mut self) {
        if !self.try_claim(2 * self.entries.len()) {
            return self.clear();
        }
        let stride = self.words + 1;
        let larger = vec![0; 2 * self.entries.len()];
        let old = std::mem::replace(&mut self.entries, larger);
        self.capacity *= 2;
        let words = self.words;
        for entry in old.chunks_exact(stride).filter(|entry| entry[words] != 0) {
            let (key, place) = (&entry[..words], entry[words]);
            self.put(hash(number_in(place), key), key, place);
        }
    }

    fn try_claim(&mut self, words: usize) -> bool {
        let bytes = size_of::<u64>() * words;
        let total = self.entries.len() + self.moves.len() + self.names.len() * 2 + words;
        total <= MAX_WORDS && self.claim.add(bytes).is_ok()
    }

    fn clear(&mut self) {
        self.entries.fill(0);
        self.len = 0;
        self.moves.clear();
        self.begins.clear();
        // Keep the renamings: they are few, and moves under construction refer to them.
    }
}

impl Moves {
    #[inline]
    pub(super) fn range(self, stride: usize) -> Range<usize> {
        let first = self.first as usize;
        first..first + usize::from(self.count) * stride
    }
}

/// A move's last word: its label and renaming index.
pub(super) fn trailer(kind: TransitionLabel, names: u32) -> u64 {
    u64::from(kind.marks) | u64::from(kind.faults) << 32 | u64::from(names) << RENAMING_SHIFT
}

#[inline]
#[allow(
    clippy::cast_possible_truncation,
    reason = "these are the bits that were put there"
)]
pub(super) fn label_in(trailer: u64) -> TransitionLabel {
    TransitionLabel {
        faults: (trailer >> 32) as u8,
        marks: trailer as u32,
    }
}

#[inline]
#[allow(
    clippy::cast_possible_truncation,
    reason = "there are only 24 bits left"
)]
pub(super) fn renaming_in(trailer: u64) -> usize {
    (trailer >> RENAMING_SHIFT) as usize
}

#[inline]
#[allow(
    clippy::cast_possible_truncation,
    reason = "these are the bits that were put there"
)]
fn moves(place: u64) -> Moves {
    Moves {
        first: place as u32,
        count: (place >> 32) as u16,
    }
}

#[allow(clippy::cast_possible_truncation, reason = "sixteen bits are left")]
fn number_in(place: u64) -> u16 {
    ((place >> 48) - 1) as u16
}

#[inline]
#[allow(clippy::cast_possible_truncation, reason = "any bits will do")]
fn hash(number: u16, key: &[u64]) -> usize {
    let seed = u64::from(number).wrapping_mul(0xD6E8_FEB8_6659_FD93);
    key.iter().fold(seed, |hash, word| mix(hash ^ word)) as usize
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Limits;

    #[test]
    fn entries_are_found_until_the_cache_is_cleared() {
        for memory in [None, Some(1)] {
            let limits = Limits {
                memory,
                ..Limits::default()
            };
            let mut cache = TransitionCache::new(2, &Arc::new(Budget::new(&limits)));
            for code in 0..5_000 {
                let key = [code, code * 3];
                assert!(cache.find(7, &key).is_none());
                cache.insert(7, &key, 1, &[code, 1, 2]);
                for number in [7, 8] {
                    let found = cache.find(number, &key).map(|found| found.range(3));
                    let moves = found.map(|range| cache.moves()[range].to_vec());
                    assert_eq!(moves, (number == 7).then(|| vec![code, 1, 2]));
                }
            }
            let is_there = cache.find(7, &[0, 0]).is_some();
            assert_eq!(is_there, memory.is_none());
        }
    }
}

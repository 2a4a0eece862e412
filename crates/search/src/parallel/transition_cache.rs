//! What was worked out before, and what it leads to.
//!
//! A group of transitions looks at the slots that it reads and changes those that it writes, so it does
//! the same in all states that agree in what it reads. Each such case is worked out once, by the rules
//! themselves, and remembered as the bits that change.
//!
//! If there is too much to remember, everything is forgotten, and worked out again when it is needed.

use std::collections::HashMap;
use std::ops::Range;
use std::sync::Arc;

use fencepost_semantics::next_state::TransitionLabel;
use foldhash::fast::FixedState;

use super::budget::Budget;
use super::normalise::NewNames;

/// What was worked out so far.
///
/// A key is a few words and a number; what is remembered for it is a list of moves. A move has for each
/// word of a state the bits that are kept and those that are flipped then, and one word for the rest. So it
/// is the same whatever else was looked at, and most keys share their moves with others.
#[derive(Debug)]
pub(super) struct Learned {
    /// Keys one behind another, each followed by where its moves are; zero there is none.
    entries: Vec<u64>,
    /// How many words a key has.
    words: usize,
    len: usize,
    moves: Vec<u64>,
    /// Where the moves begin that have this hash.
    begins: HashMap<u64, u32, FixedState>,
    /// New names, those of all classes together.
    names: Vec<NewNames>,
    known: HashMap<Vec<NewNames>, u32, FixedState>,
    budget: Arc<Budget>,
    claimed: usize,
}

/// Where the moves of a key are.
#[derive(Clone, Copy, Debug)]
pub(super) struct Moves {
    pub(super) first: u32,
    pub(super) count: u16,
}

/// For how many keys there is room at first, and how many words all of them and their moves may take.
const LEAST: usize = 1 << 8;
const MOST: usize = 1 << 23;

/// Behind how many bits of the last word of a move its new names stand.
const NAMES_BEHIND: u32 = 40;

impl Learned {
    /// Nothing yet. Keys have so many words.
    pub(super) fn new(words: usize, budget: Arc<Budget>) -> Learned {
        Learned {
            entries: vec![0; LEAST * (words + 1)],
            words,
            len: 0,
            moves: Vec::new(),
            begins: HashMap::default(),
            names: Vec::new(),
            known: HashMap::default(),
            budget,
            claimed: 0,
        }
    }

    /// The moves of this key, if they are known.
    #[inline]
    pub(super) fn find(&self, number: u16, key: &[u64]) -> Option<Moves> {
        let words = self.words;
        let most = self.entries.len() / (words + 1) - 1;
        let mut at = hash(number, key) & most;
        loop {
            let entry = &self.entries[at * (words + 1)..][..=words];
            let place = entry[words];
            if place == 0 {
                return None;
            }
            if place >> 48 == u64::from(number) + 1 && entry[..words] == *key {
                return Some(moves(place));
            }
            at = (at + 1) & most;
        }
    }

    /// All words of the moves.
    #[inline]
    pub(super) fn moves(&self) -> &[u64] {
        &self.moves
    }

    /// New names by their number.
    #[inline]
    pub(super) fn names(&self, number: usize, classes: usize) -> &[NewNames] {
        &self.names[number * classes - classes..][..classes]
    }

    /// A number for new names, other than zero. `None` if there are too many.
    pub(super) fn number_of(&mut self, names: Vec<NewNames>) -> Option<u32> {
        if let Some(number) = self.known.get(&names) {
            return Some(*number);
        }
        let number = u32::try_from(self.known.len() + 1).ok()?;
        if number >> (u64::BITS - NAMES_BEHIND) != 0 {
            return None;
        }
        self.names.extend(&names);
        self.known.insert(names, number);
        Some(number)
    }

    /// Remembers the moves of this key: so many, of these words. `None` if they are too many.
    pub(super) fn insert(
        &mut self,
        number: u16,
        key: &[u64],
        count: usize,
        words: &[u64],
    ) -> Option<Moves> {
        if 2 * (self.len + 1) * (self.words + 1) > self.entries.len() {
            self.make_room();
        }
        let first = self.begin_of(words)?;
        let count = u16::try_from(count).ok()?;
        let place = (u64::from(number) + 1) << 48 | u64::from(count) << 32 | u64::from(first);
        self.put(hash(number, key), key, place);
        self.len += 1;
        Some(Moves { first, count })
    }

    /// Where moves of these words begin. They are added unless they are there.
    fn begin_of(&mut self, words: &[u64]) -> Option<u32> {
        let hash = super::store::hash(words);
        if let Some(first) = self.begins.get(&hash)
            && self.moves[*first as usize..].starts_with(words)
        {
            return Some(*first);
        }
        let more = self.moves.len() + words.len() > self.moves.capacity();
        if more && !self.may_take(words.len().max(self.moves.len())) {
            self.forget();
        }
        let first = u32::try_from(self.moves.len()).ok()?;
        self.moves.extend_from_slice(words);
        self.begins.insert(hash, first);
        Some(first)
    }

    fn put(&mut self, hash: usize, key: &[u64], place: u64) {
        let stride = self.words + 1;
        let most = self.entries.len() / stride - 1;
        let mut at = hash & most;
        while self.entries[at * stride + self.words] != 0 {
            at = (at + 1) & most;
        }
        self.entries[at * stride..][..self.words].copy_from_slice(key);
        self.entries[at * stride + self.words] = place;
    }

    /// Makes room for twice as many keys. If that is too much, everything is forgotten.
    #[cold]
    fn make_room(&mut self) {
        if !self.may_take(2 * self.entries.len()) {
            return self.forget();
        }
        let stride = self.words + 1;
        let larger = vec![0; 2 * self.entries.len()];
        let old = std::mem::replace(&mut self.entries, larger);
        let words = self.words;
        for entry in old.chunks_exact(stride).filter(|entry| entry[words] != 0) {
            let (key, place) = (&entry[..words], entry[words]);
            self.put(hash(number_in(place), key), key, place);
        }
    }

    /// Whether there is memory for so many words more.
    fn may_take(&mut self, words: usize) -> bool {
        let bytes = size_of::<u64>() * words;
        let total = self.entries.len() + self.moves.len() + self.names.len() * 2 + words;
        if total > MOST || self.budget.claim(bytes).is_err() {
            return false;
        }
        self.claimed += bytes;
        true
    }

    fn forget(&mut self) {
        self.entries.fill(0);
        self.len = 0;
        self.moves.clear();
        self.begins.clear();
        // Names stay: moves that are being worked out have some already. They are few.
    }
}

impl Drop for Learned {
    fn drop(&mut self) {
        self.budget.release(self.claimed);
    }
}

impl Moves {
    /// Where the words of these moves are if each has so many.
    #[inline]
    pub(super) fn range(self, stride: usize) -> Range<usize> {
        let first = self.first as usize;
        first..first + usize::from(self.count) * stride
    }
}

/// The last word of a move: what it is, and the number of the new names.
pub(super) fn rest(kind: TransitionLabel, names: u32) -> u64 {
    u64::from(kind.marks) | u64::from(kind.faults) << 32 | u64::from(names) << NAMES_BEHIND
}

/// What a move is, by its last word.
#[inline]
#[allow(
    clippy::cast_possible_truncation,
    reason = "these are the bits that were put there"
)]
pub(super) fn kind_in(rest: u64) -> TransitionLabel {
    TransitionLabel {
        faults: (rest >> 32) as u8,
        marks: rest as u32,
    }
}

/// The number of the new names of a move, by its last word.
#[inline]
#[allow(
    clippy::cast_possible_truncation,
    reason = "there are only 24 bits left"
)]
pub(super) fn names_in(rest: u64) -> usize {
    (rest >> NAMES_BEHIND) as usize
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
    const ODD: u64 = 0x9E37_79B9_7F4A_7C15;
    let mut all = u64::from(number).wrapping_mul(0xD6E8_FEB8_6659_FD93);
    for word in key {
        let product = u128::from(all ^ word) * u128::from(ODD);
        all = product as u64 ^ (product >> 64) as u64;
    }
    (all ^ all >> 32) as usize
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Limits;

    #[test]
    fn what_was_learned_is_found_until_it_is_forgotten() {
        for memory in [None, Some(1)] {
            let limits = Limits {
                memory,
                ..Limits::default()
            };
            let mut learned = Learned::new(2, Arc::new(Budget::new(&limits)));
            for code in 0..5_000 {
                let key = [code, code * 3];
                assert!(learned.find(7, &key).is_none());
                learned.insert(7, &key, 1, &[code, 1, 2]);
                for number in [7, 8] {
                    let found = learned.find(number, &key).map(|found| found.range(3));
                    let moves = found.map(|range| learned.moves()[range].to_vec());
                    assert_eq!(moves, (number == 7).then(|| vec![code, 1, 2]));
                }
            }
            let is_there = learned.find(7, &[0, 0]).is_some();
            assert_eq!(is_there, memory.is_none());
        }
    }
}

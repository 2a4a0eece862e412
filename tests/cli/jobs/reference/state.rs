//! The state of the reference, in fixed arrays because the tests are not optimised.

use std::collections::HashSet;
use std::hash::{BuildHasherDefault, Hash, Hasher};

pub(super) const MAX_WORKERS: usize = 3;
pub(super) const MAX_ROWS: usize = 4;
/// A key `per message` or `per request` counts once for each piece of work.
pub(super) const MAX_KEYS: usize = 8;

/// A number for each row or key. Versions and grants start at 1, so that 0 means none.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub(super) struct Numbers(u64);

impl Numbers {
    pub(super) fn get(self, index: usize) -> u8 {
        self.0.to_le_bytes()[index]
    }

    pub(super) fn set(&mut self, index: usize, number: u8) {
        self.0 = self.0 & !(0xff << (8 * index)) | u64::from(number) << (8 * index);
    }

    /// Whether both have a number at some index, and this one's is lower.
    pub(super) fn is_behind(self, other: Numbers) -> bool {
        other.0 != 0
            && (0..MAX_KEYS).any(|index| self.get(index) != 0 && self.get(index) < other.get(index))
    }
}

/// A set of small indexes.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub(super) struct Set(u64);

impl Set {
    pub(super) fn has(self, index: usize) -> bool {
        self.0 >> index & 1 == 1
    }

    pub(super) fn add(&mut self, index: usize) {
        self.0 |= 1 << index;
    }

    pub(super) fn remove(&mut self, index: usize) {
        self.0 &= !(1 << index);
    }

    pub(super) fn is_empty(self) -> bool {
        self.0 == 0
    }
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub(super) struct Attempt {
    pub step: usize,
    /// The version of each row that it knows.
    pub reads: Numbers,
    /// Its last grant of each key, even after the `unlock`.
    pub grants: Numbers,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub(super) enum Status {
    /// It may never start.
    #[default]
    New,
    Running,
    Ended,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub(super) struct Worker {
    pub status: Status,
    pub attempt: Attempt,
    /// The keys that it really holds.
    pub keys: Set,
    /// An attempt that has failed, and whose step is yet to be executed.
    pub late: Option<Attempt>,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub(super) struct Piece {
    pub is_done: bool,
    /// Whether `read pending` has skipped it.
    pub is_excused: bool,
    /// The steps whose calls or changes have happened.
    pub effects: Set,
    /// For each row, the first version with the change that others can miss.
    pub changes: Numbers,
    /// The pieces that it has missed.
    pub misses: Set,
    /// The steps whose changes a repeat has taken back.
    pub undone: Set,
    /// Whether it has read a row that it had deleted before its last effect.
    pub has_read_nothing: bool,
}

/// The last `write` of a row.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub(super) struct Write {
    pub grants: Numbers,
    /// The reads that it followed, if it was blind.
    pub reads: Numbers,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub(super) struct State {
    pub team: usize,
    pub workers: [Worker; MAX_WORKERS],
    pub pieces: [Piece; MAX_WORKERS],
    /// The keys that no attempt holds, but that stay taken until they expire.
    pub abandoned: Set,
    pub grants: Numbers,
    pub versions: Numbers,
    /// For each row, the first version that is finished.
    pub finished: Numbers,
    /// The highest token that each row has seen.
    pub fences: Numbers,
    /// For each row, the last version from a write, an increment or a decrement.
    pub modified: Numbers,
    pub writes: [Write; MAX_ROWS],
    pub cache: Numbers,
}

impl State {
    pub(super) fn first(team: usize) -> State {
        let mut state = State {
            team,
            ..State::default()
        };
        for row in 0..MAX_ROWS {
            state.versions.set(row, 1);
        }
        state
    }

    pub(super) fn holder(&self, key: usize) -> Option<usize> {
        self.workers.iter().position(|worker| worker.keys.has(key))
    }
}

pub(super) type States = HashSet<State, BuildHasherDefault<WordHasher>>;

/// Without optimisation, the standard hasher would take most of the search's time.
#[derive(Default)]
pub(super) struct WordHasher(u64);

impl Hasher for WordHasher {
    fn write(&mut self, bytes: &[u8]) {
        for byte in bytes {
            self.write_u8(*byte);
        }
    }

    fn write_u8(&mut self, word: u8) {
        self.write_u64(word.into());
    }

    fn write_usize(&mut self, word: usize) {
        self.write_u64(word as u64);
    }

    fn write_u64(&mut self, word: u64) {
        self.0 = (self.0 ^ self.0 >> 29 ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    }

    fn finish(&self) -> u64 {
        self.0 ^ self.0 >> 32
    }
}

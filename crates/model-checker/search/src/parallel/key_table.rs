//! One table of the transition cache: a map from [`Key`]s to numbers other than 0.
//!
//! Any number of threads may read a table while one adds to it. A full table stays as it is, and a larger copy replaces it.
//!
//! The *transition cache* stores the effect of a rule of the model under a *key*, which consists of the bits of a state that the rule
//! reads. Keys are passed for a whole batch of states, with one column for each word of the key, and a *position* selects one key.

use std::sync::Arc;
use std::sync::atomic::Ordering::{Relaxed, SeqCst};
use std::sync::atomic::{AtomicU32, AtomicU64, AtomicUsize};

use prefetch_index::prefetch_index;

use super::columns::{BATCH, Column};
use super::key::Key;
use super::word::{hash, split};

#[derive(Debug)]
pub(super) enum KeyTable {
    /// Small keys are indices.
    Dense(Box<[AtomicU32]>),
    /// Linear probing. Each key is followed by its value, which is written last. It is 0 in an empty entry.
    Hashed {
        entries: Box<[AtomicU64]>,
        /// The number of entries: zero or a power of two.
        capacity: usize,
        len: AtomicUsize,
    },
}

/// Keys below this value use a dense table. A lease of 10,000 ticks and its owner need 16 bits, so they fit.
const MAX_DENSE_KEY: u64 = 1 << 17;

/// Tables with fewer entries are kept sparse, so that most lookups need one probe.
const MAX_SPARSE_CAPACITY: usize = 1 << 12;

impl KeyTable {
    pub(super) fn new(key: &Key) -> KeyTable {
        if key.max().is_some_and(|max| max < MAX_DENSE_KEY) {
            KeyTable::Dense(Box::default())
        } else {
            KeyTable::hashed(0, 0)
        }
    }

    /// An empty table for keys of this many words.
    pub(super) fn hashed(capacity: usize, words: usize) -> KeyTable {
        KeyTable::Hashed {
            entries: (0..capacity * (words + 1)).map(|_| 0.into()).collect(),
            capacity,
            len: 0.into(),
        }
    }

    pub(super) fn bytes(&self) -> usize {
        match self {
            KeyTable::Dense(values) => size_of_val(&**values),
            KeyTable::Hashed { entries, .. } => size_of_val(&**entries),
        }
    }

    /// Looks up the keys from position `first` on, one for each of `values`. An absent key gives 0.
    #[inline]
    pub(super) fn find(&self, keys: &[Column<u64>], first: usize, values: &mut [u32]) {
        match self {
            KeyTable::Dense(table) => {
                let table = &table[..];
                for (value, key) in values.iter_mut().zip(&keys[0][first..]) {
                    *value = table.get(index(*key)).map_or(0, |it| it.load(SeqCst));
                }
            }
            KeyTable::Hashed { capacity: 0, .. } => values.fill(0),
            // The usual key lengths are constants for the optimiser.
            KeyTable::Hashed {
                entries, capacity, ..
            } => match keys.len() {
                1 => probe(entries, *capacity, &keys[..1], first, values),
                2 => probe(entries, *capacity, &keys[..2], first, values),
                3 => probe(entries, *capacity, &keys[..3], first, values),
                _ => probe(entries, *capacity, keys, first, values),
            },
        }
    }

    /// The value of the key at a position, or 0.
    pub(super) fn get(&self, keys: &[Column<u64>], position: usize) -> u32 {
        let mut value = [0];
        self.find(keys, position, &mut value);
        value[0]
    }

    /// Adds the key at a position, unless it is there. Only one thread at a time may do so.
    pub(super) fn insert(
        table: &mut Arc<KeyTable>,
        keys: &[Column<u64>],
        position: usize,
        value: u32,
    ) {
        if table.get(keys, position) == 0 {
            let key = keys.iter().map(|column| column[position]);
            if let Some(larger) = table.larger(keys[0][position], keys.len()) {
                *table = Arc::new(larger);
            }
            table.put(key, value.into());
        }
    }

    /// A larger copy, if there is no room for a key with this first word and this length.
    fn larger(&self, key: u64, words: usize) -> Option<KeyTable> {
        match self {
            KeyTable::Dense(values) => (index(key) >= values.len()).then(|| {
                let value = |at: usize| values.get(at).map_or(0, |it| it.load(Relaxed)).into();
                KeyTable::Dense(
                    (0..(index(key) + 1).next_power_of_two())
                        .map(value)
                        .collect(),
                )
            }),
            KeyTable::Hashed {
                entries,
                capacity,
                len,
            } => {
                // The table grows when one in `spread` of its entries is filled.
                let spread = if *capacity < MAX_SPARSE_CAPACITY {
                    8
                } else {
                    2
                };
                (spread * len.load(Relaxed) >= *capacity).then(|| {
                    let larger = KeyTable::hashed((2 * capacity).max(16), words);
                    let filled = entries
                        .chunks_exact(words + 1)
                        .filter(|it| it[words].load(Relaxed) != 0);
                    for entry in filled {
                        let key = entry[..words].iter().map(|it| it.load(Relaxed));
                        larger.put(key, entry[words].load(Relaxed));
                    }
                    larger
                })
            }
        }
    }

    fn put(&self, mut key: impl ExactSizeIterator<Item = u64> + Clone, value: u64) {
        match self {
            KeyTable::Dense(values) => {
                values[key.next().map_or(0, index)].store(split(value).0, SeqCst);
            }
            KeyTable::Hashed {
                entries,
                capacity,
                len,
            } => {
                let (words, mut at) = (key.len(), index(hash(key.clone())));
                let entry = |at: usize| &entries[(at & (capacity - 1)) * (words + 1)..][..=words];
                while entry(at)[words].load(Relaxed) != 0 {
                    at = at.wrapping_add(1);
                }
                for (to, word) in entry(at).iter().zip(key) {
                    to.store(word, Relaxed);
                }
                entry(at)[words].store(value, SeqCst);
                len.fetch_add(1, Relaxed);
            }
        }
    }
}

#[inline(always)]
fn probe(
    entries: &[AtomicU64],
    capacity: usize,
    keys: &[Column<u64>],
    first: usize,
    values: &mut [u32],
) {
    let words = keys.len();
    let key = |at: usize| keys.iter().map(move |column| column[(first + at) % BATCH]);
    let offset = |hash: u32| (hash as usize & (capacity - 1)) * (words + 1);
    // The hashes come first, so that their cache misses overlap.
    for (at, value) in values.iter_mut().enumerate() {
        *value = split(hash(key(at))).0;
        prefetch_index(entries, offset(*value));
    }
    for (at, value) in values.iter_mut().enumerate() {
        *value = loop {
            let entry = &entries[offset(*value)..][..=words];
            let found = entry[words].load(SeqCst);
            let differences = key(at)
                .zip(entry)
                .map(|(key, known)| key ^ known.load(Relaxed));
            if differences.fold(0, |all, it| all | it) == 0 || found == 0 {
                break split(found).0;
            }
            *value = value.wrapping_add(1);
        };
    }
}

#[inline(always)]
#[allow(
    clippy::cast_possible_truncation,
    reason = "dense keys are small, and any bits of a hash will do"
)]
fn index(word: u64) -> usize {
    word as usize
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_keep_their_first_value_and_empty_tables_stay_empty() {
        for (empty, words) in [
            (KeyTable::new(&Key::new(&[0xFFFF])), 1),
            (KeyTable::hashed(0, 0), 1),
            (KeyTable::hashed(0, 0), 5),
        ] {
            let empty = Arc::new(empty);
            let mut table = Arc::clone(&empty);
            let keys = |number: u32| vec![[u64::from(number) * 3; BATCH]; words];
            for number in 0..10_000 {
                assert_eq!(table.get(&keys(number), 9), 0);
                KeyTable::insert(&mut table, &keys(number), 9, number + 1);
                KeyTable::insert(&mut table, &keys(number / 2), 9, 7);
            }
            assert!((0..10_000).all(|number| table.get(&keys(number), 9) == number + 1));
            assert_eq!((empty.get(&keys(0), 9), empty.bytes()), (0, 0));
        }
    }
}

//! One table of the transition cache: a map from [`Key`]s to numbers other than 0.

use super::columns::{BATCH, Column};
use super::key::Key;
use super::word::mix;

#[derive(Clone, Debug)]
pub(super) enum KeyTable {
    /// Small keys are indices.
    Dense(Vec<u32>),
    /// Linear probing. Each key is followed by its value, or by 0 in an empty entry.
    Hashed {
        entries: Vec<u64>,
        /// The number of entries: zero or a power of two.
        capacity: usize,
        len: usize,
    },
}

/// A lease of 10,000 ticks and its owner need 16 bits.
const MAX_DENSE_KEY: u64 = 1 << 17;

/// Tables with fewer entries are kept sparse, so that most lookups need one probe.
const MAX_SPARSE_CAPACITY: usize = 1 << 13;

impl KeyTable {
    pub(super) const HASHED: KeyTable = KeyTable::Hashed {
        entries: Vec::new(),
        capacity: 0,
        len: 0,
    };

    pub(super) fn new(key: &Key) -> KeyTable {
        match key.max().is_some_and(|max| max < MAX_DENSE_KEY) {
            true => KeyTable::Dense(Vec::new()),
            false => KeyTable::HASHED,
        }
    }

    pub(super) fn bytes(&self) -> usize {
        match self {
            KeyTable::Dense(values) => size_of_val(&**values),
            KeyTable::Hashed { entries, .. } => size_of_val(&**entries),
        }
    }

    pub(super) fn clear(&mut self) {
        *self = match self {
            KeyTable::Dense(_) => KeyTable::Dense(Vec::new()),
            KeyTable::Hashed { .. } => KeyTable::HASHED,
        };
    }

    /// Looks up the keys from position `first` on, one for each of `values`. An absent key gives 0.
    #[inline]
    pub(super) fn find(&self, keys: &[Column<u64>], first: usize, values: &mut [u32]) {
        match self {
            KeyTable::Dense(table) => {
                for (value, key) in values.iter_mut().zip(&keys[0][first..]) {
                    *value = table.get(index(*key)).copied().unwrap_or(0);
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

    /// Adds the key at a position. It must be absent.
    pub(super) fn insert(&mut self, keys: &[Column<u64>], position: usize, value: u32) {
        match self {
            KeyTable::Dense(values) => {
                let at = index(keys[0][position]);
                values.resize(values.len().max(at + 1), 0);
                values[at] = value;
            }
            KeyTable::Hashed {
                entries,
                capacity,
                len,
            } => {
                let stride = keys.len() + 1;
                let spread = if *capacity < MAX_SPARSE_CAPACITY {
                    8
                } else {
                    2
                };
                if spread * *len >= *capacity {
                    *capacity = (2 * *capacity).max(16);
                    let old = std::mem::replace(entries, vec![0; *capacity * stride]);
                    let filled = old.chunks_exact(stride).filter(|it| it[stride - 1] != 0);
                    filled.for_each(|entry| put(entries, *capacity, entry));
                }
                let key = keys.iter().map(|column| column[position]);
                let entry: Vec<u64> = key.chain([value.into()]).collect();
                put(entries, *capacity, &entry);
                *len += 1;
            }
        }
    }
}

#[inline(always)]
fn probe(entries: &[u64], capacity: usize, keys: &[Column<u64>], first: usize, values: &mut [u32]) {
    let words = keys.len();
    for (position, value) in (first..).zip(values) {
        let key = keys.iter().map(|column| column[position % BATCH]);
        let mut at = hash(key.clone());
        *value = loop {
            let entry = &entries[(at & (capacity - 1)) * (words + 1)..][..=words];
            let differences = key.clone().zip(entry).map(|(key, known)| key ^ known);
            if differences.fold(0, |all, it| all | it) == 0 || entry[words] == 0 {
                break u32::try_from(entry[words]).unwrap_or(0);
            }
            at = at.wrapping_add(1);
        };
    }
}

fn put(entries: &mut [u64], capacity: usize, entry: &[u64]) {
    let words = entry.len() - 1;
    let mut at = hash(entry[..words].iter().copied()) & (capacity - 1);
    while entries[at * entry.len() + words] != 0 {
        at = (at + 1) & (capacity - 1);
    }
    entries[at * entry.len()..][..entry.len()].copy_from_slice(entry);
}

#[inline(always)]
fn hash(key: impl Iterator<Item = u64>) -> usize {
    index(key.fold(0, |hash, word| mix(hash ^ word)))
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
    fn keys_are_found_until_the_table_is_cleared() {
        for (mut table, words) in [
            (KeyTable::new(&Key::new(&[0xFFFF])), 1),
            (KeyTable::HASHED, 1),
            (KeyTable::HASHED, 5),
        ] {
            let keys = |number: u32| vec![[u64::from(number) * 3; BATCH]; words];
            let find = |table: &KeyTable, number| {
                let mut value = [7];
                table.find(&keys(number), 9, &mut value);
                value[0]
            };
            for number in 0..10_000 {
                assert_eq!(find(&table, number), 0);
                table.insert(&keys(number), 9, number + 1);
            }
            assert!((0..10_000).all(|number| find(&table, number) == number + 1));
            table.clear();
            assert_eq!((find(&table, 0), table.bytes()), (0, 0));
        }
    }
}

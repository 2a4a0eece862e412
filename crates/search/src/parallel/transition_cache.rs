//! Transition cache, keyed by the slots that a group reads (as in LTSmin's PINS cache).
//!
//! A group has the same effect in all states that agree on its read set, so each case is computed once. The same holds
//! for urgency conditions, parts of the tick and liveness facts. Each has its own table, and each result is a list of
//! words. Most keys share their lists. The cache is cleared when it is full, which affects only speed.

use std::collections::HashMap;
use std::sync::Arc;

use foldhash::fast::FixedState;

use super::budget::{Budget, Claim};
use super::columns::Column;
use super::key_table::KeyTable;
use super::word::hash;

#[derive(Debug)]
pub(super) struct TransitionCache {
    tables: Vec<KeyTable>,
    /// The lists, concatenated. The first consists of `padding` zeros, and stands for a result that is not cached.
    lists: Vec<u64>,
    padding: usize,
    /// The start of the list with a given hash.
    starts: HashMap<u64, u32, FixedState>,
    /// Whether anything was added since the last check of the size.
    has_grown: bool,
    claim: Claim,
}

const MAX_BYTES: usize = 64 << 20;

impl TransitionCache {
    pub(super) fn new(tables: Vec<KeyTable>, padding: usize, budget: &Arc<Budget>) -> Self {
        TransitionCache {
            tables,
            lists: vec![0; padding],
            padding,
            starts: HashMap::default(),
            has_grown: false,
            claim: Claim::new(budget),
        }
    }

    #[inline]
    pub(super) fn lists(&self) -> &[u64] {
        &self.lists
    }

    /// Finds the start of the list of each key. For a new key, `learn` gets the position and writes the list; if it
    /// returns `false` instead, the start is 0.
    #[inline]
    pub(super) fn find(
        &mut self,
        table: usize,
        keys: &[Column<u64>],
        starts: &mut [u32],
        learn: &mut dyn FnMut(usize, &mut Vec<u64>) -> bool,
    ) {
        self.tables[table].find(keys, 0, starts);
        if starts.iter().fold(false, |any, it| any | (*it == 0)) {
            self.add_missing(table, keys, starts, learn);
        }
    }

    #[cold]
    fn add_missing(
        &mut self,
        table: usize,
        keys: &[Column<u64>],
        starts: &mut [u32],
        learn: &mut dyn FnMut(usize, &mut Vec<u64>) -> bool,
    ) {
        let mut list = Vec::new();
        for (position, start) in starts.iter_mut().enumerate().filter(|it| *it.1 == 0) {
            // An earlier state of the batch may have had the same key.
            self.tables[table].find(keys, position, std::slice::from_mut(start));
            list.clear();
            if *start == 0 && learn(position, &mut list) {
                *start = self.intern(&list);
                self.tables[table].insert(keys, position, *start);
                self.has_grown = true;
            }
        }
    }

    fn intern(&mut self, list: &[u64]) -> u32 {
        let hash = hash(list.iter().copied());
        if let Some(start) = self.starts.get(&hash)
            && self.lists[*start as usize..].starts_with(list)
        {
            return *start;
        }
        let start = u32::try_from(self.lists.len()).expect("a batch adds less than 32 GB");
        self.lists.extend_from_slice(list);
        self.starts.insert(hash, start);
        start
    }

    /// Clears the cache if it is full or memory is short. That invalidates all starts, so call it between batches.
    #[inline]
    pub(super) fn trim(&mut self) {
        if !std::mem::take(&mut self.has_grown) {
            return;
        }
        let tables: usize = self.tables.iter().map(KeyTable::bytes).sum();
        let bytes =
            tables + size_of::<u64>() * (self.lists.capacity() + 2 * self.starts.capacity());
        if bytes > MAX_BYTES || self.claim.raise_to(bytes).is_err() {
            self.tables.iter_mut().for_each(KeyTable::clear);
            self.lists = vec![0; self.padding];
            self.starts = HashMap::default();
            self.claim.remove(bytes);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Limits;
    use crate::parallel::columns::BATCH;

    #[test]
    fn each_key_is_learned_once_unless_memory_is_short() {
        for (memory, expected) in [(None, 10), (Some(1), 20)] {
            let limits = Limits {
                memory,
                ..Limits::default()
            };
            let budget = Arc::new(Budget::new(&limits));
            let mut cache = TransitionCache::new(vec![KeyTable::HASHED], 1, &budget);
            let keys = [std::array::from_fn(|position| position as u64 % 11)];
            let mut learned = 0;
            for _ in 0..2 {
                let mut starts = [0; BATCH];
                cache.find(0, &keys, &mut starts, &mut |position, list| {
                    list.push(keys[0][position]);
                    learned += usize::from(list[0] != 0);
                    list[0] != 0
                });
                assert_eq!(starts.map(|it| cache.lists()[it as usize]), keys[0]);
                cache.trim();
            }
            assert_eq!(learned, expected);
        }
    }
}

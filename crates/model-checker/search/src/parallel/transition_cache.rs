//! Transition cache, keyed by the slots that a group reads (as in LTSmin's PINS cache).
//!
//! A *slot* is one variable of a state. A *group* is a set of related transitions, which read and write known slots. A group has
//! the same effect in all states that agree on the slots that it reads, so each case is computed once. The same holds for urgency
//! conditions (which keep time from passing), parts of the tick, and liveness facts (the bits that liveness properties test). Each
//! has its own table, and each result is a list of words. A table maps a key to a *start*, the index at which the result begins in
//! the shared lists.
//!
//! The threads of a process share the tables, and only a miss takes a lock. Most keys share their lists. A result that is
//! not cached has the start 0. A full cache is replaced by an empty one, which affects only speed.

use std::sync::{Arc, Mutex};

use super::budget::{Budget, Claim};
use super::columns::Column;
use super::key_table::KeyTable;
use super::shared_lists::SharedLists;
use crate::threads::lock;

/// The cache counts as full above this size.
const MAX_BYTES: usize = 64 << 20;

#[derive(Debug)]
pub(super) struct TransitionCache {
    empty_tables: Mutex<Vec<Arc<KeyTable>>>,
    /// The number of zeros that can be read at the start 0.
    padding: usize,
    budget: Arc<Budget>,
    /// `None` before the first use, and after it was full.
    current: Mutex<Option<Arc<Mutex<Contents>>>>,
}

#[derive(Debug)]
struct Contents {
    tables: Vec<Arc<KeyTable>>,
    lists: SharedLists<u64>,
    claim: Claim,
}

/// One thread's access to the cache. Its tables and lists may be out of date, which looks like a miss.
#[derive(Debug)]
pub(super) struct CacheHandle {
    cache: Arc<TransitionCache>,
    contents: Arc<Mutex<Contents>>,
    tables: Vec<Arc<KeyTable>>,
    lists: SharedLists<u64>,
    /// Whether it has added anything since the last check of the size.
    has_added: bool,
}

impl TransitionCache {
    pub(super) fn new(padding: usize, budget: &Arc<Budget>) -> Self {
        TransitionCache {
            empty_tables: Mutex::default(),
            padding,
            budget: Arc::clone(budget),
            current: Mutex::default(),
        }
    }

    /// Returns the number of a new table.
    pub(super) fn add(&self, empty: KeyTable) -> usize {
        let mut tables = lock(&self.empty_tables);
        tables.push(Arc::new(empty));
        tables.len() - 1
    }

    pub(super) fn handle(self: &Arc<Self>) -> CacheHandle {
        let empty = || {
            Arc::new(Mutex::new(Contents {
                tables: Vec::new(),
                lists: SharedLists::new(self.padding),
                claim: Claim::new(&self.budget),
            }))
        };
        let contents = Arc::clone(lock(&self.current).get_or_insert_with(empty));
        let lists = lock(&contents).lists.clone();
        CacheHandle {
            cache: Arc::clone(self),
            contents,
            tables: Vec::new(),
            lists,
            has_added: false,
        }
    }
}

impl Contents {
    fn is_full(&mut self) -> bool {
        let tables: usize = self.tables.iter().map(|it| it.bytes()).sum();
        let bytes = tables + self.lists.bytes();
        bytes > MAX_BYTES || self.claim.raise_to(bytes).is_err()
    }
}

impl CacheHandle {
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
        if table >= self.tables.len() {
            self.update_tables();
        }
        self.tables[table].find(keys, 0, starts);
        let last = u32::try_from(self.lists.len() - 1).unwrap_or(u32::MAX);
        // The subtraction wraps, so one comparison detects both the start 0 and a start beyond this handle's lists.
        let is_missing = |start: &u32| start.wrapping_sub(1) >= last;
        if starts.iter().fold(false, |any, it| any | is_missing(it)) {
            self.add_missing(table, keys, starts, learn);
        }
    }

    #[cold]
    fn update_tables(&mut self) {
        let tables = &mut lock(&self.contents).tables;
        tables.extend_from_slice(&lock(&self.cache.empty_tables)[tables.len()..]);
        self.tables.clone_from(tables);
    }

    /// Frees the keys of a table. Tables share their lists, so the lists can only be freed by replacing the whole cache. This
    /// function does so if the lists are large, which invalidates all starts.
    pub(super) fn clear(&mut self, table: usize) {
        self.update_tables();
        self.tables[table] = Arc::clone(&lock(&self.cache.empty_tables)[table]);
        lock(&self.contents).tables[table] = Arc::clone(&self.tables[table]);
        if size_of_val(self.lists()) > MAX_BYTES / 16 {
            self.replace();
        }
    }

    fn replace(&mut self) {
        lock(&self.cache.current).take_if(|it| Arc::ptr_eq(it, &self.contents));
        *self = self.cache.handle();
    }

    #[cold]
    fn add_missing(
        &mut self,
        table: usize,
        keys: &[Column<u64>],
        starts: &mut [u32],
        learn: &mut dyn FnMut(usize, &mut Vec<u64>) -> bool,
    ) {
        let (own, mut list) = (&mut self.tables[table], Vec::new());
        own.clone_from(&lock(&self.contents).tables[table]);
        for (position, start) in starts.iter_mut().enumerate().filter(|it| *it.1 == 0) {
            // Another thread, or an earlier state of the batch, may have added the key.
            *start = own.get(keys, position);
            list.clear();
            if *start == 0 && learn(position, &mut list) {
                *start = self.lists.intern(&list);
                let mut contents = lock(&self.contents);
                KeyTable::insert(&mut contents.tables[table], keys, position, *start);
                own.clone_from(&contents.tables[table]);
                self.has_added = true;
            }
        }
        self.lists.update();
    }

    /// Replaces the cache if it is full or memory is short. That invalidates all starts, so call it between batches.
    #[inline]
    pub(super) fn trim(&mut self) {
        if std::mem::take(&mut self.has_added) && lock(&self.contents).is_full() {
            self.replace();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parallel::columns::BATCH;
    use crate::{Limits, threads};

    fn cache(memory: Option<usize>) -> Arc<TransitionCache> {
        let limits = Limits {
            memory,
            ..Limits::default()
        };
        let cache = TransitionCache::new(1, &Arc::new(Budget::new(&limits)));
        cache.add(KeyTable::hashed(0, 1));
        Arc::new(cache)
    }

    /// Looks up keys whose list is the key itself, except that 0 cannot be cached. Returns how many it learned.
    fn look_up(handle: &mut CacheHandle, key: impl Fn(u64) -> u64) -> usize {
        let keys = [std::array::from_fn(|position| key(position as u64))];
        let (mut starts, mut learned) = ([0; BATCH], 0);
        handle.find(0, &keys, &mut starts, &mut |position, list| {
            list.push(keys[0][position]);
            learned += usize::from(list[0] != 0);
            list[0] != 0
        });
        assert_eq!(starts.map(|it| handle.lists()[it as usize]), keys[0]);
        handle.trim();
        learned
    }

    #[test]
    fn each_key_is_learned_once_unless_memory_is_short() {
        for (memory, expected) in [(None, [10, 0]), (Some(1), [10, 10])] {
            let mut handle = cache(memory).handle();
            assert_eq!(
                [(); 2].map(|()| look_up(&mut handle, |it| it % 11)),
                expected
            );
        }
    }

    #[test]
    fn a_handle_finds_what_another_has_learned() {
        let cache = cache(None);
        let mut handles = [cache.handle(), cache.handle()];
        for key in 1..200 {
            assert_eq!(look_up(&mut handles[0], |_| key), 1);
            assert_eq!(look_up(&mut handles[1], |_| key), 0);
            handles.reverse();
        }
    }

    #[test]
    fn threads_get_the_right_lists_while_the_cache_grows_or_is_replaced() {
        for memory in [None, Some(1)] {
            let cache = cache(memory);
            let learned = threads::each(0..3, |_| {
                let mut handle = cache.handle();
                let batches = (0..100).map(|batch| look_up(&mut handle, |it| 100 * batch + it));
                batches.sum::<usize>()
            });
            assert!(learned.iter().sum::<usize>() >= 9900 + BATCH - 1);
        }
    }
}

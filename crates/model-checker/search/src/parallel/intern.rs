//! A lock-free hash table that *interns* values: it stores each distinct value once, and gives it an index (often called `number`
//! here).
//!
//! The search uses it to store states. A value is one 64-bit word for tree compression (`tree.rs`), and a whole state for a flat
//! table (`flat.rs`). The table uses linear probing, and only growing needs exclusive access.
//!
//! A thread reserves a range of indices. It writes a new value at its next index, and then publishes that index in the
//! table with one compare-and-swap. So indices are stable, and dense except for the unused ends of those ranges.

use std::fmt;
use std::ops::Range;
use std::sync::atomic::Ordering::{Relaxed, SeqCst};
use std::sync::atomic::{AtomicU32, AtomicU64};

use prefetch_index::prefetch_index;

use super::budget::Claim;
use super::columns::{BATCH, Column};
use super::compact_set::LOOKAHEAD;
use super::huge_pages::{Atomics32, Atomics64, Pages};
use super::word::{mix, split};
use crate::Limit;

/// The index of a value that is not interned.
pub(super) const ABSENT: u32 = u32::MAX;

/// Interns values of `N` words.
pub(super) struct Interner<const N: usize> {
    /// The values, concatenated. There may be room for more values than the table holds.
    words: Atomics64,
    /// An entry is 0 if empty. Otherwise the bits of `mask` hold an index plus one, and the others are from the hash.
    table: Atomics32,
    /// The table's size minus one. The size is a power of two.
    mask: u32,
    /// The end of the reserved indices.
    reserved: Counter,
}

/// An atomic counter. It is aligned so that writing it does not evict the fields that every lookup reads from the processor's cache.
#[derive(Default)]
#[repr(align(128))]
struct Counter(AtomicU32);

/// An interner has no room for another value.
#[derive(Debug)]
pub(super) struct Full;

/// An interner's memory, borrowed for a loop.
#[derive(Clone, Copy)]
struct View<'a, const N: usize> {
    values: &'a [[AtomicU64; N]],
    table: &'a [AtomicU32],
    mask: u32,
}

/// The mask of the smallest table, which has 256 entries.
const MIN_MASK: u32 = (1 << 8) - 1;
const MIN_CAPACITY: usize = MIN_MASK as usize + 1;

/// Indices per reservation. It divides the number of values of every table.
const RESERVATION: u32 = 32;

/// Lookups prefetch only in tables of at least this size. Smaller tables stay in the processor's caches.
const MIN_PREFETCHED_CAPACITY: usize = 1 << 15;

impl<const N: usize> Interner<N> {
    pub(super) fn new() -> Self {
        Self::in_pages(Pages::small(Self::value_bytes(MIN_CAPACITY)))
    }

    /// An interner that need not copy its values until it has more than `len`. Unused room takes only address space.
    pub(super) fn with_room(len: usize) -> Result<Self, Limit> {
        let bytes = Self::value_bytes(MIN_CAPACITY).max(len * size_of::<[u64; N]>());
        Pages::zeroed(bytes).map(Self::in_pages)
    }

    fn in_pages(values: Pages) -> Self {
        Interner {
            words: Atomics64::of(values),
            table: Atomics32::of(Pages::small(4 * MIN_CAPACITY)),
            mask: MIN_MASK,
            reserved: Counter::default(),
        }
    }

    /// How many values a table of this size holds. A table is sparse, so that most lookups need one probe. Only the large tables of a
    /// tree (`N` is 1) are dense, because they determine the memory of a large search.
    #[inline]
    fn max_len(capacity: usize) -> usize {
        match capacity.ilog2() {
            ..=15 => capacity / 8,
            16..=18 => capacity / 4,
            _ if N > 1 => capacity / 2,
            _ => capacity / 8 * 7,
        }
    }

    fn value_bytes(capacity: usize) -> usize {
        Self::max_len(capacity) * size_of::<[u64; N]>()
    }

    #[inline]
    fn view(&self) -> View<'_, N> {
        let table = self.table.get();
        View {
            values: &self.words.get().as_chunks().0[..Self::max_len(table.len())],
            table,
            mask: self.mask,
        }
    }

    /// The number of reserved indices, which is slightly above the number of values.
    pub(super) fn len(&self) -> usize {
        self.reserved.0.load(Relaxed) as usize
    }

    #[inline]
    pub(super) fn get(&self, number: u32) -> [u64; N] {
        self.view().get(number)
    }

    /// Writes the values of at most [`BATCH`] indices, with one column for each word.
    #[inline]
    pub(super) fn get_all(&self, numbers: impl Iterator<Item = u32>, to: &mut [Column<u64>]) {
        let (view, columns) = (self.view(), &mut to[..N]);
        for (at, number) in (0..BATCH).zip(numbers) {
            let value = view.get(number);
            for word in 0..N {
                columns[word][at] = value[word];
            }
        }
    }

    /// Writes the index of each of the concatenated values, or [`ABSENT`].
    pub(super) fn find_all(&self, values: &[u64], numbers: &mut [u32]) {
        let (view, values) = (self.view(), values.as_chunks::<N>().0);
        let numbers = &mut numbers[..values.len()];
        if view.table.len() < MIN_PREFETCHED_CAPACITY {
            for (number, value) in numbers.iter_mut().zip(values) {
                *number = view.find(value, view.hash(value)).0;
            }
            return;
        }
        // The loop is a pipeline of three stages, each of which prefetches what the next stage needs. The first stage leaves the
        // hash in `numbers`. The second replaces it with the index of the first entry with that hash. The third compares the stored
        // value, and repeats the lookup in full if the value differs.
        let (words, last) = (view.values.as_flattened(), view.values.len() - 1);
        let stored_at = |number: u32| (number as usize).min(last);
        for first in 0..values.len() + 2 * LOOKAHEAD {
            if first < values.len() {
                numbers[first] = view.hash(&values[first]);
                prefetch_index(view.table, (numbers[first] & view.mask) as usize);
            }
            if let Some(number) = numbers.get_mut(first.wrapping_sub(LOOKAHEAD)) {
                *number = view.probe(*number, |_| true).0;
                prefetch_index(words, stored_at(*number).wrapping_mul(N));
                if !N.is_power_of_two() {
                    // The value may end in the next cache line.
                    prefetch_index(
                        words,
                        stored_at(*number).wrapping_mul(N).wrapping_add(N - 1),
                    );
                }
            }
            let at = first.wrapping_sub(2 * LOOKAHEAD);
            if at < values.len()
                && (numbers[at] != ABSENT) & !view.has_at(stored_at(numbers[at]), &values[at])
            {
                numbers[at] = view.find(&values[at], view.hash(&values[at])).0;
            }
        }
    }

    /// Writes the index of each of the concatenated values, and adds the values that are new. `spare` has the indices that this
    /// thread has reserved but not used.
    pub(super) fn intern_all(
        &self,
        values: &[u64],
        numbers: &mut [u32],
        spare: &mut Range<u32>,
    ) -> Result<(), Full> {
        self.find_all(values, numbers);
        let (view, values) = (self.view(), values.as_chunks().0);
        let mut next = 0;
        while let Some(skipped) = first_absent(&numbers[next..]) {
            let (number, value) = (&mut numbers[next + skipped], &values[next + skipped]);
            next += skipped + 1;
            if spare.start == spare.end {
                let has_room =
                    |end: u32| ((end as usize) < view.values.len()).then_some(end + RESERVATION);
                let first = self
                    .reserved
                    .0
                    .try_update(Relaxed, Relaxed, has_room)
                    .map_err(|_| Full)?;
                *spare = first..first + RESERVATION;
            }
            *number = view.insert(value, spare.start);
            spare.start += u32::from(*number == spare.start);
        }
        Ok(())
    }

    /// Doubles the table, unless it has room.
    #[cold]
    pub(super) fn grow(&mut self, claim: &mut Claim) -> Result<(), Limit> {
        let View {
            values,
            table,
            mask,
        } = self.view();
        let (len, capacity) = (values.len(), 2 * table.len());
        if self.len() < len {
            return Ok(());
        }
        let wider = u32::try_from(capacity - 1).map_err(|_| Limit::States(len))?;
        claim.add(4 * table.len() + Self::value_bytes(capacity) - size_of_val(values))?;
        // Some reserved indices never got a value. Only the indices in the old table are entered in the new table.
        let mut is_used = vec![0_u64; len / 64 + 1];
        for entry in table {
            let index = (entry.load(Relaxed) & mask) as usize;
            is_used[index / 64] |= 1 << (index % 64);
        }
        let (table, bytes) = (Pages::zeroed(4 * capacity)?, Self::value_bytes(capacity));
        let is_short = size_of_val(self.words.get()) < bytes;
        let copy = is_short.then(|| Pages::zeroed(bytes)).transpose()?;
        // New pages take no memory until they are written, so this order keeps the peak low.
        self.table = Atomics32::of(Pages::small(0));
        if let Some(copy) = copy {
            let old = std::mem::replace(&mut self.words, Atomics64::of(copy));
            for (new, old) in self.words.get().iter().zip(old.get()) {
                new.store(old.load(Relaxed), Relaxed);
            }
        }
        table.commit();
        (self.table, self.mask) = (Atomics32::of(table), wider);
        self.view().index(len, &is_used);
        Ok(())
    }
}

impl<const N: usize> fmt::Debug for Interner<N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Interner").field(&self.reserved.0).finish()
    }
}

impl<const N: usize> View<'_, N> {
    #[inline(always)]
    fn get(self, number: u32) -> [u64; N] {
        let (stored, mut value) = (&self.values[number as usize], [0; N]);
        for word in 0..N {
            value[word] = stored[word].load(Relaxed);
        }
        value
    }

    #[inline(always)]
    fn has_at(self, index: usize, value: &[u64; N]) -> bool {
        let (stored, mut differences) = (&self.values[index], 0);
        for word in 0..N {
            differences |= stored[word].load(Relaxed) ^ value[word];
        }
        differences == 0
    }

    /// The hash of a value. Its bits within `mask` are the first position to probe, and an entry stores the other bits.
    #[inline(always)]
    fn hash(self, value: &[u64; N]) -> u32 {
        let mut hash = 0;
        for word in value {
            hash = mix(hash ^ word);
        }
        let (position, tag) = split(hash);
        position & self.mask | tag & !self.mask
    }

    /// Fills an empty table with the first `len` values. `is_used` has a bit for each index plus one that has a value.
    fn index(self, len: usize, is_used: &[u64]) {
        let View { table, mask, .. } = self;
        let mut hashes = [0; BATCH];
        for first in (0..len).step_by(BATCH) {
            let numbers = (first..len.min(first + BATCH)).map(|it| split(it as u64).0);
            for (hash, number) in hashes.iter_mut().zip(numbers.clone()) {
                *hash = self.hash(&self.get(number));
                prefetch_index(table, (*hash & mask) as usize);
            }
            for (hash, entry) in hashes.iter().zip(numbers.map(|it| it + 1)) {
                if is_used[entry as usize / 64] >> (entry % 64) & 1 == 1 {
                    let mut at = *hash;
                    while table[(at & mask) as usize].load(Relaxed) != 0 {
                        at = at.wrapping_add(1);
                    }
                    table[(at & mask) as usize].store(hash & !mask | entry, Relaxed);
                }
            }
        }
    }

    /// The value's index. That is `spare`, unless the value is there already or another thread adds it first.
    #[inline(always)]
    fn insert(self, value: &[u64; N], spare: u32) -> u32 {
        let hash = self.hash(value);
        loop {
            let (number, place) = self.find(value, hash);
            if number != ABSENT {
                return number;
            }
            for (stored, word) in self.values[spare as usize].iter().zip(value) {
                stored.store(*word, Relaxed);
            }
            let entry = hash & !self.mask | (spare + 1);
            if self.table[place]
                .compare_exchange(0, entry, SeqCst, Relaxed)
                .is_ok()
            {
                return spare;
            }
        }
    }

    /// The value's index, or [`ABSENT`], and the position where it is or belongs.
    #[inline(always)]
    fn find(self, value: &[u64; N], hash: u32) -> (u32, usize) {
        self.probe(hash, |number| self.has_at(number as usize, value))
    }

    /// As [`View::find`], for the first index with this hash that passes a test.
    #[inline(always)]
    fn probe(self, hash: u32, is_it: impl Fn(u32) -> bool) -> (u32, usize) {
        let mut at = hash;
        loop {
            let place = (at & self.mask) as usize;
            let entry = self.table[place].load(SeqCst);
            // For an empty entry, this wraps around to `ABSENT`.
            let number = (entry & self.mask).wrapping_sub(1);
            if entry == 0 || (entry ^ hash) & !self.mask == 0 && is_it(number) {
                return (number, place);
            }
            at = at.wrapping_add(1);
        }
    }
}

/// The position of the first `ABSENT`. Most values are known, so this first skips whole chunks.
#[inline]
fn first_absent(numbers: &[u32]) -> Option<usize> {
    let is_known = |chunk: &&[u32; 16]| chunk.iter().fold(true, |all, it| all & (*it != ABSENT));
    let known = 16 * numbers.as_chunks().0.iter().take_while(is_known).count();
    Some(known + numbers[known..].iter().position(|it| *it == ABSENT)?)
}

#[cfg(test)]
mod tests {
    use std::sync::{Arc, RwLock};

    use super::*;
    use crate::parallel::budget::Budget;
    use crate::{Limits, threads};

    #[test]
    fn threads_that_add_the_same_values_get_the_same_indices() {
        add_on_three_threads::<1>();
        add_on_three_threads::<3>();
    }

    fn add_on_three_threads<const N: usize>() {
        let claim = Claim::new(&Arc::new(Budget::new(&Limits::default())));
        let shared = RwLock::new((Interner::<N>::with_room(1000).unwrap(), claim));
        // Enough for every kind of table. Each value comes twice in its batch, and values differ in only one word.
        let value = |it: usize| -> [u64; N] {
            let mut value = [7; N];
            value[it % N] = (it as u64) << 40 | it as u64;
            value
        };
        let values = Vec::from_fn(200_000, |it| value(it / 2));
        let words = values.as_flattened();
        let all = threads::each(0..3, |_| {
            let (mut numbers, mut spare) = (vec![0; values.len()], 0..0);
            for (words, numbers) in words.chunks(1000 * N).zip(numbers.chunks_mut(1000)) {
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
        let mut numbers = vec![0; values.len()];
        interner.find_all(words, &mut numbers);
        assert!(all.iter().all(|it| *it == numbers));
        assert!(numbers.iter().all(|it| *it < 100_000 + 3 * RESERVATION));
        assert!(
            values
                .iter()
                .zip(&numbers)
                .all(|it| interner.get(*it.1) == *it.0)
        );
        let others: Vec<u64> = words.iter().map(|it| !it).collect();
        interner.find_all(&others, &mut numbers);
        assert!(numbers.iter().all(|it| *it == ABSENT));
    }
}

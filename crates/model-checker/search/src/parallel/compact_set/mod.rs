//! Compact hash set: stores only the key bits that the bucket index does not imply (after Cleary,
//! "Compact Hash Tables Using Bidirectional Linear Probing", 1984).
//!
//! Keys are hashed by a bijection, so membership is exact and growing is one sequential pass. The hash selects a home
//! bucket of one cache line.
//!
//! The search uses this set for the states that it has visited. Each key has one flag. A key is *pending* if its state was reached
//! through a fault and may still be reached more cheaply, and otherwise it is *settled*. A `Claim` charges the set's memory to the
//! search's limit.

mod layout;
mod mix;

pub(super) use self::layout::Query;
use self::layout::{Bucket, Layout};
use self::mix::Mix;
use super::budget::Claim;
use super::huge_pages::Pages;
use crate::Limit;

#[derive(Debug)]
pub(super) struct CompactSet {
    mix: Mix,
    pages: Pages,
    layout: Layout,
    len: usize,
    /// A buffer for the keys that are being inserted.
    queries: Vec<Query>,
}

/// What a set knows of a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Presence {
    Absent,
    Pending,
    Settled,
}

/// The position of an entry, valid until the next insertion.
pub(super) type Position = usize;

/// The maximum width of a key. A hash is multiplied by a number below 16 to find its bucket, and the product must fit in 64 bits.
pub(super) const MAX_KEY_BITS: u32 = 60;

/// How many keys ahead a table is prefetched.
pub(super) const LOOKAHEAD: usize = 24;

/// How many buckets are copied together, so that their cache misses overlap.
const COPIED_BUCKETS: usize = 32;

impl CompactSet {
    /// An empty set of `bits`-bit keys. Sets with different values of `stagger`, below 8, grow at different sizes.
    pub(super) fn new(bits: u32, stagger: u64) -> CompactSet {
        let mix = Mix::new(bits);
        let layout = Layout::smallest(8 + stagger, mix.bits);
        CompactSet {
            mix,
            pages: Pages::small(layout.bytes()),
            layout,
            len: 0,
            queries: Vec::new(),
        }
    }

    pub(super) fn len(&self) -> usize {
        self.len
    }

    pub(super) fn bytes(&self) -> usize {
        self.layout.bytes()
    }

    #[inline]
    fn buckets(&self) -> &[Bucket] {
        self.pages.as_chunks().0
    }

    /// Prepares the lookup of a key, and prefetches its bucket. The result is valid until the next insertion.
    #[inline]
    pub(super) fn query(&self, key: u64) -> Query {
        let query = self.layout.query(self.mix.mix(key), false);
        query.prefetched(self.buckets())
    }

    #[inline]
    pub(super) fn find(&self, query: Query) -> Option<Position> {
        self.layout.find(self.buckets(), query)
    }

    /// The exclusive upper bound of the positions.
    pub(super) fn positions(&self) -> usize {
        self.layout.positions()
    }

    /// The key at a position, and its pending flag.
    #[inline]
    pub(super) fn key(&self, position: Position) -> Option<(u64, bool)> {
        let (hash, is_pending) = self.layout.get(self.buckets(), position)?;
        Some((self.mix.unmix(hash), is_pending))
    }

    /// Inserts items, and writes to `before` what the set knew of each. `entry` gives an item's key, and whether the key is pending. A
    /// key stays pending until it is inserted as not pending.
    #[inline]
    pub(super) fn insert<T>(
        &mut self,
        mut items: &[T],
        entry: impl Fn(&T) -> (u64, bool),
        mut before: &mut [Presence],
        claim: &mut Claim,
    ) -> Result<(), Limit> {
        while !items.is_empty() {
            let (layout, mix) = (self.layout, self.mix);
            let entries = items
                .iter()
                .take(layout.capacity().saturating_sub(self.len))
                .map(&entry);
            self.queries.clear();
            self.queries
                .extend(entries.map(|(key, is_pending)| layout.query(mix.mix(key), is_pending)));
            let count = layout.insert(self.pages.as_chunks_mut().0, &self.queries, before);
            self.len += before[..count]
                .iter()
                .filter(|it| **it == Presence::Absent)
                .count();
            (items, before) = (&items[count..], &mut before[count..]);
            if count == 0 {
                self.rebuild(layout.larger(), mix, |hash| hash, claim)?;
            }
        }
        Ok(())
    }

    /// Replaces each key by a wider one. `wider` must be injective.
    pub(super) fn widen(
        &mut self,
        bits: u32,
        wider: impl Fn(u64) -> u64,
        claim: &mut Claim,
    ) -> Result<(), Limit> {
        let (old, mix) = (self.mix, Mix::new(bits));
        let mut layout = self.layout.with_bits(mix.bits);
        while layout.capacity() < self.len {
            layout = layout.larger();
        }
        self.rebuild(layout, mix, |hash| mix.mix(wider(old.unmix(hash))), claim)
    }

    /// Moves the entries to new buckets. It uses this layout if the entries fit, and otherwise a larger layout.
    #[cold]
    fn rebuild(
        &mut self,
        mut layout: Layout,
        mix: Mix,
        rehash: impl Fn(u64) -> u64,
        claim: &mut Claim,
    ) -> Result<(), Limit> {
        loop {
            claim.add(layout.bytes())?;
            let mut pages = Pages::zeroed(layout.bytes())?;
            pages.commit();
            if self
                .copy(layout, pages.as_chunks_mut().0, &rehash)
                .is_some()
            {
                claim.remove(self.bytes());
                (self.pages, self.layout, self.mix) = (pages, layout, mix);
                return Ok(());
            }
            claim.remove(layout.bytes());
            layout = layout.larger();
        }
    }

    #[inline(never)]
    fn copy(&self, layout: Layout, to: &mut [Bucket], rehash: impl Fn(u64) -> u64) -> Option<()> {
        let (from, mut queries) = (self.buckets(), Vec::new());
        for at in 0..from.len() {
            let entries = self.layout.entries(from, at);
            queries.extend(
                entries.map(|(hash, is_pending)| {
                    layout.query(rehash(hash), is_pending).prefetched(to)
                }),
            );
            if at % COPIED_BUCKETS == 0 || at + 1 == from.len() {
                layout.append(to, &queries)?;
                queries.clear();
            }
        }
        Some(())
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::sync::Arc;

    use super::mix::MIN_KEY_BITS;
    use super::*;
    use crate::Limits;
    use crate::parallel::budget::Budget;

    fn claim() -> Claim {
        Claim::new(&Arc::new(Budget::new(&Limits::default())))
    }

    fn keys(bits: u32) -> impl Iterator<Item = u64> {
        let mask = u64::MAX >> (u64::BITS - bits);
        (0..40_000_u64).map(move |n| (n * n).wrapping_mul(0x2545_F491_4F6C_DD1D) >> 3 & mask)
    }

    fn contents(set: &CompactSet) -> BTreeMap<u64, bool> {
        (0..set.positions()).filter_map(|it| set.key(it)).collect()
    }

    /// The set is full, so all combinations of adjacent tags occur.
    #[test]
    fn distinct_keys_never_collide() {
        let mut set = CompactSet::new(MIN_KEY_BITS, 0);
        for expected in [Presence::Absent, Presence::Settled] {
            let mut before = vec![Presence::Pending; 1 << MIN_KEY_BITS];
            set.insert(
                &Vec::from_iter(0..1 << MIN_KEY_BITS),
                |it| (*it, false),
                &mut before,
                &mut claim(),
            )
            .unwrap();
            assert!(before.iter().all(|it| *it == expected));
        }
        assert!(contents(&set).into_keys().eq(0..1 << MIN_KEY_BITS));
    }

    #[test]
    fn it_grows_when_the_buckets_near_a_home_are_full() {
        let mut set = CompactSet::new(40, 0);
        let (mix, mut before) = (set.mix, [Presence::Pending; 1000]);
        let entries: Vec<_> = (0..1000).map(|it| (mix.unmix(it << 22), false)).collect();
        set.insert(&entries, |it| *it, &mut before, &mut claim())
            .unwrap();
        assert!(set.layout.capacity() > 10 * before.len());
        assert_eq!(contents(&set), entries.into_iter().collect());
    }

    #[test]
    #[ignore = "slow"]
    fn behaves_like_a_btree_map() {
        for bits in [16, 23, 40, 46, 55, 57, 59, MAX_KEY_BITS] {
            let mut set = CompactSet::new(bits, u64::from(bits % 8));
            let mut all = BTreeMap::new();
            let entries: Vec<_> = keys(bits)
                .zip([true, false, false].into_iter().cycle())
                .collect();
            for batch in entries.chunks(100) {
                let mut before = [Presence::Absent; 100];
                set.insert(batch, |it| *it, &mut before, &mut claim())
                    .unwrap();
                for ((key, is_pending), before) in batch.iter().zip(before) {
                    let expected = match all.get(key) {
                        None => Presence::Absent,
                        Some(true) => Presence::Pending,
                        Some(false) => Presence::Settled,
                    };
                    assert_eq!(before, expected);
                    *all.entry(*key).or_insert(true) &= is_pending;
                }
            }
            assert_eq!((set.len(), &contents(&set)), (all.len(), &all));
            for (key, is_pending) in &all {
                let position = set.find(set.query(*key)).unwrap();
                assert_eq!(set.key(position), Some((*key, *is_pending)));
            }
            for key in keys(bits).map(|key| key ^ 1) {
                assert_eq!(set.find(set.query(key)).is_some(), all.contains_key(&key));
            }
        }
    }
}

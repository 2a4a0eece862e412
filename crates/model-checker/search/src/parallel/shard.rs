//! One *shard* (part) of the set of visited states.
//!
//! A state is stored as its *root*, a 64-bit number that identifies it. With tree compression, a root is two 32-bit indices,
//! its *halves*, and `Widths` says how many bits the low half (`.0`) and the high half (`.1`) need. With a flat table, a root is a
//! single index. A state is *pending* if the search has reached it only by a fault and may still find a cheaper path, and otherwise
//! it is *settled*.
//!
//! A hash of a root selects its shard, and replaces the root's lowest bits. So a shard does not store those bits. The bits that it
//! does store are the root's *key*. Each shard grows, and *widens* its keys when the indices get larger, independently of the other
//! shards.

use std::hint::select_unpredictable;
use std::sync::Arc;

use super::budget::{Budget, Claim};
use super::compact_set::{self, CompactSet, MAX_KEY_BITS, Position, Presence};
use super::tree::{Root, Widths};
use super::word::split;
use crate::Limit;

/// The map from roots to shards.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sharding {
    /// There are `1 << bits` shards.
    bits: u32,
}

/// Shards grow at different times, which lowers the peak of memory. They are few, so that they soon fill huge pages.
const MIN_SHARD_BITS: u32 = 2;
const MAX_SHARD_BITS: u32 = 8;

/// Bits that a half gains beyond its need when it is widened. Widening rebuilds the shard.
const SPARE_BITS: u32 = 1;

impl Sharding {
    /// Chooses the number of shards. With two shards for each thread, a thread soon finds its shard unlocked. There are more shards
    /// if a root would otherwise be too wide for a key.
    pub(super) fn new(threads: usize, root: Widths) -> Sharding {
        let for_threads = (2 * threads).next_power_of_two().ilog2();
        let bits = for_threads.max(root.total().saturating_sub(MAX_KEY_BITS));
        Sharding {
            bits: bits.clamp(MIN_SHARD_BITS, MAX_SHARD_BITS),
        }
    }

    pub(super) fn shards(self) -> usize {
        1 << self.bits
    }

    #[inline]
    #[allow(clippy::cast_possible_truncation, reason = "it keeps a few low bits")]
    pub(super) fn shard(self, root: Root) -> usize {
        (root ^ self.hash(root >> self.bits)) as usize & (self.shards() - 1)
    }

    #[inline]
    fn hash(self, high: u64) -> u64 {
        // This is Fibonacci hashing: the factor is 2^64 divided by the golden ratio.
        high.wrapping_mul(0x9E37_79B9_7F4A_7C15) >> (u64::BITS - self.bits)
    }
}

/// One shard. It is aligned so that two shards never share a cache line.
#[derive(Debug)]
#[repr(align(128))]
pub(super) struct Shard {
    keys: Keys,
    set: Set,
    claim: Claim,
}

#[derive(Debug)]
enum Set {
    Compact(CompactSet),
    /// The roots of a flat table are consecutive numbers, so a key is an index.
    Dense(Vec<Presence>),
}

/// A prepared lookup. In a dense set, preparing it already finds the position.
#[derive(Clone, Copy, Debug)]
pub(super) enum Query {
    Compact(compact_set::Query),
    Found(Position),
}

/// The bijection between a shard's roots of some widths and its keys.
#[derive(Clone, Copy, Debug)]
struct Keys {
    sharding: Sharding,
    shard: u64,
    widths: Widths,
}

impl Keys {
    fn new(sharding: Sharding, shard: u64, widths: Widths) -> Keys {
        Keys {
            sharding,
            shard,
            // The low half must have at least the bits that the shard's number replaces.
            widths: Widths(widths.0.max(sharding.bits), widths.1),
        }
    }

    fn bits(self) -> u32 {
        self.widths.total() - self.sharding.bits
    }

    #[inline]
    fn key(self, root: Root) -> u64 {
        self.widths.pack(root) >> self.sharding.bits
    }

    #[inline]
    fn root(self, key: u64) -> Root {
        let high = self.widths.unpack(key << self.sharding.bits);
        high | self.shard ^ self.sharding.hash(high >> self.sharding.bits)
    }

    /// The key of a flat table's root.
    #[inline]
    fn index(self, root: Root) -> usize {
        (split(root).0 >> self.sharding.bits) as usize
    }

    /// Rebuilds a set for wider roots, and returns the new keys.
    #[cold]
    fn widen(self, set: &mut CompactSet, needed: Widths, claim: &mut Claim) -> Result<Keys, Limit> {
        let wider = |needed: u32, old| (needed + SPARE_BITS).clamp(old, u32::BITS);
        let widths = Widths(
            wider(needed.0, self.widths.0),
            wider(needed.1, self.widths.1),
        );
        let keys = Keys { widths, ..self };
        if keys.bits() > MAX_KEY_BITS {
            return Err(Limit::States(set.len() << keys.sharding.bits));
        }
        set.widen(keys.bits(), |key| keys.key(self.root(key)), claim)?;
        Ok(keys)
    }
}

impl Shard {
    pub(super) fn new(
        sharding: Sharding,
        index: usize,
        root: Widths,
        budget: &Arc<Budget>,
    ) -> Shard {
        let keys = Keys::new(sharding, index as u64, root);
        // The second argument, from 0 to 7, makes the shards grow at different sizes.
        let set = CompactSet::new(keys.bits(), (index as u64 * 8) >> sharding.bits);
        let mut claim = Claim::new(budget);
        // If this exceeds the budget, the next claim fails too.
        let _ = claim.add(set.bytes());
        let set = Set::Compact(set);
        Shard { keys, set, claim }
    }

    /// A shard for the roots of a flat table.
    pub(super) fn dense(sharding: Sharding, index: usize, budget: &Arc<Budget>) -> Shard {
        Shard {
            keys: Keys::new(sharding, index as u64, Widths(u32::BITS, 0)),
            set: Set::Dense(Vec::new()),
            claim: Claim::new(budget),
        }
    }

    /// Inserts roots, each with the number of faults of the transition that reached it, and records in `before` what the shard knew
    /// of each. A fault makes a new state pending.
    #[inline]
    pub(super) fn insert(
        &mut self,
        roots: &[(Root, u8)],
        before: &mut Vec<Presence>,
    ) -> Result<(), Limit> {
        let Shard { keys, set, claim } = self;
        // The bitwise OR of all roots is as wide as the widest root.
        let all = roots.iter().fold(0, |all, (root, _)| all | root);
        before.resize(roots.len(), Presence::Absent);
        match set {
            Set::Compact(set) => {
                if !keys.widths.holds(all) {
                    *keys = keys.widen(set, Widths::of(all), claim)?;
                }
                let keys = *keys;
                let entry = |(root, faults): &(Root, u8)| (keys.key(*root), *faults > 0);
                set.insert(roots, entry, before, claim)
            }
            Set::Dense(set) => {
                let end = keys.index(all) + 1;
                if end > set.len() {
                    claim.raise_to(end)?;
                    set.resize(end, Presence::Absent);
                }
                for ((root, faults), before) in roots.iter().zip(before) {
                    let known = &mut set[keys.index(*root)];
                    let now =
                        select_unpredictable(*faults > 0, Presence::Pending, Presence::Settled);
                    (*before, *known) = (*known, now.max(*known));
                }
                Ok(())
            }
        }
    }

    /// The number of settled and pending states.
    pub(super) fn len(&self) -> usize {
        match &self.set {
            Set::Compact(set) => set.len(),
            Set::Dense(set) => set.iter().filter(|it| **it != Presence::Absent).count(),
        }
    }

    /// Prepares the lookup of one of this shard's roots. `None` if it is already clear that the root is not stored.
    #[inline(always)]
    pub(super) fn query(&self, root: Root) -> Option<Query> {
        if !self.keys.widths.holds(root) {
            return None;
        }
        match &self.set {
            Set::Compact(set) => Some(Query::Compact(set.query(self.keys.key(root)))),
            Set::Dense(set) => {
                let index = self.keys.index(root);
                (*set.get(index)? != Presence::Absent).then_some(Query::Found(index))
            }
        }
    }

    /// The position of a root, which is valid until the next insertion.
    #[inline(always)]
    pub(super) fn find(&self, query: Query) -> Option<Position> {
        match (query, &self.set) {
            (Query::Found(position), _) => Some(position),
            (Query::Compact(query), Set::Compact(set)) => set.find(query),
            (Query::Compact(_), Set::Dense(_)) => unreachable!("another shard has made the query"),
        }
    }

    /// The exclusive upper bound of the positions.
    pub(super) fn positions(&self) -> usize {
        match &self.set {
            Set::Compact(set) => set.positions(),
            Set::Dense(set) => set.len(),
        }
    }

    /// The root at a position, and whether its state is pending.
    #[inline(always)]
    pub(super) fn entry(&self, position: Position) -> Option<(Root, bool)> {
        let (key, is_pending) = match &self.set {
            Set::Compact(set) => set.key(position)?,
            Set::Dense(set) if set[position] == Presence::Absent => return None,
            Set::Dense(set) => (position as u64, set[position] == Presence::Pending),
        };
        Some((self.keys.root(key), is_pending))
    }

    /// The settled state at a position.
    #[inline]
    pub(super) fn root_at(&self, position: Position) -> Option<Root> {
        let (root, is_pending) = self.entry(position)?;
        (!is_pending).then_some(root)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::Limits;

    #[test]
    fn roots_survive_widening_and_are_spread_over_the_shards() {
        let budget = Arc::new(Budget::new(&Limits::default()));
        let roots: Vec<Root> = (0..20_000)
            .map(|it| (it * 8) | ((it * it % 9973) << 32))
            .collect();
        for threads in [1, 8, 1000] {
            let sharding = Sharding::new(threads, Widths(0, 0));
            for index in 0..sharding.shards() {
                let mut shard = Shard::new(sharding, index, Widths(0, 0), &budget);
                let mut own = roots.clone();
                own.retain(|root| sharding.shard(*root) == index);
                assert!(2 * own.len() * sharding.shards() > roots.len());
                for batch in own.chunks(7) {
                    let mut before = Vec::new();
                    shard
                        .insert(
                            &batch.iter().map(|it| (*it, 0)).collect::<Vec<_>>(),
                            &mut before,
                        )
                        .unwrap();
                    assert_eq!(before, vec![Presence::Absent; batch.len()]);
                }
                let stored = (0..shard.positions()).filter_map(|it| shard.root_at(it));
                assert_eq!(
                    stored.collect::<BTreeSet<_>>(),
                    own.iter().copied().collect()
                );
                for root in own {
                    let position = shard.find(shard.query(root).unwrap()).unwrap();
                    assert_eq!(shard.root_at(position), Some(root));
                    assert!(shard.query(root | 1 << 60).is_none());
                }
            }
        }
    }
}

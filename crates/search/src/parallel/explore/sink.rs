//! Where a worker puts the states that it finds: into the visited set, and into its queues if they are new.
//!
//! Roots wait in a buffer for each shard of the set. If a shard is locked, the worker goes on and tries again later.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;

use super::Shared;
use crate::Limit;
use crate::parallel::compact_set::Insertion;
use crate::parallel::queue::Queue;
use crate::parallel::shard::Shard;
use crate::parallel::tree::Root;
use crate::sequential::Cost;
use crate::threads;

#[derive(Debug)]
pub(super) struct Sink {
    /// The cost of the level that is filled.
    pub(super) cost: Cost,
    /// This worker's part of that level.
    pub(super) next: Queue,
    /// The pending states that it has found, by their cost so far.
    pub(super) later: BTreeMap<Cost, Queue>,
    buffers: Vec<Buffer>,
    /// The states of a buffer that became pending, each with the faults of its transition.
    deferred: Vec<(u8, Root)>,
}

#[derive(Clone, Debug, Default)]
struct Buffer {
    roots: Vec<Root>,
    /// The faults of each one's transition.
    faults: Vec<u8>,
}

/// Fewer roots are not worth a lock, and give the prefetching too little to do.
const MIN_FLUSH: usize = 256;

impl Sink {
    pub(super) fn new(shared: &Shared<'_>) -> Sink {
        Sink {
            cost: Cost::default(),
            next: Queue::default(),
            later: BTreeMap::new(),
            buffers: vec![Buffer::default(); shared.store.shards.len()],
            deferred: Vec::new(),
        }
    }

    /// Takes states, each with the faults of its transition.
    #[inline]
    pub(super) fn add(
        &mut self,
        shared: &Shared<'_>,
        roots: &[Root],
        faults: impl Iterator<Item = u8>,
    ) -> Result<(), Limit> {
        let (sharding, mut all_faults) = (shared.store.sharding, 0);
        for (root, faults) in roots.iter().zip(faults) {
            let buffer = &mut self.buffers[sharding.shard(*root)];
            buffer.roots.push(*root);
            buffer.faults.push(faults);
            all_faults |= faults;
        }
        if all_faults > 1 {
            // The lock of a shard publishes this to whoever finds one of these states there.
            shared.has_multi_faults.store(true, Ordering::Relaxed);
        }
        self.flush_unlocked(shared, MIN_FLUSH)
    }

    /// Empties every buffer.
    pub(super) fn flush(&mut self, shared: &Shared<'_>) -> Result<(), Limit> {
        self.flush_unlocked(shared, 1)?;
        for (index, shard) in shared.store.shards.iter().enumerate() {
            if !self.buffers[index].roots.is_empty() {
                self.insert(shared, index, &mut threads::lock(shard))?;
            }
        }
        Ok(())
    }

    fn flush_unlocked(&mut self, shared: &Shared<'_>, min: usize) -> Result<(), Limit> {
        for (index, shard) in shared.store.shards.iter().enumerate() {
            if self.buffers[index].roots.len() >= min
                && let Ok(mut shard) = shard.try_lock()
            {
                self.insert(shared, index, &mut shard)?;
            }
        }
        Ok(())
    }

    fn insert(
        &mut self,
        shared: &Shared<'_>,
        index: usize,
        shard: &mut Shard,
    ) -> Result<(), Limit> {
        let (Buffer { roots, faults }, budget) = (&mut self.buffers[index], &shared.job.budget);
        let has_multi_faults = shared.has_multi_faults.load(Ordering::Relaxed);
        let before = self.next.len();
        let is_pending = |at: usize| faults[at] > 0;
        let inserted = shard.insert(roots, is_pending, |at, insertion| {
            match (insertion, faults[at]) {
                (Insertion::Known, _) => {}
                (_, 0) => self.next.push(roots[at], budget)?,
                (Insertion::Pending, _) if !has_multi_faults => {}
                (_, faults) => self.deferred.push((faults, roots[at])),
            }
            Ok(())
        });
        shared.store.count(self.next.len() - before);
        roots.clear();
        faults.clear();
        inserted?;
        for same in self.deferred.chunk_by(|one, next| one.0 == next.0) {
            let faults = self.cost.faults + u32::from(same[0].0);
            let queue = self
                .later
                .entry(Cost {
                    faults,
                    ..self.cost
                })
                .or_default();
            same.iter().try_for_each(|it| queue.push(it.1, budget))?;
        }
        self.deferred.clear();
        Ok(())
    }
}

//! Where a worker puts the states that it finds: into the visited set, and into its queues if they are new.
//!
//! Roots wait in a buffer for each shard of the set. If a shard is locked, the worker goes on and tries again later.
//!
//! A *root* is the compressed form of a state, and a *shard* is a part of the visited set with its own lock. The *cost* of a state is
//! the number of faults and then of steps on its cheapest path, and a *level* is the set of states of one cost. A state that was
//! reached by a fault may still be reached more cheaply, so it is *pending*. It is *settled* once it is added to a level.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;

use super::Shared;
use crate::Limit;
use crate::parallel::compact_set::Presence;
use crate::parallel::queue::Queue;
use crate::parallel::shard::Shard;
use crate::parallel::tree::Root;
use crate::plain_search::Cost;
use crate::threads;

#[derive(Debug)]
pub(super) struct Sink {
    /// The cost of the level that is filled.
    pub(super) cost: Cost,
    /// This worker's part of that level.
    pub(super) next: Queue,
    /// The pending states that it has found, by their cost so far.
    pub(super) later: BTreeMap<Cost, Queue>,
    /// For each shard, roots with the faults of their transition.
    buffers: Vec<Vec<(Root, u8)>>,
    /// What the set knew of each root of a buffer.
    before: Vec<Presence>,
    /// The roots of a buffer that go to one queue.
    selected: Vec<Root>,
}

/// Fewer roots are not worth a lock, and give the prefetching too little to do.
const MIN_FLUSH: usize = 512;

impl Sink {
    pub(super) fn new(shared: &Shared<'_>) -> Sink {
        Sink {
            cost: Cost::default(),
            next: Queue::default(),
            later: BTreeMap::new(),
            buffers: vec![Vec::new(); shared.store.shards.len()],
            before: Vec::new(),
            selected: Vec::new(),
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
            self.buffers[sharding.shard(*root)].push((*root, faults));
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
            if !self.buffers[index].is_empty() {
                self.insert(shared, index, &mut threads::lock(shard))?;
            }
        }
        Ok(())
    }

    fn flush_unlocked(&mut self, shared: &Shared<'_>, min: usize) -> Result<(), Limit> {
        for (index, shard) in shared.store.shards.iter().enumerate() {
            if self.buffers[index].len() >= min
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
        let (buffer, budget) = (&mut self.buffers[index], &shared.job.budget);
        let has_multi_faults = shared.has_multi_faults.load(Ordering::Relaxed);
        shard.insert(buffer, &mut self.before)?;
        self.selected
            .resize(self.selected.len().max(buffer.len()), 0);
        // Handle the roots in groups by the number of faults of their transitions. A root is queued if the set knew less than `known`
        // about it, in the order absent, pending, settled.
        for count in 0..=buffer.iter().map(|it| it.1).max().unwrap_or(0) {
            // A pending state is queued again if this transition may be cheaper than its first.
            let known = if count == 0 || has_multi_faults {
                Presence::Settled
            } else {
                Presence::Pending
            };
            let (selected, mut len) = (&mut self.selected[..], 0);
            for ((root, faults), before) in buffer.iter().zip(&self.before) {
                selected[len] = *root;
                len += usize::from((*faults == count) & (*before < known));
            }
            if count == 0 {
                shared.store.count(len);
                self.next.extend(&selected[..len], budget)?;
            } else if len > 0 {
                let faults = self.cost.faults + u32::from(count);
                let queue = self
                    .later
                    .entry(Cost {
                        faults,
                        ..self.cost
                    })
                    .or_default();
                queue.extend(&selected[..len], budget)?;
            }
        }
        buffer.clear();
        Ok(())
    }
}

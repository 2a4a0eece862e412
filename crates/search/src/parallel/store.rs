//! The visited set of a process, which its threads share: a [`Tree`] that compresses states, and their roots in
//! [`Shard`]s, each behind a lock.
//!
//! Storage is exact. Parents and costs are not stored; [`super::paths`] recomputes them.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use super::Job;
use super::shard::{Shard, Sharding};
use super::tree::{Scratch, States, Tree};
use crate::{Limit, threads};

#[derive(Debug)]
pub(super) struct Store {
    pub(super) tree: Arc<Tree>,
    pub(super) sharding: Sharding,
    pub(super) shards: Vec<Mutex<Shard>>,
    len: AtomicU64,
}

impl Store {
    pub(super) fn new(job: &Job) -> Store {
        let tree = Tree::new(&job.packing, &job.budget);
        let sharding = Sharding::new(job.threads, tree.root_bits());
        let shard = |index| Mutex::new(Shard::new(sharding, index, tree.root_bits(), &job.budget));
        Store {
            shards: (0..sharding.shards()).map(shard).collect(),
            tree: Arc::new(tree),
            sharding,
            len: AtomicU64::new(0),
        }
    }

    /// The number of settled states that were [counted](Store::count).
    pub(super) fn len(&self) -> u64 {
        self.len.load(Ordering::Relaxed)
    }

    pub(super) fn count(&self, settled: usize) {
        self.len.fetch_add(settled as u64, Ordering::Relaxed);
    }

    /// Compresses concatenated states, and inserts them as settled.
    pub(super) fn add(&self, states: &[u64], scratch: &mut Scratch) -> Result<(), Limit> {
        let all = self.tree.intern(States::Concatenated(states), scratch)?;
        for (index, shard) in self.shards.iter().enumerate() {
            let own = all
                .iter()
                .filter(|root| self.sharding.shard(**root) == index);
            let roots: Vec<_> = own.map(|root| (*root, 0)).collect();
            threads::lock(shard).insert(&roots, &mut Vec::new())?;
        }
        Ok(())
    }
}

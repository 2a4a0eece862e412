//! The visited set of a process, which its threads share: an [`Encoding`] that gives each state a root, and those
//! roots in [`Shard`]s, each behind a lock.
//!
//! Storage is exact. Parents and costs are not stored; [`super::paths`] recomputes them.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use super::Job;
use super::encoding::{Encoding, Scratch};
use super::shard::{Shard, Sharding};
use super::tree::{States, Tree};
use crate::{Limit, threads};

#[derive(Debug)]
pub(super) struct Store {
    pub(super) encoding: Arc<Encoding>,
    pub(super) sharding: Sharding,
    pub(super) shards: Vec<Mutex<Shard>>,
    len: AtomicU64,
}

impl Store {
    pub(super) fn new(job: &Job) -> Store {
        let tree = Tree::new(&job.packing, &job.budget);
        let sharding = Sharding::new(job.threads, tree.root_bits());
        Store::with(job, Arc::new(Encoding::Tree(tree)), sharding, 0)
    }

    /// A store with another encoding and the same count, to which the caller must add the same states.
    pub(super) fn emptied(&self, job: &Job, encoding: Arc<Encoding>) -> Store {
        Store::with(job, encoding, self.sharding, self.len())
    }

    fn with(job: &Job, encoding: Arc<Encoding>, sharding: Sharding, len: u64) -> Store {
        let shard = |index| match &*encoding {
            Encoding::Tree(tree) => Shard::new(sharding, index, tree.root_bits(), &job.budget),
            Encoding::Flat(_) => Shard::dense(sharding, index, &job.budget),
        };
        Store {
            shards: (0..sharding.shards()).map(shard).map(Mutex::new).collect(),
            encoding,
            sharding,
            len: AtomicU64::new(len),
        }
    }

    /// The number of settled and pending states.
    pub(super) fn stored(&self) -> usize {
        self.shards.iter().map(|it| threads::lock(it).len()).sum()
    }

    /// The number of settled states that were [counted](Store::count).
    pub(super) fn len(&self) -> u64 {
        self.len.load(Ordering::Relaxed)
    }

    pub(super) fn count(&self, settled: usize) {
        self.len.fetch_add(settled as u64, Ordering::Relaxed);
    }

    /// Inserts concatenated states. `is_pending` gets the position of a state among them.
    pub(super) fn add(
        &self,
        states: &[u64],
        is_pending: &dyn Fn(usize) -> bool,
        scratch: &mut Scratch,
    ) -> Result<(), Limit> {
        let all = self
            .encoding
            .intern(States::Concatenated(states), scratch)?;
        for (index, shard) in self.shards.iter().enumerate() {
            let own = all
                .iter()
                .enumerate()
                .filter(|(_, root)| self.sharding.shard(**root) == index);
            let roots: Vec<_> = own
                .map(|(at, root)| (*root, is_pending(at).into()))
                .collect();
            threads::lock(shard).insert(&roots, &mut Vec::new())?;
        }
        Ok(())
    }
}

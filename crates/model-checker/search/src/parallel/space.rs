//! A read-only view of the visited states, for use while the exploration is not running.
//!
//! The *store* of visited states is divided into *shards*, which are hash tables. It holds each
//! state as a *root*, a compressed 64-bit form. This view gives each state a unique number, which
//! is its position in the shards laid end to end. Empty positions leave gaps in the numbering.

use std::sync::{Arc, Mutex, PoisonError};

use super::Job;
use super::encoding::{Encoding, Scratch};
use super::shard::{Shard, Sharding};
use super::store::Store;
use super::tree::{Root, States};

#[derive(Debug)]
pub(super) struct Space {
    pub(super) job: Arc<Job>,
    pub(super) encoding: Arc<Encoding>,
    sharding: Sharding,
    shards: Vec<Shard>,
    /// The first number of each shard, then the end of the last.
    bases: Vec<u32>,
}

impl Space {
    /// Moves the shards out of the store. Returns `None` if the state numbers would not fit in 32
    /// bits.
    pub(super) fn new(job: &Arc<Job>, store: &mut Store) -> Option<Space> {
        let (mut bases, mut end) = (vec![0], 0);
        for shard in &store.shards {
            end += crate::threads::lock(shard).positions();
            bases.push(u32::try_from(end).ok()?);
        }
        let shards = store.shards.drain(..).map(Mutex::into_inner);
        let shards = shards
            .map(|shard| shard.unwrap_or_else(PoisonError::into_inner))
            .collect();
        Some(Space {
            job: Arc::clone(job),
            encoding: Arc::clone(&store.encoding),
            sharding: store.sharding,
            shards,
            bases,
        })
    }

    /// Moves the shards back into the store, so that the exploration can go on.
    pub(super) fn restore(self, store: &mut Store) {
        store.shards.extend(self.shards.into_iter().map(Mutex::new));
    }

    /// Exclusive upper bound of the state numbers.
    pub(super) fn end(&self) -> u32 {
        self.bases.last().copied().unwrap_or(0)
    }

    /// The root of the state with this number, if there is such a state.
    #[inline]
    pub(super) fn root(&self, number: u32) -> Option<Root> {
        let shard = self.bases.partition_point(|base| *base <= number) - 1;
        self.shards[shard].root_at((number - self.bases[shard]) as usize)
    }

    /// The packed state with this number, if there is one.
    pub(super) fn state(&self, number: u32) -> Option<Vec<u64>> {
        Some(self.encoding.state(self.root(number)?))
    }

    /// For each of `roots` that is stored, in order, calls `visit` with its index in `roots` and
    /// the number of its state.
    #[inline]
    pub(super) fn numbers(&self, roots: &[Root], mut visit: impl FnMut(usize, u32)) {
        let mut queries = Vec::with_capacity(roots.len());
        for (index, root) in roots.iter().enumerate() {
            let shard = self.sharding.shard(*root);
            queries.extend(self.shards[shard].query(*root).map(|it| (index, shard, it)));
        }
        for (index, shard, query) in queries {
            let position = self.shards[shard].find(query);
            if let Some(position) = position.and_then(|it| u32::try_from(it).ok()) {
                visit(index, self.bases[shard] + position);
            }
        }
    }

    /// The number of a packed state, which must be the representative that is stored for its
    /// symmetric states.
    pub(super) fn find(&self, scratch: &mut Scratch, state: &[u64]) -> Option<u32> {
        let mut found = None;
        let roots = self.encoding.find(States::Concatenated(state), scratch);
        self.numbers(roots, |_, number| found = Some(number));
        found
    }
}

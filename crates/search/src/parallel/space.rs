//! Read-only view of all workers' stores after exploration. Every state has a unique number; the
//! numbering may have gaps.

use std::sync::Arc;

use super::Job;
use super::graph::Graph;
use super::locality::Locality;
use super::store::{BaseState, Root, Store};

#[derive(Debug)]
pub(super) struct Space {
    pub(super) job: Arc<Job>,
    stores: Vec<Store>,
    /// The first number of each store, then the end of the last.
    bases: Vec<u32>,
}

/// A current state, which speeds up lookups of similar ones.
#[derive(Debug)]
pub(super) struct Cursor {
    locality: Locality,
    /// Owner of the current state.
    worker: usize,
    /// The state last visited in each store.
    near: Vec<BaseState>,
}

impl Cursor {
    #[inline]
    pub(super) fn state(&self) -> &[u64] {
        self.near[self.worker].state()
    }
}

impl Space {
    /// `None` if the state numbers overflow.
    pub(super) fn new(job: &Arc<Job>, mut stores: Vec<Store>) -> Option<Space> {
        let mut bases = vec![0];
        let mut end = 0_u32;
        for store in &mut stores {
            end = end.checked_add(store.settle()?)?;
            bases.push(end);
        }
        Some(Space {
            job: Arc::clone(job),
            stores,
            bases,
        })
    }

    #[inline]
    pub(super) fn graph(&self) -> Option<&Graph> {
        match self.stores.as_slice() {
            [only] => only.graph(),
            _ => None,
        }
    }

    /// Exclusive upper bound of the state numbers.
    pub(super) fn end(&self) -> u32 {
        self.bases.last().copied().unwrap_or(0)
    }

    pub(super) fn cursor(&self) -> Cursor {
        Cursor {
            locality: self.job.locality.clone(),
            worker: 0,
            near: self.stores.iter().map(Store::empty_base).collect(),
        }
    }

    /// Moves the cursor and returns whether the state exists. Only valid without a recorded graph.
    #[inline]
    pub(super) fn go_to(&self, number: u32, cursor: &mut Cursor) -> bool {
        let (worker, root) = self.root(number);
        let Some(root) = root else {
            return false;
        };
        self.stores[worker].decompress(root, &mut cursor.near[worker]);
        cursor.worker = worker;
        true
    }

    /// The number of a packed representative.
    #[inline]
    pub(super) fn find(&self, cursor: &mut Cursor, state: &[u64]) -> Option<u32> {
        let worker = cursor.locality.owner_of(state, self.stores.len());
        let position = self.stores[worker].find(state, &cursor.near[worker])?;
        Some(self.bases[worker] + position)
    }

    fn root(&self, number: u32) -> (usize, Option<Root>) {
        let worker = self.bases.partition_point(|base| *base <= number) - 1;
        // An empty store shares its base with the next, so take the last match.
        let root = self.stores[worker].root_at(number - self.bases[worker]);
        (worker, root)
    }
}

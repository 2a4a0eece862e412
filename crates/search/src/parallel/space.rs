//! Read-only view of all workers' stores after exploration. Every state has a unique number; the
//! numbering has gaps.

use std::sync::Arc;

use super::Job;
use super::store::Store;
use super::tree::{Batch, Unfolded};

#[derive(Debug)]
pub(super) struct Space {
    pub(super) job: Arc<Job>,
    stores: Vec<Store>,
    /// The first number of each store, then the end of the last.
    bases: Vec<u32>,
}

/// A current state, and a batch of similar states to look up.
#[derive(Debug)]
pub(super) struct Cursor {
    /// Owner of the current state.
    worker: usize,
    /// The state last visited in each store.
    near: Vec<Unfolded>,
    /// For each store, its states of the batch and their indices in `found`.
    batches: Vec<(Batch, Vec<usize>)>,
    len: usize,
    found: Vec<Option<u32>>,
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

    /// Exclusive upper bound of the state numbers.
    pub(super) fn end(&self) -> u32 {
        self.bases.last().copied().unwrap_or(0)
    }

    pub(super) fn cursor(&self) -> Cursor {
        let stores = self.stores.iter();
        Cursor {
            worker: 0,
            near: stores.clone().map(|it| it.tree().empty_base()).collect(),
            batches: stores.map(|_| Default::default()).collect(),
            len: 0,
            found: Vec::new(),
        }
    }

    /// Moves the cursor and returns whether the state exists.
    #[inline]
    pub(super) fn go_to(&self, number: u32, cursor: &mut Cursor) -> bool {
        // An empty store shares its base with the next, so take the last match.
        let worker = self.bases.partition_point(|base| *base <= number) - 1;
        cursor.worker = worker;
        self.stores[worker].unfold_at(number - self.bases[worker], &mut cursor.near[worker])
    }

    /// Adds a packed representative to the cursor's batch.
    #[inline]
    pub(super) fn enqueue(&self, cursor: &mut Cursor, state: &[u64]) {
        let worker = self.job.locality.owner_of(state, self.stores.len());
        let (batch, indices) = &mut cursor.batches[worker];
        batch.push(state, &cursor.near[worker]);
        indices.push(cursor.len);
        cursor.len += 1;
    }

    /// Empties the cursor's batch and returns the numbers of its states, in order.
    pub(super) fn numbers<'a>(&self, cursor: &'a mut Cursor) -> &'a [Option<u32>] {
        cursor.found.resize(std::mem::take(&mut cursor.len), None);
        let stores = self.stores.iter().zip(&self.bases);
        for ((store, base), (batch, indices)) in stores.zip(&mut cursor.batches) {
            if indices.is_empty() {
                continue;
            }
            let mut indices = indices.drain(..);
            store.find(batch, |position| {
                if let Some(index) = indices.next() {
                    cursor.found[index] = position.map(|it| base + it);
                }
            });
        }
        &cursor.found
    }

    /// The number of a packed representative. The cursor's batch must be empty.
    pub(super) fn find(&self, cursor: &mut Cursor, state: &[u64]) -> Option<u32> {
        self.enqueue(cursor, state);
        self.numbers(cursor)[0]
    }
}

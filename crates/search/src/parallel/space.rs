//! The whole explored space: the states of all workers together.

use std::sync::Arc;

use super::Job;
use super::graph::Graph;
use super::locality::Likeness;
use super::store::{Near, Root, Store};

/// The states of all workers. Each has a number, not all numbers have a state.
#[derive(Debug)]
pub(super) struct Space {
    /// What was searched.
    pub(super) job: Arc<Job>,
    stores: Vec<Store>,
    /// The first number of each store, and the end of the last.
    bases: Vec<u32>,
}

/// Somebody who walks about in the space.
#[derive(Debug)]
pub(super) struct Walker {
    /// That of the job.
    likeness: Likeness,
    /// Who keeps the state where the walker is.
    worker: usize,
    /// For each worker the last of its states where the walker was.
    near: Vec<Near>,
}

impl Walker {
    /// The state where the walker is.
    #[inline]
    pub(super) fn state(&self) -> &[u64] {
        self.near[self.worker].state()
    }
}

impl Space {
    /// The space of which each worker has its store. `None` if it has too many states.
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

    /// Where the states lead, if that was noted.
    #[inline]
    pub(super) fn graph(&self) -> Option<&Graph> {
        match self.stores.as_slice() {
            [only] => only.graph(),
            _ => None,
        }
    }

    /// All numbers are below this.
    pub(super) fn end(&self) -> u32 {
        self.bases.last().copied().unwrap_or(0)
    }

    /// Somebody who has not gone to any state yet.
    pub(super) fn walker(&self) -> Walker {
        Walker {
            likeness: self.job.likeness.clone(),
            worker: 0,
            near: self.stores.iter().map(Store::nowhere).collect(),
        }
    }

    /// Goes to the state of a number, if there is no graph. The answer is whether there is one.
    #[inline]
    pub(super) fn go_to(&self, number: u32, walker: &mut Walker) -> bool {
        let (worker, root) = self.root(number);
        let Some(root) = root else {
            return false;
        };
        self.stores[worker].approach(root, &mut walker.near[worker]);
        walker.worker = worker;
        true
    }

    /// The number of a packed representative. It is found faster near the state where the walker is.
    #[inline]
    pub(super) fn find(&self, walker: &mut Walker, state: &[u64]) -> Option<u32> {
        let worker = walker.likeness.keeper(state, self.stores.len());
        let spot = self.stores[worker].find(state, &walker.near[worker])?;
        Some(self.bases[worker] + spot)
    }

    fn root(&self, number: u32) -> (usize, Option<Root>) {
        let worker = self.bases.partition_point(|base| *base <= number) - 1;
        // Stores without a state have the base of the next one, and the last of equals is taken.
        let root = self.stores[worker].root_at(number - self.bases[worker]);
        (worker, root)
    }
}

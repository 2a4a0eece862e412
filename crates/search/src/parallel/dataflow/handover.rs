//! Handover from one worker to many.
//!
//! Workers synchronise after every level, which dominates when levels are small. So one worker
//! starts alone and hands over its store and frontier at the first large level.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::parallel::budget::Budget;
use crate::parallel::queue::Queue;
use crate::parallel::store::Store;
use crate::parallel::timestamp::CostTime;

#[derive(Clone, Debug, Default)]
pub(in crate::parallel) enum Start {
    /// From the initial state, with all workers.
    #[default]
    Together,
    /// From the initial state, alone until the first large level.
    Alone,
    /// From this worker's partition of a handover.
    With(Arc<Handover>),
}

/// States of a level per thread that trigger the handover. Small in debug builds, so that tests exercise it.
pub(super) const LARGE_LEVEL: usize = if cfg!(debug_assertions) { 8 } else { 128 };

#[derive(Debug)]
pub(in crate::parallel) struct Handover {
    pub(super) store: Store,
    pub(super) waiting: Frontier,
    /// The safety properties found violated so far, one bit each.
    pub(super) violated: u32,
    budget: Arc<Budget>,
}

/// States found but not yet expanded.
#[derive(Debug)]
pub(in crate::parallel) struct Frontier {
    pub(super) next: (CostTime, Queue),
    /// Later levels, by faults and steps.
    pub(super) later: BTreeMap<u32, BTreeMap<u32, Queue>>,
    /// Whether some transition costs several faults.
    pub(super) has_multi_faults: bool,
}

impl Handover {
    pub(in crate::parallel) fn new(
        store: Store,
        waiting: Frontier,
        violated: u32,
        budget: &Arc<Budget>,
    ) -> Handover {
        Handover {
            store,
            waiting,
            violated,
            budget: Arc::clone(budget),
        }
    }
}

impl Drop for Handover {
    fn drop(&mut self) {
        let Frontier { next, later, .. } = &mut self.waiting;
        let later = later.values_mut().flat_map(BTreeMap::values_mut);
        for queue in later.chain([&mut next.1]) {
            queue.clear(&self.budget);
        }
    }
}

//! A search that one worker begins, and several go on with.
//!
//! Between two levels the workers wait for one another. Where levels are small they would do little else,
//! however many of them there are. So one worker begins alone, and hands over what it has found at the
//! first level that is worth sharing out.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::parallel::budget::Budget;
use crate::parallel::queue::Line;
use crate::parallel::store::Store;
use crate::parallel::timestamp::Moment;

/// How a worker begins.
#[derive(Clone, Debug, Default)]
pub(in crate::parallel) enum Begin {
    /// With the initial state, together with all others.
    #[default]
    Together,
    /// With the initial state, alone up to a level that is worth sharing out.
    Alone,
    /// With its part of what one worker has found.
    With(Arc<Baton>),
}

/// From so many states on a level is shared out. Debug builds, and so all tests, do that early, so that
/// small models try it too.
pub(super) const MANY: usize = if cfg!(debug_assertions) { 16 } else { 1 << 12 };

/// What one worker hands over to several.
#[derive(Debug)]
pub(in crate::parallel) struct Baton {
    /// All states that it has found.
    pub(super) store: Store,
    pub(super) waiting: Waiting,
    budget: Arc<Budget>,
}

/// The states that were found and not expanded.
#[derive(Debug)]
pub(in crate::parallel) struct Waiting {
    /// The moment of the level that is next, and its states.
    pub(super) next: (Moment, Line),
    /// Those of later levels, by their faults and steps.
    pub(super) later: BTreeMap<u32, BTreeMap<u32, Line>>,
    /// Whether there are transitions of several faults.
    pub(super) leaps: bool,
}

impl Baton {
    pub(in crate::parallel) fn new(store: Store, waiting: Waiting, budget: &Arc<Budget>) -> Baton {
        Baton {
            store,
            waiting,
            budget: Arc::clone(budget),
        }
    }
}

impl Drop for Baton {
    fn drop(&mut self) {
        let Waiting { next, later, .. } = &mut self.waiting;
        let later = later.values_mut().flat_map(BTreeMap::values_mut);
        for line in later.chain([&mut next.1]) {
            line.clear(&self.budget);
        }
    }
}

//! The work that is queued for one thread.
//!
//! The search visits states by level: all states of one cost, then those of the next. A queue holds each state in its
//! encoded form, a [`Root`].

use crate::parallel::budget::Budget;
use crate::parallel::queue::Queue;
use crate::parallel::tree::Root;

/// Aligned so that lanes share no cache line.
#[derive(Debug, Default)]
#[repr(align(128))]
pub(super) struct Lane {
    /// States from other processes, concatenated, with the faults of the transitions that led to them.
    pub(super) received: Vec<(u8, Vec<u64>)>,
    /// States of the current level, whose successors are not known yet.
    pub(super) open: Queue,
    /// States that a fault has reached earlier, at the cost of the next level. A cheaper path may have been found since.
    pub(super) pending: Queue,
}

pub(super) enum Task {
    /// Add one entry of [`Lane::received`] to the visited set.
    Store(u8, Vec<u64>),
    /// Compute the successors of some [open](Lane::open) states.
    Expand,
    /// Add some [pending](Lane::pending) states to the next level, unless an earlier level has them.
    Settle,
}

impl Lane {
    /// The size of the work, roughly in states.
    pub(super) fn len(&self) -> usize {
        let received: usize = self.received.iter().map(|(_, states)| states.len()).sum();
        received + self.open.len() + self.pending.len()
    }

    /// The next task. The states to expand or settle are moved to `roots`. Settling comes last, because its short tasks let
    /// the threads finish together.
    pub(super) fn take(
        &mut self,
        roots: &mut Vec<Root>,
        may_expand: bool,
        budget: &Budget,
    ) -> Option<Task> {
        if let Some((faults, states)) = self.received.pop() {
            Some(Task::Store(faults, states))
        } else if may_expand && self.open.take(roots, budget) {
            Some(Task::Expand)
        } else {
            self.pending.take(roots, budget).then_some(Task::Settle)
        }
    }
}

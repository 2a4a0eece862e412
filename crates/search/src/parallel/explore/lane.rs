//! One thread's work in a round.

use crate::parallel::budget::Budget;
use crate::parallel::queue::Queue;
use crate::parallel::tree::Root;

/// Aligned so that lanes share no cache line.
#[derive(Debug, Default)]
#[repr(align(128))]
pub(super) struct Lane {
    /// States from other processes, concatenated, with the faults of the transitions that led to them.
    pub(super) received: Vec<(u8, Vec<u64>)>,
    /// States of the level that is expanded.
    pub(super) open: Queue,
    /// Pending states of the level that is filled.
    pub(super) pending: Queue,
}

pub(super) enum Task {
    Store(u8, Vec<u64>),
    Expand,
    Settle,
}

impl Lane {
    /// The size of the work, roughly in states.
    pub(super) fn len(&self) -> usize {
        let received: usize = self.received.iter().map(|it| it.1.len()).sum();
        received + self.open.len() + self.pending.len()
    }

    /// The next task, and its `roots` if it has any. Settling comes last, because its short tasks let the threads
    /// finish together.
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

//! The level being expanded: one worker's states of equal cost, dequeued in chunks.

use timely::dataflow::operators::Capability;

use crate::parallel::queue::Queue;
use crate::parallel::timestamp::CostTime;
use crate::parallel::tree::Root;

pub(super) struct Level {
    pub(super) capability: Capability<CostTime>,
    pub(super) queue: Queue,
    pub(super) part: Vec<Root>,
    /// Number of states of `part` already expanded.
    pub(super) cursor: usize,
}

impl Level {
    pub(super) fn new(capability: Capability<CostTime>, queue: Queue) -> Level {
        Level {
            capability,
            queue,
            part: Vec::new(),
            cursor: 0,
        }
    }

    pub(super) fn left(&self) -> usize {
        self.queue.len() + self.part.len() - self.cursor
    }
}

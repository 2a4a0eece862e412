//! The level being expanded: one worker's states of equal cost.

use timely::dataflow::operators::Capability;

use crate::parallel::queue::Queue;
use crate::parallel::timestamp::CostTime;

pub(super) struct Level {
    pub(super) capability: Capability<CostTime>,
    pub(super) queue: Queue,
}

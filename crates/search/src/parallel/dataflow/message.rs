//! Messages between workers: batches of packed states for their owner, and stop requests.

use serde::{Deserialize, Serialize};
use timely::container::CapacityContainerBuilder;
use timely::dataflow::operators::generic::OutputBuilderSession;

use crate::parallel::timestamp::CostTime;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Message {
    pub(super) to: u64,
    pub(super) from: u64,
    /// The sender's state count.
    pub(super) found: u64,
    pub(super) stop: Option<Stop>,
    /// Faults of the transitions that led to these states.
    pub(super) faults: u8,
    #[serde(with = "serde_bytes")]
    pub(super) states: Vec<u8>,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) enum Stop {
    /// A limit was reached.
    Now,
    /// A state of this level failed. Finishing the level makes the reported error deterministic.
    After(CostTime),
    /// This level violates these safety properties, one bit each. It is the last if they complete the answer.
    Violated(CostTime, u32),
}

pub(super) const MESSAGE_BYTES: usize = 1 << 14;

pub(super) type Output<'a, 'b> =
    &'a mut OutputBuilderSession<'b, CostTime, CapacityContainerBuilder<Vec<Message>>>;

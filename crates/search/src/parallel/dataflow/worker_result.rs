//! What a worker has found.

use serde::{Deserialize, Serialize};

use super::handover::Waiting;
use crate::Limit;
use crate::parallel::store::Store;
use crate::sequential::Cost;

/// What one worker has found.
#[derive(Debug)]
pub(in crate::parallel) struct Share {
    /// The states that it keeps.
    pub(in crate::parallel) store: Store,
    /// What else there is to tell.
    pub(in crate::parallel) summary: Summary,
    /// If it has begun alone, and several shall go on: what they go on with.
    pub(in crate::parallel) waiting: Option<Waiting>,
}

/// What there is to tell about the states of one worker.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(in crate::parallel) struct Summary {
    /// The worker.
    pub(in crate::parallel) worker: usize,
    /// How many states it keeps.
    pub(in crate::parallel) states: u64,
    /// How many transitions it has taken.
    pub(in crate::parallel) transitions: u64,
    /// The most steps to any of its states.
    pub(in crate::parallel) depth: u32,
    /// The cost of the first violation of each property that a transition can violate.
    pub(in crate::parallel) first: Vec<Option<Cost>>,
    /// States whose successors could not be worked out, of one cost.
    pub(in crate::parallel) troubles: Vec<Trouble>,
    /// What was assumed and is not so (see [`Rules::doubts`]).
    pub(in crate::parallel) doubts: u64,
    /// What of the code its process has executed (see [`Rules::executed`]).
    #[serde(with = "serde_bytes")]
    pub(in crate::parallel) executed: Vec<u8>,
    /// What stopped it before the end.
    pub(in crate::parallel) cut_off: Option<Limit>,
}

/// There is something wrong with a transition from this state.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(in crate::parallel) struct Trouble {
    /// The cost of the state.
    pub(in crate::parallel) cost: Cost,
    /// The state.
    pub(in crate::parallel) state: Vec<u64>,
    /// What is to be said about it.
    pub(in crate::parallel) message: String,
    /// Whether it is an error of the model, and not of the checker.
    pub(in crate::parallel) is_of_model: bool,
}

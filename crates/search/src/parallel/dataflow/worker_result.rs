//! A worker's result: its store and a serialisable summary of counts, violations and errors.

use serde::{Deserialize, Serialize};

use super::handover::Frontier;
use crate::Limit;
use crate::parallel::store::Store;
use crate::sequential::Cost;

#[derive(Debug)]
pub(in crate::parallel) struct WorkerResult {
    pub(in crate::parallel) store: Store,
    pub(in crate::parallel) summary: Summary,
    /// The frontier to hand over, if any.
    pub(in crate::parallel) waiting: Option<Frontier>,
    /// The safety properties that any worker found violated, one bit each.
    pub(in crate::parallel) violated: u32,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(in crate::parallel) struct Summary {
    pub(in crate::parallel) worker: usize,
    pub(in crate::parallel) states: u64,
    /// The states whose successors it computed.
    pub(in crate::parallel) expanded: u64,
    pub(in crate::parallel) transitions: u64,
    pub(in crate::parallel) depth: u32,
    /// Cost of the cheapest violation of each safety property.
    pub(in crate::parallel) first: Vec<Option<Cost>>,
    /// States whose expansion failed, all of equal cost.
    pub(in crate::parallel) failed_states: Vec<FailedState>,
    /// Failed assumptions of the compiler (`NextState::doubts`).
    pub(in crate::parallel) failed_assumptions: u64,
    /// Code coverage of the process (`NextState::executed`).
    #[serde(with = "serde_bytes")]
    pub(in crate::parallel) executed: Vec<u8>,
    pub(in crate::parallel) cut_off: Option<Limit>,
    /// Whether it stopped because the search had its answer, or must be repeated.
    pub(in crate::parallel) is_answered: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(in crate::parallel) struct FailedState {
    pub(in crate::parallel) cost: Cost,
    pub(in crate::parallel) state: Vec<u64>,
    pub(in crate::parallel) message: String,
    /// A model error rather than an internal one.
    pub(in crate::parallel) is_model_error: bool,
}

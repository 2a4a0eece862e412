//! The context that all workers of a process share: model, state layout, plan, transition cache and budget.

use std::sync::Arc;

use fencepost_semantics::next_state::NextState;
use fencepost_semantics::property::CheckId;

use super::budget::Budget;
use super::cross_check::CrossCheck;
use super::locality::Locality;
use super::normalise::Normaliser;
use super::pack::{Field, Packing};
use super::plan::Plan;
use super::renaming::Renamings;
use super::transition_cache::TransitionCache;
use crate::engine::Until;
use crate::reductions::Reductions;

#[derive(Debug)]
pub(crate) struct Job {
    pub(super) system: Arc<dyn NextState>,
    pub(super) packing: Arc<Packing>,
    pub(super) names: Arc<Normaliser>,
    pub(super) plan: Arc<Plan>,
    pub(super) locality: Locality,
    pub(super) reductions: Reductions,
    pub(super) budget: Arc<Budget>,
    /// Workers in this process.
    pub(super) threads: usize,
    /// The concrete initial state; `initial` is its representative.
    pub(super) concrete_initial: Vec<u64>,
    pub(super) initial: Vec<u64>,
    /// The bit set of violated properties; `violable` names its bits.
    pub(super) violated: Option<Field>,
    pub(super) violable: Vec<CheckId>,
    /// Unless it must be complete, the search also ends with a level that refutes a speculation of the compiler.
    pub(super) until: Until,
    /// It ends with the first level after which more states are stored.
    pub(super) enough_states: Option<usize>,
    pub(super) mode: LivenessMode,
    /// Whether client symmetry applies.
    pub(super) merges_clients: bool,
    pub(super) cross_check: CrossCheck,
    pub(super) cache: Arc<TransitionCache>,
    pub(super) renamings: Renamings,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LivenessMode {
    /// Find the cheapest lasso of each property.
    FindLassos,
    /// Only prove the absence of cycles; leave other properties open.
    RuleOut,
    /// Do not look for cycles.
    LeaveOpen,
}

//! A [`Job`] is the context that all threads of one search share within a process. It has nothing
//! to do with the option `--job`.
//!
//! The *goal* says when the search may end, and the *budget* has its limits. A state is *packed*
//! into as few bits as possible. Under *symmetry*, states that differ only in the names of clients
//! or servers count as the same state, and only one *representative* of them is stored. The *plan*
//! says how the successors of a state are computed, with the help of the cache of transitions.

use std::sync::Arc;

use fencepost_compiler::Compiled;
use fencepost_semantics::next_state::NextState;
use fencepost_semantics::property::CheckId;

use super::budget::Budget;
use super::cross_check::CrossCheck;
use super::goal::Goal;
use super::locality::Locality;
use super::normalise::Normaliser;
use super::pack::{Field, Packing};
use super::plan::Plan;
use super::renaming::Renamings;
use super::transition_cache::TransitionCache;
use crate::reductions::Reductions;

/// The model of a search.
pub(crate) struct Model {
    pub(super) system: Arc<dyn NextState>,
    /// The model in its compiled form, if the compiler has built it and can split its transition groups.
    pub(super) compiled: Option<Arc<Compiled>>,
}

impl From<&Arc<dyn NextState>> for Model {
    fn from(system: &Arc<dyn NextState>) -> Model {
        Model {
            system: Arc::clone(system),
            compiled: None,
        }
    }
}

impl From<&Arc<Compiled>> for Model {
    fn from(compiled: &Arc<Compiled>) -> Model {
        Model {
            system: Arc::<Compiled>::clone(compiled),
            compiled: Some(Arc::clone(compiled)),
        }
    }
}

/// Everything that the threads of a search share. [`Job::new`] derives all of it from the model,
/// the limits and the goal.
#[derive(Debug)]
pub(crate) struct Job {
    // What is asked.
    pub(super) system: Arc<dyn NextState>,
    pub(super) goal: Goal,
    pub(super) budget: Arc<Budget>,

    // Who does the work.
    /// Workers in this process.
    pub(super) threads: usize,
    /// Which process of a cluster owns a state.
    pub(super) locality: Locality,

    // How a state is stored.
    pub(super) packing: Arc<Packing>,
    pub(super) initial: InitialState,
    pub(super) violations: ViolationBits,

    // Which states count as one.
    pub(super) normaliser: Arc<Normaliser>,
    pub(super) reductions: Reductions,
    /// Whether client symmetry applies.
    pub(super) merges_clients: bool,

    // How successors are found.
    pub(super) plan: Arc<Plan>,
    pub(super) cache: Arc<TransitionCache>,
    pub(super) renamings: Renamings,
    pub(super) cross_check: CrossCheck,
}

/// An initial state in two forms, both of which are packed.
#[derive(Debug)]
pub(super) struct InitialState {
    /// The state itself, where a counterexample starts.
    pub(super) concrete: Vec<u64>,
    /// The state's representative under symmetry, where the search starts.
    pub(super) canonical: Vec<u64>,
}

/// Where a state records the safety properties that the last transition has violated.
#[derive(Debug)]
pub(super) struct ViolationBits {
    /// `None` without safety properties.
    pub(super) field: Option<Field>,
    /// The property of each bit.
    pub(super) properties: Vec<CheckId>,
}

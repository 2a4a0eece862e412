//! What is searched, as all workers of one process see it.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use fencepost_semantics::next_state::NextState;

use super::budget::Budget;
use super::cross_check::CrossCheck;
use super::graph::Traits;
use super::locality::Likeness;
use super::normalise::Names;
use super::pack::{Field, Packing};
use super::plan::Plan;
use super::store::Store;
use crate::reductions::Reductions;
use crate::result::Property;

/// All that the workers of one process have to know.
#[derive(Debug)]
pub(crate) struct Job {
    pub(super) rules: Arc<dyn NextState>,
    pub(super) packing: Arc<Packing>,
    pub(super) names: Arc<Names>,
    pub(super) plan: Arc<Plan>,
    pub(super) likeness: Likeness,
    pub(super) reductions: Reductions,
    pub(super) budget: Arc<Budget>,
    /// How many workers this process has.
    pub(super) threads: usize,
    /// The initial state, and its representative.
    pub(super) real_initial: Vec<u64>,
    pub(super) initial: Vec<u64>,
    /// Where it says which properties a transition has violated, and the properties by their bits.
    pub(super) violated: Option<Field>,
    pub(super) violable: Vec<Property>,
    /// Whether loops depend on facts of states.
    pub(super) uses_facts: bool,
    /// Whether clients change places.
    pub(super) merges_clients: bool,
    /// Set when another process is lost, and the search is in vain.
    pub(super) is_alone: Arc<AtomicBool>,
    pub(super) cross_check: CrossCheck,
}

impl Job {
    pub(super) fn is_alone(&self) -> bool {
        self.is_alone.load(Ordering::Relaxed)
    }

    /// What is to be known of a state when paths and loops are looked for.
    #[inline]
    pub(super) fn traits(&self, state: &[u64], unpacked: &mut Vec<u16>) -> Traits {
        let facts = match self.uses_facts {
            true => {
                self.packing.unpack(state, unpacked);
                self.rules.facts(unpacked)
            }
            false => 0,
        };
        Traits {
            facts,
            violated: self.violated.map_or(0, |field| field.of(state)),
        }
    }

    /// A store for states of this model.
    pub(super) fn store(&self) -> Store {
        Store::new(&self.packing, Arc::clone(&self.budget))
    }
}

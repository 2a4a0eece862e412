//! The counts, violations and errors of a worker or a process.
//!
//! A *worker* is one thread of the search. The *cost* of a state is the number of faults and then
//! of steps on the cheapest path to it, and a *level* is the set of states with the same cost. To
//! *expand* a state is to compute its successors. A *turn* is how far a search may run before it is
//! suspended.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::Limit;
use crate::plain_search::Cost;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(in crate::parallel) struct Summary {
    pub(in crate::parallel) states: u64,
    /// The states whose successors were computed.
    pub(in crate::parallel) expanded: u64,
    pub(in crate::parallel) transitions: u64,
    pub(in crate::parallel) depth: u32,
    /// The cost of the cheapest violation of each safety property that has one, by the property's bit.
    pub(in crate::parallel) first: BTreeMap<usize, Cost>,
    /// States whose expansion failed. The search ends with their level, so they all have the same cost.
    pub(in crate::parallel) failed_states: Vec<FailedState>,
    pub(in crate::parallel) cut_off: Option<Limit>,
    /// Whether the search stopped because it had its answer, or must be repeated.
    pub(in crate::parallel) is_answered: bool,
    /// Whether it stopped only because its turn was over.
    pub(in crate::parallel) is_suspended: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(in crate::parallel) struct FailedState {
    pub(in crate::parallel) cost: Cost,
    pub(in crate::parallel) state: Vec<u64>,
    pub(in crate::parallel) message: String,
    /// A model error rather than an internal one.
    pub(in crate::parallel) is_model_error: bool,
}

impl Summary {
    pub(super) fn note_violation(&mut self, bit: usize, cost: Cost) {
        let first = self.first.entry(bit).or_insert(cost);
        *first = cost.min(*first);
    }

    pub(in crate::parallel) fn merge(&mut self, other: Summary) {
        self.states += other.states;
        self.expanded += other.expanded;
        self.transitions += other.transitions;
        self.depth = self.depth.max(other.depth);
        for (bit, cost) in other.first {
            self.note_violation(bit, cost);
        }
        self.failed_states.extend(other.failed_states);
        self.cut_off = self.cut_off.or(other.cut_off);
        self.is_answered |= other.is_answered;
        self.is_suspended |= other.is_suspended;
    }

    /// The number of states to report. A search that stops early counts only the states that it has
    /// expanded, which are the states up to its last level.
    pub(in crate::parallel) fn counted_states(&self) -> u64 {
        if self.is_answered {
            self.expanded
        } else {
            self.states
        }
    }

    /// Reports the work since an earlier summary of the same search.
    pub(in crate::parallel) fn count_since(&self, earlier: &Summary) {
        let states = self.counted_states() - earlier.counted_states();
        crate::meter::count(states, self.transitions - earlier.transitions);
    }
}

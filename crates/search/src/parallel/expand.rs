//! From one packed state to the representatives of its successors.

use fencepost_semantics::next_state::TransitionLabel;

use super::pack::Misfit;
use super::successors::Successors;
use super::symmetry::Symmetry;
use super::{Job, Reductions};
use crate::sequential::Cost;

/// Works out successors.
#[derive(Debug)]
pub(super) struct Expander {
    successors: Successors,
    symmetry: Symmetry,
}

impl Expander {
    /// Works out successors; each is replaced by its representative.
    pub(super) fn new(job: &Job, reductions: Reductions) -> Expander {
        Expander {
            successors: Successors::new(job),
            symmetry: Symmetry::new(&*job.rules, &job.packing, reductions),
        }
    }

    /// Replaces a packed state by its representative.
    pub(super) fn represent(&mut self, state: &mut [u64]) -> Result<(), Misfit> {
        self.symmetry.represent(state)
    }

    /// Works out the transitions from a state.
    #[inline]
    pub(super) fn open(&mut self, state: &[u64]) -> Result<(), Misfit> {
        self.successors.open(state)?;
        if !self.symmetry.is_trivial() {
            for next in self.successors.next().chunks_exact_mut(state.len()) {
                self.symmetry.represent(next)?;
            }
        }
        Ok(())
    }

    /// What the transitions from the opened state are, in their order.
    #[inline]
    pub(super) fn kinds(&self) -> &[TransitionLabel] {
        self.successors.kinds()
    }

    /// Where one of the transitions leads.
    #[inline]
    pub(super) fn state(&self, choice: usize) -> &[u64] {
        self.successors.state(choice)
    }

    /// The transitions from the opened state, and where they lead.
    #[inline]
    pub(super) fn steps(&self) -> impl Iterator<Item = (TransitionLabel, &[u64])> {
        let states = 0..self.kinds().len();
        let states = states.map(|choice| self.state(choice));
        self.kinds().iter().copied().zip(states)
    }
}

/// The cost after one more transition.
#[inline]
pub(super) fn after(cost: Cost, kind: TransitionLabel) -> Cost {
    Cost {
        faults: cost.faults + u32::from(kind.faults),
        steps: cost.steps + 1,
    }
}

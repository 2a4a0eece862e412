//! Successor generation followed by symmetry reduction, on packed states. Transition order is
//! preserved.

use fencepost_semantics::next_state::TransitionLabel;

use super::pack::ExpandError;
use super::successors::Successors;
use super::symmetry::Symmetry;
use super::{Job, Reductions};
use crate::sequential::Cost;

#[derive(Debug)]
pub(super) struct Expander {
    successors: Successors,
    symmetry: Symmetry,
}

impl Expander {
    pub(super) fn new(job: &Job, reductions: Reductions) -> Expander {
        Expander {
            successors: Successors::new(job),
            symmetry: Symmetry::new(&*job.rules, &job.packing, reductions),
        }
    }

    /// Replaces a packed state by its symmetry representative.
    pub(super) fn canonicalise(&mut self, state: &mut [u64]) -> Result<(), ExpandError> {
        self.symmetry.canonicalise(state)
    }

    /// Computes the successors of a state.
    #[inline]
    pub(super) fn open(&mut self, state: &[u64]) -> Result<(), ExpandError> {
        self.successors.open(state)?;
        if !self.symmetry.is_trivial() {
            for next in self.successors.next().chunks_exact_mut(state.len()) {
                self.symmetry.canonicalise(next)?;
            }
        }
        Ok(())
    }

    #[inline]
    pub(super) fn kinds(&self) -> &[TransitionLabel] {
        self.successors.kinds()
    }

    #[inline]
    pub(super) fn state(&self, choice: usize) -> &[u64] {
        self.successors.state(choice)
    }

    #[inline]
    pub(super) fn steps(&self) -> impl Iterator<Item = (TransitionLabel, &[u64])> {
        let states = 0..self.kinds().len();
        let states = states.map(|choice| self.state(choice));
        self.kinds().iter().copied().zip(states)
    }
}

#[inline]
pub(super) fn after(cost: Cost, kind: TransitionLabel) -> Cost {
    Cost {
        faults: cost.faults + u32::from(kind.faults),
        steps: cost.steps + 1,
    }
}

//! Successor generation followed by symmetry reduction, on packed states. Transition order is
//! preserved.

use std::ops::{Deref, DerefMut};
use std::sync::{Arc, Mutex};

use fencepost_semantics::next_state::TransitionLabel;

use super::Job;
use super::pack::ExpandError;
use super::plan::Plan;
use super::successors::Successors;
use super::symmetry::Symmetry;
use crate::sequential::Cost;

#[derive(Debug)]
pub(super) struct Expander {
    plan: Arc<Plan>,
    successors: Successors,
    symmetry: Symmetry,
}

impl Expander {
    pub(super) fn new(job: &Job) -> Expander {
        Expander {
            plan: Arc::clone(&job.plan),
            successors: Successors::new(job),
            symmetry: Symmetry::new(&*job.rules, &job.packing, job.reductions),
        }
    }

    /// Replaces a packed state by its symmetry representative.
    pub(super) fn canonicalise(&mut self, state: &mut [u64]) {
        self.symmetry.canonicalise(state);
    }

    /// Computes the representatives of the successors of a state.
    #[inline]
    pub(super) fn open(&mut self, state: &[u64]) -> Result<(), ExpandError> {
        self.open_concrete(state)?;
        self.reduce(state.len());
        Ok(())
    }

    /// As [`Expander::open`], for the transitions that `keeps` accepts.
    #[inline]
    pub(super) fn open_where(
        &mut self,
        state: &[u64],
        keeps: impl Fn(TransitionLabel) -> bool,
    ) -> Result<(), ExpandError> {
        self.open_concrete(state)?;
        self.successors.retain(keeps);
        self.reduce(state.len());
        Ok(())
    }

    /// Computes the successors of a state, without symmetry reduction.
    #[inline]
    pub(super) fn open_concrete(&mut self, state: &[u64]) -> Result<(), ExpandError> {
        self.successors.open(&self.plan, state)
    }

    #[inline]
    fn reduce(&mut self, words: usize) {
        if !self.symmetry.is_trivial() {
            for next in self.successors.next().chunks_exact_mut(words) {
                self.symmetry.canonicalise(next);
            }
        }
    }

    /// The liveness facts of a state.
    #[inline]
    pub(super) fn facts(&mut self, state: &[u64]) -> u64 {
        self.successors.facts(&self.plan, state)
    }

    /// Whether the transition cache is too large for the processor's caches.
    pub(super) fn is_large(&self) -> bool {
        self.successors.is_large()
    }

    #[inline]
    pub(super) fn steps(&self) -> impl ExactSizeIterator<Item = (TransitionLabel, &[u64])> {
        self.successors.steps()
    }
}

/// An expander that returns to its pool when dropped, so that the next phase of a search finds its cache filled.
pub(super) struct Borrowed<'a> {
    pool: &'a Mutex<Vec<Expander>>,
    expander: Option<Expander>,
}

impl Job {
    pub(super) fn take_expander(&self) -> Expander {
        let idle = self.expanders.lock().ok().and_then(|mut it| it.pop());
        idle.unwrap_or_else(|| Expander::new(self))
    }

    pub(super) fn borrow_expander(&self) -> Borrowed<'_> {
        Borrowed {
            pool: &self.expanders,
            expander: Some(self.take_expander()),
        }
    }

    pub(super) fn return_expander(&self, expander: Expander) {
        if let Ok(mut idle) = self.expanders.lock() {
            idle.push(expander);
        }
    }
}

impl Deref for Borrowed<'_> {
    type Target = Expander;

    #[inline]
    fn deref(&self) -> &Expander {
        self.expander.as_ref().expect("only `drop` takes it")
    }
}

impl DerefMut for Borrowed<'_> {
    #[inline]
    fn deref_mut(&mut self) -> &mut Expander {
        self.expander.as_mut().expect("only `drop` takes it")
    }
}

impl Drop for Borrowed<'_> {
    fn drop(&mut self) {
        if let Ok(mut idle) = self.pool.lock() {
            idle.extend(self.expander.take());
        }
    }
}

#[inline]
pub(super) fn after(cost: Cost, kind: TransitionLabel) -> Cost {
    Cost {
        faults: cost.faults + u32::from(kind.faults),
        steps: cost.steps + 1,
    }
}

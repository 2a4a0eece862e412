//! Successor generation followed by symmetry reduction, on packed states. Transition order is
//! preserved.
//!
//! To *expand* a state is to compute its transitions. States that differ only in the names of identical clients or servers form
//! an *orbit*, and symmetry reduction replaces each state by a *representative* of its orbit. A *selection* lists the indices of some
//! states in a batch. A *self-loop* leads back to its own state. *Facts* are the bits of a state that liveness properties test, and
//! an *urgency condition* keeps time from passing while it holds.

use fencepost_semantics::next_state::TransitionLabel;

use super::Job;
use super::columns::{BATCH, Columns};
use super::pack::ExpandError;
use super::successors::Successors;
use super::symmetry::Symmetry;
use super::transitions::{SelfLoops, Transitions};
use crate::plain_search::Cost;

#[derive(Debug)]
pub(super) struct Expander {
    pub(super) successors: Successors,
    symmetry: Symmetry,
    transitions: Transitions,
    /// A batch for single states.
    single: Columns,
}

impl Expander {
    pub(super) fn new(job: &Job) -> Expander {
        Expander {
            successors: Successors::new(job),
            symmetry: Symmetry::new(&*job.system, &job.packing, job.reductions),
            transitions: Transitions::new(job.packing.words()),
            single: Columns::new(job.packing.words()),
        }
    }

    /// Replaces a packed state by its symmetry representative.
    pub(super) fn canonicalise(&mut self, state: &mut [u64]) {
        self.symmetry.canonicalise(state);
    }

    /// Visits the transitions of the selected states that `keeps` accepts, in one or more parts. Their targets are
    /// representatives. Returns the states that have an error instead.
    #[inline]
    pub(super) fn expand(
        &mut self,
        states: &Columns,
        selection: &[u8],
        self_loops: SelfLoops,
        keeps: impl Fn(u8, TransitionLabel) -> bool,
        mut visit: impl FnMut(&Transitions),
    ) -> Vec<(u8, ExpandError)> {
        let Expander {
            successors,
            symmetry,
            transitions,
            ..
        } = self;
        // If an orbit has several representatives, the representative of a self-loop's target may be a new state.
        transitions.self_loops = if symmetry.has_unique_representatives() {
            self_loops
        } else {
            SelfLoops::Listed
        };
        let mut reduce_and_visit = |transitions: &mut Transitions| {
            symmetry.canonicalise(&mut transitions.targets);
            visit(transitions);
        };
        let exceptions = successors.expand(states, selection, &keeps, transitions);
        reduce_and_visit(transitions);
        let mut errors = Vec::new();
        // The cache could not give the transitions of these states. Each state has an error, or must be expanded without the cache.
        for (index, error) in exceptions {
            match error.map_or_else(
                || successors.expand_uncached(states, index, &keeps, transitions),
                Err,
            ) {
                Ok(()) => reduce_and_visit(transitions),
                Err(error) => errors.push((index, error)),
            }
        }
        errors
    }

    /// The transitions of one state, including its self-loops, without symmetry reduction.
    pub(super) fn concrete(&mut self, state: &[u64]) -> Result<&Transitions, ExpandError> {
        let Expander {
            successors,
            transitions,
            single,
            ..
        } = self;
        single.load([state]);
        transitions.self_loops = SelfLoops::Listed;
        match successors
            .expand(single, &[0], &|_, _| true, transitions)
            .pop()
        {
            None => {}
            Some((_, None)) => successors.expand_uncached(single, 0, &|_, _| true, transitions)?,
            Some((_, Some(error))) => return Err(error),
        }
        Ok(transitions)
    }

    /// The liveness facts of one state.
    pub(super) fn facts(&mut self, state: &[u64]) -> u64 {
        let mut facts = [0; BATCH];
        self.single.load([state]);
        self.successors.facts(&self.single, &mut facts);
        facts[0]
    }

    /// Whether a recurring urgency condition holds in one state.
    pub(super) fn is_any_urgent(&mut self, state: &[u64]) -> bool {
        self.single.load([state]);
        let mut urgent = self.single.all();
        self.successors.retain_urgent(&self.single, &mut urgent);
        !urgent.is_empty()
    }
}

/// Returns the cost of a path after one more transition with this label.
#[inline]
pub(super) fn after(cost: Cost, kind: TransitionLabel) -> Cost {
    Cost {
        faults: cost.faults + u32::from(kind.faults),
        steps: cost.steps + 1,
    }
}

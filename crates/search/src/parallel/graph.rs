//! Adjacency lists recorded during the search, at four bytes per transition.
//!
//! Path and cycle searches traverse the space repeatedly, and recomputing successors dominates
//! their time. The graph is kept only for deep, narrow spaces explored by one worker. States are
//! numbered in discovery order, so most edges are local.

use std::collections::HashMap;

use fencepost_semantics::next_state::TransitionLabel;
use foldhash::fast::FixedState;

use super::compact_set::ID_BITS;

#[derive(Debug, Default)]
pub(super) struct Graph {
    /// Index of each state's first edge, or [`NO_STEP`].
    first: Vec<u32>,
    /// From the lowest bit: target state, label index, last-edge flag.
    steps: Vec<u32>,
    /// Number of edges whose target is set.
    completed: usize,
    kinds: Vec<TransitionLabel>,
    /// Per state, an index into `distinct_labels`.
    state_label: Vec<u16>,
    distinct_labels: Vec<StateLabel>,
    place_of: HashMap<StateLabel, usize, FixedState>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct StateLabel {
    /// Zero unless an acceptance condition needs facts.
    pub(super) facts: u64,
    /// Bit set of the properties that the incoming transition violated.
    pub(super) violated: u16,
}

const LAST: u32 = 1 << 31;
const NO_STEP: u32 = u32::MAX;
const KINDS: usize = 1 << (LAST.ilog2() - ID_BITS);

/// Small in debug builds, so that tests exceed it.
const MAX_BYTES: usize = if cfg!(debug_assertions) {
    1 << 18
} else {
    96 << 20
};

impl Graph {
    pub(super) fn bytes(&self) -> usize {
        size_of_val(self.first.as_slice())
            + size_of_val(self.steps.as_slice())
            + size_of_val(self.state_label.as_slice())
    }

    #[inline]
    pub(super) fn has_capacity(&self) -> bool {
        self.steps.len() + self.first.len() < MAX_BYTES / size_of::<u32>()
            && self.kinds.len() < KINDS
            && self.distinct_labels.len() < usize::from(u16::MAX)
    }

    /// Records a state and its edge labels. [`Graph::set_targets`] completes the edges.
    #[inline]
    pub(super) fn note(&mut self, state: u32, state_label: StateLabel, kinds: &[TransitionLabel]) {
        let at = state as usize;
        if at >= self.first.len() {
            self.first.resize(at + 1, NO_STEP);
            self.state_label.resize(at + 1, 0);
        }
        let place = self.place_of.entry(state_label).or_insert_with(|| {
            self.distinct_labels.push(state_label);
            self.distinct_labels.len() - 1
        });
        self.state_label[at] = u16::try_from(*place).unwrap_or(0);
        if !kinds.is_empty() {
            self.first[at] = u32::try_from(self.steps.len()).unwrap_or(NO_STEP);
        }
        for kind in kinds {
            let place = self.kinds.iter().position(|known| known == kind);
            let place = place.unwrap_or_else(|| {
                self.kinds.push(*kind);
                self.kinds.len() - 1
            });
            self.steps
                .push(u32::try_from(place).unwrap_or(0) << ID_BITS);
        }
        if let Some(last) = self.steps.last_mut() {
            *last |= LAST;
        }
    }

    /// Sets the targets of all incomplete edges, in order.
    #[inline]
    pub(super) fn set_targets(&mut self, to: &[u32]) {
        let (completed, steps) = (self.completed, &mut self.steps);
        self.completed = steps.len();
        for (step, to) in steps[completed..].iter_mut().zip(to) {
            *step |= to;
        }
    }

    /// Meaningful only for expanded states.
    #[inline]
    pub(super) fn state_label(&self, state: u32) -> StateLabel {
        let place = self.state_label.get(state as usize);
        place.map_or_else(StateLabel::default, |place| {
            self.distinct_labels[usize::from(*place)]
        })
    }

    /// Visits the label and target of each transition of a state.
    #[inline]
    pub(super) fn steps(&self, state: u32, mut visit: impl FnMut(TransitionLabel, u32)) {
        let Some(first) = self.first.get(state as usize) else {
            return;
        };
        for step in self.steps.get(*first as usize..).unwrap_or_default() {
            let kind = (step & !LAST) >> ID_BITS;
            visit(self.kinds[kind as usize], step & ((1 << ID_BITS) - 1));
            if step & LAST != 0 {
                return;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recorded_edges_are_returned() {
        let kind = |faults| TransitionLabel { faults, marks: 1 };
        let state_label = StateLabel {
            facts: 5,
            violated: 2,
        };
        let mut graph = Graph::default();
        graph.note(0, StateLabel::default(), &[kind(0), kind(1)]);
        graph.set_targets(&[2, 1]);
        graph.note(2, state_label, &[]);
        graph.note(1, StateLabel::default(), &[kind(0)]);
        graph.set_targets(&[1]);
        let of = |state| {
            let mut steps = Vec::new();
            graph.steps(state, |kind, to| steps.push((kind.faults, to)));
            steps
        };
        assert_eq!(of(0), [(0, 2), (1, 1)]);
        assert_eq!(of(1), [(0, 1)]);
        assert_eq!(of(2), []);
        assert_eq!(graph.state_label(2), state_label);
        assert_eq!(graph.state_label(0), StateLabel::default());
        assert!(graph.has_capacity());
    }
}

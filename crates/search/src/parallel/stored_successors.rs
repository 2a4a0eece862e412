//! Successor function over stored state numbers. It reads the recorded graph if there is one, and
//! otherwise recomputes successors.

use fencepost_semantics::next_state::TransitionLabel;

use super::expand::Expander;
use super::graph::StateLabel;
use super::space::{Cursor, Space};
use crate::cancel;
use crate::sequential::guarded;

pub(super) struct StoredSuccessors<'a> {
    space: &'a Space,
    expander: Expander,
    cursor: Cursor,
    at: Option<u32>,
    unpacked: Vec<u16>,
}

impl<'a> StoredSuccessors<'a> {
    pub(super) fn new(space: &'a Space) -> StoredSuccessors<'a> {
        StoredSuccessors {
            space,
            expander: space.job.expander(),
            cursor: space.cursor(),
            at: None,
            unpacked: Vec::new(),
        }
    }

    /// Returns whether the state exists.
    #[inline]
    fn go_to(&mut self, number: u32) -> bool {
        if self.at != Some(number) {
            let is_there = self.space.go_to(number, &mut self.cursor);
            self.at = is_there.then_some(number);
        }
        self.at.is_some()
    }

    /// `None` if no state has this number.
    #[inline]
    pub(super) fn state_label(&mut self, number: u32) -> Option<StateLabel> {
        if let Some(graph) = self.space.graph() {
            return Some(graph.state_label(number));
        }
        self.go_to(number).then(|| {
            let state = self.cursor.state();
            self.space.job.state_label(state, &mut self.unpacked)
        })
    }

    /// Visits the label and target of each transition of a state.
    #[inline]
    pub(super) fn steps(&mut self, number: u32, mut visit: impl FnMut(TransitionLabel, u32)) {
        cancel::checkpoint();
        if let Some(graph) = self.space.graph() {
            return graph.steps(number, visit);
        }
        if !self.go_to(number) {
            return;
        }
        let opened = guarded(|| self.expander.open(self.cursor.state()), Vec::new);
        if !matches!(opened, Ok(Ok(()))) {
            return; // The exploration has recorded this error.
        }
        for (kind, next) in self.expander.steps() {
            if let Some(to) = self.space.find(&mut self.cursor, next) {
                visit(kind, to);
            }
        }
    }
}

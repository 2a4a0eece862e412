//! Successor function over stored state numbers, by recomputation.

use fencepost_semantics::next_state::TransitionLabel;

use super::expand::Borrowed;
use super::space::{Cursor, Space};
use super::store::BATCH;
use crate::cancel;
use crate::sequential::guarded;

pub(super) struct StoredSuccessors<'a> {
    space: &'a Space,
    expander: Borrowed<'a>,
    cursor: Cursor,
    /// The source and label of each transition whose target is being looked up.
    edges: Vec<(u32, TransitionLabel)>,
}

impl<'a> StoredSuccessors<'a> {
    pub(super) fn new(space: &'a Space) -> StoredSuccessors<'a> {
        StoredSuccessors {
            space,
            expander: space.job.borrow_expander(),
            cursor: space.cursor(),
            edges: Vec::new(),
        }
    }

    /// The liveness facts of a state; `None` if no state has this number.
    pub(super) fn facts(&mut self, number: u32) -> Option<u64> {
        let exists = self.space.go_to(number, &mut self.cursor);
        exists.then(|| self.expander.facts(self.cursor.state()))
    }

    /// The bit set of the properties that the transition into a state violated.
    pub(super) fn violated(&mut self, number: u32) -> u16 {
        let field = self.space.job.violated;
        let field = field.filter(|_| self.space.go_to(number, &mut self.cursor));
        field.map_or(0, |field| field.of(self.cursor.state()))
    }

    /// Visits the source, label and target of each transition of these states, in order.
    pub(super) fn steps(
        &mut self,
        numbers: impl IntoIterator<Item = u32>,
        visit: impl FnMut(u32, TransitionLabel, u32),
    ) {
        self.steps_where(numbers, false, |_, _| true, visit);
    }

    /// As [`StoredSuccessors::steps`], for the transitions that `allows` accepts. With `needs_facts`, it gets the
    /// facts of their source.
    pub(super) fn steps_where(
        &mut self,
        numbers: impl IntoIterator<Item = u32>,
        needs_facts: bool,
        allows: impl Fn(u64, TransitionLabel) -> bool,
        mut visit: impl FnMut(u32, TransitionLabel, u32),
    ) {
        for number in numbers {
            if !self.space.go_to(number, &mut self.cursor) {
                continue;
            }
            cancel::checkpoint();
            let state = self.cursor.state();
            let facts = match needs_facts {
                true => self.expander.facts(state),
                false => 0,
            };
            let open = || self.expander.open_where(state, |kind| allows(facts, kind));
            if !matches!(guarded(open, Vec::new), Ok(Ok(()))) {
                continue; // The exploration has recorded this error.
            }
            for (kind, next) in self.expander.steps() {
                self.edges.push((number, kind));
                self.space.enqueue(&mut self.cursor, next);
            }
            if self.edges.len() >= BATCH {
                self.flush(&mut visit);
            }
        }
        self.flush(&mut visit);
    }

    fn flush(&mut self, visit: &mut impl FnMut(u32, TransitionLabel, u32)) {
        let targets = self.space.numbers(&mut self.cursor);
        for ((from, kind), to) in self.edges.drain(..).zip(targets) {
            if let Some(to) = to {
                visit(from, kind, *to);
            }
        }
    }
}

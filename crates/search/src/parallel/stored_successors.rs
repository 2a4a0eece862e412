//! Successor function over stored state numbers, by recomputation.

use fencepost_semantics::next_state::TransitionLabel;

use super::columns::{BATCH, Column};
use super::expand::Borrowed;
use super::space::{Finder, Space};
use super::tree::{Root, Unfolded};
use crate::cancel;

pub(super) struct StoredSuccessors<'a> {
    space: &'a Space,
    expander: Borrowed<'a>,
    finder: Finder,
    /// For each store, the numbers and roots of the states that wait for a full batch.
    waiting: Vec<(Vec<u32>, Vec<Root>)>,
    batch: Unfolded,
    facts: Box<Column<u64>>,
}

/// Selects transitions by their label and the liveness facts of their source.
pub(super) trait Filter {
    /// Otherwise the facts are given as 0.
    fn needs_facts(&self) -> bool {
        false
    }

    /// False only if no transition of such a state is allowed.
    fn allows_state(&self, _: u64) -> bool {
        true
    }

    fn allows(&self, facts: u64, kind: TransitionLabel) -> bool;
}

impl<F: Fn(TransitionLabel) -> bool> Filter for F {
    #[inline]
    fn allows(&self, _: u64, kind: TransitionLabel) -> bool {
        self(kind)
    }
}

impl<'a> StoredSuccessors<'a> {
    pub(super) fn new(space: &'a Space) -> StoredSuccessors<'a> {
        StoredSuccessors {
            space,
            expander: space.job.borrow_expander(),
            finder: space.finder(),
            waiting: space.trees().map(|_| Default::default()).collect(),
            batch: space.tree(0).empty_batch(),
            facts: Box::new([0; BATCH]),
        }
    }

    /// The liveness facts of a state; `None` if no state has this number.
    pub(super) fn facts(&mut self, number: u32) -> Option<u64> {
        Some(self.expander.facts(&self.space.state(number)?))
    }

    /// Visits the source, label and target of each transition of these states, in no particular order.
    pub(super) fn steps(
        &mut self,
        numbers: impl IntoIterator<Item = u32>,
        visit: impl FnMut(u32, TransitionLabel, u32),
    ) {
        self.steps_where(numbers, &|_| true, visit);
    }

    /// As [`StoredSuccessors::steps`], for the transitions that a filter allows.
    pub(super) fn steps_where(
        &mut self,
        numbers: impl IntoIterator<Item = u32>,
        filter: &impl Filter,
        mut visit: impl FnMut(u32, TransitionLabel, u32),
    ) {
        for number in numbers {
            if let Some((store, root)) = self.space.root(number) {
                let (numbers, roots) = &mut self.waiting[store];
                numbers.push(number);
                roots.push(root);
                if roots.len() == BATCH {
                    self.flush(store, filter, &mut visit);
                }
            }
        }
        (0..self.waiting.len()).for_each(|store| self.flush(store, filter, &mut visit));
    }

    fn flush(
        &mut self,
        store: usize,
        filter: &impl Filter,
        visit: &mut impl FnMut(u32, TransitionLabel, u32),
    ) {
        let StoredSuccessors {
            space,
            expander,
            finder,
            waiting,
            batch,
            facts,
        } = self;
        let (numbers, roots) = &mut waiting[store];
        if roots.is_empty() {
            return;
        }
        roots.iter().for_each(|_| cancel::checkpoint());
        space.tree(store).unfold(roots, batch);
        match filter.needs_facts() {
            true => expander.successors.facts(&batch.states, facts),
            false => facts[..roots.len()].fill(0),
        }
        let mut selection = batch.states.all();
        selection.retain(|position, _| filter.allows_state(facts[position]));
        let keeps = |source: u8, kind| filter.allows(facts[usize::from(source)], kind);
        // The exploration has recorded the errors.
        expander.expand(&batch.states, &selection, keeps, |transitions| {
            space.targets((store, batch), transitions, finder, |index, to| {
                let from = numbers[usize::from(transitions.sources[index])];
                visit(from, transitions.kinds[index], to);
            });
        });
        numbers.clear();
        roots.clear();
    }
}

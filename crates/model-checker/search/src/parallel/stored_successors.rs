//! Finds the successors of a stored state, given by its number, by computing its transitions again.
//!
//! The search does not keep all transitions, so building a counterexample needs to compute them again. The `Space` numbers the stored
//! states, and a *root* is the compressed form of a state. A transition's *label* has its faults and its liveness marks, and
//! the *facts* of a state are the bits that liveness properties test. A *self-loop* leads back to its own state.

use fencepost_semantics::next_state::TransitionLabel;

use super::columns::{BATCH, Column, Columns};
use super::encoding::Scratch;
use super::expand::Expander;
use super::space::Space;
use super::transitions::SelfLoops;
use super::tree::{Root, States};
use crate::cancel;

pub(super) struct StoredSuccessors<'a> {
    space: &'a Space,
    expander: Expander,
    scratch: Scratch,
    /// The states that wait for a full batch.
    numbers: Vec<u32>,
    roots: Vec<Root>,
    batch: Columns,
    facts: Box<Column<u64>>,
}

/// Selects transitions by their label and the liveness facts of their source.
pub(super) trait Filter {
    /// Whether `allows` reads its argument `facts`. If not, the facts are passed as 0.
    fn needs_facts(&self) -> bool {
        false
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
            expander: Expander::new(&space.job),
            scratch: Scratch::default(),
            numbers: Vec::new(),
            roots: Vec::new(),
            batch: Columns::new(space.job.packing.words()),
            facts: Box::new([0; BATCH]),
        }
    }

    /// Visits the source, label and target of each transition of these states, in no particular order. It may omit
    /// self-loops.
    pub(super) fn steps(
        &mut self,
        numbers: impl IntoIterator<Item = u32>,
        visit: impl FnMut(u32, TransitionLabel, u32),
    ) {
        self.visit(numbers, SelfLoops::Counted, &|_| true, visit);
    }

    /// As [`StoredSuccessors::steps`], for the transitions that a filter allows, including self-loops.
    pub(super) fn steps_where(
        &mut self,
        numbers: impl IntoIterator<Item = u32>,
        filter: &impl Filter,
        visit: impl FnMut(u32, TransitionLabel, u32),
    ) {
        self.visit(numbers, SelfLoops::Listed, filter, visit);
    }

    fn visit(
        &mut self,
        numbers: impl IntoIterator<Item = u32>,
        self_loops: SelfLoops,
        filter: &impl Filter,
        mut visit: impl FnMut(u32, TransitionLabel, u32),
    ) {
        for number in numbers {
            if let Some(root) = self.space.root(number) {
                self.numbers.push(number);
                self.roots.push(root);
                if self.roots.len() == BATCH {
                    self.flush(self_loops, filter, &mut visit);
                }
            }
        }
        self.flush(self_loops, filter, &mut visit);
    }

    /// As [`StoredSuccessors::steps_where`], for at most [`BATCH`] stored states. Returns their liveness facts.
    pub(super) fn facts_and_steps(
        &mut self,
        numbers: &[u32],
        filter: &impl Filter,
        mut visit: impl FnMut(u32, TransitionLabel, u32),
    ) -> &[u64] {
        assert!(numbers.len() <= BATCH, "only the last batch has facts");
        let root = |it: &u32| self.space.root(*it).expect("the state is stored");
        self.roots.extend(numbers.iter().map(root));
        self.numbers.extend(numbers);
        self.flush(SelfLoops::Listed, filter, &mut visit);
        self.expander.successors.facts(&self.batch, &mut self.facts);
        &self.facts[..numbers.len()]
    }

    /// Expands the waiting states as one batch, and visits their transitions.
    fn flush(
        &mut self,
        self_loops: SelfLoops,
        filter: &impl Filter,
        visit: &mut impl FnMut(u32, TransitionLabel, u32),
    ) {
        let StoredSuccessors {
            space,
            expander,
            scratch,
            numbers,
            roots,
            batch,
            facts,
        } = self;
        if roots.is_empty() {
            return;
        }
        roots.iter().for_each(|_| cancel::checkpoint());
        space.encoding.unfold(roots, batch, scratch);
        if filter.needs_facts() {
            expander.successors.facts(batch, facts);
        } else {
            facts[..roots.len()].fill(0);
        }
        let keeps = |source: u8, kind| filter.allows(facts[usize::from(source)], kind);
        // The exploration has recorded the errors.
        expander.expand(batch, &batch.all(), self_loops, keeps, |transitions| {
            let targets = space.encoding.find(States::Targets(transitions), scratch);
            space.numbers(targets, |index, to| {
                let from = numbers[usize::from(transitions.sources[index])];
                visit(from, transitions.kinds[index], to);
            });
        });
        numbers.clear();
        roots.clear();
    }
}

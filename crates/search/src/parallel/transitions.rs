//! The transitions of some states of a batch. Those of one state are in order, but not adjacent.

use fencepost_semantics::next_state::TransitionLabel;

use super::columns::Selection;

#[derive(Debug)]
pub(super) struct Transitions {
    /// The states that were expanded.
    pub(super) expanded: Selection,
    /// The index of each transition's source in the batch.
    pub(super) sources: Vec<u8>,
    pub(super) kinds: Vec<TransitionLabel>,
    /// The packed targets, concatenated.
    pub(super) targets: Vec<u64>,
    pub(super) words: usize,
}

impl Transitions {
    pub(super) fn new(words: usize) -> Transitions {
        Transitions {
            expanded: Selection::default(),
            sources: Vec::new(),
            kinds: Vec::new(),
            targets: Vec::new(),
            words,
        }
    }

    pub(super) fn len(&self) -> usize {
        self.kinds.len()
    }

    pub(super) fn clear(&mut self) {
        self.sources.clear();
        self.kinds.clear();
        self.targets.clear();
    }

    #[inline(always)]
    pub(super) fn push(
        &mut self,
        source: u8,
        kind: TransitionLabel,
        target: impl Iterator<Item = u64>,
    ) {
        self.sources.push(source);
        self.kinds.push(kind);
        self.targets.extend(target);
    }

    #[inline]
    pub(super) fn target(&self, number: usize) -> &[u64] {
        &self.targets[number * self.words..][..self.words]
    }

    /// Each transition's label and target.
    #[inline]
    pub(super) fn steps(&self) -> impl ExactSizeIterator<Item = (TransitionLabel, &[u64])> {
        let kinds = self.kinds.iter().copied();
        kinds.zip(self.targets.chunks_exact(self.words))
    }

    /// Replaces the transitions by these of `all`.
    #[inline]
    pub(super) fn select(&mut self, all: &Transitions, numbers: &[usize]) {
        self.clear();
        self.sources
            .extend(numbers.iter().map(|it| all.sources[*it]));
        self.kinds.extend(numbers.iter().map(|it| all.kinds[*it]));
        self.targets.resize(numbers.len() * all.words, 0);
        for word in 0..all.words {
            for (target, number) in self.targets.chunks_exact_mut(all.words).zip(numbers) {
                target[word] = all.targets[number * all.words + word];
            }
        }
    }
}

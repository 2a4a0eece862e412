//! A buffer for the transitions of some states of a batch. The transitions of one state are in order, but not adjacent.
//!
//! A *self-loop* is a transition whose target is its source. It reaches no new state, so the exploration sets it aside,
//! and neither stores nor looks up its target.
//!
//! A *batch* is a set of states that are processed together. Each state is packed into a fixed number of 64-bit words.

use fencepost_semantics::next_state::TransitionLabel;

use super::columns::{BATCH, Column, Columns, Selection};

/// What a caller needs to know about self-loops.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SelfLoops {
    /// Self-loops are listed in order with the other transitions, as the numbering of a path requires.
    Listed,
    /// Self-loops are set aside with their labels, for the liveness check.
    Labelled,
    /// Self-loops are only counted. The caller must not filter the transitions.
    Counted,
}

#[derive(Debug)]
pub(super) struct Transitions {
    /// The states that were expanded.
    pub(super) expanded: Selection,
    /// The index of each transition's source in the batch.
    pub(super) sources: Vec<u8>,
    /// The label of each transition.
    pub(super) kinds: Vec<TransitionLabel>,
    /// The packed targets, concatenated.
    pub(super) targets: Vec<u64>,
    /// The number of words in a packed state.
    pub(super) words: usize,
    /// How self-loops are reported. This must not change between [`Transitions::clear`] and the use of the transitions.
    pub(super) self_loops: SelfLoops,
    /// The source and label of each self-loop that was set aside.
    pub(super) set_aside: Vec<(u8, TransitionLabel)>,
    /// With [`SelfLoops::Counted`], the number of further self-loops of each state.
    pub(super) skipped: Box<Column<u32>>,
}

impl Transitions {
    pub(super) fn new(words: usize) -> Transitions {
        Transitions {
            expanded: Selection::default(),
            sources: Vec::new(),
            kinds: Vec::new(),
            targets: Vec::new(),
            words,
            self_loops: SelfLoops::Listed,
            set_aside: Vec::new(),
            skipped: Box::new([0; BATCH]),
        }
    }

    pub(super) fn len(&self) -> usize {
        self.kinds.len()
    }

    /// The number of transitions, including the self-loops that are not listed.
    pub(super) fn total(&self) -> usize {
        let skipped = self.expanded.iter().map(|it| self.skipped_in(*it));
        self.len() + self.set_aside.len() + skipped.sum::<usize>()
    }

    #[inline]
    pub(super) fn skipped_in(&self, source: u8) -> usize {
        match self.self_loops {
            SelfLoops::Counted => self.skipped[usize::from(source)] as usize,
            SelfLoops::Listed | SelfLoops::Labelled => 0,
        }
    }

    pub(super) fn clear(&mut self) {
        if self.self_loops == SelfLoops::Counted {
            self.skipped.fill(0);
        }
        self.set_aside.clear();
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

    /// Removes the transitions of some states.
    #[cold]
    pub(super) fn remove_sources(&mut self, is_removed: &dyn Fn(u8) -> bool) {
        self.expanded.retain(|_, source| !is_removed(source));
        let words = self.words;
        self.retain(words, |this, number| !is_removed(this.sources[number]));
    }

    /// Sets the self-loops aside, unless the caller wants them listed.
    pub(super) fn set_self_loops_aside(&mut self, states: &Columns) {
        // The usual lengths are constants for the optimiser.
        match (self.self_loops, self.words) {
            (SelfLoops::Listed, _) => {}
            (_, 1) => self.retain_changes(&states.words[..1]),
            (_, 2) => self.retain_changes(&states.words[..2]),
            (_, 3) => self.retain_changes(&states.words[..3]),
            (_, 4) => self.retain_changes(&states.words[..4]),
            _ => self.retain_changes(&states.words),
        }
    }

    #[inline(always)]
    fn retain_changes(&mut self, states: &[Column<u64>]) {
        let words = states.len();
        self.retain(
            words,
            #[inline(always)]
            |this, number| {
                let (source, mut changes) = (this.sources[number], 0);
                let target = &this.targets[number * words..][..words];
                for word in 0..words {
                    changes |= states[word][usize::from(source)] ^ target[word];
                }
                if changes == 0 {
                    this.set_aside.push((source, this.kinds[number]));
                }
                changes != 0
            },
        );
    }

    /// Keeps the transitions whose numbers pass a test. `words` is the length of a state.
    #[inline(always)]
    fn retain(&mut self, words: usize, mut keeps: impl FnMut(&mut Self, usize) -> bool) {
        let mut len = 0;
        for number in 0..self.len() {
            if !keeps(self, number) {
                continue;
            }
            if len < number {
                (self.sources[len], self.kinds[len]) = (self.sources[number], self.kinds[number]);
                let (front, rest) = self.targets.split_at_mut(number * words);
                front[len * words..][..words].copy_from_slice(&rest[..words]);
            }
            len += 1;
        }
        self.sources.truncate(len);
        self.kinds.truncate(len);
        self.targets.truncate(len * words);
    }

    /// Replaces the transitions by the transitions of `all` that have the given numbers.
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

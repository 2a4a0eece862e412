//! Read-only view of all workers' stores after exploration. Every state has a unique number; the
//! numbering has gaps.

use std::sync::Arc;

use super::Job;
use super::store::Store;
use super::transitions::Transitions;
use super::tree::{Input, Root, Scratch, Tree, Unfolded};

#[derive(Debug)]
pub(super) struct Space {
    pub(super) job: Arc<Job>,
    stores: Vec<Store>,
    /// The first number of each store, then the end of the last.
    bases: Vec<u32>,
}

/// Buffers for [`Space::targets`].
#[derive(Debug)]
pub(super) struct Finder {
    scratch: Scratch,
    /// For each store, the transitions that lead to it.
    parts: Vec<Vec<usize>>,
    part: Transitions,
}

impl Space {
    /// `None` if the state numbers overflow.
    pub(super) fn new(job: &Arc<Job>, mut stores: Vec<Store>) -> Option<Space> {
        let mut bases = vec![0];
        let mut end = 0_u32;
        for store in &mut stores {
            end = end.checked_add(store.settle()?)?;
            bases.push(end);
        }
        Some(Space {
            job: Arc::clone(job),
            stores,
            bases,
        })
    }

    /// Exclusive upper bound of the state numbers.
    pub(super) fn end(&self) -> u32 {
        self.bases.last().copied().unwrap_or(0)
    }

    pub(super) fn trees(&self) -> impl Iterator<Item = &Tree> {
        self.stores.iter().map(Store::tree)
    }

    pub(super) fn tree(&self, store: usize) -> &Tree {
        self.stores[store].tree()
    }

    pub(super) fn finder(&self) -> Finder {
        Finder {
            scratch: Scratch::default(),
            parts: vec![Vec::new(); self.stores.len()],
            part: Transitions::new(self.job.packing.words()),
        }
    }

    /// The store and root of a state, if one has this number.
    #[inline]
    pub(super) fn root(&self, number: u32) -> Option<(usize, Root)> {
        // An empty store shares its base with the next, so take the last match.
        let store = self.bases.partition_point(|base| *base <= number) - 1;
        Some((
            store,
            self.stores[store].root_at(number - self.bases[store])?,
        ))
    }

    /// The packed state with this number, if there is one.
    pub(super) fn state(&self, number: u32) -> Option<Vec<u64>> {
        let ((store, root), mut state) = (self.root(number)?, Vec::new());
        self.tree(store).append(root, &mut state);
        Some(state)
    }

    /// Visits the index of each transition whose target is stored, with the target's number. The sources are a batch
    /// from the store `home`.
    #[inline]
    pub(super) fn targets(
        &self,
        (home, sources): (usize, &Unfolded),
        transitions: &Transitions,
        Finder {
            scratch,
            parts,
            part,
        }: &mut Finder,
        mut visit: impl FnMut(usize, u32),
    ) {
        if let [store] = &self.stores[..] {
            return store.find(Input::of(transitions, Some(sources)), scratch, visit);
        }
        self.job.locality.partition(transitions, parts);
        for (owner, numbers) in parts.iter().enumerate().filter(|it| !it.1.is_empty()) {
            part.select(transitions, numbers);
            let input = Input::of(part, (owner == home).then_some(sources));
            self.stores[owner].find(input, scratch, |index, position| {
                visit(numbers[index], self.bases[owner] + position);
            });
        }
    }

    /// The number of a packed representative.
    pub(super) fn find(&self, finder: &mut Finder, state: &[u64]) -> Option<u32> {
        let (owner, mut found) = (self.job.locality.owner_of(state, self.stores.len()), None);
        self.stores[owner].find(state.into(), &mut finder.scratch, |_, position| {
            found = Some(self.bases[owner] + position);
        });
        found
    }
}

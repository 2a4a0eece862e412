//! Decides when a search changes the [`Encoding`] of its store, and converts the stored states.
//!
//! A search begins with a tree. If its states share many parts, the tree's tables stay in the processor's caches, and the
//! search keeps the tree. If the tables have more entries than there are states, the tree is slow and saves little memory,
//! so the search moves to a flat table. When that table reaches a fixed size, the search returns to a tree permanently.
//! The encoding does not affect any result.
//!
//! The *store* is the set of visited states. A *tree* splits each state into parts, and stores each distinct part only once. A *flat
//! table* stores every state whole. A *root* is the 64-bit value that identifies a state in either encoding. A *review* is a stop of
//! the search at which the encoding is reconsidered. A stored state is *pending* while it may still be reached with fewer faults, and
//! then *settled*.

use std::sync::Arc;

use super::Job;
use super::columns::{BATCH, Columns};
use super::encoding::{Encoding, Scratch};
use super::flat::Flat;
use super::store::Store;
use super::tree::{Root, States, Tree};
use crate::{Limit, threads};

/// A tree with fewer entries is fast, however little it compresses.
const SMALL_TREE: usize = 1 << 16;

const MAX_FLAT_BYTES: usize = 96 << 20;

/// The memory that must be free for a flat table, and for the tree that exists beside it during a conversion.
const NEEDED_BYTES: usize = 4 * MAX_FLAT_BYTES;

/// Differential tests have small models, and should use both encodings. This replaces [`SMALL_TREE`] in them.
const TESTED_SMALL_TREE: usize = 96;

/// When a search next reviews its encoding.
#[derive(Clone, Copy, Debug)]
pub(super) struct Review {
    /// The number of [entries](Encoding::entries), or `None` if the encoding is final.
    at: Option<usize>,
}

impl Review {
    pub(super) const NEVER: Review = Review { at: None };

    pub(super) fn first(job: &Job) -> Review {
        let at = if job.cross_check.is_complete() {
            TESTED_SMALL_TREE
        } else {
            SMALL_TREE
        };
        Review { at: Some(at) }
    }

    pub(super) fn is_due(self, store: &Store) -> bool {
        self.at.is_some_and(|at| store.encoding.entries() >= at)
    }

    /// Converts the store if another encoding is now better, and plans the next review. After a conversion, every root
    /// outside the store must be translated.
    pub(super) fn hold(&mut self, job: &Job, store: &mut Store) -> Option<Translator> {
        let (encoding, next) = choose(job, store);
        self.at = next;
        let mut translator = Translator {
            from: Arc::clone(&store.encoding),
            to: Arc::new(encoding?),
            batch: Columns::new(job.packing.words()),
            scratch: Default::default(),
        };
        // Without memory for the conversion, the search keeps its store until that reaches the limit.
        let converted = translator.convert(job, store);
        *store = converted.inspect_err(|_| *self = Review::NEVER).ok()?;
        Some(translator)
    }
}

/// The encoding that should replace the store's, if any, and the number of entries for the next review.
fn choose(job: &Job, store: &Store) -> (Option<Encoding>, Option<usize>) {
    if let Encoding::Flat(_) = *store.encoding {
        let tree = Tree::new(&job.packing, &job.budget);
        return (Some(Encoding::Tree(tree)), None);
    }
    let (words, entries, states) = (
        job.packing.words(),
        store.encoding.entries(),
        store.stored(),
    );
    let flat_until = |max_states: usize| match Flat::new(words, max_states, &job.budget) {
        // The last sixteenth of the table is left for the batches that threads finish before they stop for the review.
        Some(flat) => (
            Some(Encoding::Flat(flat)),
            Some(max_states - max_states / 16),
        ),
        None => (None, None),
    };
    if job.cross_check.is_complete() {
        return flat_until(3 * states + TESTED_SMALL_TREE);
    }
    // A state takes its words, and about one more word in the hash table, which doubles at each power of two.
    let max_states = 1 << (MAX_FLAT_BYTES / size_of::<u64>() / (words + 1)).ilog2();
    if states > max_states / 4 || job.budget.spare() < NEEDED_BYTES {
        (None, None)
    } else if entries < states {
        (None, Some(2 * entries))
    } else {
        flat_until(max_states)
    }
}

/// Maps the roots of one encoding to those of another.
pub(super) struct Translator {
    from: Arc<Encoding>,
    to: Arc<Encoding>,
    batch: Columns,
    /// The buffers for the old encoding and for the new encoding.
    scratch: (Scratch, Scratch),
}

impl Translator {
    /// The states of at most [`BATCH`] old roots, concatenated.
    fn states(&mut self, roots: &[Root]) -> Vec<u64> {
        self.from
            .unfold(roots, &mut self.batch, &mut self.scratch.0);
        let mut states = vec![0; roots.len() * self.batch.words.len()];
        self.batch.store_concatenated(&mut states);
        states
    }

    /// A store with the new encoding, in which the same states are settled and the same states are pending.
    fn convert(&mut self, job: &Job, old: &Store) -> Result<Store, Limit> {
        let new = old.emptied(job, Arc::clone(&self.to));
        for shard in &old.shards {
            let shard = threads::lock(shard);
            let mut entries = (0..shard.positions()).filter_map(|it| shard.entry(it));
            loop {
                let (roots, are_pending): (Vec<_>, Vec<_>) = entries.by_ref().take(BATCH).unzip();
                if roots.is_empty() {
                    break;
                }
                let states = self.states(&roots);
                new.add(&states, &|at| are_pending[at], &mut self.scratch.1)?;
            }
        }
        Ok(new)
    }

    /// The new roots of stored states.
    pub(super) fn translate(&mut self, roots: &[Root]) -> Vec<Root> {
        let mut translated = Vec::with_capacity(roots.len());
        for roots in roots.chunks(BATCH) {
            let states = self.states(roots);
            translated.extend(
                self.to
                    .find(States::Concatenated(&states), &mut self.scratch.1),
            );
        }
        translated
    }
}

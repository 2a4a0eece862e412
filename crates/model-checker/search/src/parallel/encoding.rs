//! The two ways in which a store turns a state into a [`Root`] and back: a [`Tree`], or a [`Flat`] table.
//!
//! The *store* is the set of visited states, and a *root* is the 64-bit number that stands for a
//! state in it. A tree splits a state into parts and stores each distinct part once, which saves
//! memory. A flat table stores whole states, which needs fewer lookups.

use super::columns::Columns;
use super::flat::{self, Flat};
use super::tree::{self, Root, States, Tree};
use crate::Limit;

#[derive(Debug)]
pub(super) enum Encoding {
    Tree(Tree),
    Flat(Flat),
}

/// One thread's buffers. They hold indices that the thread has reserved, so they belong to one encoding.
#[derive(Debug, Default)]
pub(super) struct Scratch {
    tree: tree::Scratch,
    flat: flat::Scratch,
}

impl Encoding {
    /// The number of values in its tables, including a few that threads have only reserved.
    pub(super) fn entries(&self) -> usize {
        match self {
            Encoding::Tree(tree) => tree.entries(),
            Encoding::Flat(flat) => flat.entries(),
        }
    }

    /// Decodes one state.
    pub(super) fn state(&self, root: Root) -> Vec<u64> {
        match self {
            Encoding::Tree(tree) => tree.state(root),
            Encoding::Flat(flat) => flat.state(root),
        }
    }

    /// Decodes one batch of states.
    pub(super) fn unfold(&self, roots: &[Root], to: &mut Columns, scratch: &mut Scratch) {
        match self {
            Encoding::Tree(tree) => tree.unfold(roots, to, &mut scratch.tree),
            Encoding::Flat(flat) => flat.unfold(roots, to),
        }
    }

    /// Encodes states, and adds whatever is new to the tables.
    pub(super) fn intern<'a>(
        &self,
        states: States<'_>,
        scratch: &'a mut Scratch,
    ) -> Result<&'a [Root], Limit> {
        match self {
            Encoding::Tree(tree) => tree.intern(states, &mut scratch.tree),
            Encoding::Flat(flat) => flat.intern(states.words(), &mut scratch.flat),
        }
    }

    /// Like [`Encoding::intern`], but adds nothing. An unknown state gets a root that no stored state has.
    pub(super) fn find<'a>(&self, states: States<'_>, scratch: &'a mut Scratch) -> &'a [Root] {
        match self {
            Encoding::Tree(tree) => tree.find(states, &mut scratch.tree),
            Encoding::Flat(flat) => flat.find(states.words(), &mut scratch.flat),
        }
    }
}

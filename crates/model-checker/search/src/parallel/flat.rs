//! A flat table of whole states. A state's [`Root`] is its index in the table.
//!
//! A state costs one lookup here, and in a [tree](super::tree) one for each part that has changed. But the table stores
//! every word of every state, so [`super::conversion`] decides when a search may use it.
//!
//! A state is a fixed number of 64-bit words. To *intern* a state is to look up its index, and to add the state if it is new.
//! To *unfold* an index is to read its state.

use std::fmt::Debug;
use std::ops::Range;
use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard};

use super::budget::{Budget, Claim};
use super::columns::Columns;
use super::intern::{Full, Interner};
use super::tree::Root;
use super::word::split;
use crate::Limit;

/// Threads use the table at the same time, and wait for each other only while it grows.
#[derive(Debug)]
pub(super) struct Flat {
    words: usize,
    /// The table, and the claim that charges its memory to the search's limit.
    table: RwLock<(Box<dyn Table>, Claim)>,
}

/// One thread's buffers for one table.
#[derive(Debug, Default)]
pub(super) struct Scratch {
    numbers: Vec<u32>,
    roots: Vec<Root>,
    /// The indices that this thread has reserved.
    spare: Range<u32>,
}

/// An [`Interner`] for states of any of the supported lengths.
trait Table: Debug + Send + Sync {
    fn len(&self) -> usize;
    fn state(&self, root: Root) -> Vec<u64>;
    fn unfold(&self, roots: &[Root], to: &mut Columns);
    fn find(&self, states: &[u64], scratch: &mut Scratch);
    fn intern(&self, states: &[u64], scratch: &mut Scratch) -> Result<(), Full>;
    fn grow(&mut self, claim: &mut Claim) -> Result<(), Limit>;
}

impl<const WORDS: usize> Table for Interner<WORDS> {
    fn len(&self) -> usize {
        Interner::len(self)
    }

    fn state(&self, root: Root) -> Vec<u64> {
        self.get(split(root).0).to_vec()
    }

    fn unfold(&self, roots: &[Root], to: &mut Columns) {
        to.len = roots.len();
        self.get_all(roots.iter().map(|it| split(*it).0), &mut to.words);
    }

    fn find(&self, states: &[u64], scratch: &mut Scratch) {
        self.find_all(states, &mut scratch.numbers);
    }

    fn intern(&self, states: &[u64], scratch: &mut Scratch) -> Result<(), Full> {
        self.intern_all(states, &mut scratch.numbers, &mut scratch.spare)
    }

    fn grow(&mut self, claim: &mut Claim) -> Result<(), Limit> {
        Interner::grow(self, claim)
    }
}

impl Scratch {
    fn roots(&mut self) -> &[Root] {
        self.roots.resize(self.numbers.len(), 0);
        for (root, number) in self.roots.iter_mut().zip(&self.numbers) {
            *root = (*number).into();
        }
        &self.roots
    }
}

impl Flat {
    /// A table that can grow to `max_states` without copying its states. `None` for states of one word, which need no
    /// table, for very long states, and if the address space is short.
    pub(super) fn new(words: usize, max_states: usize, budget: &Arc<Budget>) -> Option<Flat> {
        let table: Box<dyn Table> = match words {
            2 => Box::new(Interner::<2>::with_room(max_states).ok()?),
            3 => Box::new(Interner::<3>::with_room(max_states).ok()?),
            4 => Box::new(Interner::<4>::with_room(max_states).ok()?),
            5 => Box::new(Interner::<5>::with_room(max_states).ok()?),
            6 => Box::new(Interner::<6>::with_room(max_states).ok()?),
            7 => Box::new(Interner::<7>::with_room(max_states).ok()?),
            8 => Box::new(Interner::<8>::with_room(max_states).ok()?),
            _ => return None,
        };
        let table = RwLock::new((table, Claim::new(budget)));
        Some(Flat { words, table })
    }

    fn read(&self) -> RwLockReadGuard<'_, (Box<dyn Table>, Claim)> {
        self.table.read().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn entries(&self) -> usize {
        self.read().0.len()
    }

    pub(super) fn state(&self, root: Root) -> Vec<u64> {
        self.read().0.state(root)
    }

    pub(super) fn unfold(&self, roots: &[Root], to: &mut Columns) {
        self.read().0.unfold(roots, to);
    }

    /// The roots of concatenated states. It adds the states that are new.
    pub(super) fn intern<'a>(
        &self,
        states: &[u64],
        scratch: &'a mut Scratch,
    ) -> Result<&'a [Root], Limit> {
        scratch.numbers.resize(states.len() / self.words, 0);
        while self.read().0.intern(states, scratch).is_err() {
            let (table, claim) = &mut *self.table.write().unwrap_or_else(PoisonError::into_inner);
            table.grow(claim)?;
        }
        Ok(scratch.roots())
    }

    /// Like [`Flat::intern`], but adds nothing. An unknown state gets the root [`ABSENT`](super::intern::ABSENT).
    pub(super) fn find<'a>(&self, states: &[u64], scratch: &'a mut Scratch) -> &'a [Root] {
        scratch.numbers.resize(states.len() / self.words, 0);
        self.read().0.find(states, scratch);
        scratch.roots()
    }
}

//! Tree compression of states (Laarman, van de Pol and Weber, "Parallel Recursive State Compression for Free", 2011).
//!
//! A state is split recursively, first at [`Packing::half`]. Every word and every pair of child indices is interned in
//! the table of its *part*. The top pair, the *root*, identifies the state. A one-word state is its own root.

use std::ops::Range;
use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard};

use super::budget::{Budget, Claim};
use super::columns::{BATCH, Columns};
use super::intern::{Full, Interner};
use super::pack::Packing;
use super::word::split;
use crate::Limit;

/// A compressed state: the indices of its halves, or its only word.
pub(super) type Root = u64;

/// The bits that some roots need for their low and their high 32 bits.
#[derive(Clone, Copy, Debug)]
pub(super) struct Widths(pub(super) u32, pub(super) u32);

impl Widths {
    pub(super) fn of(root: Root) -> Widths {
        let (low, high) = split(root);
        Widths(
            u32::BITS - low.leading_zeros(),
            u32::BITS - high.leading_zeros(),
        )
    }

    pub(super) fn total(self) -> u32 {
        self.0 + self.1
    }

    #[inline]
    pub(super) fn holds(self, root: Root) -> bool {
        let (low, high) = split(root);
        u64::from(low) >> self.0 | u64::from(high) >> self.1 == 0
    }

    /// Closes the gap between the halves of a root that it holds.
    #[inline]
    pub(super) fn pack(self, root: Root) -> u64 {
        let (low, high) = split(root);
        u64::from(low) | u64::from(high) << self.0
    }

    #[inline]
    pub(super) fn unpack(self, packed: u64) -> Root {
        packed & ((1 << self.0) - 1) | (packed >> self.0) << u32::BITS
    }
}

/// Threads use a tree at the same time, and wait for each other only while one of its tables grows.
#[derive(Debug)]
pub(super) struct Tree {
    shape: Shape,
    root_bits: Widths,
    /// One table per word, then one per inner node. A one-word state needs none.
    tables: RwLock<(Vec<Interner>, Claim)>,
}

/// The width that an index is assumed to need at first.
const INITIAL_INDEX_BITS: u32 = 12;

#[derive(Debug)]
struct Shape {
    words: usize,
    /// Children of the inner nodes, in post-order.
    nodes: Vec<(usize, usize)>,
    /// Children of the root.
    root: (usize, usize),
}

/// One thread's buffers for compressing states in one tree, which goes table by table.
#[derive(Debug, Default)]
pub(super) struct Scratch {
    /// For each part, its index in each state.
    numbers: Vec<Vec<u32>>,
    /// The values to look up in one table, and at last the roots.
    values: Vec<u64>,
    /// For each table, the indices that this thread has reserved.
    spare: Vec<Range<u32>>,
}

impl Scratch {
    /// Writes the roots of concatenated states. `look_up` gets a part, values and the reserved indices, and writes the
    /// values' indices. If it fails, that part is returned.
    #[inline]
    fn compress(
        &mut self,
        shape: &Shape,
        states: &[u64],
        mut look_up: impl FnMut(usize, &[u64], &mut [u32], &mut Range<u32>) -> Result<(), Full>,
    ) -> Result<(), usize> {
        self.spare.resize(shape.parts(), 0..0);
        self.numbers.resize(shape.parts(), Vec::new());
        for part in 0..shape.parts() {
            match part.checked_sub(shape.words) {
                None => self.list_words(states, shape.words, part),
                Some(node) => self.list_pairs(shape.nodes[node]),
            }
            let numbers = &mut self.numbers[part];
            numbers.resize(self.values.len(), 0);
            look_up(part, &self.values, numbers, &mut self.spare[part]).map_err(|Full| part)?;
        }
        match shape.words {
            1 => self.list_words(states, 1, 0),
            _ => self.list_pairs(shape.root),
        }
        Ok(())
    }

    fn list_words(&mut self, states: &[u64], words: usize, word: usize) {
        self.values.clear();
        self.values
            .extend(states.chunks_exact(words).map(|it| it[word]));
    }

    fn list_pairs(&mut self, (left, right): (usize, usize)) {
        let children = self.numbers[left].iter().zip(&self.numbers[right]);
        self.values.clear();
        self.values
            .extend(children.map(|(left, right)| pair(*left, *right)));
    }
}

impl Shape {
    fn parts(&self) -> usize {
        match self.words {
            1 => 0,
            words => words + self.nodes.len(),
        }
    }
}

impl Tree {
    pub(super) fn new(packing: &Packing, budget: &Arc<Budget>) -> Tree {
        let (words, half) = (packing.words(), packing.half());
        let mut nodes = Vec::new();
        let (root, root_bits) = match packing.used() {
            [only] => (
                (0, 0),
                Widths(u32::BITS.min(*only), only.saturating_sub(u32::BITS)),
            ),
            _ => {
                let left = node(0, half, words, &mut nodes);
                let right = node(half, words, words, &mut nodes);
                (
                    (left, right),
                    Widths(INITIAL_INDEX_BITS, INITIAL_INDEX_BITS),
                )
            }
        };
        let shape = Shape { words, nodes, root };
        let tables = (0..shape.parts()).map(|_| Interner::new()).collect();
        Tree {
            shape,
            root_bits,
            tables: RwLock::new((tables, Claim::new(budget))),
        }
    }

    /// The widths to expect of roots. Those of indices grow beyond them.
    pub(super) fn root_bits(&self) -> Widths {
        self.root_bits
    }

    fn read(&self) -> RwLockReadGuard<'_, (Vec<Interner>, Claim)> {
        self.tables.read().unwrap_or_else(PoisonError::into_inner)
    }

    /// Decompresses at most [`BATCH`] states.
    pub(super) fn unfold(&self, roots: &[Root], to: &mut Columns) {
        to.len = roots.len();
        match self.shape.words {
            1 => to.words[0][..roots.len()].copy_from_slice(roots),
            _ => self.unfold_pairs(&self.read().0, roots, self.shape.root, to),
        }
    }

    fn unfold_pairs(
        &self,
        tables: &[Interner],
        pairs: &[u64],
        children: (usize, usize),
        to: &mut Columns,
    ) {
        for (part, shift) in [(children.0, 0), (children.1, u32::BITS)] {
            let numbers = pairs.iter().map(|pair| split(pair >> shift).0);
            match part.checked_sub(self.shape.words) {
                None => tables[part].get_all(numbers, &mut to.words[part]),
                Some(node) => {
                    let mut inner = [0; BATCH];
                    tables[part].get_all(numbers, &mut inner);
                    self.unfold_pairs(tables, &inner[..pairs.len()], self.shape.nodes[node], to);
                }
            }
        }
    }

    /// Decompresses one state.
    pub(super) fn state(&self, root: Root) -> Vec<u64> {
        let mut state = Vec::with_capacity(self.shape.words);
        match self.shape.words {
            1 => state.push(root),
            _ => self.append_pair(&self.read().0, root, self.shape.root, &mut state),
        }
        state
    }

    fn append_pair(
        &self,
        tables: &[Interner],
        pair: u64,
        children: (usize, usize),
        to: &mut Vec<u64>,
    ) {
        let (left, right) = split(pair);
        for (part, number) in [(children.0, left), (children.1, right)] {
            let value = tables[part].get(number);
            match part.checked_sub(self.shape.words) {
                None => to.push(value),
                Some(node) => self.append_pair(tables, value, self.shape.nodes[node], to),
            }
        }
    }

    /// Compresses concatenated states.
    pub(super) fn intern<'a>(
        &self,
        states: &[u64],
        scratch: &'a mut Scratch,
    ) -> Result<&'a [Root], Limit> {
        loop {
            let tables = self.read();
            let result = scratch.compress(&self.shape, states, |part, values, numbers, spare| {
                tables.0[part].intern_all(values, numbers, spare)
            });
            drop(tables);
            let Err(full) = result else {
                return Ok(&scratch.values);
            };
            let (tables, claim) = &mut *self.tables.write().unwrap_or_else(PoisonError::into_inner);
            tables[full].grow(claim)?;
        }
    }

    /// Like [`Tree::intern`], but adds nothing. An unknown half gets the index [`ABSENT`](super::intern::ABSENT).
    pub(super) fn find<'a>(&self, states: &[u64], scratch: &'a mut Scratch) -> &'a [Root] {
        let tables = &self.read().0;
        let result = scratch.compress(&self.shape, states, |part, values, numbers, _| {
            tables[part].find_all(values, numbers);
            Ok(())
        });
        result.expect("looking up cannot fail");
        &scratch.values
    }
}

/// Builds the subtree for the words `first..end` and returns its part.
fn node(first: usize, end: usize, words: usize, nodes: &mut Vec<(usize, usize)>) -> usize {
    if end - first == 1 {
        return first;
    }
    let half = first + (end - first).div_ceil(2);
    let pair = (
        node(first, half, words, nodes),
        node(half, end, words, nodes),
    );
    nodes.push(pair);
    words + nodes.len() - 1
}

#[inline]
fn pair(left: u32, right: u32) -> u64 {
    u64::from(left) | u64::from(right) << 32
}

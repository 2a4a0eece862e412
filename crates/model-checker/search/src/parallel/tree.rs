//! Tree compression of states (Laarman, van de Pol and Weber, "Parallel Recursive State Compression for Free", 2011).
//!
//! A packed state is a list of 64-bit words, which is split recursively, first at [`Packing::half`]. The words and the inner nodes of
//! the resulting binary tree are the state's *parts*. Each part has a table that *interns* its values, that is, stores each distinct
//! value once and gives it an index. The value of an inner node is the pair of its children's indices. The top pair, the *root*,
//! identifies the state. A one-word state is its own root. To *unfold* a root is to decompress it.
//!
//! Parts are numbered, first the words and then the inner nodes. A `(usize, usize)` is the numbers of a node's left and right child.
//!
//! A transition changes few parts. The other parts keep the indices that they have in the transition's source, and are not looked up.

use std::ops::Range;
use std::slice::from_mut;
use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard};

use super::budget::{Budget, Claim};
use super::columns::{BATCH, Column, Columns};
use super::intern::{Full, Interner};
use super::pack::Packing;
use super::transitions::Transitions;
use super::word::split;
use crate::Limit;

/// An encoded state. In a tree, it has the indices of the state's halves, or is the state's only word.
pub(super) type Root = u64;

/// The number of bits that some roots need in their low 32-bit half (`.0`) and in their high half (`.1`).
#[derive(Clone, Copy, Debug)]
pub(super) struct Widths(pub(super) u32, pub(super) u32);

impl Widths {
    pub(super) fn of(root: Root) -> Widths {
        let (low, high) = split(root);
        Widths(low.bit_width(), high.bit_width())
    }

    pub(super) fn total(self) -> u32 {
        self.0 + self.1
    }

    /// Whether both halves of the root fit into these widths.
    #[inline]
    pub(super) fn holds(self, root: Root) -> bool {
        let (low, high) = split(root);
        u64::from(low) >> self.0 | u64::from(high) >> self.1 == 0
    }

    /// Removes the unused bits between the halves of a root. The root must fit into these widths.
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
    /// One table per word, then one per inner node, together with the memory that they have claimed from the budget. A one-word state
    /// does not need tables.
    tables: RwLock<(Vec<Interner<1>>, Claim)>,
}

/// The width that an index is assumed to need at first.
const INITIAL_INDEX_BITS: u32 = 12;

/// The form of the tree, which is the same for all states.
#[derive(Debug)]
struct Shape {
    words: usize,
    /// Children of the inner nodes, in post-order.
    nodes: Vec<(usize, usize)>,
    /// Children of the root.
    root: (usize, usize),
}

/// One thread's buffers for compressing a batch of states in one tree. The batch is compressed one table at a time.
#[derive(Debug, Default)]
pub(super) struct Scratch {
    /// For each part, its value and its index in each state that was last unfolded.
    sources: Vec<(Column<u64>, Column<u32>)>,
    /// For each part, its index in each state.
    numbers: Vec<Vec<u32>>,
    changes: Changes,
    roots: Vec<Root>,
    /// For each table, the indices that this thread has reserved.
    spare: Vec<Range<u32>>,
}

/// The values to look up in one table, the positions of their states, and the results.
#[derive(Debug, Default)]
struct Changes {
    values: Vec<u64>,
    positions: Vec<usize>,
    numbers: Vec<u32>,
}

/// States to compress.
#[derive(Clone, Copy)]
pub(super) enum States<'a> {
    Concatenated(&'a [u64]),
    /// Successors of the states that were last [unfolded](Tree::unfold) with the same [`Scratch`].
    Targets(&'a Transitions),
}

impl<'a> States<'a> {
    /// The states, concatenated.
    pub(super) fn words(self) -> &'a [u64] {
        match self {
            States::Concatenated(words) => words,
            States::Targets(transitions) => &transitions.targets,
        }
    }
}

impl Changes {
    /// Lists the values of one part that differ from the value in the transition's source, and returns their count. Every other value
    /// gets its source's index in `numbers`.
    #[inline(never)]
    fn list(
        &mut self,
        value_at: impl Fn(usize) -> u64,
        states: States<'_>,
        (known_values, known_numbers): &(Column<u64>, Column<u32>),
        numbers: &mut [u32],
    ) -> usize {
        let (values, positions) = (
            &mut self.values[..numbers.len()],
            &mut self.positions[..numbers.len()],
        );
        let States::Targets(Transitions { sources, .. }) = states else {
            for position in 0..numbers.len() {
                (values[position], positions[position]) = (value_at(position), position);
            }
            return numbers.len();
        };
        let mut len = 0;
        for (position, &source) in sources[..numbers.len()].iter().enumerate() {
            let value = value_at(position);
            numbers[position] = known_numbers[usize::from(source)];
            (values[len], positions[len]) = (value, position);
            len += usize::from(value != known_values[usize::from(source)]);
        }
        len
    }
}

impl Scratch {
    fn reserve(&mut self, parts: usize, states: usize) {
        self.sources.resize_with(parts, || ([0; BATCH], [0; BATCH]));
        self.spare.resize(parts, 0..0);
        self.numbers.resize(parts, Vec::new());
        if self.changes.values.len() < states {
            self.changes.values.resize(states, 0);
            self.changes.positions.resize(states, 0);
            self.changes.numbers.resize(states, 0);
            self.numbers.iter_mut().for_each(|it| it.resize(states, 0));
        }
    }

    /// Writes the roots of states. `look_up` gets a part, its values and the reserved indices, and writes the values' indices. If the
    /// table of a part is full, the error is the number of that part.
    #[inline]
    fn compress(
        &mut self,
        shape: &Shape,
        states: States<'_>,
        mut look_up: impl FnMut(usize, &[u64], &mut [u32], &mut Range<u32>) -> Result<(), Full>,
    ) -> Result<(), usize> {
        let words = states.words();
        let (count, stride) = (words.len() / shape.words, shape.words);
        self.reserve(shape.parts(), count);
        for part in 0..shape.parts() {
            let (children, own) = self.numbers.split_at_mut(part);
            let (numbers, known, changes) =
                (&mut own[0][..count], &self.sources[part], &mut self.changes);
            let len = match part.checked_sub(shape.words) {
                None => changes.list(move |at| words[at * stride + part], states, known, numbers),
                Some(node) => changes.list(
                    pairs(children, shape.nodes[node], count),
                    states,
                    known,
                    numbers,
                ),
            };
            let found = &mut changes.numbers[..len];
            look_up(part, &changes.values[..len], found, &mut self.spare[part])
                .map_err(|Full| part)?;
            for (position, number) in changes.positions.iter().zip(found) {
                numbers[*position] = *number;
            }
        }
        self.roots.clear();
        match shape.words {
            1 => self.roots.extend_from_slice(words),
            _ => self
                .roots
                .extend((0..count).map(pairs(&self.numbers, shape.root, count))),
        }
        Ok(())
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

    /// The widths to expect of roots. If the halves are indices, they outgrow these widths as the tables fill.
    pub(super) fn root_bits(&self) -> Widths {
        self.root_bits
    }

    fn read(&self) -> RwLockReadGuard<'_, (Vec<Interner<1>>, Claim)> {
        self.tables.read().unwrap_or_else(PoisonError::into_inner)
    }

    /// The number of values in all of its tables.
    pub(super) fn entries(&self) -> usize {
        self.read().0.iter().map(Interner::len).sum()
    }

    /// Decompresses at most [`BATCH`] states.
    pub(super) fn unfold(&self, roots: &[Root], to: &mut Columns, scratch: &mut Scratch) {
        let (shape, len) = (&self.shape, roots.len());
        to.len = len;
        if shape.words == 1 {
            return to.words[0][..len].copy_from_slice(roots);
        }
        scratch.reserve(shape.parts(), 0);
        let tables = &self.read().0;
        let unfold = |pairs: &[u64],
                      (left, right): (usize, usize),
                      parts: &mut [(Column<u64>, Column<u32>)]| {
            for (part, shift) in [(left, 0), (right, u32::BITS)] {
                let (values, numbers) = &mut parts[part];
                for (number, pair) in numbers.iter_mut().zip(pairs) {
                    *number = split(pair >> shift).0;
                }
                tables[part].get_all(numbers[..len].iter().copied(), from_mut(values));
            }
        };
        unfold(roots, shape.root, &mut scratch.sources);
        for (node, children) in shape.nodes.iter().enumerate().rev() {
            let (lower, own) = scratch.sources.split_at_mut(shape.words + node);
            unfold(&own[0].0[..len], *children, lower);
        }
        for (column, (values, _)) in to.words.iter_mut().zip(&scratch.sources) {
            column[..len].copy_from_slice(&values[..len]);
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
        tables: &[Interner<1>],
        pair: u64,
        children: (usize, usize),
        to: &mut Vec<u64>,
    ) {
        let (left, right) = split(pair);
        for (part, number) in [(children.0, left), (children.1, right)] {
            let [value] = tables[part].get(number);
            match part.checked_sub(self.shape.words) {
                None => to.push(value),
                Some(node) => self.append_pair(tables, value, self.shape.nodes[node], to),
            }
        }
    }

    /// Compresses states, and adds their new values to the tables. If a table is full, it grows, and the batch is compressed again.
    pub(super) fn intern<'a>(
        &self,
        states: States<'_>,
        scratch: &'a mut Scratch,
    ) -> Result<&'a [Root], Limit> {
        loop {
            let tables = self.read();
            let result = scratch.compress(&self.shape, states, |part, values, numbers, spare| {
                tables.0[part].intern_all(values, numbers, spare)
            });
            drop(tables);
            let Err(full) = result else {
                return Ok(&scratch.roots);
            };
            let (tables, claim) = &mut *self.tables.write().unwrap_or_else(PoisonError::into_inner);
            tables[full].grow(claim)?;
        }
    }

    /// Like [`Tree::intern`], but adds nothing. An unknown half gets the index [`ABSENT`](super::intern::ABSENT).
    pub(super) fn find<'a>(&self, states: States<'_>, scratch: &'a mut Scratch) -> &'a [Root] {
        let tables = &self.read().0;
        let result = scratch.compress(&self.shape, states, |part, values, numbers, _| {
            tables[part].find_all(values, numbers);
            Ok(())
        });
        result.expect("looking up cannot fail");
        &scratch.roots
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

/// The value of a node in each of the first `count` states, from the indices of its children.
#[inline]
fn pairs(
    numbers: &[Vec<u32>],
    (left, right): (usize, usize),
    count: usize,
) -> impl Fn(usize) -> u64 {
    let (left, right) = (&numbers[left][..count], &numbers[right][..count]);
    move |at| u64::from(left[at]) | u64::from(right[at]) << u32::BITS
}

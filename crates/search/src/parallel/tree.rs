//! Tree compression of states (Laarman, van de Pol and Weber, "Parallel Recursive State Compression for Free", 2011).
//!
//! A state is split recursively, first at [`Packing::half`]. Every word and every pair of child indices is interned in
//! the table of its *part*. The top pair, the *root*, identifies the state. A one-word state is its own root.

use std::ops::Range;
use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard};

use super::budget::{Budget, Claim};
use super::columns::{BATCH, Column, Columns};
use super::intern::{ABSENT, Full, Interner};
use super::pack::Packing;
use super::transitions::Transitions;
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

/// A batch of decompressed states, with the index of each of their parts.
#[derive(Clone, Debug)]
pub(super) struct Unfolded {
    pub(super) states: Columns,
    numbers: Vec<Column<u32>>,
}

/// Packed states to compress.
#[derive(Clone, Copy)]
pub(super) struct Input<'a> {
    /// Concatenated.
    pub(super) states: &'a [u64],
    /// A batch from the same tree, and the index of a similar state in it for each. Only the parts that differ from
    /// that *base* need a lookup.
    pub(super) bases: Option<(&'a Unfolded, &'a [u8])>,
}

impl<'a> Input<'a> {
    /// The targets of transitions from a batch.
    pub(super) fn of(transitions: &'a Transitions, sources: &'a Unfolded) -> Input<'a> {
        Input {
            states: &transitions.targets,
            bases: Some((sources, &transitions.sources)),
        }
    }
}

impl<'a> From<&'a [u64]> for Input<'a> {
    fn from(states: &'a [u64]) -> Input<'a> {
        Input {
            states,
            bases: None,
        }
    }
}

/// One thread's buffers for compressing states in one tree, which goes table by table.
#[derive(Debug, Default)]
pub(super) struct Scratch {
    /// For each part, its index in each state.
    numbers: Vec<Vec<u32>>,
    /// The values to look up in one table, and the states that have them.
    values: Vec<u64>,
    owners: Vec<usize>,
    found: Vec<u32>,
    roots: Vec<Root>,
    /// For each table, the indices that this thread has reserved.
    spare: Vec<Range<u32>>,
}

impl Scratch {
    /// Writes the roots. `look_up` gets a part, values and the reserved indices, and writes the values' indices. If it
    /// fails, that part is returned.
    #[inline]
    fn compress(
        &mut self,
        shape: &Shape,
        input: Input<'_>,
        mut look_up: impl FnMut(usize, &[u64], &mut [u32], &mut Range<u32>) -> Result<(), Full>,
    ) -> Result<(), usize> {
        self.roots.clear();
        if shape.words == 1 {
            self.roots.extend(input.states);
            return Ok(());
        }
        let (len, parts) = (input.states.len() / shape.words, shape.parts());
        self.spare.resize(parts, 0..0);
        self.numbers.resize(parts, Vec::new());
        for part in 0..parts {
            let count = self.list_changed(shape, part, input, len);
            self.found.resize(self.found.len().max(count), 0);
            let (values, found) = (&self.values[..count], &mut self.found[..count]);
            look_up(part, values, found, &mut self.spare[part]).map_err(|Full| part)?;
            let numbers = &mut self.numbers[part][..];
            for (owner, number) in self.owners[..count].iter().zip(&self.found) {
                numbers[*owner] = *number;
            }
        }
        let halves = self.numbers[shape.root.0][..len]
            .iter()
            .zip(&self.numbers[shape.root.1]);
        self.roots
            .extend(halves.map(|(left, right)| pair(*left, *right)));
        Ok(())
    }

    /// Gives each state its base's index of a part. Lists the values that differ, and returns their count.
    #[inline]
    fn list_changed(&mut self, shape: &Shape, part: usize, input: Input<'_>, len: usize) -> usize {
        let (done, numbers) = self.numbers.split_at_mut(part);
        numbers[0].resize(numbers[0].len().max(len), 0);
        self.values.resize(self.values.len().max(len), 0);
        self.owners.resize(self.values.len(), 0);
        let (values, owners, mut count) = (&mut self.values[..len], &mut self.owners[..len], 0);
        // Whether a part differs is unpredictable, so this has no branch.
        let mut list = |owner: usize, value: u64, differs: bool| {
            (values[count], owners[count]) = (value, owner);
            count += usize::from(differs);
        };
        let words = input.states.chunks_exact(shape.words).map(|it| it[part]);
        let pairs = |(left, right): (usize, usize)| {
            let children = done[left][..len].iter().zip(&done[right]);
            children.map(|(left, right)| pair(*left, *right))
        };
        let children = part.checked_sub(shape.words).map(|node| shape.nodes[node]);
        match (input.bases, children) {
            (None, None) => words.enumerate().for_each(|(at, it)| list(at, it, true)),
            (None, Some(children)) => pairs(children)
                .enumerate()
                .for_each(|(at, it)| list(at, it, true)),
            (Some((bases, indices)), None) => {
                let (own, known) = (&bases.numbers[part], &bases.states.words[part]);
                for (at, ((value, number), base)) in
                    words.zip(&mut numbers[0]).zip(indices).enumerate()
                {
                    *number = own[usize::from(*base)];
                    list(at, value, value != known[usize::from(*base)]);
                }
            }
            (Some((bases, indices)), Some(children)) => {
                let [own, left, right] =
                    [part, children.0, children.1].map(|it| &bases.numbers[it]);
                for (at, ((value, number), base)) in pairs(children)
                    .zip(&mut numbers[0])
                    .zip(indices)
                    .enumerate()
                {
                    let base = usize::from(*base);
                    *number = own[base];
                    list(at, value, value != pair(left[base], right[base]));
                }
            }
        }
        count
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

    pub(super) fn empty_batch(&self) -> Unfolded {
        Unfolded {
            states: Columns::new(self.shape.words),
            numbers: vec![[ABSENT; BATCH]; self.shape.parts()],
        }
    }

    /// Decompresses at most [`BATCH`] states.
    pub(super) fn unfold(&self, roots: &[Root], to: &mut Unfolded) {
        let (Unfolded { states, numbers }, shape, len) = (to, &self.shape, roots.len());
        states.len = len;
        if shape.words == 1 {
            return states.words[0][..len].copy_from_slice(roots);
        }
        let tables = &self.read().0;
        let distribute =
            |pairs: &[u64], (left, right): (usize, usize), numbers: &mut [Column<u32>]| {
                numbers[left]
                    .iter_mut()
                    .zip(pairs)
                    .for_each(|(to, pair)| *to = split(*pair).0);
                numbers[right]
                    .iter_mut()
                    .zip(pairs)
                    .for_each(|(to, pair)| *to = split(*pair).1);
            };
        distribute(roots, shape.root, numbers);
        for (part, children) in (shape.words..tables.len()).zip(&shape.nodes).rev() {
            let pairs = &mut states.words[0][..len]; // A buffer until the words are written.
            tables[part].get_all(&numbers[part], pairs);
            distribute(pairs, *children, numbers);
        }
        for ((column, numbers), table) in states.words.iter_mut().zip(numbers).zip(tables) {
            table.get_all(numbers, &mut column[..len]);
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

    /// Compresses states.
    pub(super) fn intern<'a>(
        &self,
        input: Input<'_>,
        scratch: &'a mut Scratch,
    ) -> Result<&'a [Root], Limit> {
        loop {
            let tables = self.read();
            let result = scratch.compress(&self.shape, input, |part, values, numbers, spare| {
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

    /// Like [`Tree::intern`], but adds nothing. An unknown half gets the index [`ABSENT`].
    pub(super) fn find<'a>(&self, input: Input<'_>, scratch: &'a mut Scratch) -> &'a [Root] {
        let tables = &self.read().0;
        let result = scratch.compress(&self.shape, input, |part, values, numbers, _| {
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

#[inline]
fn pair(left: u32, right: u32) -> u64 {
    u64::from(left) | u64::from(right) << 32
}

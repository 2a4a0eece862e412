//! Tree compression of states (Laarman, van de Pol and Weber, "Parallel Recursive State Compression for Free", 2011).
//!
//! A state is split recursively, first at [`Packing::half`]. Every word and every pair of child indices is interned in
//! the table of its *part*. The top pair, the *root*, identifies the state. A one-word state is its own root.

use super::columns::{BATCH, Column, Columns};
use super::intern::{ABSENT, Interner};
use super::pack::Packing;
use super::transitions::Transitions;
use super::word::split;
use crate::Limit;

/// A compressed state: the indices of its halves, or its only word.
pub(super) type Root = u64;

#[derive(Debug)]
pub(super) struct Tree {
    shape: Shape,
    /// One table per word, then one per inner node. A one-word state needs none.
    tables: Vec<Interner>,
}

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
    /// The targets of transitions. `sources` is their batch, if it is from the same tree.
    pub(super) fn of(transitions: &'a Transitions, sources: Option<&'a Unfolded>) -> Input<'a> {
        Input {
            states: &transitions.targets,
            bases: sources.map(|batch| (batch, &transitions.sources[..])),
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

/// Buffers for compressing states, which goes table by table.
#[derive(Debug, Default)]
pub(super) struct Scratch {
    /// For each part, its index in each state.
    numbers: Vec<Vec<u32>>,
    /// The values to look up in one table, and the states that have them.
    values: Vec<u64>,
    owners: Vec<usize>,
    found: Vec<u32>,
    roots: Vec<Root>,
}

impl Scratch {
    /// Returns the roots. `look_up` gets a part and values, and writes their indices.
    #[inline]
    fn compress(
        &mut self,
        shape: &Shape,
        input: Input<'_>,
        mut look_up: impl FnMut(usize, &[u64], &mut [u32]) -> Result<(), Limit>,
    ) -> Result<&[Root], Limit> {
        self.roots.clear();
        if shape.words == 1 {
            self.roots.extend(input.states);
            return Ok(&self.roots);
        }
        let (len, parts) = (
            input.states.len() / shape.words,
            shape.words + shape.nodes.len(),
        );
        self.numbers.resize(parts, Vec::new());
        for part in 0..parts {
            let count = self.list_changed(shape, part, input, len);
            self.found.resize(self.found.len().max(count), 0);
            look_up(part, &self.values[..count], &mut self.found[..count])?;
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
        Ok(&self.roots)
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

impl Tree {
    pub(super) fn new(packing: &Packing) -> Tree {
        let (words, half) = (packing.words(), packing.half());
        let mut nodes = Vec::new();
        let (root, tables) = match words {
            1 => ((0, 0), 0),
            _ => {
                let left = node(0, half, words, &mut nodes);
                let right = node(half, words, words, &mut nodes);
                ((left, right), words + nodes.len())
            }
        };
        Tree {
            shape: Shape { words, nodes, root },
            tables: (0..tables).map(|_| Interner::default()).collect(),
        }
    }

    /// How many values each half of a root has. `None` for one-word states.
    #[inline]
    pub(super) fn halves(&self) -> Option<(usize, usize)> {
        let left = self.tables.get(self.shape.root.0)?;
        Some((left.len(), self.tables[self.shape.root.1].len()))
    }

    pub(super) fn empty_batch(&self) -> Unfolded {
        Unfolded {
            states: Columns::new(self.shape.words),
            numbers: vec![[ABSENT; BATCH]; self.tables.len()],
        }
    }

    /// Decompresses at most [`BATCH`] states.
    pub(super) fn unfold(&self, roots: &[Root], to: &mut Unfolded) {
        let (Unfolded { states, numbers }, shape, len) = (to, &self.shape, roots.len());
        states.len = len;
        if self.tables.is_empty() {
            return states.words[0][..len].copy_from_slice(roots);
        }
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
        for (part, children) in (shape.words..self.tables.len()).zip(&shape.nodes).rev() {
            let pairs = &mut states.words[0][..len]; // A buffer until the words are written.
            self.tables[part].get_all(&numbers[part], pairs);
            distribute(pairs, *children, numbers);
        }
        for ((column, numbers), table) in states.words.iter_mut().zip(numbers).zip(&self.tables) {
            table.get_all(numbers, &mut column[..len]);
        }
    }

    /// Decompresses one state and appends it.
    pub(super) fn append(&self, root: Root, to: &mut Vec<u64>) {
        match self.tables.is_empty() {
            true => to.push(root),
            false => self.append_pair(root, self.shape.root, to),
        }
    }

    fn append_pair(&self, pair: u64, children: (usize, usize), to: &mut Vec<u64>) {
        let (left, right) = split(pair);
        for (part, number) in [(children.0, left), (children.1, right)] {
            let value = self.tables[part].get(number);
            match part.checked_sub(self.shape.words) {
                None => to.push(value),
                Some(node) => self.append_pair(value, self.shape.nodes[node], to),
            }
        }
    }

    /// Compresses states. `claim` is called before allocating.
    pub(super) fn intern<'a>(
        &mut self,
        input: Input<'_>,
        scratch: &'a mut Scratch,
        mut claim: impl FnMut(usize) -> Result<(), Limit>,
    ) -> Result<&'a [Root], Limit> {
        scratch.compress(&self.shape, input, |part, values, numbers| {
            self.tables[part].intern_all(values, numbers, &mut claim)
        })
    }

    /// Like [`Tree::intern`], but adds nothing. An unknown half gets the index [`ABSENT`].
    pub(super) fn find<'a>(&self, input: Input<'_>, scratch: &'a mut Scratch) -> &'a [Root] {
        let roots = scratch.compress(&self.shape, input, |part, values, numbers| {
            self.tables[part].find_all(values, numbers);
            Ok(())
        });
        roots.expect("looking up cannot fail")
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

//! Tree compression of states (Laarman, van de Pol and Weber, "Parallel Recursive State Compression for Free", 2011).
//!
//! A state is split recursively, first at [`Packing::half`]. Every word and every pair of child indices is interned in
//! the table of its *part*. The top pair, the *root*, identifies the state. A one-word state is its own root.

use super::intern::Interner;
use super::pack::Packing;
use crate::Limit;

/// A compressed state: the indices of its halves, or its only word.
pub(super) type Root = u64;

/// The index of a value that is not interned.
const ABSENT: u32 = u32::MAX;

#[derive(Debug)]
pub(super) struct Tree {
    words: usize,
    /// One table per word, then one per inner node. A one-word state needs none.
    tables: Vec<Interner>,
    /// Children of the inner nodes, in post-order.
    nodes: Vec<(usize, usize)>,
    /// Children of the root.
    root: (usize, usize),
}

/// A decompressed state, with the value and index of each part.
#[derive(Clone, Debug)]
pub(super) struct Unfolded {
    words: usize,
    values: Vec<u64>,
    numbers: Vec<u32>,
}

impl Unfolded {
    #[inline]
    pub(super) fn state(&self) -> &[u64] {
        &self.values[..self.words]
    }
}

/// States to compress together, table by table, so that cache misses overlap. Each has a similar *base* state, and
/// needs lookups only where it differs from that.
#[derive(Debug, Default)]
pub(super) struct Batch {
    /// The value and index of each part, state after state. Until a part is looked up, it has the base's.
    parts: Vec<(u64, u32)>,
    states: Vec<u64>,
    /// The values to look up in one table, each with its position in `parts`.
    open: Vec<(u64, usize)>,
    roots: Vec<Root>,
}

impl Batch {
    #[inline]
    pub(super) fn push(&mut self, state: &[u64], base: &Unfolded) {
        let parts = base
            .values
            .iter()
            .copied()
            .zip(base.numbers.iter().copied());
        self.parts.extend(parts);
        self.states.extend(state.iter().copied());
    }

    /// Lists the states whose value of a part is not that of their base.
    #[inline]
    fn open(&mut self, tree: &Tree, part: usize) {
        let stride = tree.tables.len();
        let children = part.checked_sub(tree.words).map(|node| tree.nodes[node]);
        self.open.resize(self.states.len() / tree.words, (0, 0));
        let mut count = 0;
        let states = self.states.chunks_exact(tree.words);
        for (at, (parts, state)) in self.parts.chunks_exact(stride).zip(states).enumerate() {
            let value = match children {
                Some((left, right)) => pair(parts[left].1, parts[right].1),
                None => state[part],
            };
            // Whether a part differs is unpredictable, so this has no branch.
            self.open[count] = (value, at * stride + part);
            count += usize::from((value != parts[part].0) | (parts[part].1 == ABSENT));
        }
        self.open.truncate(count);
        tree.tables[part].prefetch(self.open.iter().map(|it| it.0));
    }

    /// Empties the batch, and returns its roots in order.
    fn finish(&mut self, tree: &Tree) -> &[Root] {
        self.roots.clear();
        match tree.tables.len() {
            0 => self.roots.extend(&self.states),
            stride => {
                let root = |parts: &[(u64, u32)]| pair(parts[tree.root.0].1, parts[tree.root.1].1);
                self.roots.extend(self.parts.chunks_exact(stride).map(root));
            }
        }
        self.parts.clear();
        self.states.clear();
        &self.roots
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
            words,
            tables: (0..tables).map(|_| Interner::default()).collect(),
            nodes,
            root,
        }
    }

    /// How many values each half of a root has. `None` for one-word states.
    #[inline]
    pub(super) fn halves(&self) -> Option<(usize, usize)> {
        let left = self.tables.get(self.root.0)?;
        Some((left.len(), self.tables[self.root.1].len()))
    }

    /// A base that no state shares a part with.
    pub(super) fn empty_base(&self) -> Unfolded {
        Unfolded {
            words: self.words,
            values: vec![0; self.tables.len().max(1)],
            numbers: vec![ABSENT; self.tables.len()],
        }
    }

    #[inline]
    pub(super) fn unfold(&self, root: Root, to: &mut Unfolded) {
        if self.tables.is_empty() {
            to.values[0] = root;
            return;
        }
        (to.numbers[self.root.0], to.numbers[self.root.1]) = split(root);
        for (part, (left, right)) in (self.words..self.tables.len()).zip(&self.nodes).rev() {
            to.values[part] = self.tables[part].get(to.numbers[part]);
            (to.numbers[*left], to.numbers[*right]) = split(to.values[part]);
        }
        let leaves = to.values.iter_mut().zip(&to.numbers).zip(&self.tables);
        for ((value, number), table) in leaves.take(self.words) {
            *value = table.get(*number);
        }
    }

    /// Compresses a batch and empties it. `claim` is called before allocating.
    pub(super) fn intern<'a>(
        &mut self,
        batch: &'a mut Batch,
        mut claim: impl FnMut(usize) -> Result<(), Limit>,
    ) -> Result<&'a [Root], Limit> {
        let interned = (0..self.tables.len()).try_for_each(|part| {
            batch.open(self, part);
            let table = &mut self.tables[part];
            for (value, at) in &batch.open {
                batch.parts[*at].1 = table.number(*value, &mut claim)?;
            }
            Ok(())
        });
        let roots = batch.finish(self);
        interned.map(|()| roots)
    }

    /// Like [`Tree::intern`], but adds nothing. An unknown half gets the index `u32::MAX`, which no value has.
    pub(super) fn find<'a>(&self, batch: &'a mut Batch) -> &'a [Root] {
        for (part, table) in self.tables.iter().enumerate() {
            batch.open(self, part);
            for (value, at) in &batch.open {
                batch.parts[*at].1 = table.find(*value).unwrap_or(ABSENT);
            }
        }
        batch.finish(self)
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

#[inline]
#[allow(clippy::cast_possible_truncation, reason = "it returns both halves")]
pub(super) fn split(word: u64) -> (u32, u32) {
    (word as u32, (word >> 32) as u32)
}

//! One worker's visited set, with tree compression (Laarman, van de Pol and Weber, "Parallel
//! Recursive State Compression for Free", 2011).
//!
//! A state is split recursively, first at [`Packing::half`]. Every word and every pair of child
//! indices is interned. The top pair, the *root*, identifies the state and goes into a
//! [`super::compact_set`]. A one-word state is its own root.
//!
//! Storage is exact. Parents and costs are not stored; [`super::paths`] recomputes them.

use std::hash::{BuildHasher, Hasher};
use std::sync::Arc;

use fencepost_semantics::next_state::TransitionLabel;
use foldhash::fast::FixedState;

use super::budget::Budget;
use super::compact_set::{CompactSet, Home, Insertion, Position};
use super::graph::{Graph, StateLabel};
use super::intern::Interner;
use super::pack::Packing;
use crate::Limit;

#[derive(Debug)]
pub(super) struct Store {
    words: usize,
    /// One table per word, then one per inner node.
    parts: Vec<Interner>,
    /// Children of the inner nodes, in post-order.
    nodes: Vec<(usize, usize)>,
    /// Children of the root.
    root: (usize, usize),
    /// Widths of a root's two indices in `roots`.
    bits: (u32, u32),
    roots: CompactSet,
    /// While the graph is recorded, states have ids.
    graph: Option<Graph>,
    len: u64,
    base: BaseState,
    batch: Batch,
    budget: Arc<Budget>,
    claimed: usize,
    /// Bytes claimed for the graph.
    graph_bytes: usize,
}

/// Graph growth, in bytes, between budget claims.
const GRAPH_CLAIM_BYTES: usize = 1 << 20;

/// A stored state with its tree indices. Similar states need lookups only where they differ.
#[derive(Clone, Debug, Default)]
pub(super) struct BaseState {
    words: Vec<u64>,
    numbers: Vec<u32>,
}

/// States to compress together, table by table, so that cache misses overlap.
#[derive(Debug, Default)]
struct Batch {
    len: usize,
    /// Tree indices of each state; [`UNKNOWN`] where it differs from the base state.
    numbers: Vec<u32>,
    /// Per table, the `(state, word)` pairs to look up.
    open: Vec<Vec<(usize, u64)>>,
}

const UNKNOWN: u32 = u32::MAX;

pub(super) const BATCH: usize = 64;

/// A compressed state: the indices of its halves, or its only word.
pub(super) type Root = u64;

const INITIAL_INDEX_BITS: u32 = 10;

/// Gives the same hash in every process.
#[inline]
pub(super) fn hash(state: &[u64]) -> u64 {
    let mut hasher = FixedState::with_seed(0).build_hasher();
    state.iter().for_each(|word| hasher.write_u64(*word));
    hasher.finish()
}

impl Store {
    pub(super) fn new(packing: &Packing, budget: Arc<Budget>) -> Store {
        let words = packing.words();
        let mut nodes = Vec::new();
        let half = packing.half();
        let root = match words {
            1 => (0, 0),
            _ => (
                node(0, half, words, &mut nodes),
                node(half, words, words, &mut nodes),
            ),
        };
        let bits = match words {
            1 => (packing.used()[0], 0),
            _ => (INITIAL_INDEX_BITS, INITIAL_INDEX_BITS),
        };
        let parts = words + nodes.len();
        let mut store = Store {
            parts: (0..parts).map(|_| Interner::default()).collect(),
            base: BaseState::none(words, parts),
            batch: Batch {
                open: vec![Vec::new(); parts],
                ..Batch::default()
            },
            words,
            nodes,
            root,
            bits,
            roots: CompactSet::new(bits.0 + bits.1, false),
            graph: None,
            len: 0,
            budget,
            claimed: 0,
            graph_bytes: 0,
        };
        // If this exceeds the budget, the next claim fails too.
        let _ = store.claim(store.roots.bytes());
        store
    }

    /// Starts recording the graph, if ids fit. The store must be empty.
    pub(super) fn record_graph(&mut self) {
        let roots = CompactSet::new(self.bits.0 + self.bits.1, true);
        if roots.has_ids() {
            self.graph = Some(Graph::default());
            self.roots = roots;
        }
    }

    #[inline]
    pub(super) fn graph(&self) -> Option<&Graph> {
        self.graph.as_ref()
    }

    pub(super) fn record_edges(
        &mut self,
        root: Root,
        kinds: &[TransitionLabel],
        state_label: impl FnOnce() -> StateLabel,
    ) {
        let root = self.to_key(root);
        if let Some(graph) = &mut self.graph
            && let Some(number) = self.roots.id(root)
        {
            graph.note(number, state_label(), kinds);
        }
    }

    /// Completes the edges recorded last, and drops the graph if it is too large.
    pub(super) fn set_targets(&mut self, to: &[u32]) -> Result<(), Limit> {
        let Some(graph) = &mut self.graph else {
            return Ok(());
        };
        graph.set_targets(to);
        let more = graph.bytes().saturating_sub(self.graph_bytes);
        let has_capacity =
            graph.has_capacity() && (more < GRAPH_CLAIM_BYTES || self.budget.claim(more).is_ok());
        if !has_capacity {
            return self.drop_graph();
        }
        if more >= GRAPH_CLAIM_BYTES {
            self.graph_bytes += more;
        }
        Ok(())
    }

    pub(super) fn drop_graph(&mut self) -> Result<(), Limit> {
        if self.graph.take().is_none() {
            return Ok(());
        }
        self.budget.release(std::mem::take(&mut self.graph_bytes));
        self.rebuild(|number| number)
    }

    pub(super) fn empty_base(&self) -> BaseState {
        BaseState::none(self.words, self.parts.len())
    }

    /// Number of settled states.
    pub(super) fn len(&self) -> u64 {
        self.len
    }

    #[inline]
    pub(super) fn state(&self, root: Root, state: &mut [u64]) {
        if self.words == 1 {
            state[0] = root;
            return;
        }
        self.unfold(self.root.0, low(root), state);
        self.unfold(self.root.1, low(root >> 32), state);
    }

    fn unfold(&self, part: usize, number: u32, state: &mut [u64]) {
        let word = self.parts[part].get(number);
        if part < self.words {
            state[part] = word;
            return;
        }
        let (left, right) = self.nodes[part - self.words];
        self.unfold(left, low(word), state);
        self.unfold(right, low(word >> 32), state);
    }

    /// Decompresses a state and makes it the base for the next lookups.
    #[inline]
    pub(super) fn load_base(&mut self, root: Root, state: &mut [u64]) {
        let mut base = std::mem::take(&mut self.base);
        self.decompress(root, &mut base);
        state.copy_from_slice(&base.words);
        self.base = base;
    }

    #[inline]
    pub(super) fn decompress(&self, root: Root, base: &mut BaseState) {
        if self.words == 1 {
            base.words[0] = root;
            return;
        }
        self.note(self.root.0, low(root), base);
        self.note(self.root.1, low(root >> 32), base);
    }

    fn note(&self, part: usize, number: u32, base: &mut BaseState) {
        base.numbers[part] = number;
        let word = self.parts[part].get(number);
        if part < self.words {
            base.words[part] = word;
            return;
        }
        let (left, right) = self.nodes[part - self.words];
        self.note(left, low(word), base);
        self.note(right, low(word >> 32), base);
    }

    /// Adds a state to the batch for [`Store::roots`].
    #[inline]
    pub(super) fn enqueue(&mut self, state: &[u64]) {
        let (base, Batch { len, numbers, open }) = (&self.base, &mut self.batch);
        let number = *len;
        *len += 1;
        if self.words == 1 {
            open[0].push((number, state[0]));
            return;
        }
        let first = numbers.len();
        let known = base.words.iter().zip(&base.numbers);
        let parts = state.iter().zip(known).zip(&mut *open);
        numbers.extend(parts.map(|((word, (base, known)), open)| {
            if word == base && *known != UNKNOWN {
                return *known;
            }
            open.push((number, *word));
            UNKNOWN
        }));
        for (part, (left, right)) in (self.words..).zip(&self.nodes) {
            let is_open = numbers[first + left] == UNKNOWN || numbers[first + right] == UNKNOWN;
            if is_open {
                open[part].push((number, 0)); // Filled in once the children are interned.
            }
            numbers.push(if is_open { UNKNOWN } else { base.numbers[part] });
        }
    }

    /// Compresses the batch and visits its roots in order.
    #[inline]
    pub(super) fn roots(&mut self, mut visit: impl FnMut(Root)) -> Result<(), Limit> {
        let mut batch = std::mem::take(&mut self.batch);
        let mut found = Ok(());
        if self.words == 1 {
            batch.open[0].iter().for_each(|(_, word)| visit(*word));
        } else {
            found = (0..self.parts.len()).try_for_each(|part| self.look_up(part, &mut batch));
            if found.is_ok() {
                let states = batch.numbers.chunks_exact(self.parts.len());
                states.for_each(|of| visit(pair(of[self.root.0], of[self.root.1])));
            }
        }
        batch.len = 0;
        batch.numbers.clear();
        batch.open.iter_mut().for_each(Vec::clear);
        self.batch = batch;
        found
    }

    fn look_up(&mut self, part: usize, batch: &mut Batch) -> Result<(), Limit> {
        let parts = self.parts.len();
        let Batch { numbers, open, .. } = batch;
        let open = &mut open[part];
        if part >= self.words {
            let (left, right) = self.nodes[part - self.words];
            for (number, word) in &mut *open {
                let of = &numbers[*number * parts..][..parts];
                *word = pair(of[left], of[right]);
            }
        }
        let known = &self.parts[part];
        let seen = open
            .iter()
            .fold(0, |seen, (_, word)| seen ^ known.prefetch(*word));
        std::hint::black_box(seen); // Keeps the prefetch loads.
        for (number, word) in open {
            numbers[*number * parts + part] = self.number(part, *word)?;
        }
        Ok(())
    }

    /// Compresses one state. The batch must be empty.
    pub(super) fn root(&mut self, state: &[u64]) -> Result<Root, Limit> {
        let mut only = 0;
        self.enqueue(state);
        self.roots(|root| only = root)?;
        Ok(only)
    }

    #[inline]
    fn number(&mut self, part: usize, word: u64) -> Result<u32, Limit> {
        let (budget, claimed) = (&self.budget, &mut self.claimed);
        self.parts[part].number(word, |bytes| {
            budget.claim(bytes)?;
            *claimed += bytes;
            Ok(())
        })
    }

    /// The root of a state, if all its subtrees are interned.
    fn find_root(&self, state: &[u64], base: &BaseState) -> Option<Root> {
        if self.words == 1 {
            return Some(state[0]);
        }
        Some(pair(
            self.fold(self.root.0, state, base)?,
            self.fold(self.root.1, state, base)?,
        ))
    }

    fn fold(&self, part: usize, state: &[u64], base: &BaseState) -> Option<u32> {
        let known = base.numbers[part];
        let (word, is_near) = if part < self.words {
            (state[part], state[part] == base.words[part])
        } else {
            let (left, right) = self.nodes[part - self.words];
            let numbers = (
                self.fold(left, state, base)?,
                self.fold(right, state, base)?,
            );
            let are_near = numbers == (base.numbers[left], base.numbers[right]);
            (pair(numbers.0, numbers.1), are_near)
        };
        match is_near && known != UNKNOWN {
            true => Some(known),
            false => self.parts[part].find(word),
        }
    }

    pub(super) fn add(&mut self, state: &[u64], is_pending: bool) -> Result<(), Limit> {
        let root = self.root(state)?;
        self.insert(&[root], is_pending, |_, _, _| Ok(()))
    }

    /// Inserts at most [`BATCH`] roots as pending or settled. `visit` gets each result and id.
    #[inline]
    pub(super) fn insert(
        &mut self,
        roots: &[Root],
        is_pending: bool,
        mut visit: impl FnMut(Root, Insertion, u32) -> Result<(), Limit>,
    ) -> Result<(), Limit> {
        if self.words > 1 {
            self.widen()?;
        }
        // Prefetch all buckets first.
        let mut homes = [Home::default(); BATCH];
        let mut seen = 0;
        for (home, root) in homes.iter_mut().zip(roots) {
            *home = self.roots.home(self.to_key(*root));
            seen ^= self.roots.prefetch(*home);
        }
        std::hint::black_box(seen); // Keeps the prefetch loads.
        for (home, root) in homes.iter().zip(roots) {
            if let Some(bytes) = self.roots.growth(*home) {
                self.claim(bytes)?;
            }
            let (insertion, number) = self.roots.put(*home, is_pending)?;
            if insertion == Insertion::Settled || insertion == Insertion::New && !is_pending {
                self.len += 1;
            }
            visit(*root, insertion, number)?;
        }
        Ok(())
    }

    /// A state's id, or without a graph its position. Valid after [`Store::settle`].
    #[inline]
    pub(super) fn find(&self, state: &[u64], base: &BaseState) -> Option<Position> {
        let root = self.find_root(state, base)?;
        if self.words > 1 && !self.fits(root) {
            return None;
        }
        match self.graph {
            Some(_) => self.roots.id(self.to_key(root)),
            None => self.roots.find(self.to_key(root)),
        }
    }

    /// Fixes the state numbers and returns their upper bound; `None` on overflow. No insertion may
    /// follow.
    pub(super) fn settle(&mut self) -> Option<u32> {
        match self.graph {
            Some(_) => Some(self.roots.len()),
            None => self.roots.settle(),
        }
    }

    /// The settled root at a position. Only valid without a recorded graph.
    pub(super) fn root_at(&self, position: Position) -> Option<Root> {
        let (number, is_pending) = self.roots.key(position)?;
        (!is_pending).then(|| self.to_root(number))
    }

    /// The roots of all settled states.
    pub(super) fn all(&self) -> impl Iterator<Item = Root> + '_ {
        let settled = self.entries().filter(|(_, is_pending)| !is_pending);
        settled.map(|(root, _)| root)
    }

    /// All roots with their pending flags.
    pub(super) fn entries(&self) -> impl Iterator<Item = (Root, bool)> + '_ {
        let numbers = self.roots.keys();
        numbers.map(|(number, is_pending)| (self.to_root(number), is_pending))
    }

    #[inline]
    fn to_key(&self, root: Root) -> u64 {
        match self.words {
            1 => root,
            _ => u64::from(low(root)) | (root >> 32) << self.bits.0,
        }
    }

    fn to_root(&self, number: u64) -> Root {
        match self.words {
            1 => number,
            _ => number & ((1 << self.bits.0) - 1) | (number >> self.bits.0) << 32,
        }
    }

    fn fits(&self, root: Root) -> bool {
        root >> 32 >> self.bits.1 == 0 && u64::from(low(root)) >> self.bits.0 == 0
    }

    /// Widens the keys when an index no longer fits.
    #[inline]
    fn widen(&mut self) -> Result<(), Limit> {
        let lens = (self.parts[self.root.0].len(), self.parts[self.root.1].len());
        if lens.0 <= 1 << self.bits.0 && lens.1 <= 1 << self.bits.1 {
            return Ok(());
        }
        self.widen_to(lens)
    }

    #[cold]
    fn widen_to(&mut self, lens: (usize, usize)) -> Result<(), Limit> {
        let old = self.bits;
        let bits = |len: usize| usize::BITS - (len - 1).leading_zeros();
        self.bits = (bits(lens.0).max(old.0), bits(lens.1).max(old.1));
        let shift = self.bits.0;
        self.rebuild(|number| number & ((1 << old.0) - 1) | (number >> old.0) << shift)
    }

    /// Rebuilds the root set with mapped keys, dropping ids that are no longer needed.
    fn rebuild(&mut self, change: impl Fn(u64) -> u64) -> Result<(), Limit> {
        let roots = std::mem::replace(&mut self.roots, CompactSet::new(0, false));
        let before = roots.bytes();
        let bits = self.bits.0 + self.bits.1;
        self.roots = roots.map_keys(bits, self.graph.is_some(), change)?;
        if !self.roots.has_ids() {
            self.graph = None; // Its state ids are gone.
        }
        let after = self.roots.bytes();
        self.claim(after.saturating_sub(before))
    }

    fn claim(&mut self, bytes: usize) -> Result<(), Limit> {
        self.budget.claim(bytes)?;
        self.claimed += bytes;
        Ok(())
    }
}

impl BaseState {
    fn none(words: usize, parts: usize) -> BaseState {
        BaseState {
            words: vec![0; words],
            numbers: vec![UNKNOWN; parts],
        }
    }

    #[inline]
    pub(super) fn state(&self) -> &[u64] {
        &self.words
    }
}

impl Drop for Store {
    fn drop(&mut self) {
        self.budget.release(self.claimed + self.graph_bytes);
    }
}

/// Builds the subtree for the words `first..end` and returns its table index.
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
#[allow(
    clippy::cast_possible_truncation,
    reason = "the lower half is what is wanted"
)]
fn low(word: u64) -> u32 {
    word as u32
}

//! The states that one worker keeps, each once.
//!
//! States have most of what they are made of in common with others. So a state of several words is cut
//! in two ([`Packing::half`]), and the halves again; every word, and every pair of numbers of halves, is kept once and has
//! a number, and what is left of a state is the pair of numbers of its halves: its *root*. A state of
//! one word is its own root. The set of the roots ([`super::compact_set`]) is all that grows with the number
//! of states. Nothing is left to the luck of a hash.
//!
//! No state knows how it was reached, or at which cost: that is worked out afterwards, where it is
//! needed (see [`super::paths`]).

use std::hash::{BuildHasher, Hasher};
use std::sync::Arc;

use fencepost_semantics::next_state::TransitionLabel;
use foldhash::fast::FixedState;

use super::budget::Budget;
use super::compact_set::{Home, News, Roots, Spot};
use super::graph::{Graph, Traits};
use super::intern::Words;
use super::pack::Packing;
use crate::Limit;

/// States of one length, each stored once.
#[derive(Debug)]
pub(super) struct Store {
    words: usize,
    /// The words by their place in a state, then the pairs by the node of the tree.
    parts: Vec<Words>,
    /// The nodes below the root, each behind what it is made of.
    nodes: Vec<(usize, usize)>,
    /// What the root is made of.
    root: (usize, usize),
    /// How many bits the two numbers of a root have, in the set of roots.
    bits: (u32, u32),
    roots: Roots,
    /// Where the states lead, while that is noted; then they have numbers.
    graph: Option<Graph>,
    len: u64,
    /// The state with which others are compared.
    near: Near,
    wanted: Wanted,
    budget: Arc<Budget>,
    claimed: usize,
    /// How much of the budget the graph has.
    drawn: usize,
}

/// After so many bytes more the budget is asked for the graph.
const PACE: usize = 1 << 20;

/// A stored state, and the numbers of its parts. A state that is like it is found by what differs.
#[derive(Clone, Debug, Default)]
pub(super) struct Near {
    words: Vec<u64>,
    numbers: Vec<u32>,
}

/// States whose roots are wanted. They are looked up together, part by part: so the memory fetches what is
/// needed for one while another is looked at.
#[derive(Debug, Default)]
struct Wanted {
    len: usize,
    /// The numbers of their parts, one state behind another; [`OPEN`] where it is not that of the near state.
    numbers: Vec<u32>,
    /// For each part the states in which it is open, and the word that has to be looked up.
    open: Vec<Vec<(usize, u64)>>,
}

/// No part has this number.
const OPEN: u32 = u32::MAX;

/// How many states are looked up together.
pub(super) const BATCH: usize = 64;

/// What a state is in its store: the numbers of its halves, or the state itself.
pub(super) type Root = u64;

/// How many bits a number has at first.
const FEW_BITS: u32 = 10;

/// The hash of a packed state. The same in every process.
#[inline]
pub(super) fn hash(state: &[u64]) -> u64 {
    let mut hasher = FixedState::with_seed(0).build_hasher();
    state.iter().for_each(|word| hasher.write_u64(*word));
    hasher.finish()
}

impl Store {
    /// An empty store of states that are packed like this.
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
            _ => (FEW_BITS, FEW_BITS),
        };
        let parts = words + nodes.len();
        let mut store = Store {
            parts: (0..parts).map(|_| Words::default()).collect(),
            near: Near::none(words, parts),
            wanted: Wanted {
                open: vec![Vec::new(); parts],
                ..Wanted::default()
            },
            words,
            nodes,
            root,
            bits,
            roots: Roots::new(bits.0 + bits.1, false),
            graph: None,
            len: 0,
            budget,
            claimed: 0,
            drawn: 0,
        };
        // If that is too much already, it is noticed as soon as the store grows.
        let _ = store.claim(store.roots.bytes());
        store
    }

    /// Notes from now on where the states lead, if that is possible. There are none yet.
    pub(super) fn draw_graph(&mut self) {
        let roots = Roots::new(self.bits.0 + self.bits.1, true);
        if roots.is_named() {
            self.graph = Some(Graph::default());
            self.roots = roots;
        }
    }

    /// Where the states lead, if that is noted.
    #[inline]
    pub(super) fn graph(&self) -> Option<&Graph> {
        self.graph.as_ref()
    }

    /// Notes where a state leads, if that is noted: its traits, and its transitions.
    pub(super) fn note_steps(
        &mut self,
        root: Root,
        kinds: &[TransitionLabel],
        traits: impl FnOnce() -> Traits,
    ) {
        let root = self.in_set(root);
        if let Some(graph) = &mut self.graph
            && let Some(number) = self.roots.name(root)
        {
            graph.note(number, traits(), kinds);
        }
    }

    /// Says where the last transitions lead that were noted.
    pub(super) fn lead(&mut self, to: &[u32]) -> Result<(), Limit> {
        let Some(graph) = &mut self.graph else {
            return Ok(());
        };
        graph.lead(to);
        let more = graph.bytes().saturating_sub(self.drawn);
        let has_room = graph.has_room() && (more < PACE || self.budget.claim(more).is_ok());
        if !has_room {
            return self.forget_graph();
        }
        if more >= PACE {
            self.drawn += more;
        }
        Ok(())
    }

    /// Notes no more where states lead.
    pub(super) fn forget_graph(&mut self) -> Result<(), Limit> {
        if self.graph.take().is_none() {
            return Ok(());
        }
        self.budget.release(std::mem::take(&mut self.drawn));
        self.lay_out_anew(|number| number)
    }

    /// No state yet with which others could be compared.
    pub(super) fn nowhere(&self) -> Near {
        Near::none(self.words, self.parts.len())
    }

    /// How many states there are that are not pending.
    pub(super) fn len(&self) -> u64 {
        self.len
    }

    /// The state of a root.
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

    /// Restores a state, and says that those whose roots are wanted next are like it.
    #[inline]
    pub(super) fn stand_at(&mut self, root: Root, state: &mut [u64]) {
        let mut near = std::mem::take(&mut self.near);
        self.approach(root, &mut near);
        state.copy_from_slice(&near.words);
        self.near = near;
    }

    /// Makes a state the one with which others are compared.
    #[inline]
    pub(super) fn approach(&self, root: Root, near: &mut Near) {
        if self.words == 1 {
            near.words[0] = root;
            return;
        }
        self.note(self.root.0, low(root), near);
        self.note(self.root.1, low(root >> 32), near);
    }

    fn note(&self, part: usize, number: u32, near: &mut Near) {
        near.numbers[part] = number;
        let word = self.parts[part].get(number);
        if part < self.words {
            near.words[part] = word;
            return;
        }
        let (left, right) = self.nodes[part - self.words];
        self.note(left, low(word), near);
        self.note(right, low(word >> 32), near);
    }

    /// Wants the root of a state: [`Store::roots`] shows it.
    #[inline]
    pub(super) fn want(&mut self, state: &[u64]) {
        let (near, Wanted { len, numbers, open }) = (&self.near, &mut self.wanted);
        let number = *len;
        *len += 1;
        if self.words == 1 {
            open[0].push((number, state[0]));
            return;
        }
        let first = numbers.len();
        let known = near.words.iter().zip(&near.numbers);
        let parts = state.iter().zip(known).zip(&mut *open);
        numbers.extend(parts.map(|((word, (near, known)), open)| {
            if word == near && *known != OPEN {
                return *known;
            }
            open.push((number, *word));
            OPEN
        }));
        for (part, (left, right)) in (self.words..).zip(&self.nodes) {
            let is_open = numbers[first + left] == OPEN || numbers[first + right] == OPEN;
            if is_open {
                open[part].push((number, 0)); // What it holds is known when they are.
            }
            numbers.push(if is_open { OPEN } else { near.numbers[part] });
        }
    }

    /// Shows the roots of the states that are wanted, in their order. Their parts are stored if they are
    /// new.
    #[inline]
    pub(super) fn roots(&mut self, mut visit: impl FnMut(Root)) -> Result<(), Limit> {
        let mut wanted = std::mem::take(&mut self.wanted);
        let mut found = Ok(());
        if self.words == 1 {
            wanted.open[0].iter().for_each(|(_, word)| visit(*word));
        } else {
            found = (0..self.parts.len()).try_for_each(|part| self.look_up(part, &mut wanted));
            if found.is_ok() {
                let states = wanted.numbers.chunks_exact(self.parts.len());
                states.for_each(|of| visit(pair(of[self.root.0], of[self.root.1])));
            }
        }
        wanted.len = 0;
        wanted.numbers.clear();
        wanted.open.iter_mut().for_each(Vec::clear);
        self.wanted = wanted;
        found
    }

    /// Finds the numbers of a part where they are open.
    fn look_up(&mut self, part: usize, wanted: &mut Wanted) -> Result<(), Limit> {
        let parts = self.parts.len();
        let Wanted { numbers, open, .. } = wanted;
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
            .fold(0, |seen, (_, word)| seen ^ known.touch(*word));
        std::hint::black_box(seen); // Or nobody would look at all.
        for (number, word) in open {
            numbers[*number * parts + part] = self.number(part, *word)?;
        }
        Ok(())
    }

    /// The root of one state, while no others are wanted.
    pub(super) fn root(&mut self, state: &[u64]) -> Result<Root, Limit> {
        let mut only = 0;
        self.want(state);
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

    /// The root of a state, if its parts are stored.
    fn find_root(&self, state: &[u64], near: &Near) -> Option<Root> {
        if self.words == 1 {
            return Some(state[0]);
        }
        Some(pair(
            self.fold(self.root.0, state, near)?,
            self.fold(self.root.1, state, near)?,
        ))
    }

    fn fold(&self, part: usize, state: &[u64], near: &Near) -> Option<u32> {
        let known = near.numbers[part];
        let (word, is_near) = if part < self.words {
            (state[part], state[part] == near.words[part])
        } else {
            let (left, right) = self.nodes[part - self.words];
            let numbers = (
                self.fold(left, state, near)?,
                self.fold(right, state, near)?,
            );
            let are_near = numbers == (near.numbers[left], near.numbers[right]);
            (pair(numbers.0, numbers.1), are_near)
        };
        match is_near && known != OPEN {
            true => Some(known),
            false => self.parts[part].find(word),
        }
    }

    /// Adds a state by itself.
    pub(super) fn add(&mut self, state: &[u64], is_pending: bool) -> Result<(), Limit> {
        let root = self.root(state)?;
        self.insert(&[root], is_pending, |_, _, _| Ok(()))
    }

    /// Adds states by their roots, no more than [`BATCH`]. They become pending, or are not pending any
    /// more; `visit` is told what became of each, and its number if it has one.
    #[inline]
    pub(super) fn insert(
        &mut self,
        roots: &[Root],
        is_pending: bool,
        mut visit: impl FnMut(Root, News, u32) -> Result<(), Limit>,
    ) -> Result<(), Limit> {
        if self.words > 1 {
            self.widen()?;
        }
        // To look at many places before the first is needed lets the memory fetch them all at once.
        let mut homes = [Home::default(); BATCH];
        let mut seen = 0;
        for (home, root) in homes.iter_mut().zip(roots) {
            *home = self.roots.home(self.in_set(*root));
            seen ^= self.roots.touch(*home);
        }
        std::hint::black_box(seen); // Or nobody would look at all.
        for (home, root) in homes.iter().zip(roots) {
            if let Some(bytes) = self.roots.growth(*home) {
                self.claim(bytes)?;
            }
            let (news, number) = self.roots.put(*home, is_pending)?;
            if news == News::Settled || news == News::New && !is_pending {
                self.len += 1;
            }
            visit(*root, news, number)?;
        }
        Ok(())
    }

    /// The number of a state, after [`Store::settle`]: where it stands, or its own if it has one. It is
    /// found the faster the more it is like the near one.
    #[inline]
    pub(super) fn find(&self, state: &[u64], near: &Near) -> Option<Spot> {
        let root = self.find_root(state, near)?;
        if self.words > 1 && !self.fits(root) {
            return None;
        }
        match self.graph {
            Some(_) => self.roots.name(self.in_set(root)),
            None => self.roots.find(self.in_set(root)),
        }
    }

    /// Fixes the number of each state: below the one that is the answer. No state may be added after
    /// that. `None` if there are too many.
    pub(super) fn settle(&mut self) -> Option<u32> {
        match self.graph {
            Some(_) => Some(self.roots.len()),
            None => self.roots.settle(),
        }
    }

    /// The root of the state that stands somewhere, if there is no graph. `None` if there is none.
    pub(super) fn root_at(&self, spot: Spot) -> Option<Root> {
        let (number, is_pending) = self.roots.number(spot)?;
        (!is_pending).then(|| self.out_of_set(number))
    }

    /// The roots of all states that are not pending.
    pub(super) fn all(&self) -> impl Iterator<Item = Root> + '_ {
        let settled = self.entries().filter(|(_, is_pending)| !is_pending);
        settled.map(|(root, _)| root)
    }

    /// The roots of all states, and whether they are pending.
    pub(super) fn entries(&self) -> impl Iterator<Item = (Root, bool)> + '_ {
        let numbers = self.roots.numbers();
        numbers.map(|(number, is_pending)| (self.out_of_set(number), is_pending))
    }

    /// A root as the set of roots has it.
    #[inline]
    fn in_set(&self, root: Root) -> u64 {
        match self.words {
            1 => root,
            _ => u64::from(low(root)) | (root >> 32) << self.bits.0,
        }
    }

    fn out_of_set(&self, number: u64) -> Root {
        match self.words {
            1 => number,
            _ => number & ((1 << self.bits.0) - 1) | (number >> self.bits.0) << 32,
        }
    }

    fn fits(&self, root: Root) -> bool {
        root >> 32 >> self.bits.1 == 0 && u64::from(low(root)) >> self.bits.0 == 0
    }

    /// Makes the numbers of a root as long as they have to be.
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
        let behind = self.bits.0;
        self.lay_out_anew(|number| number & ((1 << old.0) - 1) | (number >> old.0) << behind)
    }

    /// Changes the numbers in the set of roots, or leaves out what nobody needs any more.
    fn lay_out_anew(&mut self, change: impl Fn(u64) -> u64) -> Result<(), Limit> {
        let roots = std::mem::replace(&mut self.roots, Roots::new(0, false));
        let before = roots.bytes();
        let bits = self.bits.0 + self.bits.1;
        self.roots = roots.changed(bits, self.graph.is_some(), change)?;
        if !self.roots.is_named() {
            self.graph = None; // It speaks of numbers that are gone.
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

impl Near {
    /// No state, of so many words and parts.
    fn none(words: usize, parts: usize) -> Near {
        Near {
            words: vec![0; words],
            numbers: vec![OPEN; parts],
        }
    }

    /// The state itself.
    #[inline]
    pub(super) fn state(&self) -> &[u64] {
        &self.words
    }
}

impl Drop for Store {
    fn drop(&mut self) {
        self.budget.release(self.claimed + self.drawn);
    }
}

/// The part of the tree that holds these words of a state; nodes are added behind what they hold.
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

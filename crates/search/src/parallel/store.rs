//! One worker's visited set: the roots of [tree-compressed](super::tree) states, in a [`CompactSet`].
//!
//! Storage is exact. Parents and costs are not stored; [`super::paths`] recomputes them.

use std::sync::Arc;

use super::budget::{Budget, Claim};
use super::compact_set::{CompactSet, Home, Insertion, Position};
use super::pack::Packing;
use super::tree::{Input, Root, Scratch, Tree};
use super::word::{mix, split};
use crate::Limit;

#[derive(Debug)]
pub(super) struct Store {
    tree: Tree,
    /// Widths of a root's two halves in `roots`.
    bits: (u32, u32),
    roots: CompactSet,
    len: u64,
    claim: Claim,
}

/// How many keys ahead the set is prefetched.
const LOOKAHEAD: usize = 16;

const INITIAL_INDEX_BITS: u32 = 12;

/// Bits that a half gains beyond its need when it is widened. Widening rebuilds the set.
const SPARE_INDEX_BITS: u32 = 2;

/// Gives the same hash in every process.
#[inline]
pub(super) fn hash(words: impl IntoIterator<Item = u64>) -> u64 {
    words.into_iter().fold(0, |hash, word| mix(hash ^ word))
}

impl Store {
    pub(super) fn new(packing: &Packing, budget: &Arc<Budget>) -> Store {
        let bits = match packing.used() {
            [only] => (u32::BITS.min(*only), only.saturating_sub(u32::BITS)),
            _ => (INITIAL_INDEX_BITS, INITIAL_INDEX_BITS),
        };
        let mut store = Store {
            tree: Tree::new(packing),
            bits,
            roots: CompactSet::new(bits.0 + bits.1),
            len: 0,
            claim: Claim::new(budget),
        };
        // If this exceeds the budget, the next claim fails too.
        let _ = store.claim.add(store.roots.bytes());
        store
    }

    #[inline]
    pub(super) fn tree(&self) -> &Tree {
        &self.tree
    }

    /// Number of settled states.
    pub(super) fn len(&self) -> u64 {
        self.len
    }

    pub(super) fn compress<'a>(
        &mut self,
        input: Input<'_>,
        scratch: &'a mut Scratch,
    ) -> Result<&'a [Root], Limit> {
        let roots = self
            .tree
            .intern(input, scratch, |bytes| self.claim.add(bytes))?;
        self.widen()?;
        Ok(roots)
    }

    /// Compresses concatenated states, and inserts them as pending or settled.
    pub(super) fn add(
        &mut self,
        states: &[u64],
        is_pending: impl Fn(usize) -> bool,
    ) -> Result<(), Limit> {
        let mut scratch = Scratch::default();
        let roots = self.compress(states.into(), &mut scratch)?;
        self.insert(roots, is_pending, |_, _| Ok(()))
    }

    /// Inserts roots as pending or settled. The callbacks get a root's index.
    #[inline]
    pub(super) fn insert(
        &mut self,
        roots: &[Root],
        is_pending: impl Fn(usize) -> bool,
        mut visit: impl FnMut(usize, Insertion) -> Result<(), Limit>,
    ) -> Result<(), Limit> {
        let mut homes = self.first_homes(roots);
        for index in 0..roots.len() {
            let home = self.next_home(&mut homes, roots, index);
            if let Some(bytes) = self.roots.growth(home) {
                self.claim.add(bytes)?;
            }
            let is_pending = is_pending(index);
            let insertion = self.roots.put(home, is_pending)?;
            let is_new = insertion == Insertion::New;
            self.len += u64::from((insertion == Insertion::Settled) | (is_new & !is_pending));
            visit(index, insertion)?;
        }
        Ok(())
    }

    /// A ring buffer of hashed roots, whose buckets are being prefetched.
    #[inline]
    fn first_homes(&self, roots: &[Root]) -> [Home; LOOKAHEAD] {
        std::array::from_fn(|index| self.prefetched(roots.get(index)))
    }

    #[inline]
    fn next_home(&self, homes: &mut [Home; LOOKAHEAD], roots: &[Root], index: usize) -> Home {
        std::mem::replace(
            &mut homes[index % LOOKAHEAD],
            self.prefetched(roots.get(index + LOOKAHEAD)),
        )
    }

    #[inline]
    fn prefetched(&self, root: Option<&Root>) -> Home {
        root.map_or_else(Home::default, |root| {
            let home = self.roots.home(self.to_key(*root));
            self.roots.prefetch(home);
            home
        })
    }

    /// Visits the index and position of each state that is stored. Valid after [`Store::settle`].
    #[inline]
    pub(super) fn find(
        &self,
        input: Input<'_>,
        scratch: &mut Scratch,
        mut visit: impl FnMut(usize, Position),
    ) {
        let roots = self.tree.find(input, scratch);
        let mut homes = self.first_homes(roots);
        for (index, root) in roots.iter().enumerate() {
            let home = self.next_home(&mut homes, roots, index);
            let is_known = self.to_root(self.to_key(*root)) == *root;
            if let Some(position) = self.roots.find(home).filter(|_| is_known) {
                visit(index, position);
            }
        }
    }

    /// Fixes the positions and returns their upper bound; `None` on overflow. No insertion may follow.
    pub(super) fn settle(&mut self) -> Option<u32> {
        self.roots.settle()
    }

    /// The settled state at a position.
    #[inline]
    pub(super) fn root_at(&self, position: Position) -> Option<Root> {
        let (key, is_pending) = self.roots.key(position)?;
        (!is_pending).then(|| self.to_root(key))
    }

    /// All roots with their pending flags.
    pub(super) fn entries(&self) -> impl Iterator<Item = (Root, bool)> + '_ {
        let keys = self.roots.keys();
        keys.map(|(key, is_pending)| (self.to_root(key), is_pending))
    }

    /// Drops the bits of each half that are beyond its width.
    #[inline]
    fn to_key(&self, root: Root) -> u64 {
        let (left, right) = split(root);
        low_bits(left.into(), self.bits.0) | low_bits(right.into(), self.bits.1) << self.bits.0
    }

    #[inline]
    fn to_root(&self, key: u64) -> Root {
        low_bits(key, self.bits.0) | (key >> self.bits.0) << 32
    }

    /// Widens the keys when an index no longer fits. The highest index of a width stays unused, so that an unknown
    /// half matches no key.
    fn widen(&mut self) -> Result<(), Limit> {
        let Some(lens) = self.tree.halves() else {
            return Ok(());
        };
        let needed = |len: usize| usize::BITS - len.leading_zeros();
        let old = self.bits;
        if needed(lens.0) <= old.0 && needed(lens.1) <= old.1 {
            return Ok(());
        }
        let wider = |len, old| (needed(len) + SPARE_INDEX_BITS).clamp(old, u32::BITS);
        let new = (wider(lens.0, old.0), wider(lens.1, old.1));
        // Both sets exist for a moment.
        self.claim.add(self.roots.bytes())?;
        let before = 2 * self.roots.bytes();
        let roots = std::mem::replace(&mut self.roots, CompactSet::new(0));
        let change = |key| low_bits(key, old.0) | (key >> old.0) << new.0;
        self.roots = roots.map_keys(new.0 + new.1, change)?;
        self.bits = new;
        self.claim.remove(before);
        self.claim.add(self.roots.bytes())
    }
}

#[inline]
fn low_bits(word: u64, bits: u32) -> u64 {
    word & ((1 << bits) - 1)
}

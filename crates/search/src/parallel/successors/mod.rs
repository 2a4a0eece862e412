//! Successor generation on packed states, through the transition cache.
//!
//! It yields the same transitions in the same order as [`Unpacked`], which handles cache misses.
//! Debug builds verify this for the states that [`CrossCheck`] selects.

mod learn;
mod tick;

use std::sync::Arc;

use fencepost_semantics::next_state::{NextState, TransitionLabel};

use super::Job;
use super::cross_check::CrossCheck;
use super::normalise::{MAX_RANKS, Normaliser, Number, Renaming};
use super::pack::{ExpandError, Field, Packing, narrow, sort_fields};
use super::plan::{Alive, Bundle, Conjunct, Dense, Plan};
use super::transition_cache::{Moves, TransitionCache, label_in, renaming_in};
use super::unpacked::Unpacked;

/// Reuses its buffers from state to state.
#[derive(Debug)]
pub(super) struct Successors {
    rules: Arc<dyn NextState>,
    packing: Arc<Packing>,
    names: Arc<Normaliser>,
    unpacked: Unpacked,
    /// Whether `unpacked` holds the current state.
    is_unpacked: bool,
    cache: TransitionCache,
    /// Lookup tables for [`Plan::ticks`]: the new bits plus one, or 0 if unknown.
    dense: Vec<Vec<u32>>,
    /// Lookup tables for [`Plan::dues`]: 0 unknown, 1 not urgent, 2 urgent.
    due: Vec<Vec<u8>>,
    /// Mask of the `violated` slot.
    violated: Vec<u64>,
    kinds: Vec<TransitionLabel>,
    /// The successor states, concatenated.
    next: Vec<u64>,
    before: Vec<u64>,
    key: Vec<u64>,
    /// The live value of each of [`Plan::strong_fields`].
    alive: Vec<Alive>,
    /// Live-value bit sets after and before the tick.
    bits: Vec<(u64, u64)>,
    packed: Vec<u64>,
    moves: Vec<u64>,
    cross_check: CrossCheck,
    /// The urgency condition that held last. It is tried first.
    last_due: usize,
    tick_kind: TransitionLabel,
}

/// A smaller transition cache stays in the processor's caches.
const LARGE_CACHE_BYTES: usize = 2 << 20;

impl Successors {
    pub(super) fn new(job: &Job) -> Successors {
        let (packing, plan) = (&job.packing, &job.plan);
        let words = packing.words();
        let table = |dense: Option<Dense>| dense.map_or(0, Dense::places);
        let violated = job.rules.violated().map(|(slot, _)| slot);
        Successors {
            unpacked: Unpacked::new(&job.rules, packing, &job.names),
            is_unpacked: false,
            cache: TransitionCache::new(words + plan.outside_words, &job.budget),
            dense: plan
                .ticks
                .iter()
                .map(|tick| vec![0; table(tick.dense)])
                .collect(),
            due: plan
                .dues
                .iter()
                .map(|due| vec![0; table(due.dense)])
                .collect(),
            violated: packing.mask(violated.as_slice()),
            kinds: Vec::new(),
            next: Vec::new(),
            before: vec![0; words],
            key: vec![0; words + plan.outside_words],
            alive: vec![Alive::default(); plan.strong_fields.len()],
            bits: vec![(0, 0); plan.outside_words],
            packed: vec![0; words],
            moves: Vec::new(),
            cross_check: job.cross_check,
            rules: Arc::clone(&job.rules),
            names: Arc::clone(&job.names),
            packing: Arc::clone(packing),
            last_due: 0,
            tick_kind: job.rules.tick_kind(),
        }
    }

    pub(super) fn is_large(&self) -> bool {
        self.cache.bytes() >= LARGE_CACHE_BYTES
    }

    #[inline]
    pub(super) fn steps(&self) -> impl ExactSizeIterator<Item = (TransitionLabel, &[u64])> {
        let words = self.before.len();
        let kinds = self.kinds.iter().enumerate();
        kinds.map(move |(choice, kind)| (*kind, &self.next[choice * words..][..words]))
    }

    /// Removes the transitions that `keeps` rejects.
    #[inline]
    pub(super) fn retain(&mut self, keeps: impl Fn(TransitionLabel) -> bool) {
        let (words, mut kept) = (self.before.len(), 0);
        for choice in 0..self.kinds.len() {
            self.kinds[kept] = self.kinds[choice];
            (0..words).for_each(|at| self.next[kept * words + at] = self.next[choice * words + at]);
            kept += usize::from(keeps(self.kinds[kept]));
        }
        self.kinds.truncate(kept);
        self.next.truncate(kept * words);
    }

    /// The successor states, concatenated.
    #[inline]
    pub(super) fn next(&mut self) -> &mut [u64] {
        &mut self.next
    }

    /// Computes the successors of a state.
    #[inline]
    pub(super) fn open(&mut self, plan: &Plan, state: &[u64]) -> Result<(), ExpandError> {
        match state.len() {
            1 => self.open_words::<1>(plan, state),
            2 => self.open_words::<2>(plan, state),
            3 => self.open_words::<3>(plan, state),
            4 => self.open_words::<4>(plan, state),
            5 => self.open_words::<5>(plan, state),
            6 => self.open_words::<6>(plan, state),
            7 => self.open_words::<7>(plan, state),
            8 => self.open_words::<8>(plan, state),
            _ => self.open_words::<0>(plan, state),
        }
    }

    /// Specialised for states of `N` words; 0 handles any length.
    fn open_words<const N: usize>(
        &mut self,
        plan: &Plan,
        state: &[u64],
    ) -> Result<(), ExpandError> {
        self.kinds.clear();
        self.next.clear();
        self.is_unpacked = false;
        let words = if N == 0 { state.len() } else { N };
        let state = &state[..words];
        for ((before, state), violated) in self.before.iter_mut().zip(state).zip(&self.violated) {
            *before = state & !violated;
        }
        if !self.record_live_values(plan) {
            return self.open_uncached(state);
        }
        for run in &plan.runs {
            let number = run.selector.map_or(0, |field| field.of(&self.before));
            let Some(bundles) = run.by_number.get(usize::from(number)) else {
                continue;
            };
            for number in bundles {
                let bundle = &plan.bundles[usize::from(*number)];
                let has = |need: &Conjunct| self.before[need.word] & need.mask == need.bits;
                let is_zero = |(word, mask): (usize, u64)| self.before[word] & mask == 0;
                if bundle.nonzero.is_some_and(is_zero) || !bundle.needs.iter().all(has) {
                    continue;
                }
                let Some(moves) = self.moves_of::<N>(plan, *number, bundle)? else {
                    return self.open_uncached(state);
                };
                self.apply::<N>(plan, moves, bundle);
            }
        }
        if self.can_tick::<N>(plan) {
            self.tick::<N>(plan)?;
        }
        debug_assert!(
            !self.cross_check.selects_next() || self.agrees(state),
            "cached and uncached successors differ"
        );
        Ok(())
    }

    /// Records the live counter values and ids. Returns whether they fit into a cache key.
    #[inline]
    fn record_live_values(&mut self, plan: &Plan) -> bool {
        let mut overflows = false;
        let fields = plan.strong_fields.iter().zip(&plan.alive);
        for (alive, (named, by_value)) in self.alive.iter_mut().zip(fields) {
            *alive = by_value[usize::from(named.field.of(&self.before))];
            overflows |= alive.overflows;
        }
        !overflows
    }

    /// Sets the cache key to the current state's bits in `mask`.
    #[inline(always)]
    fn set_key<const N: usize>(&mut self, mask: &[u64]) {
        let words = if N == 0 { self.before.len() } else { N };
        let (own, outside) = self.key.split_at_mut(words);
        for ((key, before), mask) in own
            .iter_mut()
            .zip(&self.before[..words])
            .zip(&mask[..words])
        {
            *key = before & mask;
        }
        match outside {
            [] => {}
            [only] => *only = 0,
            _ => outside.fill(0),
        }
    }

    /// Looks up the current key. The usual key lengths are constants for the optimiser.
    #[inline(always)]
    fn find<const N: usize>(&self, name: u16) -> Option<Moves> {
        match self.key.len() {
            length if length == N => self.cache.find(name, &self.key[..N]),
            length if length == N + 1 => self.cache.find(name, &self.key[..N + 1]),
            _ => self.cache.find(name, &self.key),
        }
    }

    /// The liveness facts of a packed state.
    pub(super) fn facts(&mut self, plan: &Plan, state: &[u64]) -> u64 {
        self.is_unpacked = false;
        self.before.copy_from_slice(state);
        self.set_key::<0>(&plan.fact_mask);
        let name = narrow(plan.bundles.len() + plan.dues.len() + plan.ticks.len());
        let cached = self.find::<0>(name);
        let cached = cached.map(|moves| self.cache.moves()[moves.first as usize]);
        let is_checked = cfg!(debug_assertions) && self.cross_check.selects_next();
        if let Some(facts) = cached.filter(|_| !is_checked) {
            return facts;
        }
        self.unpack();
        let facts = self.rules.facts(&self.unpacked.state);
        match cached {
            Some(cached) => assert_eq!(cached, facts, "cached and uncached facts differ"),
            None => _ = self.cache.insert(name, &self.key, 1, &[facts]),
        }
        facts
    }

    /// A bundle's moves in the current state; `None` if there are too many to cache.
    #[inline]
    fn moves_of<const N: usize>(
        &mut self,
        plan: &Plan,
        number: u16,
        bundle: &Bundle,
    ) -> Result<Option<Moves>, ExpandError> {
        let words = if N == 0 { self.before.len() } else { N };
        self.set_key::<N>(&bundle.mask);
        let outside = bundle.outside.iter().map(|it| self.alive[usize::from(*it)]);
        match &mut self.key[words..] {
            [only] => *only = outside.fold(0, |all, alive| all | alive.bit),
            key => outside.for_each(|alive| key[usize::from(alive.word)] |= alive.bit),
        }
        match self.find::<N>(number) {
            Some(moves) => Ok(Some(moves)),
            None => self.learn(plan, number, bundle),
        }
    }

    #[inline]
    fn apply<const N: usize>(&mut self, plan: &Plan, moves: Moves, bundle: &Bundle) {
        let words = if N == 0 { self.before.len() } else { N };
        let stride = 2 * words + 1;
        let range = moves.range(stride);
        let before = &self.before[..words];
        for step in self.cache.moves()[range].chunks_exact(stride) {
            let (kept, flipped) = (&step[..words], &step[words..2 * words]);
            let rest = step[2 * words];
            let first = self.next.len();
            let changed = before.iter().zip(kept).zip(flipped);
            self.next
                .extend(changed.map(|((before, kept), flipped)| before & kept ^ flipped));
            self.kinds.push(label_in(rest));
            let names = renaming_in(rest);
            if names != 0 {
                let names = self.cache.names(names, self.names.classes);
                rename(&mut self.next[first..], bundle, names, &plan.lists);
            }
        }
    }

    fn unpack(&mut self) {
        if !self.is_unpacked {
            self.unpacked.open(&self.before);
            self.is_unpacked = true;
        }
    }

    fn open_uncached(&mut self, state: &[u64]) -> Result<(), ExpandError> {
        let (kinds, all) = (&mut self.kinds, &mut self.next);
        kinds.clear();
        all.clear();
        self.unpacked.all(state, &mut self.packed, |kind, next| {
            kinds.push(kind);
            all.extend_from_slice(next);
        })
    }

    /// Whether the uncached successors are the same.
    fn agrees(&mut self, state: &[u64]) -> bool {
        let mut choice = 0;
        let mut agree = true;
        let (kinds, all) = (&self.kinds, &self.next);
        let words = self.before.len();
        let result = self.unpacked.all(state, &mut self.packed, |kind, next| {
            agree &= kinds.get(choice) == Some(&kind);
            agree &= all.get(choice * words..(choice + 1) * words) == Some(next);
            choice += 1;
        });
        agree && result.is_ok() && choice == kinds.len()
    }
}

/// Applies a renaming to the slots outside a bundle's mask.
fn rename(state: &mut [u64], bundle: &Bundle, names: &[Renaming], lists: &[Vec<Field>]) {
    for named in &bundle.renamed {
        if let Some(Number { class, number }) = named.coding.number(named.field.of(state)) {
            let new = names[usize::from(class)].get(number % MAX_RANKS);
            let value = new.map(|number| named.coding.value(Number { class, number }));
            named.field.put(value.unwrap_or(0), state);
        }
    }
    lists.iter().for_each(|list| sort_fields(list, state));
}

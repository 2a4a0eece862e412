//! Successor generation on packed states, through the transition cache.
//!
//! It yields the same transitions in the same order as [`Unpacked`], which handles cache misses.
//! Debug builds verify this for the states that [`CrossCheck`] selects.

use std::sync::Arc;

use fencepost_semantics::next_state::{NextState, TransitionLabel};

use super::Job;
use super::cross_check::CrossCheck;
use super::normalise::{MAX_RANKS, Normaliser, Number, Ranks, Renaming};
use super::pack::{ExpandError, Field, Packing, narrow};
use super::plan::{Bundle, Conjunct, Dense, Plan, Urgency};
use super::transition_cache::{Moves, TransitionCache, label_in, renaming_in, trailer};
use super::unpacked::Unpacked;

/// Reuses its buffers from state to state.
#[derive(Debug)]
pub(super) struct Successors {
    rules: Arc<dyn NextState>,
    packing: Arc<Packing>,
    names: Arc<Normaliser>,
    plan: Arc<Plan>,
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
}

/// A value's position in the live-value bit set.
#[derive(Clone, Copy, Debug, Default)]
struct Alive {
    word: usize,
    bit: u64,
}

impl Alive {
    #[inline]
    fn of(number: Number) -> Alive {
        let class = u32::from(number.class);
        Alive {
            word: usize::from(number.class / 4),
            bit: 1 << (u32::from(number.number % MAX_RANKS) + u32::from(MAX_RANKS) * (class % 4)),
        }
    }
}

/// How many transitions of a bundle can be cached.
const MAX_MOVES: usize = u16::MAX as usize;

impl Successors {
    pub(super) fn new(job: &Job) -> Successors {
        let (packing, plan) = (&job.packing, &job.plan);
        let words = packing.words();
        let table = |dense: Option<Dense>| dense.map_or(0, Dense::places);
        let violated = job.rules.violated().map(|(slot, _)| slot);
        Successors {
            unpacked: Unpacked::new(&job.rules, packing, &job.names),
            is_unpacked: false,
            cache: TransitionCache::new(words + plan.outside_words, Arc::clone(&job.budget)),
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
            plan: Arc::clone(plan),
        }
    }

    #[inline]
    pub(super) fn kinds(&self) -> &[TransitionLabel] {
        &self.kinds
    }

    /// The successor states, concatenated.
    #[inline]
    pub(super) fn next(&mut self) -> &mut [u64] {
        &mut self.next
    }

    #[inline]
    pub(super) fn state(&self, choice: usize) -> &[u64] {
        let words = self.before.len();
        &self.next[choice * words..][..words]
    }

    /// Computes the successors of a state.
    #[inline]
    pub(super) fn open(&mut self, state: &[u64]) -> Result<(), ExpandError> {
        match state.len() {
            1 => self.open_words::<1>(state),
            2 => self.open_words::<2>(state),
            3 => self.open_words::<3>(state),
            4 => self.open_words::<4>(state),
            5 => self.open_words::<5>(state),
            6 => self.open_words::<6>(state),
            8 => self.open_words::<8>(state),
            _ => self.open_words::<0>(state),
        }
    }

    /// Specialised for states of `N` words; 0 handles any length.
    fn open_words<const N: usize>(&mut self, state: &[u64]) -> Result<(), ExpandError> {
        self.kinds.clear();
        self.next.clear();
        self.is_unpacked = false;
        let words = if N == 0 { state.len() } else { N };
        let state = &state[..words];
        for ((before, state), violated) in self.before.iter_mut().zip(state).zip(&self.violated) {
            *before = state & !violated;
        }
        if !self.record_live_values() {
            return self.open_uncached(state);
        }
        let plan = Arc::clone(&self.plan);
        for run in &plan.runs {
            let number = run.selector.map_or(0, |field| field.of(&self.before));
            let Some(bundles) = run.by_number.get(usize::from(number)) else {
                continue;
            };
            for number in bundles {
                let bundle = &plan.bundles[usize::from(*number)];
                let has = |need: &Conjunct| self.before[need.word] & need.mask == need.bits;
                if !bundle.needs.iter().all(has) {
                    continue;
                }
                let Some(moves) = self.moves_of::<N>(*number, bundle)? else {
                    return self.open_uncached(state);
                };
                self.apply::<N>(moves, bundle);
            }
        }
        if self.can_tick::<N>(&plan) {
            self.tick::<N>(&plan)?;
        }
        debug_assert!(
            !self.cross_check.selects_next() || self.agrees(state),
            "cached and uncached successors differ"
        );
        Ok(())
    }

    /// Records the live counter values and ids. Returns whether they fit into a cache key.
    #[inline]
    fn record_live_values(&mut self) -> bool {
        let mut fit = true;
        for (alive, named) in self.alive.iter_mut().zip(&self.plan.strong_fields) {
            *alive = match named.coding.number(named.field.of(&self.before)) {
                Some(number) => {
                    fit &= number.number < MAX_RANKS;
                    Alive::of(number)
                }
                None => Alive::default(),
            };
        }
        fit
    }

    /// A bundle's moves in the current state; `None` if there are too many to cache.
    #[inline]
    fn moves_of<const N: usize>(
        &mut self,
        number: u16,
        bundle: &Bundle,
    ) -> Result<Option<Moves>, ExpandError> {
        let words = if N == 0 { self.before.len() } else { N };
        let key = &mut self.key;
        let seen = self.before.iter().zip(&bundle.mask);
        for (key, (before, mask)) in key[..words].iter_mut().zip(seen) {
            *key = before & mask;
        }
        key[words..].fill(0);
        for index in &bundle.outside {
            let alive = self.alive[usize::from(*index)];
            key[words + alive.word] |= alive.bit;
        }
        match self.cache.find(number, key) {
            Some(moves) => Ok(Some(moves)),
            None => self.learn(number, bundle),
        }
    }

    #[inline]
    fn apply<const N: usize>(&mut self, moves: Moves, bundle: &Bundle) {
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
                rename(&mut self.next[first..], bundle, names, &self.plan.lists);
            }
        }
    }

    #[cold]
    fn learn(&mut self, number: u16, bundle: &Bundle) -> Result<Option<Moves>, ExpandError> {
        self.unpack();
        let mut moves = std::mem::take(&mut self.moves);
        moves.clear();
        let mut count = 0;
        for group in &bundle.groups {
            let Some(more) = self.learn_group((*group).into(), bundle, &mut moves)? else {
                return Ok(None);
            };
            count += more;
        }
        if count > MAX_MOVES {
            return Ok(None);
        }
        let found = self.cache.insert(number, &self.key, count, &moves);
        self.moves = moves;
        Ok(found)
    }

    /// Appends a group's moves and returns their count; `None` if the cache has no room for their renamings.
    fn learn_group(
        &mut self,
        group: usize,
        bundle: &Bundle,
        moves: &mut Vec<u64>,
    ) -> Result<Option<usize>, ExpandError> {
        if !self.unpacked.is_possible(group) {
            return Ok(Some(0));
        }
        let count = self.unpacked.fire(group)?;
        let words = self.before.len();
        let first = moves.len();
        for number in 0..count {
            let kind = self.unpacked.kind(number);
            let ranks = self.unpacked.take(number, &mut self.packed)?;
            let names = renamings(ranks, &self.names, &self.before, &self.plan);
            let Some(names) = names.map_or(Some(0), |it| self.cache.number_of(it)) else {
                return Ok(None);
            };
            let at = moves.len();
            moves.resize(at + 2 * words, 0);
            moves.push(trailer(kind, names));
            self.record_change(group, bundle, number, &mut moves[at..at + 2 * words])?;
        }
        self.resolve_blind_writes(group, bundle, &mut moves[first..])?;
        Ok(Some(count))
    }

    /// Computes a transition's keep and flip masks, except for slots written without being read.
    fn record_change(
        &mut self,
        group: usize,
        bundle: &Bundle,
        number: usize,
        change: &mut [u64],
    ) -> Result<(), ExpandError> {
        let words = self.before.len();
        let (kept, flipped) = change.split_at_mut(words);
        let known = &self.rules.groups()[group];
        let after = self.unpacked.after(number);
        for field in self.packing.fields() {
            let (word, mask) = (usize::from(field.word), field.mask());
            let slot = usize::from(field.slot);
            let is_seen = bundle.mask[word] & mask != 0;
            let is_written = known.writes.contains(&field.slot);
            let is_violated = self.violated[word] & mask != 0;
            if !is_written && !is_violated && after[slot] != self.unpacked.state[slot] {
                return Err(ExpandError::Group(known.label.clone()));
            }
            if is_seen || is_violated {
                kept[word] |= mask;
                flipped[word] |= (self.packed[word] ^ self.before[word]) & mask;
            } else if !is_written {
                kept[word] |= mask;
            }
        }
        Ok(())
    }

    /// Decides whether write-only slots are kept or overwritten, by firing the group again with
    /// other values in them.
    fn resolve_blind_writes(
        &mut self,
        group: usize,
        bundle: &Bundle,
        moves: &mut [u64],
    ) -> Result<(), ExpandError> {
        let known = &self.rules.groups()[group];
        let is_unseen = |slot: &&u16| {
            self.packing.field(**slot).is_some_and(|field| {
                let bits =
                    bundle.mask[usize::from(field.word)] | self.violated[usize::from(field.word)];
                bits & field.mask() == 0
            })
        };
        let unseen: Vec<u16> = known.writes.iter().filter(is_unseen).copied().collect();
        if unseen.is_empty() || moves.is_empty() {
            return Ok(());
        }
        let words = self.before.len();
        let stride = 2 * words + 1;
        let number_of = |unpacked: &Unpacked, number: usize, slot: u16| {
            unpacked.after(number)[usize::from(slot)]
        };
        let once: Vec<u16> = self.unpacked.state.clone();
        let first: Vec<Vec<u16>> = (0..moves.len() / stride)
            .map(|number| {
                let after = unseen
                    .iter()
                    .map(|slot| number_of(&self.unpacked, number, *slot));
                after.collect()
            })
            .collect();
        self.unpacked.alter(&unseen);
        let count = self.unpacked.fire(group)?;
        let undeclared_access = || ExpandError::Group(known.label.clone());
        if count != first.len() {
            return Err(undeclared_access());
        }
        for (number, step) in moves.chunks_exact_mut(stride).enumerate() {
            let (kept, flipped) = step.split_at_mut(words);
            for (slot, once_after) in unseen.iter().zip(&first[number]) {
                let at = usize::from(*slot);
                let again_after = number_of(&self.unpacked, number, *slot);
                let Some(field) = self.packing.field(*slot) else {
                    continue;
                };
                let word = usize::from(field.word);
                if *once_after == again_after {
                    flipped[word] |= u64::from(again_after) << field.shift;
                } else if *once_after == once[at] && again_after == self.unpacked.state[at] {
                    kept[word] |= field.mask();
                } else {
                    return Err(undeclared_access());
                }
            }
        }
        self.is_unpacked = false;
        self.unpack();
        Ok(())
    }

    #[inline]
    fn can_tick<const N: usize>(&mut self, plan: &Plan) -> bool {
        !(0..plan.dues.len()).any(|number| self.is_due::<N>(plan, number))
    }

    /// Whether any of these [`NextState::dues`] is due in a packed state.
    pub(super) fn is_any_due(&mut self, plan: &Plan, dues: &[usize], state: &[u64]) -> bool {
        self.is_unpacked = false;
        self.before.copy_from_slice(state);
        dues.iter().any(|number| self.is_due::<0>(plan, *number))
    }

    #[inline]
    fn is_due<const N: usize>(&mut self, plan: &Plan, number: usize) -> bool {
        let words = if N == 0 { self.before.len() } else { N };
        let due = &plan.dues[number];
        let Some(dense) = due.dense else {
            return self.find_due(plan, number, due);
        };
        let place = dense.place(&self.before[..words]);
        if self.due[number][place] == 0 {
            self.due[number][place] = 1 + u8::from(self.ask_due(number));
        }
        self.due[number][place] == 2
    }

    fn find_due(&mut self, plan: &Plan, number: usize, due: &Urgency) -> bool {
        let words = self.before.len();
        for at in 0..words {
            self.key[at] = self.before[at] & due.mask[at];
        }
        self.key[words..].fill(0);
        let name = narrow(plan.bundles.len() + number);
        if let Some(moves) = self.cache.find(name, &self.key) {
            return moves.count != 0;
        }
        let is_due = self.ask_due(number);
        // The move count encodes the result.
        self.cache.insert(name, &self.key, is_due.into(), &[]);
        is_due
    }

    #[cold]
    fn ask_due(&mut self, due: usize) -> bool {
        self.unpack();
        match self.rules.dues() {
            [] => !self.unpacked.can_tick(),
            _ => self.rules.is_due(due, &self.unpacked.state),
        }
    }

    fn tick<const N: usize>(&mut self, plan: &Plan) -> Result<(), ExpandError> {
        let words = if N == 0 { self.before.len() } else { N };
        let first = self.next.len();
        for at in 0..words {
            self.next.push(self.before[at] & !plan.timed[at]);
        }
        for number in 0..plan.ticks.len() {
            match plan.ticks[number].dense {
                Some(dense) => {
                    let place = dense.place(&self.before[..words]);
                    let mut after = self.dense[number][place];
                    if after == 0 {
                        after = self.learn_dense(plan, number, place)?;
                    }
                    self.next[first + dense.word] |= u64::from(after - 1) << dense.shift;
                }
                None => self.tick_some::<N>(plan, number, first)?,
            }
        }
        self.kinds.push(self.rules.tick_kind());
        for list in &plan.timed_lists {
            sort(&mut self.next[first..], list);
        }
        if plan.tick_renames {
            self.rename_after_tick(first)?;
        }
        Ok(())
    }

    #[cold]
    fn learn_dense(
        &mut self,
        plan: &Plan,
        number: usize,
        place: usize,
    ) -> Result<u32, ExpandError> {
        self.pack_tick(plan, number)?;
        let tick = &plan.ticks[number];
        let Some(dense) = tick.dense else {
            return Ok(1);
        };
        // A dense index always fits.
        let after = 1 + u32::try_from(dense.place(&self.packed)).unwrap_or(0);
        self.dense[number][place] = after;
        Ok(after)
    }

    /// Ticks parts that are too wide for a lookup table.
    fn tick_some<const N: usize>(
        &mut self,
        plan: &Plan,
        number: usize,
        first: usize,
    ) -> Result<(), ExpandError> {
        let words = self.before.len();
        let tick = &plan.ticks[number];
        for at in 0..words {
            self.key[at] = self.before[at] & tick.mask[at];
        }
        self.key[words..].fill(0);
        let name = narrow(plan.bundles.len() + plan.dues.len() + number);
        let moves = match self.cache.find(name, &self.key) {
            Some(moves) => moves,
            None => {
                self.pack_tick(plan, number)?;
                let after = self.packed.iter().zip(&tick.mask);
                let after: Vec<u64> = after.map(|(after, mask)| after & mask).collect();
                let found = self.cache.insert(name, &self.key, 1, &after);
                found.expect("a full cache is cleared, so one move always fits")
            }
        };
        let set = &self.cache.moves()[moves.range(words)];
        for (next, set) in self.next[first..].iter_mut().zip(set) {
            *next |= set;
        }
        Ok(())
    }

    fn pack_tick(&mut self, plan: &Plan, number: usize) -> Result<(), ExpandError> {
        self.unpack();
        let tick = &plan.ticks[number];
        let next = self.unpacked.tick(&tick.parts);
        self.packing.pack(next, &mut self.packed)?;
        let rest = self.packed.iter().zip(&self.before).zip(&tick.mask);
        if rest
            .into_iter()
            .any(|((after, before), mask)| (after ^ before) & !mask != 0)
        {
            let part = &self.rules.parts()[usize::from(tick.parts[0])];
            return Err(ExpandError::Group(part.label.clone()));
        }
        Ok(())
    }

    /// Normalises after the tick, in which values may have died.
    fn rename_after_tick(&mut self, first: usize) -> Result<(), ExpandError> {
        self.bits.fill((0, 0));
        let mut fit = true;
        for (named, before) in self.plan.strong_fields.iter().zip(&self.alive) {
            self.bits[before.word].1 |= before.bit;
            if let Some(number) = named.coding.number(named.field.of(&self.next[first..])) {
                fit &= number.number < MAX_RANKS;
                let after = Alive::of(number);
                self.bits[after.word].0 |= after.bit;
            }
        }
        // The source state was normalised, so nothing changes unless a value died.
        if fit && self.bits.iter().all(|(after, before)| after == before) {
            return Ok(());
        }
        let mut state = Vec::new();
        self.packing.unpack(&self.next[first..], &mut state);
        self.names.rename(&mut state, &mut Ranks::new());
        self.packing.pack(&state, &mut self.next[first..])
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

/// The renaming of each class, or `None` if every live value is unchanged.
fn renamings(
    ranks: &Ranks,
    known: &Normaliser,
    before: &[u64],
    plan: &Plan,
) -> Option<Vec<Renaming>> {
    let names: Vec<_> = ranks
        .iter()
        .enumerate()
        .map(|(class, numbers)| Renaming::among(numbers, known.lowest(class)))
        .collect();
    let numbers = plan.strong_fields.iter();
    let mut numbers = numbers.filter_map(|named| named.coding.number(named.field.of(before)));
    let stays = numbers
        .all(|Number { class, number }| names[usize::from(class)].get(number) == Some(number));
    (!stays).then_some(names)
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
    lists.iter().for_each(|list| sort(state, list));
}

fn sort(state: &mut [u64], list: &[Field]) {
    let values = list.iter().map(|field| field.of(state));
    let mut values: smallvec::SmallVec<[u16; 8]> = values.collect();
    values.sort_unstable();
    for (field, value) in list.iter().zip(values) {
        field.put(value, state);
    }
}

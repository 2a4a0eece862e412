//! Handles a miss of the transition cache: evaluates the model's rules in one unpacked state, and encodes the result for the cache.
//!
//! - A *slot* is one variable of the compiled model. A *bundle* is a list of commands, its *members*, whose transitions are cached
//!   together, under a key that consists of the slots that they read. To *fire* a member is to compute its transitions.
//! - A *move* is a cached transition. For each word of the packed state, it has a mask of the bits to *keep* and a mask of the bits
//!   to *flip* afterwards. A *trailer* with the transition's label follows.
//! - A *blind write* is a write to a slot whose exact value is not in the key.
//! - *Normalising* a state *renames* its counters and ids (the *ranked* slots), so that the values that are still in use (*alive*)
//!   are consecutive.
//! - The *tick* is the transition that advances time.

use std::sync::Arc;

use fencepost_semantics::next_state::{NextState, Slots, TransitionLabel};

use super::moves::{header, trailer};
use crate::parallel::Job;
use crate::parallel::columns::Columns;
use crate::parallel::normalise::{Normaliser, RankedSlot, Ranks};
use crate::parallel::pack::{ExpandError, Field, Packing, narrow};
use crate::parallel::plan::{Bundle, Member, Plan, Tick};
use crate::parallel::renaming::Renamings;
use crate::parallel::unpacked::Unpacked;
use crate::parallel::word::changed_slots;
use crate::plain_search::guarded;

/// A state in which a bundle has more transitions is expanded alone, so that a batch's transitions fit into memory.
const MAX_MOVES: usize = 1 << 10;

/// Computes the entries that the transition cache does not have yet. Each thread has its own learner.
#[derive(Debug)]
pub(super) struct Learner {
    system: Arc<dyn NextState>,
    packing: Arc<Packing>,
    names: Arc<Normaliser>,
    plan: Arc<Plan>,
    unpacked: Unpacked,
    /// The source state, without its violations.
    before: Vec<u64>,
    packed: Vec<u64>,
    /// The values of a member's blind writes in the source state, and then after each of its transitions.
    blind_values: Vec<u16>,
    pub(super) renamings: Renamings,
    /// The number of calls of [`Learner::moves`].
    pub(super) misses: u64,
}

impl Learner {
    pub(super) fn new(job: &Job) -> Learner {
        Learner {
            system: Arc::clone(&job.system),
            packing: Arc::clone(&job.packing),
            names: Arc::clone(&job.normaliser),
            plan: Arc::clone(&job.plan),
            unpacked: Unpacked::new(&job.system, &job.packing, &job.normaliser),
            before: Vec::new(),
            packed: vec![0; job.packing.words()],
            blind_values: Vec::new(),
            renamings: job.renamings.clone(),
            misses: 0,
        }
    }

    /// Sets the source state and runs `evaluate`. A panic becomes an error.
    pub(super) fn attempt<T>(
        &mut self,
        states: &Columns,
        index: u8,
        evaluate: impl FnOnce(&mut Learner) -> Result<T, ExpandError>,
    ) -> Result<T, ExpandError> {
        self.before.clear();
        self.before.extend(self.plan.source(states, index));
        let run = || {
            self.unpacked.open(&self.before, index);
            evaluate(self)
        };
        guarded(run, Vec::new).map_err(|panicked| ExpandError::Panic(panicked.message))?
    }

    /// Visits all transitions of the source state.
    pub(super) fn all(
        &mut self,
        visit: impl FnMut(TransitionLabel, &[u64]),
    ) -> Result<(), ExpandError> {
        self.unpacked.all(&mut self.packed, visit)
    }

    /// Visits the transitions of a bundle. Returns false if they are too many.
    pub(super) fn fire(
        &mut self,
        bundle: &Bundle,
        mut visit: impl FnMut(TransitionLabel, &[u64]),
    ) -> Result<bool, ExpandError> {
        for member in &bundle.members {
            if self.unpacked.is_possible(&member.group) {
                let count = self.unpacked.fire(member.index, member.part.as_ref())?;
                if count > MAX_MOVES {
                    return Ok(false);
                }
                for number in 0..count {
                    self.unpacked.take(number, &mut self.packed)?;
                    visit(self.unpacked.kind(number), &self.packed);
                }
            }
        }
        Ok(true)
    }

    pub(super) fn facts(&self) -> u64 {
        self.system.facts(&self.unpacked.state)
    }

    /// Whether the urgency condition with this index holds, so that the tick cannot happen yet.
    pub(super) fn is_due(&self, due: usize) -> bool {
        match self.system.urgency_reads() {
            [] => !self.unpacked.can_tick(),
            _ => self.system.is_urgent(due, &self.unpacked.state),
        }
    }

    /// Writes the bits that the tick flips in each of [`Tick::words`].
    pub(super) fn flips(&mut self, tick: &Tick, list: &mut Vec<u64>) -> Result<(), ExpandError> {
        let next = self.unpacked.tick(&tick.parts);
        self.packing.pack(next, &mut self.packed)?;
        let flips = |word: usize| self.packed[word] ^ self.before[word];
        if (0..tick.mask.len()).any(|word| flips(word) & !tick.mask[word] != 0) {
            let part = &self.system.parts()[usize::from(tick.parts[0])];
            return Err(ExpandError::Group(part.label.clone()));
        }
        list.extend(tick.words.iter().copied().map(flips));
        Ok(())
    }

    pub(super) fn normalise(&self, packed: &mut [u64]) -> Result<(), ExpandError> {
        let mut state = Vec::new();
        self.packing.unpack(packed, &mut state);
        self.names.rename(&mut state, &mut Ranks::new());
        self.packing.pack(&state, packed)
    }

    /// Writes a bundle's list of [moves](super::moves). Returns whether a move may rename counters or ids, or `None` if the moves
    /// cannot be cached. With `stops_at_renaming`, it returns at the first move that may rename, and the list stays incomplete.
    pub(super) fn moves(
        &mut self,
        bundle: &Bundle,
        stops_at_renaming: bool,
        list: &mut Vec<u64>,
    ) -> Result<Option<bool>, ExpandError> {
        let (words, mut total, mut renames) = (self.before.len(), 0, false);
        // The first word is reserved for the header.
        list.push(0);
        self.misses += 1;
        for member in &bundle.members {
            if !self.unpacked.is_possible(&member.group) {
                continue;
            }
            let (first, count) = (
                list.len(),
                self.unpacked.fire(member.index, member.part.as_ref())?,
            );
            total += count;
            if total > MAX_MOVES {
                return Ok(None);
            }
            for number in 0..count {
                let changes = self.may_rename(bundle, self.unpacked.after(number));
                if changes && stops_at_renaming {
                    return Ok(Some(true));
                }
                let kind = self.unpacked.kind(number);
                let ranks = self.unpacked.take(number, &mut self.packed)?;
                let renaming = changes.then(|| {
                    self.renamings
                        .number(ranks, &self.names, &self.plan.ranked, &self.before)
                });
                let Some(trailer) = trailer(kind, renaming.flatten()) else {
                    return Ok(None);
                };
                let at = list.len();
                list.resize(at + 2 * words, 0);
                self.record_change(member, bundle, number, &mut list[at..])?;
                list.push(trailer);
                renames |= changes;
            }
            self.resolve_blind_writes(member, bundle, &mut list[first..])?;
        }
        list[0] = header(&list[1..], &self.plan.violated);
        Ok(Some(renames))
    }

    /// Whether normalising a successor may change it. It does not if the bundle's slots keep the same values alive, and no
    /// other ranked slot has changed.
    fn may_rename(&self, bundle: &Bundle, after: &Slots) -> bool {
        let before = &self.unpacked.state[..];
        let keeps_inside = |it: &&RankedSlot| {
            it.keeps
                && self
                    .packing
                    .field(it.slot)
                    .is_some_and(|it| it.of(&bundle.mask) != 0)
        };
        let number =
            |named: &RankedSlot, state: &Slots| named.coding.number(state[usize::from(named.slot)]);
        let is_alive_in = |value, state: &Slots| {
            let mut inside = self.names.named.iter().filter(keeps_inside);
            inside.any(|named| number(named, state) == Some(value))
        };
        let keeps_values = |named: &RankedSlot| {
            number(named, before).is_none_or(|old| is_alive_in(old, after))
                && number(named, after).is_none_or(|new| is_alive_in(new, before))
        };
        let has_changed =
            |it: &&RankedSlot| before[usize::from(it.slot)] != after[usize::from(it.slot)];
        let mut changed = self.names.named.iter().filter(has_changed);
        !changed.all(|named| keeps_inside(&named) && keeps_values(named))
    }

    /// Computes a transition's keep and flip masks, except for slots written without being read.
    fn record_change(
        &mut self,
        member: &Member,
        bundle: &Bundle,
        number: usize,
        change: &mut [u64],
    ) -> Result<(), ExpandError> {
        let known = &member.group;
        let is_undeclared = |slot: usize| {
            let field = self.packing.field(narrow(slot));
            field.is_some_and(|field| field.of(&member.writes) | field.of(&self.plan.violated) == 0)
        };
        if changed_slots(&self.unpacked.state, self.unpacked.after(number)).any(is_undeclared) {
            return Err(ExpandError::Group(known.label.clone()));
        }
        for (word, masks) in change.as_chunks_mut().0.iter_mut().enumerate() {
            // A bit is kept if it is in the key or is never written. It is flipped if it is in the key and has changed. The bits
            // that record violations are always replaced.
            let (read, violated) = (bundle.mask[word], self.plan.violated[word]);
            *masks = [
                (read | !member.writes[word]) & !violated,
                (self.packed[word] ^ self.before[word]) & (read | violated),
            ];
        }
        Ok(())
    }

    /// Decides whether the slots that are written without an exact read are kept or overwritten, by firing the group again
    /// with other values in them.
    fn resolve_blind_writes(
        &mut self,
        member: &Member,
        bundle: &Bundle,
        moves: &mut [u64],
    ) -> Result<(), ExpandError> {
        let blind = &member.blind_writes;
        if moves.is_empty() || blind.is_empty() {
            return Ok(());
        }
        let (unpacked, stride) = (&mut self.unpacked, 2 * self.before.len() + 1);
        let count = moves.len() / stride;
        let value = |state: &Slots, field: &Field| state[usize::from(field.slot)];
        let afters = (0..count).map(|number| unpacked.after(number));
        self.blind_values.clear();
        for state in [&unpacked.state[..]].into_iter().chain(afters) {
            let values = blind.iter().map(|field| value(state, field));
            self.blind_values.extend(values);
        }
        unpacked.alter(blind, &bundle.coarse);
        let undeclared_access = || ExpandError::Group(member.group.label.clone());
        if unpacked.fire(member.index, member.part.as_ref())? != count {
            return Err(undeclared_access());
        }
        for (number, step) in moves.chunks_exact_mut(stride).enumerate() {
            let (masks, again) = (step.as_chunks_mut().0, unpacked.after(number));
            let first_afters = &self.blind_values[(number + 1) * blind.len()..];
            for ((field, before), after) in blind.iter().zip(&self.blind_values).zip(first_afters) {
                let [kept, flipped] = &mut masks[usize::from(field.word)];
                // The same result in both runs means that the slot is overwritten with that value. If the slot is unchanged in both
                // runs, it is kept. Anything else means that the group has read the slot without declaring it.
                if *after == value(again, field) {
                    *flipped |= u64::from(*after) << field.shift;
                } else if after == before && value(again, field) == value(&unpacked.state, field) {
                    *kept |= field.mask();
                } else {
                    return Err(undeclared_access());
                }
            }
        }
        unpacked.restore();
        Ok(())
    }
}

//! Uncached successor generation: unpacks a state, calls [`NextState`], then normalises and packs
//! the results. Groups fire in order, and the tick comes last.
//!
//! A *slot* is one variable of a state. An unpacked state has a `u16` for each slot, and a packed state has only the bits that it
//! needs. A *group* is a set of related transitions, which read and write known slots. To *fire* a group is to compute its
//! transitions, and the *tick* advances time. To *normalise* a state is to renumber its counters and ids, so that equivalent states
//! become equal.

use std::sync::Arc;

use fencepost_compiler::Part;
use fencepost_semantics::next_state::{Group, NextState, SlotSet, Slots, TransitionLabel};
use smallvec::SmallVec;

use super::coarse_timers::CoarseTimer;
use super::normalise::{Normaliser, Ranks};
use super::pack::{ExpandError, Field, Packing};
use super::word::changed_slots;
use crate::cancel;

#[derive(Debug)]
pub(super) struct Unpacked {
    system: Arc<dyn NextState>,
    packing: Arc<Packing>,
    names: Arc<Normaliser>,
    /// The source state.
    pub(super) state: Vec<u16>,
    /// The values of the source state before they were [altered](Unpacked::alter).
    unaltered: Vec<u16>,
    /// The packed form of the source state.
    packed: Vec<u64>,
    /// The last state at each index of a batch, packed and unpacked. Several bundles of groups may need the same state.
    recent: Vec<(Vec<u64>, Vec<u16>)>,
    /// The last group's successors before normalisation, concatenated.
    after: Vec<u16>,
    kinds: Vec<TransitionLabel>,
    next: Vec<u16>,
    ranks: Ranks,
}

impl Unpacked {
    pub(super) fn new(
        system: &Arc<dyn NextState>,
        packing: &Arc<Packing>,
        names: &Arc<Normaliser>,
    ) -> Unpacked {
        Unpacked {
            state: system.initial(),
            system: Arc::clone(system),
            packing: Arc::clone(packing),
            names: Arc::clone(names),
            unaltered: Vec::new(),
            packed: Vec::new(),
            recent: Vec::new(),
            after: Vec::new(),
            kinds: Vec::new(),
            next: Vec::new(),
            ranks: Ranks::new(),
        }
    }

    /// Sets the source state, which has this index in its batch.
    pub(super) fn open(&mut self, packed: &[u64], index: u8) {
        let index = usize::from(index);
        if self.recent.len() <= index {
            self.recent.resize_with(index + 1, Default::default);
        }
        let (known, state) = &mut self.recent[index];
        if known != packed {
            self.packing.unpack(packed, state);
            packed.clone_into(known);
        }
        self.packed.clone_from(known);
        self.state.clone_from(state);
    }

    /// Fires a group, or a part of it, and returns the number of transitions.
    pub(super) fn fire(&mut self, group: usize, part: Option<&Part>) -> Result<usize, ExpandError> {
        self.after.clear();
        self.kinds.clear();
        let (after, kinds) = (&mut self.after, &mut self.kinds);
        let mut visit = |kind: TransitionLabel, state: &Slots| {
            kinds.push(kind);
            after.extend_from_slice(state);
        };
        let fired = match part {
            Some(part) => part.fire(&self.state, &mut visit),
            None => self.system.fire(group, &self.state, &mut visit),
        };
        fired.map_err(ExpandError::Model)?;
        Ok(self.kinds.len())
    }

    pub(super) fn kind(&self, number: usize) -> TransitionLabel {
        self.kinds[number]
    }

    /// A successor before normalisation.
    pub(super) fn after(&self, number: usize) -> &Slots {
        let slots = self.state.len();
        &self.after[number * slots..][..slots]
    }

    /// Normalises and packs a successor. Returns its values before renaming, if it has changed any.
    pub(super) fn take(
        &mut self,
        number: usize,
        packed: &mut [u64],
    ) -> Result<&Ranks, ExpandError> {
        cancel::checkpoint_growing(number, size_of_val(packed));
        let mut next = std::mem::take(&mut self.next);
        next.clear();
        next.extend_from_slice(self.after(number));
        self.next = next;
        self.finish(packed)
    }

    pub(super) fn can_tick(&self) -> bool {
        self.system.can_tick(&self.state)
    }

    /// Ticks the given parts, without normalising.
    pub(super) fn tick(&mut self, parts: &[u16]) -> &mut Slots {
        let mut next = std::mem::take(&mut self.next);
        next.clone_from(&self.state);
        for part in parts {
            self.system.tick((*part).into(), &mut next);
        }
        self.next = next;
        &mut self.next
    }

    /// Normalises and packs `self.next`.
    pub(super) fn finish(&mut self, packed: &mut [u64]) -> Result<&Ranks, ExpandError> {
        // The source is normalised, so most successors are too.
        if changed_slots(&self.state, &self.next).any(|slot| self.names.concerns(slot)) {
            self.names.rename(&mut self.next, &mut self.ranks);
            for pool in &self.ranks[self.names.counters..] {
                self.system.note_live_ids(pool.len());
            }
        }
        packed.copy_from_slice(&self.packed);
        self.packing.repack(&self.state, &self.next, packed)?;
        self.check_derived()?;
        Ok(&self.ranks)
    }

    /// Checks that derived slots, which are not stored, can be recomputed.
    fn check_derived(&mut self) -> Result<(), ExpandError> {
        let derived = self.system.derived();
        if derived.is_empty() {
            return Ok(());
        }
        let actual: SmallVec<u16, 32> = derived
            .iter()
            .map(|slot| self.next[usize::from(*slot)])
            .collect();
        self.system.derive(&mut self.next);
        let differs = |(slot, actual): &(&u16, u16)| self.next[usize::from(**slot)] != *actual;
        match derived.iter().zip(actual).find(differs) {
            None => Ok(()),
            Some((slot, _)) => {
                let slot = &self.system.slots()[usize::from(*slot)];
                Err(ExpandError::Derived(slot.name.clone()))
            }
        }
    }

    /// Gives slots of the source state other values, to test whether a group overwrites them. Coarse timers keep their keys.
    /// [Restore](Unpacked::restore) the state before the next successor is packed.
    pub(super) fn alter(&mut self, fields: &[Field], timers: &[CoarseTimer]) {
        self.unaltered.clone_from(&self.state);
        for field in fields {
            let value = &mut self.state[usize::from(field.slot)];
            *value = u16::from(*value == 0);
        }
        for timer in timers {
            let slot = usize::from(timer.field.slot);
            let value = self.unaltered[slot];
            self.state[slot] = timer.other_value(value).unwrap_or(value);
        }
        self.system.derive(&mut self.state);
    }

    pub(super) fn restore(&mut self) {
        std::mem::swap(&mut self.state, &mut self.unaltered);
    }

    /// Visits every transition of the source state. `next` is a buffer.
    pub(super) fn all(
        &mut self,
        next: &mut [u64],
        mut visit: impl FnMut(TransitionLabel, &[u64]),
    ) -> Result<(), ExpandError> {
        for group in 0..self.system.groups().len() {
            if !self.is_possible(&self.system.groups()[group]) {
                continue;
            }
            for number in 0..self.fire(group, None)? {
                self.take(number, next)?;
                visit(self.kinds[number], next);
            }
        }
        if self.can_tick() {
            let parts: SlotSet = (0..).take(self.system.parts().len()).collect();
            self.tick(&parts);
            self.finish(next)?;
            visit(self.system.tick_kind(), next);
        }
        Ok(())
    }

    /// Whether each slot that the group's guard tests for a fixed value has that value. If not, the group cannot fire.
    pub(super) fn is_possible(&self, group: &Group) -> bool {
        let mut needs = group.needs.iter();
        needs.all(|(slot, number)| self.state[usize::from(*slot)] == *number)
    }
}

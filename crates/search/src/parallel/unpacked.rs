//! Transitions by the rules themselves, on states that are laid out whole.

use std::sync::Arc;

use fencepost_semantics::next_state::{NextState, SlotSet, Slots, TransitionLabel};

use super::normalise::{Names, Ranks};
use super::pack::{Misfit, Packing};
use crate::cancel;

/// Takes transitions as the rules have them, one state after another.
#[derive(Debug)]
pub(super) struct Whole {
    rules: Arc<dyn NextState>,
    packing: Arc<Packing>,
    names: Arc<Names>,
    /// The state from which transitions are taken.
    pub(super) state: Vec<u16>,
    /// Where those of one group led, before renaming, one behind another.
    after: Vec<u16>,
    kinds: Vec<TransitionLabel>,
    next: Vec<u16>,
    ranks: Ranks,
}

impl Whole {
    pub(super) fn new(
        rules: &Arc<dyn NextState>,
        packing: &Arc<Packing>,
        names: &Arc<Names>,
    ) -> Whole {
        Whole {
            state: rules.initial(),
            rules: Arc::clone(rules),
            packing: Arc::clone(packing),
            names: Arc::clone(names),
            after: Vec::new(),
            kinds: Vec::new(),
            next: Vec::new(),
            ranks: Ranks::new(),
        }
    }

    /// Makes a packed state the one from which transitions are taken.
    pub(super) fn open(&mut self, packed: &[u64]) {
        self.packing.unpack(packed, &mut self.state);
        self.forget_violations();
    }

    /// What the transition before has violated is none of this state's concern.
    fn forget_violations(&mut self) {
        if let Some((slot, _)) = self.rules.violated() {
            self.state[usize::from(slot)] = 0;
        }
    }

    /// Fires a group. The answer is how many transitions there are.
    pub(super) fn fire(&mut self, group: usize) -> Result<usize, Misfit> {
        self.after.clear();
        self.kinds.clear();
        let (after, kinds) = (&mut self.after, &mut self.kinds);
        let mut visit = |kind: TransitionLabel, state: &Slots| {
            kinds.push(kind);
            after.extend_from_slice(state);
        };
        self.rules
            .fire(group, &self.state, &mut visit)
            .map_err(Misfit::Model)?;
        Ok(self.kinds.len())
    }

    /// What one of the transitions is.
    pub(super) fn kind(&self, number: usize) -> TransitionLabel {
        self.kinds[number]
    }

    /// Where one of the transitions leads, before renaming.
    pub(super) fn after(&self, number: usize) -> &Slots {
        let slots = self.state.len();
        &self.after[number * slots..][..slots]
    }

    /// Where one of the transitions leads, packed, and the numbers that were renamed.
    pub(super) fn take(&mut self, number: usize, packed: &mut [u64]) -> Result<&Ranks, Misfit> {
        cancel::checkpoint_growing(number, size_of_val(packed));
        let mut next = std::mem::take(&mut self.next);
        next.clear();
        next.extend_from_slice(self.after(number));
        self.next = next;
        self.finish(packed)
    }

    /// Whether the tick can end.
    pub(super) fn can_tick(&self) -> bool {
        self.rules.can_tick(&self.state)
    }

    /// Where the tick leads if time passes for these parts, before renaming.
    pub(super) fn tick(&mut self, parts: &[u16]) -> &mut Slots {
        let mut next = std::mem::take(&mut self.next);
        next.clone_from(&self.state);
        for part in parts {
            self.rules.tick((*part).into(), &mut next);
        }
        self.next = next;
        &mut self.next
    }

    /// Renames and packs where the tick led.
    pub(super) fn finish(&mut self, packed: &mut [u64]) -> Result<&Ranks, Misfit> {
        self.names.rename(&mut self.next, &mut self.ranks);
        for pool in &self.ranks[self.names.counters..] {
            self.rules.note_live_ids(pool.len());
        }
        self.packing.pack(&self.next, packed)?;
        self.check_derived()?;
        Ok(&self.ranks)
    }

    /// That what is not stored can be worked out again.
    fn check_derived(&mut self) -> Result<(), Misfit> {
        let derived = self.rules.derived();
        if derived.is_empty() {
            return Ok(());
        }
        let told: SlotSet = derived
            .iter()
            .map(|slot| self.next[usize::from(*slot)])
            .collect();
        self.rules.derive(&mut self.next);
        let differs = |(slot, told): &(&u16, u16)| self.next[usize::from(**slot)] != *told;
        match derived.iter().zip(told).find(differs) {
            None => Ok(()),
            Some((slot, _)) => {
                let slot = &self.rules.slots()[usize::from(*slot)];
                Err(Misfit::Derived(slot.name.clone()))
            }
        }
    }

    /// Changes slots of the opened state, to see whether a group looks at them.
    pub(super) fn alter(&mut self, slots: &[u16]) {
        let known = self.rules.slots();
        for slot in slots {
            let slot = usize::from(*slot);
            let other = u16::from(self.state[slot] == 0).min(known[slot].most);
            self.state[slot] = other;
        }
        self.rules.derive(&mut self.state);
    }

    /// Every transition of a packed state, by the rules alone.
    pub(super) fn all(
        &mut self,
        packed: &[u64],
        next: &mut [u64],
        mut visit: impl FnMut(TransitionLabel, &[u64]),
    ) -> Result<(), Misfit> {
        self.open(packed);
        for group in 0..self.rules.groups().len() {
            if !self.is_possible(group) {
                continue;
            }
            for number in 0..self.fire(group)? {
                self.take(number, next)?;
                visit(self.kinds[number], next);
            }
        }
        if self.can_tick() {
            let parts: SlotSet = (0..).take(self.rules.parts().len()).collect();
            self.tick(&parts);
            self.finish(next)?;
            visit(self.rules.tick_kind(), next);
        }
        Ok(())
    }

    /// Whether the group has what it needs.
    pub(super) fn is_possible(&self, group: usize) -> bool {
        let mut needs = self.rules.groups()[group].needs.iter();
        needs.all(|(slot, number)| self.state[usize::from(*slot)] == *number)
    }
}

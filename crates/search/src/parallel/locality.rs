//! Which states are alike, and which worker keeps a state.
//!
//! States are alike in which everything is the same that groups of several owners look at.
//! From states that are alike, successors are worked out alike, and most transitions lead to a state that
//! is like the one before. So states that are alike are expanded one after another, and kept by one
//! worker (or a few, if otherwise the shares would be uneven): it has to learn less, and most successors
//! need not travel.

use fencepost_semantics::next_state::{NextState, Owner};

use super::pack::Packing;
use super::store::hash;

/// Tells which states are alike.
#[derive(Clone, Debug)]
pub(super) struct Likeness {
    alike: Vec<u64>,
    address: Vec<u64>,
    words: Vec<u64>,
}

/// From so many bits on there may be enough kinds of states to share them out evenly.
const MANY: u32 = 16;

impl Likeness {
    pub(super) fn new(rules: &dyn NextState, packing: &Packing) -> Likeness {
        let slots = rules.slots();
        // For each slot an owner whose groups look at it, and whether others do as well.
        let mut looked_at: Vec<(Option<Owner>, bool)> = vec![(None, false); slots.len()];
        for group in rules.groups() {
            let owner = group
                .needs
                .first()
                .map(|(slot, _)| slots[usize::from(*slot)].owner);
            for slot in &group.reads {
                let (first, by_several) = &mut looked_at[usize::from(*slot)];
                *by_several |= owner.is_none() || first.is_some_and(|first| Some(first) != owner);
                *first = first.or(owner);
            }
        }
        let is_shared = |slot: &u16| looked_at[usize::from(*slot)].1;
        let shared: Vec<u16> = (0..).take(slots.len()).filter(is_shared).collect();
        let needed = rules
            .groups()
            .iter()
            .filter_map(|group| group.needs.first());
        let needed: Vec<u16> = needed.map(|(slot, _)| *slot).collect();
        let alike = packing.mask(&shared);
        let count = |mask: &[u64]| mask.iter().map(|bits| bits.count_ones()).sum::<u32>();
        let mut address = packing.mask(shared.iter().filter(|slot| is_steady(rules, **slot)));
        if count(&address) < MANY {
            address.clone_from(&alike);
        }
        if count(&address) < MANY {
            address = packing.mask(shared.iter().chain(&needed));
        }
        if count(&address) < MANY {
            address = packing.mask(packing.fields().iter().map(|field| &field.slot));
        }
        Likeness {
            words: alike.clone(),
            alike,
            address,
        }
    }

    /// A number that is the same for states that are alike.
    #[inline]
    pub(super) fn of(&mut self, state: &[u64]) -> u64 {
        masked(&mut self.words, state, &self.alike)
    }

    /// The worker that keeps a state. The same in every process.
    #[inline]
    pub(super) fn keeper(&mut self, state: &[u64], workers: usize) -> usize {
        if workers == 1 {
            return 0;
        }
        let hash = masked(&mut self.words, state, &self.address) >> 32;
        usize::try_from((hash * workers as u64) >> 32).unwrap_or(0)
    }
}

/// Whether at most half of the groups of its owner change a slot. What changes at every step, such as
/// whether a client has acted in this tick, would send every state to another worker.
fn is_steady(rules: &dyn NextState, slot: u16) -> bool {
    let slots = rules.slots();
    let owner = slots[usize::from(slot)].owner;
    let own = rules.groups().iter().filter(|group| {
        let first = group.needs.first();
        first.is_some_and(|(slot, _)| slots[usize::from(*slot)].owner == owner)
    });
    let (all, changing) = own.fold((0, 0), |(all, changing), group| {
        (
            all + 1,
            changing + usize::from(group.writes.contains(&slot)),
        )
    });
    2 * changing <= all
}

#[inline]
fn masked(words: &mut [u64], state: &[u64], mask: &[u64]) -> u64 {
    for ((word, state), mask) in words.iter_mut().zip(state).zip(mask) {
        *word = state & mask;
    }
    hash(words)
}

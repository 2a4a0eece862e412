//! Locality-preserving partitioning of states among the processes of a cluster.
//!
//! A state's owner is a hash of the slots that groups of several clients or servers read, and that rarely change. Most
//! transitions then stay in one process, whose transition cache and tree need only a part of the values.
//! Long timers are better still, since a tick seldom changes their high bits.
//!
//! A *slot* is one variable of the compiled model, and a *group* is a guarded rule that reads and writes slots. The word *owner* has
//! two uses here. The owner of a state is the process that stores it. The `Owner` of a slot is the client or server that the slot
//! belongs to, and the first slot that a group's guard tests (in `needs`) gives the owner of the group. A *tick* is the transition that
//! advances time.

use fencepost_semantics::next_state::{NextState, Owner};

use super::pack::Packing;
use super::word::hash;

#[derive(Debug)]
pub(super) struct Locality {
    /// The bits of a packed state that are hashed to choose its process.
    partition_mask: Vec<u64>,
}

/// Bits needed to spread states evenly.
const MIN_PARTITION_BITS: u32 = 16;

/// A timer with this many bits is long.
const MIN_TIMER_BITS: u32 = 5;

impl Locality {
    pub(super) fn new(system: &dyn NextState, packing: &Packing) -> Locality {
        let slots = system.slots();
        // Per slot: one owner that reads it, and whether others do.
        let mut readers: Vec<(Option<Owner>, bool)> = vec![(None, false); slots.len()];
        for group in system.groups() {
            let owner = group
                .needs
                .first()
                .map(|(slot, _)| slots[usize::from(*slot)].owner);
            for slot in &group.reads {
                let (first, by_several) = &mut readers[usize::from(*slot)];
                *by_several |= owner.is_none() || first.is_some_and(|first| Some(first) != owner);
                *first = first.or(owner);
            }
        }
        let is_shared = |slot: &u16| readers[usize::from(*slot)].1;
        let shared: Vec<u16> = (0..).take(slots.len()).filter(is_shared).collect();
        let needed = system
            .groups()
            .iter()
            .filter_map(|group| group.needs.first());
        let needed: Vec<u16> = needed.map(|(slot, _)| *slot).collect();
        let count = |mask: &[u64]| mask.iter().map(|bits| bits.count_ones()).sum::<u32>();
        // Try the candidates from the best locality to the worst, until a candidate has enough bits.
        let mut partition_mask = long_timers(system, packing);
        if count(&partition_mask) < MIN_PARTITION_BITS {
            partition_mask = packing.mask(shared.iter().filter(|slot| is_steady(system, **slot)));
        }
        if count(&partition_mask) < MIN_PARTITION_BITS {
            partition_mask = packing.mask(&shared);
        }
        if count(&partition_mask) < MIN_PARTITION_BITS {
            partition_mask = packing.mask(shared.iter().chain(&needed));
        }
        if count(&partition_mask) < MIN_PARTITION_BITS {
            partition_mask = packing.mask(packing.fields().iter().map(|field| &field.slot));
        }
        Locality { partition_mask }
    }

    /// Gives the same result in every process.
    #[inline]
    pub(super) fn owner_of(&self, state: &[u64], processes: usize) -> usize {
        if processes == 1 {
            return 0;
        }
        let hash = masked(state, &self.partition_mask) >> 32;
        usize::try_from((hash * processes as u64) >> 32).unwrap_or(0)
    }
}

/// The high bits of the wide slots that a tick uses.
fn long_timers(system: &dyn NextState, packing: &Packing) -> Vec<u64> {
    let mut mask = vec![0; packing.words()];
    let slots = system.parts().iter().flat_map(|part| &part.slots);
    for field in slots.filter_map(|slot| packing.field(*slot)) {
        let bits = field.mask().count_ones();
        if bits >= MIN_TIMER_BITS {
            let low = bits.saturating_sub(MIN_TIMER_BITS + 1);
            mask[usize::from(field.word)] |= field.mask() & (field.mask() << low);
        }
    }
    mask
}

/// Whether at most half of the groups of a slot's owner write the slot. Partitioning on a slot that changes at every step would send
/// every successor to another process.
fn is_steady(system: &dyn NextState, slot: u16) -> bool {
    let slots = system.slots();
    let owner = slots[usize::from(slot)].owner;
    let own = system.groups().iter().filter(|group| {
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
fn masked(state: &[u64], mask: &[u64]) -> u64 {
    hash(state.iter().zip(mask).map(|(word, mask)| word & mask))
}

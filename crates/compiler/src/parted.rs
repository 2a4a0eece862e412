//! How the network has fallen apart, as slots.

use std::collections::BTreeMap;

use fencepost_language::program::Machine;

/// Where it stands how the network has fallen apart.
#[derive(Clone, Debug)]
pub(super) struct PartitionSlots {
    /// 0: it is whole; 1: it has fallen apart without bound; from 2 on: for at most so many ticks and 1.
    pub(super) lasts: u16,
    /// For how many ticks at most; 0 without bound.
    pub(super) length: u16,
    /// What is left of the budget, if there is one.
    pub(super) budget: Option<u16>,
    /// Who is on the side that is cut off: 1.
    pub(super) cut_off: BTreeMap<Machine, u16>,
}

impl PartitionSlots {
    /// A tick passes.
    pub(super) fn tick(&self, state: &mut [u16]) {
        let lasts = &mut state[usize::from(self.lasts)];
        match *lasts {
            0 | 1 => {}
            2 => self.heal(state),
            _ => *lasts -= 1,
        }
    }

    /// The network is whole again.
    pub(super) fn heal(&self, state: &mut [u16]) {
        let slots = self.cut_off.values().chain([&self.lasts]);
        slots.for_each(|slot| state[usize::from(*slot)] = 0);
    }
}

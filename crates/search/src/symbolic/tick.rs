//! Image of a state set under one tick. Each tick part must lie within one block, so blocks are
//! mapped independently.

use std::collections::HashMap;

use fencepost_semantics::next_state::NextState;
use foldhash::fast::FixedState;

use super::blocks::Blocks;
use super::mdd::{Diagrams, NONE, Set};

#[derive(Debug)]
pub(super) struct TickImage {
    /// The tick parts of each block.
    parts: Vec<Vec<usize>>,
    values: HashMap<(usize, u32), u32, FixedState>,
    sets: HashMap<(Set, usize), Set, FixedState>,
}

impl TickImage {
    /// `None` if a tick part spans blocks.
    pub(super) fn new(system: &dyn NextState, blocks: &Blocks) -> Option<TickImage> {
        let mut parts = vec![Vec::new(); blocks.all.len()];
        for (number, part) in system.parts().iter().enumerate() {
            let mut of = part
                .slots
                .iter()
                .map(|slot| blocks.places[usize::from(*slot)].0);
            let Some(block) = of.next() else { continue };
            if of.any(|other| other != block) {
                return None;
            }
            parts[block].push(number);
        }
        Some(TickImage {
            parts,
            values: HashMap::default(),
            sets: HashMap::default(),
        })
    }

    /// Ticks the blocks `at..`. `from` may be any state.
    pub(super) fn tick(
        &mut self,
        (set, at): (Set, usize),
        from: &[u16],
        system: &dyn NextState,
        (diagrams, blocks): (&mut Diagrams, &mut Blocks),
    ) -> Set {
        if set == NONE || at == blocks.all.len() {
            return set;
        }
        if let Some(known) = self.sets.get(&(set, at)) {
            return *known;
        }
        let mut after = Vec::new();
        for (value, rest) in diagrams.edges(set).to_vec() {
            let rest = self.tick((rest, at + 1), from, system, (diagrams, blocks));
            after.push((self.value_after((at, value), from, system, blocks), rest));
        }
        let after = diagrams.gather(after);
        self.sets.insert((set, at), after);
        after
    }

    fn value_after(
        &mut self,
        (block, value): (usize, u32),
        from: &[u16],
        system: &dyn NextState,
        blocks: &mut Blocks,
    ) -> u32 {
        if let Some(known) = self.values.get(&(block, value)) {
            return *known;
        }
        let mut state = from.to_vec();
        blocks.write(block, value, &mut state);
        for part in &self.parts[block] {
            system.tick(*part, &mut state);
        }
        let slots = blocks.all[block].slots.iter();
        let after = slots.map(|slot| state[usize::from(*slot)]).collect();
        let after = blocks.sorts[blocks.all[block].sort].number_of(after);
        self.values.insert((block, value), after);
        after
    }
}

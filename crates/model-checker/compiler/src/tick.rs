//! Splits the tick into independent parts, which the search caches separately.
//!
//! The parts are the connected components (by union-find) of the updates that share a slot. No slot is in
//! two parts, and the updates of a part keep their order.

use std::collections::BTreeMap;

use fencepost_semantics::next_state::TickPart;
use petgraph::unionfind::UnionFind;

use crate::ir::{Analysis, System, unite};

/// The parts, and for each its indices into [`System::tick`].
pub(crate) fn partition(system: &System) -> (Vec<TickPart>, Vec<Vec<usize>>) {
    let mut analysis = Analysis::new(system, &[]);
    let mut components = UnionFind::<usize>::new(system.slots.len());
    let mut updates = Vec::new();
    for (index, update) in system.tick.iter().enumerate() {
        let footprint = analysis.footprint(None, Some(update));
        let Some(&first) = footprint.writes.first() else {
            continue;
        };
        let slots = [footprint.reads, footprint.writes].concat();
        for slot in &slots {
            components.union(first.into(), (*slot).into());
        }
        updates.push((index, slots));
    }
    let mut parts = BTreeMap::new();
    for (index, slots) in updates {
        let first = usize::from(slots[0]);
        let empty = || {
            (
                TickPart {
                    label: system.slots[first].name.clone(),
                    slots: Vec::new(),
                },
                Vec::new(),
            )
        };
        let (part, indices) = parts.entry(components.find(first)).or_insert_with(empty);
        unite(&mut part.slots, &slots);
        indices.push(index);
    }
    parts.into_values().unzip()
}

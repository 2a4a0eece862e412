//! Static plan for successor generation: which transition groups to try, and their cache keys.
//!
//! Consecutive groups with equal guards and similar read sets form a *bundle*, served by one cache lookup. Group order
//! is preserved, because it determines counterexamples.

use std::ops::Range;
use std::sync::Arc;

use fencepost_language::collections::IntoTree;
use fencepost_semantics::next_state::{Group, NextState, SlotSet};

use super::columns::Columns;
use super::conjuncts::{Comparisons, Conjuncts};
use super::key::Key;
use super::key_table::KeyTable;
use super::normalise::Normaliser;
use super::pack::{Field, Packing};
use super::renaming::{RankedField, RankedFields};

#[derive(Clone, Debug)]
pub(super) struct Plan {
    pub(super) bundles: Vec<Bundle>,
    pub(super) comparisons: Comparisons,
    /// The bits that each group may write.
    pub(super) writes: Vec<Vec<u64>>,
    /// Urgency conditions, which block the tick.
    pub(super) urgency_guards: Vec<Lookup>,
    pub(super) ticks: Vec<Tick>,
    pub(super) facts: Lookup,
    /// The bits of the `violated` slot. A transition does not inherit them, so no key has them.
    pub(super) violated: Vec<u64>,
    pub(super) ranked: RankedFields,
    /// Sorted lists that the tick changes.
    pub(super) timed_lists: Vec<Vec<Field>>,
    /// Counters and ids that the tick changes.
    pub(super) timed_ranks: Vec<Field>,
}

/// A table of the transition cache, and its key.
#[derive(Clone, Debug)]
pub(super) struct Lookup {
    pub(super) table: usize,
    pub(super) key: Key,
}

#[derive(Clone, Debug)]
pub(super) struct Bundle {
    pub(super) groups: Range<usize>,
    /// The bits read.
    pub(super) mask: Vec<u64>,
    pub(super) conjuncts: Conjuncts,
    pub(super) lookup: Lookup,
    /// Counters and ids outside the mask.
    pub(super) outside: Vec<RankedField>,
    /// For transitions that change a counter or id. Its keys also have the values that `outside` keeps alive.
    pub(super) renaming_table: usize,
}

/// Tick parts that are cached together.
#[derive(Clone, Debug)]
pub(super) struct Tick {
    pub(super) parts: SlotSet,
    pub(super) mask: Vec<u64>,
    /// The words in which the mask is not 0.
    pub(super) words: Vec<usize>,
    pub(super) lookup: Lookup,
}

/// How many bits a bundle's mask may exceed its widest group's.
const BUNDLE_SLACK_BITS: u32 = 6;

/// Maximum width of merged tick parts.
const MAX_TICK_BITS: u32 = 12;

struct Builder<'a> {
    system: &'a dyn NextState,
    packing: &'a Packing,
    names: &'a Normaliser,
    violated: Vec<u64>,
    tables: Vec<Arc<KeyTable>>,
}

impl Plan {
    /// Also returns the empty tables of its transition cache.
    pub(super) fn new(
        system: &dyn NextState,
        packing: &Packing,
        names: &Normaliser,
    ) -> (Plan, Vec<Arc<KeyTable>>) {
        let mut builder = Builder {
            system,
            packing,
            names,
            violated: packing.mask(system.violated().map(|it| it.0).as_slice()),
            tables: Vec::new(),
        };
        let ranked = RankedFields::new(system, packing, names);
        let is_timed = |slot| system.parts().iter().any(|part| part.slots.contains(&slot));
        let urgency_guards = match system.dues() {
            [] => std::slice::from_ref(system.tick_reads()),
            urgency_guards => urgency_guards,
        };
        let fact_reads = match system.checks().acceptance[..] {
            [] => Vec::new(),
            _ => system.fact_reads(),
        };
        let fields = ranked.fields.iter().map(|it| it.field);
        let comparisons = Comparisons::new(system, packing);
        let plan = Plan {
            bundles: builder.bundles(&ranked, &comparisons),
            writes: system
                .groups()
                .iter()
                .map(|it| packing.mask(&it.writes))
                .collect(),
            urgency_guards: urgency_guards
                .iter()
                .map(|it| builder.lookup(&builder.reads(it)))
                .collect(),
            ticks: builder.ticks(),
            facts: builder.lookup(&builder.reads(&fact_reads)),
            comparisons,
            violated: builder.violated,
            timed_lists: packing.lists(is_timed),
            timed_ranks: fields.filter(|it| is_timed(it.slot)).collect(),
            ranked,
        };
        (plan, builder.tables)
    }

    /// A state of a batch as the source of a transition: without its violations.
    #[inline]
    pub(super) fn source(&self, states: &Columns, index: u8) -> impl Iterator<Item = u64> {
        let words = states.state(index).zip(&self.violated);
        words.map(|(word, violated)| word & !violated)
    }
}

impl Builder<'_> {
    fn table(&mut self, table: KeyTable) -> usize {
        self.tables.push(Arc::new(table));
        self.tables.len() - 1
    }

    fn lookup(&mut self, mask: &[u64]) -> Lookup {
        let key = Key::new(&self.without_violated(mask));
        let table = self.table(KeyTable::new(&key));
        Lookup { table, key }
    }

    fn without_violated(&self, mask: &[u64]) -> Vec<u64> {
        let words = mask.iter().zip(&self.violated);
        words.map(|(bits, violated)| bits & !violated).collect()
    }

    /// The mask of a read set. A derived slot may depend on the whole state.
    fn reads(&self, reads: &SlotSet) -> Vec<u64> {
        let packing = self.packing;
        match reads
            .iter()
            .any(|slot| self.system.derived().contains(slot))
        {
            true => packing.mask(packing.fields().iter().map(|field| &field.slot)),
            false => packing.mask(reads),
        }
    }

    fn ticks(&mut self) -> Vec<Tick> {
        let mut merged: Vec<(SlotSet, Vec<u64>)> = Vec::new();
        for (number, part) in (0..).zip(self.system.parts()) {
            let mask = self.packing.mask(&part.slots);
            match merged.last_mut() {
                Some((parts, last)) if count(last) + count(&mask) <= MAX_TICK_BITS => {
                    parts.push(number);
                    *last = union(last, &mask);
                }
                _ => merged.push((vec![number], mask)),
            }
        }
        merged.retain(|(_, mask)| count(mask) > 0);
        let tick = |(parts, mask): (SlotSet, Vec<u64>)| Tick {
            parts,
            words: (0..mask.len()).filter(|word| mask[*word] != 0).collect(),
            lookup: self.lookup(&mask),
            mask,
        };
        merged.into_iter().map(tick).collect()
    }

    fn bundles(&mut self, ranked: &RankedFields, comparisons: &Comparisons) -> Vec<Bundle> {
        let all = self.system.groups();
        let conjuncts = |group: &Group| group.needs.iter().copied().into_set();
        // The groups, their mask, and the bits of the widest.
        let mut merged: Vec<(Range<usize>, Vec<u64>, u32)> = Vec::new();
        for (number, group) in all.iter().enumerate() {
            let mask = self.key_mask(group);
            let bits = count(&mask);
            match merged.last_mut() {
                Some((groups, together, max))
                    if conjuncts(&all[groups.start]) == conjuncts(group)
                        && count(&union(together, &mask)) <= bits.max(*max) + BUNDLE_SLACK_BITS =>
                {
                    groups.end += 1;
                    (*together, *max) = (union(together, &mask), bits.max(*max));
                }
                _ => merged.push((number..number + 1, mask, bits)),
            }
        }
        let bundle = |(groups, mask, _): (Range<usize>, Vec<u64>, u32)| {
            let is_outside = |it: &&RankedField| it.field.of(&mask) == 0;
            Bundle {
                conjuncts: comparisons.conjuncts(self.system, self.packing, groups.clone()),
                lookup: self.lookup(&mask),
                outside: ranked.fields.iter().filter(is_outside).copied().collect(),
                renaming_table: self.table(KeyTable::hashed(0, 0)),
                groups,
                mask,
            }
        };
        merged.into_iter().map(bundle).collect()
    }

    /// The bits that determine a group's effect: its reads, and the normalised slots it writes.
    fn key_mask(&self, group: &Group) -> Vec<u64> {
        let needed = group.needs.iter().map(|(slot, _)| slot);
        let renamed = self.names.named.iter().map(|named| &named.slot);
        let written = renamed.filter(|slot| group.writes.contains(slot));
        let own = self.packing.mask(needed.chain(written));
        let mut mask = union(&self.reads(&group.reads), &own);
        for list in &self.names.lists {
            let slots: Vec<u16> = list.clone().collect();
            let bits = self.packing.mask(&slots);
            if bits.iter().zip(&mask).any(|(bits, mask)| bits & mask != 0) {
                mask = union(&mask, &bits); // Sorting can move any element.
            }
        }
        self.without_violated(&mask)
    }
}

fn union(one: &[u64], other: &[u64]) -> Vec<u64> {
    one.iter()
        .zip(other)
        .map(|(one, other)| one | other)
        .collect()
}

fn count(mask: &[u64]) -> u32 {
    mask.iter().map(|bits| bits.count_ones()).sum()
}

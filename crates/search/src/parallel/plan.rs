//! Plan for successor generation: which transition groups to try, and their cache keys.
//!
//! Consecutive groups with equal guards and similar read sets form a *bundle*, served by one cache lookup. Group order
//! is preserved, because it determines counterexamples. A bundle with many cache misses is split during the search.

use std::ops::Range;
use std::sync::{Arc, OnceLock};

use fencepost_compiler::{Compiled, Part};
use fencepost_document::collections::IntoTree;
use fencepost_semantics::next_state::{Group, NextState, SlotSet};

use super::columns::Columns;
use super::conjuncts::{Comparisons, Conjuncts};
use super::key::Key;
use super::key_table::KeyTable;
use super::normalise::{Normaliser, RankedSlot};
use super::pack::{Field, Packing};
use super::renaming::{RankedField, RankedFields};
use super::transition_cache::TransitionCache;

#[derive(Debug)]
pub(super) struct Plan {
    builder: Builder,
    pub(super) bundles: Vec<(Conjuncts, Bundle)>,
    pub(super) comparisons: Comparisons,
    /// Urgency conditions, which block the tick.
    pub(super) urgency_guards: Vec<Urgency>,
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
    pub(super) members: Vec<Member>,
    /// The bits read.
    pub(super) mask: Vec<u64>,
    pub(super) lookup: Lookup,
    /// Counters and ids outside the mask.
    pub(super) outside: Vec<RankedField>,
    /// Whether it writes a counter or id, and one outside the mask keeps a value alive.
    pub(super) may_rename: bool,
    /// For transitions that change a counter or id. Its keys also have the values that `outside` keeps alive.
    pub(super) renaming_table: usize,
    /// The values that it needs beyond those of the bundle that it was split from.
    pub(super) needs: Vec<(Field, u16)>,
    /// The bundles that replace it, or `None` if it cannot be split. It is set by [`Plan::split`].
    pub(super) parts: OnceLock<Option<Vec<Bundle>>>,
}

/// A group of the model, or a part of one.
#[derive(Clone, Debug)]
pub(super) struct Member {
    pub(super) index: usize,
    pub(super) part: Option<Part>,
    pub(super) group: Group,
    /// The bits that it may write.
    pub(super) writes: Vec<u64>,
}

/// Urgency conditions that are cached together.
#[derive(Clone, Debug)]
pub(super) struct Urgency {
    pub(super) conditions: Vec<usize>,
    /// Whether they [can recur](NextState::recurring_dues) without a tick.
    pub(super) recurs: bool,
    pub(super) lookup: Lookup,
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

/// Maximum width of merged urgency conditions.
const MAX_URGENCY_BITS: u32 = 18;

#[derive(Debug)]
struct Builder {
    system: Arc<dyn NextState>,
    compiled: Option<Arc<Compiled>>,
    packing: Arc<Packing>,
    names: Arc<Normaliser>,
    cache: Arc<TransitionCache>,
    violated: Vec<u64>,
}

impl Plan {
    /// Adds its tables to the cache.
    pub(super) fn new(
        system: &Arc<dyn NextState>,
        compiled: Option<Arc<Compiled>>,
        packing: &Arc<Packing>,
        names: &Arc<Normaliser>,
        cache: &Arc<TransitionCache>,
    ) -> Plan {
        let builder = Builder {
            system: Arc::clone(system),
            compiled,
            packing: Arc::clone(packing),
            names: Arc::clone(names),
            cache: Arc::clone(cache),
            violated: packing.mask(system.violated().map(|it| it.0).as_slice()),
        };
        let system = &**system;
        let ranked = RankedFields::new(system, packing, names);
        let is_timed = |slot| system.parts().iter().any(|part| part.slots.contains(&slot));
        let fact_reads = match system.checks().acceptance[..] {
            [] => Vec::new(),
            _ => system.fact_reads(),
        };
        let fields = ranked.fields.iter().map(|it| it.field);
        let comparisons = Comparisons::new(system, packing);
        Plan {
            bundles: builder.bundles(&ranked, &comparisons),
            urgency_guards: builder.urgency_guards(),
            ticks: builder.ticks(),
            facts: builder.lookup(&builder.reads(&fact_reads)),
            comparisons,
            violated: builder.violated.clone(),
            timed_lists: packing.lists(is_timed),
            timed_ranks: fields.filter(|it| is_timed(it.slot)).collect(),
            ranked,
            builder,
        }
    }

    /// Replaces a bundle by its members, or its only member by the compiler's parts. Returns whether that is possible.
    pub(super) fn split(&self, bundle: &Bundle) -> bool {
        let builder = &self.builder;
        let parts = bundle.parts.get_or_init(|| {
            let members = match &bundle.members[..] {
                [only] => {
                    let compiled = builder.compiled.as_ref()?;
                    let whole = || Part::whole(compiled, only.index);
                    let parts = only.part.clone().unwrap_or_else(whole).split()?;
                    parts
                        .into_iter()
                        .map(|it| builder.member(only.index, Some(it)))
                        .collect()
                }
                all => all.to_vec(),
            };
            let alone = |member: Member| {
                let needs = member.group.needs.iter();
                let further = needs.filter(|it| !bundle.members[0].group.needs.contains(it));
                Bundle {
                    needs: further
                        .filter_map(|it| Some((builder.packing.field(it.0)?, it.1)))
                        .collect(),
                    ..builder.bundle(builder.key_mask(&member.group), vec![member], &self.ranked)
                }
            };
            Some(members.into_iter().map(alone).collect())
        });
        parts.is_some()
    }

    /// A state of a batch as the source of a transition: without its violations.
    #[inline]
    pub(super) fn source(&self, states: &Columns, index: u8) -> impl Iterator<Item = u64> {
        let words = states.state(index).zip(&self.violated);
        words.map(|(word, violated)| word & !violated)
    }
}

impl Builder {
    fn lookup(&self, mask: &[u64]) -> Lookup {
        let key = Key::new(&self.without_violated(mask));
        let table = self.cache.add(KeyTable::new(&key));
        Lookup { table, key }
    }

    fn without_violated(&self, mask: &[u64]) -> Vec<u64> {
        let words = mask.iter().zip(&self.violated);
        words.map(|(bits, violated)| bits & !violated).collect()
    }

    /// The mask of a read set. A derived slot may depend on the whole state.
    fn reads(&self, reads: &SlotSet) -> Vec<u64> {
        let packing = &self.packing;
        match reads
            .iter()
            .any(|slot| self.system.derived().contains(slot))
        {
            true => packing.mask(packing.fields().iter().map(|field| &field.slot)),
            false => packing.mask(reads),
        }
    }

    fn urgency_guards(&self) -> Vec<Urgency> {
        let all = match self.system.dues() {
            [] => std::slice::from_ref(self.system.tick_reads()),
            all => all,
        };
        let recurring = self.system.recurring_dues();
        let mut merged: Vec<(Vec<usize>, bool, Vec<u64>)> = Vec::new();
        for (number, reads) in all.iter().enumerate() {
            let (mask, recurs) = (self.reads(reads), recurring.contains(&number));
            let fits =
                |other: &[u64]| count(&union(other, &mask)) <= MAX_URGENCY_BITS.max(count(other));
            match merged.iter_mut().find(|it| it.1 == recurs && fits(&it.2)) {
                Some((conditions, _, together)) => {
                    conditions.push(number);
                    *together = union(together, &mask);
                }
                None => merged.push((vec![number], recurs, mask)),
            }
        }
        let urgency = |(conditions, recurs, mask): (_, _, Vec<u64>)| Urgency {
            conditions,
            recurs,
            lookup: self.lookup(&mask),
        };
        merged.into_iter().map(urgency).collect()
    }

    fn ticks(&self) -> Vec<Tick> {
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

    fn bundles(
        &self,
        ranked: &RankedFields,
        comparisons: &Comparisons,
    ) -> Vec<(Conjuncts, Bundle)> {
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
            let conjuncts = comparisons.conjuncts(&*self.system, &self.packing, groups.clone());
            let members = groups.map(|it| self.member(it, None)).collect();
            (conjuncts, self.bundle(mask, members, ranked))
        };
        merged.into_iter().map(bundle).collect()
    }

    fn member(&self, index: usize, part: Option<Part>) -> Member {
        let whole = || self.system.groups()[index].clone();
        let group = part.as_ref().map_or_else(whole, Part::group);
        Member {
            index,
            part,
            writes: self.packing.mask(&group.writes),
            group,
        }
    }

    fn bundle(&self, mask: Vec<u64>, members: Vec<Member>, ranked: &RankedFields) -> Bundle {
        let is_outside = |it: &&RankedField| it.field.of(&mask) == 0;
        let is_written = |it: &RankedSlot| {
            members
                .iter()
                .any(|member| member.group.writes.contains(&it.slot))
        };
        Bundle {
            may_rename: self.names.named.iter().any(is_written)
                && ranked.fields.iter().filter(is_outside).any(|it| it.keeps),
            lookup: self.lookup(&mask),
            outside: ranked.fields.iter().filter(is_outside).copied().collect(),
            renaming_table: self.cache.add(KeyTable::hashed(0, 0)),
            needs: Vec::new(),
            parts: OnceLock::new(),
            members,
            mask,
        }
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

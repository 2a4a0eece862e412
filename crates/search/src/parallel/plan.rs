//! Static plan for successor generation: which transition groups to try, and their cache keys.
//!
//! Consecutive groups of one owner form a *run*, indexed by a selector slot such as the program
//! counter. Groups with equal guards and similar read sets form a *bundle*, served by one cache
//! lookup. Group order is preserved, because it determines counterexamples.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use fencepost_semantics::next_state::{Group, NextState, Owner, SlotSet};

use super::normalise::{Coding, MAX_RANKS, Normaliser, Number, RankedSlot};
use super::pack::{Field, Packing, narrow};

#[derive(Clone, Debug)]
pub(super) struct Plan {
    pub(super) runs: Vec<Run>,
    pub(super) bundles: Vec<Bundle>,
    /// Slots that keep counter values and ids alive.
    pub(super) strong_fields: Vec<RankedField>,
    /// For each of them, what each of its values keeps alive.
    pub(super) alive: Vec<Vec<Alive>>,
    /// The bits that the liveness facts depend on.
    pub(super) fact_mask: Vec<u64>,
    /// Urgency conditions, which block the tick.
    pub(super) dues: Vec<Urgency>,
    pub(super) ticks: Vec<Tick>,
    /// The bits that the tick changes.
    pub(super) timed: Vec<u64>,
    /// Sorted lists with weak slots, re-sorted after renaming.
    pub(super) lists: Vec<Vec<Field>>,
    /// Sorted lists that the tick changes.
    pub(super) timed_lists: Vec<Vec<Field>>,
    /// Whether counter values or ids can die in a tick.
    pub(super) tick_renames: bool,
    /// Key words for the live values outside a bundle's mask.
    pub(super) outside_words: usize,
}

#[derive(Clone, Debug)]
pub(super) struct Run {
    pub(super) selector: Option<Field>,
    /// The bundles for each selector value.
    pub(super) by_number: Vec<Vec<u16>>,
}

#[derive(Clone, Debug)]
pub(super) struct Bundle {
    pub(super) groups: Vec<u16>,
    /// The bits read.
    pub(super) mask: Vec<u64>,
    /// Guard conjuncts common to all groups.
    pub(super) needs: Vec<Conjunct>,
    /// If there is one, a word and bits of it. No group is enabled while those are zero.
    pub(super) nonzero: Option<(usize, u64)>,
    /// Indices into [`Plan::strong_fields`] of those outside the mask. Empty if the groups write no counter or id.
    pub(super) outside: Vec<u16>,
    /// Normalised slots outside the mask.
    pub(super) renamed: Vec<RankedField>,
}

/// The test `state[word] & mask == bits`.
#[derive(Clone, Copy, Debug)]
pub(super) struct Conjunct {
    pub(super) word: usize,
    pub(super) mask: u64,
    pub(super) bits: u64,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct RankedField {
    pub(super) field: Field,
    pub(super) coding: Coding,
}

/// A value's position in the bit set of live values.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Alive {
    pub(super) word: u16,
    /// Whether the value is too large for the set.
    pub(super) overflows: bool,
    /// 0 if the value is no counter or id.
    pub(super) bit: u64,
}

impl Alive {
    fn of(Number { class, number }: Number) -> Alive {
        Alive {
            word: class / 4,
            overflows: number >= MAX_RANKS,
            bit: 1 << (number % MAX_RANKS + MAX_RANKS * (class % 4)),
        }
    }
}

#[derive(Clone, Debug)]
pub(super) struct Urgency {
    /// The bits read.
    pub(super) mask: Vec<u64>,
    pub(super) dense: Option<Dense>,
}

/// A bit range of one word, narrow enough to index a lookup table.
#[derive(Clone, Copy, Debug)]
pub(super) struct Dense {
    pub(super) word: usize,
    pub(super) shift: u32,
    pub(super) span: u32,
    mask: u64,
}

impl Dense {
    fn of(mask: &[u64]) -> Option<Dense> {
        if !is_close(mask, MAX_DENSE_BITS) {
            return None;
        }
        let word = mask.iter().position(|bits| *bits != 0)?;
        let bits = mask[word];
        let shift = bits.trailing_zeros();
        Some(Dense {
            word,
            shift,
            span: u64::BITS - bits.leading_zeros() - shift,
            mask: bits,
        })
    }

    #[inline]
    pub(super) fn place(self, state: &[u64]) -> usize {
        usize::try_from((state[self.word] & self.mask) >> self.shift).unwrap_or(0)
    }

    pub(super) fn places(self) -> usize {
        1 << self.span
    }
}

/// Tick parts that are cached together.
#[derive(Clone, Debug)]
pub(super) struct Tick {
    pub(super) parts: SlotSet,
    pub(super) mask: Vec<u64>,
    pub(super) dense: Option<Dense>,
}

/// Maximum range of a selector slot.
const MAX_SELECTOR: u16 = 1 << 10;

/// How many bits a bundle's mask may exceed its widest group's.
const BUNDLE_SLACK_BITS: u32 = 6;

/// Maximum bit span of merged tick parts.
const MAX_TICK_BITS: u32 = 14;

/// Maximum index width of a lookup table. A lease of 10,000 ticks and its owner need 16 bits.
const MAX_DENSE_BITS: u32 = 17;

impl Plan {
    pub(super) fn new(rules: &dyn NextState, packing: &Packing, names: &Normaliser) -> Plan {
        let mut known = HashMap::new();
        let strong_fields = ranked_fields(packing, names, true);
        let alive = |named: &RankedField| {
            let values = 0..=rules.slots()[usize::from(named.field.slot)].most;
            let numbers = values.map(|value| named.coding.number(value));
            numbers
                .map(|it| it.map_or_else(Alive::default, Alive::of))
                .collect()
        };
        let mut plan = Plan {
            runs: Vec::new(),
            bundles: Vec::new(),
            alive: strong_fields.iter().map(alive).collect(),
            strong_fields,
            fact_mask: match rules.loops() {
                [] => Vec::new(),
                _ => reads_of(rules, packing, &rules.fact_reads()),
            },
            dues: dues(rules, packing),
            ticks: ticks(rules, packing),
            timed: packing.mask(rules.parts().iter().flat_map(|part| &part.slots)),
            lists: lists(packing, names),
            timed_lists: lists_of(packing, names, |slot| {
                rules.parts().iter().any(|part| part.slots.contains(&slot))
            }),
            tick_renames: false,
            outside_words: names.classes.div_ceil(4),
        };
        plan.tick_renames = names.named.iter().any(|named| {
            rules
                .parts()
                .iter()
                .any(|part| part.slots.contains(&named.slot))
        });
        let builder = Builder {
            rules,
            packing,
            names,
        };
        for run in builder.runs() {
            builder.add(&run, &mut plan, &mut known);
        }
        plan
    }
}

fn ranked_fields(packing: &Packing, names: &Normaliser, keeps: bool) -> Vec<RankedField> {
    let named = names.named.iter().filter(|named| named.keeps || !keeps);
    let field = |named: &RankedSlot| {
        Some(RankedField {
            field: packing.field(named.slot)?,
            coding: named.coding,
        })
    };
    named.filter_map(field).collect()
}

fn lists(packing: &Packing, names: &Normaliser) -> Vec<Vec<Field>> {
    let is_weak = |slot: &u16| {
        let mut named = names.named.iter();
        named.any(|named| named.slot == *slot && !named.keeps)
    };
    lists_of(packing, names, |slot| is_weak(&slot))
}

fn lists_of(packing: &Packing, names: &Normaliser, has: impl Fn(u16) -> bool) -> Vec<Vec<Field>> {
    let lists = names
        .lists
        .iter()
        .filter(|list| (list.start..list.end).any(&has));
    lists
        .map(|list| {
            list.clone()
                .filter_map(|slot| packing.field(slot))
                .collect()
        })
        .collect()
}

fn dues(rules: &dyn NextState, packing: &Packing) -> Vec<Urgency> {
    let single = std::slice::from_ref(rules.tick_reads());
    let dues = match rules.dues() {
        [] => single,
        dues => dues,
    };
    let due = |reads| {
        let mask = reads_of(rules, packing, reads);
        Urgency {
            dense: Dense::of(&mask),
            mask,
        }
    };
    dues.iter().map(due).collect()
}

/// The mask of a read set. A derived slot may depend on the whole state.
fn reads_of(rules: &dyn NextState, packing: &Packing, reads: &SlotSet) -> Vec<u64> {
    if reads.iter().any(|slot| rules.derived().contains(slot)) {
        return packing.mask(packing.fields().iter().map(|field| &field.slot));
    }
    packing.mask(reads)
}

fn ticks(rules: &dyn NextState, packing: &Packing) -> Vec<Tick> {
    let mut ticks: Vec<Tick> = Vec::new();
    for (number, part) in (0..).zip(rules.parts()) {
        let mask = packing.mask(&part.slots);
        let together = ticks.last().map(|last| union(&last.mask, &mask));
        match (ticks.last_mut(), together) {
            (Some(last), Some(together)) if is_close(&together, MAX_TICK_BITS) => {
                last.parts.push(number);
                last.mask = together;
            }
            _ => ticks.push(Tick {
                parts: vec![number],
                mask,
                dense: None,
            }),
        }
    }
    ticks.retain(|tick| count(&tick.mask) > 0);
    for tick in &mut ticks {
        tick.dense = Dense::of(&tick.mask);
    }
    ticks
}

/// Whether a mask spans at most `max` bits of one word.
fn is_close(mask: &[u64], max: u32) -> bool {
    let mut words = mask.iter().filter(|bits| **bits != 0);
    let span = |bits: &u64| u64::BITS - bits.leading_zeros() - bits.trailing_zeros();
    words.next().is_some_and(|bits| span(bits) <= max) && words.next().is_none()
}

struct Builder<'a> {
    rules: &'a dyn NextState,
    packing: &'a Packing,
    names: &'a Normaliser,
}

struct GroupRun {
    groups: Vec<u16>,
    selector: Option<u16>,
}

impl Builder<'_> {
    fn runs(&self) -> Vec<GroupRun> {
        let mut runs: Vec<(Option<Owner>, Vec<u16>)> = Vec::new();
        for (number, group) in (0..).zip(self.rules.groups()) {
            let owner = self.owner(group);
            match runs.last_mut() {
                Some((last, groups)) if *last == owner && owner.is_some() => groups.push(number),
                _ => runs.push((owner, vec![number])),
            }
        }
        let runs = runs.into_iter().map(|(_, groups)| GroupRun {
            selector: self.selector(&groups),
            groups,
        });
        runs.collect()
    }

    /// The owner of the group's first guard slot, or else of a slot it writes.
    fn owner(&self, group: &Group) -> Option<Owner> {
        let slots = self.rules.slots();
        let owner = |slot: &u16| match slots[usize::from(*slot)].owner {
            Owner::World => None,
            Owner::Server(service, server) => Some(Owner::Server(service, server)),
            Owner::Client(client)
            | Owner::ServerOfClient(_, _, client)
            | Owner::Clients(client, _) => Some(Owner::Client(client)),
        };
        let needed = group.needs.first().and_then(|(slot, _)| owner(slot));
        let mut written = group.writes.iter().filter_map(owner);
        needed.or_else(|| {
            let clients = written.find(|owner| matches!(owner, Owner::Client(_)));
            clients.or_else(|| group.writes.iter().find_map(owner))
        })
    }

    /// The slot whose guard values best distinguish these groups.
    fn selector(&self, groups: &[u16]) -> Option<u16> {
        let mut numbers: BTreeMap<u16, BTreeSet<u16>> = BTreeMap::new();
        for (slot, number) in groups.iter().flat_map(|group| &self.group(*group).needs) {
            let fits = self.rules.slots()[usize::from(*slot)].most < MAX_SELECTOR;
            if fits && self.packing.field(*slot).is_some() {
                numbers.entry(*slot).or_default().insert(*number);
            }
        }
        let slots = numbers.into_iter();
        let max = slots.max_by_key(|(slot, numbers)| (numbers.len(), std::cmp::Reverse(*slot)));
        max.map(|(slot, _)| slot)
    }

    fn group(&self, number: u16) -> &Group {
        &self.rules.groups()[usize::from(number)]
    }

    fn add(&self, run: &GroupRun, plan: &mut Plan, known: &mut HashMap<Vec<u16>, u16>) {
        let selector = run.selector.and_then(|slot| self.packing.field(slot));
        let max = run
            .selector
            .map_or(0, |slot| self.rules.slots()[usize::from(slot)].most);
        let by_number = (0..=max).map(|number| {
            let possible = |group: &&u16| {
                let mut needs = self.group(**group).needs.iter();
                needs.all(|(slot, needed)| Some(*slot) != run.selector || *needed == number)
            };
            let groups: Vec<u16> = run.groups.iter().filter(possible).copied().collect();
            let bundles = self.bundles(&groups, run.selector).into_iter();
            let numbers = bundles.map(|groups| {
                *known.entry(groups.clone()).or_insert_with(|| {
                    plan.bundles.push(self.bundle(groups, run.selector));
                    narrow(plan.bundles.len() - 1)
                })
            });
            numbers.collect()
        });
        let run = Run {
            selector,
            by_number: by_number.collect(),
        };
        plan.runs.push(run);
    }

    fn bundles(&self, groups: &[u16], selector: Option<u16>) -> Vec<Vec<u16>> {
        let mut bundles: Vec<(Vec<u16>, Vec<u64>, u32)> = Vec::new();
        for group in groups {
            let mask = self.key_mask(*group);
            let bits = count(&mask);
            if let Some((groups, together, max)) = bundles.last_mut() {
                let both = union(together, &mask);
                let needs = |group: u16| self.needs(group, selector);
                let is_close = count(&both) <= bits.max(*max) + BUNDLE_SLACK_BITS;
                if is_close && needs(groups[0]) == needs(*group) {
                    groups.push(*group);
                    *max = bits.max(*max);
                    *together = both;
                    continue;
                }
            }
            bundles.push((vec![*group], mask, bits));
        }
        bundles.into_iter().map(|(groups, ..)| groups).collect()
    }

    /// A group's guard conjuncts, except on the selector.
    fn needs(&self, group: u16, selector: Option<u16>) -> BTreeSet<(u16, u16)> {
        let needs = self.group(group).needs.iter().copied();
        needs.filter(|(slot, _)| Some(*slot) != selector).collect()
    }

    /// The bits that determine a group's effect: its reads, and the normalised slots it writes.
    fn key_mask(&self, number: u16) -> Vec<u64> {
        let group = self.group(number);
        let needed = group.needs.iter().map(|(slot, _)| slot);
        let renamed: BTreeSet<u16> = self.names.named.iter().map(|named| named.slot).collect();
        let written = group.writes.iter().filter(|slot| renamed.contains(slot));
        let mut mask = union(
            &reads_of(self.rules, self.packing, &group.reads),
            &self.packing.mask(needed.chain(written)),
        );
        for list in &self.names.lists {
            let slots: Vec<u16> = list.clone().collect();
            let bits = self.packing.mask(&slots);
            if bits.iter().zip(&mask).any(|(bits, mask)| bits & mask != 0) {
                mask = union(&mask, &bits); // Sorting can move any element.
            }
        }
        if let Some((slot, _)) = self.rules.violated() {
            let violated = self.packing.mask(&[slot]);
            for (word, bits) in mask.iter_mut().zip(violated) {
                *word &= !bits; // It is always zero when a transition begins.
            }
        }
        mask
    }

    fn bundle(&self, groups: Vec<u16>, selector: Option<u16>) -> Bundle {
        let masks = groups.iter().map(|group| self.key_mask(*group));
        let mask = masks
            .reduce(|one, other| union(&one, &other))
            .unwrap_or_default();
        let is_outside =
            |named: &RankedField| mask[usize::from(named.field.word)] & named.field.mask() == 0;
        let strong_fields = ranked_fields(self.packing, self.names, true);
        // Otherwise the successor of a normalised state is normalised.
        let mut written = groups.iter().flat_map(|group| &self.group(*group).writes);
        let renames = written.any(|slot| self.names.named.iter().any(|it| it.slot == *slot));
        let outside = (0..)
            .zip(&strong_fields)
            .filter(|(_, named)| renames && is_outside(named));
        let outside = outside.map(|(number, _)| number).collect();
        let mut renamed = ranked_fields(self.packing, self.names, false);
        renamed.retain(is_outside);
        let needs = groups.first().map(|group| self.needs(*group, selector));
        Bundle {
            nonzero: self.nonzero(&groups),
            outside,
            renamed,
            mask,
            needs: self.bits_of(needs.into_iter().flatten()),
            groups,
        }
    }

    fn nonzero(&self, groups: &[u16]) -> Option<(usize, u64)> {
        let fields = groups.iter().map(|group| {
            self.packing
                .field(self.rules.needs_nonzero((*group).into())?)
        });
        let fields: Vec<_> = fields.collect::<Option<_>>()?;
        let word = fields.first()?.word;
        let mask = fields.iter().fold(0, |mask, field| mask | field.mask());
        fields
            .iter()
            .all(|it| it.word == word)
            .then_some((word.into(), mask))
    }

    fn bits_of(&self, needs: impl Iterator<Item = (u16, u16)>) -> Vec<Conjunct> {
        let mut bits: BTreeMap<usize, (u64, u64)> = BTreeMap::new();
        for (slot, number) in needs {
            if let Some(field) = self.packing.field(slot) {
                let (mask, wanted) = bits.entry(field.word.into()).or_default();
                *mask |= field.mask();
                *wanted |= u64::from(number) << field.shift;
            }
        }
        let needs = bits
            .into_iter()
            .map(|(word, (mask, bits))| Conjunct { word, mask, bits });
        needs.collect()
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

//! Which groups have to be looked at in a state, and what of the state decides what they do.
//!
//! The groups of one client are tried together where they look at nearly the same: what stands in one
//! slot of the client (where in its program it is) says which of them are possible at all, and one look
//! at what was learned brings the transitions of all of these.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use fencepost_semantics::next_state::{Group, NextState, Owner, SlotSet};

use super::normalise::{Coding, Named, Names};
use super::pack::{Field, Packing, narrow};

/// How the transitions of a state are looked for.
#[derive(Clone, Debug)]
pub(super) struct Plan {
    pub(super) runs: Vec<Run>,
    pub(super) bundles: Vec<Bundle>,
    /// The slots whose numbers are renamed and that keep them alive, and which others there are.
    pub(super) keepers: Vec<NamedField>,
    /// What can keep the tick from ending.
    pub(super) dues: Vec<Due>,
    pub(super) ticks: Vec<Tick>,
    /// The bits that time changes.
    pub(super) timed: Vec<u64>,
    /// Sorted lists in which a number can become nothing: they are sorted anew.
    pub(super) lists: Vec<Vec<Field>>,
    /// Sorted lists that time changes.
    pub(super) timed_lists: Vec<Vec<Field>>,
    /// Whether numbers can die when time passes.
    pub(super) tick_renames: bool,
    /// How many words say which numbers stand outside of what a bundle looks at.
    pub(super) outside_words: usize,
}

/// Groups of one owner, one behind another.
#[derive(Clone, Debug)]
pub(super) struct Run {
    /// What says which of them are possible.
    pub(super) selector: Option<Field>,
    /// By the number of the selector: the bundles.
    pub(super) by_number: Vec<Vec<u16>>,
}

/// Groups that are tried together.
#[derive(Clone, Debug)]
pub(super) struct Bundle {
    pub(super) groups: Vec<u16>,
    /// What they look at.
    pub(super) mask: Vec<u64>,
    /// Without which none of them is possible.
    pub(super) needs: Vec<Need>,
    /// The slots outside of the mask that keep numbers alive, by their position in [`Plan::keepers`].
    pub(super) outside: Vec<u16>,
    /// The slots outside of the mask whose numbers are renamed.
    pub(super) renamed: Vec<NamedField>,
}

/// Bits that a word has to have.
#[derive(Clone, Copy, Debug)]
pub(super) struct Need {
    pub(super) word: usize,
    pub(super) mask: u64,
    pub(super) bits: u64,
}

/// Where a slot stands whose numbers are renamed.
#[derive(Clone, Copy, Debug)]
pub(super) struct NamedField {
    pub(super) field: Field,
    pub(super) coding: Coding,
}

/// Something that can keep the tick from ending.
#[derive(Clone, Debug)]
pub(super) struct Due {
    /// What it looks at.
    pub(super) mask: Vec<u64>,
    pub(super) dense: Option<Dense>,
}

/// Bits of one word that stand so close together that there can be a table of all their numbers.
#[derive(Clone, Copy, Debug)]
pub(super) struct Dense {
    pub(super) word: usize,
    /// Behind how many others.
    pub(super) behind: u32,
    /// How many bits from the first to the last.
    pub(super) span: u32,
    mask: u64,
}

impl Dense {
    fn of(mask: &[u64]) -> Option<Dense> {
        if !is_close(mask, MOST_DENSE) {
            return None;
        }
        let word = mask.iter().position(|bits| *bits != 0)?;
        let bits = mask[word];
        let behind = bits.trailing_zeros();
        Some(Dense {
            word,
            behind,
            span: u64::BITS - bits.leading_zeros() - behind,
            mask: bits,
        })
    }

    /// The place of a state in the table.
    #[inline]
    pub(super) fn place(self, state: &[u64]) -> usize {
        usize::try_from((state[self.word] & self.mask) >> self.behind).unwrap_or(0)
    }

    /// How many places the table has.
    pub(super) fn places(self) -> usize {
        1 << self.span
    }
}

/// What time does to some parts of a state.
#[derive(Clone, Debug)]
pub(super) struct Tick {
    pub(super) parts: SlotSet,
    pub(super) mask: Vec<u64>,
    pub(super) dense: Option<Dense>,
}

/// Up to how many numbers a slot can select from.
const MOST_SELECTED: u16 = 1 << 10;

/// How many bits more than each of two groups both together may look at.
const MORE_BITS: u32 = 6;

/// How many bits the parts that time changes together have at most.
const MOST_TIMED: u32 = 14;

/// How many bits there are tables for: a lease of ten thousand ticks and its owner have sixteen.
const MOST_DENSE: u32 = 17;

impl Plan {
    pub(super) fn new(rules: &dyn NextState, packing: &Packing, names: &Names) -> Plan {
        let mut known = HashMap::new();
        let mut plan = Plan {
            runs: Vec::new(),
            bundles: Vec::new(),
            keepers: named_fields(packing, names, true),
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

fn named_fields(packing: &Packing, names: &Names, keeps: bool) -> Vec<NamedField> {
    let named = names.named.iter().filter(|named| named.keeps || !keeps);
    let field = |named: &Named| {
        Some(NamedField {
            field: packing.field(named.slot)?,
            coding: named.coding,
        })
    };
    named.filter_map(field).collect()
}

fn lists(packing: &Packing, names: &Names) -> Vec<Vec<Field>> {
    let is_weak = |slot: &u16| {
        let mut named = names.named.iter();
        named.any(|named| named.slot == *slot && !named.keeps)
    };
    lists_of(packing, names, |slot| is_weak(&slot))
}

/// The lists that have one of some slots.
fn lists_of(packing: &Packing, names: &Names, has: impl Fn(u16) -> bool) -> Vec<Vec<Field>> {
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

fn dues(rules: &dyn NextState, packing: &Packing) -> Vec<Due> {
    let single = std::slice::from_ref(rules.tick_reads());
    let dues = match rules.dues() {
        [] => single,
        dues => dues,
    };
    let due = |reads| {
        let mask = reads_of(rules, packing, reads);
        Due {
            dense: Dense::of(&mask),
            mask,
        }
    };
    dues.iter().map(due).collect()
}

/// The bits of what is read. What is read of a slot that is not stored can come from anywhere.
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
            (Some(last), Some(together)) if is_close(&together, MOST_TIMED) => {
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

/// Whether so many bits of one word span all bits of a mask.
fn is_close(mask: &[u64], most: u32) -> bool {
    let mut words = mask.iter().filter(|bits| **bits != 0);
    let span = |bits: &u64| u64::BITS - bits.leading_zeros() - bits.trailing_zeros();
    words.next().is_some_and(|bits| span(bits) <= most) && words.next().is_none()
}

struct Builder<'a> {
    rules: &'a dyn NextState,
    packing: &'a Packing,
    names: &'a Names,
}

/// The groups of a run, and the slot that selects among them.
struct Together {
    groups: Vec<u16>,
    selector: Option<u16>,
}

impl Builder<'_> {
    /// Groups that belong to the same owner, one behind another.
    fn runs(&self) -> Vec<Together> {
        let mut runs: Vec<(Option<Owner>, Vec<u16>)> = Vec::new();
        for (number, group) in (0..).zip(self.rules.groups()) {
            let owner = self.owner(group);
            match runs.last_mut() {
                Some((last, groups)) if *last == owner && owner.is_some() => groups.push(number),
                _ => runs.push((owner, vec![number])),
            }
        }
        let runs = runs.into_iter().map(|(_, groups)| Together {
            selector: self.selector(&groups),
            groups,
        });
        runs.collect()
    }

    /// To whom a group belongs: to the owner of what it needs, or else of what it writes.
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

    /// The slot that tells most of these groups apart by what they need.
    fn selector(&self, groups: &[u16]) -> Option<u16> {
        let mut numbers: BTreeMap<u16, BTreeSet<u16>> = BTreeMap::new();
        for (slot, number) in groups.iter().flat_map(|group| &self.group(*group).needs) {
            let fits = self.rules.slots()[usize::from(*slot)].most < MOST_SELECTED;
            if fits && self.packing.field(*slot).is_some() {
                numbers.entry(*slot).or_default().insert(*number);
            }
        }
        let slots = numbers.into_iter();
        let most = slots.max_by_key(|(slot, numbers)| (numbers.len(), std::cmp::Reverse(*slot)));
        most.map(|(slot, _)| slot)
    }

    fn group(&self, number: u16) -> &Group {
        &self.rules.groups()[usize::from(number)]
    }

    fn add(&self, run: &Together, plan: &mut Plan, known: &mut HashMap<Vec<u16>, u16>) {
        let selector = run.selector.and_then(|slot| self.packing.field(slot));
        let most = run
            .selector
            .map_or(0, |slot| self.rules.slots()[usize::from(slot)].most);
        let by_number = (0..=most).map(|number| {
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

    /// Puts groups together that need the same, and look at nearly the same.
    fn bundles(&self, groups: &[u16], selector: Option<u16>) -> Vec<Vec<u16>> {
        let mut bundles: Vec<(Vec<u16>, Vec<u64>, u32)> = Vec::new();
        for group in groups {
            let mask = self.looks_at(*group);
            let bits = count(&mask);
            if let Some((groups, together, most)) = bundles.last_mut() {
                let both = union(together, &mask);
                let needs = |group: u16| self.needs(group, selector);
                let is_close = count(&both) <= bits.max(*most) + MORE_BITS;
                if is_close && needs(groups[0]) == needs(*group) {
                    groups.push(*group);
                    *most = bits.max(*most);
                    *together = both;
                    continue;
                }
            }
            bundles.push((vec![*group], mask, bits));
        }
        bundles.into_iter().map(|(groups, ..)| groups).collect()
    }

    /// What a group needs besides what the selector says.
    fn needs(&self, group: u16, selector: Option<u16>) -> BTreeSet<(u16, u16)> {
        let needs = self.group(group).needs.iter().copied();
        needs.filter(|(slot, _)| Some(*slot) != selector).collect()
    }

    /// The bits that decide what a group does: what it reads, and the numbers that it writes and that
    /// are renamed.
    fn looks_at(&self, number: u16) -> Vec<u64> {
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
                mask = union(&mask, &bits); // Its members may change places.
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
        let masks = groups.iter().map(|group| self.looks_at(*group));
        let mask = masks
            .reduce(|one, other| union(&one, &other))
            .unwrap_or_default();
        let is_outside =
            |named: &NamedField| mask[usize::from(named.field.word)] & named.field.mask() == 0;
        let keepers = named_fields(self.packing, self.names, true);
        let outside = (0..).zip(&keepers).filter(|(_, named)| is_outside(named));
        let outside = outside.map(|(number, _)| number).collect();
        let mut renamed = named_fields(self.packing, self.names, false);
        renamed.retain(is_outside);
        let needs = groups.first().map(|group| self.needs(*group, selector));
        Bundle {
            outside,
            renamed,
            mask,
            needs: self.bits_of(needs.into_iter().flatten()),
            groups,
        }
    }

    /// The bits that are needed, word by word.
    fn bits_of(&self, needs: impl Iterator<Item = (u16, u16)>) -> Vec<Need> {
        let mut bits: BTreeMap<usize, (u64, u64)> = BTreeMap::new();
        for (slot, number) in needs {
            if let Some(field) = self.packing.field(slot) {
                let (mask, wanted) = bits.entry(field.word.into()).or_default();
                *mask |= field.mask();
                *wanted |= u64::from(number) << field.behind;
            }
        }
        let needs = bits
            .into_iter()
            .map(|(word, (mask, bits))| Need { word, mask, bits });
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

//! The plan for computing successors: which transition groups to try, and the keys under which their results are cached.
//!
//! A *slot* is one variable of the compiled model, and a *group* is one of its commands: a guard and the transitions that it enables.
//! A group has the same effect in all states that agree on the slots that it reads, so its effect is cached under a *key* that
//! consists of those slots. A *mask* selects some bits of a packed state.
//!
//! Consecutive groups with equal guards and similar read sets form a *bundle*, served by one cache lookup. Group order is preserved,
//! because it determines counterexamples. A bundle with many cache misses is split during the search.
//!
//! - The *tick* is the transition that advances time. It consists of independent *parts*, and it is blocked while an *urgency
//!   condition* holds.
//! - *Conjuncts* are the simple tests in a guard, such as `slot == value`. They are checked before the cache is asked.
//! - The *coarse* value of a timer says only whether the timer runs.
//! - Counters and ids are *ranked*: after a transition, the values that are still in use (*alive*) are *renamed* to consecutive
//!   numbers.
//! - The *facts* of a state are the bits that liveness conditions test.

use std::sync::{Arc, OnceLock};

use fencepost_compiler::ir::Analysis;
use fencepost_compiler::{Compiled, Part};
use fencepost_document::collections::IntoTree;
use fencepost_semantics::next_state::{Group, NextState, SlotSet};

use super::coarse_timers::{CoarseTimer, CoarseTimers, Reads};
use super::columns::Columns;
use super::conjuncts::{Comparisons, Conjuncts};
use super::invariant::Invariant;
use super::key::Key;
use super::key_table::KeyTable;
use super::normalise::{Normaliser, RankedSlot};
use super::pack::{Field, Packing};
use super::renaming::{RankedField, RankedFields};
use super::transition_cache::TransitionCache;
use super::word::union;

#[derive(Debug)]
pub(super) struct Plan {
    builder: Builder,
    pub(super) bundles: Vec<(Conjuncts, Bundle)>,
    pub(super) comparisons: Comparisons,
    /// Urgency conditions, which block the tick.
    pub(super) urgency_guards: Vec<Urgency>,
    pub(super) ticks: Vec<Tick>,
    pub(super) facts: Lookup,
    /// The bits of the `violated` slot, which records the properties that the last transition violated. A transition does not inherit
    /// these bits, so no key has them.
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

/// Groups that share one cache lookup.
#[derive(Clone, Debug)]
pub(super) struct Bundle {
    pub(super) members: Vec<Member>,
    /// The bits whose exact values are in its key.
    pub(super) mask: Vec<u64>,
    /// The timers of which its key has only the coarse value.
    pub(super) coarse: Vec<CoarseTimer>,
    pub(super) lookup: Lookup,
    /// Whether the [invariant](Plan::invariant) must be evaluated in the targets of its transitions.
    pub(super) omits_invariant: bool,
    /// Counters and ids outside the mask.
    pub(super) outside: Vec<RankedField>,
    /// Whether the bundle writes a counter or id, while a slot outside the mask keeps a value alive. The renaming then depends on
    /// slots that the key does not have.
    pub(super) may_rename: bool,
    /// The cache table for transitions that change a counter or id. Its keys also have the values that `outside` keeps alive.
    pub(super) renaming_table: usize,
    /// The values that fields must have for this bundle to be enabled, beyond the values that the bundle it was split from requires.
    pub(super) needs: Vec<(Field, u16)>,
    /// The bundles that replace it, or `None` if it cannot be split. It is set by [`Plan::split`].
    pub(super) parts: OnceLock<Option<Vec<Bundle>>>,
}

/// A group of the model, or a part of a group that the compiler has split.
#[derive(Clone, Debug)]
pub(super) struct Member {
    /// The index of the group in the model.
    pub(super) index: usize,
    pub(super) part: Option<Part>,
    pub(super) group: Group,
    /// What determines its effect.
    reads: Reads,
    /// The bits that it may write.
    pub(super) writes: Vec<u64>,
    /// The stored slots that it may write, although the bundle's key does not have their exact values.
    pub(super) blind_writes: Vec<Field>,
}

/// Urgency conditions that are cached together.
#[derive(Clone, Debug)]
pub(super) struct Urgency {
    pub(super) conditions: Vec<usize>,
    /// Whether they [can recur](NextState::recurring_urgencies) without a tick.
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

/// The number of bits by which a bundle's key may exceed the key of its widest group. This and the next two limits affect only speed.
const BUNDLE_SLACK_BITS: u32 = 6;

/// Parts of the tick are cached together while their key has at most this many bits.
const MAX_TICK_BITS: u32 = 12;

/// Urgency conditions are cached together while their key has at most this many bits.
const MAX_URGENCY_BITS: u32 = 18;

#[derive(Debug)]
struct Builder {
    system: Arc<dyn NextState>,
    compiled: Option<Arc<Compiled>>,
    packing: Arc<Packing>,
    names: Arc<Normaliser>,
    cache: Arc<TransitionCache>,
    violated: Vec<u64>,
    timers: CoarseTimers,
    invariant: Option<Invariant>,
}

impl Plan {
    /// Builds the plan, and adds its tables to the cache.
    pub(super) fn new(
        system: &Arc<dyn NextState>,
        compiled: Option<Arc<Compiled>>,
        packing: &Arc<Packing>,
        names: &Arc<Normaliser>,
        cache: &Arc<TransitionCache>,
    ) -> Plan {
        let timers = (compiled.as_ref()).map_or_else(CoarseTimers::default, |compiled| {
            CoarseTimers::of(compiled.system(), packing)
        });
        let builder = Builder {
            invariant: (compiled.as_ref()).and_then(|it| Invariant::of(it.system(), packing)),
            system: Arc::clone(system),
            compiled,
            timers,
            packing: Arc::clone(packing),
            names: Arc::clone(names),
            cache: Arc::clone(cache),
            violated: packing.mask(system.violated().as_slice()),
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
            facts: builder.lookup(&Reads::exactly(builder.reads(&fact_reads))),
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
                    let member = |part| builder.member_for_part(only.index, part);
                    parts.into_iter().map(member).collect()
                }
                all => all.to_vec(),
            };
            let alone = |member: Member| {
                let needs = member.group.needs.iter();
                let further = needs.filter(|it| !bundle.members[0].group.needs.contains(it));
                Bundle {
                    // Each need is a slot and the value that it must have.
                    needs: further
                        .filter_map(|it| Some((builder.packing.field(it.0)?, it.1)))
                        .collect(),
                    ..builder.bundle(member.reads.clone(), vec![member], &self.ranked)
                }
            };
            Some(members.into_iter().map(alone).collect())
        });
        parts.is_some()
    }

    pub(super) fn timers(&self) -> &CoarseTimers {
        &self.builder.timers
    }

    /// The invariant, if the bundles do not evaluate it themselves.
    pub(super) fn invariant(&self) -> Option<&Invariant> {
        self.builder.invariant.as_ref()
    }

    /// Whether some state of a batch records a violation.
    pub(super) fn has_violation(&self, states: &Columns) -> bool {
        let mut words = states.words.iter().zip(&self.violated);
        words.any(|(column, bits)| {
            *bits != 0 && column[..states.len].iter().fold(0, |all, it| all | it) & bits != 0
        })
    }

    /// A state of a batch as the source of a transition: without its violations.
    #[inline]
    pub(super) fn source(&self, states: &Columns, index: u8) -> impl Iterator<Item = u64> {
        let words = states.state(index).zip(&self.violated);
        words.map(|(word, violated)| word & !violated)
    }
}

impl Builder {
    /// Adds a cache table whose key has the given reads, apart from the `violated` slot.
    fn lookup(&self, reads: &Reads) -> Lookup {
        let mut mask = self.timers.key_mask(reads);
        for (bits, violated) in mask.iter_mut().zip(self.violated.iter().cycle()) {
            *bits &= !violated;
        }
        let key = Key::new(&mask);
        let table = self.cache.add(KeyTable::new(&key));
        Lookup { table, key }
    }

    fn key_bits(&self, reads: &Reads) -> u32 {
        count(&self.timers.key_mask(reads))
    }

    fn without_violated(&self, mask: &[u64]) -> Vec<u64> {
        let words = mask.iter().zip(&self.violated);
        words.map(|(bits, violated)| bits & !violated).collect()
    }

    /// The mask of a read set. A derived slot may depend on the whole state.
    fn reads(&self, reads: &SlotSet) -> Vec<u64> {
        let packing = &self.packing;
        if reads
            .iter()
            .any(|slot| self.system.derived().contains(slot))
        {
            packing.mask(packing.fields().iter().map(|field| &field.slot))
        } else {
            packing.mask(reads)
        }
    }

    fn urgency_guards(&self) -> Vec<Urgency> {
        let all = match self.system.urgency_reads() {
            [] => std::slice::from_ref(self.system.tick_reads()),
            all => all,
        };
        let recurring = self.system.recurring_urgencies();
        // Each item has the indices of some conditions, whether they recur, and the mask of their reads.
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
            lookup: self.lookup(&Reads::exactly(mask)),
        };
        merged.into_iter().map(urgency).collect()
    }

    fn ticks(&self) -> Vec<Tick> {
        // Each item has the indices of some parts, and the mask of their slots.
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
            lookup: self.lookup(&Reads::exactly(mask.clone())),
            mask,
        };
        merged.into_iter().map(tick).collect()
    }

    fn bundles(
        &self,
        ranked: &RankedFields,
        comparisons: &Comparisons,
    ) -> Vec<(Conjuncts, Bundle)> {
        let conjuncts = |member: &Member| member.group.needs.iter().copied().into_set();
        let system = self.compiled.as_deref().map(Compiled::system);
        let mut analysis = system.map(|system| (system, Analysis::new(system, &system.derived)));
        // Each item has the members of a bundle, their combined reads, and the number of bits in the widest member's key.
        let mut merged: Vec<(Vec<Member>, Reads, u32)> = Vec::new();
        for (index, group) in self.system.groups().iter().enumerate() {
            let compiled = self.compiled.as_ref().filter(|_| self.invariant.is_some());
            let part = compiled.and_then(|it| Part::without_invariant(it, index));
            let member = match (part, &mut analysis) {
                (Some(part), _) => self.member_for_part(index, part),
                (None, Some((system, analysis))) if self.reads_timers(group) => {
                    let command = &system.commands[index];
                    let tested = analysis.tested_timers(&command.guard, &command.body);
                    self.member(index, None, group.clone(), &tested)
                }
                (None, _) => self.member(index, None, group.clone(), &[]),
            };
            let (reads, bits) = (member.reads.clone(), self.key_bits(&member.reads));
            match merged.last_mut() {
                Some((members, together, max))
                    if conjuncts(&members[0]) == conjuncts(&member)
                        && self.key_bits(&together.union(&reads))
                            <= bits.max(*max) + BUNDLE_SLACK_BITS =>
                {
                    members.push(member);
                    (*together, *max) = (together.union(&reads), bits.max(*max));
                }
                _ => merged.push((vec![member], reads, bits)),
            }
        }
        let bundle = |(members, reads, _): (Vec<Member>, Reads, u32)| {
            let groups = members[0].index..members[0].index + members.len();
            let conjuncts = comparisons.conjuncts(&*self.system, &self.packing, groups);
            (conjuncts, self.bundle(reads, members, ranked))
        };
        merged.into_iter().map(bundle).collect()
    }

    fn reads_timers(&self, group: &Group) -> bool {
        self.timers.are_in(&self.reads(&group.reads))
    }

    fn member_for_part(&self, index: usize, part: Part) -> Member {
        let group = part.group();
        let tested = if self.reads_timers(&group) {
            part.tested_timers()
        } else {
            Vec::new()
        };
        self.member(index, Some(part), group, &tested)
    }

    /// `tested_timers` are the timers of which the group needs only the coarse value.
    fn member(
        &self,
        index: usize,
        part: Option<Part>,
        group: Group,
        tested_timers: &[u16],
    ) -> Member {
        Member {
            index,
            part,
            reads: self.group_reads(&group, tested_timers),
            writes: self.packing.mask(&group.writes),
            blind_writes: Vec::new(),
            group,
        }
    }

    fn bundle(&self, reads: Reads, mut members: Vec<Member>, ranked: &RankedFields) -> Bundle {
        let mask = &reads.exact;
        for member in &mut members {
            let fields = member.group.writes.iter();
            member.blind_writes = fields
                .filter_map(|slot| self.packing.field(*slot))
                .filter(|field| field.of(mask) == 0 && field.of(&self.violated) == 0)
                .collect();
        }
        let is_outside = |it: &&RankedField| it.field.of(mask) == 0;
        let is_written = |it: &RankedSlot| {
            members
                .iter()
                .any(|member| member.group.writes.contains(&it.slot))
        };
        let mut parts = members.iter().filter_map(|member| member.part.as_ref());
        Bundle {
            omits_invariant: parts.any(Part::omits_invariant),
            may_rename: self.names.named.iter().any(is_written)
                && ranked.fields.iter().filter(is_outside).any(|it| it.keeps),
            lookup: self.lookup(&reads),
            coarse: self.timers.among(&reads),
            outside: ranked.fields.iter().filter(is_outside).copied().collect(),
            renaming_table: self.cache.add(KeyTable::hashed(0, 0)),
            needs: Vec::new(),
            parts: OnceLock::new(),
            members,
            mask: reads.exact,
        }
    }

    /// The bits that determine a group's effect: its reads, and the normalised slots it writes.
    fn group_reads(&self, group: &Group, tested_timers: &[u16]) -> Reads {
        let needed = group.needs.iter().map(|(slot, _)| slot);
        let renamed = self.names.named.iter().map(|named| &named.slot);
        let written = renamed.filter(|slot| group.writes.contains(slot));
        let own = Reads::exactly(self.packing.mask(needed.chain(written)));
        let mask = self.without_violated(&self.reads(&group.reads));
        let mut reads = self.timers.reads(mask, tested_timers).union(&own);
        for list in &self.names.lists {
            let slots: Vec<u16> = list.clone().collect();
            let bits = self.packing.mask(&slots);
            if bits
                .iter()
                .zip(&reads.all)
                .any(|(bits, mask)| bits & mask != 0)
            {
                reads = reads.union(&Reads::exactly(bits)); // Sorting can move any element.
            }
        }
        reads
    }
}

/// The number of bits that a mask selects.
fn count(mask: &[u64]) -> u32 {
    mask.iter().map(|bits| bits.count_ones()).sum()
}

//! Rank normalisation of counters and ids.
//!
//! Only equality and order of these values matter, so after each transition the live values of a
//! class are renumbered consecutively. A weak slot keeps no value alive, and is cleared when its
//! value dies.
//!
//! For example, the fencing tokens 3, 7 and 7 become 0, 1 and 1, which keeps the number of states finite. The new number of a value is
//! its *rank*. A *slot* is one variable of the compiled model, and a value is *live* while a slot that is not weak holds it. A *class*
//! is a set of values that are ranked together: either the counter for one key, or one *pool* of unique ids. A slot stores the class
//! and the number together, as `offset + (class - first class) * stride + number`.

use std::collections::BTreeMap;
use std::ops::{Range, RangeInclusive};

use fencepost_language::program::ClassId;
use fencepost_semantics::next_state::{IDS_PER_POOL, NextState, SlotType, Slots};

use super::pack::narrow;

#[derive(Clone, Copy, Debug)]
pub(super) struct RankedSlot {
    pub(super) slot: u16,
    pub(super) coding: Coding,
    /// Whether the slot keeps its value alive. This is false for weak slots.
    pub(super) keeps: bool,
}

/// How a slot encodes a counter or id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Coding {
    /// The class of the first key or pool.
    class: u16,
    offset: u16,
    /// The distance between keys or pools.
    stride: u16,
    /// Whether the slot holds ids instead of counters. Ids start at 1.
    is_id: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Number {
    pub(super) class: u16,
    pub(super) number: u16,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Normaliser {
    /// The slots that hold a counter or an id.
    pub(super) named: Vec<RankedSlot>,
    /// Number of classes: the keys of counters first, then id pools.
    pub(super) classes: usize,
    /// Number of classes that are keys of counters.
    pub(super) counters: usize,
    /// Slot ranges that are kept sorted.
    pub(super) lists: Vec<Range<u16>>,
    /// Whether each slot is ranked or in a list.
    is_concerned: Vec<bool>,
}

/// The sorted live values of each class before renaming.
pub(crate) type Ranks = Vec<Vec<u16>>;

impl Normaliser {
    pub(crate) fn of(system: &dyn NextState) -> Normaliser {
        let slots = system.slots();
        let mut keys = BTreeMap::<ClassId, u16>::new();
        let mut pools = 0;
        for slot in slots {
            match slot.meaning {
                SlotType::Rank(class, offset) | SlotType::WeakRank(class, offset) => {
                    let own = slot.most.saturating_sub(offset) / system.key_stride(class) + 1;
                    let keys = keys.entry(class).or_default();
                    *keys = own.max(*keys);
                }
                SlotType::Id(offset) | SlotType::WeakId(offset) => {
                    pools = pools.max(slot.most.saturating_sub(offset) / IDS_PER_POOL + 1);
                }
                SlotType::Plain
                | SlotType::Client(_)
                | SlotType::Server(..)
                | SlotType::Clients => {}
            }
        }
        let counters: u16 = keys.values().sum();
        let coding = |meaning: SlotType| match meaning {
            SlotType::Rank(class, offset) | SlotType::WeakRank(class, offset) => Some(Coding {
                class: keys.range(..class).map(|it| it.1).sum(),
                offset,
                stride: system.key_stride(class),
                is_id: false,
            }),
            SlotType::Id(offset) | SlotType::WeakId(offset) => Some(Coding {
                class: counters,
                offset,
                stride: IDS_PER_POOL,
                is_id: true,
            }),
            SlotType::Plain | SlotType::Client(_) | SlotType::Server(..) | SlotType::Clients => {
                None
            }
        };
        let named = (0..).zip(slots).filter_map(|(slot, known)| {
            Some(RankedSlot {
                slot,
                coding: coding(known.meaning)?,
                keeps: matches!(known.meaning, SlotType::Rank(..) | SlotType::Id(_)),
            })
        });
        let is_concerned = (0..).zip(slots).map(|(slot, known)| {
            coding(known.meaning).is_some()
                || system.lists().iter().any(|list| list.contains(&slot))
        });
        Normaliser {
            named: named.collect(),
            is_concerned: is_concerned.collect(),
            classes: usize::from(counters + pools),
            counters: counters.into(),
            lists: system.lists().to_vec(),
        }
    }

    /// Whether a change of this slot can make a state need normalising.
    #[inline]
    pub(super) fn concerns(&self, slot: usize) -> bool {
        self.is_concerned[slot]
    }

    /// Whether a successor of a normalised state may need normalising.
    #[inline]
    pub(crate) fn may_change(&self, source: &Slots, target: &Slots) -> bool {
        let differs = |slot: u16| source[usize::from(slot)] != target[usize::from(slot)];
        self.named.iter().any(|it| differs(it.slot))
            || self.lists.iter().cloned().flatten().any(differs)
    }

    /// The greatest number of live ids in one pool, given the result of [`Normaliser::rename`].
    pub(crate) fn most_ids(&self, ranks: &Ranks) -> usize {
        ranks[self.counters..]
            .iter()
            .map(Vec::len)
            .max()
            .unwrap_or(0)
    }

    /// Normalises a state, leaving its former values in `ranks`.
    pub(crate) fn rename(&self, state: &mut Slots, ranks: &mut Ranks) {
        ranks.resize(self.classes, Vec::new());
        ranks.iter_mut().for_each(Vec::clear);
        for named in self.named.iter().filter(|named| named.keeps) {
            if let Some(number) = named.coding.number(state[usize::from(named.slot)]) {
                ranks[usize::from(number.class)].push(number.number);
            }
        }
        for numbers in &mut *ranks {
            numbers.sort_unstable();
            numbers.dedup();
        }
        for named in &self.named {
            let value = &mut state[usize::from(named.slot)];
            *value = self.renamed(named.coding, *value, ranks);
        }
        for list in &self.lists {
            state[usize::from(list.start)..usize::from(list.end)].sort_unstable();
        }
    }

    /// What a slot's value becomes when the live values are `ranks`.
    #[inline]
    pub(super) fn renamed(&self, coding: Coding, value: u16, ranks: &Ranks) -> u16 {
        let Some(Number { class, number }) = coding.number(value) else {
            return value;
        };
        let rank = ranks[usize::from(class)].binary_search(&number);
        rank.map_or(0, |rank| {
            // Ids start at 1.
            let number = narrow(rank) + u16::from(usize::from(class) >= self.counters);
            coding.value(Number { class, number })
        })
    }
}

impl Coding {
    /// Decodes a slot value, if it is a counter or id.
    #[inline]
    pub(super) fn number(self, value: u16) -> Option<Number> {
        let number = value.checked_sub(self.offset)?;
        if number < self.stride {
            // The common case needs no division.
            let class = self.class;
            return (number > 0 || !self.is_id).then_some(Number { class, number });
        }
        Some(Number {
            class: self.class + number / self.stride,
            number: number % self.stride,
        })
    }

    /// The classes of a slot with this maximum.
    pub(super) fn classes(self, max: u16) -> RangeInclusive<u16> {
        self.class..=self.class + max.saturating_sub(self.offset) / self.stride
    }

    #[inline]
    pub(super) fn value(self, number: Number) -> u16 {
        self.offset + (number.class - self.class) * self.stride + number.number
    }
}

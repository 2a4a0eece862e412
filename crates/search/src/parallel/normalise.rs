//! Rank normalisation of counters and ids.
//!
//! Only equality and order of these values matter, so after each transition the live values of a
//! class are renumbered consecutively. A weak slot keeps no value alive, and is cleared when its
//! value dies.

use std::ops::Range;

use fencepost_semantics::next_state::{IDS_PER_POOL, NextState, SlotType, Slots};

use super::pack::narrow;

#[derive(Clone, Copy, Debug)]
pub(super) struct RankedSlot {
    pub(super) slot: u16,
    pub(super) coding: Coding,
    /// False for weak slots.
    pub(super) keeps: bool,
}

/// How a slot encodes a counter or id.
#[derive(Clone, Copy, Debug)]
pub(super) struct Coding {
    /// For ids, the class of the first pool.
    class: u16,
    offset: u16,
    /// An id also encodes its pool.
    is_id: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Number {
    pub(super) class: u16,
    pub(super) number: u16,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Normaliser {
    pub(super) named: Vec<RankedSlot>,
    /// Number of classes: counters first, then id pools.
    pub(super) classes: usize,
    /// Number of counter classes.
    pub(super) counters: usize,
    /// Slot ranges that are kept sorted.
    pub(super) lists: Vec<Range<u16>>,
}

/// A renaming of one class: four bits per value, and a bit set of the live ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Renaming {
    to: u64,
    live: u16,
}

/// Values per class that a [`Renaming`] can hold.
pub(super) const MAX_RANKS: u16 = 16;

const IDENTITY: u64 = 0xFEDC_BA98_7654_3210;

/// The sorted live values of each class before renaming.
pub(super) type Ranks = Vec<Vec<u16>>;

impl Normaliser {
    pub(super) fn of(rules: &dyn NextState) -> Normaliser {
        let slots = rules.slots();
        let mut counters: Vec<u8> = Vec::new();
        let mut pools = 0;
        for slot in slots {
            match slot.meaning {
                SlotType::Rank(class, _) | SlotType::WeakRank(class, _) => {
                    if !counters.contains(&class) {
                        counters.push(class);
                    }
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
        let class_of = |class: u8| {
            counters
                .iter()
                .position(|other| *other == class)
                .unwrap_or(0)
        };
        let coding = |meaning: SlotType| match meaning {
            SlotType::Rank(class, offset) | SlotType::WeakRank(class, offset) => Some(Coding {
                class: narrow(class_of(class)),
                offset,
                is_id: false,
            }),
            SlotType::Id(offset) | SlotType::WeakId(offset) => Some(Coding {
                class: narrow(counters.len()),
                offset,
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
        Normaliser {
            named: named.collect(),
            classes: counters.len() + usize::from(pools),
            counters: counters.len(),
            lists: rules.lists().to_vec(),
        }
    }

    pub(super) fn lowest(&self, class: usize) -> u16 {
        u16::from(class >= self.counters)
    }

    /// Normalises a state, leaving its former values in `ranks`.
    pub(super) fn rename(&self, state: &mut Slots, ranks: &mut Ranks) {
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
            if let Some(Number { class, number }) = named.coding.number(*value) {
                let rank = ranks[usize::from(class)].binary_search(&number);
                *value = rank.map_or(0, |rank| {
                    let number = narrow(rank) + self.lowest(class.into());
                    named.coding.value(Number { class, number })
                });
            }
        }
        self.sort_lists(state);
    }

    pub(super) fn sort_lists(&self, state: &mut Slots) {
        for list in &self.lists {
            state[usize::from(list.start)..usize::from(list.end)].sort_unstable();
        }
    }
}

impl Coding {
    /// Decodes a slot value, if it is a counter or id.
    #[inline]
    pub(super) fn number(self, value: u16) -> Option<Number> {
        let number = value.checked_sub(self.offset)?;
        if !self.is_id {
            let class = self.class;
            return Some(Number { class, number });
        }
        (number > 0).then(|| Number {
            class: self.class + number / IDS_PER_POOL,
            number: number % IDS_PER_POOL,
        })
    }

    #[inline]
    pub(super) fn value(self, number: Number) -> u16 {
        match self.is_id {
            false => self.offset + number.number,
            true => self.offset + (number.class - self.class) * IDS_PER_POOL + number.number,
        }
    }
}

impl Renaming {
    /// Maps the sorted `numbers` to consecutive ranks from `lowest`.
    pub(super) fn among(numbers: &[u16], lowest: u16) -> Renaming {
        let mut names = Renaming {
            to: IDENTITY,
            live: 0,
        };
        for (rank, number) in (u64::from(lowest)..).zip(numbers) {
            if *number >= MAX_RANKS || rank >= MAX_RANKS.into() {
                break; // Cached source states hold no larger value.
            }
            let shift = 4 * u32::from(*number);
            names.to = names.to & !(0xF << shift) | rank << shift;
            names.live |= 1 << number;
        }
        names
    }

    /// The new rank, or `None` if the value is dead.
    #[inline]
    pub(super) fn get(self, number: u16) -> Option<u16> {
        let is_live = self.live >> number & 1 == 1;
        is_live.then(|| u16::try_from(self.to >> (4 * number) & 0xF).unwrap_or(0))
    }
}

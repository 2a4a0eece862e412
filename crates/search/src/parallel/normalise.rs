//! Numbers that are renamed to their rank: counters, ids.
//!
//! What such numbers are does not matter, only which of them are equal and which is higher. So after
//! every transition those of one class become 0, 1, 2 and so on, in their order.

use std::ops::Range;

use fencepost_semantics::next_state::{IDS_PER_POOL, NextState, SlotType, Slots};

use super::pack::narrow;

/// A slot whose numbers are renamed.
#[derive(Clone, Copy, Debug)]
pub(super) struct Named {
    /// The slot.
    pub(super) slot: u16,
    /// What its values stand for.
    pub(super) coding: Coding,
    /// Whether it keeps a number alive.
    pub(super) keeps: bool,
}

/// What the values of a slot stand for: a number of a class.
#[derive(Clone, Copy, Debug)]
pub(super) struct Coding {
    /// The class, or for ids the class of the first pool.
    class: u16,
    /// By how many the values are moved.
    moved: u16,
    /// Whether it is ids that stand here: then the value says of which pool they are.
    is_id: bool,
}

/// A number, and the class in which it counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Number {
    pub(super) class: u16,
    pub(super) number: u16,
}

/// All slots whose numbers are renamed.
#[derive(Clone, Debug, Default)]
pub(super) struct Names {
    pub(super) named: Vec<Named>,
    /// How many classes there are: first those of counters, then the pools of ids.
    pub(super) classes: usize,
    /// How many of them are of counters.
    pub(super) counters: usize,
    /// Slots that are sorted lists.
    pub(super) lists: Vec<Range<u16>>,
}

/// What the numbers of a class become: four bits each, and one bit for each that is still there.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct NewNames {
    to: u64,
    there: u16,
}

/// So many numbers of a class can be told apart in a [`NewNames`].
pub(super) const MOST: u16 = 16;

/// Every number keeps its name.
const SAME: u64 = 0xFEDC_BA98_7654_3210;

/// The numbers of each class that there are before a renaming, in order.
pub(super) type Ranks = Vec<Vec<u16>>;

impl Names {
    /// The slots that are renamed by these rules.
    pub(super) fn of(rules: &dyn NextState) -> Names {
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
                SlotType::Id(moved) | SlotType::WeakId(moved) => {
                    pools = pools.max(slot.most.saturating_sub(moved) / IDS_PER_POOL + 1);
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
            SlotType::Rank(class, moved) | SlotType::WeakRank(class, moved) => Some(Coding {
                class: narrow(class_of(class)),
                moved,
                is_id: false,
            }),
            SlotType::Id(moved) | SlotType::WeakId(moved) => Some(Coding {
                class: narrow(counters.len()),
                moved,
                is_id: true,
            }),
            SlotType::Plain | SlotType::Client(_) | SlotType::Server(..) | SlotType::Clients => {
                None
            }
        };
        let named = (0..).zip(slots).filter_map(|(slot, known)| {
            Some(Named {
                slot,
                coding: coding(known.meaning)?,
                keeps: matches!(known.meaning, SlotType::Rank(..) | SlotType::Id(_)),
            })
        });
        Names {
            named: named.collect(),
            classes: counters.len() + usize::from(pools),
            counters: counters.len(),
            lists: rules.lists().to_vec(),
        }
    }

    /// The lowest rank of a class.
    pub(super) fn lowest(&self, class: usize) -> u16 {
        u16::from(class >= self.counters)
    }

    /// Renames the numbers of a state. `ranks` are those that there were.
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

    /// Sorts what is to be a sorted list.
    pub(super) fn sort_lists(&self, state: &mut Slots) {
        for list in &self.lists {
            state[usize::from(list.start)..usize::from(list.end)].sort_unstable();
        }
    }
}

impl Coding {
    /// The number that a value of the slot stands for, if it is one that is renamed.
    #[inline]
    pub(super) fn number(self, value: u16) -> Option<Number> {
        let number = value.checked_sub(self.moved)?;
        if !self.is_id {
            let class = self.class;
            return Some(Number { class, number });
        }
        (number > 0).then(|| Number {
            class: self.class + number / IDS_PER_POOL,
            number: number % IDS_PER_POOL,
        })
    }

    /// The value that stands for a number.
    #[inline]
    pub(super) fn value(self, number: Number) -> u16 {
        match self.is_id {
            false => self.moved + number.number,
            true => self.moved + (number.class - self.class) * IDS_PER_POOL + number.number,
        }
    }
}

impl NewNames {
    /// What the numbers of a class become if these are there, in order, the first the lowest.
    pub(super) fn among(numbers: &[u16], lowest: u16) -> NewNames {
        let mut names = NewNames { to: SAME, there: 0 };
        for (rank, number) in (u64::from(lowest)..).zip(numbers) {
            if *number >= MOST || rank >= MOST.into() {
                break; // Nothing is renamed that was higher before.
            }
            let behind = 4 * u32::from(*number);
            names.to = names.to & !(0xF << behind) | rank << behind;
            names.there |= 1 << number;
        }
        names
    }

    /// What a number becomes, if it is still there.
    #[inline]
    pub(super) fn get(self, number: u16) -> Option<u16> {
        let is_there = self.there >> number & 1 == 1;
        is_there.then(|| u16::try_from(self.to >> (4 * number) & 0xF).unwrap_or(0))
    }
}

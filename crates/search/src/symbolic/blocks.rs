//! Splits states into blocks, the variables of the decision diagrams.
//!
//! There is one block per client, one per server of a replicated service, and one for the rest.
//! Block contents are interned. Servers with the same layout share one domain, called a *sort*.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::ops::Range;

use fencepost_semantics::next_state::{NextState, Owner, SlotType, Slots};
use foldhash::fast::FixedState;

use super::mdd::number;

/// Assignments `(position, value)` within a block.
pub(super) type Change = Vec<(usize, u16)>;

#[derive(Debug)]
pub(super) struct Blocks {
    pub(super) all: Vec<Block>,
    pub(super) sorts: Vec<Sort>,
    /// Each slot's block and position in it.
    pub(super) places: Vec<(usize, usize)>,
    changes: Vec<Change>,
    numbers: HashMap<Change, u32, FixedState>,
}

#[derive(Debug)]
pub(super) struct Block {
    pub(super) slots: Vec<u16>,
    pub(super) sort: usize,
}

#[derive(Debug)]
pub(super) struct Sort {
    pub(super) values: Vec<Box<[u16]>>,
    numbers: HashMap<Box<[u16]>, u32, FixedState>,
    pub(super) meaning: Vec<SlotType>,
    /// Slot ranges that are kept sorted.
    lists: Vec<Range<usize>>,
    /// Memoises `(change, value)` to the new value.
    changed: HashMap<(u32, u32), u32, FixedState>,
}

/// `(Some(service), server)`, `(None, 1 + client)`, or `(None, 0)` for shared slots.
type Key = (Option<u8>, u8);

impl Blocks {
    pub(super) fn new(system: &dyn NextState) -> Blocks {
        let slots = system.slots();
        let several: HashSet<u8> = slots
            .iter()
            .filter_map(|slot| match slot.owner {
                Owner::Server(service, server) | Owner::ServerOfClient(service, server, _) => {
                    (server > 0).then_some(service)
                }
                Owner::World | Owner::Client(_) | Owner::Clients(..) => None,
            })
            .collect();
        let key = |owner: Owner| -> Key {
            match owner {
                Owner::Server(service, server) | Owner::ServerOfClient(service, server, _)
                    if several.contains(&service) =>
                {
                    (Some(service), server)
                }
                Owner::World | Owner::Server(..) => (None, 0),
                Owner::Client(client)
                | Owner::Clients(client, _)
                | Owner::ServerOfClient(_, _, client) => (None, 1 + client),
            }
        };
        let mut members: BTreeMap<Key, Vec<u16>> = BTreeMap::new();
        for (slot, known) in (0..).zip(slots) {
            members.entry(key(known.owner)).or_default().push(slot);
        }
        let mut blocks = Blocks {
            all: Vec::new(),
            sorts: Vec::new(),
            places: vec![(0, 0); slots.len()],
            changes: Vec::new(),
            numbers: HashMap::default(),
        };
        let mut sorts: HashMap<(Key, Vec<SlotType>), usize> = HashMap::new();
        for ((service, number), slots_here) in members {
            let meaning: Vec<SlotType> = slots_here
                .iter()
                .map(|slot| slots[usize::from(*slot)].meaning)
                .collect();
            let like = (service, if service.is_some() { 0 } else { number });
            let lists = lists(system, &slots_here);
            let sort = *sorts.entry((like, meaning.clone())).or_insert_with(|| {
                blocks.sorts.push(Sort::new(meaning, lists));
                blocks.sorts.len() - 1
            });
            for (at, slot) in slots_here.iter().enumerate() {
                blocks.places[usize::from(*slot)] = (blocks.all.len(), at);
            }
            blocks.all.push(Block {
                slots: slots_here,
                sort,
            });
        }
        blocks
    }

    /// Encodes a state as one value per block.
    pub(super) fn cut(&mut self, state: &Slots) -> Vec<u32> {
        let sorts = &mut self.sorts;
        let blocks = self.all.iter().map(|block| {
            let value = block.slots.iter().map(|slot| state[usize::from(*slot)]);
            sorts[block.sort].number_of(value.collect())
        });
        blocks.collect()
    }

    pub(super) fn write(&self, block: usize, value: u32, state: &mut Slots) {
        let Block { slots, sort } = &self.all[block];
        let value = &self.sorts[*sort].values[value as usize];
        for (slot, number) in slots.iter().zip(value) {
            state[usize::from(*slot)] = *number;
        }
    }

    /// Interns the difference between two states in one block.
    pub(super) fn change(&mut self, block: usize, before: &Slots, after: &Slots) -> u32 {
        let slots = self.all[block].slots.iter().enumerate();
        let changed = slots.filter_map(|(at, slot)| {
            let new = after[usize::from(*slot)];
            (new != before[usize::from(*slot)]).then_some((at, new))
        });
        let change: Change = changed.collect();
        if let Some(known) = self.numbers.get(&change) {
            return *known;
        }
        let new = number(self.changes.len());
        self.changes.push(change.clone());
        self.numbers.insert(change, new);
        new
    }

    /// Applies a change to a value.
    #[inline]
    pub(super) fn after(&mut self, sort: usize, change: u32, value: u32) -> u32 {
        let changes = &self.changes[change as usize];
        let sort = &mut self.sorts[sort];
        if let Some(known) = sort.changed.get(&(change, value)) {
            return *known;
        }
        let mut new = sort.values[value as usize].clone();
        for (at, number) in changes {
            new[*at] = *number;
        }
        let after = sort.number_of(new);
        sort.changed.insert((change, value), after);
        after
    }
}

impl Sort {
    fn new(meaning: Vec<SlotType>, lists: Vec<Range<usize>>) -> Sort {
        Sort {
            values: Vec::new(),
            numbers: HashMap::default(),
            meaning,
            lists,
            changed: HashMap::default(),
        }
    }

    pub(super) fn number_of(&mut self, mut value: Box<[u16]>) -> u32 {
        for list in &self.lists {
            value[list.clone()].sort_unstable();
        }
        if let Some(known) = self.numbers.get(&value) {
            return *known;
        }
        let new = number(self.values.len());
        self.values.push(value.clone());
        self.numbers.insert(value, new);
        new
    }
}

fn lists(system: &dyn NextState, slots: &[u16]) -> Vec<Range<usize>> {
    let lists = system.lists().iter().filter_map(|list| {
        let begin = slots.iter().position(|slot| *slot == list.start)?;
        Some(begin..begin + list.len())
    });
    lists.collect()
}

//! States as short vectors: what belongs together is one number.
//!
//! A block is what belongs to one server of several, to one client, or to nobody. Whatever stands in it is
//! one value, and has a number. Blocks of servers that have the same slots share their values.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::ops::Range;

use fencepost_semantics::next_state::{NextState, Owner, SlotType, Slots};
use foldhash::fast::FixedState;

use super::mdd::number;

/// What a step changes in a block: positions there, and what stands there afterwards.
pub(super) type Change = Vec<(usize, u16)>;

/// How a state is cut into blocks, and all values that they were seen to have.
#[derive(Debug)]
pub(super) struct Blocks {
    pub(super) all: Vec<Block>,
    pub(super) sorts: Vec<Sort>,
    /// For each slot its block, and where it stands there.
    pub(super) places: Vec<(usize, usize)>,
    changes: Vec<Change>,
    numbers: HashMap<Change, u32, FixedState>,
}

#[derive(Debug)]
pub(super) struct Block {
    pub(super) slots: Vec<u16>,
    /// With which others it shares its values.
    pub(super) sort: usize,
}

/// The values of blocks that have the same slots.
#[derive(Debug)]
pub(super) struct Sort {
    pub(super) values: Vec<Box<[u16]>>,
    numbers: HashMap<Box<[u16]>, u32, FixedState>,
    pub(super) meaning: Vec<SlotType>,
    /// Where there are sorted lists.
    lists: Vec<Range<usize>>,
    /// What changes made of values.
    changed: HashMap<(u32, u32), u32, FixedState>,
}

/// To which block a slot belongs, and with which others that shares its values.
type Key = (Option<u8>, u8);

impl Blocks {
    /// How the states of these rules are cut.
    pub(super) fn new(rules: &dyn NextState) -> Blocks {
        let slots = rules.slots();
        let several: BTreeSet<u8> = slots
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
        let mut sorts: BTreeMap<(Key, Vec<SlotType>), usize> = BTreeMap::new();
        for ((service, number), slots_here) in members {
            let meaning: Vec<SlotType> = slots_here
                .iter()
                .map(|slot| slots[usize::from(*slot)].meaning)
                .collect();
            let like = (service, if service.is_some() { 0 } else { number });
            let lists = lists(rules, &slots_here);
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

    /// The numbers of the blocks of a state.
    pub(super) fn cut(&mut self, state: &Slots) -> Vec<u32> {
        let sorts = &mut self.sorts;
        let blocks = self.all.iter().map(|block| {
            let value = block.slots.iter().map(|slot| state[usize::from(*slot)]);
            sorts[block.sort].number_of(value.collect())
        });
        blocks.collect()
    }

    /// Writes the value of a block into a state.
    pub(super) fn write(&self, block: usize, value: u32, state: &mut Slots) {
        let Block { slots, sort } = &self.all[block];
        let value = &self.sorts[*sort].values[value as usize];
        for (slot, number) in slots.iter().zip(value) {
            state[usize::from(*slot)] = *number;
        }
    }

    /// What is not the same in a block of two states, as a number.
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

    /// What a change makes of a value.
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

    /// The number of a value.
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

/// Where sorted lists stand among these slots.
fn lists(rules: &dyn NextState, slots: &[u16]) -> Vec<Range<usize>> {
    let lists = rules.lists().iter().filter_map(|list| {
        let begin = slots.iter().position(|slot| *slot == list.start)?;
        Some(begin..begin + list.len())
    });
    lists.collect()
}

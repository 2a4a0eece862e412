//! Translates between the slots of a compiled model and the fields of an abstract state.
//!
//! A proof for any number of clients works on abstract states, which have the global state and only a few clients (see `mod.rs`).
//! A *slot* is one variable of the compiled model. Most *fields* are slots. The other fields replace slots whose value depends on all
//! clients, so that a client can be left out by dropping its fields.
//!
//! - A field's *sort* says what kind of value it holds. Of names, ids, counters, grants and places, only equality or order matters.
//!   Their values start at `FIRST` in an abstract state, and *normalisation* renumbers them. In a slot, all but counters start at 1,
//!   and 0 means none.
//! - A *hidden* client is a client that the abstract state leaves out, although a variable may name it.
//! - The *open queue* is a queue of clients of which only the head and the places of the visible clients are kept.
//! - A *grant* is one period in which a client has the lock. A grant is *overtaken* if a write has been made under a later grant.

use fencepost_compiler::Compiled;
use fencepost_language::program::ClientId;
use fencepost_semantics::next_state::{IDS_PER_POOL, NextState, Owner, SlotType};
use smallvec::SmallVec;

use super::Unsupported;
use super::queue::{OpenQueue, QueueSlots};
use super::shape::{FIRST, Shape, Sort};

/// Where the value of a field comes from. A `usize` is a slot.
#[derive(Clone, Copy, Debug)]
enum Field {
    Slot(usize),
    /// The name of a client.
    Name(ClientId),
    /// The first member of the open queue.
    Head,
    /// The place of a client in the open queue.
    Place(ClientId),
    /// The latest grant in the order with this index, whether or not any client, thread or message still uses that grant.
    Latest(usize),
    /// Whether a grant is overtaken. The first slot has the grant's rank, and the second has the highest rank that is overtaken.
    IsOvertaken(usize, usize),
}

/// The slots for the order of one lock's grants.
#[derive(Debug)]
struct Order {
    /// The slots with the rank of the grant of each client, thread, handler and message. Rank 1 is the oldest grant in use.
    ranks: Vec<usize>,
    /// The slot that says whether the highest rank is the latest grant.
    newest: usize,
    /// For each guarded value, the slot with the highest rank that is overtaken.
    overtaken: Vec<usize>,
}

impl Order {
    fn highest(&self, state: &[u16]) -> u16 {
        self.ranks.iter().map(|it| state[*it]).max().unwrap_or(0)
    }
}

/// The fields of the first few clients of a compiled model. Its other clients exist only so that variables can name them.
#[derive(Debug)]
pub(super) struct Codec {
    pub(super) shape: Shape,
    pub(super) queue: Option<QueueSlots>,
    /// The global fields, and then the fields of each client. Each has its source (`.0`) and its sort (`.1`).
    fields: Vec<(Field, Sort)>,
    orders: Vec<Order>,
    initial: Vec<u16>,
    /// How many ids of a pool can be in use.
    ids_per_pool: u16,
}

impl Codec {
    pub(super) fn new(
        model: &Compiled,
        clients: u8,
        queue: Option<&OpenQueue>,
    ) -> Result<Codec, Unsupported> {
        let system = model.system();
        let slot = |it: &u16| usize::from(system.monitor_slots.start + it);
        let orders = system.monitors.grant_orders().map(|it| Order {
            ranks: it.ranks.iter().map(slot).collect(),
            newest: slot(&it.newest),
            overtaken: it.overtaken.iter().map(slot).collect(),
        });
        let mut codec = Codec {
            shape: Shape::default(),
            queue: queue.map(|it| it.slots(model)).transpose()?,
            fields: Vec::new(),
            orders: orders.collect(),
            initial: model.initial(),
            ids_per_pool: system.fresh_id - 1,
        };
        codec.shape.global = codec.add_fields(model, None)?;
        for client in (0..clients).map(ClientId) {
            let sorts = codec.add_fields(model, Some(client))?;
            if client > ClientId(0) && sorts != codec.shape.client {
                return Err(Unsupported::asymmetry());
            }
            codec.shape.client = sorts;
        }
        Ok(codec)
    }

    /// Appends the fields of a client, or the global fields if `client` is `None`, and returns their sorts.
    fn add_fields(
        &mut self,
        model: &Compiled,
        client: Option<ClientId>,
    ) -> Result<Vec<Sort>, Unsupported> {
        let mut fields = Vec::from_iter(client.map(|it| (Field::Name(it), Sort::Name)));
        if self.queue.is_some() {
            let place = client.map(|it| (Field::Place(it), Sort::Place));
            fields.push(place.unwrap_or((Field::Head, Sort::Name)));
        }
        let violated = model.violated().map(usize::from);
        for (index, slot) in model.slots().iter().enumerate() {
            let unsupported = || Unsupported::new(format!("the variable `{}`", slot.name));
            let owner = match slot.owner {
                Owner::World | Owner::Server(..) => None,
                Owner::Client(it) | Owner::ServerOfClient(_, _, it) => Some(it),
                Owner::Clients(..) => return Err(unsupported()),
            };
            let is_queue = self.queue.as_ref().is_some_and(|it| it.contains(index));
            if owner != client || is_queue || Some(index) == violated {
                continue;
            }
            if let Some(of_order) = self.order_fields(index) {
                fields.extend(of_order);
                continue;
            }
            // The numbers in these patterns are the offsets with which the values are stored. Other offsets are not supported.
            let sort = match slot.meaning {
                SlotType::Plain | SlotType::Server(..) => Sort::Plain(slot.most),
                SlotType::Client(1) => Sort::Name,
                SlotType::Id(0) => Sort::Id,
                SlotType::Rank(class, FIRST) => Sort::Counter(class),
                _ => return Err(unsupported()),
            };
            fields.push((Field::Slot(index), sort));
        }
        self.fields.extend(&fields);
        Ok(fields.into_iter().map(|it| it.1).collect())
    }

    /// The fields that replace a slot, if it belongs to an order of grants.
    fn order_fields(&self, slot: usize) -> Option<Vec<(Field, Sort)>> {
        self.orders.iter().enumerate().find_map(|(index, order)| {
            if order.ranks.contains(&slot) {
                let flags = order.overtaken.iter();
                let flags = flags.map(|it| (Field::IsOvertaken(slot, *it), Sort::Plain(1)));
                Some(
                    flags
                        .chain([(Field::Slot(slot), Sort::Grant(index))])
                        .collect(),
                )
            } else if order.newest == slot {
                Some(vec![(Field::Latest(index), Sort::Grant(index))])
            } else {
                order.overtaken.contains(&slot).then(Vec::new)
            }
        })
    }

    /// The abstract state, before normalisation. Names, ids and counters have the same numbers in a state and in its
    /// successors.
    pub(super) fn decode(&self, state: &[u16]) -> Vec<u16> {
        let shifted = |value: u16| if value == 0 { 0 } else { value - 1 + FIRST };
        let members = self.queue.as_ref().map_or(&[][..], |it| it.members(state));
        let value = |&(field, sort): &(Field, Sort)| match (field, sort) {
            (Field::Slot(slot), Sort::Plain(_) | Sort::Counter(_)) => state[slot],
            (Field::Slot(slot), _) => shifted(state[slot]),
            (Field::Name(client), _) => u16::from(client) + FIRST,
            (Field::Head, _) => members.first().map_or(0, |it| shifted(*it)),
            (Field::Place(client), _) => {
                let mut places = (FIRST..).zip(members);
                let place = places.find(|it| *it.1 == u16::from(client) + 1);
                place.map_or(0, |it| it.0)
            }
            (Field::Latest(order), _) => {
                let order = &self.orders[order];
                // If no slot has the latest grant, that grant lies just above the highest rank.
                shifted((order.highest(state) + 1 - state[order.newest]).max(1))
            }
            (Field::IsOvertaken(rank, highest), _) => {
                (1..=state[highest]).contains(&state[rank]).into()
            }
        };
        self.fields.iter().map(value).collect()
    }

    /// A state of the compiled model for a normalised abstract state. Each hidden name becomes another client.
    pub(super) fn encode(&self, values: &[u16]) -> Vec<u16> {
        let fields = || self.fields.iter().copied().zip(values.iter().copied());
        // Each item is a field with its sort, and then the field's value. The visible clients get the first numbers.
        let own = fields().filter(|it| matches!(it.0.0, Field::Name(_)));
        let mut names: SmallVec<u16, 16> = own.map(|it| it.1).collect();
        let mut state = self.initial.clone();
        // The members of the open queue, each as its place and its client.
        let mut members = SmallVec::<(u16, u16), 4>::new();
        for ((field, sort), value) in fields() {
            let value = match sort {
                _ if value < FIRST => value,
                Sort::Plain(_) | Sort::Counter(_) => value,
                Sort::Grant(_) | Sort::Place => value - FIRST + 1,
                Sort::Name => {
                    if !names.contains(&value) {
                        names.push(value);
                    }
                    (1..)
                        .zip(&names)
                        .find(|it| *it.1 == value)
                        .map_or(0, |it| it.0)
                }
                // No code can tell which pool an id is from.
                Sort::Id => {
                    let index = value - FIRST;
                    index / self.ids_per_pool * IDS_PER_POOL + index % self.ids_per_pool + 1
                }
            };
            match field {
                Field::Slot(slot) => state[slot] = value,
                Field::Head if value > 0 => members.push((0, value)),
                Field::Place(client) if value > 0 => members.push((value, u16::from(client) + 1)),
                _ => {}
            }
        }
        // These fields depend on the ranks, so they are written after all slots.
        for ((field, _), value) in fields() {
            match field {
                Field::Latest(order) => {
                    let order = &self.orders[order];
                    state[order.newest] = (order.highest(&state) + FIRST - 1 == value).into();
                }
                Field::IsOvertaken(rank, highest) if value > 0 => {
                    state[highest] = state[highest].max(state[rank]);
                }
                _ => {}
            }
        }
        if let Some(queue) = &self.queue {
            members.sort_unstable();
            members.dedup_by_key(|it| it.1);
            members
                .iter()
                .for_each(|it| queue.insert(&mut state, usize::MAX, it.1));
        }
        state
    }

    /// The highest number of a client that a state names, counting from 1.
    pub(super) fn last_name(&self, state: &[u16]) -> u16 {
        let fields = self.fields.iter().zip(self.decode(state));
        let names = fields.filter(|it| it.0.1 == Sort::Name).map(|it| it.1);
        names.max().unwrap_or(FIRST) - FIRST + 1
    }

    /// Whether the compiled model has room for the ids of a normalised state.
    pub(super) fn has_room_for_ids(&self, state: &[u16]) -> bool {
        self.fields.iter().all(|it| match *it {
            (Field::Slot(slot), Sort::Id) => state[slot] % IDS_PER_POOL <= self.ids_per_pool,
            _ => true,
        })
    }
}

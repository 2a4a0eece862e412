//! Symmetry reduction over interchangeable clients and servers (scalarsets: Ip and Dill, "Better
//! Verification Through Symmetry", 1996).
//!
//! Clients are rows of slots and servers are columns; values that refer to them are permuted too.
//! The model guarantees that permutations preserve executions, faults and violations.
//!
//! Clients are sorted by a permutation-invariant hash. For each order of tied clients the server
//! columns are sorted, and the least state is the representative. Beyond [`MAX_ORDERS`] an orbit
//! may have several representatives. That only costs time, since the choice depends on the state
//! alone.

use std::hash::{BuildHasher, Hasher};
use std::ops::Range;
use std::sync::Arc;

use fencepost_semantics::next_state::{IDS_PER_POOL, NextState, Owner, Slot, SlotType, Slots};
use foldhash::fast::FixedState;

use super::Reductions;
use super::pack::{ExpandError, Packing};

const MAX_ORDERS: usize = 120;

const CACHE_SIZE: usize = 1 << 14;

#[derive(Debug)]
pub(super) struct Symmetry {
    packing: Arc<Packing>,
    clients: usize,
    /// Classes of interchangeable clients.
    classes: Vec<Vec<usize>>,
    /// The slots of each client, including its entries at servers.
    rows: Vec<Vec<u16>>,
    /// The slots of each pair of clients.
    pairs: Vec<Vec<Vec<u16>>>,
    /// Per symmetric service, the slots of each server.
    columns: Vec<Vec<Vec<u16>>>,
    /// Per symmetric service, `(slot, offset)` of references to its servers.
    servers_in: Vec<Vec<(u16, u16)>>,
    /// `(slot, offset)` of references to clients.
    clients_in: Vec<(u16, u16)>,
    /// `(slot, offset)` of ids, which encode the client that created them.
    ids_in: Vec<(u16, u16)>,
    /// Slot ranges that are kept sorted.
    lists: Vec<Range<u16>>,
    /// Slots that hold sets of clients.
    sets_in: Vec<u16>,
    /// A hash salt per slot, equal for slots that a permutation can exchange.
    place: Vec<u64>,
    /// Whether each slot refers to a client or server.
    is_reference: Vec<bool>,
    cache: Cache,
    scratch: Scratch,
}

#[derive(Debug, Default)]
struct Scratch {
    state: Vec<u16>,
    sorted: Vec<u16>,
    best: Vec<u16>,
    other: Vec<u16>,
    spare: Vec<u16>,
    keys: Vec<u64>,
    order: Vec<usize>,
}

/// Direct-mapped cache of representatives.
#[derive(Debug)]
struct Cache {
    words: usize,
    /// Each entry is a state followed by its representative.
    pairs: Vec<u64>,
    is_used: Vec<bool>,
}

impl Symmetry {
    pub(super) fn new(
        rules: &dyn NextState,
        packing: &Arc<Packing>,
        reductions: Reductions,
    ) -> Symmetry {
        let slots = rules.slots();
        let mut classes: Vec<Vec<usize>> = Vec::new();
        if reductions.clients && merges_clients(rules) {
            let sets = rules.like_clients().iter();
            classes = sets
                .map(|set| set.iter().map(|client| usize::from(*client)).collect())
                .collect();
        }
        let services: &[u8] = if reductions.servers {
            rules.like_servers()
        } else {
            &[]
        };
        let mut symmetry = Symmetry {
            packing: Arc::clone(packing),
            clients: classes
                .iter()
                .flatten()
                .map(|client| client + 1)
                .max()
                .unwrap_or(0),
            classes,
            rows: Vec::new(),
            pairs: Vec::new(),
            columns: vec![Vec::new(); services.len()],
            servers_in: vec![Vec::new(); services.len()],
            clients_in: Vec::new(),
            ids_in: Vec::new(),
            lists: rules.lists().to_vec(),
            sets_in: Vec::new(),
            place: vec![0; slots.len()],
            is_reference: vec![false; slots.len()],
            cache: Cache::new(packing.words()),
            scratch: Scratch::default(),
        };
        for (number, slot) in (0..).zip(slots) {
            symmetry.add(number, slot.owner, slot.meaning, services);
        }
        symmetry.assign_salts(slots, services);
        let clients = symmetry.rows.len().max(symmetry.pairs.len());
        symmetry.clients = symmetry.clients.max(clients);
        symmetry
    }

    /// Whether every state is its own representative.
    pub(super) fn is_trivial(&self) -> bool {
        self.classes.is_empty() && self.columns.is_empty()
    }

    fn add(&mut self, slot: u16, owner: Owner, meaning: SlotType, services: &[u8]) {
        let service_at = |service| services.iter().position(|other| *other == service);
        let server = match owner {
            Owner::Server(service, server) | Owner::ServerOfClient(service, server, _) => {
                service_at(service).map(|at| (at, usize::from(server)))
            }
            Owner::World | Owner::Client(_) | Owner::Clients(..) => None,
        };
        if let Some((at, server)) = server {
            get_or_extend(&mut self.columns[at], server).push(slot);
        }
        match owner {
            Owner::Client(client) | Owner::ServerOfClient(_, _, client) => {
                get_or_extend(&mut self.rows, client.into()).push(slot);
            }
            Owner::Clients(one, other) => {
                let row = get_or_extend(&mut self.pairs, one.into());
                get_or_extend(row, other.into()).push(slot);
            }
            Owner::World | Owner::Server(..) => {}
        }
        let at = usize::from(slot);
        match meaning {
            SlotType::Client(offset) => self.clients_in.push((slot, offset)),
            SlotType::Clients => self.sets_in.push(slot),
            SlotType::Id(offset) | SlotType::WeakId(offset) => self.ids_in.push((slot, offset)),
            SlotType::Server(service, offset) => {
                let Some(service) = service_at(service) else {
                    return;
                };
                self.servers_in[service].push((slot, offset));
            }
            SlotType::Plain | SlotType::Rank(..) | SlotType::WeakRank(..) => return,
        }
        self.is_reference[at] = true;
    }

    fn assign_salts(&mut self, slots: &[Slot], services: &[u8]) {
        let mut owners: Vec<(u64, u64)> = Vec::new();
        for slot in slots {
            let permuted = |service: u8, server: u8| match services.contains(&service) {
                true => u64::from(service) << 8,
                false => u64::from(service) << 8 | (1 + u64::from(server)),
            };
            // Omit the client index, so that keys are permutation-invariant.
            let owner = match slot.owner {
                Owner::World => 0,
                Owner::Server(service, server) => 1 << 32 | permuted(service, server),
                Owner::Client(_) => 2 << 32,
                Owner::ServerOfClient(service, server, _) => 3 << 32 | permuted(service, server),
                Owner::Clients(..) => 4 << 32,
            };
            owners.push((owner, 0));
        }
        // Each slot's index among those of its owner.
        for at in 0..slots.len() {
            let earlier = (0..at).filter(|other| slots[*other].owner == slots[at].owner);
            owners[at].1 = earlier.count() as u64;
        }
        for list in &self.lists {
            let list = usize::from(list.start)..usize::from(list.end);
            if let Some(first) = owners.get(list.start).copied() {
                owners[list].fill(first);
            }
        }
        for (place, owner) in self.place.iter_mut().zip(owners) {
            *place = FixedState::with_seed(0).hash_one(owner);
        }
    }

    /// Replaces a packed state by its symmetry representative.
    pub(super) fn canonicalise(&mut self, packed: &mut [u64]) -> Result<(), ExpandError> {
        if self.is_trivial() {
            return Ok(());
        }
        let place = self.cache.place(packed);
        if self.cache.recall(place, packed) {
            return Ok(());
        }
        let mut scratch = std::mem::take(&mut self.scratch);
        self.packing.unpack(packed, &mut scratch.state);
        self.find(&mut scratch);
        let found = self.remember(place, packed, &scratch.best);
        self.scratch = scratch;
        found
    }

    fn remember(
        &mut self,
        place: usize,
        packed: &mut [u64],
        best: &Slots,
    ) -> Result<(), ExpandError> {
        let words = packed.len();
        self.cache.pairs[place * 2 * words..][..words].copy_from_slice(packed);
        self.packing.pack(best, packed)?;
        self.cache.pairs[(place * 2 + 1) * words..][..words].copy_from_slice(packed);
        self.cache.is_used[place] = true;
        Ok(())
    }

    /// Writes the representative of `scratch.state` to `scratch.best`.
    fn find(&self, scratch: &mut Scratch) {
        let clients = self.clients;
        scratch.order.clear();
        scratch.order.extend(0..clients);
        scratch.sorted.clone_from(&scratch.state);
        let mut ties: Vec<Vec<usize>> = Vec::new();
        if !self.classes.is_empty() {
            self.write_keys(&scratch.state, &mut scratch.keys);
            for class in &self.classes {
                let mut by_key = class.clone();
                by_key.sort_by_key(|client| scratch.keys[*client]);
                for (place, member) in class.iter().zip(&by_key) {
                    scratch.order[*place] = *member;
                }
                let mut start = 0;
                for end in 1..=class.len() {
                    let key = |at: usize| scratch.keys[by_key[at]];
                    if end == class.len() || key(end) != key(start) {
                        if end - start > 1 {
                            ties.push(class[start..end].to_vec());
                        }
                        start = end;
                    }
                }
            }
            if !scratch.order.is_sorted() {
                self.permute(&scratch.state, &scratch.order, &mut scratch.sorted);
            }
        }
        ties.retain(|tie| self.differ(tie, scratch));
        scratch.best.clone_from(&scratch.sorted);
        self.sort_columns(&mut scratch.best, &mut scratch.spare);
        if ties.is_empty() {
            return;
        }
        for order in orders(clients, &ties).iter().skip(1) {
            self.permute(&scratch.sorted, order, &mut scratch.other);
            self.sort_columns(&mut scratch.other, &mut scratch.spare);
            if scratch.other < scratch.best {
                std::mem::swap(&mut scratch.other, &mut scratch.best);
            }
        }
    }

    /// Whether swapping tied clients changes the state.
    fn differ(&self, tie: &[usize], scratch: &mut Scratch) -> bool {
        let clients = self.clients;
        tie.windows(2).any(|pair| {
            let mut order: Vec<_> = (0..clients).collect();
            order.swap(pair[0], pair[1]);
            self.permute(&scratch.sorted, &order, &mut scratch.other);
            scratch.other != scratch.sorted
        })
    }

    /// Computes each client's permutation-invariant hash.
    fn write_keys(&self, state: &Slots, keys: &mut Vec<u64>) {
        let clients = self.clients;
        keys.clear();
        keys.resize(clients, 0);
        let hash = |words: &[u64]| {
            let mut hasher = FixedState::with_seed(0).build_hasher();
            words.iter().for_each(|word| hasher.write_u64(*word));
            hasher.finish()
        };
        let of = |slot: u16| {
            (
                self.place[usize::from(slot)],
                u64::from(state[usize::from(slot)]),
            )
        };
        let plain = |slot: &u16| !self.is_reference[usize::from(*slot)];
        for (client, row) in self.rows.iter().enumerate() {
            for (place, number) in row.iter().filter(|slot| plain(slot)).map(|slot| of(*slot)) {
                keys[client] = keys[client].wrapping_add(hash(&[place, number]));
            }
        }
        for (one, row) in self.pairs.iter().enumerate() {
            for (other, pair) in row.iter().enumerate() {
                for (place, number) in pair.iter().filter(|slot| plain(slot)).map(|slot| of(*slot))
                {
                    let own = u64::from(one == other);
                    keys[one] = keys[one].wrapping_add(hash(&[place, number, own, 1]));
                    keys[other] = keys[other].wrapping_add(hash(&[place, number, own, 2]));
                }
            }
        }
        for (slot, offset) in &self.clients_in {
            let (place, number) = of(*slot);
            let named = usize::try_from(number)
                .ok()
                .and_then(|n| n.checked_sub((*offset).into()));
            if let Some(key) = named.and_then(|client| keys.get_mut(client)) {
                *key = key.wrapping_add(hash(&[place, 3]));
            }
        }
        for (slot, offset) in &self.ids_in {
            let (place, value) = of(*slot);
            let id = value.saturating_sub((*offset).into());
            let maker = usize::try_from(id / u64::from(IDS_PER_POOL)).unwrap_or(usize::MAX);
            if let Some(key) = keys.get_mut(maker).filter(|_| id > 0) {
                *key = key.wrapping_add(hash(&[place, 5, id % u64::from(IDS_PER_POOL)]));
            }
        }
        for slot in &self.sets_in {
            let (place, set) = of(*slot);
            let members = keys
                .iter_mut()
                .enumerate()
                .filter(|(client, _)| set >> client & 1 == 1);
            for (_, key) in members {
                *key = key.wrapping_add(hash(&[place, 4]));
            }
        }
    }

    /// Moves client `order[i]` to position `i`.
    fn permute(&self, state: &Slots, order: &[usize], to: &mut Vec<u16>) {
        to.clear();
        to.extend_from_slice(state);
        let mut moves = |to_row: &[u16], from_row: &[u16]| {
            for (new, old) in to_row.iter().zip(from_row) {
                to[usize::from(*new)] = state[usize::from(*old)];
            }
        };
        for (new, old) in order.iter().enumerate().filter(|(new, old)| new != *old) {
            if let (Some(new), Some(old)) = (self.rows.get(new), self.rows.get(*old)) {
                moves(new, old);
            }
        }
        for (one, row) in self.pairs.iter().enumerate() {
            for (other, pair) in row.iter().enumerate() {
                let old = self
                    .pairs
                    .get(order[one])
                    .and_then(|row| row.get(order[other]));
                moves(pair, old.map_or(pair, |old| old));
            }
        }
        let mut renamed = [0_u16; 64];
        for (new, old) in order.iter().enumerate() {
            if let Some(renamed) = renamed.get_mut(*old) {
                *renamed = super::pack::narrow(new);
            }
        }
        for (slot, offset) in &self.clients_in {
            let value = &mut to[usize::from(*slot)];
            let client = value.checked_sub(*offset).map(usize::from);
            if let Some(client) = client.filter(|client| *client < order.len()) {
                *value = offset + renamed[client];
            }
        }
        for (slot, offset) in &self.ids_in {
            let value = &mut to[usize::from(*slot)];
            let id = value.saturating_sub(*offset);
            let maker = usize::from(id / IDS_PER_POOL);
            if id > 0 && maker < order.len() {
                *value = offset + renamed[maker] * IDS_PER_POOL + id % IDS_PER_POOL;
            }
        }
        for slot in &self.sets_in {
            let value = &mut to[usize::from(*slot)];
            let members = (0..order.len()).filter(|client| *value >> client & 1 == 1);
            let known = u16::try_from((1_u32 << order.len().min(16)) - 1).unwrap_or(u16::MAX);
            *value = members.fold(*value & !known, |set, client| set | 1 << renamed[client]);
        }
        for list in &self.lists {
            to[usize::from(list.start)..usize::from(list.end)].sort_unstable();
        }
    }

    /// Sorts each service's server columns and updates references to them.
    fn sort_columns(&self, state: &mut Slots, spare: &mut Vec<u16>) {
        for (columns, named) in self.columns.iter().zip(&self.servers_in) {
            let column = |state: &Slots, server: usize| -> smallvec::SmallVec<[u16; 16]> {
                let own = columns[server].iter().map(|slot| state[usize::from(*slot)]);
                let is_referenced = named.iter().map(|(slot, offset)| {
                    let value = usize::from(state[usize::from(*slot)]);
                    u16::from(value == usize::from(*offset) + server)
                });
                own.chain(is_referenced).collect()
            };
            let mut order: smallvec::SmallVec<[usize; 8]> = (0..columns.len()).collect();
            if order.is_sorted_by_key(|server| column(state, *server)) {
                continue;
            }
            order.sort_by_cached_key(|server| column(state, *server));
            spare.clear();
            spare.extend_from_slice(state);
            for (new, old) in columns.iter().zip(&order) {
                for (to, from) in new.iter().zip(&columns[*old]) {
                    state[usize::from(*to)] = spare[usize::from(*from)];
                }
            }
            for (slot, offset) in named {
                let value = &mut state[usize::from(*slot)];
                let old = value.checked_sub(*offset).map(usize::from);
                let new = old.and_then(|old| order.iter().position(|other| *other == old));
                if let Some(new) = new {
                    *value = offset + super::pack::narrow(new);
                }
            }
        }
    }
}

impl Cache {
    fn new(words: usize) -> Cache {
        Cache {
            words,
            pairs: Vec::new(),
            is_used: Vec::new(),
        }
    }

    fn place(&mut self, state: &[u64]) -> usize {
        if self.is_used.is_empty() {
            self.pairs.resize(CACHE_SIZE * 2 * self.words, 0);
            self.is_used.resize(CACHE_SIZE, false);
        }
        let hash = super::store::hash(state) >> (u64::BITS - CACHE_SIZE.ilog2());
        usize::try_from(hash).unwrap_or(0)
    }

    /// Replaces a state by its cached representative, if there is one.
    fn recall(&self, place: usize, state: &mut [u64]) -> bool {
        let words = self.words;
        let pair = &self.pairs[place * 2 * words..][..2 * words];
        let is_it = self.is_used[place] && pair[..words] == *state;
        if is_it {
            state.copy_from_slice(&pair[words..]);
        }
        is_it
    }
}

/// Whether client symmetry applies. [`super::cycles`] explains what liveness checks need for it.
pub(super) fn merges_clients(rules: &dyn NextState) -> bool {
    let are_several = rules.like_clients().iter().any(|set| set.len() > 1);
    // A permutation may swap two fairness conditions of one loop, which a family's union does not cover.
    are_several && rules.loops().iter().all(|wanted| wanted.fair.len() <= 1)
}

/// Up to [`MAX_ORDERS`] permutations within the ties, starting with the identity.
fn orders(clients: usize, ties: &[Vec<usize>]) -> Vec<Vec<usize>> {
    let mut orders = vec![(0..clients).collect::<Vec<_>>()];
    for tie in ties {
        for place in 1..tie.len() {
            if orders.len() * (place + 1) > MAX_ORDERS {
                return orders;
            }
            let known = orders.clone();
            for other in 0..place {
                orders.extend(known.iter().map(|order| {
                    let mut order = order.clone();
                    order.swap(tie[place], tie[other]);
                    order
                }));
            }
        }
    }
    orders
}

fn get_or_extend<T: Default>(list: &mut Vec<T>, at: usize) -> &mut T {
    if list.len() <= at {
        list.resize_with(at + 1, T::default);
    }
    &mut list[at]
}

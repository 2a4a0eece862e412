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

mod layout;
#[cfg(test)]
mod tests;

use fencepost_semantics::next_state::{IDS_PER_POOL, NextState, Owner, SlotType};
use smallvec::SmallVec;

use self::layout::{Layout, Reference, Span};
use super::Reductions;
use super::pack::{Packing, narrow, sort_fields};
use super::word::mix;

const MAX_ORDERS: usize = 120;

/// A permutation: the client or server that moves to each position.
type Order = SmallVec<[usize; 8]>;

#[derive(Debug)]
pub(super) struct Symmetry {
    layout: Layout,
    /// For each state, a permutation-invariant hash of each client, then one word for references to nobody.
    keys: Vec<u64>,
    /// The hash of one cell in each state.
    hashes: Vec<u64>,
    /// Scratch states.
    sorted: Vec<u64>,
    other: Vec<u64>,
    spare: Vec<u64>,
}

impl Symmetry {
    pub(super) fn new(
        system: &dyn NextState,
        packing: &Packing,
        reductions: Reductions,
    ) -> Symmetry {
        let classes = match reductions.clients && merges_clients(system) {
            true => system.like_clients(),
            false => &[],
        };
        let mut services = system.like_servers().to_vec();
        services.retain(|it| reductions.servers && is_sortable(system, *it));
        let layout = match classes.is_empty() && services.is_empty() {
            true => Some(Layout::default()),
            false => Layout::new(system, packing, classes, &services),
        };
        debug_assert!(layout.is_some(), "symmetric owners have different slots");
        let layout = layout.unwrap_or_default();
        let state = vec![0; packing.words()];
        Symmetry {
            keys: Vec::new(),
            hashes: Vec::new(),
            layout,
            sorted: state.clone(),
            other: state.clone(),
            spare: state,
        }
    }

    /// Replaces concatenated packed states by their representatives.
    pub(super) fn canonicalise(&mut self, states: &mut [u64]) {
        if self.layout.classes.is_empty() && self.layout.services.is_empty() {
            return;
        }
        let words = self.spare.len();
        if !self.layout.classes.is_empty() {
            self.write_keys(states);
        }
        for (index, state) in states.chunks_exact_mut(words).enumerate() {
            let key = |client: &usize| self.keys[index * (self.layout.rows.len() + 1) + client];
            let is_ascending = |class: &Vec<usize>| {
                let pairs = class.iter().zip(&class[1..]);
                pairs.fold(true, |all, (one, next)| all & (key(one) < key(next)))
            };
            match self.layout.classes.iter().all(is_ascending) {
                true => self.layout.sort_servers(state, &mut self.spare),
                false => self.sort(state, index),
            }
        }
    }

    fn write_keys(&mut self, states: &[u64]) {
        let Symmetry {
            layout,
            keys,
            hashes,
            spare,
            ..
        } = self;
        let (states, clients) = (states.chunks_exact(spare.len()), layout.rows.len());
        keys.clear();
        keys.resize(states.len() * (clients + 1), 0);
        let add = |keys: &mut [u64], client: u16, hash: u64| {
            let key = &mut keys[clients.min(client.into())];
            *key = key.wrapping_add(hash);
        };
        for cell in &layout.cells {
            hashes.clear();
            hashes.resize(states.len(), cell.salt);
            for span in cell.spans.iter().copied().filter(|it| it.plain != 0) {
                let width = u64::BITS - span.plain.leading_zeros();
                for (hash, state) in hashes.iter_mut().zip(states.clone()) {
                    *hash = hash.rotate_left(width) ^ span.of(state) & span.plain;
                }
            }
            let owners = match cell.owner {
                Owner::Client(client) | Owner::ServerOfClient(_, _, client) => [Some(client), None],
                Owner::Clients(one, other) => [Some(one), Some(other)],
                Owner::World | Owner::Server(..) => [None; 2],
            };
            for (role, client) in (0..).zip(owners.into_iter().flatten()) {
                for (keys, hash) in keys.chunks_exact_mut(clients + 1).zip(&*hashes) {
                    add(keys, client.into(), mix(*hash).rotate_left(role));
                }
            }
        }
        for (keys, state) in keys.chunks_exact_mut(clients + 1).zip(states) {
            for it in &layout.clients_in {
                add(keys, it.field.of(state).wrapping_sub(it.offset), it.salt);
            }
            for it in &layout.ids_in {
                let id = it.field.of(state).saturating_sub(it.offset);
                add(
                    keys,
                    id / IDS_PER_POOL,
                    it.salt.wrapping_mul((id % IDS_PER_POOL).into()),
                );
            }
            for it in &layout.sets_in {
                let set = u64::from(it.field.of(state));
                (0..narrow(clients))
                    .for_each(|client| add(keys, client, it.salt * (set >> client & 1)));
            }
        }
    }

    /// Canonicalises the state whose keys are at `index`.
    fn sort(&mut self, state: &mut [u64], index: usize) {
        let ties = self.sort_clients(state, index);
        let Symmetry {
            layout,
            sorted,
            other,
            spare,
            ..
        } = self;
        if ties.is_empty() {
            return layout.sort_servers(state, spare);
        }
        sorted.copy_from_slice(state);
        layout.sort_servers(state, spare);
        for order in orders(layout.rows.len(), &ties).iter().skip(1) {
            layout.permute(sorted, order, other);
            layout.sort_servers(other, spare);
            if **other < *state {
                state.copy_from_slice(other);
            }
        }
    }

    /// Sorts each class by key. Returns the groups of positions whose keys are equal but whose order matters.
    fn sort_clients(&mut self, state: &mut [u64], index: usize) -> Vec<Order> {
        let Symmetry {
            layout,
            keys,
            other,
            ..
        } = self;
        let keys = &keys[index * (layout.rows.len() + 1)..][..layout.rows.len()];
        let mut order: Order = (0..keys.len()).collect();
        let mut has_ties = false;
        for class in &layout.classes {
            // A stable sort by counting, which has no branches to mispredict.
            for (at, client) in class.iter().enumerate() {
                let key = keys[*client];
                let less = class.iter().filter(|it| keys[**it] < key).count();
                let equal = class[..at].iter().filter(|it| keys[**it] == key).count();
                order[class[less + equal]] = *client;
                has_ties |= equal > 0;
            }
        }
        if !order.is_sorted() {
            layout.permute(state, &order, other);
            state.copy_from_slice(other);
        }
        if !has_ties {
            return Vec::new();
        }
        let mut swap_changes = |pair: &[usize]| {
            let mut swap: Order = (0..order.len()).collect();
            swap.swap(pair[0], pair[1]);
            layout.permute(state, &swap, other);
            other != state
        };
        let classes = layout.classes.iter();
        classes
            .flat_map(|class| class.chunk_by(|one, next| keys[order[*one]] == keys[order[*next]]))
            .filter(|tie| tie.windows(2).any(&mut swap_changes))
            .map(Order::from_slice)
            .collect()
    }
}

impl Layout {
    /// Moves client `order[i]` to position `i`.
    fn permute(&self, state: &[u64], order: &[usize], to: &mut [u64]) {
        to.copy_from_slice(state);
        let mut renamed: SmallVec<[u16; 8]> = SmallVec::from_elem(0, order.len());
        for (new, old) in order.iter().enumerate() {
            renamed[*old] = narrow(new);
            copy(&self.rows[*old], state, &self.rows[new], to);
        }
        for (one, row) in self.pairs.iter().enumerate() {
            for (other, pair) in row.iter().enumerate() {
                let old = self.pairs.get(order[one]);
                let old = old.and_then(|row| row.get(order[other]));
                copy(old.unwrap_or(pair), state, pair, to);
            }
        }
        rename(&self.clients_in, &renamed, to);
        for it in &self.ids_in {
            let id = it.field.of(to).saturating_sub(it.offset);
            if let Some(pool) = renamed.get(usize::from(id / IDS_PER_POOL))
                && id > 0
            {
                let id = pool * IDS_PER_POOL + id % IDS_PER_POOL;
                it.field.put(it.offset + id, to);
            }
        }
        for it in &self.sets_in {
            let set = it.field.of(to);
            let members = (0..u16::BITS as usize).filter(|client| set >> client & 1 == 1);
            let members = members.map(|client| *renamed.get(client).unwrap_or(&narrow(client)));
            it.field.put(members.map(|client| 1 << client).sum(), to);
        }
        self.lists.iter().for_each(|list| sort_fields(list, to));
    }

    /// Sorts each service's server columns and updates references to them.
    fn sort_servers(&self, state: &mut [u64], spare: &mut [u64]) {
        for service in &self.services {
            let (columns, references) = (&service.columns, &service.references);
            let length = columns.first().map_or(0, Vec::len) + references.len();
            let mut keys = SmallVec::<[u64; 64]>::from_elem(0, columns.len() * length);
            for (server, key) in keys.chunks_exact_mut(length.max(1)).enumerate() {
                let (own, names) = key.split_at_mut(columns[server].len());
                for (word, span) in own.iter_mut().zip(&columns[server]) {
                    *word = span.of(state);
                }
                for (word, name) in names.iter_mut().zip(references) {
                    *word = u64::from(name.field.of(state) == name.offset + narrow(server));
                }
            }
            let keys = keys.as_slice();
            let key = |server: usize| &keys[server * length..][..length];
            if (1..columns.len()).all(|server| key(server - 1) <= key(server)) {
                continue;
            }
            let mut order: Order = (0..columns.len()).collect();
            order.sort_by_key(|server| key(*server));
            spare.copy_from_slice(state);
            let mut renamed: SmallVec<[u16; 8]> = SmallVec::from_elem(0, order.len());
            for (new, old) in order.iter().enumerate() {
                renamed[*old] = narrow(new);
                copy(&columns[*old], spare, &columns[new], state);
            }
            rename(references, &renamed, state);
        }
    }
}

#[inline]
fn copy(from: &[Span], source: &[u64], to: &[Span], target: &mut [u64]) {
    for (from, to) in from.iter().zip(to) {
        to.put(from.of(source), target);
    }
}

/// Gives the clients or servers in these fields their new numbers.
#[inline]
fn rename(references: &[Reference], renamed: &[u16], state: &mut [u64]) {
    for it in references {
        let old = it.field.of(state).wrapping_sub(it.offset);
        if let Some(new) = renamed.get(usize::from(old)) {
            it.field.put(it.offset + new, state);
        }
    }
}

/// Whether sorting a service's columns gives all states of an orbit the same representative, which rebuilding
/// counterexamples relies on. It does not if a column refers to its servers, because that changes as they move.
fn is_sortable(system: &dyn NextState, service: u8) -> bool {
    !system.slots().iter().any(|slot| {
        matches!(slot.meaning, SlotType::Server(it, _) if it == service)
            && matches!(slot.owner, Owner::Server(it, _) | Owner::ServerOfClient(it, ..) if system.like_servers().contains(&it))
    })
}

/// Whether client symmetry applies. [`super::cycles`] explains what liveness checks need for it.
pub(super) fn merges_clients(system: &dyn NextState) -> bool {
    let are_several = system.like_clients().iter().any(|set| set.len() > 1);
    // A permutation may swap two fairness conditions of one loop, which a family's union does not cover.
    let is_relaxed = |property| {
        system
            .checks()
            .relaxed
            .iter()
            .any(|it| it.property == property)
    };
    are_several
        && system
            .checks()
            .acceptance
            .iter()
            .all(|it| it.fair.len() <= 1 || is_relaxed(it.property))
}

/// Up to [`MAX_ORDERS`] permutations within the ties, starting with the identity.
fn orders(clients: usize, ties: &[Order]) -> Vec<Order> {
    let mut orders = vec![(0..clients).collect::<Order>()];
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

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

use fencepost_semantics::next_state::{IDS_PER_POOL, NextState, Owner};
use smallvec::SmallVec;

use self::layout::{Layout, Reference, Span};
use super::Reductions;
use super::pack::{Packing, narrow, sort_fields};
use super::store::mix;

const MAX_ORDERS: usize = 120;

/// A permutation: the client or server that moves to each position.
type Order = SmallVec<[usize; 8]>;

#[derive(Debug)]
pub(super) struct Symmetry {
    layout: Layout,
    keys: Vec<u64>,
    /// Scratch states.
    sorted: Vec<u64>,
    other: Vec<u64>,
    spare: Vec<u64>,
}

impl Symmetry {
    pub(super) fn new(
        rules: &dyn NextState,
        packing: &Packing,
        reductions: Reductions,
    ) -> Symmetry {
        let classes = match reductions.clients && merges_clients(rules) {
            true => rules.like_clients(),
            false => &[],
        };
        let services = match reductions.servers {
            true => rules.like_servers(),
            false => &[],
        };
        let layout = match classes.is_empty() && services.is_empty() {
            true => Some(Layout::default()),
            false => Layout::new(rules, packing, classes, services),
        };
        debug_assert!(layout.is_some(), "symmetric owners have different slots");
        let layout = layout.unwrap_or_default();
        let state = vec![0; packing.words()];
        Symmetry {
            keys: vec![0; layout.rows.len()],
            layout,
            sorted: state.clone(),
            other: state.clone(),
            spare: state,
        }
    }

    /// Whether every state is its own representative.
    pub(super) fn is_trivial(&self) -> bool {
        self.layout.classes.is_empty() && self.layout.services.is_empty()
    }

    /// Replaces a packed state by its symmetry representative.
    pub(super) fn canonicalise(&mut self, state: &mut [u64]) {
        let ties = self.sort_clients(state);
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
    fn sort_clients(&mut self, state: &mut [u64]) -> Vec<Order> {
        let Symmetry {
            layout,
            keys,
            other,
            ..
        } = self;
        if layout.classes.is_empty() {
            return Vec::new();
        }
        layout.write_keys(state, keys);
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
    /// Computes each client's permutation-invariant hash.
    fn write_keys(&self, state: &[u64], keys: &mut [u64]) {
        keys.fill(0);
        let clients = keys.len();
        let mut add = |client: usize, hash: u64| {
            if let Some(key) = keys.get_mut(client) {
                *key = key.wrapping_add(hash);
            }
        };
        for cell in &self.cells {
            let spans = cell.spans.iter();
            let hash = spans.fold(cell.salt, |hash, it| mix(hash ^ it.of(state) & it.plain));
            match cell.owner {
                Owner::Client(client) | Owner::ServerOfClient(_, _, client) => {
                    add(client.into(), hash);
                }
                Owner::Clients(one, other) => {
                    add(one.into(), hash);
                    add(other.into(), mix(hash));
                }
                Owner::World | Owner::Server(..) => {}
            }
        }
        for it in &self.clients_in {
            add(it.field.of(state).wrapping_sub(it.offset).into(), it.salt);
        }
        for it in &self.ids_in {
            let id = it.field.of(state).saturating_sub(it.offset);
            let number = u64::from(id % IDS_PER_POOL);
            add((id / IDS_PER_POOL).into(), it.salt.wrapping_mul(number));
        }
        for it in &self.sets_in {
            let set = u64::from(it.field.of(state));
            (0..clients).for_each(|client| add(client, it.salt * (set >> client & 1)));
        }
    }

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
            let before: &[u64] = state;
            let column = |server: usize| {
                let own = columns[server].iter().map(|span| span.of(before));
                let is_named = move |it: &Reference| {
                    u64::from(it.field.of(before) == it.offset + narrow(server))
                };
                own.chain(references.iter().map(is_named))
            };
            let mut order: Order = (0..columns.len()).collect();
            order.sort_by(|one, other| column(*one).cmp(column(*other)));
            if order.is_sorted() {
                continue;
            }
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

/// Whether client symmetry applies. [`super::cycles`] explains what liveness checks need for it.
pub(super) fn merges_clients(rules: &dyn NextState) -> bool {
    let are_several = rules.like_clients().iter().any(|set| set.len() > 1);
    // A permutation may swap two fairness conditions of one loop, which a family's union does not cover.
    are_several && rules.loops().iter().all(|wanted| wanted.fair.len() <= 1)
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

//! Symmetry reduction over interchangeable clients and servers (scalarsets: Ip and Dill, "Better
//! Verification Through Symmetry", 1996).
//!
//! States that differ only in the names of identical clients or servers behave alike. They form an *orbit*, and the search stores
//! only one of them, the *representative*. A *class* is a set of interchangeable clients or servers.
//!
//! Think of a state's variables (*slots*) as a table, in which clients are rows and servers are columns. Values that refer to clients
//! or servers are permuted too. The model guarantees that permutations preserve executions, faults and violations.
//!
//! Clients are sorted by their own variables, which give their *short key*. If that leaves a tie whose order matters, they are sorted
//! by their *full key*, a hash of everything that concerns them. For each order of clients that are still tied, the servers are
//! sorted, and the least state is the representative. Beyond [`MAX_ORDERS`] an orbit may have several representatives. That only
//! costs time, since the choice depends on the state alone.
//!
//! A whole batch of states is sorted together, by exchanging two members of a class at a time. The source of a transition is already
//! sorted, so its target needs few exchanges.

mod keys;
mod layout;
mod swap;
#[cfg(test)]
mod tests;

use fencepost_language::program::ServiceId;
use fencepost_semantics::next_state::{NextState, Owner, SlotType};

use self::keys::Keys;
use self::layout::Layout;
use super::Reductions;
use super::columns::{BATCH, Columns, Selection, StateSet};
use super::pack::Packing;

/// The most orders of tied clients that are tried for one state. This is the number of orders of five clients.
const MAX_ORDERS: usize = 120;

#[derive(Debug)]
pub(super) struct Symmetry {
    layout: Layout,
    states: Columns,
    /// The whole batch, while `states` has only the states with ties.
    set_aside: Columns,
    /// Copies of states, in which tied clients are exchanged.
    copies: Columns,
    /// The key of each client, then a column for references to nobody.
    client_keys: Vec<Keys>,
    server_keys: Vec<Keys>,
    /// For each client, its ties with the next client of its class.
    ties: Vec<Tie>,
}

/// The states in which a client ties with the next of its class.
#[derive(Clone, Copy, Debug, Default)]
struct Tie {
    has_equal_keys: StateSet,
    /// The tied states that change if the two clients are exchanged.
    matters: StateSet,
}

impl Tie {
    /// The members of `states` that agree on this tie with the state at `index`.
    fn like(self, index: u8, states: StateSet) -> StateSet {
        let agreeing = |states: StateSet, set: StateSet| {
            if set.contains(index) {
                states.and(set)
            } else {
                states.without(set)
            }
        };
        agreeing(agreeing(states, self.has_equal_keys), self.matters)
    }
}

impl Symmetry {
    pub(super) fn new(
        system: &dyn NextState,
        packing: &Packing,
        reductions: Reductions,
    ) -> Symmetry {
        let classes = if reductions.clients && merges_clients(system) {
            system.like_clients()
        } else {
            &[]
        };
        let mut services = system.like_servers().to_vec();
        services.retain(|it| reductions.servers && is_sortable(system, *it));
        let layout = if classes.is_empty() && services.is_empty() {
            Some(Layout::default())
        } else {
            Layout::new(system, packing, classes, &services)
        };
        debug_assert!(layout.is_some(), "symmetric owners have different slots");
        let layout = layout.unwrap_or_default();
        let servers = layout.services.iter().map(|service| service.columns.len());
        Symmetry {
            states: Columns::new(packing.words()),
            set_aside: Columns::new(packing.words()),
            copies: Columns::new(packing.words()),
            client_keys: vec![Keys::EMPTY; layout.rows.len() + 1],
            server_keys: vec![Keys::EMPTY; servers.max().unwrap_or(0)],
            ties: vec![Tie::default(); layout.rows.len()],
            layout,
        }
    }

    /// Whether all states of an orbit get the same representative.
    pub(super) fn has_unique_representatives(&self) -> bool {
        let factors = self.layout.classes.iter().flat_map(|class| 1..=class.len());
        factors.fold(1, usize::saturating_mul) <= MAX_ORDERS
    }

    /// Replaces concatenated packed states by their representatives.
    pub(super) fn canonicalise(&mut self, states: &mut [u64]) {
        if self.layout.classes.is_empty() && self.layout.services.is_empty() {
            return;
        }
        for batch in states.chunks_mut(BATCH * self.states.words.len()) {
            self.states.load_concatenated(batch);
            if !self.layout.classes.is_empty() {
                self.sort_by_short_keys();
            }
            self.layout
                .sort_servers(&mut self.states, &mut self.server_keys);
            self.states.store_concatenated(batch);
        }
    }

    fn sort_by_short_keys(&mut self) {
        (self.layout).write_short_keys(&self.states, &mut self.client_keys);
        self.sort_clients();
        // Clients that agree in their own variables mostly differ at some server, if there are several. Exchanges are then not
        // tried.
        let tied = Selection::from(self.find_ties(self.layout.services.is_empty()));
        if !tied.is_empty() {
            self.sort_by_full_keys(&tied);
        }
    }

    /// Sorts the selected states by full keys. The states that still have ties are handled in groups with the same ties.
    fn sort_by_full_keys(&mut self, selection: &[u8]) {
        std::mem::swap(&mut self.states, &mut self.set_aside);
        self.states.gather(&self.set_aside, selection);
        (self.layout).write_full_keys(&self.states, &mut self.client_keys);
        self.sort_clients();
        let mut left = self.find_ties(true);
        while let Some(first) = left.first() {
            let alike = self
                .ties
                .iter()
                .fold(left, |alike, tie| tie.like(first, alike));
            self.break_ties(&alike.into());
            left = left.without(alike);
        }
        self.states.scatter(&mut self.set_aside, selection);
        std::mem::swap(&mut self.states, &mut self.set_aside);
    }

    fn sort_clients(&mut self) {
        let (layout, states) = (&self.layout, &mut self.states);
        for class in &layout.classes {
            let all = states.all();
            sort(class, &mut self.client_keys, &all, |pair, selection| {
                layout.swap_clients(pair, states, selection);
            });
        }
    }

    /// Fills in [`Symmetry::ties`], and returns the states that have a tie whose order matters. With `tries_exchanges`, a tie matters
    /// only if exchanging the two clients changes the state. Otherwise every tie is taken to matter.
    fn find_ties(&mut self, tries_exchanges: bool) -> StateSet {
        let (all, mut tied) = (self.states.all(), Selection::default());
        let classes = self.layout.classes.iter();
        for &[client, neighbour] in classes.flat_map(|class| class.array_windows()) {
            let (one, next) = (&self.client_keys[client], &self.client_keys[neighbour]);
            tied.select(&all, |index| one.of(index) == next.of(index));
            let has_equal_keys = StateSet::of(&tied);
            if tries_exchanges && !tied.is_empty() {
                self.copies.gather(&self.states, &tied);
                let copies = self.copies.all();
                (self.layout).swap_clients([client, neighbour], &mut self.copies, &copies);
                let mut changes = [0; BATCH];
                for (copies, words) in self.copies.words.iter().zip(&self.states.words) {
                    for ((changes, copy), index) in changes.iter_mut().zip(copies).zip(&*tied) {
                        *changes |= copy ^ words[usize::from(*index)];
                    }
                }
                tied.retain(|position, _| changes[position] != 0);
            }
            self.ties[client] = Tie {
                has_equal_keys,
                matters: StateSet::of(&tied),
            };
        }
        let matters = self.ties.iter().map(|tie| tie.matters);
        matters.fold(StateSet::default(), StateSet::or)
    }

    /// Replaces states that have the same ties by the least among the orders of their tied clients.
    fn break_ties(&mut self, selection: &Selection) {
        let (layout, copies, first) = (&self.layout, &mut self.copies, selection[0]);
        let is_tied = |one: &usize, _next: &usize| self.ties[*one].has_equal_keys.contains(first);
        let matters = |client: &usize| self.ties[*client].matters.contains(first);
        let groups = (layout.classes.iter()).flat_map(|class| class.chunk_by(is_tied));
        copies.gather(&self.states, selection);
        layout.sort_servers(copies, &mut self.server_keys);
        copies.scatter(&mut self.states, selection);
        for pair in exchanges(groups.filter(|group| group.iter().any(matters))) {
            layout.swap_clients(pair, copies, &copies.all());
            layout.sort_servers(copies, &mut self.server_keys);
            for (copy, index) in copies.all().iter().zip(&**selection) {
                if copies.state(*copy).lt(self.states.state(*index)) {
                    for (words, word) in self.states.words.iter_mut().zip(copies.state(*copy)) {
                        words[usize::from(*index)] = word;
                    }
                }
            }
        }
    }
}

/// Exchanges that lead through up to [`MAX_ORDERS`] orders within groups of clients (Heap's algorithm).
fn exchanges<'a>(groups: impl Iterator<Item = &'a [usize]>) -> Vec<[usize; 2]> {
    let mut exchanges = Vec::new();
    for group in groups {
        for last in 1..group.len() {
            let known = exchanges.len();
            if (known + 1) * (last + 1) > MAX_ORDERS {
                return exchanges;
            }
            for earlier in 0..last {
                let other = if last % 2 == 1 { earlier } else { 0 };
                exchanges.push([group[other], group[last]]);
                exchanges.extend_from_within(..known);
            }
        }
    }
    exchanges
}

impl Layout {
    fn sort_servers(&self, states: &mut Columns, keys: &mut [Keys]) {
        for service in &self.services {
            service.write_keys(states, keys);
            sort(&service.servers, keys, &states.all(), |pair, selection| {
                service.swap(pair, states, selection);
            });
        }
    }
}

/// Sorts the members of a class by their keys. `swap` exchanges two of them in the selected states.
#[inline]
fn sort(class: &[usize], keys: &mut [Keys], all: &[u8], mut swap: impl FnMut([usize; 2], &[u8])) {
    let mut inverted = Selection::default();
    for (place, one) in class.iter().enumerate() {
        for later in &class[place + 1..] {
            let [low, high] = (keys.get_disjoint_mut([*one, *later]))
                .expect("the members of a class differ, and each has a key");
            inverted.select(all, |index| low.of(index) > high.of(index));
            if !inverted.is_empty() {
                low.swap(high, &inverted);
                swap([*one, *later], &inverted);
            }
        }
    }
}

/// Whether sorting a service's columns gives all states of an orbit the same representative, which rebuilding
/// counterexamples relies on. It does not if a column refers to its servers, because that changes as they move.
fn is_sortable(system: &dyn NextState, service: ServiceId) -> bool {
    !system.slots().iter().any(|slot| {
        matches!(slot.meaning, SlotType::Server(it, _) if ServiceId(it) == service) && matches!(slot.owner, Owner::Server(it, _) | Owner::ServerOfClient(it, ..) if system.like_servers().contains(&it))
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

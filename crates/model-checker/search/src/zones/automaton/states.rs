//! A set of states that stores each distinct part once, as SPIN's collapse compression does.
//!
//! A state is stored as a *key*, a list of the numbers of its parts. Position 0 of a key has the *remainder*, which is whatever has
//! no table of its own. Position 1 has the timers, and position 2 has the *memory*, the state of the monitors that detect
//! violations. The threads, services, clients and links (the messages in flight on each connection) follow from position 3.

use std::hash::Hash;
use std::mem::take;

use fencepost_semantics::interpreter::timed::Timer;
use fencepost_semantics::interpreter::{
    ClientState, Message, ProductState, ServiceState, State, ThreadState,
};
use smallvec::SmallVec;

use super::graph::{self, Graph, Summary, Table};

type Key = SmallVec<u32, 64>;

#[derive(Default)]
pub(super) struct States {
    /// For each state, the numbers of its parts in the tables below, in their order. The second number is that of its timers.
    keys: Table<Box<[u32]>>,
    /// What is left of a state without the other parts.
    remainders: Table<ProductState>,
    memories: Table<Vec<u16>>,
    threads: Parts<ThreadState>,
    services: Parts<ServiceState>,
    clients: Parts<ClientState>,
    links: Parts<Vec<Message>>,
}

/// The lists that are taken out of a state to leave its remainder.
struct Lists {
    timers: Vec<Timer>,
    threads: Vec<ThreadState>,
    services: Vec<ServiceState>,
    clients: Vec<ClientState>,
    links: Vec<Vec<Message>>,
}

impl Lists {
    fn take(state: &mut State) -> Lists {
        Lists {
            timers: take(&mut state.timers),
            threads: take(&mut state.threads.raw),
            services: take(&mut state.services.raw),
            clients: take(&mut state.clients.raw),
            links: take(&mut state.messages),
        }
    }

    fn restore(self, state: &mut State) {
        (state.timers, state.threads.raw, state.services.raw) =
            (self.timers, self.threads, self.services);
        (state.clients.raw, state.messages) = (self.clients, self.links);
    }
}

/// A table for a list that has the same length in all states.
struct Parts<T> {
    table: Table<T>,
    length: usize,
}

impl<T> Default for Parts<T> {
    fn default() -> Self {
        Parts {
            table: Table::default(),
            length: 0,
        }
    }
}

impl<T: Clone + Eq + Hash> Parts<T> {
    /// Appends the numbers of the parts to a key. `similar` is a key that probably has most of them.
    fn insert(&mut self, list: &[T], key: &mut Key, similar: &[u32]) {
        self.length = list.len();
        for part in list {
            key.push(number(&mut self.table, part, similar.get(key.len())));
        }
    }

    fn get(&self, key: &mut impl Iterator<Item = usize>) -> Vec<T> {
        key.take(self.length)
            .map(|it| self.table[it].clone())
            .collect()
    }

    /// Replaces the parts whose old and new numbers differ.
    fn update(&self, list: &mut [T], numbers: &mut impl Iterator<Item = (u32, u32)>) {
        for (part, (_, new)) in list.iter_mut().zip(numbers).filter(|(_, it)| it.0 != it.1) {
            part.clone_from(&self.table[new as usize]);
        }
    }
}

/// Returns the number of a part, and stores the part if it is new. It tries `likely` first, because comparing is faster than
/// hashing.
fn number<T: Clone + Eq + Hash>(table: &mut Table<T>, part: &T, likely: Option<&u32>) -> u32 {
    if let Some(number) = likely.filter(|it| table[**it as usize] == *part) {
        return *number;
    }
    graph::number(table, part, T::clone)
}

impl States {
    /// Returns the state's number, and leaves it as it is. New states get consecutive numbers. It is fastest if the
    /// state resembles the one with the number `similar`.
    pub(super) fn insert(
        &mut self,
        node: &mut ProductState,
        similar: Option<usize>,
        graph: &mut Graph,
    ) -> usize {
        let similar = similar.map_or(&[][..], |it| &self.keys[it]);
        let (lists, memory) = (Lists::take(&mut node.state), take(&mut node.memory));
        let mut key = Key::new();
        key.push(number(&mut self.remainders, node, similar.first()));
        key.push(graph.share_timers(&lists.timers));
        key.push(number(&mut self.memories, &memory, similar.get(2)));
        self.threads.insert(&lists.threads, &mut key, similar);
        self.services.insert(&lists.services, &mut key, similar);
        self.clients.insert(&lists.clients, &mut key, similar);
        self.links.insert(&lists.links, &mut key, similar);
        lists.restore(&mut node.state);
        node.memory = memory;
        let id = graph::number(&mut self.keys, &key[..], |it| it.into()) as usize;
        let summary = Summary {
            timers: key[1],
            violated: node.violated,
            is_mistake: node.is_mistake,
        };
        graph.add(id, summary);
        id
    }

    pub(super) fn get(&self, id: usize, graph: &Graph) -> ProductState {
        let mut node = self.remainder(id).clone();
        node.state.timers = graph.timers(id).to_vec();
        node.memory = self.memories[self.keys[id][2] as usize].clone();
        let mut key = self.keys[id][3..].iter().map(|it| *it as usize);
        node.state.threads = self.threads.get(&mut key).into();
        node.state.services = self.services.get(&mut key).into();
        node.state.clients = self.clients.get(&mut key).into();
        node.state.messages = self.links.get(&mut key);
        node
    }

    /// As [`States::get`], but reuses the parts that another state of the set has in common with it.
    pub(super) fn get_from(
        &self,
        other: Option<(usize, ProductState)>,
        id: usize,
        graph: &Graph,
    ) -> ProductState {
        let key = &self.keys[id];
        let Some((other, mut node)) = other else {
            return self.get(id, graph);
        };
        let old = &self.keys[other];
        if old[0] != key[0] {
            let ProductState {
                state,
                memory: _,
                violated,
                is_mistake,
            } = self.remainder(id);
            let lists = Lists::take(&mut node.state);
            node.state.clone_from(state);
            lists.restore(&mut node.state);
            (node.violated, node.is_mistake) = (*violated, *is_mistake);
        }
        let state = &mut node.state;
        if old[1] != key[1] {
            graph.timers(id)[..].clone_into(&mut state.timers);
        }
        node.memory.clone_from(&self.memories[key[2] as usize]);
        let mut numbers = old[3..].iter().copied().zip(key[3..].iter().copied());
        self.threads.update(&mut state.threads.raw, &mut numbers);
        self.services.update(&mut state.services.raw, &mut numbers);
        self.clients.update(&mut state.clients.raw, &mut numbers);
        self.links.update(&mut state.messages, &mut numbers);
        node
    }

    /// A state without its timers, monitors, threads, services, clients and messages.
    fn remainder(&self, id: usize) -> &ProductState {
        &self.remainders[self.keys[id][0] as usize]
    }

    pub(super) fn thread(&self, id: usize, thread: usize) -> &ThreadState {
        &self.threads.table[self.keys[id][3 + thread] as usize]
    }
}

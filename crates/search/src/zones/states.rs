//! A set of states that stores each distinct part once, as SPIN's collapse compression does.

use std::hash::Hash;
use std::mem::take;

use fencepost_semantics::interpreter::timed::Timer;
use fencepost_semantics::interpreter::{
    ClientState, Message, ProductState, ServiceState, ThreadState,
};
use smallvec::SmallVec;

/// Distinct values, numbered in order of insertion.
pub(super) type Table<T> = indexmap::IndexSet<T, foldhash::fast::FixedState>;

#[derive(Default)]
pub(super) struct States {
    /// For each state, the numbers of its parts in the tables below, in their order.
    keys: Table<Box<[u32]>>,
    /// What is left of a state without the other parts.
    remainders: Table<ProductState>,
    timers: Table<Vec<Timer>>,
    memories: Table<Vec<u16>>,
    threads: Parts<ThreadState>,
    services: Parts<ServiceState>,
    clients: Parts<ClientState>,
    links: Parts<Vec<Message>>,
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
    fn insert(&mut self, list: &mut Vec<T>) -> impl Iterator<Item = u32> {
        self.length = list.len();
        take(list).into_iter().map(|it| number(&mut self.table, it))
    }

    fn get(&self, key: &mut impl Iterator<Item = usize>) -> Vec<T> {
        key.take(self.length)
            .map(|it| self.table[it].clone())
            .collect()
    }
}

fn number<T: Eq + Hash>(table: &mut Table<T>, part: T) -> u32 {
    u32::try_from(table.insert_full(part).0).expect("memory runs out first")
}

impl States {
    pub(super) fn len(&self) -> usize {
        self.keys.len()
    }

    /// Returns the state's number. New states get consecutive ones.
    pub(super) fn insert(&mut self, mut node: ProductState) -> usize {
        let mut key = SmallVec::<[u32; 64]>::new();
        key.extend([
            0,
            number(&mut self.timers, take(&mut node.state.timers)),
            number(&mut self.memories, take(&mut node.memory)),
        ]);
        key.extend(self.threads.insert(&mut node.state.threads));
        key.extend(self.services.insert(&mut node.state.services));
        key.extend(self.clients.insert(&mut node.state.clients));
        key.extend(self.links.insert(&mut node.state.letters));
        key[0] = number(&mut self.remainders, node);
        let known = self.keys.get_index_of(&key[..]);
        known.unwrap_or_else(|| self.keys.insert_full(key[..].into()).0)
    }

    pub(super) fn get(&self, id: usize) -> ProductState {
        let mut node = self.remainder(id).clone();
        node.state.timers = self.timers(id).to_vec();
        node.memory = self.memories[self.keys[id][2] as usize].clone();
        let mut key = self.keys[id][3..].iter().map(|it| *it as usize);
        node.state.threads = self.threads.get(&mut key);
        node.state.services = self.services.get(&mut key);
        node.state.clients = self.clients.get(&mut key);
        node.state.letters = self.links.get(&mut key);
        node
    }

    /// A state without its timers, monitors, threads, services, clients and messages.
    pub(super) fn remainder(&self, id: usize) -> &ProductState {
        &self.remainders[self.keys[id][0] as usize]
    }

    pub(super) fn timers(&self, id: usize) -> &[Timer] {
        &self.timers[self.keys[id][1] as usize]
    }

    pub(super) fn thread(&self, id: usize, thread: usize) -> &ThreadState {
        &self.threads.table[self.keys[id][3 + thread] as usize]
    }
}

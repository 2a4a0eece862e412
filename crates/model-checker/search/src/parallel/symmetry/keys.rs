//! The keys by which clients and servers are sorted, for a batch of states.
//!
//! States that differ only in the names of identical clients or servers behave alike. Symmetry reduction sorts the clients and servers
//! of each state, so that such states become equal and only one is stored. A key has 128 bits: a *head*, which is compared first, and
//! a *tail*.
//!
//! A *cell* is the fields of a state that belong to one owner, such as a client or a pair of clients, and a *span* is a run of adjacent
//! bits of a cell. A server's *column* is all its fields. A *reference* is a field whose value names a client or a server, and a *salt*
//! is a constant that is mixed into a hash.

use std::hint::select_unpredictable;

use fencepost_semantics::next_state::{IDS_PER_POOL, Owner};

use super::layout::{Layout, Service, Span};
use crate::parallel::columns::{BATCH, Column, Columns};
use crate::parallel::word::mix;

/// The key of one client or server in each state.
#[derive(Clone, Debug)]
pub(super) struct Keys {
    head: Column<u64>,
    tail: Column<u64>,
}

impl Keys {
    pub(super) const EMPTY: Keys = Keys {
        head: [0; BATCH],
        tail: [0; BATCH],
    };

    #[inline]
    pub(super) fn of(&self, index: u8) -> u128 {
        let index = usize::from(index);
        u128::from(self.head[index]) << u64::BITS | u128::from(self.tail[index])
    }

    #[inline]
    pub(super) fn swap(&mut self, other: &mut Keys, selection: &[u8]) {
        for index in selection.iter().copied().map(usize::from) {
            std::mem::swap(&mut self.head[index], &mut other.head[index]);
            std::mem::swap(&mut self.tail[index], &mut other.tail[index]);
        }
    }

    fn clear(&mut self, len: usize) {
        self.head[..len].fill(0);
        self.tail[..len].fill(0);
    }
}

/// Concatenates values into keys. Unlike hashing, concatenation rarely changes the order, and it keeps the number of distinct parts of
/// sorted states small. The values that do not fit are hashed into the tail.
struct Writer<'a> {
    states: &'a Columns,
    keys: &'a mut Keys,
    is_head_full: bool,
    /// The bits added to the head, or to the tail since it was last mixed.
    used: u32,
}

impl<'a> Writer<'a> {
    #[inline]
    fn new(states: &'a Columns, keys: &'a mut Keys) -> Self {
        keys.clear(states.len);
        Writer {
            states,
            keys,
            is_head_full: false,
            used: 0,
        }
    }

    /// Adds a value of at most `width` bits, which is a function of one word of the state.
    #[inline]
    fn add(&mut self, word: usize, width: u32, value: impl Fn(u64) -> u64) {
        let (Keys { head, tail }, len) = (&mut *self.keys, self.states.len);
        self.used += width;
        if self.used > u64::BITS {
            if self.is_head_full {
                tail[..len].iter_mut().for_each(|key| *key = mix(*key));
            }
            (self.is_head_full, self.used) = (true, width);
        }
        let keys = if self.is_head_full { tail } else { head };
        for (key, word) in keys[..len].iter_mut().zip(&self.states.words[word]) {
            *key = key.rotate_left(width) ^ value(*word);
        }
    }

    fn add_spans(&mut self, spans: &[Span]) {
        for span in spans {
            self.add(span.word, span.width(), |word| span.in_word(word));
        }
    }
}

impl Layout {
    /// Writes a key for each client from its own cell alone. That orders the clients of most states.
    pub(super) fn write_short_keys(&self, states: &Columns, keys: &mut [Keys]) {
        keys.iter_mut().for_each(|keys| keys.clear(states.len));
        for cell in &self.cells {
            if let Owner::Client(client) = cell.owner {
                Writer::new(states, &mut keys[usize::from(client)]).add_spans(&cell.spans);
            }
        }
    }

    /// Writes keys whose head is that of the short key, and whose tail is a hash that no permutation of clients or servers changes.
    /// This hash is the sum of the hashes of the client's cells and of the references to the client. References to nobody are added to
    /// the last key.
    pub(super) fn write_full_keys(&self, states: &Columns, keys: &mut [Keys]) {
        let (len, nobody) = (states.len, self.rows.len());
        keys.iter_mut().for_each(|keys| keys.clear(len));
        let mut of_cell = Keys::EMPTY;
        for cell in &self.cells {
            let owners = match cell.owner {
                Owner::Client(client) | Owner::ServerOfClient(_, _, client) => [Some(client), None],
                Owner::Clients(one, other) => [Some(one), Some(other)],
                Owner::World | Owner::Server(..) => [None; 2],
            };
            Writer::new(states, &mut of_cell).add_spans(&cell.spans);
            if let Owner::Client(client) = cell.owner {
                keys[usize::from(client)].head[..len].copy_from_slice(&of_cell.head[..len]);
            }
            for (role, client) in (0..).zip(owners.into_iter().flatten()) {
                let keys = &mut keys[usize::from(client)].tail[..len];
                for ((key, head), tail) in keys.iter_mut().zip(&of_cell.head).zip(&of_cell.tail) {
                    let hash = mix(head ^ cell.salt ^ tail.wrapping_mul(cell.salt | 1));
                    *key = key.wrapping_add(hash.rotate_left(role));
                }
            }
        }
        let mut add = |index: u8, client: u16, hash: u64| {
            let client = usize::from(client);
            let client = select_unpredictable(client < nobody, client, nobody);
            let key = &mut keys[client].tail[usize::from(index)];
            *key = key.wrapping_add(hash);
        };
        let all = states.all();
        for reference in &self.clients_in {
            let (value_in, offset, salt) = (
                states.field(reference.field),
                reference.offset,
                reference.salt,
            );
            for index in all.iter().copied() {
                add(index, value_in(index).wrapping_sub(offset), salt);
            }
        }
        for reference in &self.ids_in {
            let (value_in, offset, salt) = (
                states.field(reference.field),
                reference.offset,
                reference.salt,
            );
            for index in all.iter().copied() {
                let value = value_in(index);
                let id = value - select_unpredictable(value < offset, value, offset);
                let hash = salt.wrapping_mul((id % IDS_PER_POOL).into());
                add(index, id / IDS_PER_POOL, hash);
            }
        }
        for reference in &self.sets_in {
            let value_in = states.field(reference.field);
            for client in (0..reference.field.bits).take(nobody) {
                for index in all.iter().copied() {
                    let is_member = u64::from(value_in(index) >> client & 1);
                    add(index, client, reference.salt * is_member);
                }
            }
        }
    }
}

impl Service {
    /// Writes a key for each server from its column and the references to it.
    pub(super) fn write_keys(&self, states: &Columns, keys: &mut [Keys]) {
        for (server, (spans, keys)) in (0..).zip(self.columns.iter().zip(keys)) {
            let mut writer = Writer::new(states, keys);
            writer.add_spans(spans);
            for reference in &self.references {
                let (field, name) = (reference.field, reference.offset + server);
                writer.add(field.word.into(), 1, |word| {
                    u64::from(field.in_word(word) == name)
                });
            }
        }
    }
}

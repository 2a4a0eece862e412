//! One bit for some of the clients and locks: who wants which, who believes it holds which.

use fencepost_language::program::{ClientId, LockId, Program};

use super::count::count;
use super::layout::{At, Footprint, Layout, get, of_lock, set};
use crate::next_state::Owner;

/// The bits.
#[derive(Clone, Debug, Default)]
pub(crate) struct Marked {
    /// For whom there is one, and where.
    bits: Vec<(ClientId, LockId, At)>,
}

impl Marked {
    /// A bit for each client and lock for which it can be set, called by this word behind the client's
    /// name.
    pub(crate) fn new(
        layout: &mut Layout,
        program: &Program,
        word: &str,
        can_be: impl Fn(ClientId, LockId) -> bool,
    ) -> Marked {
        let mut bits = Vec::new();
        for (client, known) in (0..count(program.clients.len())).zip(&program.clients) {
            for lock in (0..count(program.locks.len())).filter(|lock| can_be(client, *lock)) {
                let name = format!("{} {word}{}", known.name, of_lock(program, lock));
                bits.push((client, lock, layout.plain(name, 1, Owner::Client(client))));
            }
        }
        Marked { bits }
    }

    /// For whom there is a bit.
    pub(crate) fn all(&self) -> impl Iterator<Item = (ClientId, LockId)> {
        self.bits.iter().map(|(client, lock, _)| (*client, *lock))
    }

    /// Whether the bit is set.
    pub(crate) fn is_set(&self, memory: &[u16], client: ClientId, lock: LockId) -> bool {
        self.at(client, lock).is_some_and(|at| get(memory, at) == 1)
    }

    /// Sets the bit, or clears it.
    pub(crate) fn put(&self, memory: &mut [u16], client: ClientId, lock: LockId, value: bool) {
        self.at(client, lock)
            .into_iter()
            .for_each(|at| set(memory, at, value.into()));
    }

    /// Clears a client's bits for every lock.
    pub(crate) fn clear_all(&self, memory: &mut [u16], client: ClientId) {
        self.of_client(client).for_each(|at| set(memory, at, 0));
    }

    /// Says that the bit is looked at.
    pub(crate) fn looks_at(&self, client: ClientId, lock: LockId, touched: &mut Footprint) {
        self.at(client, lock)
            .into_iter()
            .for_each(|at| touched.read(at));
    }

    /// Says that the bit is set or cleared, whatever it was.
    pub(crate) fn puts(&self, client: ClientId, lock: LockId, touched: &mut Footprint) {
        self.at(client, lock)
            .into_iter()
            .for_each(|at| touched.write(at));
    }

    /// Says that a client's bits are cleared for every lock.
    pub(crate) fn clears_all(&self, client: ClientId, touched: &mut Footprint) {
        self.of_client(client).for_each(|at| touched.write(at));
    }

    fn at(&self, client: ClientId, lock: LockId) -> Option<At> {
        let mut bits = self.bits.iter();
        bits.find(|bit| (bit.0, bit.1) == (client, lock))
            .map(|bit| bit.2)
    }

    fn of_client(&self, client: ClientId) -> impl Iterator<Item = At> {
        self.bits
            .iter()
            .filter(move |bit| bit.0 == client)
            .map(|bit| bit.2)
    }
}

//! A sparse table of one-bit slots by client and lock, used for attempts and beliefs.

use fencepost_language::program::{ClientId, LockId, Program};

use super::count::count;
use super::layout::{At, Footprint, Layout, get, of_lock, set};
use crate::next_state::Owner;

#[derive(Clone, Debug, Default)]
pub(crate) struct Marked {
    bits: Vec<(ClientId, LockId, At)>,
}

impl Marked {
    /// Allocates a slot named "CLIENT `word`" for each pair that `can_be` admits.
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

    pub(crate) fn all(&self) -> impl Iterator<Item = (ClientId, LockId)> {
        self.bits.iter().map(|(client, lock, _)| (*client, *lock))
    }

    pub(crate) fn is_set(&self, memory: &[u16], client: ClientId, lock: LockId) -> bool {
        self.at(client, lock).is_some_and(|at| get(memory, at) == 1)
    }

    pub(crate) fn put(&self, memory: &mut [u16], client: ClientId, lock: LockId, value: bool) {
        self.at(client, lock)
            .into_iter()
            .for_each(|at| set(memory, at, value.into()));
    }

    pub(crate) fn clear_all(&self, memory: &mut [u16], client: ClientId) {
        self.of_client(client).for_each(|at| set(memory, at, 0));
    }

    pub(crate) fn looks_at(&self, client: ClientId, lock: LockId, touched: &mut Footprint) {
        self.at(client, lock)
            .into_iter()
            .for_each(|at| touched.read(at));
    }

    pub(crate) fn puts(&self, client: ClientId, lock: LockId, touched: &mut Footprint) {
        self.at(client, lock)
            .into_iter()
            .for_each(|at| touched.write(at));
    }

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

//! A sparse table of one-bit slots by client and lock, used for beliefs.

use fencepost_language::program::{ClientId, LockId, Program};

use super::count::count;
use super::layout::{Footprint, Layout, SlotIndex, get, of_lock, set};
use crate::slots::Owner;

#[derive(Clone, Debug, Default)]
pub(crate) struct ClientFlags {
    bits: Vec<(ClientId, LockId, SlotIndex)>,
}

impl ClientFlags {
    /// Allocates a slot named "CLIENT `word`" for each pair that `can_be` admits.
    pub(crate) fn new(
        layout: &mut Layout,
        program: &Program,
        word: &str,
        can_be: impl Fn(ClientId, LockId) -> bool,
    ) -> ClientFlags {
        let mut bits = Vec::new();
        for (client, known) in (0..count(program.clients.len())).zip(&program.clients) {
            for lock in (0..count(program.locks.len())).filter(|lock| can_be(client, *lock)) {
                let name = format!("{} {word}{}", known.name, of_lock(program, lock));
                bits.push((client, lock, layout.plain(name, 1, Owner::Client(client))));
            }
        }
        ClientFlags { bits }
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

    pub(crate) fn add_reads(&self, client: ClientId, lock: LockId, footprint: &mut Footprint) {
        self.at(client, lock)
            .into_iter()
            .for_each(|at| footprint.read(at));
    }

    pub(crate) fn add_write(&self, client: ClientId, lock: LockId, footprint: &mut Footprint) {
        self.at(client, lock)
            .into_iter()
            .for_each(|at| footprint.write(at));
    }

    pub(crate) fn at(&self, client: ClientId, lock: LockId) -> Option<SlotIndex> {
        let mut bits = self.bits.iter();
        bits.find(|bit| (bit.0, bit.1) == (client, lock))
            .map(|bit| bit.2)
    }
}

//! The grants of one lock as dense ranks: 1 is the oldest that some principal is under, and 0 is none.
//!
//! A *grant* is a period in which the lock service has given the lock to a client. A *principal* is a client, a thread, a client's
//! handlers or a message. It is *under* the grant that it relies on, much as a request carries a fencing token. The ranks are
//! *dense*: when no principal is under a grant any more, the later grants move down, which keeps the number of states finite. A
//! writer is *overtaken* if a write under a newer grant has already been accepted.

use fencepost_language::program::{ClientId, DataId, ThreadId};

use crate::interpreter::signal::Agent;
use crate::property::count::count;
use crate::property::layout::{Layout, SlotIndex, get, set};
use crate::slots::Owner;

/// What can be under a grant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Principal {
    /// A client, which is under its newest grant.
    Client(ClientId),
    Agent(Agent),
    /// A message, which is under the grant that its sender had.
    Message(ThreadId),
}

#[derive(Clone, Debug)]
pub(super) struct Ranks {
    ranks: Vec<(Principal, SlotIndex)>,
    /// Whether the highest rank is the latest grant. False once no principal is under that grant.
    newest: SlotIndex,
    /// For each guarded value, the highest rank that is older than the grant of one of its writes.
    overtaken: Vec<(DataId, SlotIndex)>,
}

/// The slots that hold the order of one lock's grants.
#[derive(Clone, Debug)]
pub struct GrantOrderSlots {
    /// The rank of each client, thread, handler and message: 1 is the oldest grant in use, and 0 is none.
    pub ranks: Vec<u16>,
    /// Whether the highest rank is the latest grant.
    pub newest: u16,
    /// For each guarded value, the highest rank that is older than the grant of one of its writes.
    pub overtaken: Vec<u16>,
}

impl Ranks {
    /// Allocates the slots. `of` is the suffix that names the lock in their names. A principal without a slot is never under a
    /// grant.
    pub(super) fn new<'a>(
        layout: &mut Layout,
        of: &str,
        principals: Vec<(Principal, String, Owner)>,
        data: impl Iterator<Item = (DataId, &'a str)>,
    ) -> Ranks {
        let max = count(principals.len()).into();
        let ranks = principals
            .into_iter()
            .map(|(it, name, owner)| (it, layout.plain(name, max, owner)));
        Ranks {
            ranks: ranks.collect(),
            newest: layout.plain(format!("newest grant{of} stands"), 1, Owner::World),
            overtaken: data
                .map(|(id, name)| {
                    (
                        id,
                        layout.plain(format!("grants overtaken in {name}"), max, Owner::World),
                    )
                })
                .collect(),
        }
    }

    fn rank_slots(&self) -> impl Iterator<Item = SlotIndex> {
        self.ranks.iter().map(|it| it.1)
    }

    pub(super) fn slots(&self) -> impl Iterator<Item = SlotIndex> {
        self.rank_slots()
            .chain([self.newest])
            .chain(self.overtaken.iter().map(|it| it.1))
    }

    pub(super) fn layout(&self) -> GrantOrderSlots {
        GrantOrderSlots {
            ranks: self.rank_slots().collect(),
            newest: self.newest,
            overtaken: self.overtaken.iter().map(|it| it.1).collect(),
        }
    }

    pub(super) fn slot(&self, principal: Principal) -> Option<SlotIndex> {
        self.ranks
            .iter()
            .find(|it| it.0 == principal)
            .map(|it| it.1)
    }

    pub(super) fn overtaken_slot(&self, data: DataId) -> Option<SlotIndex> {
        self.overtaken.iter().find(|it| it.0 == data).map(|it| it.1)
    }

    pub(super) fn of(&self, memory: &[u16], principal: Principal) -> u16 {
        self.slot(principal).map_or(0, |it| get(memory, it))
    }

    fn highest(&self, memory: &[u16]) -> u16 {
        self.rank_slots()
            .map(|it| get(memory, it))
            .max()
            .unwrap_or(0)
    }

    pub(super) fn is_newest(&self, memory: &[u16], principal: Principal) -> bool {
        let rank = self.of(memory, principal);
        rank > 0 && rank == self.highest(memory) && get(memory, self.newest) == 1
    }

    pub(super) fn is_overtaken(&self, memory: &[u16], writer: Principal, data: DataId) -> bool {
        let overtaken = self.overtaken_slot(data).map_or(0, |it| get(memory, it));
        (1..=overtaken).contains(&self.of(memory, writer))
    }

    /// Records an accepted write.
    pub(super) fn overtake(&self, memory: &mut [u16], writer: Principal, data: DataId) {
        if let Some(slot) = self.overtaken_slot(data) {
            let older = self.of(memory, writer).saturating_sub(1);
            set(memory, slot, get(memory, slot).max(older));
        }
    }

    /// Puts a principal under a new grant.
    pub(super) fn append(&self, memory: &mut [u16], principal: Principal) {
        self.put(memory, principal, self.highest(memory) + 1);
        set(memory, self.newest, 1);
    }

    /// Puts a principal under the grant of another, or under none.
    pub(super) fn copy(&self, memory: &mut [u16], from: Option<Principal>, to: Principal) {
        self.put(memory, to, from.map_or(0, |it| self.of(memory, it)));
    }

    /// As [`Ranks::copy`], for a new message. It touches no other slot.
    pub(super) fn initialise(&self, memory: &mut [u16], from: Principal, to: Principal) {
        if let Some(slot) = self.slot(to) {
            set(memory, slot, self.of(memory, from));
        }
    }

    /// Moves a message's rank to the slot of its new id.
    pub(super) fn rename(&self, memory: &mut [u16], from: Principal, to: Principal) {
        self.initialise(memory, from, to);
        self.slot(from)
            .into_iter()
            .for_each(|it| set(memory, it, 0));
    }

    /// Sets a rank, and closes the gap if nothing else is under the previous grant.
    fn put(&self, memory: &mut [u16], principal: Principal, rank: u16) {
        let Some(slot) = self.slot(principal) else {
            return;
        };
        let previous = get(memory, slot);
        set(memory, slot, rank);
        if previous == 0 || self.rank_slots().any(|it| get(memory, it) == previous) {
            return;
        }
        if previous > self.highest(memory) {
            set(memory, self.newest, 0);
        }
        for slot in self
            .rank_slots()
            .chain(self.overtaken.iter().map(|it| it.1))
        {
            let value = get(memory, slot);
            set(memory, slot, value - u16::from(value >= previous));
        }
    }
}

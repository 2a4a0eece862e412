//! `unlocked-write`: a write is accepted from a client that holds no live quorum.
//!
//! It is tolerated by default: study guide, 6.6, has a run in which it happens harmlessly.
//!
//! A client has a *live quorum* if it has valid leases from enough servers, and a *grant* is a period in which it has such a
//! quorum. The *ledger* is the checker's record of the leases. A *monitor* is a state machine that watches the steps of an
//! execution and detects violations of a property. A *blind* write does not depend on an earlier read.

use std::collections::BTreeSet;

use fencepost_language::analysis::shared_data::contested_values;
use fencepost_language::program::{Client, ClientId, DataId, LockId, Program};

use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::{Footprint, Layout, SlotIndex, get, of_lock, set};
use super::monitor::{Monitor, MonitorResult};
use super::uses::Uses;
use crate::interpreter::observation::{Observation, Provenance};
use crate::slots::Owner;

/// The monitor of `unlocked-write`. It has no state, because the ledger knows whose leases are live.
#[derive(Debug)]
pub(super) struct UnlockedWrite;

/// The lock that guards the value that was written, and whose write it was.
fn wrote(ghost: &GhostState, input: &Input<'_>) -> Option<(LockId, ClientId)> {
    match *input.seen {
        Observation::Wrote { thread, data, .. } => Some((ghost.guard(data)?, ghost.client(thread))),
        _ => None,
    }
}

impl Monitor for UnlockedWrite {
    fn check(&self, ghost: &GhostState, memory: &mut [u16], input: &Input<'_>) -> MonitorResult {
        let ledger = &ghost.ledger;
        let is_locked = |(lock, client)| ledger.holds_quorum(memory, lock, client);
        wrote(ghost, input)
            .is_some_and(|wrote| !is_locked(wrote))
            .into()
    }

    fn add_footprint(&self, ghost: &GhostState, input: &Input<'_>, footprint: &mut Footprint) {
        if let Some((lock, client)) = wrote(ghost, input) {
            ghost.ledger.add_quorum_reads(lock, client, footprint);
        }
    }
}

/// The part of the property that fencing cannot make harmless: a blind write to a [contested](contested_values) value from a client
/// that has never had a grant, while another client has the lock or a lock that excludes it.
#[derive(Debug)]
pub(super) struct WriteWithoutGrant {
    contested: BTreeSet<DataId>,
    /// For each lock, that lock and the locks that it excludes.
    families: Vec<Vec<LockId>>,
    /// For each client, the clients whose grants count for it.
    holders: Vec<Vec<ClientId>>,
    /// For each lock and client, whether it has had a grant.
    was_granted: Vec<Vec<SlotIndex>>,
}

/// The clients under whose grants a client can write: the client itself, or the clients of its node if it has no `hold`.
#[must_use]
pub fn holders_for(program: &Program, client: ClientId) -> Vec<ClientId> {
    let (uses, mut locks) = (Uses::of(program), program.locks.keys());
    if locks.any(|lock| uses.can_hold(client, lock)) {
        return vec![client];
    }
    let node = |client: ClientId| program.clients[client].node;
    let all = program.clients.keys();
    all.filter(|other| node(*other) == node(client)).collect()
}

impl WriteWithoutGrant {
    pub(super) fn new(layout: &mut Layout, program: &Program) -> WriteWithoutGrant {
        let flags = |lock| {
            let flag = |(id, client): (ClientId, &Client)| {
                let name = format!("{}: has had a grant{}", client.name, of_lock(program, lock));
                layout.plain(name, 1, Owner::Client(id))
            };
            program.clients.iter_enumerated().map(flag).collect()
        };
        let (locks, clients) = (program.locks.keys(), program.clients.keys());
        WriteWithoutGrant {
            contested: contested_values(program),
            families: locks
                .clone()
                .map(|lock| program.sharing.family(lock).collect())
                .collect(),
            holders: clients.map(|client| holders_for(program, client)).collect(),
            was_granted: locks.map(flags).collect(),
        }
    }

    fn flag(&self, lock: LockId, client: ClientId) -> SlotIndex {
        self.was_granted[usize::from(lock)][usize::from(client)]
    }

    /// The flags that excuse a client's write.
    fn flags_for(&self, lock: LockId, client: ClientId) -> impl Iterator<Item = SlotIndex> {
        let holders = self.holders[usize::from(client)].iter();
        holders.map(move |holder| self.flag(lock, *holder))
    }

    /// Each other client with each lock whose quorum forbids the write.
    fn rivals(&self, lock: LockId, client: ClientId) -> impl Iterator<Item = (LockId, ClientId)> {
        let others = ClientId(0)
            .onwards()
            .take(self.holders.len())
            .filter(move |other| *other != client);
        let locks = &self.families[usize::from(lock)];
        others.flat_map(move |other| locks.iter().map(move |lock| (*lock, other)))
    }
}

impl Monitor for WriteWithoutGrant {
    fn check(&self, ghost: &GhostState, memory: &mut [u16], input: &Input<'_>) -> MonitorResult {
        if let Some((lock, client)) = input.grant {
            set(memory, self.flag(lock, client), 1);
        }
        let is_unordered = matches!(
            input.seen,
            Observation::Wrote { from: Provenance::Nothing, data, .. } if self.contested.contains(data)
        );
        let intrudes = |(lock, client)| {
            self.flags_for(lock, client)
                .all(|flag| get(memory, flag) == 0)
                && self
                    .rivals(lock, client)
                    .any(|(held, other)| ghost.ledger.holds_quorum(memory, held, other))
        };
        (is_unordered && wrote(ghost, input).is_some_and(intrudes)).into()
    }

    fn add_footprint(&self, ghost: &GhostState, input: &Input<'_>, footprint: &mut Footprint) {
        if let Some((lock, client)) = input.grant {
            footprint.change(self.flag(lock, client));
        }
        if let Some((lock, client)) = wrote(ghost, input) {
            self.flags_for(lock, client)
                .for_each(|flag| footprint.read(flag));
            for (held, other) in self.rivals(lock, client) {
                ghost.ledger.add_quorum_reads(held, other, footprint);
            }
        }
    }
}

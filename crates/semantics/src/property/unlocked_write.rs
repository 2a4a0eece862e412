//! `unlocked-write`: a write is accepted from a client that holds no live quorum.
//!
//! It is tolerated by default: study guide, 6.6, has a run in which it happens harmlessly.

use fencepost_language::program::{Client, ClientId, LockId, Program};

use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::{Footprint, Layout, SlotIndex, get, of_lock, set};
use super::monitor::{Monitor, MonitorResult};
use crate::interpreter::observation::{Observation, Provenance};
use crate::slots::Owner;

/// Stateless: the ledger knows whose leases are live.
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

/// The part of the property that no fence makes harmless: a blind write from a node that has never had a grant, while
/// another client has the lock.
#[derive(Debug)]
pub(super) struct WriteWithoutGrant {
    /// The node of each client.
    nodes: Vec<u8>,
    /// For each lock and client, whether it has had a grant.
    was_granted: Vec<Vec<SlotIndex>>,
}

impl WriteWithoutGrant {
    pub(super) fn new(layout: &mut Layout, program: &Program) -> WriteWithoutGrant {
        let flags = |lock| {
            let flag = |(id, client): (ClientId, &Client)| {
                let name = format!("{}: has had a grant{}", client.name, of_lock(program, lock));
                layout.plain(name, 1, Owner::Client(id))
            };
            (0..).zip(&program.clients).map(flag).collect()
        };
        WriteWithoutGrant {
            nodes: program.clients.iter().map(|client| client.node).collect(),
            was_granted: (0..).take(program.locks.len()).map(flags).collect(),
        }
    }

    fn flag(&self, lock: LockId, client: ClientId) -> SlotIndex {
        self.was_granted[usize::from(lock)][usize::from(client)]
    }

    fn clients(&self) -> impl Iterator<Item = ClientId> + use<> {
        (0..).take(self.nodes.len())
    }

    fn flags_on_node(&self, lock: LockId, client: ClientId) -> impl Iterator<Item = SlotIndex> {
        let node = |client| self.nodes[usize::from(client)];
        let neighbours = self
            .clients()
            .filter(move |other| node(*other) == node(client));
        neighbours.map(move |other| self.flag(lock, other))
    }
}

impl Monitor for WriteWithoutGrant {
    fn check(&self, ghost: &GhostState, memory: &mut [u16], input: &Input<'_>) -> MonitorResult {
        if let Some((lock, client)) = input.grant {
            set(memory, self.flag(lock, client), 1);
        }
        let is_blind = matches!(
            input.seen,
            Observation::Wrote {
                from: Provenance::Nothing,
                ..
            }
        );
        let intrudes = |(lock, client)| {
            self.flags_on_node(lock, client)
                .all(|flag| get(memory, flag) == 0)
                && self
                    .clients()
                    .any(|other| ghost.ledger.holds_quorum(memory, lock, other))
        };
        (is_blind && wrote(ghost, input).is_some_and(intrudes)).into()
    }

    fn add_footprint(&self, ghost: &GhostState, input: &Input<'_>, footprint: &mut Footprint) {
        if let Some((lock, client)) = input.grant {
            footprint.change(self.flag(lock, client));
        }
        if let Some((lock, client)) = wrote(ghost, input) {
            self.flags_on_node(lock, client)
                .for_each(|flag| footprint.read(flag));
            for other in self.clients() {
                ghost.ledger.add_quorum_reads(lock, other, footprint);
            }
        }
    }
}

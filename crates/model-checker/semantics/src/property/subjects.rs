//! Records whether the subject of a property ever occurs in a search. If it does not, a proof is vacuous.
//!
//! This record is not part of the state. Bits are only ever set, so the result does not depend on the order of the search.
//!
//! The *subject* of a property is the situation that it is about, such as two clients that compete for a lock. A proof is *vacuous*
//! if it holds only because that situation never arises. A *grant* is a period in which the lock service has given the lock to a
//! client. *Rival* threads are threads of one client that compete for the same lock. *Ghost state* is what the checker remembers
//! about an execution, in numbered *slots* that never affect the model.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use fencepost_language::program::{ClientId, LockId, Program, Sharing, ThreadId};

use super::beliefs::belief_change;
use super::context::Input;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use super::{CheckSet, Property};
use crate::interpreter::observation::Observation;

/// The properties whose subjects are recorded, each with the sentence that reports the absence of its subject.
const PROPERTIES: [(Property, &str); 6] = [
    (
        Property::GrantOverlap,
        "too few clients are ever granted a lock to compete for it",
    ),
    (
        Property::DoubleGrant,
        "too few clients are ever granted a lock to compete for it",
    ),
    (
        Property::BeliefOverlap,
        "too few clients ever use a lock to compete for it",
    ),
    (
        Property::BeliefWithoutEnd,
        "no client ever has a quorum when it runs `hold`",
    ),
    (
        Property::StaleOverwrite,
        "no write that is made under the lock is ever accepted",
    ),
    (
        Property::FalseRejection,
        "no write is ever made under the lock",
    ),
];

/// For each property and lock, the clients that have taken part in its subject. All search threads share it.
#[derive(Debug)]
pub struct Subjects {
    asked: CheckSet,
    sharing: Sharing,
    locks: usize,
    /// A word for each entry of `PROPERTIES` and each lock, with one bit per client.
    clients: Vec<AtomicU64>,
    /// The rival threads that have acted as holder, one bit each.
    rivals: AtomicU64,
}

impl Subjects {
    pub(super) fn new(program: &Program, asked: CheckSet) -> Subjects {
        let locks = program.locks.len();
        Subjects {
            asked,
            sharing: program.sharing.clone(),
            rivals: AtomicU64::new(0),
            locks,
            clients: (0..PROPERTIES.len() * locks)
                .map(|_| AtomicU64::new(0))
                .collect(),
        }
    }

    fn words(&self) -> impl Iterator<Item = &AtomicU64> {
        self.clients.iter().chain([&self.rivals])
    }

    /// The sentence for a property that [`Subjects::absent`] returns.
    #[must_use]
    pub fn absence(property: Property) -> Option<&'static str> {
        PROPERTIES.iter().find(|it| it.0 == property).map(|it| it.1)
    }

    fn of(&self, property: Property, lock: LockId) -> Option<&AtomicU64> {
        let row = PROPERTIES.iter().position(|it| it.0 == property)?;
        self.clients.get(row * self.locks + usize::from(lock))
    }

    fn add(&self, property: Property, lock: LockId, client: ClientId) {
        // The bit is tested before it is set, because a read does not take the cache line away from other threads.
        if let Some(clients) = self.of(property, lock)
            && clients.load(Relaxed) >> u8::from(client) & 1 == 0
        {
            clients.fetch_or(1 << u8::from(client), Relaxed);
        }
    }

    pub(super) fn add_rival(&self, thread: ThreadId) {
        if self.rivals.load(Relaxed) >> u8::from(thread) & 1 == 0 {
            self.rivals.fetch_or(1 << u8::from(thread), Relaxed);
        }
    }

    /// The guard and the sender of a write that is the subject of an asked property.
    fn write(&self, ghost: &GhostState, input: &Input<'_>) -> Option<(LockId, ThreadId)> {
        let counts_refused = self.asked.contains(Property::FalseRejection);
        let counts_accepted = counts_refused || self.asked.contains(Property::StaleOverwrite);
        match *input.seen {
            Observation::Wrote { thread, data, .. } if counts_accepted => {
                Some((ghost.guard(data)?, thread))
            }
            Observation::WriteRefused(thread, data) if counts_refused => {
                Some((ghost.guard(data)?, thread))
            }
            _ => None,
        }
    }

    /// Records an input, given the ghost state before it.
    pub(super) fn record(&self, ghost: &GhostState, memory: &[u16], input: &Input<'_>) {
        if let Observation::Granted {
            lock,
            client,
            lease,
            ..
        } = *input.seen
            && lease != Some(0)
        {
            self.add(Property::GrantOverlap, lock, client);
        }
        if let Some((lock, client)) = input.grant {
            self.add(Property::DoubleGrant, lock, client);
        }
        if let Some((client, lock, true)) = belief_change(input.seen) {
            self.add(Property::BeliefOverlap, lock, client);
            if self.asked.contains(Property::BeliefWithoutEnd)
                && ghost.ledger.holds_quorum(memory, lock, client)
            {
                self.add(Property::BeliefWithoutEnd, lock, client);
            }
        }
        if let Some((lock, thread)) = self.write(ghost, input)
            && let Some(order) = ghost.ledger.order(lock)
            && order.rank(memory, order.principal(memory, thread)) > 0
        {
            self.add(Property::FalseRejection, lock, ghost.client(thread));
            if matches!(input.seen, Observation::Wrote { .. }) {
                self.add(Property::StaleOverwrite, lock, ghost.client(thread));
            }
        }
    }

    pub(super) fn add_footprint(
        &self,
        ghost: &GhostState,
        input: &Input<'_>,
        footprint: &mut Footprint,
    ) {
        if self.asked.contains(Property::BeliefWithoutEnd)
            && let Some((client, lock, _)) = belief_change(input.seen)
            && !matches!(input.seen, Observation::Dropped(..))
        {
            ghost.ledger.add_quorum_reads(lock, client, footprint);
        }
        if let Some((lock, thread)) = self.write(ghost, input)
            && let Some(order) = ghost.ledger.order(lock)
        {
            order.add_reads(thread, footprint);
        }
    }

    /// The checked properties whose subject has never occurred. If one of a set of `symmetric` clients does something, all of them
    /// can do it, although a search with symmetry reduction sees it only once.
    #[must_use]
    pub fn absent(&self, symmetric: &[Vec<ClientId>]) -> CheckSet {
        let sets = symmetric.iter().map(|set| {
            set.iter()
                .fold(0, |all, client| all | 1_u64 << u8::from(*client))
        });
        let occurs = |property: Property, lock: LockId| {
            let clients = |lock| {
                let seen = self.of(property, lock).map_or(0, |it| it.load(Relaxed));
                sets.clone()
                    .filter(|set| set & seen != 0)
                    .fold(seen, |all, set| all | set)
            };
            let own = clients(lock);
            let competes = |other: u64| own != 0 && other != 0 && (own | other).count_ones() > 1;
            match property {
                Property::BeliefWithoutEnd
                | Property::StaleOverwrite
                | Property::FalseRejection => own != 0,
                Property::BeliefOverlap if self.rivals.load(Relaxed).count_ones() > 1 => true,
                _ => {
                    own.count_ones() as usize > self.sharing.permits(lock)
                        || self.sharing.conflicts(lock).map(clients).any(competes)
                }
            }
        };
        let asked = PROPERTIES
            .iter()
            .map(|it| it.0)
            .filter(|it| self.asked.contains(*it));
        asked
            .filter(|it| {
                !LockId(0)
                    .onwards()
                    .take(self.locks)
                    .any(|lock| occurs(*it, lock))
            })
            .collect()
    }

    /// The record, for another process.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        self.words()
            .flat_map(|it| it.load(Relaxed).to_le_bytes())
            .collect()
    }

    /// Adds the record of another process from the start of `bytes`, and returns the rest.
    pub fn merge<'a>(&self, mut bytes: &'a [u8]) -> &'a [u8] {
        for clients in self.words() {
            if let Some((word, rest)) = bytes.split_first_chunk() {
                clients.fetch_or(u64::from_le_bytes(*word), Relaxed);
                bytes = rest;
            }
        }
        bytes
    }
}

//! Ghost state: which clients believe that they hold which lock.
//!
//! *Ghost state* is what the checker remembers about an execution, in the numbered *slots* of `memory`. It never affects the
//! model. It is updated from *observations*, which say what a step did. A *footprint* is the set of slots that some code reads
//! and writes. The methods that take a `Store` do not branch on a slot, so the same code can update a state or compute a
//! footprint.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, LockId, Program};

use super::basis::{Store, Term};
use super::layout::{Footprint, Layout, SlotIndex, of_lock};
use super::uses::Uses;
use super::{CheckId, CheckSet, Property};
use crate::interpreter::observation::Observation;
use crate::slots::Owner;

/// The slot of each client and lock, which is 1 while the client believes that it holds the lock. A belief lasts from `hold`
/// until `drop`, or until the timer of a `hold while` expires.
#[derive(Clone, Debug)]
pub(crate) struct Beliefs(BTreeMap<(ClientId, LockId), SlotIndex>);

impl Beliefs {
    /// Allocates a slot for each lock that a client can hold, but only if one of the `asked` properties depends on beliefs.
    pub(crate) fn new(
        layout: &mut Layout,
        program: &Program,
        uses: &Uses<'_>,
        asked: CheckSet,
    ) -> Beliefs {
        let is_read = reads_beliefs(program, asked);
        let mut slots = BTreeMap::new();
        for (client, known) in (program.clients.keys()).zip(&program.clients) {
            let locks = program.locks.keys();
            for lock in locks.filter(|it| is_read && uses.can_hold(client, *it)) {
                let suffix = of_lock(program, lock);
                let name = format!("{} believes it holds the lock{suffix}", known.name);
                slots.insert((client, lock), layout.plain(name, 1, Owner::Client(client)));
            }
        }
        Beliefs(slots)
    }

    /// The pairs of a client and a lock that have a slot.
    pub(crate) fn all(&self) -> impl Iterator<Item = (ClientId, LockId)> {
        self.0.keys().copied()
    }

    pub(crate) fn believes(&self, memory: &[u16], client: ClientId, lock: LockId) -> bool {
        self.term(memory, client, lock) == 1
    }

    /// The same as [`Beliefs::believes`], but as a term that is 0 or 1, for code that must not branch on a slot.
    pub(crate) fn term<S: Store + ?Sized>(
        &self,
        store: &S,
        client: ClientId,
        lock: LockId,
    ) -> S::Term {
        self.0
            .get(&(client, lock))
            .map_or(Term::number(0), |it| store.get(*it))
    }

    pub(crate) fn add_reads(&self, client: ClientId, lock: LockId, footprint: &mut Footprint) {
        footprint.reads.extend(self.0.get(&(client, lock)));
    }

    pub(crate) fn record<S: Store + ?Sized>(&self, store: &mut S, seen: &Observation) {
        if let Some((client, lock, now)) = belief_change(seen)
            && let Some(slot) = self.0.get(&(client, lock))
        {
            store.set(*slot, Term::number(now.into()));
        }
    }
}

/// The belief that an observation sets or clears: the client, the lock, and whether the client now believes that it holds the
/// lock.
pub fn belief_change(seen: &Observation) -> Option<(ClientId, LockId, bool)> {
    match *seen {
        Observation::Held {
            client, lock, now, ..
        } => Some((client, lock, now)),
        Observation::Believes { client, lock, now } => Some((client, lock, now)),
        Observation::Dropped(client, lock) => Some((client, lock, false)),
        _ => None,
    }
}

/// Whether one of these properties depends on which clients believe that they hold a lock.
pub fn reads_beliefs(program: &Program, asked: CheckSet) -> bool {
    asked.contains(Property::BeliefOverlap)
        || asked.contains(Property::BeliefWithoutEnd)
        || asked.contains(Property::ForeignRelease) && !program.annotations.work.workers.is_empty()
        || asked.iter().any(CheckId::is_progress)
}

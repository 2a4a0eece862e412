//! Ghost state: which clients believe that they hold which lock.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, LockId, Program};

use super::basis::{Store, Term};
use super::layout::{Footprint, Layout, SlotIndex, of_lock};
use super::uses::Uses;
use super::{CheckId, CheckSet, Property};
use crate::interpreter::observation::Observation;
use crate::slots::Owner;

/// A belief lasts from `hold` until `drop` or the expiry of its timer.
#[derive(Clone, Debug)]
pub(crate) struct Beliefs(BTreeMap<(ClientId, LockId), SlotIndex>);

impl Beliefs {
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

    pub(crate) fn all(&self) -> impl Iterator<Item = (ClientId, LockId)> {
        self.0.keys().copied()
    }

    pub(crate) fn believes(&self, memory: &[u16], client: ClientId, lock: LockId) -> bool {
        self.term(memory, client, lock) == 1
    }

    /// [`Beliefs::believes`], for the ghost state without branches.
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

/// The belief that an observation sets or clears.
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

/// Whether one of these properties depends on which clients hold.
pub fn reads_beliefs(program: &Program, asked: CheckSet) -> bool {
    asked.contains(Property::BeliefOverlap)
        || asked.contains(Property::BeliefWithoutEnd)
        || asked.contains(Property::ForeignRelease) && !program.annotations.work.workers.is_empty()
        || asked.iter().any(CheckId::is_progress)
}

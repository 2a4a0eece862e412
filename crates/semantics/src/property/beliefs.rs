//! Ghost state: which clients believe that they hold which lock.

use fencepost_language::program::{ClientId, LockId, Program};

use super::basis::{Store, Term};
use super::client_flags::ClientFlags;
use super::context::Input;
use super::layout::{Footprint, Layout};
use super::older_files::Callbacks;
use super::uses::Uses;
use super::{CheckId, CheckSet, Property};
use crate::interpreter::observation::Observation;

/// A belief lasts from `hold` until `drop` or the expiry of its timer.
#[derive(Clone, Debug)]
pub(crate) struct Beliefs(ClientFlags);

impl Beliefs {
    pub(crate) fn new(
        layout: &mut Layout,
        program: &Program,
        uses: &Uses<'_>,
        asked: CheckSet,
    ) -> Beliefs {
        let is_read = reads_beliefs(program, asked);
        let can_be = |client, lock| is_read && uses.can_hold(client, lock);
        Beliefs(ClientFlags::new(
            layout,
            program,
            "believes it holds the lock",
            can_be,
        ))
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = (ClientId, LockId)> {
        self.0.all()
    }

    pub(crate) fn believes(&self, memory: &[u16], client: ClientId, lock: LockId) -> bool {
        self.0.is_set(memory, client, lock)
    }

    /// [`Beliefs::believes`], for the ghost state without branches.
    pub(crate) fn term<S: Store + ?Sized>(
        &self,
        store: &S,
        client: ClientId,
        lock: LockId,
    ) -> S::Term {
        self.0
            .at(client, lock)
            .map_or(Term::number(0), |it| store.get(it))
    }

    pub(crate) fn add_reads(&self, client: ClientId, lock: LockId, footprint: &mut Footprint) {
        self.0.add_reads(client, lock, footprint);
    }

    pub(crate) fn record(&self, memory: &mut [u16], input: &Input<'_>) {
        if let Some((client, lock, now)) = belief_change(input.seen) {
            self.0.put(memory, client, lock, now);
        }
    }

    pub(crate) fn add_footprint(&self, input: &Input<'_>, footprint: &mut Footprint) {
        if let Some((client, lock, _)) = belief_change(input.seen) {
            self.0.add_write(client, lock, footprint);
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
        || asked.contains(Property::ForeignRelease)
            && !program.annotations().work.workers.is_empty()
        || Callbacks::are_tracked(program, asked)
        || asked.iter().any(CheckId::is_progress)
}

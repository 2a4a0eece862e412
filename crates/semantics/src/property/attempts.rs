//! Ghost state: which clients have an open attempt to acquire which lock.

use fencepost_language::program::{ClientId, LockId, Program};

use super::client_flags::ClientFlags;
use super::context::Input;
use super::layout::{Footprint, Layout};
use super::uses::Uses;
use super::{Property, PropertySet};
use crate::interpreter::observation::Observation;

/// An attempt lasts from `want` until a grant, `hold`, `drop`, `wait any` or stop.
#[derive(Clone, Debug)]
pub(crate) struct Attempts(ClientFlags);

impl Attempts {
    pub(crate) fn new(
        layout: &mut Layout,
        program: &Program,
        uses: &Uses<'_>,
        asked: PropertySet,
    ) -> Attempts {
        let is_read = asked.contains(Property::StuckLock) || asked.contains(Property::WorkDone);
        let can_be = |client, lock| is_read && uses.can_want(client, lock);
        Attempts(ClientFlags::new(layout, program, "wants the lock", can_be))
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = (ClientId, LockId)> {
        self.0.all()
    }

    pub(crate) fn wants(&self, memory: &[u16], client: ClientId, lock: LockId) -> bool {
        self.0.is_set(memory, client, lock)
    }

    pub(crate) fn add_reads(&self, client: ClientId, lock: LockId, footprint: &mut Footprint) {
        self.0.add_reads(client, lock, footprint);
    }

    pub(crate) fn record(&self, memory: &mut [u16], input: &Input<'_>) {
        match *input.seen {
            Observation::Wanted(client, lock) => self.0.put(memory, client, lock, true),
            Observation::Held { client, lock, .. } | Observation::Dropped(client, lock) => {
                self.0.put(memory, client, lock, false);
            }
            Observation::Rests(client) => self.0.clear_all(memory, client),
            _ => {}
        }
        if let Some((lock, client)) = input.grant {
            self.0.put(memory, client, lock, false);
        }
    }

    pub(crate) fn add_footprint(&self, input: &Input<'_>, footprint: &mut Footprint) {
        match *input.seen {
            Observation::Wanted(client, lock)
            | Observation::Held { client, lock, .. }
            | Observation::Dropped(client, lock) => {
                self.0.add_write(client, lock, footprint);
            }
            Observation::Rests(client) => self.0.add_client_writes(client, footprint),
            _ => {}
        }
        if let Some((lock, client)) = input.grant {
            self.0.add_reads(client, lock, footprint);
            self.0.add_write(client, lock, footprint);
        }
    }
}

//! When a client gets a lock, and which attempts that ends.
//!
//! An *attempt* is open from a `want` until the lock is obtained or given up. A *party* is a client, or a thread that competes for
//! the lock with other threads of its client, its *rivals*. `hold` is the annotation with which a client begins to use the lock.
//! The *ledger* records the servers' leases, and a client has a *quorum* if it has enough of them. A *footprint* lists the slots of
//! `memory` that a function reads and writes.

use fencepost_language::program::{ClientId, LockId, ThreadId};

use super::attempts::{Asker, Attempts, Party};
use super::layout::{Footprint, set};
use super::ledger::Ledger;
use super::rivals::Rivals;
use crate::interpreter::observation::Observation;

/// What can make a client get a lock.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Acquisition {
    /// A `hold` after which the party believes that it holds the lock.
    Hold(Party, LockId),
    /// The timer of a `hold while` starts again, which counts if the client has a quorum.
    Timer(Party, LockId),
    /// A positive response or a notification, which counts for the locks for which the client has no `hold`. A response names its
    /// thread.
    Answer(ClientId, Option<ThreadId>),
}

impl Acquisition {
    pub(crate) fn of(seen: &Observation) -> Option<Acquisition> {
        match *seen {
            Observation::Held {
                client,
                lock,
                now: true,
                ..
            } => Some(Acquisition::Hold(client.into(), lock)),
            Observation::Believes {
                client,
                lock,
                now: true,
            } => Some(Acquisition::Timer(client.into(), lock)),
            Observation::TookNotice(client, _) => Some(Acquisition::Answer(client, None)),
            _ => None,
        }
    }
}

impl Attempts {
    fn affected_by(&self, acquisition: Acquisition) -> impl Iterator<Item = &Asker> {
        self.askers.iter().filter(move |it| match acquisition {
            Acquisition::Hold(party, lock) | Acquisition::Timer(party, lock) => {
                it.lock == lock && (party == it.party || party == it.party.client.into())
            }
            Acquisition::Answer(client, thread) => {
                it.party.client == client
                    && !it.has_hold
                    && it.party.rival.zip(thread).is_none_or(|it| it.0 == it.1)
            }
        })
    }

    /// Ends the attempts that an acquisition fulfils, and calls `gets` for each party that gets a lock.
    pub(crate) fn fulfil(
        &self,
        ledger: &Ledger,
        rivals: &Rivals,
        memory: &mut [u16],
        acquisition: Acquisition,
        mut gets: impl FnMut(Party, LockId),
    ) {
        for &Asker { party, lock, .. } in self.affected_by(acquisition) {
            let own = || self.of(party.client, lock).filter(|it| it.party == party);
            // A client's `hold` counts for all of its threads, unless one of these threads holds the lock itself.
            let is_anothers = matches!(acquisition, Acquisition::Hold(by, _) | Acquisition::Timer(by, _) if by != party)
                && rivals.any_acts(memory, party.client, lock) == 1;
            let asks = own().any(|it| it.is_open(memory));
            if asks
                && !is_anothers
                && (matches!(acquisition, Acquisition::Hold(..))
                    || matches!(acquisition, Acquisition::Timer(..)) && ledger.implicit.is_some()
                    || ledger.holds_quorum(memory, lock, party.client))
            {
                own().for_each(|it| set(memory, it.slot, 0));
                gets(party, lock);
            }
        }
    }

    /// Adds the footprint of [`Attempts::fulfil`], and returns whether the client can get a lock.
    pub(crate) fn add_acquisition(
        &self,
        ledger: &Ledger,
        rivals: &Rivals,
        acquisition: Acquisition,
        footprint: &mut Footprint,
    ) -> bool {
        for asker in self.affected_by(acquisition) {
            rivals.add_reads(asker.party.client, asker.lock, footprint);
            self.of(asker.party.client, asker.lock)
                .for_each(|it| footprint.change(it.slot));
            if !matches!(acquisition, Acquisition::Hold(..)) {
                ledger.add_quorum_reads(asker.lock, asker.party.client, footprint);
            }
        }
        self.affected_by(acquisition).next().is_some()
    }
}

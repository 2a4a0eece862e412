//! Ghost state for `leaked-lock`: the servers at which a client has released a quorum lock.
//!
//! With a message delay, a release and the next acquisition can reach one server after the other,
//! so that the client always has a quorum. That is no leak. Once the servers without a release are
//! fewer than a quorum, the lock counts as granted anew.
//!
//! *Ghost state* is what the checker remembers about an execution, in numbered *slots* that never affect the model. A lock is
//! *leaked* if a client keeps it forever without meaning to. A client has a *quorum* if it has leases from enough servers. A
//! *promise* is one server's lease, and the *ledger* records the promises.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, LockId, Program, ServerId};

use super::layout::{Footprint, Layout, SlotIndex, get, of_lock, server_name, set};
use super::ledger::{Ledger, ended};
use super::{CheckId, CheckSet};
use crate::interpreter::observation::Observation;
use crate::slots::Owner;

#[derive(Clone, Debug, Default)]
pub(crate) struct Turnover {
    /// For each lock and client, a slot for each server, which is 1 if the client has released the lock there.
    released: BTreeMap<(LockId, ClientId), Vec<SlotIndex>>,
}

impl Turnover {
    pub(crate) fn new(layout: &mut Layout, program: &Program, asked: CheckSet) -> Turnover {
        let mut released = BTreeMap::new();
        if !asked.contains(CheckId::LeakedLock) || program.sharing.is_implicit() {
            return Turnover { released };
        }
        for (id, lock) in program.locks.iter_enumerated() {
            let servers = program.services[lock.service].servers;
            let is_delayed = program.network.delay(lock.service).is_some();
            if lock.shared || !is_delayed || !(2..servers).contains(&lock.quorum) {
                continue;
            }
            for (client, known) in program.clients.iter_enumerated() {
                let flags = (0..servers).map(|server| {
                    let (suffix, place) = (of_lock(program, id), server_name(program, id, server));
                    let name = format!("released{suffix} at {place} by {}", known.name);
                    layout.plain(name, 1, Owner::ServerOfClient(lock.service, server, client))
                });
                released.insert((id, client), flags.collect());
            }
        }
        Turnover { released }
    }

    /// Records an observation before the ledger does. Returns what now counts as granted anew.
    pub(crate) fn record(
        &self,
        ledger: &Ledger,
        memory: &mut [u16],
        seen: &Observation,
    ) -> Option<(LockId, ClientId)> {
        let (lock, client) = subject(seen)?;
        let flags = self.released.get(&(lock, client))?;
        let released = ended(seen).and_then(|(_, server, _, thread)| {
            let ends_promise =
                ledger.runs(memory, lock, server, client) && !ledger.is_late(memory, lock, thread);
            ends_promise.then_some(server)
        });
        if let Some(server) = released {
            set(memory, flags[usize::from(server)], 1);
        }
        let runs = |server| Some(server) != released && ledger.runs(memory, lock, server, client);
        let is_kept = |server: ServerId| get(memory, flags[usize::from(server)]) == 0;
        let (has_quorum, is_new) = (
            ledger.is_quorum(lock, runs),
            !ledger.is_quorum(lock, is_kept),
        );
        if is_new || !has_quorum {
            flags.iter().for_each(|flag| set(memory, *flag, 0));
        }
        (is_new && has_quorum).then_some((lock, client))
    }

    pub(crate) fn add_footprint(
        &self,
        ledger: &Ledger,
        seen: &Observation,
        footprint: &mut Footprint,
    ) {
        if let Some((lock, client)) = subject(seen)
            && let Some(flags) = self.released.get(&(lock, client))
        {
            ledger.add_quorum_reads(lock, client, footprint);
            flags.iter().for_each(|flag| footprint.change(*flag));
        }
    }
}

/// The lock and the client of the promise that an observation begins or ends.
fn subject(seen: &Observation) -> Option<(LockId, ClientId)> {
    match *seen {
        Observation::Granted { lock, client, .. } => Some((lock, client)),
        _ => ended(seen).map(|(lock, _, client, _)| (lock, client)),
    }
}

//! Ghost state shared by the monitors: leases, beliefs, attempts and reads. It is computed from
//! observations and signals alone, and never affects the model.

use fencepost_language::program::{ClientId, DataId, LockId, Program, Sharing, ThreadId};

use super::PropertySet;
use super::attempts::Attempts;
use super::beliefs::Beliefs;
use super::context::Input;
use super::count::count;
use super::layout::{Footprint, Layout};
use super::ledger::{Ledger, Principal};
use super::snapshots::Snapshots;
use super::uses::Uses;

/// A component that no checked property reads has no slots.
#[derive(Clone, Debug)]
pub(crate) struct GhostState {
    /// The client of each thread and message.
    clients: Vec<ClientId>,
    /// The threads of each client.
    threads: Vec<std::ops::Range<ThreadId>>,
    /// Which lock guards each protected value.
    guards: Vec<Option<LockId>>,
    pub(crate) sharing: Sharing,
    pub(crate) ledger: Ledger,
    pub(crate) beliefs: Beliefs,
    pub(crate) attempts: Attempts,
    pub(crate) snapshots: Snapshots,
}

impl GhostState {
    pub(crate) fn new(
        layout: &mut Layout,
        program: &Program,
        uses: &Uses<'_>,
        asked: PropertySet,
    ) -> GhostState {
        let mut ledger = Ledger::new(layout, program, uses, asked);
        let beliefs = Beliefs::new(layout, program, uses, asked);
        ledger.implicit = program.sharing.is_implicit().then(|| beliefs.clone());
        GhostState {
            clients: (0..count(program.threads_and_letters()))
                .map(|thread| program.client_of(thread))
                .collect(),
            threads: program
                .clients
                .iter()
                .map(|it| it.threads.clone())
                .collect(),
            guards: program.data.iter().map(|data| data.guard).collect(),
            sharing: program.sharing.clone(),
            ledger,
            beliefs,
            attempts: Attempts::new(layout, program, uses, asked),
            snapshots: Snapshots::new(layout, program, uses, asked),
        }
    }

    pub(crate) fn threads(&self, client: ClientId) -> std::ops::Range<ThreadId> {
        self.threads[usize::from(client)].clone()
    }

    pub(crate) fn client(&self, thread: ThreadId) -> ClientId {
        self.clients[usize::from(thread)]
    }

    /// A thread acts under its client's grant, a message under the grant at the time of sending.
    pub(crate) fn principal(&self, thread: ThreadId) -> Principal {
        self.ledger.principal(thread)
    }

    pub(crate) fn guard(&self, data: DataId) -> Option<LockId> {
        self.guards[usize::from(data)]
    }

    /// Whether other clients leave no room for this one: they have all permits of the lock, or one of them has a
    /// conflicting lock.
    pub(crate) fn is_excluded(
        &self,
        client: ClientId,
        lock: LockId,
        has: impl Fn(ClientId, LockId) -> bool,
    ) -> bool {
        let holders = |lock| self.others(client).filter(|it| has(*it, lock)).count();
        holders(lock) >= self.sharing.permits(lock)
            || self.sharing.conflicts(lock).any(|it| holders(it) > 0)
    }

    /// The clients and locks that [`GhostState::is_excluded`] asks about.
    pub(crate) fn conflicting(
        &self,
        client: ClientId,
        lock: LockId,
    ) -> impl Iterator<Item = (ClientId, LockId)> {
        self.others(client)
            .flat_map(move |other| self.sharing.family(lock).map(move |it| (other, it)))
    }

    /// Whether a client has an attempt open for a lock that conflicts with `held`. It then counts as a waiter.
    pub(crate) fn is_converting(&self, memory: &[u16], client: ClientId, held: LockId) -> bool {
        self.sharing
            .conflicts(held)
            .any(|it| self.attempts.wants(memory, client, it))
    }

    pub(crate) fn add_conversion_reads(
        &self,
        client: ClientId,
        held: LockId,
        footprint: &mut Footprint,
    ) {
        self.sharing
            .conflicts(held)
            .for_each(|it| self.attempts.add_reads(client, it, footprint));
    }

    fn others(&self, client: ClientId) -> impl Iterator<Item = ClientId> + use<> {
        (0..count(self.threads.len())).filter(move |it| *it != client)
    }

    pub(crate) fn record(&self, memory: &mut [u16], input: &Input<'_>) {
        self.ledger.record(memory, input);
        self.beliefs.record(memory, input);
        self.attempts.record(memory, input);
        self.snapshots.record(memory, input);
    }

    /// Adds the footprint of detecting a grant and of [`GhostState::record`].
    pub(crate) fn add_footprint(&self, input: &Input<'_>, footprint: &mut Footprint) {
        self.ledger.add_footprint(input, footprint);
        self.beliefs.add_footprint(input, footprint);
        self.attempts.add_footprint(input, footprint);
        self.snapshots.add_footprint(input, footprint);
    }
}

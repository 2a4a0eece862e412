//! Ghost state shared by the monitors: leases, beliefs, attempts and reads. It is computed from
//! observations and signals alone, and never affects the model.

use fencepost_language::program::{ClientId, DataId, LockId, Program, ThreadId};

use super::PropertySet;
use super::attempts::Attempts;
use super::beliefs::Beliefs;
use super::context::Input;
use super::count::count;
use super::layout::{Footprint, Layout};
use super::ledger::{Bearer, Ledger};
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
            ledger: Ledger::new(layout, program, uses, asked),
            beliefs: Beliefs::new(layout, program, uses, asked),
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
    pub(crate) fn bearer(&self, thread: ThreadId) -> Bearer {
        self.ledger.bearer(thread)
    }

    pub(crate) fn guard(&self, data: DataId) -> Option<LockId> {
        self.guards[usize::from(data)]
    }

    pub(crate) fn record(&self, memory: &mut [u16], input: &Input<'_>) {
        self.ledger.record(memory, input);
        self.beliefs.record(memory, input);
        self.attempts.record(memory, input);
        self.snapshots.record(memory, input);
    }

    /// Adds the footprint of detecting a grant and of [`GhostState::record`].
    pub(crate) fn touches(&self, input: &Input<'_>, footprint: &mut Footprint) {
        self.ledger.touches(input, footprint);
        self.beliefs.touches(input, footprint);
        self.attempts.touches(input, footprint);
        self.snapshots.touches(input, footprint);
    }
}

//! What monitors share: who is who, and books that are kept from observations alone.

use fencepost_language::program::{ClientId, DataId, LockId, Program, ThreadId};

use super::PropertySet;
use super::attempts::Attempts;
use super::beliefs::Beliefs;
use super::context::Moment;
use super::count::count;
use super::layout::{Footprint, Layout};
use super::ledger::{Bearer, Ledger};
use super::snapshots::Snapshots;
use super::uses::Uses;

/// The books. One that no monitor looks into that is asked is empty and costs nothing.
#[derive(Clone, Debug)]
pub(crate) struct GhostState {
    /// Whose each thread is, and each message.
    clients: Vec<ClientId>,
    /// The threads of each client.
    threads: Vec<std::ops::Range<ThreadId>>,
    /// Which lock guards each protected value.
    guards: Vec<Option<LockId>>,
    /// Who was promised what.
    pub(crate) ledger: Ledger,
    /// Who acts as holder.
    pub(crate) beliefs: Beliefs,
    /// Who wants a lock.
    pub(crate) attempts: Attempts,
    /// Who has read what.
    pub(crate) snapshots: Snapshots,
}

impl GhostState {
    /// Books in which nothing stands yet.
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

    /// The threads of a client.
    pub(crate) fn threads(&self, client: ClientId) -> std::ops::Range<ThreadId> {
        self.threads[usize::from(client)].clone()
    }

    /// Whose a thread is.
    pub(crate) fn client(&self, thread: ThreadId) -> ClientId {
        self.clients[usize::from(thread)]
    }

    /// Under whose grant a thread acts: its client's, or the one under which a message was sent.
    pub(crate) fn bearer(&self, thread: ThreadId) -> Bearer {
        self.ledger.bearer(thread)
    }

    /// The lock that guards a protected value.
    pub(crate) fn guard(&self, data: DataId) -> Option<LockId> {
        self.guards[usize::from(data)]
    }

    /// Writes down what was observed.
    pub(crate) fn record(&self, memory: &mut [u16], moment: &Moment<'_>) {
        self.ledger.record(memory, moment);
        self.beliefs.record(memory, moment);
        self.attempts.record(memory, moment);
        self.snapshots.record(memory, moment);
    }

    /// Says what finding out whether a grant begins, and writing an observation down, can touch.
    pub(crate) fn touches(&self, moment: &Moment<'_>, touched: &mut Footprint) {
        self.ledger.touches(moment, touched);
        self.beliefs.touches(moment, touched);
        self.attempts.touches(moment, touched);
        self.snapshots.touches(moment, touched);
    }
}

//! A replayed state, extended with what the search omits: data values, concrete tokens and clock
//! readings.

use fencepost_language::program::pauses::is_client_paused;
use fencepost_language::program::{ClientId, LockId, PauseTarget, Program, ServerId};
use fencepost_semantics::interpreter::ProductState;

/// The state between two steps of a trace.
#[derive(Clone, Debug)]
pub struct Frame {
    /// The model and monitor state, with unnormalised tokens.
    pub node: ProductState,
    /// Every protected value.
    pub values: Vec<DataValue>,
    /// Per thread and protected value, what it last read or wrote, if that is still usable.
    pub memory: Vec<Vec<Option<DataValue>>>,
    /// Per lock and server, the recorded holder. A shared grant has an entry per server and client.
    pub holders: Vec<Vec<Option<ClientId>>>,
    /// Per client and lock, the token given to `hold`.
    pub tokens: Vec<Vec<Option<u16>>>,
    /// For each client and lock, whether it acts as holder.
    pub believes: Vec<Vec<bool>>,
    /// Paused nodes and threads.
    pub paused: Vec<PauseTarget>,
    /// The reading of each modelled clock, in absolute ticks.
    pub clocks: Vec<i64>,
}

impl Frame {
    pub(super) fn first(program: &Program, node: ProductState) -> Frame {
        let servers = |lock: &fencepost_language::program::Lock| {
            let all = program.services[lock.service].servers;
            usize::from(if lock.shared { 1 } else { all })
        };
        let (threads, clients) = (program.threads_and_messages(), program.clients.len());
        let (locks, data) = (program.locks.len(), program.data.len());
        Frame {
            node,
            values: vec![DataValue::new(); data],
            memory: vec![vec![None; data]; threads],
            holders: program
                .locks
                .iter_enumerated()
                .map(|(id, lock)| vec![None; servers(lock) * Frame::fields(program, id)])
                .collect(),
            tokens: vec![vec![None; locks]; clients],
            believes: vec![vec![false; locks]; clients],
            paused: Vec::new(),
            clocks: vec![0; program.adversary.clocks.all.len()],
        }
    }

    /// How many entries of `holders` a lock has per server.
    pub(super) fn fields(program: &Program, lock: LockId) -> usize {
        if program.sharing.is_shared(lock) {
            program.clients.len()
        } else {
            1
        }
    }

    /// The entry of `holders` in which a server records this client.
    pub(super) fn field(
        program: &Program,
        lock: LockId,
        server: ServerId,
        client: ClientId,
    ) -> usize {
        let fields = Frame::fields(program, lock);
        usize::from(server) * fields + usize::from(client) % fields
    }

    /// Whether the server records the client's lease.
    pub(crate) fn records(&self, program: &Program, (lock, server, client): LeaseKey) -> bool {
        self.holders[usize::from(lock)][Frame::field(program, lock, server, client)] == Some(client)
    }

    /// Whether a client is paused: as a whole, with its node, or in all of its threads.
    #[must_use]
    pub fn is_paused(&self, program: &Program, client: ClientId) -> bool {
        is_client_paused(program, client, |it| self.paused.contains(&it))
    }
}

/// A protected value, as the list of its writers, oldest first. A write appends the client to what
/// it read.
pub type DataValue = Vec<ClientId>;

/// Identifies a client's lease of a lock on one server.
pub(crate) type LeaseKey = (LockId, ServerId, ClientId);

//! A replayed state, extended with what the search omits: data values, concrete tokens and clock
//! readings.
//!
//! A *protected value* is data whose reads and writes are checked. A *token* is a fencing token. The search *normalises* tokens
//! by renumbering them, whereas a replay keeps their real numbers. The lists in a frame are indexed by the ids of the things that
//! their comments name, in that order.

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
    /// For each thread and protected value, what the thread last read or wrote, if that is still usable. Messages in flight count
    /// as threads.
    pub memory: Vec<Vec<Option<DataValue>>>,
    /// For each lock and server, the holder that the server has recorded. A lock that several clients can share has an entry for
    /// each server and client. `Frame::field` computes the inner index.
    pub holders: Vec<Vec<Option<ClientId>>>,
    /// For each client and lock, the token that the client gave to `hold`.
    pub tokens: Vec<Vec<Option<u16>>>,
    /// For each client and lock, whether the client believes that it holds the lock.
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
            // Here `shared` means that all servers of the service share one variable for the lock.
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
        // If the lock has only one entry for each server, the remainder is 0 for every client.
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

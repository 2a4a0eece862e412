//! How things are between two events, as far as a person wants to know.

use fencepost_language::program::{ClientId, PauseTarget, Program};
use fencepost_semantics::interpreter::ProductState;

/// How things are between two events.
#[derive(Clone, Debug)]
pub struct Frame {
    /// The state, with its real tokens, and what the monitors remember.
    pub node: ProductState,
    /// Every protected value.
    pub values: Vec<DataValue>,
    /// What each thread has in memory of each protected value: what it read last, or what it wrote
    /// after that. `None` if it can use nothing of the kind any more.
    pub memory: Vec<Vec<Option<DataValue>>>,
    /// For each lock, who stands in the field of each of its servers.
    pub holders: Vec<Vec<Option<ClientId>>>,
    /// For each client and lock, the token that it will show, if it acts as holder and said which.
    pub tokens: Vec<Vec<Option<u16>>>,
    /// For each client and lock, whether it acts as holder.
    pub believes: Vec<Vec<bool>>,
    /// What is paused.
    pub paused: Vec<PauseTarget>,
    /// What each clock shows that can differ from true time: absolute ticks, as in [`super::Step::tick`].
    pub clocks: Vec<i64>,
}

impl Frame {
    /// Before anything has happened.
    pub(super) fn first(program: &Program, node: ProductState) -> Frame {
        let servers = |lock: &fencepost_language::program::Lock| {
            let all = program.services[usize::from(lock.service)].servers;
            usize::from(if lock.shared { 1 } else { all })
        };
        let (threads, clients) = (program.threads_and_letters(), program.clients.len());
        let (locks, data) = (program.locks.len(), program.data.len());
        Frame {
            node,
            values: vec![DataValue::new(); data],
            memory: vec![vec![None; data]; threads],
            holders: program
                .locks
                .iter()
                .map(|lock| vec![None; servers(lock)])
                .collect(),
            tokens: vec![vec![None; locks]; clients],
            believes: vec![vec![false; locks]; clients],
            paused: Vec::new(),
            clocks: vec![0; program.adversary.clocks.all.len()],
        }
    }

    /// Whether a client is paused: its node, or all of its threads.
    #[must_use]
    pub fn is_paused(&self, program: &Program, client: ClientId) -> bool {
        let it = &program.clients[usize::from(client)];
        let mut threads = it.threads.clone();
        self.paused.contains(&PauseTarget::Node(it.node))
            || (!threads.is_empty()
                && threads.all(|thread| self.paused.contains(&PauseTarget::Thread(thread))))
    }
}

/// A protected value: the clients whose writes it is made of, the oldest first. A client appends
/// itself to what it read.
pub type DataValue = Vec<ClientId>;

//! Serialisable states for the JSON and ITF exports.
//!
//! Servers are numbered from 1 and tokens are concrete. Concepts common to all locks have their own
//! fields; other variables appear under their model names.
//!
//! A *protected value* is data that the lock guards, and is recorded as the list of the clients that wrote it. A *timed* program has
//! real durations, so its times are nanoseconds instead of ticks.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, DataId, LockId, Machine, Ticks};
use serde::Serialize;

use super::{Frame, Trace, clocks, variables};

/// One state of a trace.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Snapshot {
    /// The absolute tick.
    pub tick: u64,
    /// The servers of the first lock, in order.
    pub servers: Vec<ServerState>,
    /// The clients, in the order of the model.
    pub clients: Vec<ClientState>,
    /// The first protected value.
    pub resource: ResourceState,
    /// Variables as text, by full name such as `lock[2].owner` or `A.token`.
    pub variables: BTreeMap<String, String>,
}

/// The state of a lock server.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ServerState {
    /// The number of the server, from 1.
    pub server: u16,
    /// The holder of the server's lease.
    pub holder: Option<String>,
    /// Ticks until expiry; `None` if there is no lease, it never expires, or the program is timed.
    pub remaining: Option<Ticks>,
    /// The token of the server's latest grant, or 0.
    pub token: u16,
}

/// A [`ServerState`] whose remaining time can be in nanoseconds.
#[derive(Serialize)]
pub(crate) struct ServerView {
    pub server: u16,
    pub holder: Option<String>,
    pub remaining: Option<u64>,
    pub token: u16,
}

/// The state of a client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ClientState {
    /// The name of the client.
    pub client: String,
    /// `away` (idle), `running`, `paused`, `down` or `done`.
    pub status: &'static str,
    /// The label of the client's next step, unless the client is idle or done.
    pub next: Option<String>,
    /// The client's current token.
    pub token: Option<u16>,
    /// The value that the client last read or wrote.
    pub memory: Option<Vec<String>>,
}

/// The state of the protected resource.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ResourceState {
    /// The value's writers, oldest first.
    pub value: Vec<String>,
    /// The highest token seen; `None` if tokens are not checked.
    pub bar: Option<u16>,
}

impl Trace {
    /// The initial state and the state after each step.
    pub fn snapshots(&self) -> impl Iterator<Item = Snapshot> {
        let first = self.snapshot(0, &self.initial);
        let after = self
            .steps
            .iter()
            .map(|step| self.snapshot(step.seen_at(), &step.after));
        std::iter::once(first).chain(after)
    }

    fn snapshot(&self, tick: u64, now: &Frame) -> Snapshot {
        fencepost_memory::checkpoint();
        let value = now.values.first().map_or(&[][..], |value| value);
        Snapshot {
            tick,
            servers: self.servers(now),
            clients: self.client_ids().map(|id| self.client(now, id)).collect(),
            resource: ResourceState {
                value: self.client_names(value),
                bar: variables::bar(self.program(), now, DataId(0)),
            },
            variables: variables::all(self, now)
                .into_iter()
                .chain(clocks::shown(self.program(), now))
                .collect(),
        }
    }

    fn servers(&self, now: &Frame) -> Vec<ServerState> {
        // This view has one holder per server, so it is only given for an exclusive `grant`.
        let sharing = &self.program().sharing;
        let Some(holders) = now
            .holders
            .first()
            .filter(|_| !sharing.is_shared(LockId(0)) && !sharing.is_implicit())
        else {
            return Vec::new();
        };
        let state = |(server, holder): (u8, &Option<ClientId>)| ServerState {
            server: u16::from(server) + 1,
            holder: holder.map(|holder| self.program().clients[holder].name.clone()),
            remaining: variables::lease_left(self.program(), now, server)
                .filter(|_| self.program().timing.is_none())
                .and_then(|it| it.try_into().ok()),
            token: variables::count(self.program(), now, LockId(0), server),
        };
        (0..).zip(holders).map(state).collect()
    }

    /// The servers before a step.
    pub(crate) fn server_views(&self, position: usize) -> Vec<ServerView> {
        let now = self.before(position);
        let view = |(id, it): (u8, ServerState)| ServerView {
            server: it.server,
            holder: it.holder,
            remaining: variables::lease_left(self.program(), now, id),
            token: it.token,
        };
        (0..).zip(self.servers(now)).map(view).collect()
    }

    fn client(&self, now: &Frame, id: ClientId) -> ClientState {
        let it = &self.program().clients[id];
        let thread = it.threads.start;
        let status = if now.is_paused(self.program(), id) {
            "paused"
        } else if !now.node.state.is_up(Machine::Node(it.node)) {
            "down"
        } else if variables::is_stopped(now, thread) {
            "done"
        } else if variables::is_idle(self.program(), now, thread) {
            "away"
        } else {
            "running"
        };
        let is_idle = variables::is_idle(self.program(), now, thread);
        let next = variables::label(self.program(), now, thread);
        ClientState {
            client: it.name.clone(),
            status,
            next: next.filter(|_| !is_idle && !variables::is_stopped(now, thread)),
            token: now.tokens[usize::from(id)].iter().find_map(|token| *token),
            memory: now.memory[usize::from(thread)]
                .first()
                .and_then(Option::as_ref)
                .map(|value| self.client_names(value)),
        }
    }

    pub(super) fn client_names(&self, value: &[ClientId]) -> Vec<String> {
        let name = |client: &ClientId| self.program().clients[*client].name.clone();
        value.iter().map(name).collect()
    }
}

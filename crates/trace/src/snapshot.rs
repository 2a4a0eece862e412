//! The whole state after a step as named fields, for forms that programs read.
//!
//! Everything is by its real number: servers from 1, tokens as they were granted, values as the list of
//! the clients that appended to them. What every lock has in common has fields of its own; everything
//! else stands under the names that the author of the model gave.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, Machine, Ticks};
use serde::Serialize;

use super::{Frame, Trace, clocks, variables};

/// The state of everything.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Snapshot {
    /// The tick in which it is.
    pub tick: u64,
    /// The servers of the first lock, the first one first.
    pub servers: Vec<ServerState>,
    /// The clients, in the order of the model.
    pub clients: Vec<ClientState>,
    /// The first protected value.
    pub resource: ResourceState,
    /// Every variable by its full name, such as `lock[2].owner` or `A.token`, in words.
    pub variables: BTreeMap<String, String>,
}

/// What one lock server knows.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ServerState {
    /// Its number, from 1.
    pub server: u16,
    /// Whom it has a lease out to.
    pub holder: Option<String>,
    /// The ticks until that lease is over; `None` if there is none, or if it has no end.
    pub remaining: Option<Ticks>,
    /// The token of its latest grant; 0 before the first, and where there are none.
    pub token: u16,
}

/// What one client does and knows.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ClientState {
    /// Its name.
    pub client: String,
    /// `away` before it asks, `running`, `paused`, or `done`.
    pub status: &'static str,
    /// The label of its next step, if it is in the middle of its work.
    pub next: Option<String>,
    /// The token that it works under.
    pub token: Option<u16>,
    /// The value in its memory: what it read, or what it wrote after that.
    pub memory: Option<Vec<String>>,
}

/// What the resource holds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ResourceState {
    /// The clients that appended to the value, the oldest first.
    pub value: Vec<String>,
    /// The highest token that it has taken note of; `None` if it compares no tokens.
    pub bar: Option<u16>,
}

impl Trace {
    /// The states of the trace: the one before anything has happened, and that after each step.
    pub fn snapshots(&self) -> impl Iterator<Item = Snapshot> {
        let first = self.snapshot(0, &self.initial);
        let after = self
            .steps
            .iter()
            .map(|step| self.snapshot(step.seen_at(), &step.after));
        std::iter::once(first).chain(after)
    }

    fn snapshot(&self, tick: u64, now: &Frame) -> Snapshot {
        let value = now.values.first().map_or(&[][..], |value| value);
        Snapshot {
            tick,
            servers: self.servers(now),
            clients: self.client_ids().map(|id| self.client(now, id)).collect(),
            resource: ResourceState {
                value: self.client_names(value),
                bar: variables::bar(self.program(), now, 0),
            },
            variables: variables::all(self, now)
                .into_iter()
                .chain(clocks::shown(self.program(), now))
                .collect(),
        }
    }

    fn servers(&self, now: &Frame) -> Vec<ServerState> {
        let Some(holders) = now.holders.first() else {
            return Vec::new();
        };
        let state = |(server, holder): (u8, &Option<ClientId>)| ServerState {
            server: u16::from(server) + 1,
            holder: holder.map(|holder| self.program().clients[usize::from(holder)].name.clone()),
            remaining: variables::lease_left(self.program(), now, 0, server),
            token: variables::count(self.program(), now, 0, server),
        };
        (0..).zip(holders).map(state).collect()
    }

    fn client(&self, now: &Frame, id: ClientId) -> ClientState {
        let it = &self.program().clients[usize::from(id)];
        let thread = it.threads.start;
        let status = if now.is_paused(self.program(), id) {
            "paused"
        } else if !now.node.state.is_up(Machine::Node(it.node)) {
            "down"
        } else if variables::is_stopped(now, thread) {
            "done"
        } else if variables::is_at_rest(self.program(), now, thread) {
            "away"
        } else {
            "running"
        };
        let is_away = variables::is_at_rest(self.program(), now, thread);
        let next = variables::label(self.program(), now, thread);
        ClientState {
            client: it.name.clone(),
            status,
            next: next.filter(|_| !is_away && !variables::is_stopped(now, thread)),
            token: now.tokens[usize::from(id)].iter().find_map(|token| *token),
            memory: now.memory[usize::from(thread)]
                .first()
                .and_then(Option::as_ref)
                .map(|value| self.client_names(value)),
        }
    }

    fn client_names(&self, value: &[ClientId]) -> Vec<String> {
        let name = |client: &ClientId| self.program().clients[usize::from(*client)].name.clone();
        value.iter().map(name).collect()
    }
}

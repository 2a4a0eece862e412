//! The kinds of lifelines, marks, arrows and bars that a diagram has.

use fencepost_language::program::{ClientId, LockId, Machine, Program, ServerId, ServiceId};

/// The owner of a lifeline.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Actor {
    Client(ClientId),
    Server(ServiceId, ServerId),
}

impl Actor {
    pub(super) fn on(program: &Program, machine: Machine) -> Vec<Actor> {
        match machine {
            Machine::Node(node) => program.inhabitants(node).map(Actor::Client).collect(),
            Machine::Server(service, server) => vec![Actor::Server(service, server)],
        }
    }

    pub(super) fn servers(program: &Program, service: ServiceId) -> Vec<Actor> {
        let servers = 0..program.services[usize::from(service)].servers;
        servers.map(|it| Actor::Server(service, it)).collect()
    }
}

/// What a mark shows. Of several at one place, the last in this order is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Symbol {
    Step,
    Write,
    Refused,
    Fault,
    Crash,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Fate {
    Arrives,
    Lost,
    InFlight,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Condition {
    Paused,
    Down,
    /// The client acts as holder.
    Holder(ClientId, LockId),
    /// The server records a lease of this client.
    Lease(ClientId, LockId),
    /// The lease is still valid, but the server no longer records it.
    Promise(ClientId, LockId),
}

impl Condition {
    /// The client and lock, if the condition is drawn beside the lifeline rather than on it.
    pub(super) fn track(self) -> Option<(ClientId, LockId)> {
        match self {
            Condition::Paused | Condition::Down => None,
            Condition::Holder(client, lock)
            | Condition::Lease(client, lock)
            | Condition::Promise(client, lock) => Some((client, lock)),
        }
    }
}

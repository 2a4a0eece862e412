//! The kinds of lifelines, marks, arrows and bars that a diagram has.
//!
//! In a sequence diagram, a *lifeline* (or *lane*) is the vertical line of one client, thread or server. A *mark* is a symbol for a
//! single event on a lifeline, and an *arrow* is a message. A *bar* shows the period during which a condition holds, such as a pause
//! or a lease.

use fencepost_language::program::clocks::ClockOwner;
use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::{
    ClientId, LockId, Machine, Program, ServerId, ServiceId, ThreadId,
};
use fencepost_semantics::interpreter::journal::Scope;

use crate::rule::Rule;

/// The owner of a lifeline.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Actor {
    Client(ClientId),
    /// One of several threads of a client.
    Thread(ClientId, ThreadId),
    Server(ServiceId, ServerId),
}

impl Actor {
    /// A client's only thread runs on the lifeline of the client.
    pub(super) fn thread(program: &Program, thread: ThreadId) -> Actor {
        let client = program.client_of(thread);
        match program.clients[client].threads.len() {
            1 => Actor::Client(client),
            _ => Actor::Thread(client, thread),
        }
    }

    pub(super) fn on(program: &Program, machine: Machine) -> Vec<Actor> {
        match machine {
            Machine::Node(node) => program.inhabitants(node).map(Actor::Client).collect(),
            Machine::Server(service, server) => vec![Actor::Server(service, server)],
        }
    }

    pub(super) fn of_rule(program: &Program, rule: &Rule<'_>) -> Vec<Actor> {
        match rule.server {
            Some(server) => vec![Actor::Server(rule.service, server)],
            None => Actor::servers(program, rule.service),
        }
    }

    pub(super) fn of_clock(program: &Program, clock: u8) -> Vec<Actor> {
        match program.adversary.clocks.all[usize::from(clock)].of {
            ClockOwner::Node(node) => Actor::on(program, Machine::Node(node)),
            ClockOwner::Server(service, server) => vec![Actor::Server(service, server)],
            ClockOwner::Shared(service) => Actor::servers(program, service),
        }
    }

    /// The lifelines beside which a variable is drawn.
    pub(super) fn owners(program: &Program, scope: Scope) -> Vec<Actor> {
        match scope {
            Scope::Thread(thread) => vec![Actor::Client(program.client_of(thread))],
            Scope::State(VariableOwner::Client(client)) => vec![Actor::Client(client)],
            Scope::State(VariableOwner::Node(node)) => Actor::on(program, Machine::Node(node)),
            Scope::State(VariableOwner::Server(service, it)) => vec![Actor::Server(service, it)],
            Scope::State(VariableOwner::Service(service)) => Actor::servers(program, service),
            Scope::Routine(_) => Vec::new(),
        }
    }

    pub(super) fn servers(program: &Program, service: ServiceId) -> Vec<Actor> {
        let servers = 0..program.services[service].servers;
        servers.map(|it| Actor::Server(service, it)).collect()
    }
}

/// What a mark shows. If several marks fall on the same place, only the symbol that is listed last here is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Symbol {
    Step,
    /// A read under this token.
    Read(u16),
    /// A write, with its token.
    Write(Option<u16>),
    Refused,
    Fault,
    Crash,
}

/// What becomes of the message that an arrow shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Fate {
    Arrives,
    Lost,
    InFlight,
}

/// What a bar shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Condition {
    Paused,
    Down,
    /// The client believes that it holds the lock.
    Holder(ClientId, LockId),
    /// The server records a lease of this client.
    Lease(ClientId, LockId),
    /// The lease is still valid, but the server no longer records it.
    Promise(ClientId, LockId),
    /// A timer runs. It has the colour of this client, if any, and this number among the timers of its lane.
    Timer(Option<ClientId>, usize),
}

/// A place for bars beside a lifeline.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Track {
    Lock(ClientId, LockId),
    Timer(usize),
}

impl Condition {
    /// `None` if the condition is drawn on the lifeline.
    pub(super) fn track(self) -> Option<Track> {
        match self {
            Condition::Paused | Condition::Down => None,
            Condition::Holder(client, lock)
            | Condition::Lease(client, lock)
            | Condition::Promise(client, lock) => Some(Track::Lock(client, lock)),
            Condition::Timer(_, number) => Some(Track::Timer(number)),
        }
    }
}

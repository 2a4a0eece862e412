//! The attempts and the grants of each thread and handler over time.
//!
//! The oracle confirms a counterexample from its complete history, independently of the monitors of the search. This
//! file computes what `property/attempts.rs` and `property/grant_order.rs` in the semantics crate track as ghost state.
//!
//! - A *position* is an index into the records of the history, which are its observations and signals.
//! - An *agent* is one thread, or all handlers of a client together.
//! - An *attempt* is open from an agent's `want` until it gets the lock, gives up or crashes.
//! - A *grant* begins when a client's leases reach a quorum, and is identified by that position. An agent is *under*
//!   the grant that it relies on, which need not be its client's newest.
//! - A *party* is a client, or one of its threads if that thread has *rivals*: other threads of the client that compete with it.
//!   It is stored as a pair of the client (`.0`) and that thread, if any (`.1`).
//! - `want`, `hold`, `under` and `drop` are annotations in a client's code. `want` asks for a lock, `hold` and `drop` begin and end
//!   the client's belief that it holds the lock, and `under` says that the code relies on the client's grant.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, Instruction, LockId, Machine, ThreadId};
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::interpreter::signal::{Agent, Signal};

use super::history::{History, Position, What};
use super::leases::Leases;
use super::rivals::Party;

/// A value for each agent and lock, with the positions at which it changes.
struct Timeline<T>(BTreeMap<(Agent, LockId, Position), T>);

impl<T: Copy + Default> Timeline<T> {
    /// The value just before a position.
    fn before(&self, agent: Agent, lock: LockId, at: Position) -> T {
        let mut changes = self.0.range((agent, lock, 0)..(agent, lock, at));
        changes.next_back().map(|it| *it.1).unwrap_or_default()
    }
}

pub(super) struct Agents<'a> {
    history: &'a History<'a>,
    /// Whether each agent has an open attempt.
    attempts: Timeline<bool>,
    /// The grant that each agent is under.
    grants: Timeline<Option<Position>>,
    /// Whether a thread with rivals has obtained a grant by its own call.
    obtained: Timeline<bool>,
    /// Each position at which a party gets a lock, and so ends its attempt.
    pub(super) gets: Vec<(Position, Party, LockId)>,
}

impl<'a> Agents<'a> {
    pub(super) fn new(history: &'a History<'a>) -> Agents<'a> {
        Agents {
            history,
            attempts: Timeline(BTreeMap::new()),
            grants: Timeline(BTreeMap::new()),
            obtained: Timeline(BTreeMap::new()),
            gets: Vec::new(),
        }
    }

    /// Whether an agent has executed `want`, and has neither got the lock nor given up, just before a position.
    pub(super) fn has_attempt(&self, agent: Agent, lock: LockId, at: Position) -> bool {
        self.attempts.before(agent, lock, at)
    }

    /// The grant that an agent is under just before a position.
    pub(super) fn grant(&self, agent: Agent, lock: LockId, at: Position) -> Option<Position> {
        self.grants.before(agent, lock, at)
    }

    /// Puts an agent under a grant from this position on.
    fn take(&mut self, agent: Agent, lock: LockId, at: Position, grant: Option<Position>) {
        self.grants.0.insert((agent, lock, at), grant);
    }

    /// Follows the record at a position for one lock. `leases` must include that record.
    pub(super) fn follow(&mut self, leases: &Leases<'_>, lock: LockId, at: Position) {
        // `begun` has the position, the lock and the client of each grant.
        if let Some(&(_, _, client)) = leases.begun.last().filter(|it| (it.0, it.1) == (at, lock)) {
            self.begin_grant(leases, client, lock, at);
        }
        match self.history.records[at].what {
            What::Seen(seen) => self.follow_observation(leases, lock, at, seen),
            What::Signal(signal) => self.follow_signal(leases, lock, at, signal),
        }
    }

    /// Decides which agents of a client move to its new grant, which begins at `at`.
    fn begin_grant(&mut self, leases: &Leases<'_>, client: ClientId, lock: LockId, at: Position) {
        let history = self.history;
        // The new grant continues the client's previous grant if no other grant and no `drop` came between them.
        let continued = leases.latest(lock, client, at).filter(|last| {
            let is_between = |it: Position| *last < it && it < at;
            !leases
                .begun
                .iter()
                .any(|it| it.1 == lock && is_between(it.0))
                && !history
                    .seen()
                    .any(|it| is_between(it.0) && *it.1 == Observation::Dropped(client, lock))
        });
        let rival = |agent: Agent| agent.rival(history.program, lock);
        // Whether a thread with rivals has made the request that obtains the grant.
        let is_of_rival = history
            .issuer(at)
            .and_then(rival)
            .is_some_and(|it| history.program.client_of(it) == client);
        for agent in Agent::all_of(history.program, client) {
            // A thread with rivals does not follow a continued grant that such a thread has obtained, unless it shares the client's
            // hold by `under` (`stays`). Nor does its open attempt take that grant if it has obtained a grant itself (`keeps`).
            let stays =
                is_of_rival && rival(agent).is_some_and(|it| !history.role(it, lock, at).shares);
            let keeps = is_of_rival && self.obtained.before(agent, lock, at);
            if is_of_rival && history.issuer(at) == Some(agent) {
                self.obtained.0.insert((agent, lock, at), true);
            }
            // An agent moves if it made the request, if its attempt is open, or if it was under the grant that is continued.
            if history.issuer(at) == Some(agent)
                || !keeps && self.has_attempt(agent, lock, at)
                || continued.is_some() && !stays && self.grant(agent, lock, at) == continued
            {
                self.take(agent, lock, at, Some(at));
            }
        }
    }

    fn follow_observation(
        &mut self,
        leases: &Leases<'_>,
        lock: LockId,
        at: Position,
        seen: &Observation,
    ) {
        let program = self.history.program;
        match *seen {
            Observation::Held {
                client,
                lock: held,
                now: true,
                ..
            } if held == lock => self.get_by_hold(client, lock, at),
            Observation::Believes {
                client,
                lock: held,
                now: true,
            } if held == lock && leases.holds(lock, client, at + 1) => {
                self.get_by_hold(client, lock, at);
            }
            Observation::TookNotice(client, _) => {
                self.get_by_answer(leases, client, None, lock, at);
            }
            Observation::Crashed(Machine::Node(node))
            | Observation::Restarted(Machine::Node(node)) => {
                for client in program.inhabitants(node) {
                    for agent in Agent::all_of(program, client) {
                        self.attempts.0.insert((agent, lock, at), false);
                        self.obtained.0.insert((agent, lock, at), false);
                        self.take(agent, lock, at, leases.latest(lock, client, at));
                    }
                }
            }
            _ => {}
        }
    }

    fn follow_signal(&mut self, leases: &Leases<'_>, lock: LockId, at: Position, signal: &Signal) {
        let program = self.history.program;
        let newest = |client: ClientId| leases.latest(lock, client, at);
        // The client's newest grant, or else the newest grant of any client on the same node.
        let nearest = |client: ClientId| {
            let on_node = program.inhabitants(program.clients[client].node);
            newest(client).or(on_node.filter_map(newest).max())
        };
        if let Some(agent) = signal.ends_own_grant(lock) {
            self.obtained.0.insert((agent, lock, at), false);
        }
        match *signal {
            Signal::Wants(agent, it) if it == lock => {
                self.attempts.0.insert((agent, lock, at), true);
            }
            Signal::Drops(agent, it) if it == lock => {
                self.attempts.0.insert((agent, lock, at), false);
            }
            Signal::GivesUp(thread) => {
                self.attempts
                    .0
                    .insert((Agent::Thread(thread), lock, at), false);
            }
            Signal::Holds(thread, it) if it == lock => {
                self.get((program.client_of(thread), Some(thread)), lock, at);
            }
            // `true` says that the thread now acts as holder. An implicit lock has no leases, so it needs no quorum.
            Signal::Acts(thread, it, true) if it == lock => {
                let client = program.client_of(thread);
                if program.sharing.is_implicit() || leases.holds(lock, client, at) {
                    self.get((client, Some(thread)), lock, at);
                }
            }
            // `true` says that the call had enough positive answers.
            Signal::Answered(agent, true) => {
                self.get_by_answer(leases, agent.client(program), agent.thread(), lock, at);
            }
            Signal::TakesGrant(agent, it)
                if it == lock && !self.obtained.before(agent, lock, at) =>
            {
                self.take(agent, lock, at, nearest(agent.client(program)));
            }
            Signal::Shares(thread, it) if it == lock => {
                self.take(
                    Agent::Thread(thread),
                    lock,
                    at,
                    nearest(program.client_of(thread)),
                );
            }
            Signal::HandlerBegins(client) => {
                self.take(Agent::Handler(client), lock, at, newest(client));
            }
            Signal::Starts(starter, thread) => self.take(
                Agent::Thread(thread),
                lock,
                at,
                self.grant(starter, lock, at),
            ),
            _ => {}
        }
    }

    /// A client without a `hold` in its code gets the lock when it has a quorum and receives a positive answer or a notification.
    /// `thread` is the thread that receives the answer, if any.
    fn get_by_answer(
        &mut self,
        leases: &Leases<'_>,
        client: ClientId,
        thread: Option<ThreadId>,
        lock: LockId,
        at: Position,
    ) {
        if !has_hold(self.history, client, lock) && leases.holds(lock, client, at) {
            for party in self.history.parties(client, lock) {
                if party.1.is_none() || thread.is_none() || party.1 == thread {
                    self.get(party, lock, at);
                }
            }
        }
    }

    /// A client gets the lock by acting as holder. Its threads with rivals get the lock here only if none of them acts as holder.
    fn get_by_hold(&mut self, client: ClientId, lock: LockId, at: Position) {
        for party in self.history.parties(client, lock) {
            if party.1.is_none() || !self.history.any_rival_acts(client, lock, at) {
                self.get(party, lock, at);
            }
        }
    }

    /// Records that a party gets the lock and closes its attempts, if any of its agents has an open attempt.
    fn get(&mut self, party: Party, lock: LockId, at: Position) {
        let (history, program) = (self.history, self.history.program);
        let agents =
            || Agent::all_of(program, party.0).filter(|it| history.party(*it, lock) == party);
        if agents().any(|it| self.has_attempt(it, lock, at)) {
            self.gets.push((at, party, lock));
            self.attempts
                .0
                .extend(agents().map(|it| ((it, lock, at), false)));
        }
    }
}

/// Whether any code of the client has a `hold` of this lock.
pub(super) fn has_hold(history: &History<'_>, client: ClientId, lock: LockId) -> bool {
    let program = history.program;
    let mut lines = program
        .codes_of(client)
        .flat_map(|it| &program.codes[it].lines);
    lines.any(|it| matches!(it, Instruction::Hold { lock: held, .. } if *held == lock))
}

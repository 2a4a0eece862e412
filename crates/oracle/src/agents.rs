//! The attempts and the grants of each thread and handler over time. A grant is identified by where it began.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_language::program::{ClientId, Instruction, LockId, Machine};
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::interpreter::signal::{Agent, Signal};

use super::grants::Grants;
use super::history::{History, Position, What};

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
    attempts: Timeline<bool>,
    grants: Timeline<Option<Position>>,
    /// Those that have sent a release since they took their grant.
    released: BTreeSet<(Agent, LockId)>,
    /// Where a client that works in separate rounds ends its grant.
    ends: Vec<(Position, ClientId, LockId)>,
    /// Where a client gets a lock.
    pub(super) gets: Vec<(Position, ClientId, LockId)>,
}

impl<'a> Agents<'a> {
    pub(super) fn new(history: &'a History<'a>) -> Agents<'a> {
        Agents {
            history,
            attempts: Timeline(BTreeMap::new()),
            grants: Timeline(BTreeMap::new()),
            released: BTreeSet::new(),
            ends: Vec::new(),
            gets: Vec::new(),
        }
    }

    /// Whether an agent has said `want`, and has neither got the lock nor given up, just before a position.
    pub(super) fn has_attempt(&self, agent: Agent, lock: LockId, at: Position) -> bool {
        self.attempts.before(agent, lock, at)
    }

    /// The grant that an agent is under just before a position.
    pub(super) fn grant(&self, agent: Agent, lock: LockId, at: Position) -> Option<Position> {
        self.grants.before(agent, lock, at)
    }

    /// A client's latest grant before a position, unless it has begun a new round since.
    pub(super) fn newest(
        &self,
        grants: &Grants<'_>,
        client: ClientId,
        lock: LockId,
        at: Position,
    ) -> Option<Position> {
        let is_over = |grant: &Position| {
            self.ends
                .iter()
                .any(|it| (it.1, it.2) == (client, lock) && (*grant..at).contains(&it.0))
        };
        grants.latest(lock, client, at).filter(|it| !is_over(it))
    }

    /// After a release by a client that works in separate rounds, leaves all its agents under no grant.
    fn end_round(&mut self, client: ClientId, lock: LockId, at: Position) -> bool {
        let program = self.history.program;
        let ends = program.has_separate_rounds(client, lock)
            && Agent::all_of(program, client).any(|it| self.released.contains(&(it, lock)));
        Agent::all_of(program, client)
            .filter(|_| ends)
            .for_each(|it| self.take(it, lock, at, None));
        ends
    }

    /// As [`Agents::take`], when a thread starts. A round does not begin there.
    fn start(&mut self, agent: Agent, lock: LockId, at: Position, grant: Option<Position>) {
        let program = self.history.program;
        let keeps_release = program.has_separate_rounds(agent.client(program), lock)
            && self.released.contains(&(agent, lock));
        self.take(agent, lock, at, grant);
        self.released.extend(keeps_release.then_some((agent, lock)));
    }

    fn take(&mut self, agent: Agent, lock: LockId, at: Position, grant: Option<Position>) {
        self.grants.0.insert((agent, lock, at), grant);
        self.released.remove(&(agent, lock));
    }

    /// Follows the record at a position for one lock. `grants` must include that record.
    pub(super) fn follow(&mut self, grants: &Grants<'_>, lock: LockId, at: Position) {
        if let Some(&(_, _, client)) = grants.begun.last().filter(|it| (it.0, it.1) == (at, lock)) {
            self.begin_grant(grants, client, lock, at);
        }
        match self.history.records[at].what {
            What::Seen(seen) => self.follow_observation(grants, lock, at, seen),
            What::Signal(signal) => self.follow_signal(grants, lock, at, signal),
        }
    }

    fn begin_grant(&mut self, grants: &Grants<'_>, client: ClientId, lock: LockId, at: Position) {
        let history = self.history;
        let has_ended = self.end_round(client, lock, at);
        let continued = self
            .newest(grants, client, lock, at)
            .filter(|_| !has_ended)
            .filter(|last| {
                let is_between = |it: Position| *last < it && it < at;
                !grants
                    .begun
                    .iter()
                    .any(|it| it.1 == lock && is_between(it.0))
                    && !history
                        .seen()
                        .any(|it| is_between(it.0) && *it.1 == Observation::Dropped(client, lock))
            });
        for agent in Agent::all_of(history.program, client) {
            if history.issuer(at) == Some(agent)
                || self.has_attempt(agent, lock, at)
                || continued.is_some() && self.grant(agent, lock, at) == continued
            {
                self.take(agent, lock, at, Some(at));
            }
        }
    }

    fn follow_observation(
        &mut self,
        grants: &Grants<'_>,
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
            } if held == lock => self.get(client, lock, at),
            Observation::Believes {
                client,
                lock: held,
                now: true,
            } if held == lock && grants.holds(lock, client, at + 1) => self.get(client, lock, at),
            Observation::TookNotice(client, _) => self.get_by_answer(grants, client, lock, at),
            Observation::Crashed(Machine::Node(node))
            | Observation::Restarted(Machine::Node(node)) => {
                for client in program.inhabitants(node) {
                    for agent in Agent::all_of(program, client) {
                        self.attempts.0.insert((agent, lock, at), false);
                        self.start(agent, lock, at, self.newest(grants, client, lock, at));
                    }
                }
            }
            _ => {}
        }
    }

    fn follow_signal(&mut self, grants: &Grants<'_>, lock: LockId, at: Position, signal: &Signal) {
        let program = self.history.program;
        let newest: Vec<_> = self
            .history
            .clients()
            .map(|it| self.newest(grants, it, lock, at))
            .collect();
        let newest = |client: ClientId| newest[usize::from(client)];
        match *signal {
            Signal::Wants(agent, it) if it == lock => {
                self.attempts.0.insert((agent, lock, at), true);
                let client = agent.client(program);
                if self.released.contains(&(agent, lock)) && !grants.holds(lock, client, at) {
                    if self.end_round(client, lock, at) {
                        self.ends.push((at, client, lock));
                    }
                    self.take(agent, lock, at, None);
                }
            }
            Signal::Drops(agent, it) if it == lock => {
                self.attempts.0.insert((agent, lock, at), false);
            }
            Signal::GivesUp(thread) => {
                self.attempts
                    .0
                    .insert((Agent::Thread(thread), lock, at), false);
            }
            Signal::Answered(agent, true) => {
                self.get_by_answer(grants, agent.client(program), lock, at);
            }
            Signal::TakesGrant(agent, it) if it == lock => {
                let client = agent.client(program);
                let on_node = program.inhabitants(program.clients[usize::from(client)].node);
                self.take(
                    agent,
                    lock,
                    at,
                    newest(client).or(on_node.filter_map(newest).max()),
                );
            }
            Signal::HandlerBegins(client) => {
                self.take(Agent::Handler(client), lock, at, newest(client));
            }
            Signal::Starts(starter, thread) => self.start(
                Agent::Thread(thread),
                lock,
                at,
                self.grant(starter, lock, at),
            ),
            Signal::Calls(agent, service, operation) => {
                let code =
                    program.services[usize::from(service)].operations[usize::from(operation)].code;
                if program.is_release(code, lock) && newest(agent.client(program)).is_some() {
                    self.released.insert((agent, lock));
                }
            }
            _ => {}
        }
    }

    fn get_by_answer(&mut self, grants: &Grants<'_>, client: ClientId, lock: LockId, at: Position) {
        if !has_hold(self.history, client, lock) && grants.holds(lock, client, at) {
            self.get(client, lock, at);
        }
    }

    fn get(&mut self, client: ClientId, lock: LockId, at: Position) {
        let program = self.history.program;
        let mut assumed = program.annotations().assumed_wants.iter();
        if Agent::all_of(program, client).any(|it| self.has_attempt(it, lock, at))
            || assumed.any(|it| it.2 == lock && program.codes_of(client).any(|code| code == it.0))
        {
            self.gets.push((at, client, lock));
            self.attempts
                .0
                .extend(Agent::all_of(program, client).map(|it| ((it, lock, at), false)));
        }
    }
}

pub(super) fn has_hold(history: &History<'_>, client: ClientId, lock: LockId) -> bool {
    let program = history.program;
    let mut lines = program
        .codes_of(client)
        .flat_map(|it| &program.codes[usize::from(it)].lines);
    lines.any(|it| matches!(it, Instruction::Hold { lock: held, .. } if *held == lock))
}

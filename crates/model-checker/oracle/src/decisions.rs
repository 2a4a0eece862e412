//! Decides the property `stale-decision`: a client must not write, or cause an effect, on the basis of a stale read.
//!
//! The oracle confirms a counterexample from its complete history, independently of the monitors of the search. Here it remembers
//! the position of every read and write. A read is stale if the history has a later write of its value by another holder. Nothing is
//! updated when that write happens, and each message and handler has its own identity.
//!
//! - A *position* is an index into the records of the history, which are its observations and signals.
//! - An *agent* is one thread, or all handlers of a client together. A message in flight has a `ThreadId` of its own.
//! - A *hold* lasts from a thread's `hold` or `under` to its `drop`. Each thread remembers its latest read under its current hold.
//! - A `Decider`, called `rules` here, comes from an analysis of the code. For one thread and one value, it says which writes and
//!   effects rely on a read, and which events end that read. Its `rivals` are the threads of other holders.
//!
//! `docs/internals/data-rules.md` has the exact rules.

use std::collections::BTreeMap;

use fencepost_language::analysis::decisions::{Decider, Holding};
use fencepost_language::program::{LockId, ThreadId};
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::interpreter::signal::{Agent, Signal};

use super::history::{History, Position, What};
use super::witness::{Action, OutdatedUse, Witness};

/// Each write or effect that relies on a stale read, in the order of the history.
pub(super) fn stale_decisions(history: &History<'_>) -> Vec<(Position, Witness)> {
    let deciders = history.program.deciders();
    let mut found = Vec::new();
    for same_value in deciders.chunk_by(|one, other| one.replicas == other.replicas) {
        let mut reads = Reads {
            history,
            deciders: same_value,
            agents: BTreeMap::new(),
            messages: BTreeMap::new(),
            is_in_handler: false,
        };
        for (at, record) in history.records.iter().enumerate() {
            match record.what {
                What::Signal(signal) => {
                    reads.follow_signal(at, signal);
                }
                What::Seen(seen) => {
                    found.extend(reads.judge(at, seen).map(|witness| (at, witness)));
                    reads.follow(at, seen);
                }
            }
        }
    }
    found.sort_by_key(|(at, _)| *at);
    found
}

/// A call, or one of its messages.
#[derive(Clone, Copy, Default)]
struct Request {
    /// Where the call began.
    issued: Position,
    /// The read that the thread had when it made the call, if the operation relies on that read.
    relied_on: Option<Position>,
    /// Where the request itself has read the value.
    read: Option<Position>,
    /// Whether the request has made a write that ends its thread's read.
    commits: bool,
}

#[derive(Clone, Default)]
struct AgentState {
    /// The read that the agent's decisions rely on.
    read: Option<Position>,
    /// For each lock, how many nested holds are open.
    open_holds: BTreeMap<LockId, u16>,
    /// The agent's current call.
    call: Request,
    /// The requests whose answers the agent has received for that call.
    answers: Vec<Request>,
}

impl AgentState {
    fn is_under_hold(&self, holding: &Holding) -> bool {
        holding.is_constant || self.open_holds.values().any(|depth| *depth > 0)
    }
}

/// The reads of one value.
struct Reads<'a> {
    history: &'a History<'a>,
    deciders: &'a [Decider],
    agents: BTreeMap<Agent, AgentState>,
    messages: BTreeMap<ThreadId, Request>,
    is_in_handler: bool,
}

impl<'a> Reads<'a> {
    /// The rules for a thread or one of its messages.
    fn rules(&self, id: ThreadId) -> Option<&'a Decider> {
        let thread = self.history.program.sender(id);
        self.deciders
            .iter()
            .find(|decider| decider.thread == thread)
    }

    fn thread_of(&self, agent: Agent) -> ThreadId {
        match agent {
            Agent::Thread(thread) => thread,
            Agent::Handler(client) => self.history.program.clients[client].threads.start,
        }
    }

    /// The state of a thread, or of the handler that runs under its id.
    fn state(&mut self, thread: ThreadId) -> &mut AgentState {
        let handler = Agent::Handler(self.history.program.client_of(thread));
        let is_handler = self.is_in_handler && self.thread_of(handler) == thread;
        let agent = if is_handler {
            handler
        } else {
            Agent::Thread(thread)
        };
        self.agents.entry(agent).or_default()
    }

    /// The request that an id stands for: the current call of a thread, or a message in flight.
    fn request(&mut self, id: ThreadId) -> &mut Request {
        if self.history.program.sender(id) == id {
            &mut self.state(id).call
        } else {
            self.messages.entry(id).or_default()
        }
    }

    /// The writes of other holders between a read and a later position.
    fn missed(&self, rules: &Decider, read: Position, until: Position) -> Vec<Action> {
        let (history, program) = (self.history, self.history.program);
        let writes = (read..until).filter_map(|at| match history.records[at].what {
            What::Seen(&Observation::Wrote { thread, data, .. })
                if rules.replicas.contains(&data)
                    && rules.rivals.contains(&program.sender(thread)) =>
            {
                Some(history.action(program.client_of(thread), at))
            }
            _ => None,
        });
        writes.collect()
    }

    /// The oldest of some reads. A stale read is older than any current read.
    fn oldest(reads: impl IntoIterator<Item = Option<Position>>) -> Option<Position> {
        reads.into_iter().flatten().min()
    }

    /// Returns the evidence of a violation if the observation is a write or an effect that relies on a stale read.
    fn judge(&mut self, at: Position, seen: &Observation) -> Option<Witness> {
        let (id, effect) = match *seen {
            Observation::Wrote { thread, data, .. } => {
                let rules = self.rules(thread)?;
                (rules.modifies_in_place || !rules.replicas.contains(&data))
                    .then_some((thread, None))?
            }
            Observation::Effect { thread, effect, .. } => {
                (self.rules(thread)?.effects.contains(&effect)).then_some((thread, Some(effect)))?
            }
            _ => return None,
        };
        let (history, rules, request) = (self.history, self.rules(id)?, *self.request(id));
        // An effect in the thread's own code is not part of a request, so it relies on the thread's current read.
        let is_own =
            id == rules.thread && effect.is_some_and(|effect| rules.own_effects.contains(&effect));
        let own_read = self.state(rules.thread).read.filter(|_| is_own);
        let read = Self::oldest([request.relied_on, own_read])?;
        let client = history.program.client_of(id);
        let outdated = OutdatedUse {
            data: rules.replicas[0],
            basis: Some(history.action(client, read)),
            has_no_basis: false,
            missed: self.missed(rules, read, at),
            misses_only_failed_calls: false,
            used: Action {
                issued: history.step(request.relied_on.map_or(at, |_| request.issued)),
                ..history.action(client, at)
            },
            request_began: None,
        };
        (!outdated.missed.is_empty()).then_some(Witness::StaleDecision(outdated, effect))
    }

    /// Updates the reads for one observation. The result is always `None`, and exists only so that `?` can return early.
    fn follow(&mut self, at: Position, seen: &Observation) -> Option<()> {
        let program = self.history.program;
        match *seen {
            Observation::Read(id, data) if self.rules(id)?.replicas.contains(&data) => {
                self.request(id).read = Some(at);
            }
            Observation::Wrote { thread, data, .. } => {
                let (rules, request) = (self.rules(thread)?, self.request(thread));
                request.commits |= rules.ending_writes.contains(&data);
                request.read.take_if(|_| rules.replicas.contains(&data));
            }
            Observation::Sent {
                thread: from,
                message: to,
                ..
            }
            | Observation::Doubled {
                message: from,
                copy: to,
            } => {
                let original = *self.request(from);
                *self.request(to) = Request {
                    read: None,
                    commits: false,
                    ..original
                };
            }
            Observation::Renumbered { from, to } => {
                *self.request(to) = self.messages.remove(&from).unwrap_or_default();
            }
            Observation::Heard { message, thread } => {
                let answer = *self.request(message);
                self.state(thread).answers.push(answer);
            }
            // A message is removed. If an operation can refuse because of what it has read, the message's read counts for its thread
            // too.
            Observation::Gone(id) => {
                let (message, rules) = (self.messages.remove(&id)?, self.rules(id)?);
                let state = self.state(rules.thread);
                if rules.learns_from_refusals
                    && !message.commits
                    && state.is_under_hold(&program.holding(rules.thread))
                {
                    state.read = Self::oldest([state.read, message.read]);
                }
            }
            Observation::Stopped(thread) => {
                self.agents.get_mut(&Agent::Thread(thread))?.call = Request::default();
            }
            Observation::Crashed(machine) | Observation::Restarted(machine) => {
                let home = |agent: &Agent| {
                    program.home(program.clients[agent.client(program)].threads.start)
                };
                self.agents.retain(|agent, _| home(agent) != machine);
            }
            _ => {}
        }
        None
    }

    /// Updates the reads for one signal. As in `follow`, the result has no meaning.
    fn follow_signal(&mut self, at: Position, signal: &Signal) -> Option<()> {
        let program = self.history.program;
        match *signal {
            Signal::CallBegins(call) => {
                let (rules, operation) = (self.rules(call.thread)?, (call.service, call.operation));
                let state = self.state(call.thread);
                state.call = Request {
                    issued: at,
                    relied_on: state.read.filter(|_| rules.relying.contains(&operation)),
                    ..Request::default()
                };
                state
                    .read
                    .take_if(|_| rules.ending_calls.contains(&operation));
            }
            Signal::ReplyArrives(call, _) => {
                let state = self.state(call.thread);
                state.answers.push(state.call);
            }
            Signal::CallEnds(call) => {
                let is_ignored = (self.rules(call.thread))
                    .is_some_and(|it| it.ignored_calls.contains(&(call.service, call.operation)));
                let state = self.state(call.thread);
                let answers = std::mem::take(&mut state.answers);
                // A write that commits the decision ends the read. Otherwise the oldest read among the answers replaces it, but a
                // call whose answer the thread can ignore cannot make the read newer.
                if answers.iter().any(|answer| answer.commits) {
                    state.read = None;
                } else if state.read.is_some() || state.is_under_hold(&program.holding(call.thread))
                {
                    let reads = answers.iter().map(|answer| answer.read);
                    let kept = state.read.filter(|_| is_ignored);
                    state.read = Self::oldest(reads.chain([kept])).or(state.read);
                }
                state.call = Request::default();
            }
            Signal::Wants(agent, lock)
            | Signal::TakesGrant(agent, lock)
            | Signal::Drops(agent, lock) => {
                self.follow_annotation(agent, lock, signal);
            }
            // A started thread inherits the read of its starter, and the holds that it works under.
            Signal::Starts(starter, thread) => {
                let rules = self.rules(self.thread_of(starter));
                let from = rules
                    .and(self.agents.get(&starter))
                    .cloned()
                    .unwrap_or_default();
                let is_constant =
                    rules.is_some_and(|rules| program.holding(rules.thread).is_constant);
                let inherited = program.holding(thread).locks.into_iter().filter(|held| {
                    held.is_inherited && (is_constant || from.open_holds.get(&held.lock) > Some(&0))
                });
                let state = self.agents.entry(Agent::Thread(thread)).or_default();
                state.open_holds = inherited.map(|held| (held.lock, 1)).collect();
                state.read = from.read;
            }
            Signal::HandlerBegins(_) => self.is_in_handler = true,
            Signal::HandlerEnds(client) => {
                self.is_in_handler = false;
                self.agents.remove(&Agent::Handler(client));
            }
            _ => {}
        }
        None
    }

    /// Follows a `want`, `hold`, `under` or `drop`.
    fn follow_annotation(&mut self, agent: Agent, lock: LockId, signal: &Signal) -> Option<()> {
        let rules = self.rules(self.thread_of(agent))?;
        let holding = self.history.program.holding(rules.thread);
        let state = self.agents.entry(agent).or_default();
        let was_under_hold = state.is_under_hold(&holding);
        if let Some(held) = holding.locks.iter().find(|held| held.lock == lock) {
            let depth = state.open_holds.entry(lock).or_default();
            // A `want` inside an open hold begins a nested hold.
            *depth = match signal {
                Signal::Drops(..) => depth.saturating_sub(1),
                Signal::Wants(..) => (*depth + u16::from(*depth > 0)).min(held.max_depth),
                _ => (*depth).max(1),
            };
        }
        // The read survives a `drop` if the thread can write the value afterwards, or may still be under another hold. Any other
        // annotation ends the read if it begins a new hold.
        let lasts = match signal {
            Signal::Drops(..) if holding.is_constant => {
                rules.outlasts_hold || holding.locks.len() != 1
            }
            Signal::Drops(..) => rules.outlasts_hold || state.is_under_hold(&holding),
            _ => was_under_hold,
        };
        state.read.take_if(|_| !lasts);
        None
    }
}

//! Tracks the contents that a trace shows for each protected value: at the servers, and in each thread and message.
//!
//! A *protected value* is data whose reads and writes the properties follow. The search does not store its contents, so this module
//! reconstructs them for display: each write appends the writer's name to the contents from which it was computed, its *basis*.
//! *Observations* and *signals* are what a step reports about its reads, writes and messages.

use std::collections::BTreeSet;

use fencepost_language::program::{ClientId, DataId, Machine, Program, ThreadId};
use fencepost_semantics::interpreter::signal::{Agent, Signal};
use fencepost_semantics::interpreter::{Observation, Provenance};

use super::value::appended;
use super::{DataValue, Frame};

/// What one thread or message knows: the contents of each protected value, or `None` if it does not know them.
type Memory = Vec<Option<DataValue>>;

/// Follows one step.
struct Tracker<'a> {
    program: &'a Program,
    now: &'a mut Frame,
    /// What each thread and message knew before the step.
    before: Vec<Memory>,
    /// What a client's first thread knows, while a handler runs under its id.
    suspended: Memory,
    /// Who has had an answer about which value in the current call.
    answered: BTreeSet<(ThreadId, DataId)>,
}

/// Applies the observations and signals of a step.
pub(super) fn follow(
    program: &Program,
    now: &mut Frame,
    seen: &[Observation],
    signals: &[(usize, Signal)],
) {
    let mut tracker = Tracker {
        program,
        before: now.memory.clone(),
        now,
        suspended: Vec::new(),
        answered: BTreeSet::new(),
    };
    for at in 0..=seen.len() {
        for (_, signal) in signals.iter().filter(|it| it.0 == at) {
            tracker.signal(signal);
        }
        if let Some(observation) = seen.get(at) {
            tracker.observe(observation);
        }
    }
}

impl Tracker<'_> {
    fn memory(&mut self, thread: ThreadId) -> &mut Memory {
        &mut self.now.memory[usize::from(thread)]
    }

    /// Records the contents that a thread has learned. A value that is known from one replica is known for all replicas. Of several
    /// responses, the longest is the newest.
    fn learn(&mut self, thread: ThreadId, data: DataId, value: Option<&DataValue>) {
        for replica in self.program.replicas(data) {
            let is_first = self.answered.insert((thread, replica));
            let known = &mut self.memory(thread)[usize::from(replica)];
            if is_first || value.map(Vec::len) >= known.as_ref().map(Vec::len) {
                *known = value.cloned();
            }
        }
    }

    fn observe(&mut self, seen: &Observation) {
        match *seen {
            Observation::Read(thread, data) => {
                let value = self.now.values[usize::from(data)].clone();
                self.learn(thread, data, Some(&value));
            }
            Observation::Wrote { thread, data, from } => {
                let at = usize::from(data);
                let basis = match from {
                    Provenance::Nothing => None,
                    Provenance::Kept(true) if self.program.replicas(data).len() == 1 => {
                        Some(&self.now.values[at])
                    }
                    _ => self.now.memory[usize::from(thread)][at].as_ref(),
                };
                let value = appended(self.program, basis, self.program.client_of(thread));
                self.now.values[at].clone_from(&value);
                self.memory(thread)[at] = Some(value);
                // A read after this is of the next server, or of the same value.
                self.answered.clear();
            }
            Observation::Heard { message, thread } => {
                for (data, value) in DataId(0).onwards().zip(self.memory(message).clone()) {
                    self.learn(thread, data, value.as_ref());
                }
            }
            Observation::Sent {
                thread: from,
                message: to,
                ..
            }
            | Observation::Renumbered { from, to } => {
                *self.memory(to) = self.memory(from).clone();
            }
            // The copy writes the same value as the original.
            Observation::Doubled {
                message: original,
                copy,
            } => {
                *self.memory(copy) = self.before[usize::from(original)].clone();
            }
            Observation::Gone(message) => self.memory(message).fill(None),
            Observation::Crashed(Machine::Node(node)) => {
                let clients = self.program.clients.iter().filter(|it| it.node == node);
                for thread in clients.flat_map(|it| it.threads.clone()) {
                    self.memory(thread).fill(None);
                }
            }
            _ => {}
        }
    }

    fn signal(&mut self, signal: &Signal) {
        let program = self.program;
        let first = |client: ClientId| program.clients[client].threads.start;
        match *signal {
            Signal::CallEnds(_) => self.answered.clear(),
            Signal::ReplyCarries(thread, snapshot) | Signal::NoticeCarries(thread, snapshot) => {
                let mut value = self.now.values[usize::from(snapshot.data)].clone();
                // The contents of an outdated snapshot are not recorded. At least the latest write is missing from it.
                if !snapshot.is_current {
                    value.pop();
                }
                self.learn(thread, snapshot.data, Some(&value));
            }
            Signal::Starts(Agent::Thread(starter), thread) => {
                *self.memory(thread) = self.memory(starter).clone();
            }
            Signal::Starts(Agent::Handler(client), thread) => {
                let known = self.memory(first(client)).clone();
                if thread == first(client) {
                    self.suspended = known;
                } else {
                    *self.memory(thread) = known;
                }
            }
            Signal::HandlerBegins(client) => {
                self.suspended = self.memory(first(client)).clone();
                self.memory(first(client)).fill(None);
            }
            Signal::HandlerEnds(client) => {
                *self.memory(first(client)) = std::mem::take(&mut self.suspended);
            }
            _ => {}
        }
    }
}

//! The history of a concrete execution: its observations in order, with absolute times and message identities.
//!
//! The oracle evaluates properties on this history to confirm a counterexample, independently of the monitors of the search.
//!
//! - An *observation* is something that happened, such as a write or the start of a lease. A *signal* adds detail, such as which
//!   thread executes an annotation. Each is one *record* of the history.
//! - A client *believes* that it holds a lock, or *acts as holder*, from its `hold` to its `drop`. That can be true without a lease.
//! - A thread is *at work* while it is in a lock's critical section.
//! - A thread with a `want` is a *contender*. It has *rivals* if other threads of its client compete with it for the lock.
//! - A message in flight occupies a *slot*, which has a `ThreadId` and is reused for later messages.

use std::collections::BTreeMap;

use fencepost_language::analysis::work::Worker;
use fencepost_language::program::{ClientId, LockId, Program, ThreadId};
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::interpreter::concrete::Execution;
use fencepost_semantics::interpreter::signal::{Agent, Signal};

use super::witness::{Action, Claim, Conflict, Witness};

/// A position in [`History::records`].
pub(super) type Position = usize;

pub(super) struct History<'a> {
    pub(super) program: &'a Program,
    pub(super) records: Vec<Record<'a>>,
    /// For each step, the position after its last record.
    pub(super) ends: Vec<Position>,
    /// The tick at the end of the history.
    pub(super) now: u64,
    /// When each thread is at work.
    pub(super) work: Vec<Interval>,
    /// For each client and lock, where its belief begins (`true`) and ends.
    beliefs: BTreeMap<(ClientId, LockId), BTreeMap<Position, bool>>,
}

/// A part of the time for which one thread is at work. A new interval begins where the timer of its `hold while` starts or stops.
#[derive(Clone, Copy)]
pub(super) struct Interval {
    pub(super) worker: Worker,
    pub(super) from: Position,
    pub(super) until: Option<Position>,
    /// After the thread's own `hold`, whether its timer runs.
    pub(super) holds: Option<bool>,
    /// The contender with rivals whose separate hold has started the thread, directly or not.
    pub(super) job_of: Option<ThreadId>,
}

pub(super) struct Record<'a> {
    pub(super) tick: u64,
    pub(super) what: What<'a>,
    /// The message that causes this record, identified by the position of its `Sent` or `Doubled` (duplicated) record.
    pub(super) message: Option<Position>,
}

#[derive(Clone, Copy)]
pub(super) enum What<'a> {
    Seen(&'a Observation),
    Signal(&'a Signal),
}

impl<'a> History<'a> {
    /// Builds the history of an execution. It leaves `work` empty.
    pub(super) fn without_work(execution: &'a Execution) -> History<'a> {
        let mut history = History {
            program: execution.program(),
            records: Vec::new(),
            ends: Vec::new(),
            now: 0,
            work: Vec::new(),
            beliefs: BTreeMap::new(),
        };
        // For each slot, the position at which its current message was sent.
        let mut in_flight = BTreeMap::new();
        for step in &execution.steps {
            if step.event.as_time().is_some() && step.event.duration() > 0 {
                history.records.push(Record {
                    tick: history.now,
                    what: What::Seen(&Observation::Ticked),
                    message: None,
                });
                history.now += step.event.duration();
            }
            // Each signal has the index of the observation that it precedes.
            for at in 0..=step.seen.len() {
                for (_, signal) in step.signals.iter().filter(|(before, _)| *before == at) {
                    history.records.push(Record {
                        tick: history.now,
                        what: What::Signal(signal),
                        message: None,
                    });
                }
                if let Some(seen) = step.seen.get(at) {
                    history.push(seen, &mut in_flight);
                }
            }
            history.ends.push(history.records.len());
        }
        history
    }

    fn push(&mut self, seen: &'a Observation, in_flight: &mut BTreeMap<ThreadId, Position>) {
        let at = self.records.len();
        let message = actor(seen).and_then(|actor| in_flight.get(&actor).copied());
        self.records.push(Record {
            tick: self.now,
            what: What::Seen(seen),
            message,
        });
        match *seen {
            Observation::Ticked => self.now += 1,

            Observation::Sent { message: slot, .. } | Observation::Doubled { copy: slot, .. } => {
                in_flight.insert(slot, at);
            }
            Observation::Renumbered { from, to } => {
                in_flight.insert(to, in_flight[&from]);
            }
            Observation::Held {
                client, lock, now, ..
            }
            | Observation::Believes { client, lock, now } => {
                self.beliefs
                    .entry((client, lock))
                    .or_default()
                    .insert(at, now);
            }
            Observation::Dropped(client, lock) => {
                self.beliefs
                    .entry((client, lock))
                    .or_default()
                    .insert(at, false);
            }
            _ => {}
        }
    }

    /// All observations with their positions.
    pub(super) fn seen(&self) -> impl DoubleEndedIterator<Item = (Position, &'a Observation)> {
        self.records
            .iter()
            .enumerate()
            .filter_map(|(at, record)| match record.what {
                What::Seen(seen) => Some((at, seen)),
                What::Signal(_) => None,
            })
    }

    /// All signals with their positions.
    pub(super) fn signals(&self) -> impl DoubleEndedIterator<Item = (Position, &'a Signal)> {
        self.records
            .iter()
            .enumerate()
            .filter_map(|(at, record)| match record.what {
                What::Signal(signal) => Some((at, signal)),
                What::Seen(_) => None,
            })
    }

    /// The thread or handler whose request causes a record.
    pub(super) fn issuer(&self, at: Position) -> Option<Agent> {
        let issued = self.issued(at);
        let What::Seen(seen) = self.records[issued].what else {
            return None;
        };
        // A handler's observations name the first thread of its client, so look for a handler that has begun and not ended.
        let handler = self.records[..issued]
            .iter()
            .rev()
            .find_map(|it| match it.what {
                What::Signal(Signal::HandlerBegins(client)) => Some(Some(Agent::Handler(*client))),
                What::Signal(Signal::HandlerEnds(_)) => Some(None),
                _ => None,
            });
        actor(seen).map(|thread| handler.flatten().unwrap_or(Agent::Thread(thread)))
    }

    /// A duration of the program in the history's unit: ticks, or nanoseconds if the program is timed.
    pub(super) fn duration(&self, ticks: u16) -> u64 {
        self.program
            .timing
            .as_ref()
            .map_or(ticks.into(), |it| it.duration(ticks).unsigned_abs())
    }

    /// The tick just before a position.
    pub(super) fn tick(&self, at: Position) -> u64 {
        self.records.get(at).map_or(self.now, |record| record.tick)
    }

    /// Where the client issued the request that causes a record.
    pub(super) fn issued(&self, at: Position) -> Position {
        std::iter::successors(Some(at), |at| self.records[*at].message)
            .last()
            .unwrap_or(at)
    }

    /// The connection of a message, and a key that sorts messages in the order of sending. A duplicate follows its original
    /// directly.
    pub(super) fn route(&self, message: Position) -> (Option<usize>, (Position, Position)) {
        let record = &self.records[message];
        let (slot, sent) = match record.what {
            What::Seen(Observation::Sent { message: slot, .. }) => (*slot, message),
            What::Seen(Observation::Doubled { copy, .. }) => {
                (*copy, record.message.unwrap_or(message))
            }
            _ => unreachable!("a message is identified by its `Sent` or `Doubled`"),
        };
        (self.program.network.link_of(slot), (sent, message))
    }

    pub(super) fn clients(&self) -> impl Iterator<Item = ClientId> + use<> {
        self.program.clients.keys()
    }

    /// Whether a client acts as holder just before a position.
    pub(super) fn believes(&self, client: ClientId, lock: LockId, at: Position) -> bool {
        let last = self
            .beliefs
            .get(&(client, lock))
            .and_then(|it| it.range(..at).next_back());
        last.is_some_and(|(_, believes)| *believes)
    }

    /// The latest belief that a client has begun before a position.
    pub(super) fn last_belief(
        &self,
        client: ClientId,
        lock: LockId,
        at: Position,
    ) -> Option<Claim> {
        let (at, _) = self
            .beliefs
            .get(&(client, lock))?
            .range(..at)
            .rfind(|it| *it.1)?;
        self.belief(client, lock, at + 1)
    }

    /// The belief that a client has just before a position.
    pub(super) fn belief(&self, client: ClientId, lock: LockId, at: Position) -> Option<Claim> {
        let changes = self.beliefs.get(&(client, lock))?.range(..at).rev();
        let (began, _) = changes.take_while(|(_, believes)| **believes).last()?;
        Some(self.claim(client, lock, *began))
    }

    /// Finds an instant at which clients that exclude each other all act as holders.
    pub(super) fn beliefs_overlap(&self) -> Option<Witness> {
        self.beliefs.iter().find_map(|(&(client, lock), changes)| {
            changes.keys().find_map(|at| {
                let new = self.belief(client, lock, at + 1)?;
                self.conflict(new, |client, lock| self.belief(client, lock, *at))
                    .map(Witness::BeliefOverlap)
            })
        })
    }

    /// The claims of other clients that rule out the claim `new`. These are the claims to a conflicting lock, or else the claims
    /// that take all permits of the same lock. `claim` gives a client's claim to a lock, such as its belief or its grant.
    pub(super) fn conflict(
        &self,
        new: Claim,
        claim: impl Fn(ClientId, LockId) -> Option<Claim>,
    ) -> Option<Conflict> {
        let sharing = &self.program.sharing;
        let claims = |lock| -> Vec<Claim> {
            let others = self.clients().filter(|it| *it != new.client);
            others.filter_map(|it| claim(it, lock)).collect()
        };
        let conflicting = sharing
            .conflicts(new.lock)
            .map(claims)
            .find(|it| !it.is_empty());
        let same = Some(claims(new.lock)).filter(|it| it.len() >= sharing.permits(new.lock));
        conflicting.or(same).map(|others| Conflict { new, others })
    }

    /// The step that contains a record.
    pub(super) fn step(&self, at: Position) -> usize {
        self.ends.partition_point(|end| *end <= at)
    }

    pub(super) fn claim(&self, client: ClientId, lock: LockId, at: Position) -> Claim {
        Claim {
            client,
            lock,
            rival: None,
            at_work: None,
            step: self.step(at),
        }
    }

    pub(super) fn action(&self, client: ClientId, at: Position) -> Action {
        Action {
            client,
            issued: self.step(self.issued(at)),
            step: self.step(at),
            grant: None,
        }
    }
}

/// The thread or message on whose behalf something happens.
fn actor(seen: &Observation) -> Option<ThreadId> {
    match *seen {
        Observation::Granted { thread, .. } | Observation::Cleared { thread, .. } => thread,
        Observation::GivenBack { thread, .. }
        | Observation::Read(thread, _)
        | Observation::Wrote { thread, .. }
        | Observation::WriteRefused(thread, _)
        | Observation::Sent { thread, .. } => Some(thread),
        Observation::Heard { message: slot, .. } | Observation::Doubled { message: slot, .. } => {
            Some(slot)
        }
        _ => None,
    }
}

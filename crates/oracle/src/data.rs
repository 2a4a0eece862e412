//! The properties of protected values and effects, with a real version number for every write.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_language::program::{ClientId, DataId, LockId, Machine, ThreadId};
use fencepost_semantics::interpreter::signal::Signal;
use fencepost_semantics::interpreter::{Observation, Provenance, Value};

use super::grants::Grants;
use super::history::{History, Position, What};

/// An attempt to write a value that a lock guards.
struct Write {
    at: Position,
    data: DataId,
    lock: LockId,
    client: ClientId,
    /// The client's latest grant when it issued the write.
    grant: Option<Position>,
}

fn writes(history: &History<'_>, grants: &Grants<'_>, accepted: bool) -> Vec<Write> {
    let write = |(at, seen): (Position, &Observation)| {
        let (thread, data) = match *seen {
            Observation::Wrote { thread, data, .. } if accepted => (thread, data),
            Observation::WriteRefused(thread, data) if !accepted => (thread, data),
            _ => return None,
        };
        let lock = history.program.data[usize::from(data)].guard?;
        let client = history.program.client_of(thread);
        Some(Write {
            at,
            data,
            lock,
            client,
            grant: grants.under(lock, client, history.issued(at)),
        })
    };
    history.seen().filter_map(write).collect()
}

/// A write is accepted under an older grant than one already applied.
pub(super) fn stale_overwrite(history: &History<'_>, grants: &Grants<'_>) -> bool {
    let writes = writes(history, grants, true);
    writes
        .iter()
        .filter(|late| late.grant.is_some())
        .any(|late| {
            writes.iter().any(|early| {
                early.at < late.at && early.data == late.data && early.grant > late.grant
            })
        })
}

/// A write is accepted from a client that holds no live quorum.
pub(super) fn unlocked_write(history: &History<'_>, grants: &Grants<'_>) -> bool {
    writes(history, grants, true)
        .iter()
        .any(|it| !grants.holds(it.lock, it.client, it.at))
}

/// The newest holder's write is refused while its lease is live.
pub(super) fn false_rejection(history: &History<'_>, grants: &Grants<'_>) -> bool {
    writes(history, grants, false).iter().any(|it| {
        let newest = history
            .clients()
            .filter_map(|client| grants.latest(it.lock, client, it.at))
            .max();
        it.grant == newest && grants.holds(it.lock, it.client, it.at)
    })
}

/// An effect happens twice for the same job.
pub(super) fn duplicate_effect(history: &History<'_>) -> bool {
    let mut done = BTreeSet::new();
    history.records.windows(2).any(|pair| {
        let (What::Signal(Signal::Job(job)), What::Seen(Observation::Effect { effect, .. })) =
            (pair[0].what, pair[1].what)
        else {
            return false;
        };
        let job = match job {
            Value::Grant { to, .. } => to.map_or(Value::None, Value::Client),
            Value::Counter(0) => Value::None,
            job => job.clone(),
        };
        !done.insert((effect, job))
    })
}

/// An accepted write was computed from a value that another write had replaced.
pub(super) fn lost_update(history: &History<'_>) -> bool {
    outdated_uses(history).any(|seen| matches!(seen, Observation::Wrote { .. }))
}

/// A client serves a value that an accepted write had replaced.
pub(super) fn stale_read(history: &History<'_>) -> bool {
    outdated_uses(history).any(|seen| matches!(seen, Observation::Served(..)))
}

/// The writes and `serve`s that use another version than the current one.
fn outdated_uses<'a>(history: &'a History<'a>) -> impl Iterator<Item = &'a Observation> {
    (0..)
        .take(history.program.data.len())
        .flat_map(move |data| {
            let mut versions = Versions {
                history,
                data,
                current: 0,
                known: BTreeMap::new(),
                calling: BTreeSet::new(),
            };
            (0..history.records.len()).filter_map(move |at| versions.follow(at))
        })
}

/// Who can know a version.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Knower {
    Thread(ThreadId),
    /// The latest that any thread of the client has learned.
    Client(ClientId),
    /// An instant call whose answer the thread does not have yet.
    Call(ThreadId),
    /// What the sender of a message knew.
    Request(Position),
    /// What a message has read or written at the server.
    Answer(Position),
}

/// Who knows which version of one value.
struct Versions<'a> {
    history: &'a History<'a>,
    data: DataId,
    current: u64,
    known: BTreeMap<Knower, u64>,
    calling: BTreeSet<ThreadId>,
}

impl<'a> Versions<'a> {
    /// Follows one record, and returns it if it uses an outdated version.
    fn follow(&mut self, at: Position) -> Option<&'a Observation> {
        let program = self.history.program;
        let message = self.history.records[at].message;
        let seen = match self.history.records[at].what {
            What::Seen(seen) => seen,
            What::Signal(signal) => {
                self.follow_call(signal);
                return None;
            }
        };
        match *seen {
            Observation::Read(thread, data) if data == self.data => match message {
                Some(message) => self.set(Knower::Answer(message), self.current),
                None if self.calling.contains(&thread) => {
                    self.set(Knower::Call(thread), self.current);
                }
                None => self.learn(thread, self.current),
            },
            Observation::Wrote { thread, data, from } if data == self.data => {
                let is_outdated = self.is_outdated(thread, message, from);
                self.write(thread, message);
                return is_outdated.then_some(seen);
            }
            Observation::Served(thread, data, from) if data == self.data => {
                return self.is_outdated(thread, None, from).then_some(seen);
            }
            Observation::Sent { thread, .. } | Observation::Doubled { letter: thread, .. } => {
                self.set(Knower::Request(at), self.basis(thread, message)?);
            }
            Observation::Heard { thread, .. } => {
                self.learn(thread, *self.known.get(&Knower::Answer(message?))?);
            }
            Observation::Stopped(thread) => {
                self.end_call(thread);
            }
            Observation::Crashed(Machine::Node(node))
            | Observation::Restarted(Machine::Node(node)) => {
                for thread in (0..)
                    .take(program.threads.len())
                    .filter(|it| program.node_of(*it) == node)
                {
                    self.end_call(thread);
                    self.known.remove(&Knower::Thread(thread));
                    self.known
                        .remove(&Knower::Client(program.client_of(thread)));
                }
            }
            _ => {}
        }
        None
    }

    fn follow_call(&mut self, signal: &Signal) {
        match *signal {
            Signal::ReadBegins(thread, data) if data == self.data => {
                self.end_call(thread);
                self.calling.insert(thread);
            }
            Signal::ReadEnds(thread, data, is_answered) if data == self.data => {
                if let Some(version) = self.end_call(thread).filter(|_| is_answered) {
                    self.learn(thread, version);
                }
            }
            _ => {}
        }
    }

    fn end_call(&mut self, thread: ThreadId) -> Option<u64> {
        self.calling.remove(&thread);
        self.known.remove(&Knower::Call(thread))
    }

    fn set(&mut self, who: Knower, version: u64) {
        self.known.insert(who, version);
    }

    fn learn(&mut self, thread: ThreadId, version: u64) {
        self.set(
            Knower::Client(self.history.program.client_of(thread)),
            version,
        );
        if !self.history.program.borrows_reads(thread, self.data) {
            self.set(Knower::Thread(thread), version);
        }
    }

    /// The version from which a thread or a message computes.
    fn basis(&self, thread: ThreadId, message: Option<Position>) -> Option<u64> {
        let sources = match message {
            Some(message) => vec![Knower::Answer(message), Knower::Request(message)],
            None => vec![
                Knower::Call(thread),
                Knower::Thread(thread),
                Knower::Client(self.history.program.client_of(thread)),
            ],
        };
        sources.iter().find_map(|it| self.known.get(it)).copied()
    }

    fn is_outdated(&self, thread: ThreadId, message: Option<Position>, from: Provenance) -> bool {
        match from {
            Provenance::LastRead => self
                .basis(thread, message)
                .is_some_and(|it| it != self.current),
            Provenance::Kept(is_current) => !is_current,
            Provenance::Nothing => false,
        }
    }

    fn write(&mut self, thread: ThreadId, message: Option<Position>) {
        self.current += 1;
        let Some(message) = message else {
            return match self.known.contains_key(&Knower::Call(thread)) {
                true => self.set(Knower::Call(thread), self.current),
                false => self.learn(thread, self.current),
            };
        };
        self.set(Knower::Answer(message), self.current);
        let (history, program) = (self.history, self.history.program);
        let link = history.route(message).0;
        if !link.is_some_and(|link| program.is_ordered(&program.network.links[link], self.data)) {
            return;
        }
        // On an ordered connection, the sender's later writes build on this one.
        for (who, version) in &mut self.known {
            let builds_on_it = match *who {
                Knower::Thread(other) => other == program.sender(thread),
                Knower::Request(other) => other > message && history.route(other).0 == link,
                _ => false,
            };
            if builds_on_it && *version + 1 == self.current {
                *version = self.current;
            }
        }
    }
}

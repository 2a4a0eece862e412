//! The properties of protected values and effects, with a real version number for every write.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_language::program::{ClientId, DataId, LockId, Machine, ThreadId};
use fencepost_semantics::interpreter::signal::Signal;
use fencepost_semantics::interpreter::{Observation, Provenance, Value};

use super::grants::Grants;
use super::history::{History, Position, What};
use super::witness::{Action, OutdatedUse, Witness};

/// An attempt to write a value that a lock guards.
struct Write {
    at: Position,
    data: DataId,
    lock: LockId,
    client: ClientId,
    /// The grant that its thread was under when it issued the write.
    grant: Option<Position>,
}

impl Write {
    fn action(&self, grants: &Grants<'_>) -> Action {
        grants.action(self.lock, self.client, self.at, self.grant)
    }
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
            grant: grants.under(lock, at),
        })
    };
    history.seen().filter_map(write).collect()
}

/// A write is accepted under an older grant than one already applied.
pub(super) fn stale_overwrite(history: &History<'_>, grants: &Grants<'_>) -> Option<Witness> {
    let writes = writes(history, grants, true);
    writes
        .iter()
        .filter(|late| late.grant.is_some() && history.program.sharing.permits(late.lock) == 1)
        .find_map(|late| {
            let early = writes.iter().rfind(|early| {
                early.at < late.at && early.data == late.data && early.grant > late.grant
            })?;
            let both = [early, late].map(|it| it.action(grants));
            Some(Witness::StaleOverwrite(late.data, both))
        })
}

/// A write is accepted from a client that holds no live quorum.
pub(super) fn unlocked_write(history: &History<'_>, grants: &Grants<'_>) -> Option<Witness> {
    writes(history, grants, true)
        .iter()
        .find(|it| !grants.holds(it.lock, it.client, it.at))
        .map(|it| Witness::UnlockedWrite(it.data, it.action(grants)))
}

/// The newest holder's write is refused while its lease is live.
pub(super) fn false_rejection(history: &History<'_>, grants: &Grants<'_>) -> Option<Witness> {
    let write = writes(history, grants, false).into_iter().find(|it| {
        let newest = history
            .clients()
            .filter_map(|client| grants.latest(it.lock, client, it.at))
            .max();
        it.grant == newest
            && history.program.sharing.permits(it.lock) == 1
            && newest
                .and_then(|it| grants.grantee(it))
                .is_some_and(|holder| grants.holds(it.lock, holder, it.at))
    })?;
    Some(Witness::FalseRejection(write.data, write.action(grants)))
}

/// An effect happens twice for the same job.
pub(super) fn duplicate_effect(history: &History<'_>) -> Option<Witness> {
    let mut done = BTreeMap::new();
    (1..)
        .zip(history.records.windows(2))
        .find_map(|(at, pair)| {
            let (
                What::Signal(Signal::Job(job)),
                What::Seen(Observation::Effect { thread, effect, .. }),
            ) = (pair[0].what, pair[1].what)
            else {
                return None;
            };
            let job = match job {
                Value::Grant { to, .. } => to.map_or(Value::None, Value::Client),
                Value::Counter(0) => Value::None,
                job => job.clone(),
            };
            let action = history.action(history.program.client_of(*thread), at);
            let first = done.insert((effect, job), action)?;
            Some(Witness::DuplicateEffect(*effect, [first, action]))
        })
}

/// An accepted write was computed from a value that another write had replaced.
pub(super) fn lost_update(history: &History<'_>) -> Option<Witness> {
    outdated_uses(history)
        .find(|(seen, _)| matches!(seen, Observation::Wrote { .. }))
        .map(|(_, it)| Witness::LostUpdate(it))
}

/// A client serves a value that an accepted write had replaced.
pub(super) fn stale_read(history: &History<'_>) -> Option<Witness> {
    outdated_uses(history)
        .find(|(seen, _)| matches!(seen, Observation::Served(..)))
        .map(|(_, it)| Witness::StaleRead(it))
}

/// The writes and `serve`s that use another version than the current one.
fn outdated_uses<'a>(
    history: &'a History<'a>,
) -> impl Iterator<Item = (&'a Observation, OutdatedUse)> {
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
    fn follow(&mut self, at: Position) -> Option<(&'a Observation, OutdatedUse)> {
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
                let outdated = self.outdated(at, thread, from);
                self.write(thread, message);
                return Some((seen, outdated?));
            }
            Observation::Served(thread, data, from) if data == self.data => {
                return Some((seen, self.outdated(at, thread, from)?));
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

    /// The use at a position, if its version is not the current one.
    fn outdated(&self, at: Position, thread: ThreadId, from: Provenance) -> Option<OutdatedUse> {
        let history = self.history;
        let version = match from {
            Provenance::LastRead => Some(self.basis(thread, history.records[at].message)?),
            Provenance::Kept(false) => None,
            Provenance::Kept(true) | Provenance::Nothing => return None,
        };
        if version == Some(self.current) {
            return None;
        }
        let used = history.action(history.program.client_of(thread), at);
        let (mut current, mut basis, mut missed) = (0, None, Vec::new());
        for (earlier, seen) in history.seen().take_while(|it| it.0 < at) {
            let (by, is_write) = match *seen {
                Observation::Read(thread, data) if data == self.data => (thread, false),
                Observation::Wrote { thread, data, .. } if data == self.data => (thread, true),
                _ => continue,
            };
            let action = history.action(history.program.client_of(by), earlier);
            current += u64::from(is_write);
            if version == Some(current) && action.client == used.client {
                basis = Some(action);
            } else if is_write && version.map_or(current == self.current, |it| it < current) {
                missed.push(action);
            }
        }
        Some(OutdatedUse {
            data: self.data,
            basis,
            missed,
            used,
        })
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

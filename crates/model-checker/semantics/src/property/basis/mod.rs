//! The ghost state of `lost-update` and `stale-read`: the version of each protected value that every thread and
//! request computes from, called its *basis*.
//!
//! In a read-modify-write, the basis is the version that was read. A write loses an update if its basis does not include the version
//! that the write replaces. A `serve`, which hands a value out, is stale if its basis was out of date.
//!
//! A call that can write copies the basis of its thread and takes it to the servers. What it reads or writes there
//! becomes the thread's basis when the answer arrives. Versions are not numbered. It is enough to know which of the
//! versions that can still be replaced a basis descends from, and that is finite (see `table.rs`).
//!
//! - *Ghost state* is what the checker remembers about an execution, in numbered *slots* that never affect the model.
//! - A *protected value* is data whose reads and writes the properties follow. A *snapshot* is a copy of it in a variable.
//! - The *provenance* of a write says what it was computed from: the thread's last read, a snapshot (`Kept(true)` if the snapshot is
//!   current), or nothing.
//! - A *party* is a thread or a message in flight. Both are identified by a `ThreadId`.
//!
//! The code never branches on a slot. It computes with `Term`s, in which 0 is false, `x.is(0)` negates `x`, and `c.choose(a, b)` is a
//! conditional. So the same code updates a state, finds the slots that it reads and writes (its *footprint*), and is exported.

mod acknowledged;
mod continued;
mod recency;
mod repeats;
mod rows;
mod store;
mod table;

use fencepost_language::program::{DataId, Machine, Program, ThreadId};

pub use self::store::{Store, Term};
pub use self::table::Allocate;

use self::repeats::Repeats;
use self::rows::{Version, put_number};
use self::table::{Party, Table};
use super::layout::Footprint;
use super::{CheckSet, Property, Uses};
use crate::interpreter::observation::{Observation, Provenance, Response, Window};
use crate::interpreter::signal::{Agent, Signal, SnapshotOf};

/// The bases of all threads and requests, for the values that an asked property depends on.
#[derive(Clone, Debug, Default)]
pub struct Bases {
    tables: Vec<Table>,
    repeats: Vec<Repeats>,
}

impl Bases {
    /// Allocates the slots. They are all 0 initially.
    pub fn new(
        program: &Program,
        uses: &Uses<'_>,
        asked: CheckSet,
        allocate: &mut Allocate<'_>,
    ) -> Bases {
        let values = program.data.keys();
        let tables = values.filter_map(|data| Table::new(program, uses, asked, data, allocate));
        let tables = tables.collect();
        let threads = program
            .threads
            .keys()
            .filter(|_| asked.contains(Property::LostUpdate));
        let repeats = threads.filter_map(|it| Repeats::new(program, uses, it, allocate));
        Bases {
            tables,
            repeats: repeats.collect(),
        }
    }

    /// The table that tracks a value, and the index of the value among that table's replicas.
    fn find(&self, data: DataId) -> Option<(&Table, usize)> {
        let mut tables = self.tables.iter();
        tables.find_map(|it| Some((it, it.replica(data)?)))
    }

    /// Whether an observation is a write that loses an update, or a `serve` of a stale version.
    pub fn is_outdated<S: Store + ?Sized>(&self, store: &S, seen: &Observation) -> S::Term {
        match *seen {
            Observation::Wrote { thread, data, from } => self.is_lost(store, thread, data, from),
            Observation::Served(thread, data, from, window) => {
                self.is_stale(store, thread, data, from, window)
            }
            _ => Term::number(0),
        }
    }

    /// Whether a `serve` hands out a version that is out of date. With `Window::Request`, a version that was still current at some
    /// time during the thread's request does not count as stale.
    fn is_stale<S: Store + ?Sized>(
        &self,
        store: &S,
        thread: ThreadId,
        data: DataId,
        from: Provenance,
        window: Window,
    ) -> S::Term {
        let is_replaced = from == Provenance::Kept(false);
        let Some((table, replica)) = self.find(data) else {
            return Term::number((is_replaced && window == Window::Now).into());
        };
        let lacks = match from {
            Provenance::LastRead => table.lacks_any(store, Version::Of(table.party(thread).basis)),
            Provenance::Kept(true) if table.is_replicated() => {
                table.lacks_any(store, Version::Current(replica))
            }
            _ => Term::number(is_replaced.into()),
        };
        match window {
            Window::Now => lacks,
            Window::Request => lacks.and(table.is_recent(store, thread, replica, from).is(0)),
        }
    }

    /// Whether a write loses an update.
    fn is_lost<S: Store + ?Sized>(
        &self,
        store: &S,
        thread: ThreadId,
        data: DataId,
        from: Provenance,
    ) -> S::Term {
        let Some((table, replica)) = self.find(data) else {
            return Term::number((from == Provenance::Kept(false)).into());
        };
        let party = table.party(thread);
        match from {
            Provenance::Kept(_) => {
                // A further copy of the write that the server currently stores, such as a retry, loses nothing.
                let is_new = self
                    .repeats
                    .iter()
                    .map(|it| it.is_stored(store, thread, data).is(0));
                is_new.fold(
                    table
                        .is_lost(store, &party.request, replica, from)
                        .or(table.is_applied_twice(store, thread, replica)),
                    Term::and,
                )
            }
            _ => table.is_lost(store, &party.request, replica, from),
        }
    }

    /// Whether a signal acknowledges a write that does not include an earlier acknowledged write, wherever that earlier write
    /// was applied.
    pub fn diverges<S: Store + ?Sized>(&self, store: &S, signal: &Signal) -> S::Term {
        let Signal::Acknowledged(call) = signal else {
            return Term::number(0);
        };
        let tables = self
            .tables
            .iter()
            .filter(|it| it.computing.contains(&(call.service, call.operation)));
        tables
            .map(|it| it.diverges(store, it.party(call.thread)))
            .fold(Term::number(0), Term::or)
    }

    /// Whether a signal makes an outdated snapshot of one replica a basis for others. Its ancestors are not known.
    pub(crate) fn is_inexact(&self, memory: &[u16], signal: &Signal) -> bool {
        match *signal {
            Signal::ReplyCarries(_, it) | Signal::NoticeCarries(_, it) => {
                self.find(it.data).is_some_and(|(table, _)| {
                    !it.is_current && table.is_replicated() && table.uses_bases
                })
            }
            Signal::WritesFrom(thread, data, Some(it)) if !it.is_current && it.data != data => {
                self.find(data).is_some_and(|(table, replica)| {
                    let request = &table.party(thread).request;
                    table.is_accepted_elsewhere(memory, request, replica) == 0
                })
            }
            _ => false,
        }
    }

    /// Updates the slots after an observation has been checked.
    pub fn record<S: Store + ?Sized>(&self, store: &mut S, seen: &Observation) {
        self.tables.iter().for_each(|it| it.record(store, seen));
        self.repeats.iter().for_each(|it| it.record(store, seen));
    }

    /// Updates the slots.
    pub fn signal<S: Store + ?Sized>(&self, store: &mut S, signal: &Signal) {
        self.tables.iter().for_each(|it| it.signal(store, signal));
        self.repeats.iter().for_each(|it| it.signal(store, signal));
    }

    /// Adds the read set of [`Bases::is_outdated`], whatever the provenance.
    pub(crate) fn add_check_footprint(&self, seen: &Observation, footprint: &mut Footprint) {
        for seen in with_each_provenance(seen) {
            let reads = self.is_outdated(footprint, &seen);
            footprint.reads.extend(reads.0);
        }
    }

    /// Adds the footprint of [`Bases::record`], whatever the provenance.
    pub(crate) fn add_footprint(&self, seen: &Observation, footprint: &mut Footprint) {
        let Observation::Wrote { .. } = seen else {
            return self.record(footprint, seen);
        };
        let mut any = Footprint::default();
        with_each_provenance(seen).for_each(|it| self.record(&mut any, &it));
        footprint.reads.extend(any.reads);
        any.writes.into_iter().for_each(|it| footprint.change(it));
    }
}

/// A write or `serve` with every provenance.
fn with_each_provenance(seen: &Observation) -> impl Iterator<Item = Observation> {
    let all = [
        Provenance::LastRead,
        Provenance::Kept(true),
        Provenance::Kept(false),
        Provenance::Nothing,
    ];
    all.into_iter().filter_map(move |from| match *seen {
        Observation::Wrote { thread, data, .. } => Some(Observation::Wrote { thread, data, from }),
        Observation::Served(thread, data, _, window) => {
            Some(Observation::Served(thread, data, from, window))
        }
        _ => None,
    })
}

impl Table {
    fn party(&self, id: ThreadId) -> &Party {
        &self.parties[usize::from(id)]
    }

    /// The version of a snapshot that a thread takes.
    fn version(&self, thread: ThreadId, snapshot: SnapshotOf) -> Option<Version> {
        let replica = self.replica(snapshot.data)?;
        let is_recent = snapshot.is_recent && !self.is_replicated();
        Some(match self.reader(thread) {
            _ if snapshot.is_current => Version::Current(replica),
            Some(reader) if is_recent => Version::Recent { replica, reader },
            _ => Version::Outdated(replica),
        })
    }

    /// Where the state of a thread is kept while a handler runs under the thread's id. `None` if no handler uses that id.
    fn suspended(&self, thread: ThreadId) -> Option<&Party> {
        let mut all = self.suspended.values();
        all.find(|it| it.0 == thread).map(|it| &it.1)
    }

    fn record<S: Store + ?Sized>(&self, store: &mut S, seen: &Observation) {
        let request = |id| &self.party(id).request;
        match *seen {
            Observation::Read(thread, data) => {
                if let Some(replica) = self.replica(data) {
                    self.read(store, request(thread), replica);
                }
            }
            Observation::Wrote { thread, data, from } => {
                if let Some(replica) = self.replica(data) {
                    self.flag_recent(store, replica);
                    self.write(store, request(thread), replica, from);
                }
            }
            Observation::Called {
                thread,
                service,
                operation,
                server,
                answer: Response::Yes,
                ..
            } if service == self.service && self.operations.contains_key(&(service, operation)) => {
                self.note_answer(store, thread, server.into());
            }
            Observation::Sent {
                thread, message, ..
            } => self.copy_request(store, request(thread), request(message)),
            Observation::Doubled {
                message: original,
                copy,
            } => {
                self.copy_request(store, request(original), request(copy));
                put_number(store, self.rows[request(copy).row].access, 0);
            }
            Observation::Heard { message, thread } => {
                self.take_reply(store, self.party(thread), request(message).row);
                if self.acknowledged.is_some() && request(message).column.is_some() {
                    // The message is gone by the time that its call is acknowledged.
                    self.copy_column(store, request(message).column, request(thread).column);
                }
            }
            Observation::Renumbered { from, to } => {
                self.move_party(store, self.party(from), self.party(to));
            }
            Observation::Gone(message) => self.end_request(store, request(message)),
            Observation::Forgot(thread, data) if data == self.replicas[0] => {
                self.clear(store, self.party(thread).basis);
            }
            Observation::Stopped(thread) => {
                self.announce(store, thread, 0);
                for party in self
                    .suspended(thread)
                    .into_iter()
                    .chain([self.party(thread)])
                {
                    self.end_request(store, &party.request);
                }
            }
            Observation::Crashed(Machine::Node(node))
            | Observation::Restarted(Machine::Node(node)) => {
                for (thread, party) in ThreadId(0)
                    .onwards()
                    .zip(&self.parties)
                    .filter(|it| it.1.node == Some(node))
                {
                    self.announce(store, thread, 0);
                    self.end_request(store, &party.request);
                }
            }
            _ => {}
        }
    }

    fn signal<S: Store + ?Sized>(&self, store: &mut S, signal: &Signal) {
        // The result is `None` if the operation has nothing to do with the value, and otherwise says whether it can write the value.
        let can_write = |service, operation| self.operations.get(&(service, operation)).copied();
        match *signal {
            Signal::CallBegins(call) if can_write(call.service, call.operation) == Some(true) => {
                self.issue(store, self.party(call.thread));
                self.continue_write(store, call.thread);
            }
            Signal::Issues(thread, number) => self.announce(store, thread, number),
            Signal::ReplyArrives(call, server)
                if can_write(call.service, call.operation).is_some() =>
            {
                let thread = self.party(call.thread);
                let own = thread.request.answers.get(usize::from(server));
                let answer = own.filter(|_| call.service == self.service);
                self.take_reply(store, thread, *answer.unwrap_or(&thread.request.row));
            }
            Signal::Acknowledged(call) if can_write(call.service, call.operation) == Some(true) => {
                self.acknowledge(store, self.party(call.thread));
            }
            Signal::CallEnds(call) if can_write(call.service, call.operation).is_some() => {
                self.end_call(store, self.party(call.thread));
            }
            Signal::ReplyCarries(thread, snapshot) => {
                if let Some(version) = self.version(thread, snapshot) {
                    self.take_answer(store, self.party(thread), version, &Term::number(1));
                }
            }
            Signal::NoticeCarries(thread, snapshot) => {
                if let Some(version) = self.version(thread, snapshot) {
                    self.assign(store, self.party(thread).basis, version);
                }
            }
            Signal::WritesFrom(thread, data, snapshot) => {
                match (
                    self.replica(data),
                    snapshot.and_then(|it| self.version(thread, it)),
                ) {
                    (Some(replica), Some(version)) => {
                        self.write_from(store, &self.party(thread).request, replica, version);
                    }
                    // The write is from a variable that is `none`. The flag tells that to the write that is observed next.
                    (Some(_), None) => put_number(store, self.flag, 1),
                    (None, _) => {}
                }
            }
            Signal::BeginsRequest(thread) => self.begin_request(store, thread),
            Signal::Starts(starter, thread) => self.start(store, starter, thread),
            Signal::HandlerBegins(client) => {
                if let Some((first, suspended)) = self.suspended.get(&client) {
                    self.move_party(store, self.party(*first), suspended);
                }
            }
            Signal::HandlerEnds(client) => {
                if let Some((first, suspended)) = self.suspended.get(&client) {
                    self.move_party(store, suspended, self.party(*first));
                }
            }
            _ => {}
        }
    }

    /// Gives a started thread the basis of its starter, or clears the basis if the thread cannot use it.
    fn start<S: Store + ?Sized>(&self, store: &mut S, starter: Agent, thread: ThreadId) {
        let started = self.party(thread);
        let (from, to) = match starter {
            Agent::Thread(starter) => (starter, started),
            Agent::Handler(client) => match self.suspended.get(&client) {
                Some((first, _)) => (*first, self.suspended(thread).unwrap_or(started)),
                None => return,
            },
        };
        if started.inherits {
            self.assign(store, to.basis, Version::Of(self.party(from).basis));
        } else {
            self.clear(store, to.basis);
        }
    }
}

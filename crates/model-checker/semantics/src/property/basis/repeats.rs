//! Tracks which requests are copies of one write `from` a snapshot, and whether a server's current version is that write.
//!
//! A *snapshot* is a copy of a stored value in a variable. The first copy of a write makes its snapshot out of date, so a further
//! copy would look like a lost update, although it loses nothing. Copies come from the network, or from a thread that makes the
//! same call again after the call has failed.
//!
//! A *party* is a thread or a message in flight. Both are identified by a `ThreadId`. The information is kept in numbered *slots*
//! of the monitors, which never affect the model. The code computes with `Term`s instead of branching on slots: 0 is false,
//! `x.is(0)` negates `x`, and `c.choose(a, b)` is a conditional.

use std::collections::BTreeMap;

use fencepost_document::collections::IntoTree;
use fencepost_language::program::{DataId, Machine, Program, ServiceId, ThreadId};

use super::rows::{get, put_number};
use super::store::{Store, Term};
use super::table::{Allocate, Cell};
use crate::interpreter::observation::Observation;
use crate::interpreter::signal::Signal;
use crate::property::Uses;
use crate::property::layout::{SlotIndex, message_name};
use crate::slots::Owner;

/// The latest write of one thread, and its messages.
#[derive(Clone, Debug)]
pub(super) struct Repeats {
    thread: ThreadId,
    node: u8,
    /// The thread and the messages that can write.
    parties: Vec<ThreadId>,
    /// The services and operations that can write.
    operations: Vec<(ServiceId, u8)>,
    /// The number of the write that the thread would repeat, or 0.
    number: SlotIndex,
    /// Whether two parties have the same write. The lower id comes first.
    same: BTreeMap<(ThreadId, ThreadId), SlotIndex>,
    /// Whether the current version of a value is the write of a party.
    stored: BTreeMap<(ThreadId, DataId), SlotIndex>,
}

impl Repeats {
    /// Returns `None` if the thread's writes have no copies.
    pub(super) fn new(
        program: &Program,
        uses: &Uses<'_>,
        thread: ThreadId,
        allocate: &mut Allocate<'_>,
    ) -> Option<Repeats> {
        let known = &program.threads[thread];
        let numbers = program
            .annotations
            .writes
            .iter()
            .filter(|it| it.0.0 == known.code);
        let highest = numbers.map(|it| *it.1).max()?;
        let (owner, name) = (Owner::Client(known.client), program.thread_name(thread));
        let number = allocate(format!("{name}: write to repeat"), highest.max(1), owner);
        let values = || {
            program
                .data
                .iter_enumerated()
                .filter(|it| uses.can_write(known.client, it.0))
        };
        let links = program.network.links.iter().filter(|link| {
            link.from.thread == thread && values().any(|it| uses.can_touch(link, it.0, true))
        });
        let messages = links.flat_map(|link| {
            link.messages()
                .map(|it| (it, message_name(program, link, it)))
        });
        let parties = messages.chain([(thread, name)]).into_map();
        let (mut same, mut stored) = (BTreeMap::new(), BTreeMap::new());
        for (id, name) in &parties {
            for (other, its_name) in parties.range(..id) {
                same.insert(
                    (*other, *id),
                    allocate(format!("{name}: same write as {its_name}"), 1, owner),
                );
            }
            for (data, field) in values() {
                stored.insert(
                    (*id, data),
                    allocate(
                        format!("{name}: stored in {} ({data})", field.name),
                        1,
                        owner,
                    ),
                );
            }
        }
        let operations = values().flat_map(|it| program.operations_with(it.0));
        Some(Repeats {
            thread,
            node: program.node_of(thread),
            parties: parties.into_keys().collect(),
            operations: operations.filter(|it| it.1).map(|it| it.0).collect(),
            number,
            same,
            stored,
        })
    }

    /// Whether the current version of a value is a copy of the write of a thread or message.
    pub(super) fn is_stored<S: Store + ?Sized>(
        &self,
        store: &S,
        id: ThreadId,
        data: DataId,
    ) -> S::Term {
        get(store, self.stored.get(&(id, data)).copied())
    }

    fn pair(&self, a: ThreadId, b: ThreadId) -> Cell {
        self.same.get(&(a.min(b), a.max(b))).copied()
    }

    fn is_same<S: Store + ?Sized>(&self, store: &S, a: ThreadId, b: ThreadId) -> S::Term {
        if a == b {
            Term::number(1)
        } else {
            get(store, self.pair(a, b))
        }
    }

    fn slots(&self, id: ThreadId) -> impl Iterator<Item = SlotIndex> {
        let stored = self
            .stored
            .range((id, DataId(0))..=(id, DataId::MAX))
            .map(|it| *it.1);
        stored.chain(self.parties.iter().filter_map(move |it| self.pair(id, *it)))
    }

    fn clear<S: Store + ?Sized>(&self, store: &mut S, id: ThreadId) {
        self.slots(id).for_each(|it| store.set(it, Term::number(0)));
        put_number(store, (id == self.thread).then_some(self.number), 0);
    }

    fn copy<S: Store + ?Sized>(&self, store: &mut S, from: ThreadId, to: ThreadId) {
        for (&(_, data), slot) in self.stored.range((to, DataId(0))..=(to, DataId::MAX)) {
            store.set(*slot, self.is_stored(store, from, data));
        }
        for other in &self.parties {
            if let Some(slot) = self.pair(to, *other) {
                store.set(slot, self.is_same(store, from, *other));
            }
        }
    }

    pub(super) fn record<S: Store + ?Sized>(&self, store: &mut S, seen: &Observation) {
        match *seen {
            Observation::Wrote { thread, data, .. } => {
                for (&(id, _), slot) in self.stored.iter().filter(|it| it.0.1 == data) {
                    store.set(*slot, self.is_same(store, thread, id));
                }
            }
            Observation::Sent {
                thread,
                message,
                service,
                operation,
                ..
            } if self.operations.contains(&(service, operation)) => {
                self.copy(store, thread, message);
            }
            Observation::Doubled { message, copy } => self.copy(store, message, copy),
            Observation::Renumbered { from, to } => {
                self.copy(store, from, to);
                self.clear(store, from);
            }
            Observation::Gone(id) | Observation::Stopped(id) => self.clear(store, id),
            Observation::Crashed(Machine::Node(node))
            | Observation::Restarted(Machine::Node(node))
                if node == self.node =>
            {
                self.clear(store, self.thread);
            }
            _ => {}
        }
    }

    pub(super) fn signal<S: Store + ?Sized>(&self, store: &mut S, signal: &Signal) {
        match *signal {
            Signal::Issues(thread, 0) if thread == self.thread => self.clear(store, thread),
            Signal::Issues(thread, number) if thread == self.thread => {
                // What is known about the thread's write is kept only if the thread issues the same write again.
                for slot in self.slots(thread) {
                    store.set(slot, store.get(self.number).is(number).and(store.get(slot)));
                }
                store.set(self.number, Term::number(number));
            }
            Signal::Acknowledged(call)
                if call.thread == self.thread
                    && self.operations.contains(&(call.service, call.operation)) =>
            {
                self.clear(store, self.thread);
            }
            _ => {}
        }
    }
}

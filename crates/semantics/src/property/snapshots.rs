//! For each protected value, whether the version that each thread and message last read is still current.
//!
//! A thread's own write counts as a read of what it wrote. A read counts once its answer has arrived. A thread
//! without a read of its own uses the latest of its client.

use fencepost_language::program::{DataId, Machine, Program, ThreadId};

use super::context::Input;
use super::count::count;
use super::layout::{Footprint, Layout, SlotIndex, get, message_name, message_owner, set};
use super::uses::Uses;
use super::{Property, PropertySet};
use crate::interpreter::observation::{Observation, Provenance};
use crate::interpreter::signal::Signal;
use crate::next_state::Owner;

/// Nothing was read.
const NONE: u16 = 0;
const CURRENT: u16 = 1;
const REPLACED: u16 = 2;
/// Added to those three: in a message that has itself read or written, and in a call that is in progress.
const FLAG: u16 = 3;

#[derive(Clone, Debug, Default)]
pub(crate) struct Snapshots {
    readers: Vec<Reader>,
}

/// The slots of one thread or message for one value.
#[derive(Clone, Debug)]
struct Reader {
    id: ThreadId,
    data: DataId,
    /// The node of a thread; `None` for a message.
    node: Option<u8>,
    own: Option<SlotIndex>,
    /// The latest read of any thread of the client, if one of them needs it.
    client: Option<SlotIndex>,
    /// What an instant call has read whose answer has not arrived.
    call: Option<SlotIndex>,
    /// For a message on an ordered connection: its sender and later messages, which build on its write.
    followers: Vec<ThreadId>,
}

impl Reader {
    fn slots(&self) -> impl Iterator<Item = SlotIndex> + use<> {
        [self.call, self.own, self.client].into_iter().flatten()
    }

    /// The state of the version from which it computes.
    fn basis(&self, memory: &[u16]) -> u16 {
        self.slots()
            .map(|at| get(memory, at) % FLAG)
            .find(|it| *it != NONE)
            .unwrap_or(NONE)
    }

    fn set_version(&self, memory: &mut [u16], version: u16) {
        put(
            memory,
            self.own,
            version + if self.node.is_none() { FLAG } else { 0 },
        );
        put(memory, self.client, version);
    }

    fn open_call(&self, memory: &[u16]) -> Option<SlotIndex> {
        self.call.filter(|at| get(memory, *at) >= FLAG)
    }

    /// Adds the footprint of [`Reader::set_version`]; `is_certain` if it is called in every state.
    fn add_set_version_footprint(&self, is_certain: bool, footprint: &mut Footprint) {
        for at in self.slots() {
            match is_certain && self.call.is_none() {
                true => footprint.write(at),
                false => footprint.change(at),
            }
        }
    }
}

fn put(memory: &mut [u16], at: Option<SlotIndex>, value: u16) {
    at.into_iter().for_each(|at| set(memory, at, value));
}

fn outdate(memory: &mut [u16], at: SlotIndex) {
    if get(memory, at) % FLAG == CURRENT {
        set(memory, at, get(memory, at) - CURRENT + REPLACED);
    }
}

impl Snapshots {
    pub(crate) fn new(
        layout: &mut Layout,
        program: &Program,
        uses: &Uses<'_>,
        asked: PropertySet,
    ) -> Snapshots {
        let is_read = |data| {
            asked.contains(Property::LostUpdate) && uses.is_written_from_last_read(data)
                || asked.contains(Property::StaleRead) && uses.is_served_from_last_read(data)
        };
        let mut readers = Vec::new();
        for data in (0..count(program.data.len())).filter(|data| is_read(*data)) {
            let value = &program.data[usize::from(data)].name;
            for (number, known) in (0..)
                .zip(&program.clients)
                .filter(|(it, _)| uses.can_have_read(*it, data))
            {
                let mut slot = |owner_name: &str, what, max| {
                    layout.plain(
                        format!("{owner_name}: {what} read of {value}"),
                        max,
                        Owner::Client(number),
                    )
                };
                let shares = known
                    .threads
                    .clone()
                    .any(|it| program.uses_reads_of_siblings(it, data));
                let client = shares.then(|| slot(&known.name, "latest", REPLACED));
                for id in known.threads.clone() {
                    let name = program.thread_name(id);
                    let own = (!(shares && program.borrows_reads(id, data)))
                        .then(|| slot(&name, "last", REPLACED));
                    let call = program
                        .read_can_go_unanswered(id, data)
                        .then(|| slot(&name, "unanswered", FLAG + REPLACED));
                    readers.push(Reader {
                        id,
                        data,
                        node: Some(known.node),
                        own,
                        client,
                        call,
                        followers: Vec::new(),
                    });
                }
            }
            for link in program
                .network
                .links
                .iter()
                .filter(|link| uses.can_touch(link, data, false))
            {
                let is_ordered = program.is_ordered(link, data);
                for id in link.letters() {
                    let name = format!("{}: last read of {value}", message_name(program, link, id));
                    let own =
                        Some(layout.plain(name, FLAG + REPLACED, message_owner(program, link)));
                    let followers = (id + 1..link.letters().end)
                        .chain([link.from.thread])
                        .filter(|_| is_ordered)
                        .collect();
                    readers.push(Reader {
                        id,
                        data,
                        node: None,
                        own,
                        client: None,
                        call: None,
                        followers,
                    });
                }
            }
        }
        Snapshots { readers }
    }

    /// Whether the basis of a write or `serve` is outdated.
    pub(crate) fn is_replaced(
        &self,
        memory: &[u16],
        thread: ThreadId,
        data: DataId,
        from: Provenance,
    ) -> bool {
        match from {
            Provenance::LastRead => self
                .reader(thread, data)
                .is_some_and(|it| it.basis(memory) == REPLACED),
            Provenance::Kept(is_current) => !is_current,
            Provenance::Nothing => false,
        }
    }

    pub(crate) fn add_reads(&self, thread: ThreadId, data: DataId, footprint: &mut Footprint) {
        self.reader(thread, data)
            .into_iter()
            .flat_map(Reader::slots)
            .for_each(|at| footprint.read(at));
    }

    pub(crate) fn signal(&self, memory: &mut [u16], signal: &Signal) {
        match *signal {
            Signal::ReadBegins(thread, data) => put(
                memory,
                self.reader(thread, data).and_then(|it| it.call),
                FLAG,
            ),
            Signal::ReadEnds(thread, data, is_answered) => {
                if let Some(reader) = self.reader(thread, data)
                    && let Some(call) = reader.call
                {
                    if is_answered && get(memory, call) > FLAG {
                        reader.set_version(memory, get(memory, call) - FLAG);
                    }
                    set(memory, call, NONE);
                }
            }
            _ => {}
        }
    }

    /// The slots that the signals of a thread's read can read and write.
    pub(crate) fn signal_slots(&self, thread: ThreadId, data: DataId) -> Vec<SlotIndex> {
        self.reader(thread, data)
            .filter(|it| it.call.is_some())
            .into_iter()
            .flat_map(Reader::slots)
            .collect()
    }

    pub(crate) fn record(&self, memory: &mut [u16], input: &Input<'_>) {
        match *input.seen {
            Observation::Read(thread, data) => {
                if let Some(reader) = self.reader(thread, data) {
                    match reader.open_call(memory) {
                        Some(call) => set(memory, call, FLAG + CURRENT),
                        None => reader.set_version(memory, CURRENT),
                    }
                }
            }
            Observation::Wrote { thread, data, .. } => {
                for at in self.outdated_by(thread, data) {
                    outdate(memory, at);
                }
                if let Some(writer) = self.reader(thread, data) {
                    match writer.call.filter(|at| get(memory, *at) > FLAG) {
                        // The call computed the value from its own read, so only its answer tells the thread.
                        Some(call) => {
                            writer.slots().for_each(|at| outdate(memory, at));
                            set(memory, call, FLAG + CURRENT);
                        }
                        None => writer.set_version(memory, CURRENT),
                    }
                }
            }
            Observation::Sent {
                thread: from,
                letter: to,
                ..
            }
            | Observation::Doubled {
                letter: from,
                copy: to,
            } => {
                self.pairs(from, to)
                    .for_each(|(from, to)| put(memory, to.own, from.basis(memory)));
            }
            Observation::Heard {
                letter: message,
                thread,
            } => {
                for (from, to) in self.pairs(message, thread) {
                    if from.slots().any(|at| get(memory, at) > FLAG) {
                        to.set_version(memory, from.basis(memory));
                    }
                }
            }
            Observation::Renumbered { from, to } => {
                for (from, to) in self.pairs(from, to) {
                    put(memory, to.own, from.own.map_or(NONE, |at| get(memory, at)));
                    put(memory, from.own, NONE);
                }
            }
            _ => self
                .cleared_by(input.seen)
                .for_each(|at| set(memory, at, NONE)),
        }
    }

    pub(crate) fn add_footprint(&self, input: &Input<'_>, footprint: &mut Footprint) {
        match *input.seen {
            Observation::Read(thread, data) => self
                .reader(thread, data)
                .into_iter()
                .for_each(|it| it.add_set_version_footprint(true, footprint)),
            Observation::Wrote { thread, data, .. } => {
                self.outdated_by(thread, data)
                    .for_each(|at| footprint.change(at));
                self.reader(thread, data)
                    .into_iter()
                    .for_each(|it| it.add_set_version_footprint(true, footprint));
            }
            Observation::Sent {
                thread: from,
                letter: to,
                ..
            }
            | Observation::Doubled {
                letter: from,
                copy: to,
            }
            | Observation::Heard {
                letter: from,
                thread: to,
            } => {
                for (from, to) in self.pairs(from, to) {
                    from.slots().for_each(|at| footprint.read(at));
                    to.add_set_version_footprint(to.node.is_none(), footprint);
                }
            }
            Observation::Renumbered { from, to } => {
                for (from, to) in self.pairs(from, to) {
                    from.add_set_version_footprint(false, footprint);
                    to.add_set_version_footprint(true, footprint);
                }
            }
            _ => self
                .cleared_by(input.seen)
                .for_each(|at| footprint.write(at)),
        }
    }

    /// The slots of others whose version a write replaces.
    fn outdated_by(&self, thread: ThreadId, data: DataId) -> impl Iterator<Item = SlotIndex> {
        let followers = self
            .reader(thread, data)
            .map_or(&[][..], |it| &it.followers);
        let others = self
            .readers
            .iter()
            .filter(move |it| it.data == data && it.id != thread);
        others.flat_map(|it| {
            it.slots()
                .filter(|at| it.own != Some(*at) || !followers.contains(&it.id))
        })
    }

    fn cleared_by(&self, seen: &Observation) -> impl Iterator<Item = SlotIndex> {
        let cleared = self.readers.iter().flat_map(|it| match *seen {
            Observation::Forgot(id, data) if (it.id, it.data) == (id, data) => [it.own, None],
            Observation::Gone(id) if it.id == id => [it.own, None],
            Observation::Stopped(id) if it.id == id => [it.call, None],
            Observation::Crashed(Machine::Node(node))
            | Observation::Restarted(Machine::Node(node))
                if it.node == Some(node) =>
            {
                [it.call, it.client]
            }
            _ => [None, None],
        });
        cleared.flatten()
    }

    /// The slots of two readers, value by value.
    fn pairs(&self, from: ThreadId, to: ThreadId) -> impl Iterator<Item = (&Reader, &Reader)> {
        let sources = self.readers.iter().filter(move |it| it.id == from);
        sources.filter_map(move |source| Some((source, self.reader(to, source.data)?)))
    }

    fn reader(&self, id: ThreadId, data: DataId) -> Option<&Reader> {
        self.readers
            .iter()
            .find(|it| (it.id, it.data) == (id, data))
    }
}

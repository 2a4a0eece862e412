//! Tracks whether each reader's copy of one protected value is current; checks `lost-update` and `stale-read`.
//!
//! Invariants: a read counts for a thread once its reply arrives. A write counts as a read of the written value.
//! A thread without a read of its own uses the latest one of its client.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;

use fencepost_language::program::{DataId, Machine, ThreadId};
use fencepost_semantics::interpreter::observation::{Observation, Provenance};
use fencepost_semantics::property::Property;

use super::shared::{Context, follow_message};
use crate::syntax::{Block, Stmt, clear, if_else, set, ternary, when};
use crate::variables::Variables;

// The state of a copy; 0 if nothing was read.
const CURRENT: u32 = 1;
const STALE: u32 = 2;
/// Added to the state of a call in progress, and of a message that has itself read or written.
const ACTIVE: u32 = 3;

pub(super) struct Reads {
    data: DataId,
    readers: BTreeMap<ThreadId, Reader>,
}

/// The copies of a thread or message, in order of precedence.
#[derive(Default)]
struct Reader {
    /// What an unanswered call on the instant network has read.
    call: Option<String>,
    own: Option<String>,
    client: Option<String>,
    /// `None` for a message.
    node: Option<Machine>,
    /// On an ordered link, the sender and its later messages. They build on this message's write.
    successors: Vec<ThreadId>,
}

impl Reader {
    fn copies(&self) -> impl DoubleEndedIterator<Item = &String> {
        [&self.call, &self.own, &self.client].into_iter().flatten()
    }

    /// The state of the first copy that it has.
    fn state(&self) -> String {
        let states = self.copies().rev().map(|it| format!("({it} % {ACTIVE})"));
        states
            .reduce(|rest, first| ternary(&first, &first, rest))
            .unwrap_or_else(|| "0".to_owned())
    }

    fn store(&self, state: impl Display) -> Block {
        let value = match self.node {
            Some(_) => state.to_string(),
            None => format!("{state} + {ACTIVE}"),
        };
        self.own
            .iter()
            .chain(&self.client)
            .map(|it| set(it, &value))
            .collect()
    }

    /// Takes over what a call or message has read, if anything.
    fn receive(&self, reply: &str) -> Block {
        when(
            &format!("({reply} > {ACTIVE})"),
            self.store(format!("{reply} - {ACTIVE}")),
        )
    }
}

fn invalidate(copy: &String) -> Stmt {
    set(copy, format!("{copy} + ({copy} % {ACTIVE} == {CURRENT})"))
}

impl Reads {
    pub(super) fn new(cx: &Context<'_>, data: DataId, variables: &mut Variables) -> Reads {
        let Context {
            program,
            uses,
            asked,
            ..
        } = cx;
        let mut readers = BTreeMap::new();
        let is_needed = asked.contains(Property::LostUpdate)
            && uses.is_written_from_last_read(data)
            || asked.contains(Property::StaleRead) && uses.is_served_from_last_read(data);
        if !is_needed {
            return Reads { data, readers };
        }
        let value = &program.data[usize::from(data)].name;
        let mut declare = |reader: &str, kind| {
            variables.number(&format!("{reader} {kind} read of {value}"), ACTIVE + STALE)
        };
        for client in &program.clients {
            let shares = client
                .threads
                .clone()
                .any(|it| program.uses_reads_of_siblings(it, data));
            let latest = shares.then(|| declare(&client.name, "latest"));
            for thread in client.threads.clone() {
                let name = program.thread_name(thread);
                let reader = Reader {
                    call: program
                        .read_can_go_unanswered(thread, data)
                        .then(|| declare(&name, "unanswered")),
                    own: (!shares || !program.borrows_reads(thread, data))
                        .then(|| declare(&name, "last")),
                    client: latest.clone(),
                    node: Some(Machine::Node(client.node)),
                    successors: Vec::new(),
                };
                readers.insert(thread, reader);
            }
        }
        for link in program
            .network
            .links
            .iter()
            .filter(|it| uses.can_touch(it, data, false))
        {
            for (message, name) in cx.messages(link) {
                let reader = readers.entry(message).or_default();
                reader.own = Some(declare(&name, "last"));
                if program.is_ordered(link, data) {
                    reader
                        .successors
                        .extend((message + 1..link.letters().end).chain([link.from.thread]));
                }
            }
        }
        Reads { data, readers }
    }

    fn call(&self, thread: ThreadId) -> Option<&String> {
        self.readers.get(&thread)?.call.as_ref()
    }

    fn own(&self, id: ThreadId) -> Option<&String> {
        self.readers.get(&id)?.own.as_ref()
    }

    pub(super) fn begin_call(&self, thread: ThreadId) -> Block {
        Vec::from_iter(self.call(thread).map(|it| set(it, ACTIVE)))
    }

    pub(super) fn end_call(&self, thread: ThreadId, replied: String) -> Block {
        match self.call(thread) {
            Some(call) => [
                when(&replied, self.readers[&thread].receive(call)),
                clear([call]),
            ]
            .concat(),
            None => Vec::new(),
        }
    }

    pub(super) fn observe(&self, cx: &Context<'_>, seen: &Observation) -> Block {
        let untracked = Reader::default();
        let reader = |id| self.readers.get(&id).unwrap_or(&untracked);
        let is_stale = |id, basis| match basis {
            Provenance::LastRead => format!("({} == {STALE})", reader(id).state()),
            Provenance::Kept(false) => "1".to_owned(),
            Provenance::Kept(true) | Provenance::Nothing => "0".to_owned(),
        };
        match *seen {
            Observation::Read(thread, data) if data == self.data => match self.call(thread) {
                Some(call) => if_else(
                    call,
                    vec![set(call, ACTIVE + CURRENT)],
                    reader(thread).store(CURRENT),
                ),
                None => reader(thread).store(CURRENT),
            },
            Observation::Wrote { thread, data, from } if data == self.data => [
                cx.violate(Property::LostUpdate, &is_stale(thread, from)),
                self.write(reader(thread)),
            ]
            .concat(),
            Observation::Served(thread, data, from) if data == self.data => {
                cx.violate(Property::StaleRead, &is_stale(thread, from))
            }
            Observation::Sent {
                thread: from,
                letter: to,
                ..
            }
            | Observation::Doubled {
                letter: from,
                copy: to,
            } => Vec::from_iter(self.own(to).map(|it| set(it, reader(from).state()))),
            Observation::Heard {
                letter: message,
                thread,
            } => self
                .own(message)
                .map_or(Vec::new(), |it| reader(thread).receive(it)),
            Observation::Forgot(thread, data) if data == self.data => clear(self.own(thread)),
            Observation::Stopped(thread) => clear(self.call(thread)),
            Observation::Crashed(machine) | Observation::Restarted(machine) => {
                let threads = self.readers.values().filter(|it| it.node == Some(machine));
                clear(threads.flat_map(|it| it.call.iter().chain(&it.client)))
            }
            _ => follow_message(seen, |it| self.own(it)),
        }
    }

    fn write(&self, writer: &Reader) -> Block {
        let mut outdated: BTreeSet<_> = self.readers.values().flat_map(Reader::copies).collect();
        for copy in writer.successors.iter().filter_map(|it| self.own(*it)) {
            outdated.remove(copy);
        }
        let mut block: Block = outdated.into_iter().map(invalidate).collect();
        block.extend(match &writer.call {
            // If the call wrote from its own read, the thread learns the value only from the reply.
            Some(call) => if_else(
                &format!("({call} > {ACTIVE})"),
                vec![set(call, ACTIVE + CURRENT)],
                writer.store(CURRENT),
            ),
            None => writer.store(CURRENT),
        });
        block
    }
}

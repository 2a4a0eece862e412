//! Allocation, naming and read/write sets of the monitors' slots.
//!
//! A *monitor* is a state machine that watches the steps of an execution and detects violations of a property. Its state, called
//! `memory`, is a list of small numbers, the *slots*. An *observation* is something that a step reports to the monitors.

use fencepost_language::program::{Link, LockId, Machine, Program, ServerId, ThreadId};

use crate::slots::{Owner, Slot, SlotSet, SlotType};

pub(crate) type SlotIndex = u16;

#[derive(Debug, Default)]
pub(crate) struct Layout {
    slots: Vec<Slot>,
    /// The name of the first slot that did not fit. The indexes from there on are invalid.
    pub(crate) excess: Option<String>,
}

impl Layout {
    pub(crate) fn add(
        &mut self,
        name: String,
        max: u16,
        owner: Owner,
        meaning: SlotType,
    ) -> SlotIndex {
        let Ok(count) = SlotIndex::try_from(self.slots.len() + 1) else {
            self.excess.get_or_insert(name);
            return 0;
        };
        self.slots.push(Slot {
            name,
            most: max,
            owner,
            meaning,
        });
        count - 1
    }

    pub(crate) fn plain(&mut self, name: String, max: u16, owner: Owner) -> SlotIndex {
        self.add(name, max, owner, SlotType::Plain)
    }

    pub(crate) fn finish(self) -> Vec<Slot> {
        self.slots
    }
}

pub(crate) fn get(memory: &[u16], at: SlotIndex) -> u16 {
    memory[usize::from(at)]
}

pub(crate) fn set(memory: &mut [u16], at: SlotIndex, value: u16) {
    memory[usize::from(at)] = value;
}

/// The read and write sets of an observation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Footprint {
    /// The slots that the output and the written values depend on.
    pub reads: SlotSet,
    /// The slots that may change. A slot that is not also read is always overwritten.
    pub writes: SlotSet,
}

impl Footprint {
    pub(crate) fn read(&mut self, at: SlotIndex) {
        self.reads.push(at);
    }

    /// Adds an unconditional write.
    pub(crate) fn write(&mut self, at: SlotIndex) {
        self.writes.push(at);
    }

    /// Adds a conditional write, or a read-modify-write.
    pub(crate) fn change(&mut self, at: SlotIndex) {
        self.read(at);
        self.write(at);
    }

    /// Sorts and deduplicates both sets.
    pub(crate) fn finish(mut self) -> Footprint {
        for set in [&mut self.reads, &mut self.writes] {
            set.sort_unstable();
            set.dedup();
        }
        self
    }
}

/// The display name of a message: `A to lock[2] (1)`.
pub(crate) fn message_name(program: &Program, link: &Link, message: ThreadId) -> String {
    let server = program.machine_name(Machine::Server(link.service, link.server));
    let from = program.sender_name(link.from);
    format!("{from} to {server} ({})", link.position_of(message) + 1)
}

pub(crate) fn message_owner(program: &Program, link: &Link) -> Owner {
    Owner::ServerOfClient(
        link.service,
        link.server,
        program.client_of(link.from.thread),
    )
}

/// The suffix that names a lock in a slot name; empty if there is only one.
pub(crate) fn of_lock(program: &Program, lock: LockId) -> String {
    if program.locks.len() == 1 {
        return String::new();
    }
    format!(" {}", program.locks[lock].name)
}

/// The display name of a lock's server: `lock[2]`, or the service for a single or shared field.
pub(crate) fn server_name(program: &Program, lock: LockId, server: ServerId) -> String {
    let lock = &program.locks[lock];
    let service = &program.services[lock.service];
    if lock.shared || service.servers == 1 {
        return service.name.clone();
    }
    format!("{}[{}]", service.name, server + 1)
}

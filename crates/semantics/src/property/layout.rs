//! Where monitors keep what they remember: a region of small numbers.

use fencepost_language::program::{Link, LockId, Machine, Program, ServerId, ThreadId};

use crate::next_state::{Owner, Slot, SlotSet, SlotType};

/// The position of a number in the memory of the monitors.
pub(crate) type At = u16;

/// The slots, as they are handed out.
#[derive(Debug, Default)]
pub(crate) struct Layout {
    slots: Vec<Slot>,
}

impl Layout {
    /// A new slot, and where it is.
    pub(crate) fn add(&mut self, name: String, most: u16, owner: Owner, meaning: SlotType) -> At {
        let at = u16::try_from(self.slots.len()).expect("a state has fewer slots than 65,536");
        self.slots.push(Slot {
            name,
            most,
            owner,
            meaning,
        });
        at
    }

    /// A new slot for a plain number.
    pub(crate) fn plain(&mut self, name: String, most: u16, owner: Owner) -> At {
        self.add(name, most, owner, SlotType::Plain)
    }

    /// All slots.
    pub(crate) fn finish(self) -> Vec<Slot> {
        self.slots
    }
}

/// What is remembered at a place.
pub(crate) fn get(memory: &[u16], at: At) -> u16 {
    memory[usize::from(at)]
}

/// Remembers a number at a place.
pub(crate) fn set(memory: &mut [u16], at: At, value: u16) {
    memory[usize::from(at)] = value;
}

/// Which slots an observation can touch.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Footprint {
    /// Those on which it depends what is judged and what is remembered.
    pub reads: SlotSet,
    /// Those that may change. One that is not among those read changes in any case, and to a number
    /// that does not depend on what it was.
    pub writes: SlotSet,
}

impl Footprint {
    /// A slot is looked at.
    pub(crate) fn read(&mut self, at: At) {
        self.reads.push(at);
    }

    /// A slot is set in any case.
    pub(crate) fn write(&mut self, at: At) {
        self.writes.push(at);
    }

    /// A slot may be set, or is set to a number that depends on what it was.
    pub(crate) fn change(&mut self, at: At) {
        self.read(at);
        self.write(at);
    }

    /// In order, and each slot once.
    pub(crate) fn finish(mut self) -> Footprint {
        for set in [&mut self.reads, &mut self.writes] {
            set.sort_unstable();
            set.dedup();
        }
        self
    }
}

/// How people know a message: `A to lock[2] (1)`.
pub(crate) fn letter_name(program: &Program, link: &Link, letter: ThreadId) -> String {
    let server = program.machine_name(Machine::Server(link.service, link.server));
    let from = program.sender_name(link.from);
    format!("{from} to {server} ({})", letter - link.first + 1)
}

/// To whom belongs what is remembered of a message.
pub(crate) fn owner_of_letter(program: &Program, link: &Link) -> Owner {
    Owner::ServerOfClient(
        link.service,
        link.server,
        program.client_of(link.from.thread),
    )
}

/// Which of the locks a slot is about, to stand behind its name: nothing if there is only one.
pub(crate) fn of_lock(program: &Program, lock: LockId) -> String {
    if program.locks.len() == 1 {
        return String::new();
    }
    format!(" {}", program.locks[usize::from(lock)].name)
}

/// How people know a server of a lock: `lock[2]`, or only its service if all its servers are one.
pub(crate) fn server_name(program: &Program, lock: LockId, server: ServerId) -> String {
    let lock = &program.locks[usize::from(lock)];
    let service = &program.services[usize::from(lock.service)];
    if lock.shared || service.servers == 1 {
        return service.name.clone();
    }
    format!("{}[{server}]", service.name)
}

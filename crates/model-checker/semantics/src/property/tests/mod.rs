//! Unit tests of the monitors, and helpers that feed them observation histories.

mod applicability;
mod control_flow;
mod footprints;
mod in_flight;
mod jobs;
mod liveness;
mod reads;
mod scenarios;
mod uses;

use fencepost_language::program::{
    ClientId, DataId, Delay, Instruction, LockId, Program, ServiceId, ThreadId, Ticks,
};
use fencepost_language::resolve::declaration::{
    ClientDecl, CopyDecl, ModelDecl, ServiceDecl, SourceCode,
};

use super::*;
use crate::interpreter::observation::Observation;
use crate::interpreter::signal::{Agent, Signal};
use crate::interpreter::{ClearedBy, Values};

/// Clients, and their only threads.
const A: ClientId = ClientId(0);
const B: ClientId = ClientId(1);

fn granted_by(server: u8, client: ClientId, lease: Option<Ticks>) -> Observation {
    Observation::Granted {
        lock: LockId(0),
        server,
        client,
        lease,
        thread: Some(thread_of(client)),
    }
}

fn granted(client: ClientId, lease: Ticks) -> Observation {
    granted_by(0, client, Some(lease))
}

fn held(client: ClientId, token: u16) -> Observation {
    Observation::Held {
        client,
        lock: LockId(0),
        token: Some(token),
        now: true,
    }
}

/// Each client of a small program has one thread, with the same number. A thread or a message stands for itself.
fn thread_of(sender: impl Into<u8>) -> ThreadId {
    ThreadId(sender.into())
}

fn wrote(sender: impl Into<u8>) -> Observation {
    let thread = thread_of(sender);
    Observation::Wrote {
        thread,
        data: DataId(0),
        from: crate::interpreter::observation::Provenance::LastRead,
    }
}

/// The monitors of all properties, with their memory.
struct Harness {
    monitors: Monitors,
    memory: Vec<u16>,
}

impl Harness {
    fn new(program: &Program) -> Harness {
        let monitors = Monitors::new(program, Property::ALL.into_iter().collect());
        let memory = monitors.initial();
        Harness { monitors, memory }
    }

    fn watch(&mut self, history: &[Observation]) -> Vec<MonitorOutput> {
        history.iter().map(|seen| self.observe(seen)).collect()
    }

    /// An observation with the signal that follows it in a client with one thread.
    fn observe(&mut self, seen: &Observation) -> MonitorOutput {
        let mut output = self.monitors.observe(&mut self.memory, seen);
        let signal = match *seen {
            Observation::Wanted(client, lock) => {
                Signal::Wants(Agent::Thread(thread_of(client)), lock)
            }
            Observation::Held { client, lock, .. } => {
                Signal::TakesGrant(Agent::Thread(thread_of(client)), lock)
            }
            Observation::Dropped(client, lock) => {
                Signal::Drops(Agent::Thread(thread_of(client)), lock)
            }
            Observation::Rests(client) => Signal::GivesUp(thread_of(client)),
            _ => return output,
        };
        output.marks |= self
            .monitors
            .observe_signal(&mut self.memory, &signal)
            .marks;
        output
    }

    fn remembered(&self, name: &str) -> u16 {
        let at = self
            .monitors
            .slots()
            .iter()
            .position(|slot| slot.name == name);
        self.memory[at.unwrap_or_else(|| panic!("no slot `{name}` in {:?}", self.monitors.slots()))]
    }
}

/// What a history violates, with every property asked.
fn violated_in(program: &Program, history: &[Observation]) -> Vec<&'static str> {
    let output = Harness::new(program).watch(history);
    let found = output
        .iter()
        .fold(CheckSet::EMPTY, |all, output| all.union(output.violated));
    found.built_in().map(Property::name).collect()
}

/// Clients wait no longer than a tick for an answer.
fn give_up(program: &mut Program) {
    for line in program.codes.iter_mut().flat_map(|code| &mut code.lines) {
        if let Instruction::Call(call) = line {
            call.within = Some(super::fixtures::number(1));
        }
    }
}

/// A program with the service `s` on two servers, and the clients A and B.
fn resolved(service: &str, clients: [&str; 2], delay: Option<Delay>) -> Program {
    let source = |text: &str| {
        let (code, errors) = fencepost_language::parse(text);
        assert_eq!(errors, [], "{text}");
        SourceCode {
            text: text.into(),
            code,
        }
    };
    let client = |name: &str, source| ClientDecl {
        name: name.to_lowercase(),
        copies: vec![CopyDecl {
            name: name.into(),
            on: None,
            parameters: Vec::new(),
        }],
        on: None,
        any_pace: false,
        is_lockstep: false,
        source,
    };
    let model = ModelDecl {
        sources: [service, clients[0], clients[1]].map(source).into(),
        services: vec![ServiceDecl {
            name: "s".into(),
            servers: 2,
            quorum: None,
            source: 0,
            lenient: true,
            parameters: Vec::new(),
            delay,
        }],
        clients: vec![client("A", 1), client("B", 2)],
        ..ModelDecl::default()
    };
    fencepost_language::resolve::resolve(&model).unwrap()
}

/// Gives every service a delay, and every link a capacity of two messages.
fn with_delay(mut program: Program) -> Program {
    program.network.delays = vec![Some(Delay::new(1, 2)); program.services.len()];
    program.make_links().unwrap();
    let ids = (count::count(program.threads.len())..).step_by(2);
    for (link, first) in program.network.links.iter_mut().zip(ids) {
        (link.first, link.room) = (ThreadId(first), 2);
    }
    program
}

/// The monitors take the destination from the message's id.
fn sent(sender: impl Into<u8>, message: ThreadId, operation: u8) -> Observation {
    let thread = thread_of(sender);
    Observation::Sent {
        message,
        thread,
        service: ServiceId(0),
        operation,
        server: 0,
        args: Values::new(),
        awaited: true,
    }
}

fn duplicated(message: ThreadId, copy: ThreadId) -> Observation {
    Observation::Doubled { message, copy }
}

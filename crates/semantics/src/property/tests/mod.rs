//! Unit tests of the monitors, and helpers that feed them observation histories.

mod applicability;
mod footprints;
mod liveness;
mod scenarios;

use fencepost_language::program::{ClientId, Instruction, Program, ThreadId, Ticks};

use super::*;
use crate::interpreter::observation::Observation;

/// Clients, and their only threads.
const A: ClientId = 0;
const B: ClientId = 1;

fn granted_by(server: u8, client: ClientId, lease: Option<Ticks>) -> Observation {
    Observation::Granted {
        lock: 0,
        server,
        client,
        lease,
        thread: Some(client),
    }
}

fn granted(client: ClientId, lease: Ticks) -> Observation {
    granted_by(0, client, Some(lease))
}

fn held(client: ClientId, token: u16) -> Observation {
    Observation::Held {
        client,
        lock: 0,
        token: Some(token),
        now: true,
    }
}

fn wrote(thread: ThreadId) -> Observation {
    Observation::Wrote {
        thread,
        data: 0,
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
        history
            .iter()
            .map(|seen| self.monitors.observe(&mut self.memory, seen))
            .collect()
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
        .fold(PropertySet::EMPTY, |all, output| all.union(output.violated));
    found.iter().map(Property::name).collect()
}

/// Clients wait no longer than a tick for an answer.
fn give_up(program: &mut Program) {
    for line in program.codes.iter_mut().flat_map(|code| &mut code.lines) {
        if let Instruction::Call(call) = line {
            call.within = Some(super::fixtures::number(1));
        }
    }
}

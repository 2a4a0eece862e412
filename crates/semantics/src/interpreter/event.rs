//! Events: the transition labels of the interpreter. A state and an event determine the successor.

use fencepost_language::program::{Machine, PauseTarget, ServerId, ServiceId, ThreadId};
use smallvec::SmallVec;

/// The nondeterministic choices of one event, as indices in order of occurrence.
pub type Choices = SmallVec<[u8; 4]>;

/// One transition of the interpreter.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Event {
    /// A pause ends. Happens at the start of a tick, before any step.
    Resume(PauseTarget),
    /// A thread takes its next step.
    Act {
        /// The thread.
        thread: ThreadId,
        /// Its nondeterministic choices.
        choices: Choices,
    },
    /// A pause begins, in place of a step.
    Pause(PauseTarget),
    /// A blocked operation resumes.
    Proceed {
        /// The caller.
        thread: ThreadId,
        /// The server.
        server: ServerId,
        /// Its nondeterministic choices.
        choices: Choices,
    },
    /// A message advances: the request arrives, its operation resumes, or the reply arrives.
    Deliver {
        /// The message's pseudo-thread id.
        letter: ThreadId,
        /// Its nondeterministic choices.
        choices: Choices,
    },
    /// A client's handler takes a notification.
    Handle {
        /// The client.
        client: u8,
        /// The handler's index in the client kind.
        handler: u8,
        /// Its nondeterministic choices.
        choices: Choices,
    },
    /// A delayed notification arrives.
    Arrive {
        /// The client.
        client: u8,
        /// The notification.
        notice: u8,
    },
    /// A server executes an internal action.
    Serve {
        /// Its service.
        service: ServiceId,
        /// The server; 0 for a service-wide action.
        server: ServerId,
        /// The action's index.
        act: u8,
        /// The value of each binder, as an index into its domain.
        bound: Choices,
        /// Its nondeterministic choices.
        choices: Choices,
    },
    /// A declared fault happens.
    Fault {
        /// The service.
        service: ServiceId,
        /// The server; 0 for a fault of the whole service.
        server: ServerId,
        /// The fault's index.
        fault: u8,
        /// The value of each binder, as an index into its domain.
        bound: Choices,
        /// Its nondeterministic choices.
        choices: Choices,
    },
    /// A crashed machine recovers. Happens at the start of a tick, before any step.
    Recover {
        /// The machine.
        machine: Machine,
        /// Its nondeterministic choices.
        choices: Choices,
    },
    /// A machine crashes and recovers at once.
    Restart {
        /// The machine.
        machine: Machine,
        /// Its nondeterministic choices.
        choices: Choices,
    },
    /// A server or a node crashes, and is down.
    Crash(Machine),
    /// A partition begins; the choice selects its sides.
    Part {
        /// Its nondeterministic choices.
        choices: Choices,
    },
    /// The partition heals. Happens at the start of a tick, before any step.
    Heal,
    /// The first event: chooses initial values, clock rates and clock offsets.
    Begin {
        /// Its nondeterministic choices.
        choices: Choices,
    },
    /// A clock jumps. This also stores the events of continuous time, so match on [`EventKind`](super::EventKind).
    Jump {
        /// The rule that allows it.
        rule: u8,
        /// Which clock.
        clock: u8,
        /// How far, and in which direction.
        choices: Choices,
    },
    /// The tick ends.
    Tick,
}

impl Event {
    /// The nondeterministic choices of the event.
    #[must_use]
    pub fn choices(&self) -> Option<&Choices> {
        match self {
            Event::Act { choices, .. }
            | Event::Proceed { choices, .. }
            | Event::Deliver { choices, .. }
            | Event::Handle { choices, .. }
            | Event::Serve { choices, .. }
            | Event::Fault { choices, .. }
            | Event::Recover { choices, .. }
            | Event::Restart { choices, .. }
            | Event::Part { choices }
            | Event::Begin { choices }
            | Event::Jump { choices, .. } => Some(choices),
            Event::Resume(_)
            | Event::Pause(_)
            | Event::Arrive { .. }
            | Event::Crash(_)
            | Event::Heal
            | Event::Tick => None,
        }
    }
}

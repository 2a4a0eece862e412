//! What can happen next.

use fencepost_language::program::{Machine, PauseTarget, ServerId, ServiceId, ThreadId};
use smallvec::SmallVec;

/// The free choices that were made in one event, in the order in which they came up: each the position
/// of what was chosen among what could be.
pub type Choices = SmallVec<[u8; 4]>;

/// One transition of the world.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Event {
    /// A pause ends. Happens at the start of a tick, before any step.
    Resume(PauseTarget),
    /// A thread takes its next step.
    Act {
        /// Which.
        thread: ThreadId,
        /// What was chosen freely in it.
        choices: Choices,
    },
    /// A pause begins: in place of a step.
    Pause(PauseTarget),
    /// An operation that waits at a server goes on.
    Proceed {
        /// Whose call it is.
        thread: ThreadId,
        /// At which server.
        server: ServerId,
        /// What was chosen freely in it.
        choices: Choices,
    },
    /// The next thing happens to a message: the request arrives, the operation that it asked for goes on,
    /// or the answer arrives.
    Deliver {
        /// Which, as if it were a thread.
        letter: ThreadId,
        /// What was chosen freely in it.
        choices: Choices,
    },
    /// A client's handler takes a notice.
    Handle {
        /// The client.
        client: u8,
        /// Which of its handlers, by its position in its kind.
        handler: u8,
        /// What was chosen freely in it.
        choices: Choices,
    },
    /// A notice that may be late arrives.
    Arrive {
        /// The client.
        client: u8,
        /// The notice.
        notice: u8,
    },
    /// A server acts by itself.
    Serve {
        /// Its service.
        service: ServiceId,
        /// The server; 0 for an act of the whole service.
        server: ServerId,
        /// Which of its acts.
        act: u8,
        /// What the binders stand for, each the position in its domain.
        bound: Choices,
        /// What was chosen freely in it.
        choices: Choices,
    },
    /// A declared fault happens.
    Fault {
        /// The service.
        service: ServiceId,
        /// The server; 0 for a fault of the whole service.
        server: ServerId,
        /// Which of its faults.
        fault: u8,
        /// What the binders stand for.
        bound: Choices,
        /// What was chosen freely in it.
        choices: Choices,
    },
    /// A server or a node begins anew after a crash. Happens at the start of a tick, before any step.
    Recover {
        /// Which.
        machine: Machine,
        /// What was chosen freely in it.
        choices: Choices,
    },
    /// A server or a node stops and begins anew at once.
    Restart {
        /// Which.
        machine: Machine,
        /// What was chosen freely in it.
        choices: Choices,
    },
    /// A server or a node crashes, and is down.
    Crash(Machine),
    /// The network falls into two sides: who is on which is chosen freely.
    Part {
        /// What was chosen freely in it.
        choices: Choices,
    },
    /// The two sides reach one another again. Happens at the start of a tick, before any step.
    Heal,
    /// Before anything else: what variables begin with, how clocks run and how far they are off.
    Begin {
        /// What was chosen freely in it.
        choices: Choices,
    },
    /// A clock jumps.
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

//! What kinds of groups there are, and what each waits for.

use fencepost_language::program::Pc;

use super::code::Term;

/// One group of transitions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum GroupKind {
    /// A pause ends, by its number.
    Resume(usize),
    /// A thread goes on from one of its rests.
    Act { thread: u8, rest: u16 },
    /// A handler takes its notice.
    Handle { client: u8, handler: u8 },
    /// An operation that waits at a server goes on.
    Proceed { thread: u8, call: Pc, server: u8 },
    /// The next thing happens to a message, by its number among all.
    Deliver(usize),
    /// A pause begins.
    Pause(usize),
    /// A notice that may be late arrives.
    Arrive { client: u8, notice: u8 },
    /// An act of a server, by its number among all.
    Serve(usize),
    /// A declared fault, likewise.
    Fault(usize),
    /// A server or a node comes back, by its number among all that can crash.
    Recover(usize),
    /// It restarts at once.
    Restart(usize),
    /// It crashes, and is down.
    Crash(usize),
    /// The network falls into two sides.
    Part,
    /// It is whole again.
    Heal,
    /// It is settled what variables begin with and how clocks run.
    Begin,
    /// A clock jumps, by a rule.
    Jump { rule: usize, clock: u8 },
}

impl GroupKind {
    /// Whether it can happen before everything has arrived that has to in a tick.
    pub(super) fn can_come_first(&self) -> bool {
        matches!(
            self,
            GroupKind::Deliver(_)
                | GroupKind::Fault(_)
                | GroupKind::Recover(_)
                | GroupKind::Restart(_)
                | GroupKind::Crash(_)
                | GroupKind::Part
                | GroupKind::Heal
                | GroupKind::Jump { .. }
        )
    }
}

/// One thing that can keep the tick from ending.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Due {
    /// A thread has to take its step.
    Thread(u8),
    /// A handler has to run.
    Handler(u8, u8),
    /// A notice has to arrive.
    Notice(u8, u8),
    /// An operation has to go on: whose call it is, and at which server.
    Operation(u8, Pc, u8),
    /// Something has to arrive on a link.
    Link(usize),
    /// An operation that a message has asked for has to go on.
    Letter(usize),
    /// An act has to happen.
    Act(usize),
    /// What is open at the beginning has to be settled.
    Beginning,
}

/// When a thread can go on from a rest, if it runs, has not acted and has no time to wait.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Ready {
    /// It has to.
    Now,
    /// When it likes.
    Free,
    /// When it is so.
    When(Term),
    /// When a notice is there: its slot; or when its time is over, if it has one.
    Notice(u16, bool),
    /// When the answers of a call are enough, or all there: the slots of the servers, and how many are
    /// enough.
    Answers(Vec<u16>, u8),
    /// When answers that travel are enough, or can no longer be enough.
    Letters {
        /// The links to the servers.
        links: Vec<usize>,
        /// How many are enough.
        enough: u8,
        /// Whether it wants to hear of all.
        counts: bool,
        /// Whether its time can be over.
        has_end: bool,
    },
}

//! The data types of a validated short-form model.
//!
//! A *short-form* model has settings instead of code: one lock service, one resource that stores the data, and clients that each
//! run a list of predefined steps. One run of that list is a *round*. A `Bound` of `None` is unlimited.

use fencepost_language::program::Bound;
use fencepost_language::program::timing::Nanos;

use super::seeded_fault::SeededFault;
use crate::fencing::Fencing;
use crate::pace::Pace;
use crate::times::Times;

pub(crate) type Ticks = u16;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Short {
    /// Says whether the `Ticks` in the other fields count ticks or are indexes into a list of durations.
    pub times: Times,
    pub lock: Lock,
    pub clients: Vec<ClientSetup>,
    pub fencing: Fencing,
    pub pauses: Pauses,
    /// Whether the file has crashes or a `[network]`, so that a call can fail without a refusal.
    pub calls_can_fail: bool,
    pub seeded_fault: Option<SeededFault>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Lock {
    pub servers: u8,
    /// The length of a lease. A lease granted at `t` covers the half-open interval `[t, t + ttl)`.
    /// Only a lock that never expires may have none.
    pub ttl: Option<Ticks>,
    pub expiry: Expiry,
    pub reach: Reach,
    /// Whether a server keeps its lease and its counter in a restart.
    pub is_durable: bool,
}

/// How a lease ends when nobody releases it (study guide, 5.1).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Expiry {
    /// The server's own clock ends it `ttl` ticks after the grant.
    Clock,
    Never,
}

/// Which lock servers an attempt to acquire the lock reaches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reach {
    All,
    /// Any non-empty subset, chosen again in each attempt. The servers' counters then drift apart (study guide, 5.2). The search
    /// can no longer store only the order of the tokens, so the number of attempts has to be bounded.
    Any,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ClientSetup {
    pub name: String,
    /// One round of its work. It begins with [`Step::Acquire`], and only there.
    pub program: Vec<Step>,
    pub arrives: Arrival,
    pub rounds: Bound,
    /// The attempts per round.
    pub attempts: Bound,
    pub pausable: bool,
    pub pace: Option<Pace>,
}

/// When a client first requests the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Arrival {
    /// At any time, in each round. The wait does not count as a fault.
    Any,
    /// At this tick, and in later rounds at once.
    At(Ticks),
}

/// A client step. A pause can occur before each.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) enum Step {
    /// Ask all reachable servers for the lease; one attempt a tick until a majority grants it.
    Acquire,
    /// Read the resource's value into memory.
    Read,
    /// Write back what was read, with the client's own letter appended.
    Write,
    /// Give the lease back.
    Release,
    /// Ask the lock service "do I still hold it?", and give up if not.
    Check,
    /// Look at the local clock, and give up if the lease must have run out by now.
    CheckDeadline,
    /// Before reading, raise the highest token that the resource has seen to the client's own fencing token.
    Seal,
}

/// How many pauses there may be, and how long each. No pauses at all is a `count` of zero.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Pauses {
    /// The number of pauses of all clients together.
    pub count: Bound,
    /// The longest pause, in ticks, at least 1. Without bound a client may stay paused for ever.
    pub length: Option<Ticks>,
    /// The shortest time between two pauses of one client.
    pub gap: Nanos,
}

impl Step {
    pub(crate) const ALL: [Step; 7] = [
        Step::Acquire,
        Step::Read,
        Step::Write,
        Step::Release,
        Step::Check,
        Step::CheckDeadline,
        Step::Seal,
    ];

    pub(crate) fn name(self) -> &'static str {
        match self {
            Step::Acquire => "acquire",
            Step::Read => "read",
            Step::Write => "write",
            Step::Release => "release",
            Step::Check => "check",
            Step::CheckDeadline => "check-deadline",
            Step::Seal => "seal",
        }
    }
}

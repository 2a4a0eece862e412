//! What a short form says, once it has been read.

use fencepost_language::program::Bound;

use super::seeded_fault::SeededFault;
use crate::fencing::Fencing;

/// A number of ticks.
pub(crate) type Ticks = u16;

/// A lock, clients, a resource, and what may go wrong.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Short {
    /// The lock service.
    pub lock: Lock,
    /// The clients, at least one.
    pub clients: Vec<ClientSetup>,
    /// The rule by which the resource accepts and refuses.
    pub fencing: Fencing,
    /// What the adversary may do.
    pub pauses: Pauses,
    /// A deliberate defect in one of the programs.
    pub seeded_fault: Option<SeededFault>,
}

/// The lock service: independent servers, a majority of which must agree.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Lock {
    /// How many servers there are, 1 to 64.
    pub servers: u8,
    /// The length of a lease. A lease granted at `t` covers the half-open interval `[t, t + ttl)`.
    pub ttl: Ticks,
    /// How a lease ends when nobody releases it.
    pub expiry: Expiry,
    /// Which servers a client reaches when it tries to acquire.
    pub reach: Reach,
}

/// How a lease ends when nobody releases it (study guide, 5.1).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Expiry {
    /// The server's own clock ends it `ttl` ticks after the grant.
    Clock,
    /// It does not: the lock is held until its holder releases it.
    Never,
}

/// Which servers a client reaches in one attempt to acquire.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reach {
    /// All of them, always. The servers' counters then agree for ever.
    All,
    /// Any non-empty subset, chosen anew in each attempt. The counters drift apart (study guide,
    /// 5.2), tokens can no longer be renamed to their rank, and attempts have to be bounded.
    Any,
}

/// One client: a name and the program it runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ClientSetup {
    /// What people call it.
    pub name: String,
    /// One round of its work. It begins with [`Step::Acquire`], and only there.
    pub program: Vec<Step>,
    /// When it begins to ask for the lock.
    pub arrives: Arrival,
    /// How often it runs its program.
    pub rounds: Bound,
    /// How often it asks in one round before it gives the round up.
    pub attempts: Bound,
    /// Whether the adversary may pause it.
    pub pausable: bool,
}

/// When a client begins to ask for the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Arrival {
    /// When it likes, in every round anew. Waiting before it asks is no fault.
    Any,
    /// At this tick, and in later rounds at once.
    At(Ticks),
}

/// One step of a client's program: a line of code that the adversary may pause before.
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
    /// Raise the resource's bar to the client's own token before reading.
    Seal,
}

/// How many pauses there may be, and how long each. No pauses at all is a `count` of zero.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Pauses {
    /// The number of pauses of all clients together.
    pub count: Bound,
    /// The longest pause, in ticks, at least 1. Without bound a client may stay paused for ever.
    pub length: Option<Ticks>,
}

impl Step {
    /// Every step, in the order in which help texts list them.
    pub(crate) const ALL: [Step; 7] = [
        Step::Acquire,
        Step::Read,
        Step::Write,
        Step::Release,
        Step::Check,
        Step::CheckDeadline,
        Step::Seal,
    ];

    /// The word for it in a model file.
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

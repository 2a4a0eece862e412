//! Cutoffs: the ways in which a search can find that it does not cover every execution exactly.
//!
//! For example, the search may drop an execution that exceeds a bound, or the model's annotations may not say enough to judge an
//! execution. Counterexamples stay valid after a cutoff. Proofs of the properties that it affects become *unknown*.
//!
//! - A *link* is the connection between one sender and one server. The setting `under-way` bounds its messages in flight.
//! - An *instant* is a stored reading of a clock. An *instant call* is a call to a service that has no `delay`.
//! - A *snapshot* is a copy of a stored value, and the *basis* of a write is the version from which the write was computed.
//! - A client's code has *annotations*: `want` asks for a lock, `hold` and `drop` begin and end the critical section, and `under` says
//!   that a thread relies on the lock that its client was granted.
//!
//! A thread is *at work* while it is in the critical section. A grant is *dead* if no code can use it any more.

use std::sync::atomic::{AtomicU32, Ordering};

use fencepost_language::program::Network;
use serde::{Deserialize, Serialize};

/// Why some executions were not explored, or not checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Cutoff {
    /// A counter reached its bound.
    CounterBound,
    /// More messages were in flight than `under-way` allows.
    InFlightBound,
    /// A link without `under-way` was full. The search is repeated with larger links, as far as that is affordable.
    FullLink,
    /// An instant left the exactly tracked range.
    InstantRange,
    /// A notification queue overflowed.
    NoticeQueue,
    /// Outdated snapshots could not be distinguished.
    Snapshots,
    /// Two pause rules cover one client.
    PauseRules,
    /// The jobs of an effect cannot all be tracked.
    Jobs,
    /// Too many locks and clients for the liveness check.
    Progress,
    /// An outdated snapshot of one replica became a basis for others.
    ReplicaSnapshot,
    /// An instant call can read at only some of the replicas that it writes.
    ReplicaRead,
    /// Code reads a clock that drifts.
    ClockDrift,
    /// A write can miss a snapshot in a deferred `send` or a pending reply.
    BufferedSnapshot,
    /// In continuous time, a running timer is passed to a machine with another clock.
    MovedTimer,
    /// A client can be granted a lock, or hold it, without a `want`.
    MissingWant,
    /// A thread writes guarded data without ever taking a grant that its node has.
    MissingUnder,
    /// A client may use a grant that was assumed to be dead. The search is repeated without that assumption.
    ForgottenGrant,
    /// A bound has cut executions off, which a response property with a deadline needs.
    Deadline,
    /// A thread opens more holds than are counted.
    Nesting,
    /// A critical section begins and ends in one step.
    InstantSection,
    /// Several threads of a client ask for a lock, and other code holds it for them.
    UnclearHolder,
    /// A thread writes guarded data although its `under` has found no grant.
    UnderWithoutGrant,
    /// A thread does not say whether it works under the lock.
    UndeclaredThread,
    /// Code may work under a lock without counting as at work.
    UnclearWork,
    /// An `indefinitely` names no lock, although its client can hold several.
    UnnamedMark,
    /// A handler's call has a timeout, for which the handler cannot wait.
    HandlerTimeout,
    /// A limit of the compiled model only. The search is repeated with the interpreter.
    LiveIds,
}

impl Cutoff {
    /// Every cutoff.
    pub const ALL: [Cutoff; 27] = [
        Cutoff::CounterBound,
        Cutoff::InFlightBound,
        Cutoff::FullLink,
        Cutoff::InstantRange,
        Cutoff::NoticeQueue,
        Cutoff::Snapshots,
        Cutoff::PauseRules,
        Cutoff::Jobs,
        Cutoff::Progress,
        Cutoff::ReplicaSnapshot,
        Cutoff::ReplicaRead,
        Cutoff::ClockDrift,
        Cutoff::BufferedSnapshot,
        Cutoff::MovedTimer,
        Cutoff::MissingWant,
        Cutoff::MissingUnder,
        Cutoff::ForgottenGrant,
        Cutoff::Deadline,
        Cutoff::Nesting,
        Cutoff::InstantSection,
        Cutoff::UnclearHolder,
        Cutoff::UnderWithoutGrant,
        Cutoff::UndeclaredThread,
        Cutoff::UnclearWork,
        Cutoff::UnnamedMark,
        Cutoff::HandlerTimeout,
        Cutoff::LiveIds,
    ];

    /// The cutoff for a message that does not fit on its link. A full link counts as a bound of the model only if the model sets
    /// `under-way` itself.
    pub fn of_full(network: &Network, link: usize) -> Cutoff {
        let delay = network.delay(network.links[link].service);
        if delay.is_some_and(|delay| delay.under_way.is_some()) {
            Cutoff::InFlightBound
        } else {
            Cutoff::FullLink
        }
    }

    /// A message that says what happened, and how the user can avoid it.
    pub fn reason(self) -> &'static str {
        match self {
            Cutoff::CounterBound => {
                "a counter reaches its bound, so infinite executions are not searched; limit the \
                 number of the clients' attempts"
            }
            Cutoff::InFlightBound => {
                "executions with more messages in flight than `under-way` allows are not \
                 searched; increase `under-way`, or send fewer messages"
            }
            Cutoff::FullLink => {
                "messages pile up between a thread and a server; send fewer messages, or set \
                 `under-way` beside the `delay` to the largest number of messages in flight that \
                 the search should cover"
            }
            Cutoff::InstantRange => {
                "a point in time is outside the range that Fencepost tracks exactly; compute it \
                 from `now`, with smaller offsets"
            }
            Cutoff::NoticeQueue => {
                "more than 4 notifications with the same name wait at a client; send fewer, or \
                 handle them sooner"
            }
            Cutoff::Snapshots => {
                "outdated snapshots cannot be distinguished in records and collections; compare \
                 `version of` instead"
            }
            Cutoff::PauseRules => {
                "two pause, crash or restart rules cover the same client, and are only tried in the order written; give each client one rule"
            }
            Cutoff::Jobs => {
                "an effect has more jobs than can be tracked (1,024 numbers, 8 live ids or \
                 counters), or jobs of a type that cannot be tracked; use fewer jobs, all of the \
                 same type: numbers, words, clients, servers, ids or values of one counter"
            }
            Cutoff::Progress => {
                "there are more locks and clients than the liveness check supports; use fewer"
            }
            Cutoff::ReplicaSnapshot => {
                "a snapshot is used after its replica was written again, and cannot be compared with the other replicas; use `read` and `write` without `from`, or make the data `shared`"
            }
            Cutoff::ReplicaRead => {
                "an operation that is called at several replicas reads before only some of its writes; give the service a `delay`, or split the operation"
            }
            Cutoff::ClockDrift => {
                "a clock with a `rate` is read with `now`, and drifts without bound; use `offset` instead"
            }
            Cutoff::BufferedSnapshot => {
                "an operation sends or returns a snapshot that a write in the same step may replace; write before the `send`, and give the receiving service a `delay`"
            }
            Cutoff::MovedTimer => {
                "a running timer is passed between clocks that jump, or that have different rates; start a new timer at the receiver"
            }
            Cutoff::MissingWant => {
                "the model does not say where a client asks for the lock; add `want` there"
            }
            Cutoff::MissingUnder => {
                "a thread's write does not belong to any grant of the lock, although its node has \
                 had a grant; add `under` where it decides to write"
            }
            Cutoff::ForgottenGrant => {
                "a client writes or uses a token without a new grant since its `want`; `fencepost \
                 check` decides such models"
            }
            Cutoff::Deadline => {
                "a bound may stop the search of an execution before the deadline; increase \
                 `under-way`, or limit the number of the clients' attempts"
            }
            Cutoff::Nesting => {
                "a thread runs `hold` again and again in a loop, without a `drop` for each; if it \
                 only takes the lock again, add `under` after its `want`"
            }
            Cutoff::InstantSection => {
                "a critical section takes no time, so no overlap can be seen; put a label before its `drop`"
            }
            Cutoff::UnclearHolder => {
                "several threads of a client ask for the lock, and the model does not say which \
                 thread gets it; give each thread its own `hold`"
            }
            Cutoff::UnderWithoutGrant => {
                "a thread writes although its `under` finds no grant on its node; make the writer a thread of the holder, or put it on the holder's node"
            }
            Cutoff::UndeclaredThread => {
                "a thread does not say whether it works under the lock; add `under` where its work begins, or declare it `background`"
            }
            Cutoff::UnclearWork => {
                "the checker cannot follow all work under the lock; change the line that the warning names"
            }
            Cutoff::UnnamedMark => {
                "an `indefinitely` does not say which lock its client may keep; name the lock after that word"
            }
            Cutoff::HandlerTimeout => {
                "a handler cannot wait for the timeout of a lost call; let a thread make the \
                 call, or remove `within` if the call fails immediately"
            }
            Cutoff::LiveIds => {
                "too many ids or counter values are in use at the same time; use `--engine plain`"
            }
        }
    }
}

/// The cutoffs that a search has met, in any of its threads.
#[derive(Debug, Default)]
pub struct Cutoffs(AtomicU32);

// Each cutoff needs a bit and an entry in `ALL`. Keep `LiveIds` as the last variant, so that this assertion notices a new variant.
const _: () = assert!(
    Cutoff::ALL.len() == Cutoff::LiveIds as usize + 1 && Cutoff::ALL.len() <= u32::BITS as usize
);

impl Cutoffs {
    /// Records a cutoff.
    pub fn note(&self, cutoff: Cutoff) {
        self.merge(1 << cutoff as u32);
    }

    /// Whether the cutoff was recorded.
    pub fn contains(&self, cutoff: Cutoff) -> bool {
        self.bits() >> cutoff as u32 & 1 == 1
    }

    /// The set as it is sent to other processes.
    pub fn bits(&self) -> u32 {
        self.0.load(Ordering::Relaxed)
    }

    /// Adds the cutoffs that another process recorded.
    pub fn merge(&self, bits: u32) {
        self.0.fetch_or(bits, Ordering::Relaxed);
    }

    /// The recorded cutoffs.
    pub fn met(&self) -> impl Iterator<Item = Cutoff> {
        Cutoff::ALL.into_iter().filter(|it| self.contains(*it))
    }

    /// The [`Cutoff::reason`] of each recorded cutoff.
    pub fn reasons(&self) -> Vec<String> {
        self.met().map(|it| it.reason().to_owned()).collect()
    }
}

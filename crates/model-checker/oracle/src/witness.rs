//! The *witness* of a violation: the events of a recorded execution that show why a property is violated. Reports explain a
//! counterexample from its witness. A step is identified by its index in the execution.
//!
//! A *lease* is one server's promise of a lock to a client, and a *grant* is a period in which the client has leases from a quorum.
//! A *belief* is the client's own view that it holds the lock. *Rivals* are threads of one client that compete for a lock. A *loop*
//! is the part of a counterexample that repeats for ever.

use fencepost_language::program::{ClientId, DataId, LockId, Pc, ServerId, ServiceId, ThreadId};
use fencepost_semantics::interpreter::signal::Agent;

/// A client's lease, grant or belief.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Claim {
    /// The client.
    pub client: ClientId,
    /// The thread that the claim belongs to, if that thread competes with other threads of its client.
    pub rival: Option<ThreadId>,
    /// The thread or handler whose critical section the claim stands for. In an overlap, this is set only if other code or a timer
    /// has ended the `hold`.
    pub at_work: Option<Agent>,
    /// The lock.
    pub lock: LockId,
    /// The step in which it began.
    pub step: usize,
}

/// A read, write, release, effect, `hold` or `serve`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Action {
    /// The client that caused it.
    pub client: ClientId,
    /// The step in which the client issued it.
    pub issued: usize,
    /// The step in which it took effect.
    pub step: usize,
    /// The grant under which it was issued, if there is one and the property depends on it.
    pub grant: Option<Claim>,
}

/// Claims that are in force together and exclude each other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Conflict {
    /// The claim that began last.
    pub new: Claim,
    /// The earlier claims.
    pub others: Vec<Claim>,
}

/// The use of a version that is no longer current.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OutdatedUse {
    /// The protected value.
    pub data: DataId,
    /// Where the client read or wrote that version. Unknown for a copy kept in a variable.
    pub basis: Option<Action>,
    /// Whether it is the initial value, because nothing was read, written or received.
    pub has_no_basis: bool,
    /// The writes that the version does not include. For a copy, only the latest of these writes is known.
    pub missed: Vec<Action>,
    /// Whether the calls of all the missed writes have ended without enough positive answers.
    pub misses_only_failed_calls: bool,
    /// The write, effect or `serve`.
    pub used: Action,
    /// For the `serve` of a thread, the step in which its request began.
    pub request_began: Option<usize>,
}

/// A lock that clients request throughout a loop.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Contention {
    /// The lock.
    pub lock: LockId,
    /// The clients that request it.
    pub waiters: Vec<ClientId>,
    /// The grants that are live throughout the loop.
    pub holders: Vec<Claim>,
    /// The threads of the holders that would be allowed to keep the lock if their code had the annotation `indefinitely`. Each
    /// thread comes with the instruction at which it stays, or with the last instruction of the loop that it repeats.
    pub unmarked: Vec<(ThreadId, Pc)>,
}

/// A client that is passed over throughout a loop.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Starvation {
    /// The client.
    pub client: ClientId,
    /// The thread that is passed over, if it competes for the lock with other threads of the client.
    pub rival: Option<ThreadId>,
    /// The lock that the client requests.
    pub lock: LockId,
    /// The other clients that get that lock, or a conflicting one, in the loop.
    pub winners: std::collections::BTreeSet<(ClientId, LockId)>,
    /// Whether the lock is free for the client at some point of the loop.
    pub is_ever_free: bool,
    /// Whether the client repeats its request.
    pub polls: bool,
}

/// Why a history violates a property. The enum is exhaustive, so that a new variant needs an explanation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Witness {
    /// Overlapping leases of this server.
    GrantOverlap(ServerId, Conflict),
    /// Simultaneous quorums.
    DoubleGrant(Conflict),
    /// Simultaneous beliefs.
    BeliefOverlap(Conflict),
    /// Two `hold`s with their tokens. The second belongs to the newer grant.
    TokenOrder([(Action, u16); 2]),
    /// A call, and the live lease that it cleared.
    ForeignRelease(Action, Claim),
    /// Two accepted writes, in order. The second belongs to the older grant.
    StaleOverwrite(DataId, [Action; 2]),
    /// A write computed from an outdated version.
    LostUpdate(OutdatedUse),
    /// An outdated version is served.
    StaleRead(OutdatedUse),
    /// Two occurrences of this effect for one job.
    DuplicateEffect(u8, [Action; 2]),
    /// A write, or this effect, relies on a read that another holder has outdated.
    StaleDecision(OutdatedUse, Option<u8>),
    /// A refused write of the newest holder.
    FalseRejection(DataId, Action),
    /// A write accepted without a live quorum.
    UnlockedWrite(DataId, Action),
    /// A belief that lasts for ever without a quorum.
    BeliefWithoutEnd(Claim),
    /// Nobody gets the lock again.
    StuckLock(Contention),
    /// No write is accepted again.
    NoWorkDone(Contention),
    /// The selected user property. The interpreter's `Evidence` has the values.
    UserProperty,
    /// The lock is granted again and again, but never to one waiter.
    Starvation(Starvation),
    /// A client keeps a grant for ever, and is not a healthy holder. This is a violation even if no other client waits for the
    /// lock.
    LeakedLock(Contention),
    /// Clients without a quorum keep so many servers for ever that no quorum is free. Each holder is one of their leases.
    LeakedMinorities(Contention),
    /// The writes of a holder fail or hang for ever.
    FailingLeader(Claim),
    /// A client that does not stay holder calls this operation for ever, and every call fails.
    FailingWrite(ClientId, ServiceId, u8),
    /// The call of a thread, and the lease of its rival that it cleared.
    RivalRelease(ThreadId, Action, Claim),
    /// A release, and the work of another thread of its client.
    ReleaseDuringWork(Action, Claim),
    /// Two acknowledged writes of a replicated value, in order, of which neither descends from the other.
    Diverged(DataId, [Action; 2]),
}

impl Witness {
    /// The actions involved.
    #[must_use]
    pub fn actions(&self) -> Vec<Action> {
        match self {
            Self::TokenOrder(holds) => holds.iter().map(|it| it.0).collect(),
            Self::ForeignRelease(it, _)
            | Self::ReleaseDuringWork(it, _)
            | Self::RivalRelease(_, it, _)
            | Self::FalseRejection(_, it)
            | Self::UnlockedWrite(_, it) => vec![*it],
            Self::StaleOverwrite(_, both)
            | Self::Diverged(_, both)
            | Self::DuplicateEffect(_, both) => both.to_vec(),
            Self::LostUpdate(it) | Self::StaleRead(it) | Self::StaleDecision(it, _) => {
                [it.basis.as_slice(), &it.missed, &[it.used]].concat()
            }
            _ => Vec::new(),
        }
    }

    /// The claims involved, including the grants of the actions.
    #[must_use]
    pub fn claims(&self) -> Vec<Claim> {
        match self {
            Self::GrantOverlap(_, it) | Self::DoubleGrant(it) | Self::BeliefOverlap(it) => {
                [&it.others[..], &[it.new]].concat()
            }
            Self::ForeignRelease(_, it)
            | Self::ReleaseDuringWork(_, it)
            | Self::RivalRelease(_, _, it)
            | Self::FailingLeader(it)
            | Self::BeliefWithoutEnd(it) => vec![*it],
            Self::StuckLock(it)
            | Self::LeakedLock(it)
            | Self::LeakedMinorities(it)
            | Self::NoWorkDone(it) => it.holders.clone(),
            _ => self.actions().iter().filter_map(|it| it.grant).collect(),
        }
    }

    /// The steps of all actions and claims.
    #[must_use]
    pub fn steps(&self) -> std::collections::BTreeSet<usize> {
        let actions = self
            .actions()
            .into_iter()
            .flat_map(|it| [it.issued, it.step]);
        actions
            .chain(self.claims().iter().map(|it| it.step))
            .collect()
    }
}

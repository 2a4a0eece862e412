//! The state predicates from which the liveness properties are built.

use fencepost_language::analysis::acquisitions::{Acquisition, CallSite};
use fencepost_language::program::{ClientId, LockId, Pc, ThreadId};

use super::ghost_state::GhostState;
use super::layout::Footprint;
use crate::interpreter::signal::Activity;

/// The most fact bits that monitors use. The rest are reserved for thread fairness.
pub const MOST_FACTS: usize = 44;

/// A predicate over one state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Fact {
    /// A running client has an attempt open for the lock, or is between two tries of one of these `retry`s.
    Asked(LockId, Vec<(ThreadId, Pc)>),
    /// A client that does not act as holder of the lock waits for the answer to one of these acquisitions.
    Queued(LockId, Vec<CallSite>),
    /// A fact for `starvation`, about one client and a lock.
    Waiter(ClientId, LockId, WaiterFact),
    /// Neither the lock nor a conflicting one has a holder.
    NoHolder(LockId),
    /// One of these threads, which run the same code, belongs to a holder and is paused or waits for an answer.
    HolderHung(LockId, Vec<ThreadId>),
    /// One of these clients is a holder, and the threads listed with it have all ended.
    HolderEnded(LockId, Vec<(ClientId, Vec<ThreadId>)>),
    /// A holder of the first lock has an attempt open for the second, or is queued at one of these acquisitions of it.
    /// With a client, only that holder counts.
    HolderAsks(LockId, LockId, Vec<CallSite>, Option<ClientId>),
    /// The client is running and acts as holder without any live lease.
    BelievesWithoutLease(ClientId, LockId),
}

/// One state, as facts see it.
pub(super) struct View<'a> {
    pub(super) ghost: &'a GhostState,
    pub(super) memory: &'a [u16],
    pub(super) is_running: &'a dyn Fn(ClientId) -> bool,
    pub(super) activity: &'a dyn Fn(ThreadId) -> Activity,
}

impl View<'_> {
    /// Whether a fact is true.
    pub(super) fn has(&self, fact: &Fact) -> bool {
        let View {
            ghost,
            memory,
            is_running,
            activity,
        } = *self;
        match fact {
            Fact::Asked(lock, retries) => {
                ghost.attempts.all().any(|(client, it)| {
                    it == *lock && ghost.attempts.wants(memory, client, it) && is_running(client)
                }) || retries
                    .iter()
                    .any(|(thread, call)| activity(*thread) == Activity::Retrying(*call))
            }
            Fact::Queued(lock, sites) => self.queued(*lock, sites).next().is_some(),
            Fact::NoHolder(lock) => !self.is_held(*lock),
            Fact::HolderHung(lock, threads) => threads.iter().any(|thread| {
                self.is_effective_holder(ghost.client(*thread), *lock)
                    && !matches!(activity(*thread), Activity::Active | Activity::Stopped)
            }),
            Fact::HolderEnded(lock, clients) => clients.iter().any(|(client, threads)| {
                self.is_effective_holder(*client, *lock)
                    && threads.iter().all(|it| activity(*it) == Activity::Stopped)
            }),
            Fact::Waiter(client, lock, fact) => fact.holds(self, *client, *lock),
            Fact::HolderAsks(lock, other, sites, only) => candidates(ghost, *lock).any(|client| {
                only.is_none_or(|it| it == client)
                    && (ghost.attempts.wants(memory, client, *other)
                        || self.queued(*other, sites).any(|it| it == client))
                    && self.is_effective_holder(client, *lock)
            }),
            Fact::BelievesWithoutLease(client, lock) => {
                ghost.beliefs.believes(memory, *client, *lock)
                    && is_running(*client)
                    && ghost.ledger.running(memory, *lock, *client) == 0
            }
        }
    }

    /// The clients for which [`Fact::Queued`] is true.
    pub(super) fn queued(
        &self,
        lock: LockId,
        sites: &[CallSite],
    ) -> impl Iterator<Item = ClientId> {
        let blocked = sites
            .iter()
            .filter(|it| (self.activity)(it.thread) == Activity::Blocked(it.pc));
        blocked
            .map(|it| self.ghost.client(it.thread))
            .filter(move |it| !self.ghost.beliefs.believes(self.memory, *it, lock))
    }

    /// Whether a client has a live quorum, is running, has not ended and is not waiting for a conflicting lock.
    fn has_lock(&self, client: ClientId, lock: LockId) -> bool {
        self.ghost.ledger.holds_quorum(self.memory, lock, client)
            && !self.ghost.is_converting(self.memory, client, lock)
            && (self.is_running)(client)
            && self
                .ghost
                .threads(client)
                .any(|thread| (self.activity)(thread) != Activity::Stopped)
    }

    fn is_held(&self, lock: LockId) -> bool {
        self.ghost.sharing.family(lock).any(|lock| {
            candidates(self.ghost, lock).any(|client| {
                self.ghost.beliefs.believes(self.memory, client, lock)
                    && self.has_lock(client, lock)
            })
        })
    }

    /// Whether a client is a holder, or would be the only one if it believed so. A belief can come and go in a loop.
    fn is_effective_holder(&self, client: ClientId, lock: LockId) -> bool {
        self.has_lock(client, lock)
            && (self.ghost.beliefs.believes(self.memory, client, lock) || !self.is_held(lock))
    }
}

impl Fact {
    /// Adds the slots that the fact reads.
    pub(crate) fn add_footprint(&self, ghost: &GhostState, footprint: &mut Footprint) {
        if let Fact::Asked(wanted, _) | Fact::HolderAsks(_, wanted, ..) = self {
            ghost
                .attempts
                .all()
                .for_each(|(client, _)| ghost.attempts.add_reads(client, *wanted, footprint));
        }
        if let Fact::Queued(lock, sites) | Fact::HolderAsks(_, lock, sites, _) = self {
            for site in sites {
                ghost
                    .beliefs
                    .add_reads(ghost.client(site.thread), *lock, footprint);
            }
        }
        if let Fact::NoHolder(lock)
        | Fact::HolderHung(lock, _)
        | Fact::HolderEnded(lock, _)
        | Fact::HolderAsks(lock, ..)
        | Fact::BelievesWithoutLease(_, lock) = self
        {
            for lock in ghost.sharing.family(*lock) {
                for client in candidates(ghost, lock) {
                    ghost.beliefs.add_reads(client, lock, footprint);
                    ghost.ledger.add_quorum_reads(lock, client, footprint);
                    ghost.add_conversion_reads(client, lock, footprint);
                }
            }
        }
        if let Fact::Waiter(client, lock, fact) = self {
            fact.add_footprint(ghost, *client, *lock, footprint);
        }
    }
}

/// A state predicate about one client and one lock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum WaiterFact {
    /// It is running with an open attempt, or it retries or is blocked in one of these acquisitions.
    Asks(Vec<Acquisition>),
    /// It has a live quorum.
    Owns,
    /// A quorum of servers could promise it the lock without an overlap.
    Free,
    /// It is between two tries of one of these `retry`s.
    Polls(Vec<(ThreadId, Pc)>),
}

impl WaiterFact {
    fn holds(&self, view: &View<'_>, client: ClientId, lock: LockId) -> bool {
        let (ghost, memory) = (view.ghost, view.memory);
        let retries = |thread, pc| (view.activity)(thread) == Activity::Retrying(pc);
        let owns = |client, lock| ghost.ledger.holds_quorum(memory, lock, client);
        match self {
            WaiterFact::Asks(calls) => {
                ghost.attempts.wants(memory, client, lock) && (view.is_running)(client)
                    || calls.iter().any(|it| {
                        it.is_retry && retries(it.site.thread, it.site.pc)
                            || it.blocks && view.queued(lock, &[it.site]).next().is_some()
                    })
            }
            WaiterFact::Owns => owns(client, lock),
            WaiterFact::Free if ghost.sharing.is_implicit() => {
                !ghost.is_excluded(client, lock, owns)
            }
            WaiterFact::Free => ghost.ledger.is_quorum(lock, |server| {
                !ghost.is_excluded(client, lock, |other, lock| {
                    ghost.ledger.runs(memory, lock, server, other)
                })
            }),
            WaiterFact::Polls(calls) => calls.iter().any(|it| retries(it.0, it.1)),
        }
    }

    fn add_footprint(
        &self,
        ghost: &GhostState,
        client: ClientId,
        lock: LockId,
        footprint: &mut Footprint,
    ) {
        match self {
            WaiterFact::Asks(_) => {
                ghost.attempts.add_reads(client, lock, footprint);
                ghost.beliefs.add_reads(client, lock, footprint);
            }
            WaiterFact::Owns => ghost.ledger.add_quorum_reads(lock, client, footprint),
            WaiterFact::Free => {
                for (other, lock) in ghost.conflicting(client, lock) {
                    ghost.ledger.add_quorum_reads(lock, other, footprint);
                }
            }
            WaiterFact::Polls(_) => {}
        }
    }
}

/// The clients that can act as holders of a lock.
pub(super) fn candidates(ghost: &GhostState, lock: LockId) -> impl Iterator<Item = ClientId> {
    ghost
        .beliefs
        .all()
        .filter(move |holder| holder.1 == lock)
        .map(|holder| holder.0)
}

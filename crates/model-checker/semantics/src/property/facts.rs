//! The state predicates from which the liveness properties are built, like the atomic propositions of an LTL formula.
//!
//! A *fact* is about one party and one lock. It reads where the threads are, and the *ghost state*: what the monitors
//! remember of an execution, in the numbered slots of `memory`. `liveness/conditions.rs` combines facts into conditions
//! on cycles.
//!
//! - A *party* is a client, or one of its threads if that has *rivals*: other threads of the client that compete with it.
//! - An *attempt* is open from a `want` until its party gets the lock, gives up or crashes.
//! - A client *has a quorum* if enough servers have promised it the lock. It *acts as holder*, or *believes*, from its
//!   `hold` to its `drop`. Either can be true without the other.
//! - A *mark* is the annotation `indefinitely`, on a statement at which a holder may stay for ever.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::collections::IntoTree;
use fencepost_language::program::{
    ClientId, CodeId, DataId, Instruction, LockId, Pc, Program, ServiceId, ThreadId,
};

use super::attempts::{Attempt, Party};
use super::ghost_state::GhostState;
use super::layout::Footprint;
use crate::interpreter::signal::{Activity, Agent};

/// The most fact bits that monitors use. The rest are reserved for thread fairness.
pub const MOST_FACTS: usize = 44;

/// An imaginary further client, to which no server has promised the lock.
const NEWCOMER: ClientId = ClientId::MAX;

/// A predicate over one state, about one party and one lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Fact {
    /// A thread that is not paused has an attempt open.
    Asks,
    /// An attempt is open, whether or not its thread is paused.
    HasAttempt,
    /// The client acts as holder of the lock, and asks for any.
    AsksAsHolder,
    /// The party acts as holder with a quorum, and a thread that is not paused is at a marked statement.
    StaysAtMark,
    HasQuorum,
    LacksQuorum,
    /// The party acts as holder with a quorum, and a thread that is not paused waits for a write that counts as work.
    AwaitsWrite(ServiceId, u8),
    /// The client has a quorum while another client also has a quorum, for this lock or for a conflicting lock.
    SharesQuorum,
    /// A quorum of servers could promise the client the lock without an overlap.
    IsFree,
    /// Clients that neither have a quorum nor ask for one keep so many servers that no quorum is free. This is the same
    /// for every party.
    IsBlockedByMinorities,
    /// The client does not have a quorum, and yet it is running and acts as holder, or it has a thread that works under the
    /// lock and is not paused.
    BelievesWithoutQuorum,
}

/// What facts need to know about the code of a thread.
#[derive(Clone, Debug)]
pub(super) struct ThreadCode {
    /// See [`Program::marked_locks`].
    marked: BTreeMap<Pc, Vec<Vec<LockId>>>,
    /// The calls that can write the data of a lock. Each entry is the position of a call, with its entry of `Work`.
    writes: BTreeSet<(Pc, (ServiceId, u8, LockId))>,
    /// The locks that this thread can get for an attempt of another thread.
    can_get: BTreeSet<LockId>,
    has_handlers: bool,
}

impl ThreadCode {
    pub(super) fn of(program: &Program, thread: ThreadId, work: &Work) -> ThreadCode {
        let known = &program.threads[thread];
        let annotations = &program.annotations;
        let holds = |code: CodeId, lock| {
            let mut lines = program.codes[code].lines.iter();
            lines.any(|it| it.holds(lock))
        };
        let can_get = |lock: &LockId| {
            let has_hold = program.codes_of(known.client).any(|it| holds(it, *lock));
            holds(known.code, *lock)
                || program
                    .thread_code(thread)
                    .lines
                    .iter()
                    .any(|line| match line {
                        Instruction::StartThread(_) => true,
                        Instruction::Call(_) | Instruction::Await { .. } => !has_hold,
                        _ => false,
                    })
        };
        let mut writes = BTreeSet::new();
        for (pc, line) in (0..).zip(&program.thread_code(thread).lines) {
            if let Instruction::Call(call) = line {
                let called = work
                    .iter()
                    .filter(|it| (it.0, it.1) == (call.service, call.operation));
                writes.extend(called.map(|work| (pc, *work)));
            }
        }
        ThreadCode {
            writes,
            marked: annotations
                .indefinitely
                .iter()
                .filter(|it| it.0 == known.code)
                .map(|it| (it.1, program.marked_locks(it.0, it.1)))
                .into_map(),
            can_get: program.locks.keys().filter(can_get).into_set(),
            has_handlers: !program.kind_of_thread(thread).handlers.is_empty(),
        }
    }

    pub(super) fn has_marks(&self, lock: LockId) -> bool {
        self.marked.values().flatten().any(|it| it.contains(&lock))
    }

    /// Whether a party acts as holder with a quorum, and this thread's instruction has a mark for that.
    pub(super) fn is_at_mark(
        &self,
        ghost: &GhostState,
        memory: &[u16],
        (thread, pc): (ThreadId, Pc),
        party: Party,
        lock: LockId,
    ) -> bool {
        let believes = |it: &&LockId| {
            ghost.beliefs.believes(memory, party.client, **it)
                && ghost.rivals.takes_part(memory, thread, **it)
        };
        // Each name in the mark stands for a list of locks. It counts if this lock is the only one of them that the client holds.
        let mut names = self.marked.get(&pc).into_iter().flatten();
        names.any(|it| it.iter().filter(believes).eq([&lock]))
            && ghost.ledger.holds_quorum(memory, lock, party.client)
            && party.rival.is_none_or(|it| {
                it == thread
                    || !ghost.rivals.contains(thread, lock)
                        && ghost.rivals.takes_part(memory, it, lock)
            })
    }
}

/// The operations that can write the [`work_data`] of a lock, each as its service, its index in that service, and the lock.
pub(super) type Work = BTreeSet<(ServiceId, u8, LockId)>;

/// The data that a lock guards, or all data if it guards none.
pub(super) fn work_data(program: &Program, lock: LockId) -> impl Iterator<Item = DataId> {
    let is_guarded = move |guard| program.sharing.family(lock).any(|it| Some(it) == guard);
    let guards_none = !program.data.iter().any(|it| is_guarded(it.guard));
    program
        .data
        .iter_enumerated()
        .filter(move |it| guards_none || is_guarded(it.1.guard))
        .map(|it| it.0)
}

pub(super) fn work(program: &Program) -> Work {
    let of_lock = |lock| {
        let operations = work_data(program, lock).flat_map(|it| program.operations_with(it));
        operations
            // The flag says whether the operation can write the value.
            .filter(|it| it.1)
            .map(move |((service, operation), _)| (service, operation, lock))
    };
    program.locks.keys().flat_map(of_lock).into_set()
}

/// One state, as facts see it.
pub(super) struct View<'a> {
    pub(super) ghost: &'a GhostState,
    pub(super) codes: &'a [ThreadCode],
    pub(super) locks: u8,
    pub(super) memory: &'a [u16],
    pub(super) is_running: &'a dyn Fn(ClientId) -> bool,
    pub(super) activity: &'a dyn Fn(ThreadId) -> Activity,
}

impl View<'_> {
    pub(super) fn has(&self, fact: Fact, party: Party, lock: LockId) -> bool {
        let (ghost, memory, client) = (self.ghost, self.memory, party.client);
        let believes = || ghost.beliefs.believes(memory, client, lock);
        let has_quorum = |client, lock| ghost.ledger.holds_quorum(memory, lock, client);
        let mut open = ghost
            .attempts
            .of(client, lock)
            .filter(|it| it.party == party && self.is_open(it));
        let is_at = |is_kind: &dyn Fn(&ThreadCode, ThreadId, Pc) -> bool| {
            ghost.threads(client).any(|thread| {
                let Activity { at, is_paused } = (self.activity)(thread);
                !is_paused
                    && at.is_some_and(|pc| is_kind(&self.codes[usize::from(thread)], thread, pc))
            })
        };
        match fact {
            Fact::Asks => {
                let is_awake = |it: &Attempt| match it.agent {
                    Agent::Thread(thread) => !(self.activity)(thread).is_paused,
                    Agent::Handler(_) => (self.is_running)(client),
                };
                open.any(is_awake)
            }
            Fact::HasAttempt => open.next().is_some(),
            Fact::AsksAsHolder => {
                believes() && (0..self.locks).map(LockId).any(|it| self.asks(client, it))
            }
            Fact::StaysAtMark => {
                is_at(&|code, thread, pc| code.is_at_mark(ghost, memory, (thread, pc), party, lock))
            }
            Fact::AwaitsWrite(service, operation) => {
                believes()
                    && has_quorum(client, lock)
                    && is_at(&|code, _, pc| code.writes.contains(&(pc, (service, operation, lock))))
            }
            Fact::HasQuorum => has_quorum(client, lock),
            Fact::LacksQuorum => !has_quorum(client, lock),
            Fact::SharesQuorum => {
                has_quorum(client, lock)
                    && ghost
                        .conflicting(client, lock)
                        .any(|it| has_quorum(it.0, it.1))
            }
            // In a model without a `grant` variable, a client has the lock while it acts as holder.
            Fact::IsFree if ghost.sharing.is_implicit() => {
                !ghost.is_excluded(client, lock, has_quorum)
            }
            Fact::IsFree => ghost.ledger.is_quorum(lock, |server| {
                !ghost.is_excluded(client, lock, |other, lock| {
                    ghost.ledger.runs(memory, lock, server, other)
                })
            }),
            Fact::IsBlockedByMinorities => self.is_blocked_by_minorities(lock),
            Fact::BelievesWithoutQuorum => {
                let works = |agent: Agent| {
                    ghost.workers.is_at_work(memory, agent, lock) == 1
                        && agent
                            .thread()
                            .is_some_and(|it| !(self.activity)(it).is_paused)
                };
                let acts = believes() && (self.is_running)(client)
                    || ghost.workers.agents(client, lock).any(works);
                acts && !has_quorum(client, lock)
            }
        }
    }

    /// Whether any party of a client asks for a lock.
    fn asks(&self, client: ClientId, lock: LockId) -> bool {
        let mut parties = self.ghost.attempts.of(client, lock).map(|it| it.party);
        parties.any(|party| self.has(Fact::Asks, party, lock))
    }

    /// Whether a new client could not get a quorum, because of the leases of clients that neither have a quorum nor ask for the lock.
    fn is_blocked_by_minorities(&self, lock: LockId) -> bool {
        let (ledger, memory) = (&self.ghost.ledger, self.memory);
        !ledger.is_quorum(lock, |server| {
            !self.ghost.is_excluded(NEWCOMER, lock, |client, lock| {
                ledger.runs(memory, lock, server, client)
                    && !ledger.holds_quorum(memory, lock, client)
                    && !self.asks(client, lock)
            })
        })
    }

    /// Whether an attempt is open. The attempt of a thread that has ended stays open while other code of its client can still get the
    /// lock.
    fn is_open(&self, attempt: &Attempt) -> bool {
        let can_continue = |thread: ThreadId| {
            let code = &self.codes[usize::from(thread)];
            let is_own = attempt.agent == Agent::Thread(thread);
            code.has_handlers
                || (self.activity)(thread).at.is_some()
                    && (is_own
                        || code.can_get.contains(&attempt.lock)
                            && !(attempt.party.rival.is_some()
                                && self.ghost.rivals.contains(thread, attempt.lock)))
        };
        attempt.is_open(self.memory) && self.ghost.threads(attempt.party.client).any(can_continue)
    }
}

impl Fact {
    /// Adds the slots that the fact can read.
    pub(super) fn add_reads(
        self,
        ghost: &GhostState,
        locks: u8,
        client: ClientId,
        lock: LockId,
        footprint: &mut Footprint,
    ) {
        match self {
            Fact::Asks | Fact::HasAttempt => {
                ghost.attempts.add_reads(client, lock, footprint);
                ghost.beliefs.add_reads(client, lock, footprint);
            }
            Fact::AsksAsHolder => {
                (0..locks)
                    .map(LockId)
                    .for_each(|it| Fact::Asks.add_reads(ghost, locks, client, it, footprint));
            }
            Fact::StaysAtMark => {
                for lock in (0..locks).map(LockId) {
                    ghost.beliefs.add_reads(client, lock, footprint);
                    ghost.rivals.add_reads(client, lock, footprint);
                }
                ghost.ledger.add_quorum_reads(lock, client, footprint);
            }
            Fact::BelievesWithoutQuorum => {
                Fact::LacksQuorum.add_reads(ghost, locks, client, lock, footprint);
                ghost.workers.add_reads(client, lock, footprint);
            }
            Fact::AwaitsWrite(..) | Fact::HasQuorum | Fact::LacksQuorum => {
                ghost.beliefs.add_reads(client, lock, footprint);
                ghost.ledger.add_quorum_reads(lock, client, footprint);
            }
            Fact::IsBlockedByMinorities => {
                for (client, lock) in ghost.conflicting(NEWCOMER, lock) {
                    Fact::Asks.add_reads(ghost, locks, client, lock, footprint);
                    ghost.ledger.add_quorum_reads(lock, client, footprint);
                }
            }
            Fact::SharesQuorum | Fact::IsFree => {
                for (client, lock) in ghost.conflicting(client, lock).chain([(client, lock)]) {
                    ghost.ledger.add_quorum_reads(lock, client, footprint);
                }
            }
        }
    }
}

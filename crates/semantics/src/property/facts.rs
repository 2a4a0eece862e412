//! The state predicates from which the liveness properties are built.

use std::collections::BTreeSet;

use fencepost_language::program::{ClientId, Instruction, LockId, Pc, Program, ThreadId};

use super::attempts::Attempt;
use super::ghost_state::GhostState;
use super::layout::Footprint;
use crate::interpreter::signal::{Activity, Agent};

/// The most fact bits that monitors use. The rest are reserved for thread fairness.
pub const MOST_FACTS: usize = 44;

/// A predicate over one state, about one client and one lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Fact {
    /// A thread that is not paused has an attempt open.
    Asks,
    /// An attempt is open, whether or not its thread is paused.
    HasAttempt,
    /// The client acts as holder of the lock, and asks for any.
    AsksAsHolder,
    /// It acts as holder with a quorum, and a thread that is not paused is at a marked statement.
    StaysAtMark,
    HasQuorum,
    /// It has a quorum while another client has one, of this lock or a conflicting one.
    SharesQuorum,
    /// A quorum of servers could promise it the lock without an overlap.
    IsFree,
    /// It is running and acts as holder without a quorum.
    BelievesWithoutQuorum,
}

/// What facts need to know about the code of a thread.
#[derive(Clone, Debug)]
pub(super) struct ThreadCode {
    marked: BTreeSet<Pc>,
    assumed_wants: BTreeSet<(Pc, LockId)>,
    /// The locks that it can get for an attempt of another thread.
    can_get: BTreeSet<LockId>,
    has_handlers: bool,
}

impl ThreadCode {
    pub(super) fn of(program: &Program, thread: ThreadId) -> ThreadCode {
        let known = &program.threads[usize::from(thread)];
        let annotations = program.annotations();
        let holds = |code, lock| {
            let mut lines = program.codes[usize::from(code)].lines.iter();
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
        ThreadCode {
            marked: annotations
                .indefinitely
                .iter()
                .filter(|it| it.0 == known.code)
                .map(|it| it.1)
                .collect(),
            assumed_wants: annotations
                .assumed_wants
                .iter()
                .filter(|it| it.0 == known.code)
                .map(|it| (it.1, it.2))
                .collect(),
            can_get: (0..).take(program.locks.len()).filter(can_get).collect(),
            has_handlers: !program.kind_of_thread(thread).handlers.is_empty(),
        }
    }

    pub(super) fn has_marks(&self) -> bool {
        !self.marked.is_empty()
    }
}

/// One state, as facts see it.
pub(super) struct View<'a> {
    pub(super) ghost: &'a GhostState,
    pub(super) codes: &'a [ThreadCode],
    pub(super) locks: LockId,
    pub(super) memory: &'a [u16],
    pub(super) is_running: &'a dyn Fn(ClientId) -> bool,
    pub(super) activity: &'a dyn Fn(ThreadId) -> Activity,
}

impl View<'_> {
    pub(super) fn has(&self, fact: Fact, client: ClientId, lock: LockId) -> bool {
        let (ghost, memory) = (self.ghost, self.memory);
        let believes = || ghost.beliefs.believes(memory, client, lock);
        let has_quorum = |client, lock| ghost.ledger.holds_quorum(memory, lock, client);
        let mut open = ghost
            .attempts
            .of(client, lock)
            .filter(|it| self.is_open(it));
        let is_at = |is_kind: &dyn Fn(&ThreadCode, Pc) -> bool| {
            ghost.threads(client).any(|thread| {
                let Activity { at, is_paused } = (self.activity)(thread);
                !is_paused && at.is_some_and(|pc| is_kind(&self.codes[usize::from(thread)], pc))
            })
        };
        let is_assumed_to_ask =
            || !believes() && is_at(&|code, pc| code.assumed_wants.contains(&(pc, lock)));
        match fact {
            Fact::Asks => {
                let is_awake = |it: &Attempt| match it.agent {
                    Agent::Thread(thread) => !(self.activity)(thread).is_paused,
                    Agent::Handler(_) => (self.is_running)(client),
                };
                open.any(is_awake) || is_assumed_to_ask()
            }
            Fact::HasAttempt => open.next().is_some() || is_assumed_to_ask(),
            Fact::AsksAsHolder => {
                believes() && (0..self.locks).any(|it| self.has(Fact::Asks, client, it))
            }
            Fact::StaysAtMark => {
                believes()
                    && has_quorum(client, lock)
                    && is_at(&|code, pc| code.marked.contains(&pc))
            }
            Fact::HasQuorum => has_quorum(client, lock),
            Fact::SharesQuorum => {
                has_quorum(client, lock)
                    && ghost
                        .conflicting(client, lock)
                        .any(|it| has_quorum(it.0, it.1))
            }
            Fact::IsFree if ghost.sharing.is_implicit() => {
                !ghost.is_excluded(client, lock, has_quorum)
            }
            Fact::IsFree => ghost.ledger.is_quorum(lock, |server| {
                !ghost.is_excluded(client, lock, |other, lock| {
                    ghost.ledger.runs(memory, lock, server, other)
                })
            }),
            Fact::BelievesWithoutQuorum => {
                believes() && (self.is_running)(client) && !has_quorum(client, lock)
            }
        }
    }

    /// The attempt of a thread that has ended stays open while other code of its client can still get the lock.
    fn is_open(&self, attempt: &Attempt) -> bool {
        let can_continue = |thread: ThreadId| {
            let code = &self.codes[usize::from(thread)];
            let is_own = attempt.agent == Agent::Thread(thread);
            code.has_handlers
                || (self.activity)(thread).at.is_some()
                    && (is_own || code.can_get.contains(&attempt.lock))
        };
        attempt.is_open(self.memory) && self.ghost.threads(attempt.client).any(can_continue)
    }
}

impl Fact {
    /// Adds the slots that the fact can read.
    pub(super) fn add_reads(
        self,
        ghost: &GhostState,
        locks: LockId,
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
                (0..locks).for_each(|it| Fact::Asks.add_reads(ghost, locks, client, it, footprint));
            }
            Fact::StaysAtMark | Fact::HasQuorum | Fact::BelievesWithoutQuorum => {
                ghost.beliefs.add_reads(client, lock, footprint);
                ghost.ledger.add_quorum_reads(lock, client, footprint);
            }
            Fact::SharesQuorum | Fact::IsFree => {
                for (client, lock) in ghost.conflicting(client, lock).chain([(client, lock)]) {
                    ghost.ledger.add_quorum_reads(lock, client, footprint);
                }
            }
        }
    }
}

//! Recognises calls whose success implies a quorum. The previous grant is dead before such a call, unless the call
//! may renew it.
//!
//! The analysis often cannot tell that a grant is dead. Suppose that A's lease has ended, and A says `want` again. A
//! correct client acquires before it writes, so its old grant no longer matters. The search therefore forgets an
//! ended grant in two cases:
//!
//! | Client | Its grant is forgotten |
//! |---|---|
//! | It uses the lock in one thread | At `want` |
//! | It has several threads, is alone on its node, and never releases the lock | Once no running thread needs the grant before a `want` |
//!
//! If A does write without acquiring, that write is under no grant. The search sees this, and restarts with the grant
//! kept. The second case excludes releases, because only a release could depend on a missing grant without being
//! noticed.
//!
//! A *grant* is one client's tenure of a lock, and begins when a *quorum* (enough servers) has given it the lock. A grant is *dead* if
//! nothing that follows can depend on it, so that the search need not store it. A call *supersedes* a grant if the grant is dead
//! whenever the call succeeds. `want` is the annotation with which a client asks for a lock. The *monitors* are the code that checks
//! the properties.

use std::collections::BTreeSet;

use crate::program::control_flow::successors;
use crate::program::{Call, ClientId, Expr, Instruction, Literal, LockId, Place, Program, Type};

/// What a path through an operation has established about the lock's field.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Field {
    Unknown,
    /// A test has found that the lock is free.
    Free,
    /// The lock has been granted to the caller.
    Taken,
}

impl Program {
    /// Whether a client's grant is assumed to have no use after a `want` without a quorum. The monitors detect such a use, and
    /// the search is then repeated [with all grants](Program::with_kept_grants).
    pub fn may_forget_grant(&self, client: ClientId, lock: LockId) -> bool {
        self.uses_lock_in_one_thread(client, lock) && !self.sharing.is_implicit()
    }

    /// Whether the analysis assumes that no grant is used after `want`, because none of the client's calls certainly
    /// supersedes its grant. It also does so for several threads if none releases the lock, since only a release can
    /// depend on a forgotten grant unnoticed.
    pub fn grant_dies_at_want(&self, client: ClientId, lock: LockId) -> bool {
        let lines = || {
            let codes = self.codes_of(client);
            codes.flat_map(|it| &self.codes[it].lines)
        };
        let node = self.clients[client].node;
        let releases = |code| self.cleared_by(code).contains(&lock);
        let only_lets_it_expire = !self.sharing.is_implicit()
            && self.inhabitants(node).count() == 1
            && lines().any(|it| *it == Instruction::Want(lock))
            && !self.codes_of(client).any(releases);
        if !only_lets_it_expire && !self.may_forget_grant(client, lock) {
            return false;
        }
        let can_miss = self.can_miss_grants(client, lock);
        let is_superseding = |line: &Instruction| matches!(line, Instruction::Call(call) if supersedes(self, call, lock, can_miss));
        !lines().any(is_superseding)
    }

    /// The program without the assumption of [`Program::may_forget_grant`]; `None` if this is that program.
    pub fn with_kept_grants(&self) -> Option<Program> {
        (!self.mode.keeps_grants).then(|| {
            let mut program = self.clone();
            program.mode.keeps_grants = true;
            program
        })
    }

    /// Whether a call succeeds only by taking a lock that is free.
    pub(crate) fn takes_free_lock(&self, call: &Call, lock: LockId) -> bool {
        let lines = &self.codes[self.callee(call).code].lines;
        always_grants(lines, lock, true)
    }

    /// Whether a grant that [`DeadVariables::grants`](crate::program::DeadVariables::grants) lists may still be renewed. It is
    /// then dead only once its client has no quorum.
    pub fn may_extend(&self, lock: LockId) -> bool {
        !self
            .reachable_lines()
            .any(|line| matches!(line, Instruction::Call(call) if grants(self, call, lock, true)))
    }
}

/// Whether the previous grant is dead before a call that succeeds. Calls that may renew the grant count only in a program that has no
/// call which certainly acquires. `can_miss` says that the thread can be unaware of a newer grant of its client. This very call must
/// then begin the new grant.
pub(super) fn supersedes(program: &Program, call: &Call, lock: LockId, can_miss: bool) -> bool {
    if can_miss {
        program.locks[lock].quorum <= 1 && grants(program, call, lock, true)
    } else {
        grants(program, call, lock, true)
            || grants(program, call, lock, false) && program.may_extend(lock)
    }
}

/// Whether a positive answer to a call implies that its client gets a quorum of the lock. If `fresh` is true, the grant must be new,
/// and a renewal does not count.
fn grants(program: &Program, call: &Call, lock: LockId, fresh: bool) -> bool {
    let (known, operation) = (&program.locks[lock], program.callee(call));
    let servers = program.services[call.service].servers;
    // Answers of several servers make a quorum only if they are given at one instant.
    let is_atomic = servers == 1 || !operation.waits && !known.shared;
    is_atomic
        && call.enough >= known.quorum.max(1)
        && call.enough.saturating_add(known.quorum) > servers
        && always_grants(&program.codes[operation.code].lines, lock, fresh)
}

/// Whether every path to a positive answer grants the lock to the caller. If `fresh` is true, the path must first find the lock free.
fn always_grants(lines: &[Instruction], lock: LockId, fresh: bool) -> bool {
    let is_positive = |ticks: &Expr| matches!(ticks, Expr::Value(Literal::Number(1..)));
    let mut seen = BTreeSet::new();
    let mut todo = vec![(0, Field::Unknown)];
    while let Some((at, field)) = todo.pop() {
        if !seen.insert((at, field)) {
            continue;
        }
        let after = match &lines[at] {
            Instruction::Return(_) | Instruction::End if field != Field::Taken => return false,
            Instruction::Grant {
                place,
                to: Expr::Caller,
                length,
                promised,
                joins: false,
            } if is_field(place, lock)
                && (field == Field::Free || !fresh)
                && length.iter().chain(promised).all(is_positive) =>
            {
                Field::Taken
            }
            Instruction::Grant { place, .. }
            | Instruction::Set(place, _)
            | Instruction::Clear(place)
            | Instruction::Revoke(place)
                if is_field(place, lock) =>
            {
                Field::Unknown
            }
            Instruction::Wait { .. } | Instruction::WaitUntil(_) | Instruction::Send(_) => {
                Field::Unknown
            }
            Instruction::Branch(condition, otherwise) => {
                for (next, outcome) in [(at + 1, true), (usize::from(*otherwise), false)] {
                    todo.push((
                        next,
                        if means_free(condition, outcome, lock) {
                            Field::Free
                        } else {
                            field
                        },
                    ));
                }
                continue;
            }
            _ => field,
        };
        todo.extend(successors(lines, at).into_iter().map(|next| (next, after)));
    }
    true
}

fn is_field(place: &Place, lock: LockId) -> bool {
    place.ty == Type::Grant(lock) && place.path.is_empty()
}

/// Whether the lock must be free if the condition has this outcome.
fn means_free(condition: &Expr, outcome: bool, lock: LockId) -> bool {
    match (condition, outcome) {
        (Expr::Not(inner), _) => means_free(inner, !outcome, lock),
        (Expr::And(a, b), true) | (Expr::Or(a, b), false) => {
            means_free(a, outcome, lock) || means_free(b, outcome, lock)
        }
        (Expr::Is(a, b), true) => {
            matches!((&**a, &**b), (Expr::Load(place), Expr::Value(Literal::None)) if is_field(place, lock))
        }
        _ => false,
    }
}

//! Static analysis of what a call can do to a lock, and of which threads need a grant of their own.
//!
//! An answer about what code *can* do over-approximates.
//!
//! - A *routine* is one piece of code, such as that of a thread, a handler or an operation of a service.
//! - A lock is a `grant` field of a service. Assigning a client to the field grants the lock, and clearing it or
//!   assigning another client takes the lock away.
//! - A *grant* is one client's tenure of a lock. A thread can *miss* a newer grant of its client, and go on under an
//!   older one. The monitors must then keep the thread's grant apart from its client's.
//! - A routine *shows a token* if it names its fencing token in `hold with`.
//!
//! In a model's code, `want` asks for a lock, `hold` and `drop` begin and end the critical section, and `under` relies on the client's
//! current grant (its tenure of the lock). The *monitors* are the code that checks the properties. A lock *guards* the data that it is
//! meant to protect.

use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;

use crate::program::control_flow::reach_from;
use crate::program::{
    Call, ClientId, CodeId, Domain, Expr, IdRange, Instruction, Literal, LockId, PathStep, Place,
    Program, ThreadId, Type,
};

impl Instruction {
    /// The request that a `Call` or `Send` makes.
    pub fn request(&self) -> Option<&Call> {
        match self {
            Instruction::Call(call) | Instruction::Send(call) => Some(call),
            _ => None,
        }
    }

    /// Whether this is a `hold` of the lock.
    pub fn holds(&self, lock: LockId) -> bool {
        matches!(self, Instruction::Hold { lock: held, .. } if *held == lock)
    }

    /// The field and the client of an assignment to a `grant`. The client is `None` if the field is cleared.
    fn assigned_grant(&self) -> Option<(&Place, Option<&Expr>)> {
        match self {
            Instruction::Clear(place) => Some((place, None)),
            Instruction::Grant { place, to, .. } | Instruction::Set(place, to)
                if matches!(place.ty, Type::Grant(_)) =>
            {
                Some((
                    place,
                    Some(to).filter(|it| **it != Expr::Value(Literal::None)),
                ))
            }
            _ => None,
        }
    }
}

impl Program {
    /// The locks that a `grant` field in code can refer to. An entry of a table can refer to any lock of that table.
    pub fn locks_of(&self, place: &Place) -> IdRange<LockId> {
        let Type::Grant(first) = place.ty else {
            return IdRange::new(LockId(0), LockId(0));
        };
        let sizes = place.path.iter().map(|step| match step {
            PathStep::Index(_, Domain::Client) => self.clients.len(),
            PathStep::Index(_, Domain::Server(it)) => self.services[*it].servers.into(),
            PathStep::Index(_, Domain::Number(low, high)) => (*low..=*high).count(),
            PathStep::Index(_, Domain::Choice(words)) => words.len(),
            PathStep::Index(_, Domain::YesNo) => 2,
            PathStep::Field(_) => 1,
        });
        IdRange::new(first, self.lock_at(first, sizes.product()))
    }

    /// The lines of a routine and of the operations that it calls, directly or not.
    pub(super) fn lines_from(&self, code: CodeId) -> impl Iterator<Item = &Instruction> {
        let codes = self.with_callees([code].into()).into_iter();
        codes.flat_map(|it| &self.codes[it].lines)
    }

    /// The locks whose field a routine, with its calls, can assign. `counts` selects assignments by their client, which is `None` if
    /// the field is cleared.
    fn assigned_locks(
        &self,
        code: CodeId,
        counts: impl Fn(Option<&Expr>) -> bool,
    ) -> BTreeSet<LockId> {
        let assignments = self
            .lines_from(code)
            .filter_map(Instruction::assigned_grant);
        assignments
            .filter(|it| counts(it.1))
            .flat_map(|it| self.locks_of(it.0))
            .into_set()
    }

    /// The locks that a routine, with its calls, can grant to any client.
    pub fn granted_by(&self, code: CodeId) -> BTreeSet<LockId> {
        self.assigned_locks(code, |to| to.is_some())
    }

    /// The locks that a routine, with its calls, can take from its caller.
    pub fn cleared_by(&self, code: CodeId) -> BTreeSet<LockId> {
        self.assigned_locks(code, |to| to != Some(&Expr::Caller))
    }

    /// Whether a line is a request that can take a lock from its caller.
    pub(super) fn releases(&self, line: &Instruction, lock: LockId) -> bool {
        line.request()
            .is_some_and(|it| self.cleared_by(self.callee(it).code).contains(&lock))
    }

    /// The locks that guard what a routine, with its calls, can write.
    pub fn guards_of_writes(&self, code: CodeId) -> BTreeSet<LockId> {
        let written = self.lines_from(code).flat_map(|line| match line {
            Instruction::Write(place, _) => place.values(&self.data),
            _ => Vec::new(),
        });
        written.filter_map(|it| self.data[it].guard).into_set()
    }

    /// Whether a lock can be granted to a client other than by its own call.
    pub fn is_granted_to_others(&self, lock: LockId) -> bool {
        let mut assignments = self
            .reachable_lines()
            .filter_map(Instruction::assigned_grant);
        assignments.any(|(place, to)| {
            to.is_some_and(|it| *it != Expr::Caller) && self.locks_of(place).contains(&lock)
        })
    }

    /// The routines of a client: its threads, its handlers and `on restart`.
    pub fn codes_of(&self, client: ClientId) -> impl Iterator<Item = CodeId> {
        let kind = &self.kinds[usize::from(self.clients[client].kind)];
        kind.codes()
    }

    /// Whether a client is alone on its node, and one of its threads has its `want`, its `hold` and all that depends on
    /// a grant. No other code then relies on a grant that this thread releases.
    pub fn uses_lock_in_one_thread(&self, client: ClientId, lock: LockId) -> bool {
        let lines = |code: CodeId| &self.codes[code].lines;
        let wants = |code| lines(code).contains(&Instruction::Want(lock));
        let uses_lock = |code: &CodeId| {
            wants(*code)
                || lines(*code).iter().any(|it| it.holds(lock))
                || self.depends_on_grant(*code, lock)
        };
        let known = &self.clients[client];
        let is_thread = |code| {
            known
                .threads
                .clone()
                .any(|it| self.threads[it].code == code)
        };
        self.inhabitants(known.node).count() == 1
            && matches!(self.codes_of(client).filter(uses_lock).collect::<Vec<_>>()[..], [code] if wants(code) && is_thread(code))
    }

    /// Whether no other code of the thread's client has a `want` for the lock. If the thread has no `want` either, no other code may
    /// be able to obtain the lock. Only a thread for which this holds can cancel a request with a release that it sends before the
    /// grant.
    pub fn is_only_asker(&self, thread: ThreadId, lock: LockId) -> bool {
        let own = &self.threads[thread];
        let wants = |code: CodeId| self.codes[code].lines.contains(&Instruction::Want(lock));
        let mut others = self.codes_of(own.client).filter(|it| *it != own.code);
        !others.any(|it| wants(it) || !wants(own.code) && self.granted_by(it).contains(&lock))
    }

    /// Whether a release is late if its thread is under an older grant than its client's newest, and that can happen.
    pub fn can_release_missed_grant(&self, client: ClientId, lock: LockId) -> bool {
        self.can_miss_grants(client, lock) && !self.uses_lock_in_one_thread(client, lock)
    }

    /// Whether a routine has a `hold with` for a lock.
    pub fn shows_token(&self, code: CodeId, lock: LockId) -> bool {
        let mut lines = self.codes[code].lines.iter();
        lines.any(
            |it| matches!(it, Instruction::Hold { lock: held, with: Some(_), .. } if *held == lock),
        )
    }

    /// Whether one thread of a client obtains all of the client's grants, and no other routine depends on them. If other code starts
    /// that thread, the thread must reach `hold` before it uses the grant of its starter.
    pub fn has_one_grant_user(&self, client: ClientId, lock: LockId) -> bool {
        let lines = |code: CodeId| &self.codes[code].lines;
        let is_involved = |code: &CodeId| {
            self.granted_by(*code).contains(&lock) || self.depends_on_grant(*code, lock)
        };
        let [user] = self
            .codes_of(client)
            .filter(is_involved)
            .collect::<Vec<_>>()[..]
        else {
            return false;
        };
        let mut threads = self.clients[client].threads.clone();
        let Some(thread) = threads.find(|it| self.threads[*it].code == user) else {
            return false;
        };
        let start = Instruction::StartThread(self.threads[thread].number);
        let holds = |at: usize| lines(user)[at].holds(lock);
        let before_hold = reach_from(lines(user), vec![0], &holds);
        let mut early_calls = (lines(user).iter().zip(before_hold))
            .filter_map(|(line, is_early)| line.request().filter(|_| is_early));
        self.granted_by(user).contains(&lock)
            && !(self.codes_of(client).any(|it| lines(it).contains(&start))
                && early_calls.any(|it| self.depends_on_grant(self.callee(it).code, lock)))
    }

    /// Whether a routine, with its calls, can write guarded data, clear the lock or show a token.
    fn depends_on_grant(&self, code: CodeId, lock: LockId) -> bool {
        self.shows_token(code, lock)
            || self.guards_of_writes(code).contains(&lock)
            || self.cleared_by(code).contains(&lock)
    }

    /// Whether one of a client's threads can miss a grant that the client gets, and then use an older grant.
    pub fn can_miss_grants(&self, client: ClientId, lock: LockId) -> bool {
        let is_granted = |code| self.granted_by(code).contains(&lock);
        let has_several = self.codes_of(client).count() > 1;
        self.sharing.is_implicit() && has_several
            || self.is_granted_to_others(lock)
            || has_several
                && self.codes_of(client).any(is_granted)
                && !self.has_one_grant_user(client, lock)
    }
}

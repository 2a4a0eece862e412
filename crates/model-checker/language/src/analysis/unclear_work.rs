//! Finds the code whose [work](super::work) the monitors cannot follow, although it may do some.
//!
//! A thread is *at work* under a lock from its own `hold` or `under`, or from being started by code that holds. The
//! monitors know that only from these annotations, which leave two cases unclear:
//!
//! - An `under` is in a `background` thread, or does not identify one client whose hold it relies on.
//! - A thread works under one lock of its client, and neither names nor inherits another that may matter to it.
//!
//! A thread *names* a lock in its annotations, and *inherits* one that its starter holds. A *section* is the code from
//! a `hold` to its `drop`. A *job* is a thread that only holders start, and that has no second section.
//!
//! In a model's code, `want` asks for a lock, `hold` and `drop` begin and end the critical section, and `under` relies on the client's
//! current grant (its tenure of the lock). The *monitors* are the code that checks the properties. A `background` thread is declared
//! not to do work under the lock. A client's *kind* is the code that it shares with its copies. A `Site` is a tuple of a routine, the
//! position of an instruction in it, and a lock.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use fencepost_document::collections::IntoTree;

use crate::program::control_flow::reach_from;
use crate::program::site::Site;
use crate::program::work::{Change, Unclear};
use crate::program::{ClientId, ClientKind, CodeId, Expr, Instruction, LockId, Program};

impl Program {
    pub(super) fn unclear_work(&self) -> BTreeMap<Site, Unclear> {
        let mut all = BTreeMap::new();
        let clients = || self.clients.keys();
        for &site @ (id, pc, lock) in &self.annotations.under {
            let begins_work = self
                .changes(id, lock)
                .any(|it| it.0 == pc && matches!(it.1, Change::Joins { .. }))
                && !self.only_manages_lock(id, pc.into(), lock);
            if begins_work && clients().any(|it| self.has_hold(it, lock)) {
                let mut users = clients().filter(|it| self.codes_of(*it).any(|it| it == id));
                let why = users.find_map(|it| self.why_not_followed(it, id, lock));
                all.extend(why.map(|it| (site, it)));
            }
        }
        for kind in self.kinds.iter().filter(|_| self.locks.len() > 1) {
            let unstated = self.unstated_locks(kind).into_iter();
            all.extend(unstated.map(|(id, lock)| ((id, 0, lock), Unclear::Unstated)));
        }
        all
    }

    fn why_not_followed(&self, client: ClientId, id: CodeId, lock: LockId) -> Option<Unclear> {
        match self.holders_for(client, lock).len() {
            _ if self.is_background(id) => Some(Unclear::Background),
            0 => Some(Unclear::NoHolder),
            1 => None,
            _ => Some(Unclear::SeveralHolders),
        }
    }

    /// The threads that work under one lock of their client, each paired with another lock that the thread does not name.
    fn unstated_locks(&self, kind: &ClientKind) -> Vec<(CodeId, LockId)> {
        let locks = Vec::from_iter(self.locks.keys());
        let jobs = locks.chunks(1).chain([&locks[..]]);
        let jobs = HashSet::<_>::from_iter(jobs.flat_map(|it| self.jobs(kind, it)));
        let undeclared = self.undeclared_threads(kind);
        let mut found = Vec::new();
        for (number, id) in (0..).zip(kind.threads.iter().map(|it| it.code)) {
            if self.is_background(id) || undeclared.contains(&id) {
                continue;
            }
            let names = |it: &LockId| {
                self.declares_work(id, *it) || self.code(id).has(Instruction::Want(*it))
            };
            let own = Vec::from_iter(locks.iter().copied().filter(names));
            let mut covered = own.clone();
            for lock in self.locks_taken_meanwhile(kind, number, &own) {
                covered.push(lock);
                found.push((id, lock));
            }
            for &lock in locks.iter().filter(|_| !jobs.contains(&id)) {
                if !covered
                    .iter()
                    .any(|it| self.are_parts_of_one_lock(*it, lock))
                    && self.is_held_outside(kind, lock, &own)
                {
                    covered.push(lock);
                    found.push((id, lock));
                }
            }
        }
        found
    }

    /// The locks that a thread neither names nor inherits, and that the code it works for can take while it runs.
    /// A `hold` with a variable index counts as its first lock.
    fn locks_taken_meanwhile(
        &self,
        kind: &ClientKind,
        thread: u8,
        named: &[LockId],
    ) -> BTreeSet<LockId> {
        let own = kind.threads[usize::from(thread)].code;
        let starters = self.starters(kind, thread);
        let lends = |id: CodeId, lock: LockId| {
            self.joins(own, lock) && self.code(id).lines.iter().any(|it| it.holds(lock))
        };
        let works_for = |id: &CodeId| {
            *id != own && (starters.contains(id) || named.iter().any(|it| lends(*id, *it)))
        };
        let mut statements = BTreeMap::<_, Vec<LockId>>::new();
        for id in kind.codes().filter(works_for) {
            let (code, may_run) = (self.code(id), self.may_run_beside(kind, thread, id));
            for (at, line) in code.lines.iter().enumerate().filter(|it| may_run[it.0]) {
                if let Instruction::Hold { lock, .. } = line {
                    statements
                        .entry((id, code.spans[at].start))
                        .or_default()
                        .push(*lock);
                }
            }
        }
        let is_unstated = |locks: &Vec<LockId>| {
            !locks.iter().any(|it| named.contains(it)) && !self.jobs(kind, locks).contains(&own)
        };
        statements
            .into_values()
            .filter(is_unstated)
            .map(|it| it[0])
            .into_set()
    }

    /// The routines that start a thread, directly or through other threads.
    fn starters(&self, kind: &ClientKind, thread: u8) -> BTreeSet<CodeId> {
        let (mut found, mut todo) = (BTreeSet::new(), vec![thread]);
        while let Some(started) = todo.pop() {
            for id in kind.codes() {
                if self.code(id).has(Instruction::StartThread(started)) && found.insert(id) {
                    todo.extend(
                        (0..)
                            .zip(&kind.threads)
                            .find(|it| it.1.code == id)
                            .map(|it| it.0),
                    );
                }
            }
        }
        found
    }

    /// For each line of the routine `id`, whether the thread with this number may be running at the same time.
    fn may_run_beside(&self, kind: &ClientKind, thread: u8, id: CodeId) -> Vec<bool> {
        let lines = &self.code(id).lines;
        if self.is_handler(id) || self.starters(kind, thread).iter().any(|it| *it != id) {
            return vec![true; lines.len()];
        }
        let starts = (0..lines.len()).filter(|at| lines[*at] == Instruction::StartThread(thread));
        let entry = (!kind.threads[usize::from(thread)].stopped).then_some(0);
        reach_from(
            lines,
            starts.chain(entry).collect(),
            &|at| match &lines[at] {
                Instruction::WaitUntil(condition) => implies_stopped(condition, thread),
                line => *line == Instruction::StopThread(thread),
            },
        )
    }

    /// Whether a client has a section of a lock that is not within a section of the `outer` locks.
    fn is_held_outside(&self, kind: &ClientKind, lock: LockId, outer: &[LockId]) -> bool {
        let holds = |id: &CodeId| self.code(*id).lines.iter().any(|it| it.holds(lock));
        let is_boundary = |it: &Instruction| it.holds(lock) || *it == Instruction::Drop(lock);
        kind.codes().filter(holds).any(|id| {
            let is_job = self.jobs(kind, outer).contains(&id);
            let is_outside = self.may_not_hold(kind, id, outer, is_job);
            let mut lines = self.code(id).lines.iter().zip(is_outside);
            lines.any(|(it, is_outside)| is_outside && is_boundary(it))
        })
    }

    /// Whether two locks are entries of one table, or the sides of a read-write lock.
    fn are_parts_of_one_lock(&self, one: LockId, other: LockId) -> bool {
        let field = |it: LockId| self.locks[it].name.split('[').next();
        self.sharing.family(one).any(|it| field(it) == field(other))
    }
}

fn implies_stopped(condition: &Expr, thread: u8) -> bool {
    match condition {
        Expr::And(one, other) => implies_stopped(one, thread) || implies_stopped(other, thread),
        _ => *condition == Expr::IsStopped(thread),
    }
}

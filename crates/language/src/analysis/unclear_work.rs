//! Finds the code whose [work](super::work) the monitors cannot follow, although it may do some.

use std::collections::{BTreeMap, BTreeSet};

use crate::program::site::Site;
use crate::program::work::{Change, Unclear};
use crate::program::{ClientId, ClientKind, CodeId, Instruction, LockId, Program};

impl Program {
    pub(super) fn unclear_work(&self) -> BTreeMap<Site, Unclear> {
        let mut all = BTreeMap::new();
        let clients = || (0..).take(self.clients.len());
        for &site @ (id, pc, lock) in &self.annotations().under {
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

    /// The threads that say how they work under one lock of their client, each with a lock that it does not name.
    fn unstated_locks(&self, kind: &ClientKind) -> Vec<(CodeId, LockId)> {
        let locks = Vec::from_iter((0..).take(self.locks.len()));
        let jobs = locks.chunks(1).chain([&locks[..]]);
        let mut exempt = BTreeSet::from_iter(jobs.flat_map(|it| self.jobs(kind, it)));
        exempt.extend(self.undeclared_threads(kind));
        let mut found = Vec::new();
        for id in kind.threads.iter().map(|it| it.code) {
            if self.is_background(id) || exempt.contains(&id) {
                continue;
            }
            let names = |it: &LockId| {
                self.declares_work(id, *it) || self.code(id).has(Instruction::Want(*it))
            };
            let own = Vec::from_iter(locks.iter().copied().filter(names));
            let mut covered = own.clone();
            for &lock in &locks {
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

    /// Whether a client has a section of a lock that is not within a section of the `outer` ones.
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
        let field = |it: LockId| self.locks[usize::from(it)].name.split('[').next();
        self.sharing.family(one).any(|it| field(it) == field(other))
    }
}

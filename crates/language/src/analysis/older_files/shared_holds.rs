//! Finds the lines that seem to rely on a hold of the whole client.

use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;

use crate::analysis::work::has_timer;
use crate::program::control_flow::{reach_from, successors};
use crate::program::site::Site;
use crate::program::{CodeId, Instruction, LockId, Pc, Program};

impl Program {
    /// Where a thread works on a hold that another thread can end: a contender between its `under` and its `drop`, and
    /// a helper in a single wait after its `under` or `hold`.
    pub(super) fn shared_work(&self) -> BTreeSet<Site> {
        let mut sites = BTreeSet::new();
        for (thread, known) in (0..).zip(&self.threads) {
            for lock in (0..).take(self.locks.len()) {
                let lines = || {
                    self.codes_of(known.client)
                        .flat_map(|it| &self.code(it).lines)
                };
                // A timer ends the hold for all threads alike.
                let has_timer = lines().any(|it| it.holds(lock) && has_timer(it));
                if has_timer || !lines().any(|it| it.holds(lock)) {
                    continue;
                }
                let work = match self.is_rival(thread, lock) {
                    true => self.work_of_sharer(known.code, lock),
                    false => self.work_of_helper(known.code, lock),
                };
                let work = work.into_iter().flat_map(Pc::try_from);
                sites.extend(work.map(|pc| (known.code, pc, lock)));
            }
        }
        sites
    }

    fn work_of_sharer(&self, id: CodeId, lock: LockId) -> BTreeSet<usize> {
        let (code, lines) = (self.code(id), &self.code(id).lines);
        let (want, drop) = (Instruction::Want(lock), Instruction::Drop(lock));
        let asking = code.between(&|at| lines[at] == want, &|it| it.holds(lock));
        let shared = code.between(&|at| self.is_under(id, at, lock), &|it| {
            *it == want || *it == drop
        });
        let can_drop = |at: usize| {
            let later = reach_from(lines, vec![at], &|it| !shared.contains(&it));
            lines.iter().zip(later).any(|it| it == (&drop, true))
        };
        let work = shared.difference(&asking).copied();
        work.filter(|at| lines[*at].ends_step() && can_drop(*at))
            .into_set()
    }

    fn work_of_helper(&self, id: CodeId, lock: LockId) -> BTreeSet<usize> {
        let (code, lines) = (self.code(id), &self.code(id).lines);
        // The properties of data and releases judge a helper that makes requests.
        if code.has(Instruction::Want(lock))
            || code.has(Instruction::Drop(lock))
            || lines.iter().any(|it| it.request().is_some())
        {
            return BTreeSet::new();
        }
        let joins = |at: usize| lines[at].holds(lock) || self.is_under(id, at, lock);
        let mut work = code.between(&joins, &|_| false);
        work.retain(|at| {
            matches!(lines[*at], Instruction::Wait { .. })
                && !reach_from(lines, successors(lines, *at), &|_| false)[*at]
        });
        work
    }
}

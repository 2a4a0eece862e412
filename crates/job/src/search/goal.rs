//! [`Goal`]: one way in which a harm can happen. Its search keeps only what that way depends on.

use indexmap::IndexSet;

use super::access::{Access, Accesses, Keys, Rows, members, union};
use crate::design::Design;
use crate::harm::Harm;
use crate::job::Job;

/// Each set of rows or keys has one member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Goal {
    /// A write builds on an outdated read.
    LostUpdate {
        row: Rows,
    },
    /// A `delete` or `ensure` follows a read that lacks a modification.
    LostToDelete {
        row: Rows,
    },
    /// A blind write replaces a write under a newer grant.
    OlderGrant {
        row: Rows,
        key: Keys,
    },
    /// A blind write replaces one that followed a newer read of `source`.
    OlderRead {
        row: Rows,
        source: Rows,
    },
    /// A step acts on a read of `row` that lacks a piece of work, and conflicts with a change of that piece.
    ChangeAfterMiss {
        row: Rows,
    },
    /// Each of some pieces of work misses the next, and the last misses the first.
    Circle,
    /// The first step of the job that must not repeat does so. A later one repeats only in an attempt that has repeated it too.
    Repeat {
        job: usize,
        step: usize,
    },
    /// A piece of work lacks its last effect, or a repeat has read what it had deleted. Whatever has that effect has all before it.
    Unfinished {
        job: usize,
    },
    /// A repeat has taken back the change of this step.
    Undone {
        job: usize,
        step: usize,
    },
    /// The entry of the cache stays behind this row.
    StaleEntry {
        row: Rows,
    },
    Deadlock,
}

impl Goal {
    /// The design has the harm if it can reach one of these.
    pub(super) fn all(harm: Harm, design: &Design, accesses: &Accesses) -> IndexSet<Goal> {
        let mut goals = IndexSet::new();
        for (index, job) in design.jobs.iter().enumerate() {
            for access in &accesses.jobs[index] {
                goals.extend(Goal::at(harm, index, job, access, accesses));
            }
        }
        goals
    }

    fn at(harm: Harm, index: usize, job: &Job, access: &Access, all: &Accesses) -> Vec<Goal> {
        let each = |rows: Rows| members(rows).map(|row| -> Rows { 1 << row });
        let (operation, mut goals) = (job.at(access.position), Vec::new());
        match harm {
            Harm::LostUpdate => {
                goals.extend(each(access.unchecked).map(|row| Goal::LostUpdate { row }));
                let deleted = each(access.deleted_after_read & all.modified_rows);
                goals.extend(deleted.map(|row| Goal::LostToDelete { row }));
            }
            Harm::StaleOverwrite => {
                for row in each(access.overwritten) {
                    let keys = members(access.granted);
                    goals.extend(keys.map(|key| Goal::OlderGrant { row, key: 1 << key }));
                }
            }
            Harm::StaleDecision => {
                goals.extend((access.contested != 0).then_some(Goal::Circle));
                let missed = each(access.contested).filter(|_| operation.is_change());
                goals.extend(missed.map(|row| Goal::ChangeAfterMiss { row }));
                for row in each(access.overwritten) {
                    let sources = each(access.acted_on & all.changed_rows);
                    goals.extend(sources.map(|source| Goal::OlderRead { row, source }));
                }
            }
            Harm::DuplicateEffect if access.position.step == 0 => {
                let first = job.positions().find(|own| job.must_not_repeat(*own));
                goals.extend(first.map(|position| Goal::Repeat {
                    job: index,
                    step: position.step,
                }));
            }
            Harm::LostWork if operation.is_effect() => {
                goals.push(Goal::Unfinished { job: index });
                let undone = job.undone_steps(access.position);
                goals.extend(undone.map(|step| Goal::Undone { job: index, step }));
            }
            Harm::StaleCache if operation.uses_cache() => {
                goals.extend(each(access.basis).map(|row| Goal::StaleEntry { row }));
            }
            Harm::StuckLock if access.locked != 0 && all.has_cycle_of_keys => {
                goals.push(Goal::Deadlock);
            }
            _ => {}
        }
        goals
    }

    /// Whether a skipped attempt can reach it, where one that waits for ever cannot, or whether the record is likely to prevent it.
    pub(super) fn needs_record(self) -> bool {
        matches!(
            self,
            Goal::Repeat { .. }
                | Goal::Unfinished { .. }
                | Goal::Undone { .. }
                | Goal::StaleEntry { .. }
                | Goal::Deadlock
        )
    }

    /// The rows whose refusals are likely to prevent it.
    pub(super) fn rows(self, accesses: &Accesses) -> Rows {
        match self {
            Goal::LostUpdate { row }
            | Goal::LostToDelete { row }
            | Goal::OlderGrant { row, .. }
            | Goal::ChangeAfterMiss { row }
            | Goal::StaleEntry { row } => row,
            Goal::OlderRead { row, source } => row | source,
            Goal::Circle => {
                let all = accesses.jobs.iter().flatten();
                union(all.map(|access| access.contested))
            }
            Goal::Repeat { .. }
            | Goal::Unfinished { .. }
            | Goal::Undone { .. }
            | Goal::Deadlock => 0,
        }
    }
}

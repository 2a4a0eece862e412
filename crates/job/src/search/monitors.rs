//! [`Monitor`]: the instructions with which each operation serves a goal.

use super::access::{Access, Accesses, Rows};
use super::goal::Goal;
use super::instruction::{Instruction, StepNumber};
use crate::design::Design;
use crate::job::Job;
use crate::operation::Operation;
use crate::rules::MAX_JOBS;

pub(super) fn number(step: usize) -> StepNumber {
    StepNumber::try_from(step + 1).expect("the rules limit the steps")
}

pub(super) struct Monitor<'a> {
    pub design: &'a Design,
    pub accesses: &'a Accesses,
    pub goal: Goal,
    /// For each job, a bit for each step of which some instruction asks whether a piece of work has reached it.
    pub milestones: [u64; MAX_JOBS],
    /// The rows on whose last read the job has certainly acted so far. Acting on it again misses nobody else.
    pub acted_on: Rows,
}

impl Monitor<'_> {
    /// They precede the operation's own effects.
    pub(super) fn instructions(&mut self, index: usize, access: &Access) -> Vec<Instruction> {
        use Instruction::*;
        let job = &self.design.jobs[index];
        let (operation, step) = (job.at(access.position), access.position.step);
        let mut all = Vec::new();
        let mut add_if = |is_meant: bool, instruction| all.extend(is_meant.then_some(instruction));
        let has = |rows: Rows, row: Rows| rows & row != 0;
        let learnt = access.learnt;
        match self.goal {
            Goal::LostUpdate { row } => add_if(has(access.unchecked, row), RequireCurrent(row)),
            Goal::LostToDelete { row } => {
                add_if(has(access.deleted_after_read, row), RequireNewest);
                add_if(
                    operation.modifies() && has(access.changed, row),
                    RaiseVersion,
                );
                add_if(has(learnt, row), StampVersion(row));
            }
            Goal::OlderGrant { row, key } => {
                let is_per_piece = self.accesses.per_piece_keys & key != 0;
                let is_granted = access.granted & key != 0;
                add_if(access.locked == key, StampGrant);
                add_if(
                    is_granted && has(access.overwritten, row),
                    RequireNoOlderStamp,
                );
                add_if(has(access.written, row), StoreStamp { is_per_piece });
            }
            Goal::OlderRead { row, source } => {
                let follows_read = has(access.overwritten, row) && has(access.acted_on, source);
                let is_per_piece = false;
                add_if(follows_read, RequireNoOlderStamp);
                add_if(follows_read, StoreStamp { is_per_piece });
                add_if(!follows_read && has(access.written, row), ClearStoredStamp);
                add_if(has(access.changed, source), RaiseVersion);
                add_if(has(learnt, source), StampVersion(source));
            }
            Goal::ChangeAfterMiss { row } => {
                if has(access.contested, row) {
                    self.watch_changes(row);
                    let steps = self.conflicts(operation, access.changed, row);
                    add_if(steps != [None; MAX_JOBS], RequireNoConflict { row, steps });
                }
                add_if(has(learnt, row), NoteLacks(row));
            }
            Goal::Circle => {
                let (rows, has_key) = (access.contested & !self.acted_on, operation.has_key());
                self.acted_on = (self.acted_on | if has_key { 0 } else { rows }) & !learnt;
                self.watch_changes(rows);
                self.milestones[index] |= u64::from(has_key && rows != 0) << step;
                add_if(rows != 0, Miss { rows, has_key });
                add_if(learnt != 0, NoteLacks(learnt));
            }
            Goal::Repeat { job, step: first } if (job, first) == (index, step) => {
                self.milestones[index] |= 1 << step;
                all.push(RequireFirstTime);
            }
            Goal::Unfinished { job: own } if own == index => {
                for read in job.empty_reads(access.position) {
                    self.milestones[index] |= 1 << read.delete;
                    let (from, until) = (number(read.delete), number(read.last_effect));
                    all.push(Lose { from, until });
                }
            }
            Goal::Undone {
                job: own,
                step: undone,
            } if own == index => {
                self.milestones[index] |= 1 << undone;
                let (from, until) = (number(undone), StepNumber::MAX);
                let undoes = job
                    .undone_steps(access.position)
                    .any(|later| later == undone);
                add_if(undoes, Lose { from, until });
                add_if(step == undone, Restore);
            }
            Goal::StaleEntry { row } => {
                let fills = *operation == Operation::FillCache && has(access.basis, row);
                add_if(fills, FillEntry(row));
                add_if(!fills && operation.uses_cache(), DeleteEntry);
                add_if(has(access.changed, row), OutdateEntry);
            }
            Goal::Repeat { .. }
            | Goal::Unfinished { .. }
            | Goal::Undone { .. }
            | Goal::Deadlock => {}
        }
        all
    }

    /// The step that each piece of this job must reach. One that may lack all its effects also notes the first.
    pub(super) fn required_step(&mut self, index: usize) -> StepNumber {
        let job: &Job = &self.design.jobs[index];
        let is_watched = self.goal == Goal::Unfinished { job: index };
        let effects =
            || (0..job.steps.len()).filter(|step| job.steps[*step].has(Operation::is_effect));
        let Some((first, last)) = effects()
            .next()
            .zip(effects().next_back())
            .filter(|_| is_watched)
        else {
            return 0;
        };
        let has_pending = self.accesses.jobs[index]
            .iter()
            .any(|access| access.pending != 0);
        self.milestones[index] |=
            1 << last | u64::from(has_pending || !job.trigger.retries()) << first;
        number(last)
    }

    fn watch_changes(&mut self, rows: Rows) {
        for (accesses, milestones) in self.accesses.jobs.iter().zip(&mut self.milestones) {
            for access in accesses.iter().filter(|access| access.decided & rows != 0) {
                *milestones |= 1 << access.position.step;
            }
        }
    }

    /// In each job that changes the row `missed`, the first step that conflicts with this change.
    fn conflicts(
        &mut self,
        own: &Operation,
        changed: Rows,
        missed: Rows,
    ) -> [Option<StepNumber>; MAX_JOBS] {
        let mut steps = [None; MAX_JOBS];
        for (index, (job, accesses)) in self.design.jobs.iter().zip(&self.accesses.jobs).enumerate()
        {
            let conflicts = |access: &&Access| {
                let kinds = own.change_kind().zip(job.at(access.position).change_kind());
                access.changed & changed != 0
                    && kinds.is_some_and(|(own, other)| own.conflicts_with(other))
            };
            if accesses.iter().any(|access| access.changed & missed != 0)
                && let Some(first) = accesses.iter().find(conflicts)
            {
                self.milestones[index] |= 1 << first.position.step;
                steps[index] = Some(number(first.position.step));
            }
        }
        steps
    }
}

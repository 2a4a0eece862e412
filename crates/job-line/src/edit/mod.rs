//! [`Edit`]: the small changes of a job's line that the search for a fix tries. Only that search says whether one helps.

mod locks;
mod order;
mod outbox;

use crate::harm::Harm;
use crate::job::{Job, Position};
use crate::operation::Operation;
use crate::rules;
use crate::trigger::Trigger;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Edit {
    AddKey,
    AddVersion,
    AddToken,
    AddReadToken,
    JoinWrites,
    ClaimWithWrite,
    RecordLast,
    ClaimFirst,
    CallBeforeRecord,
    SortKeys,
    MoveUnderLock,
    ReadPrimary,
    DeleteAfterWrite,
    JoinReads,
    LockInDatabase,
    WaitForLock,
    /// Turns `on schedule` into `on schedule with retry`.
    Retry,
    /// Gives each entry of the cache a lifetime.
    ExpireEntries,
    /// Like `MoveUnderLock`, but only in jobs that have a lock.
    ExtendLock,
    /// Turns the calls after the last change into a row, and a job that sends it.
    Outbox,
    /// Likewise, if a call comes before that change.
    OutboxBeforeCall,
}

impl Edit {
    /// Those that can bear on a harm, the plainest first.
    pub fn against(harm: Harm) -> &'static [Edit] {
        use Edit::*;
        match harm {
            Harm::LostUpdate => &[
                AddReadToken,
                AddVersion,
                MoveUnderLock,
                ReadPrimary,
                JoinReads,
                LockInDatabase,
            ],
            Harm::StaleOverwrite => &[AddToken, MoveUnderLock, LockInDatabase],
            Harm::StaleDecision => &[
                JoinReads,
                JoinWrites,
                LockInDatabase,
                MoveUnderLock,
                ReadPrimary,
            ],
            Harm::InterleavedWrites => &[JoinWrites, MoveUnderLock, LockInDatabase, ClaimWithWrite],
            Harm::DuplicateEffect => &[AddKey, ClaimWithWrite, JoinWrites, RecordLast, ClaimFirst],
            Harm::LostWork => &[
                WaitForLock,
                JoinWrites,
                ClaimWithWrite,
                RecordLast,
                CallBeforeRecord,
                Retry,
            ],
            Harm::StaleCache => &[MoveUnderLock, DeleteAfterWrite, ReadPrimary, ExpireEntries],
            Harm::StuckLock => &[SortKeys],
        }
    }

    /// Each valid result. Most edits have one, with the change in every place that takes it.
    pub fn apply(self, jobs: &[Job]) -> Vec<Vec<Job>> {
        let mut results = match self {
            Edit::MoveUnderLock => locks::under_lock(jobs, |_| true),
            Edit::ExtendLock => locks::under_lock(jobs, Job::takes_lock),
            Edit::Outbox | Edit::OutboxBeforeCall if outbox::edit_for(jobs) == self => {
                vec![outbox::add(jobs)]
            }
            _ => {
                let mut changed = jobs.to_vec();
                changed.iter_mut().for_each(|job| self.change(job, jobs));
                vec![changed]
            }
        };
        results.retain_mut(|changed| is_valid(changed) && changed != jobs);
        results
    }

    fn change(self, job: &mut Job, all: &[Job]) {
        match self {
            Edit::AddKey | Edit::ClaimWithWrite | Edit::RecordLast | Edit::ClaimFirst
                if job.trigger == Trigger::Request => {}
            Edit::Retry if job.trigger == Trigger::Schedule => {
                job.trigger = Trigger::ScheduleWithRetry;
            }
            Edit::AddKey
            | Edit::AddVersion
            | Edit::AddToken
            | Edit::AddReadToken
            | Edit::ReadPrimary
            | Edit::LockInDatabase
            | Edit::ExpireEntries
            | Edit::WaitForLock => {
                for position in Vec::from_iter(job.positions()).into_iter().rev() {
                    let changed = self.of_operation(job, position, all);
                    let operations = &mut job.steps[position.step].operations;
                    operations.splice(position.operation..=position.operation, changed);
                }
            }
            Edit::JoinReads => order::join_reads(job),
            Edit::JoinWrites => order::join_writes(job),
            Edit::ClaimWithWrite => order::claim_with_write(job),
            Edit::RecordLast => order::record_last(job),
            Edit::ClaimFirst => order::claim_first(job),
            Edit::CallBeforeRecord => order::call_before_record(job),
            Edit::SortKeys => locks::sort_keys(job),
            Edit::DeleteAfterWrite => order::delete_after_write(job, all),
            Edit::Retry
            | Edit::MoveUnderLock
            | Edit::ExtendLock
            | Edit::Outbox
            | Edit::OutboxBeforeCall => {}
        }
    }

    /// What replaces the operation.
    fn of_operation(self, job: &Job, position: Position, all: &[Job]) -> Vec<Operation> {
        let blind = Vec::from_iter(job.blind_rows(position).cloned());
        let mut changed = job.at(position).clone();
        match &mut changed {
            Operation::Lock {
                is_try,
                in_database,
                ..
            } => {
                *in_database |= self == Edit::LockInDatabase;
                *is_try &= self != Edit::WaitForLock || job.trigger != Trigger::Message;
            }
            Operation::Call {
                with_key,
                at_least_once,
                ..
            } => *with_key |= self == Edit::AddKey && !*at_least_once,
            Operation::FillCache { with_ttl } => *with_ttl |= self == Edit::ExpireEntries,
            Operation::Read {
                rows, with_token, ..
            } if self == Edit::AddReadToken => {
                let fenced = job.operations().filter(|other| other.has_token());
                *with_token |= fenced
                    .flat_map(Operation::written_rows)
                    .any(|row| rows.contains(row));
            }
            Operation::Read { from_replica, .. } => *from_replica &= self != Edit::ReadPrimary,
            // Every writer of the row must leave its token there.
            Operation::Write {
                rows, with_token, ..
            } if self == Edit::AddToken => {
                let writes_blind = |other: &Job| {
                    let mut blind = other
                        .positions()
                        .flat_map(|position| other.blind_rows(position));
                    blind.any(|row| rows.contains(row))
                };
                *with_token |=
                    all.iter().any(writes_blind) && !job.held_keys(position.step).is_empty();
            }
            Operation::Write {
                rows,
                place,
                if_unchanged,
                with_token,
            } if self == Edit::AddVersion && blind.len() < rows.len() => {
                *if_unchanged = true;
                rows.retain(|row| !blind.contains(row));
                let rest = (!blind.is_empty()).then_some(Operation::Write {
                    rows: blind,
                    place: place.clone(),
                    if_unchanged: false,
                    with_token: *with_token,
                });
                return [changed].into_iter().chain(rest).collect();
            }
            _ => {}
        }
        vec![changed]
    }
}

/// Also spells out the key of each bare `unlock` that would now release another.
pub(crate) fn is_valid(jobs: &mut [Job]) -> bool {
    for job in &mut *jobs {
        job.steps.retain(|step| !step.operations.is_empty());
        for index in 0..job.steps.len() {
            let implied = job.implied_key(index).to_owned();
            if let Operation::Unlock { key, is_bare } = &mut job.steps[index].operations[0] {
                *is_bare &= *key == implied;
            }
        }
    }
    rules::first_violation(jobs).is_none()
}

fn last_step(job: &Job, test: impl Fn(&Operation) -> bool) -> Option<usize> {
    job.steps.iter().rposition(|step| step.has(&test))
}

/// The steps keep their indexes, but can be empty.
fn remove(job: &mut Job, test: impl Fn(&Operation) -> bool) {
    for step in &mut job.steps {
        step.operations.retain(|operation| !test(operation));
    }
}

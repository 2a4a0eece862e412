//! [`Edit`]: the small changes to a job's line that the search for a fix tries. That search decides whether an edit helps.
//!
//! A [`Revision`] applies edits in one place at a time, so that the search can undo each edit separately.
//!
//! A job's *line* is its text, such as `on request: lock; read row; write row; unlock`. A *step* is the part between two semicolons,
//! and has one operation or several operations in one transaction. A *change* is an operation that modifies a row. The *record* is the
//! deduplication record that `mark done` or `claim` stores.

mod clauses;
mod locks;
mod order;
mod outbox;
mod revision;
mod subject;
mod ties;

use crate::harm::Harm;
use crate::job::{Job, Position};
use crate::operation::Operation;
use crate::rules;
use crate::trigger::Trigger;

pub use revision::Revision;
pub use ties::Tied;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Edit {
    /// Adds `with key`, an idempotency key, to a call.
    AddKey,
    /// Adds `at least once` to a call.
    AllowRepeat,
    /// Adds `at most once` to a call.
    AllowLoss,
    /// Adds `if unchanged`, optimistic locking, to a write.
    AddVersion,
    /// Adds `with token`, a fencing token, to a write.
    AddToken,
    /// Adds `with token` to a read.
    AddReadToken,
    /// Removes `from replica` from a read.
    ReadPrimary,
    /// Turns `try lock` into `lock`, in a job that handles messages.
    WaitForLock,
    /// Gives each entry of the cache a lifetime.
    ExpireEntries,
    /// Moves a step of reads into the transaction of the next change.
    JoinReads,
    /// Puts a change into one transaction with the next change.
    JoinWrites,
    /// Puts `claim` into the transaction of the last change that must not be repeated.
    ClaimWithWrite,
    /// Stores the record after the last change or call.
    RecordLast,
    /// Puts `claim` before the first change or call.
    ClaimFirst,
    /// Moves calls, and changes of other stores, before the step after which a retry would skip them.
    FinishLast,
    /// Moves a call that may be lost behind the last change, which then decides whether the call is made.
    CallLast,
    /// Puts `delete cache` after the last change of a cached row.
    DeleteAfterWrite,
    /// Takes nested locks in the order of their keys.
    SortKeys,
    /// Moves a step under the lock of its job.
    ExtendLock,
    /// Like `ExtendLock`, but a job without a lock gets the lock of the other jobs.
    MoveUnderLock,
    /// Replaces a lock by an advisory lock in the database.
    LockInDatabase,
    /// Turns `on schedule` into `on schedule with retry`.
    Retry,
    /// Turns a call after the last change into a row, which a second job sends.
    Outbox,
    /// Like `Outbox`, for a call before the last change.
    OutboxBeforeCall,
}

impl Edit {
    /// The edits that can prevent a violation, the plainest first.
    pub fn against(harm: Harm) -> &'static [Edit] {
        use Edit::*;
        match harm {
            Harm::LostUpdate => &[
                ExtendLock,
                AddReadToken,
                AddVersion,
                MoveUnderLock,
                ReadPrimary,
                JoinReads,
                LockInDatabase,
            ],
            Harm::StaleOverwrite => &[ExtendLock, AddToken, MoveUnderLock, LockInDatabase],
            Harm::StaleDecision => &[
                ExtendLock,
                JoinReads,
                JoinWrites,
                LockInDatabase,
                MoveUnderLock,
                ReadPrimary,
                CallLast,
            ],
            Harm::InterleavedWrites => &[JoinWrites, MoveUnderLock, LockInDatabase, ClaimWithWrite],
            Harm::DuplicateEffect => &[
                AddKey,
                ClaimWithWrite,
                JoinWrites,
                RecordLast,
                ClaimFirst,
                AddVersion,
                JoinReads,
                CallLast,
            ],
            Harm::LostWork => &[
                WaitForLock,
                JoinWrites,
                ClaimWithWrite,
                RecordLast,
                FinishLast,
                CallLast,
                Retry,
            ],
            Harm::StaleCache => &[MoveUnderLock, DeleteAfterWrite, ReadPrimary, ExpireEntries],
            Harm::StuckLock => &[SortKeys],
        }
    }

    /// Whether the edit changes a job as a whole, and not one of its operations.
    fn is_of_job(self) -> bool {
        use Edit::*;
        matches!(
            self,
            ClaimWithWrite | RecordLast | ClaimFirst | DeleteAfterWrite | SortKeys | Retry
        )
    }

    /// Whether the edit can change or move an operation of this kind. The test only saves time.
    fn can_affect(self, operation: &Operation) -> bool {
        use Edit::*;
        match self {
            AddKey | AllowRepeat | AllowLoss | CallLast | Outbox | OutboxBeforeCall => {
                operation.is_call()
            }
            AddVersion | AddToken => operation.is_write(),
            AddReadToken | ReadPrimary | JoinReads => operation.is_read(),
            WaitForLock | LockInDatabase => operation.uses_lock(),
            ExpireEntries => operation.fills_cache(),
            JoinWrites | FinishLast => operation.is_effect(),
            _ => true,
        }
    }

    /// Changes one of the jobs, at one position unless the edit is of the whole job. The result can be unchanged or invalid.
    /// `all` has the jobs as they are before this edit.
    fn apply(self, jobs: &mut [Job], index: usize, position: Position, all: &[Job]) {
        let job = &mut jobs[index];
        // A request has no id. A pending row can become pending again, and a record of its id would then skip that work.
        let can_record = job.trigger != Trigger::Request
            && (job.operations()).all(|operation| operation.pending_rows().is_empty());
        match self {
            Edit::AddKey
            | Edit::AllowRepeat
            | Edit::AllowLoss
            | Edit::AddVersion
            | Edit::AddToken
            | Edit::AddReadToken
            | Edit::ReadPrimary
            | Edit::WaitForLock
            | Edit::ExpireEntries => clauses::change(self, job, position, all),
            Edit::JoinReads => order::join_read(job, position.step, all),
            Edit::JoinWrites => order::join_change(job, position.step, all),
            Edit::ClaimWithWrite if can_record => order::claim_with_write(job, all),
            Edit::RecordLast if can_record => order::record_last(job),
            Edit::ClaimFirst if can_record => order::claim_first(job),
            Edit::FinishLast => order::before_finish(job, position.step, all),
            Edit::CallLast => order::call_last(job, position.step),
            Edit::DeleteAfterWrite => order::delete_after_write(job, all),
            Edit::SortKeys => locks::sort_keys(job),
            Edit::ExtendLock if job.takes_lock() => locks::cover(job, position.step, all),
            Edit::MoveUnderLock => locks::cover(job, position.step, all),
            Edit::LockInDatabase => locks::move_to_database(jobs, all[index].at(position)),
            Edit::Retry if job.trigger == Trigger::Schedule => {
                job.trigger = Trigger::ScheduleWithRetry;
            }
            Edit::Outbox | Edit::OutboxBeforeCall => outbox::add(self, jobs, index, position),
            Edit::ClaimWithWrite
            | Edit::RecordLast
            | Edit::ClaimFirst
            | Edit::ExtendLock
            | Edit::Retry => {}
        }
    }
}

/// Cleans up the edited jobs with `tidy`, and then returns whether they obey all the rules for a job's line.
pub(crate) fn is_valid(jobs: &mut [Job]) -> bool {
    tidy(jobs);
    rules::first_violation(jobs).is_none()
}

/// Removes empty steps, and spells out the key of each bare `unlock` that would now release another key.
fn tidy(jobs: &mut [Job]) {
    for job in jobs {
        job.steps.retain(|step| !step.operations.is_empty());
        for index in 0..job.steps.len() {
            if job.steps[index].operations[0].unlocked_key().is_some() {
                let implied = job.implied_key(index).to_owned();
                if let Operation::Unlock { key, is_bare } = &mut job.steps[index].operations[0] {
                    *is_bare &= *key == implied;
                }
            }
        }
    }
}

fn last_step(job: &Job, test: impl Fn(&Operation) -> bool) -> Option<usize> {
    job.steps.iter().rposition(|step| step.has(&test))
}

/// Removes the operations that pass the test. The steps keep their indexes, but can become empty.
fn remove(job: &mut Job, test: impl Fn(&Operation) -> bool) {
    for step in &mut job.steps {
        step.operations.retain(|operation| !test(operation));
    }
}

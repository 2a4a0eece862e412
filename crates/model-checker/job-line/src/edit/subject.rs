//! [`Subject`]: what an operation of a job is about, such as the read of one row.
//!
//! The search for a fix tries *edits*, which move operations or change their options, such as `with key`. The index of an
//! operation therefore does not identify it, but its subject stays the same. The *record* is the deduplication record that
//! `skip if done` tests and `mark done` stores.

use crate::job::{Job, Position};
use crate::operation::Operation;

/// The string is the name of the lock, of the row, or of the call's receiver.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Subject {
    Lock(String),
    Read(String),
    Change(String),
    Call(String),
    RecordTest,
    Record,
    CacheFill,
    CacheDelete,
    Commit,
}

impl Subject {
    /// An operation has one subject for each of its rows, and `claim` has two subjects.
    pub(super) fn all_of(operation: &Operation) -> Vec<Subject> {
        let rows = operation.rows().cloned();
        match operation {
            Operation::Lock { key, .. } => vec![Subject::Lock(key.clone())],
            Operation::Unlock { .. } => Vec::new(),
            Operation::Read { .. } => rows.map(Subject::Read).collect(),
            Operation::Write { .. } | Operation::Change { .. } => {
                rows.map(Subject::Change).collect()
            }
            Operation::Call { receiver, .. } => vec![Subject::Call(receiver.clone())],
            Operation::SkipIfDone => vec![Subject::RecordTest],
            Operation::MarkDone => vec![Subject::Record],
            Operation::Claim => vec![Subject::RecordTest, Subject::Record],
            Operation::FillCache { .. } => vec![Subject::CacheFill],
            Operation::DeleteCache => vec![Subject::CacheDelete],
            Operation::Commit => vec![Subject::Commit],
        }
    }

    /// The positions of the job's operations that have this subject, in order.
    fn positions<'a>(&'a self, job: &'a Job) -> impl Iterator<Item = Position> {
        job.positions().filter(move |position| {
            let operation = job.at(*position);
            match self {
                Subject::Read(row) => operation.read_rows().contains(row),
                Subject::Change(row) => operation.changed_rows().contains(row),
                Subject::Call(name) => operation.receiver() == Some(name),
                _ => operation.place().is_none() && Subject::all_of(operation).contains(self),
            }
        })
    }
}

/// One operation of a job, such as its second `call mail`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Target {
    subject: Subject,
    /// The number of earlier operations with this subject.
    earlier: usize,
}

impl Target {
    /// The targets of the operations for which `is_chosen` is true, in their order. An `unlock` does not have a subject, and is
    /// left out.
    pub(super) fn all_of(job: &Job, is_chosen: impl Fn(&Operation) -> bool) -> Vec<Target> {
        let target = |position: Position| {
            let subject = Subject::all_of(job.at(position)).into_iter().next()?;
            let earlier = subject.positions(job).position(|own| own == position)?;
            Some(Target { subject, earlier })
        };
        let chosen = job.positions().filter(|own| is_chosen(job.at(*own)));
        chosen.filter_map(target).collect()
    }

    /// The position of this operation in a job that may have been edited. Returns `None` if the job no longer has the operation.
    pub(super) fn find(&self, job: &Job) -> Option<Position> {
        self.subject.positions(job).nth(self.earlier)
    }
}

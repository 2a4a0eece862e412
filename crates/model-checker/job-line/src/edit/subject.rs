//! [`Subject`]: what an operation is about. It identifies the operation after edits have moved it or changed its phrases.

use crate::job::{Job, Position};
use crate::operation::Operation;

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
    /// The chosen operations of a job in their order, apart from `unlock`.
    pub(super) fn all_of(job: &Job, is_chosen: impl Fn(&Operation) -> bool) -> Vec<Target> {
        let target = |position: Position| {
            let subject = Subject::all_of(job.at(position)).into_iter().next()?;
            let earlier = subject.positions(job).position(|own| own == position)?;
            Some(Target { subject, earlier })
        };
        let chosen = job.positions().filter(|own| is_chosen(job.at(*own)));
        chosen.filter_map(target).collect()
    }

    pub(super) fn find(&self, job: &Job) -> Option<Position> {
        self.subject.positions(job).nth(self.earlier)
    }
}

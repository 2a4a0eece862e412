//! [`Proof`]: jobs that a search has found safe, and the facts about them from which their conditions follow.
//!
//! A *condition* is a sentence in the report that tells the user what the real system must do for the proof to apply to it. A *key* is
//! the name of a lock. A *unit of work* is one request, message or scheduled run. A scheduled job *polls* the rows that it reads with
//! `read pending`.

use std::fmt::Display;

use fencepost_document::wording::joined;
use indexmap::IndexSet;

use crate::commit::as_executed;
use crate::design::Fault;
use crate::job::{Job, Position};
use crate::operation::{Operation, is_per_unit};
use crate::stores::with_stores;

#[derive(Debug)]
pub struct Proof {
    /// The jobs with their steps in the order of execution.
    pub(super) jobs: Vec<Job>,
    /// The jobs as they are written, where a change can come long before its `commit`.
    written: Vec<Job>,
    pub(super) coverage: Coverage,
}

/// What the searches behind a proof have found.
#[derive(Debug)]
pub struct Coverage {
    /// The faults under which the jobs are safe, alone or together.
    pub faults: Vec<Fault>,
    /// Whether every result also holds if locks are lost.
    pub tolerates_lost_lock: bool,
    /// Whether a run can fail so that only the next run makes up for it.
    pub relies_on_next_run: bool,
}

/// The deduplication records count as one more row, which has this name.
pub(super) const RECORDS: &str = "done_jobs";

impl Proof {
    pub fn new(jobs: &[Job], coverage: Coverage) -> Proof {
        Proof {
            jobs: as_executed(jobs),
            written: with_stores(jobs),
            coverage,
        }
    }

    pub(super) fn covers_any(&self, faults: &[Fault]) -> bool {
        self.coverage.faults.iter().any(|own| faults.contains(own))
    }

    /// Whether the result needs this lock to exclude other workers. A lock in the database protects the rows even when it is lost.
    pub(super) fn relies_on(&self, lock: &Operation) -> bool {
        lock.is_advisory_lock() || !self.coverage.tolerates_lost_lock
    }

    /// Whether one lock keeps all other workers away from the row, under all the faults.
    pub(super) fn is_exclusive(&self, row: &str) -> bool {
        let can_be_bypassed = self.coverage.tolerates_lost_lock
            || self.covers_any(&[Fault::LostLock, Fault::LateRequest]);
        let excludes = |key: &str| {
            self.jobs.iter().chain(&self.written).all(|job| {
                let mut uses = job
                    .positions()
                    .filter(|position| rows_of(job.at(*position)).any(|own| own == row));
                uses.all(|Position { step, .. }| {
                    job.guarding_keys(step).any(|own| own == key)
                        || !can_be_bypassed && job.held_keys(step).contains(&key)
                })
            })
        };
        let keys = self.operations().filter_map(Operation::locked_key);
        keys.filter(|key| row == RECORDS || !is_per_unit(key))
            .any(excludes)
    }

    pub(super) fn operations(&self) -> impl Iterator<Item = &Operation> {
        self.jobs.iter().flat_map(Job::operations)
    }

    /// Every operation, with its job and its position.
    pub(super) fn places(&self) -> impl Iterator<Item = (&Job, Position, &Operation)> {
        self.jobs.iter().flat_map(|job| {
            job.positions()
                .map(move |position| (job, position, job.at(position)))
        })
    }

    fn is_changed_by(&self, row: &str, test: impl Fn(&Operation) -> bool) -> bool {
        self.operations()
            .any(|operation| test(operation) && changes(operation, row))
    }

    pub(super) fn is_changed(&self, row: &str) -> bool {
        self.is_changed_by(row, |_| true)
    }

    pub(super) fn is_changed_with(&self, verb: &str, row: &str) -> bool {
        self.is_changed_by(row, |operation| operation.has_verb(&[verb]))
    }

    /// Whether this job can see rows that are inserted under this name. A job that polls does not see later units of work.
    pub(super) fn sees_inserts(&self, job: &Job, row: &str) -> bool {
        let polls = |job: &Job| job.polled_rows().any(|own| own == row);
        let mut inserts = self
            .places()
            .filter(|(.., operation)| operation.has_verb(&["insert"]) && changes(operation, row));
        inserts.any(|(inserter, ..)| polls(inserter) || !polls(job))
    }

    /// Whether a row under this name can appear at any time, because it is inserted, or is deleted and created again.
    pub(super) fn can_appear(&self, job: &Job, row: &str) -> bool {
        let creates = |own: &Operation| own.is_write() || own.has_verb(&["set", "ensure"]);
        self.sees_inserts(job, row)
            || self.is_changed_with("delete", row) && self.is_changed_by(row, creates)
    }
}

pub(super) fn rows_of(operation: &Operation) -> impl Iterator<Item = &str> {
    (operation.rows().map(String::as_str)).chain(operation.uses_record().then_some(RECORDS))
}

pub(super) fn changes(operation: &Operation, row: &str) -> bool {
    (operation.is_change() || operation.sets_record()) && rows_of(operation).any(|own| own == row)
}

/// Whether a step with this operation changes its store, and so has something to commit.
pub(super) fn modifies(operation: &Operation) -> bool {
    operation.is_change() || operation.sets_record() || operation.has_token()
}

/// Whether anything that the check judges (a change, a call or a permanent cache entry) can depend on the job's reads.
pub(super) fn acts_on_reads(job: &Job) -> bool {
    job.operations()
        .any(|operation| operation.is_effect() || operation.fills_permanently())
}

/// "`a`, `b` and `c`", without repeats. `None` if there are no items.
pub(super) fn list(
    items: impl IntoIterator<Item = impl Display>,
    conjunction: &str,
) -> Option<String> {
    let quoted = IndexSet::<_>::from_iter(items.into_iter().map(|item| format!("`{item}`")));
    (!quoted.is_empty()).then(|| joined(quoted.into_iter().collect(), conjunction))
}

//! Gives the step `commit` its meaning. In a job such as `write a; call mail; write b; commit`, the earlier changes of the main
//! database do not take effect at their own steps. They *wait*, and take effect as one transaction at the `commit`.
//!
//! A *step* is the part of a job between two semicolons, and has one or more *operations*. A *position* identifies one operation.
//! A *change* is an operation that modifies a row, and the *record* is the deduplication record that `mark done` or `claim`
//! stores.

use crate::job::{Job, Position, Step};
use crate::operation::Operation;
use crate::problem::{Problem, problem};
use crate::stores::with_stores;

/// Returns the jobs with their steps in the order of execution: the operations of each waiting step are moved into its `commit`.
/// Every analysis of what a job does uses this form.
pub(crate) fn as_executed(jobs: &[Job]) -> Vec<Job> {
    let of_job = |job: Job| {
        let (mut steps, mut waiting) = (Vec::new(), Vec::new());
        for (index, step) in job.steps.iter().enumerate() {
            if job.commit_of(index).is_some() {
                waiting.extend_from_slice(&step.operations);
            } else if step.is_commit() {
                waiting.push(Operation::Commit);
                steps.push(Step {
                    operations: std::mem::take(&mut waiting),
                });
            } else {
                steps.push(step.clone());
            }
        }
        Job { steps, ..job }
    };
    with_stores(jobs).into_iter().map(of_job).collect()
}

impl Step {
    pub(crate) fn is_commit(&self) -> bool {
        self.operations[0] == Operation::Commit
    }
}

impl Job {
    /// The index of the `commit` for which this step waits. Returns `None` if the step takes effect immediately.
    fn commit_of(&self, step: usize) -> Option<usize> {
        let waits = self.steps[step].has(|operation| {
            operation.uses_database() && (operation.is_change() || operation.sets_record())
        });
        (step..self.steps.len()).find(|later| waits && self.steps[*later].is_commit())
    }
}

/// Rejects a `commit` that has nothing to commit, and a step whose reads would change because other steps wait for a `commit`.
pub(crate) fn problem_at(job: &Job, position: Position) -> Option<Problem> {
    let operation = job.at(position);
    // Whether an earlier operation still waits at this step. `None`, for an operation that does not wait, is less than any
    // `Some`.
    let is_waiting = |other: &Position| job.commit_of(other.step) >= Some(position.step);
    let waiting = || job.before(position).filter(is_waiting);
    if *operation == Operation::Commit && waiting().next().is_none() {
        return problem(
            "`commit` has nothing to commit",
            "put `commit` after a step that changes the main database, or leave it out",
        );
    }
    // A step that waits too keeps its order among the waiting steps, so the two problems below cannot affect it.
    if job.commit_of(position.step).is_some() {
        return None;
    }
    let needed_read = waiting().find(|other| job.at(*other).is_read() && operation.uses_reads());
    if let Some(read) = needed_read.map(|other| job.at(other)) {
        let row = &read.read_rows()[0];
        return problem(
            format!("`{operation}` depends on `{read}`, which happens only at the `commit`"),
            format!(
                "make the read a step of its own. If it locks the row, as `FOR UPDATE` does, put `lock {row} in database` \
                 before the read and `unlock` after the `commit`"
            ),
        );
    }
    // Whether a waiting operation names this row, or comes after a read of it.
    let is_in_use = |row: &&String| {
        waiting().any(|other| {
            job.at(other).rows().any(|own| own == *row) || job.last_read(row, other).is_some()
        })
    };
    let row = operation.read_rows().iter().find(is_in_use)?;
    problem(
        format!("`{row}` is read while a change that uses it is waiting for the `commit`"),
        "leave this read out, join it to a change with `and`, or move it after the `commit`",
    )
}

//! The edits that move steps, or join them in transactions. No edit moves a read past a step that depends on it.
//!
//! Only the main database gets new transactions, because another store may have none.
//!
//! An *edit* is a small change that the search for a fix tries. A job's *line* is its text, such as
//! `on request: lock; read row; write row; unlock`. A *step* is the part between two semicolons, and has one operation or several
//! operations in one transaction. A *change* modifies a row, and an *effect* is a change or a call. The *record* is the deduplication
//! record that `mark done` or `claim` stores. A *pending* row is a row that `read pending` returns until the job has finished it. The
//! parameter `all` has all jobs as they are before the edit.

use super::{last_step, remove};
use crate::job::{Job, Position, Step};
use crate::operation::Operation;
use crate::place::DATABASE;

/// Moves a step of reads into the transaction of the next change, unless a call or the cache needs the reads sooner.
pub(super) fn join_read(job: &mut Job, index: usize, all: &[Job]) {
    let is_test = |operation: &Operation| {
        (operation.is_read() || *operation == Operation::SkipIfDone)
            && is_in_database(operation, all)
    };
    let step = &job.steps[index];
    let next =
        (index + 1..job.steps.len()).find(|later| job.steps[*later].has(Operation::uses_reads));
    if let Some(target) = next.filter(|later| job.steps[*later].has(Operation::is_change))
        && step.has(Operation::is_read)
        && step.operations.iter().all(is_test)
    {
        join(job, index, target);
    }
}

/// Moves the operations of a step to the start of a later transaction, whose `claim` stays first. The keys that have
/// covered the step are released only after that transaction.
fn join(job: &mut Job, index: usize, target: usize) {
    let held = Vec::from_iter(job.held_keys(index).into_iter().map(String::from));
    let moved = std::mem::take(&mut job.steps[index].operations);
    let joined = &mut job.steps[target].operations;
    joined.splice(0..0, moved);
    joined.sort_by_key(|operation| *operation != Operation::Claim);
    joined.dedup_by(merge_rows);
    let releases = |own: &Operation| held.iter().any(|key| own.unlocked_key() == Some(key));
    job.steps[index..=target].sort_by_key(|step| step.has(releases));
}

/// Postpones a step with a change to the next change, unless a step between them may rely on it. A change
/// that directly follows a `commit` moves before that `commit` instead.
pub(super) fn join_change(job: &mut Job, index: usize, all: &[Job]) {
    let step = &job.steps[index];
    if !step.has(|own| own.is_change() && is_in_database(own, all)) {
        return;
    }
    let previous = (job.steps[..index].iter()).rposition(|own| !own.has(Operation::uses_lock));
    if let Some(commit) = previous.filter(|own| job.steps[*own].is_commit()) {
        return job.steps[commit..=index].rotate_right(1);
    }
    let changed = Vec::from_iter(step.operations.iter().flat_map(Operation::changed_rows));
    let is_written = |row: &String| step.has(|other| other.written_rows().contains(row));
    let may_rely = |other: &Operation| {
        other.is_call()
            || *other == Operation::Commit
            || other.uses_cache()
            || other.read_rows().iter().any(|row| changed.contains(&row))
            || other.written_rows().iter().any(is_written)
    };
    let mut later =
        (index + 1..job.steps.len()).take_while(|later| !job.steps[*later].has(may_rely));
    if let Some(target) = later.find(|later| job.steps[*later].has(Operation::is_change)) {
        join(job, index, target);
    }
}

/// Whether the operation uses the main database. The store of a row needs to be stated only once, in any job, so this looks at all
/// jobs.
fn is_in_database(operation: &Operation, all: &[Job]) -> bool {
    let is_elsewhere = |other: &Operation| {
        other
            .place()
            .is_some_and(|place| place.store_name() != DATABASE)
            && other
                .rows()
                .any(|row| operation.rows().any(|own| own == row))
    };
    operation.uses_database() && !all.iter().flat_map(Job::operations).any(is_elsewhere)
}

/// Adds the rows of the `later` write to the `earlier` write, if both have the same conditions. Returns whether it has done so.
fn merge_rows(later: &mut Operation, earlier: &mut Operation) -> bool {
    let mut renamed = later.clone();
    if let Operation::Write { rows, .. } = &mut renamed {
        *rows = earlier.written_rows().to_vec();
    }
    let is_alike = renamed == *earlier && earlier.place().is_some_and(|own| own.per.is_none());
    match earlier {
        Operation::Write { rows, .. } if is_alike => {
            rows.extend_from_slice(later.written_rows());
            true
        }
        _ => false,
    }
}

/// Moves the record, as a `claim`, into the transaction of the last database change that must not be repeated.
pub(super) fn claim_with_write(job: &mut Job, all: &[Job]) {
    let is_unrepeatable = |position: &Position| {
        job.must_not_repeat(*position) && is_in_database(job.at(*position), all)
    };
    if let Some(last) = job.positions().filter(is_unrepeatable).last() {
        remove(job, Operation::sets_record);
        job.steps[last.step].operations.insert(0, Operation::Claim);
    }
}

/// Stores the record after the last effect. A record in the transaction of the last change stays there, or that change could be
/// repeated.
pub(super) fn record_last(job: &mut Job) {
    let last = last_step(job, Operation::is_effect);
    let Some(last) = last.filter(|last| !job.steps[*last].has(Operation::sets_record)) else {
        return;
    };
    let has_test = job.operations().any(Operation::tests_record);
    for operation in job.steps.iter_mut().flat_map(|step| &mut step.operations) {
        if *operation == Operation::Claim {
            *operation = Operation::SkipIfDone;
        }
    }
    remove(job, Operation::sets_record);
    job.steps.insert(last + 1, Step::of(Operation::MarkDone));
    if !has_test {
        let locks = job
            .steps
            .iter()
            .take_while(|step| step.has(Operation::uses_lock));
        job.steps
            .insert(locks.count(), Step::of(Operation::SkipIfDone));
    }
}

/// Puts `claim` before the first effect. An early record can lose work, so a job gets it only for a step that could otherwise be
/// repeated.
pub(super) fn claim_first(job: &mut Job) {
    let is_at_risk = job.positions().any(|position| {
        job.must_not_repeat(position) && !job.steps[position.step].has(Operation::sets_record)
    });
    let mut steps = job.steps.iter();
    if is_at_risk && let Some(first) = steps.position(|step| step.has(Operation::is_effect)) {
        remove(job, Operation::uses_record);
        job.steps.insert(first, Step::of(Operation::Claim));
    }
}

/// Moves a call, or a change of another store, before the step that records the work or finishes a pending row.
pub(super) fn before_finish(job: &mut Job, index: usize, all: &[Job]) {
    let pending = Vec::from_iter(job.operations().flat_map(Operation::pending_rows));
    let finishes = |operation: &Operation| {
        operation.sets_record()
            || (operation.changed_rows().iter()).any(|row| pending.contains(&row))
    };
    let is_external =
        |operation: &Operation| operation.is_effect() && !is_in_database(operation, all);
    if let Some(finish) = job.steps[..index]
        .iter()
        .position(|step| step.has(finishes))
        && job.steps[index].has(is_external)
        && !(job.steps[finish..index].iter()).any(|step| step.has(Operation::is_read))
    {
        job.steps[finish..=index].rotate_right(1);
    }
}

/// Moves a call that may be lost behind the last change and its `commit`.
pub(super) fn call_last(job: &mut Job, index: usize) {
    let last = last_step(job, |own| own.is_change() || *own == Operation::Commit);
    if let Some(last) = last.filter(|last| *last > index)
        && job.steps[index].has(Operation::may_be_lost)
    {
        job.steps[index..=last].rotate_left(1);
    }
}

/// Puts `delete cache` after the last change of a row that some job caches without a lifetime.
pub(super) fn delete_after_write(job: &mut Job, all: &[Job]) {
    let is_cached = |row: &String| {
        all.iter().any(|other| {
            other.positions().any(|position| {
                other.at(position).fills_permanently() && other.known_rows(position).contains(row)
            })
        })
    };
    if let Some(last) = last_step(job, |operation| {
        operation.changed_rows().iter().any(is_cached)
    }) {
        remove(job, |operation| *operation == Operation::DeleteCache);
        job.steps.insert(last + 1, Step::of(Operation::DeleteCache));
    }
}

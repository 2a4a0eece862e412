//! The edits that move steps, or join them in transactions. None moves a read past a step that acts on it.

use super::{last_step, remove};
use crate::job::{Job, Position, Step};
use crate::operation::Operation;

/// Moves each step of reads into the transaction of the next change, unless a call or the cache needs it sooner.
pub(super) fn join_reads(job: &mut Job) {
    let is_test = |operation: &Operation| {
        operation.is_read() && !operation.is_from_replica() || *operation == Operation::SkipIfDone
    };
    for index in (0..job.steps.len()).rev() {
        let step = &job.steps[index];
        let next =
            (index + 1..job.steps.len()).find(|later| job.steps[*later].has(Operation::uses_reads));
        if let Some(target) = next.filter(|later| job.steps[*later].has(Operation::is_change))
            && step.has(Operation::is_read)
            && step.operations.iter().all(is_test)
        {
            let moved = std::mem::take(&mut job.steps[index].operations);
            job.steps[target].operations.splice(0..0, moved);
        }
    }
}

/// Postpones each change to the next, unless a step between them may rely on it.
pub(super) fn join_writes(job: &mut Job) {
    for index in 0..job.steps.len() {
        let own = &job.steps[index].operations;
        let written = Vec::from_iter(own.iter().flat_map(Operation::changed_rows));
        let is_written =
            |row: &String| job.steps[index].has(|other| other.written_rows().contains(row));
        let may_rely = |other: &Operation| {
            other.is_call()
                || other.uses_cache()
                || other.read_rows().iter().any(|row| written.contains(&row))
                || other.written_rows().iter().any(is_written)
        };
        let later =
            (index + 1..job.steps.len()).take_while(|later| !job.steps[*later].has(may_rely));
        let mut later = later.filter(|later| job.steps[*later].has(Operation::is_change));
        if let Some(target) = later.next().filter(|_| !written.is_empty()) {
            let moved = std::mem::take(&mut job.steps[index].operations);
            job.steps[target].operations.splice(0..0, moved);
            job.steps[target]
                .operations
                .sort_by_key(|operation| *operation != Operation::Claim);
            job.steps[target].operations.dedup_by(merge_rows);
        }
    }
}

/// Adds the rows of a write to the one before it, if they have the same conditions.
fn merge_rows(later: &mut Operation, earlier: &mut Operation) -> bool {
    let mut renamed = later.clone();
    if let Operation::Write { rows, .. } = &mut renamed {
        *rows = earlier.written_rows().to_vec();
    }
    let is_alike = renamed == *earlier;
    match earlier {
        Operation::Write { rows, .. } if is_alike => {
            rows.extend_from_slice(later.written_rows());
            true
        }
        _ => false,
    }
}

pub(super) fn claim_with_write(job: &mut Job) {
    let is_unrepeatable =
        |position: &Position| job.at(*position).is_change() && job.must_not_repeat(*position);
    if let Some(last) = job.positions().filter(is_unrepeatable).last() {
        remove(job, Operation::sets_record);
        job.steps[last.step].operations.insert(0, Operation::Claim);
    }
}

/// A record in the transaction of the last change stays there, or that change could be repeated.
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

/// An early record can lose work, so a job gets it only for a step that could otherwise be repeated.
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

pub(super) fn call_before_record(job: &mut Job) {
    if let Some(record) = job
        .steps
        .iter()
        .position(|step| step.has(Operation::sets_record))
    {
        let without_reads = job.steps[record..]
            .iter()
            .take_while(|step| !step.has(Operation::is_read));
        let end = record + without_reads.count();
        job.steps[record..end].sort_by_key(|step| !step.has(Operation::is_call));
    }
}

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

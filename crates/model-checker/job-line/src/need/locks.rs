//! The conditions on locks, and on the order of the steps around them.
//!
//! A *condition* is a sentence in the report that tells the user what the real system must do for the proof of the jobs to apply to
//! it. A function that builds a condition returns `None` if the jobs do not need that condition. A *key* is the name of a lock. An
//! *advisory lock* is a lock in the database. A *per-unit* key is a separate lock for each request, message or run.

use fencepost_document::wording::joined;
use indexmap::{IndexMap, IndexSet};

use super::proof::{Proof, acts_on_reads, list, modifies, rows_of};
use crate::design::Fault;
use crate::job::{Job, Step};
use crate::operation::{Operation, is_per_unit};

pub(super) fn needs(proof: &Proof) -> Vec<String> {
    let first = [commit(proof), fresh_read(proof)].into_iter().flatten();
    let last = [own_connection(proof), expiry(proof)].into_iter().flatten();
    first.chain(same_keys(proof)).chain(last).collect()
}

fn commit(proof: &Proof) -> Option<String> {
    let mut pairs = IndexSet::new();
    for job in &proof.jobs {
        for (index, step) in job.steps.iter().enumerate() {
            let change = (step.operations.iter())
                .rfind(|own| own.uses_database() && (own.is_change() || own.sets_record()));
            let pair = change.zip(first_after_commit(proof, job, index));
            pairs.extend(pair.map(|(change, next)| format!("`{change}` before `{next}`")));
        }
    }
    (!pairs.is_empty()).then(|| {
        let pairs = joined(pairs.into_iter().collect(), "and");
        format!("Commit {pairs}, even if your framework opens and commits the transaction for you.")
    })
}

/// The first operation that must not happen until this step is committed. There is none if the step can share the
/// transaction of the next change.
fn first_after_commit<'a>(proof: &Proof, job: &'a Job, index: usize) -> Option<&'a Operation> {
    let changed = Vec::from_iter(
        job.steps[index]
            .operations
            .iter()
            .flat_map(Operation::changed_rows),
    );
    let can_skip = |own: &Operation| own.tests_record() || !own.pending_rows().is_empty();
    let matters = |own: &Operation| match own {
        Operation::Lock { is_try, .. } => *is_try,
        Operation::Unlock { key, .. } => {
            (job.operations()).any(|lock| lock.locked_key() == Some(key) && proof.relies_on(lock))
        }
        Operation::Read { rows, .. } if !can_skip(own) && !own.is_from_replica() => {
            !rows.iter().all(|row| changed.contains(&row))
        }
        _ => true,
    };
    let next = job.steps[index + 1..]
        .iter()
        .find(|step| step.has(matters))?;
    let can_share = next.has(Operation::uses_database) && next.has(modifies) && !next.has(can_skip);
    (!can_share).then_some(&next.operations[0])
}

/// Asks that reads do not reuse old data. A job's first read is exempt unless it is part of a change, because it may return the data
/// of any moment since the job has started.
fn fresh_read(proof: &Proof) -> Option<String> {
    let orders = |step: &Step| {
        step.has(|own| !own.uses_lock() || own.locked_key().is_some() && proof.relies_on(own))
    };
    let reads = proof.places().filter(|(job, position, operation)| {
        let is_ordered =
            job.steps[..position.step].iter().any(orders) || job.steps[position.step].has(modifies);
        (operation.is_read() && !operation.is_from_replica()
            || **operation == Operation::SkipIfDone)
            && is_ordered
            && acts_on_reads(job)
            && rows_of(operation).any(|row| proof.is_changed(row))
    });
    let reads = list(reads.map(|(.., operation)| operation), "and")?;
    Some(format!(
        "{reads} must get current data, and must not reuse an earlier fetch, an ORM's cache or an \
         old snapshot."
    ))
}

fn same_keys(proof: &Proof) -> Vec<String> {
    let mut keys = IndexMap::<_, (&Operation, Vec<&String>)>::new();
    for (job, position, operation) in proof.places() {
        for lock in job.held_locks(position.step) {
            let is_shared = lock.locked_key().is_some_and(|key| !is_per_unit(key));
            if is_shared && (proof.relies_on(lock) || operation.has_token()) {
                let (_, rows) = keys.entry(lock.locked_key()).or_insert((lock, Vec::new()));
                rows.extend(operation.rows().filter(|row| proof.is_changed(row)));
            }
        }
    }
    let sentence = |(lock, rows): (&Operation, Vec<&String>)| match list(rows, "or") {
        Some(rows) => format!("All work that takes `{lock}` for {rows} must use the same key."),
        None => format!("All instances of a job must use the same key for `{lock}`."),
    };
    keys.into_values().map(sentence).collect()
}

fn own_connection(proof: &Proof) -> Option<String> {
    let locks = list(
        proof.operations().filter(|own| own.is_advisory_lock()),
        "and",
    )?;
    Some(format!(
        "Take {locks} on the connection that reads and changes that database's rows, and do not \
         let a connection pooler share that connection."
    ))
}

/// Asks that a lock expires if a worker can leave it taken. A `try lock` counts only in a scheduled job. Any other `try lock` only
/// fails or skips while the key is taken, which the search has covered.
fn expiry(proof: &Proof) -> Option<String> {
    let can_be_left = proof.covers_any(&[Fault::Crash, Fault::LostAnswer]);
    let locks = proof.places().filter(|(job, _, lock)| {
        lock.locked_key().is_some_and(|key| {
            !lock.is_advisory_lock()
                && (!lock.is_try() || job.trigger.is_schedule())
                && (can_be_left || job.held_keys(job.steps.len()).contains(&key))
        })
    });
    let locks = list(locks.map(|(.., lock)| lock), "and of")?;
    Some(format!(
        "The key of {locks} must expire, or a crash blocks the job permanently."
    ))
}

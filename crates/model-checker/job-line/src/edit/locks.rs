//! The edits that move `lock` and `unlock`, and the rule that no edit takes a step out of a lock.
//!
//! An *edit* is a small change that the search for a fix tries. A job's *line* is its text, such as
//! `on request: lock; read row; write row; unlock`. A *step* is the part between two semicolons, and has one operation or several
//! operations in one transaction. A *key* is the name of a lock. A lock *covers* the steps between its `lock` and its `unlock`. An
//! operation's *subject* identifies it across edits. A *bare* `unlock` does not name its key.

use std::collections::BTreeMap;

use super::remove;
use super::subject::Subject;
use crate::commit::as_executed;
use crate::job::{Job, Step};
use crate::operation::{Operation, is_per_unit};

fn locks(job: &Job) -> impl Iterator<Item = &Operation> {
    job.operations()
        .filter(|operation| operation.locked_key().is_some())
}

/// Whether each step is still under the keys that covered it. The search cannot tell, because a line leaves out the
/// other code and the other data that a real lock protects.
pub(super) fn still_cover(original: &[Job], edited: &[Job]) -> bool {
    let is_kept = |(before, after): (&Job, &Job)| {
        let (before, after) = (Counts::of(before), Counts::of(after));
        let mut covered = before.inside.keys();
        covered.all(|own| after.outside(own) <= before.outside(own))
    };
    let (original, edited) = (as_executed(original), as_executed(edited));
    let pairs = original.iter().zip(&edited);
    pairs.filter(|(before, after)| before != after).all(is_kept)
}

/// The number of a job's operations with each subject, in total and under each key.
#[derive(Default)]
struct Counts<'a> {
    total: BTreeMap<Subject, usize>,
    inside: BTreeMap<(Subject, &'a str), usize>,
}

impl<'a> Counts<'a> {
    fn of(job: &'a Job) -> Counts<'a> {
        let mut counts = Counts::default();
        for (index, step) in job.steps.iter().enumerate() {
            let keys = job.held_keys(index);
            let operations = step.operations.iter().filter(|own| !own.uses_lock());
            for subject in operations.flat_map(Subject::all_of) {
                for key in &keys {
                    *counts.inside.entry((subject.clone(), key)).or_default() += 1;
                }
                *counts.total.entry(subject).or_default() += 1;
            }
        }
        counts
    }

    /// The number of operations with this subject that this key does not cover.
    fn outside(&self, subject_and_key: &(Subject, &'a str)) -> usize {
        self.total.get(&subject_and_key.0).unwrap_or(&0)
            - self.inside.get(subject_and_key).unwrap_or(&0)
    }
}

/// If the job nests locks, makes it take all of them at its first `lock`, in the order of their keys. This prevents a deadlock.
pub(super) fn sort_keys(job: &mut Job) {
    let first = job
        .steps
        .iter()
        .position(|step| step.locked_key().is_some());
    if let Some(first) = first.filter(|_| job.nests_locks()) {
        let mut sorted = Vec::from_iter(locks(job).cloned().map(Step::of));
        sorted.sort_by(|one, other| one.locked_key().cmp(&other.locked_key()));
        sorted.dedup();
        remove(job, |operation| operation.locked_key().is_some());
        job.steps.splice(first..first, sorted);
    }
}

/// Changes the key of this `lock` in every job, because a lock in the database does not exclude a lock outside it.
/// A lock whose tokens are in use stays where it is.
pub(super) fn move_to_database(jobs: &mut [Job], lock: &Operation) {
    let takes_it = |job: &&mut Job| locks(job).any(|own| own.locked_key() == lock.locked_key());
    let takers = jobs.iter_mut().filter(takes_it);
    for job in takers.filter(|job| !job.operations().any(Operation::has_token)) {
        for operation in job.steps.iter_mut().flat_map(|step| &mut step.operations) {
            if let Operation::Lock {
                key, in_database, ..
            } = operation
            {
                *in_database |= Some(key.as_str()) == lock.locked_key();
            }
        }
    }
}

/// Extends a lock over a step that no lock covers. A job uses its first key, or else the first key that the jobs share.
pub(super) fn cover(job: &mut Job, step: usize, all: &[Job]) {
    if !job.held_keys(step).is_empty() || job.steps[step].has(Operation::uses_lock) {
        return;
    }
    let is_shared = |lock: &&Operation| !lock.locked_key().is_some_and(is_per_unit);
    let shared = all.iter().flat_map(locks).find(is_shared);
    let lock = locks(job).next().cloned().unwrap_or(Operation::Lock {
        key: (shared.and_then(Operation::locked_key).unwrap_or_default()).to_owned(),
        is_try: false,
        in_database: shared.is_some_and(Operation::is_advisory_lock),
    });
    let key = lock.locked_key().unwrap_or_default();
    let unlock = job
        .operations()
        .find(|operation| operation.unlocked_key() == Some(key));
    let unlock = unlock.cloned().unwrap_or(Operation::Unlock {
        key: key.to_owned(),
        is_bare: key.is_empty(),
    });
    let covered = (0..job.steps.len()).filter(|other| job.held_keys(*other).contains(&key));
    let (first, last) = covered.fold((step, step), |(first, last), other| {
        (first.min(other), last.max(other))
    });
    remove(job, |operation| {
        operation.locked_key().or(operation.unlocked_key()) == Some(key)
    });
    job.steps.insert(last + 1, Step::of(unlock));
    job.steps.insert(first, Step::of(lock));
}

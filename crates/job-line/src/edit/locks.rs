//! The edits that move `lock` and `unlock`.

use super::remove;
use crate::job::{Job, Step};
use crate::operation::{Operation, is_per_unit};

fn locks(job: &Job) -> impl Iterator<Item = &Operation> {
    job.operations()
        .filter(|operation| operation.locked_key().is_some())
}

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

/// Each result covers one more step of a chosen job, all of its steps, or all steps of all chosen jobs. A job uses its
/// first key, or else the first that the jobs share.
pub(super) fn under_lock(jobs: &[Job], is_chosen: fn(&Job) -> bool) -> Vec<Vec<Job>> {
    let is_shared = |lock: &&Operation| !lock.locked_key().is_some_and(is_per_unit);
    let first = jobs.iter().flat_map(locks).find(is_shared);
    let key = first.and_then(Operation::locked_key);
    let shared = Operation::Lock {
        key: key.unwrap_or_default().to_owned(),
        is_try: false,
        in_database: first.is_some_and(Operation::is_advisory_lock),
    };
    let (mut results, mut all) = (Vec::new(), jobs.to_vec());
    for (index, job) in jobs.iter().enumerate().filter(|(_, job)| is_chosen(job)) {
        let lock = locks(job).next().unwrap_or(&shared);
        let is_outside = |step: &usize| {
            job.held_keys(*step).is_empty() && !job.steps[*step].has(Operation::uses_lock)
        };
        let outside = Vec::from_iter((0..job.steps.len()).filter(is_outside));
        for steps in outside
            .chunks(1)
            .chain([&outside[..]])
            .filter(|steps| !steps.is_empty())
        {
            let mut changed = jobs.to_vec();
            cover(&mut changed[index], lock, steps);
            all[index] = changed[index].clone();
            results.push(changed);
        }
    }
    results.push(all);
    results
}

/// Holds the key once, from the first to the last of these steps and of those that it has covered.
fn cover(job: &mut Job, lock: &Operation, steps: &[usize]) {
    let key = lock.locked_key().unwrap_or_default();
    let is_covered = |step: &usize| steps.contains(step) || job.held_keys(*step).contains(&key);
    let covered = Vec::from_iter((0..job.steps.len()).filter(is_covered));
    let unlock = job
        .operations()
        .find(|operation| operation.unlocked_key() == Some(key));
    let unlock = unlock.cloned().unwrap_or(Operation::Unlock {
        key: key.to_owned(),
        is_bare: key.is_empty(),
    });
    if let (Some(first), Some(last)) = (covered.first(), covered.last()) {
        remove(job, |operation| {
            operation.locked_key().or(operation.unlocked_key()) == Some(key)
        });
        job.steps.insert(last + 1, Step::of(unlock));
        job.steps.insert(*first, Step::of(lock.clone()));
    }
}

//! The edit that introduces a transactional outbox. Instead of making an external call, a job inserts a row in the transaction of
//! its last change. A second job, the *sender*, makes the call later.
//!
//! An *edit* is a small modification of a job that the search for a fix tries. A *change* is an operation that modifies a row,
//! and a *key* is the name of a lock.

use super::{Edit, last_step};
use crate::job::{Job, Position, Step};
use crate::operation::{Operation, is_per_unit};
use crate::place::Place;
use crate::trigger::Trigger;

/// Returns the jobs, followed by one sender without steps for each job. The function `add` expects this layout in `slots`.
pub(super) fn with_empty_senders(jobs: &[Job]) -> Vec<Job> {
    let sender = Job {
        trigger: Trigger::ScheduleWithRetry,
        steps: Vec::new(),
    };
    [jobs, &vec![sender; jobs.len()]].concat()
}

/// Moves the call at `position` in the job `index` to that job's sender, in front of the calls that are already there. The outbox
/// row joins the job's last change, so a call that depends on a read after that change cannot move.
pub(super) fn add(edit: Edit, slots: &mut [Job], index: usize, position: Position) {
    let name = free_name(slots);
    let (jobs, senders) = slots.split_at_mut(slots.len() / 2);
    let (Some(job), Some(sender)) = (jobs.get_mut(index), senders.get_mut(index)) else {
        return;
    };
    let Some(commit) = last_step(job, Operation::is_change) else {
        return;
    };
    // `OutboxBeforeCall` applies only to a call before the last change, and `Outbox` only to the other calls.
    if !job.at(position).is_call()
        || (edit == Edit::OutboxBeforeCall) != (position.step < commit)
        || (commit + 1..position.step).any(|step| job.steps[step].has(Operation::is_read))
    {
        return;
    }
    // For the job's first call that moves, create the sender's steps and the outbox row.
    if sender.steps.is_empty() {
        sender.steps = [Operation::SkipIfDone, Operation::MarkDone]
            .map(Step::of)
            .into();
        job.steps[commit].operations.push(Operation::Change {
            verb: "insert",
            rows: Vec::from_iter(name),
            place: Place::default(),
        });
    }
    for lock in job.held_locks(position.step).into_iter().rev() {
        surround(sender, lock);
    }
    // The call goes directly after the sender's `skip if done`.
    let test = last_step(sender, Operation::tests_record).unwrap_or_default();
    sender
        .steps
        .insert(test + 1, job.steps.remove(position.step));
}

/// The first of the names `outbox`, `outbox2` and so on that no job uses for a row.
fn free_name(jobs: &[Job]) -> Option<String> {
    let rows = jobs.iter().flat_map(Job::operations);
    let rows = Vec::from_iter(rows.flat_map(Operation::rows));
    let numbered = (2..).map(|number| format!("outbox{number}"));
    (["outbox".to_owned()].into_iter().chain(numbered)).find(|name| !rows.contains(&name))
}

/// Puts `lock` and `unlock` around the sender's steps, for a lock that the job held during the call. It does nothing if the
/// sender already takes that lock, or if the lock is per message or per request, because the sender cannot take such a lock.
fn surround(sender: &mut Job, lock: &Operation) {
    let key = lock.locked_key().unwrap_or_default().to_owned();
    if is_per_unit(&key)
        || sender
            .granted_keys(sender.steps.len())
            .any(|own| own == key)
    {
        return;
    }
    let unlock = Operation::Unlock {
        key: key.clone(),
        is_bare: true,
    };
    let lock = Operation::Lock {
        key,
        is_try: false,
        in_database: lock.is_advisory_lock(),
    };
    sender.steps.insert(0, Step::of(lock));
    sender.steps.push(Step::of(unlock));
}

//! The transactional outbox: a job commits its calls as a row, and another job makes them.

use super::{Edit, last_step, remove};
use crate::job::{Job, Step};
use crate::operation::Operation;
use crate::place::Place;
use crate::trigger::Trigger;

/// The step whose transaction gets the row. `None` if there is no call, or if one acts on a later read.
fn commit(job: &Job) -> Option<usize> {
    let (change, call) = (
        last_step(job, Operation::is_change)?,
        last_step(job, Operation::is_call)?,
    );
    let acts_on_later_read = (change + 1..call).any(|step| job.steps[step].has(Operation::is_read));
    (!acts_on_later_read).then_some(change)
}

/// Which of the two edits [`add`] is for these jobs.
pub(super) fn edit_for(jobs: &[Job]) -> Edit {
    let calls_first = |job: &Job| {
        let earlier = &job.steps[..commit(job).unwrap_or(0)];
        earlier.iter().any(|step| step.has(Operation::is_call))
    };
    if jobs.iter().any(calls_first) {
        Edit::OutboxBeforeCall
    } else {
        Edit::Outbox
    }
}

/// Each job with calls gets an outbox of its own.
pub(super) fn add(jobs: &[Job]) -> Vec<Job> {
    let is_free = |name: &String| {
        let mut rows = jobs
            .iter()
            .flat_map(Job::operations)
            .flat_map(Operation::rows);
        rows.all(|row| row != name)
    };
    let numbered = (2..).map(|number| format!("outbox{number}"));
    let mut names = ["outbox".to_owned()]
        .into_iter()
        .chain(numbered)
        .filter(is_free);
    let (mut changed, mut senders) = (jobs.to_vec(), Vec::new());
    for job in &mut changed {
        let Some(commit) = commit(job) else { continue };
        let mut steps = vec![Operation::SkipIfDone];
        for mut operation in job.operations().cloned() {
            if let Operation::Call { with_key, .. } = &mut operation {
                *with_key = true;
                steps.push(operation);
            }
        }
        steps.push(Operation::MarkDone);
        senders.push(Job {
            trigger: Trigger::ScheduleWithRetry,
            steps: steps.into_iter().map(Step::of).collect(),
        });
        remove(job, Operation::is_call);
        job.steps[commit].operations.push(Operation::Change {
            verb: "insert",
            rows: Vec::from_iter(names.next()),
            place: Place::default(),
        });
    }
    [changed, senders].concat()
}

//! [`Restatement`]: a line that says more about the same code. The defaults assume the worst, so a correct job can fail
//! because its line says too little.
//!
//! Only the user knows whether one is true. It is therefore a question, and never a fix.

use fencepost_document::wording::listed;

use crate::edit::{Edit, is_valid};
use crate::job::{Job, Position};
use crate::operation::Operation;

#[derive(Clone, Debug)]
pub struct Restatement {
    /// The lines are true if the answer is yes.
    pub question: String,
    pub jobs: Vec<Job>,
}

/// A restatement of one job.
struct OfJob {
    question: String,
    job: Job,
}

impl Restatement {
    /// The likeliest first. Only a search says whether one ends a harm.
    pub fn all(jobs: &[Job]) -> Vec<Restatement> {
        let of_edit = |edit: Edit, question: &'static str| {
            let results = edit.apply(jobs).into_iter();
            results.map(move |jobs| Restatement {
                question: question.to_owned(),
                jobs,
            })
        };
        let of_kind = |restate: fn(&Job, Position) -> Vec<OfJob>| {
            let mut all = Vec::new();
            for (index, job) in jobs.iter().enumerate() {
                for OfJob { question, job } in
                    job.positions().flat_map(|position| restate(job, position))
                {
                    let mut jobs = jobs.to_vec();
                    jobs[index] = job;
                    all.extend(is_valid(&mut jobs).then_some(Restatement { question, jobs }));
                }
            }
            all
        };
        let mut all = of_kind(pending);
        all.extend(of_edit(
            Edit::WaitForLock,
            "Is a message delivered again if its lock is taken?",
        ));
        all.extend(of_kind(other_change));
        all.extend(of_edit(Edit::AddKey, "Are the calls harmless to repeat?"));
        all.extend(of_kind(later_read));
        all.extend(of_kind(fetch));
        all
    }
}

fn replaced(job: &Job, position: Position, operation: Operation) -> Job {
    let mut job = job.clone();
    job.steps[position.step].operations[position.operation] = operation;
    job
}

/// A read that is followed by a change of one of its rows.
fn pending(job: &Job, position: Position) -> Vec<OfJob> {
    let mut read = job.at(position).clone();
    let finishes = |later: Position| {
        let mut changed = job.at(later).changed_rows().iter();
        // A row that is added to is never finished.
        !job.at(later).is_additive()
            && changed.any(|row| job.last_read(row, later) == Some(position))
    };
    match &mut read {
        Operation::Read { is_pending, .. } if !*is_pending && job.positions().any(finishes) => {
            *is_pending = true;
        }
        _ => return Vec::new(),
    }
    vec![OfJob {
        question: format!(
            "Does `{}` leave out the rows that are finished?",
            job.at(position)
        ),
        job: replaced(job, position, read),
    }]
}

/// A blind write.
fn other_change(job: &Job, position: Position) -> Vec<OfJob> {
    let (write, rows) = (job.at(position), job.overwritten_rows(position));
    let restated = |(verb, question)| OfJob {
        question,
        job: replaced(
            job,
            position,
            Operation::Change {
                verb,
                rows: rows.to_vec(),
                place: write.place().cloned().unwrap_or_default(),
            },
        ),
    };
    let choices = [
        ("insert", format!("Does `{write}` add a new row?")),
        (
            "set",
            format!("Does every worker store the same value with `{write}`?"),
        ),
    ];
    choices
        .into_iter()
        .filter(|_| !rows.is_empty())
        .map(restated)
        .collect()
}

/// A step of reads alone, which moves behind the first step that acts on it.
fn later_read(job: &Job, position: Position) -> Vec<OfJob> {
    let step = &job.steps[position.step];
    let rows = Vec::from_iter(step.operations.iter().flat_map(Operation::read_rows));
    let is_plain = step
        .operations
        .iter()
        .all(|operation| operation.is_read() && operation.pending_rows().is_empty());
    let builds_on = |operation: &Operation| {
        operation.fills_cache()
            || operation
                .changed_rows()
                .iter()
                .any(|row| rows.contains(&row))
    };
    let acting =
        (position.step..job.steps.len()).find(|later| job.steps[*later].has(Operation::uses_reads));
    let acting = acting
        .filter(|later| position.operation == 0 && is_plain && !job.steps[*later].has(builds_on));
    Vec::from_iter(acting.map(|acting| {
        let mut moved = job.clone();
        moved.steps[position.step..=acting].rotate_left(1);
        OfJob {
            question: format!(
                "Is `{}` independent of {}?",
                job.steps[acting],
                listed(&rows, "and")
            ),
            job: moved,
        }
    }))
}

/// A call whose answer a later change can use.
fn fetch(job: &Job, position: Position) -> Vec<OfJob> {
    let is_used = job.steps[position.step..]
        .iter()
        .any(|later| later.has(Operation::is_change));
    let is_plain = matches!(
        job.at(position),
        Operation::Call {
            verb: "call",
            with_key: false,
            ..
        }
    );
    Vec::from_iter((is_plain && is_used).then(|| {
        let mut shorter = job.clone();
        let call = shorter.steps.remove(position.step);
        OfJob {
            question: format!("Does `{call}` only fetch data?"),
            job: shorter,
        }
    }))
}

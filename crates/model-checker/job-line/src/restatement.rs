//! [`Restatement`]: a more precise line for the same code. A step assumes the worst, so a correct job can fail because its
//! line says too little.
//!
//! Only the user knows whether a restatement is true. It is therefore a question, and never a fix.
//!
//! A job's *line* is its text, such as `on request: lock; read row; write row; unlock`. A *step* is the part between two semicolons,
//! and has one operation or several operations in one transaction. A write is *blind* if the job has not read the row before.

use fencepost_document::wording::listed;

use crate::edit::{Edit, Revision, is_valid};
use crate::job::{Job, Position};
use crate::operation::Operation;

#[derive(Clone, Debug)]
pub struct Restatement {
    /// The question for the user. The restated jobs describe the user's code if the answer is yes.
    pub question: String,
    pub jobs: Vec<Job>,
}

/// A restatement of one job.
struct OfJob {
    question: String,
    job: Job,
}

impl Restatement {
    /// The wordings of each kind of question, with the most useful kind first. Only a search says whether a restatement ends a violation.
    pub fn by_kind(jobs: &[Job]) -> Vec<Vec<Restatement>> {
        let of_kind = |restate: fn(&Job) -> Vec<OfJob>| {
            let mut all = Vec::new();
            for (index, job) in jobs.iter().enumerate() {
                for OfJob { question, job } in restate(job) {
                    let mut jobs = jobs.to_vec();
                    jobs[index] = job;
                    all.extend(is_valid(&mut jobs).then_some(Restatement { question, jobs }));
                }
            }
            all
        };
        let waiting = Revision::unchanged(jobs).with(&[Edit::WaitForLock]);
        let waiting = waiting.map(|revision| Restatement {
            question: "Is a message delivered again if another worker holds its lock?".to_owned(),
            jobs: revision.jobs,
        });
        vec![
            of_kind(same_value),
            of_kind(|job| each(job, skip_when_done)),
            Vec::from_iter(waiting),
            of_kind(|job| each(job, new_row)),
            of_kind(|job| each(job, addition)),
            of_kind(|job| each(job, later_read)),
        ]
    }
}

fn each(job: &Job, restate: fn(&Job, Position) -> Option<OfJob>) -> Vec<OfJob> {
    Vec::from_iter(job.positions().filter_map(|own| restate(job, own)))
}

/// Turns the writes at these positions into changes with another verb.
fn with_verb(job: &Job, writes: &[Position], verb: &'static str) -> Job {
    let mut job = job.clone();
    for position in writes {
        let operation = &mut job.steps[position.step].operations[position.operation];
        *operation = Operation::Change {
            verb,
            rows: operation.written_rows().to_vec(),
            place: operation.place().cloned().unwrap_or_default(),
        };
    }
    job
}

/// The unconditional writes that can be a `set`, because no plain read of their rows comes before them.
fn settable(job: &Job) -> Vec<Position> {
    let is_settable = |position: &Position| {
        let write = job.at(*position);
        let mut reads = write.rows().filter_map(|row| job.last_read(row, *position));
        write.is_write()
            && !write.compares()
            && reads.all(|read| !job.at(read).pending_rows().is_empty())
    };
    job.positions().filter(is_settable).collect()
}

/// Asks about each write, and then about all writes together.
fn same_value(job: &Job) -> Vec<OfJob> {
    let writes = settable(job);
    let restated = |writes: &[Position]| OfJob {
        question: format!(
            "Does every worker store the same value with {}?",
            listed(writes.iter().map(|own| job.at(*own).to_string()), "and")
        ),
        job: with_verb(job, writes, "set"),
    };
    let together = (writes.len() > 1).then_some(&writes[..]);
    writes.chunks(1).chain(together).map(restated).collect()
}

/// Asks whether a read is really a `read pending`, if a change of its row follows.
fn skip_when_done(job: &Job, read: Position) -> Option<OfJob> {
    let finishes = |later: &Position| {
        let mut rows = job.at(*later).changed_rows().iter();
        !job.at(*later).has_verb(&["increment", "decrement"])
            && rows.any(|row| job.last_read(row, *later) == Some(read))
    };
    let change = job.at(job.positions().find(finishes)?);
    let mut pending = job.clone();
    if let Operation::Read { is_pending, .. } =
        &mut pending.steps[read.step].operations[read.operation]
    {
        *is_pending = true;
    }
    (pending != *job).then(|| OfJob {
        question: format!("Does the job skip its work once `{change}` is done?"),
        job: pending,
    })
}

/// Asks whether a blind write is really an `insert`.
fn new_row(job: &Job, position: Position) -> Option<OfJob> {
    (!job.overwritten_rows(position).is_empty()).then(|| OfJob {
        question: format!("Does `{}` add a new row?", job.at(position)),
        job: with_verb(job, &[position], "insert"),
    })
}

/// Asks whether a read-modify-write of one row is really an `increment`, if no other step can depend on its read.
fn addition(job: &Job, position: Position) -> Option<OfJob> {
    let [row] = job.at(position).written_rows() else {
        return None;
    };
    let read = job.last_read(row, position)?;
    let is_dependent = |other: &Position| *other > read && job.at(*other).uses_reads();
    if job.at(read).read_rows().len() > 1
        || !job.at(read).pending_rows().is_empty()
        || job.positions().filter(is_dependent).count() > 1
    {
        return None;
    }
    let mut atomic = with_verb(job, &[position], "increment");
    let removed = atomic.steps[read.step].operations.remove(read.operation);
    // The line may state the row's place only in the read.
    let index = position.operation - usize::from(read.step == position.step);
    let (place, stated) = (
        atomic.steps[position.step].operations[index].place_mut()?,
        removed.place()?,
    );
    place.per = place.per.or(stated.per);
    place.store = place.store.take().or_else(|| stated.store.clone());
    Some(OfJob {
        question: format!(
            "Does the job only add an amount to `{row}`, without testing its value, so that the store can do the addition?"
        ),
        job: atomic,
    })
}

/// For a step that only reads, asks whether the first step that may depend on it is really independent. The restatement moves the
/// reads after that step.
fn later_read(job: &Job, position: Position) -> Option<OfJob> {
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
        .filter(|later| position.operation == 0 && is_plain && !job.steps[*later].has(builds_on))?;
    let mut moved = job.clone();
    moved.steps[position.step..=acting].rotate_left(1);
    Some(OfJob {
        question: format!(
            "Is `{}` independent of {}?",
            job.steps[acting],
            listed(&rows, "and")
        ),
        job: moved,
    })
}

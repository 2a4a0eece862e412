//! Rejects the steps that have no meaning where they stand, and jobs beyond the size limits.

use std::collections::BTreeSet;

use crate::job::{Job, Position, Trigger};
use crate::operation::{Operation, is_per_piece, with_key_name};

/// These keep the translation within the limits of the language, and the sets of the search within their words.
pub(crate) const MAX_JOBS: usize = 8;
const MAX_OPERATIONS: usize = 64;
const MAX_KEYS: usize = 8;
pub(crate) const MAX_ROWS: usize = 12;

pub(crate) struct Violation {
    pub job: usize,
    pub position: Position,
    pub problem: Problem,
}

pub(crate) struct Problem {
    pub title: String,
    pub help: String,
}

pub(crate) fn problem(title: impl Into<String>, help: impl Into<String>) -> Option<Problem> {
    Some(Problem {
        title: title.into(),
        help: help.into(),
    })
}

/// The first in the order of the lines.
pub(crate) fn first_violation(jobs: &[Job]) -> Option<Violation> {
    let mut size = Size::default();
    for (index, job) in jobs.iter().enumerate() {
        for position in job.positions() {
            let found = size
                .add(index, job.at(position))
                .or_else(|| in_transaction(job, position))
                .or_else(|| of_place(&jobs[..index], job, position))
                .or_else(|| in_order(job, position))
                .or_else(|| step_as_row(jobs, job.at(position)))
                .or_else(|| of_token(&jobs[..index], job, position));
            if let Some(problem) = found {
                return Some(Violation {
                    job: index,
                    position,
                    problem,
                });
            }
        }
    }
    None
}

#[derive(Default)]
struct Size<'a> {
    operations: usize,
    keys: BTreeSet<&'a str>,
    rows: BTreeSet<&'a String>,
}

impl<'a> Size<'a> {
    fn add(&mut self, job: usize, operation: &'a Operation) -> Option<Problem> {
        self.operations += 1;
        self.keys.extend(operation.locked_key());
        self.rows.extend(operation.rows());
        let beyond = |count: usize, limit: usize, noun: &str| {
            (count > limit).then(|| format!("one check takes at most {limit} {noun}"))
        };
        let title = beyond(job + 1, MAX_JOBS, "jobs")
            .or_else(|| beyond(self.operations, MAX_OPERATIONS, "steps"))
            .or_else(|| beyond(self.keys.len(), MAX_KEYS, "keys"))
            .or_else(|| beyond(self.rows.len(), MAX_ROWS, "rows"))?;
        problem(title, "check separately the parts that share nothing")
    }
}

fn in_transaction(job: &Job, position: Position) -> Option<Problem> {
    let (step, operation) = (&job.steps[position.step], job.at(position));
    let so_far = step.operations[..=position.operation].iter();
    let written = Vec::from_iter(so_far.flat_map(Operation::written_rows));
    let is_repeated = |row: &&&String| written.iter().filter(|other| other == row).count() > 1;
    if let Some(row) = written.iter().find(is_repeated) {
        return problem(
            format!("one step writes `{row}` twice"),
            "name the row once",
        );
    }
    let is_changed = |row: &&String| {
        let mut earlier = step.operations[..position.operation].iter();
        earlier.any(|other| other.changed_rows().contains(row))
    };
    if let Some(row) = operation.pending_rows().iter().find(is_changed) {
        return problem(
            format!("`{operation}` follows a change of `{row}` in the same transaction"),
            "put the read first",
        );
    }
    if !operation.uses_database() && step.operations.len() > 1 {
        return problem(
            format!("`{operation}` cannot be part of a transaction"),
            "`and` joins only steps of the database itself; write `;` instead",
        );
    }
    None
}

/// The model has one lock for each key, but a lock in the database does not exclude one outside it.
fn of_place(earlier: &[Job], job: &Job, position: Position) -> Option<Problem> {
    let operation = job.at(position);
    let key = operation.locked_key()?;
    let sharing = earlier.iter().filter(|_| !is_per_piece(key));
    let other = (sharing.flat_map(Job::operations))
        .chain(job.before(position).map(|other| job.at(other)))
        .filter(|other| other.locked_key() == Some(key))
        .find(|other| other.is_advisory_lock() != operation.is_advisory_lock())?;
    problem(
        format!("`{operation}` and `{other}` are two locks with one key"),
        "they do not exclude each other, so name another key for one. If they are one lock, write both alike",
    )
}

fn in_order(job: &Job, position: Position) -> Option<Problem> {
    let (held, operation) = (job.held_keys(position.step), job.at(position));
    match operation {
        Operation::Lock { key, .. }
            if is_per_piece(key) && *key != format!("per {}", job.trigger.word()) =>
        {
            problem(
                format!("a job `on {}` cannot lock {key}", job.trigger.word()),
                if job.trigger == Trigger::Schedule {
                    "all its workers have the same run, so write a plain `lock`".to_owned()
                } else {
                    format!("write `lock per {}`", job.trigger.word())
                },
            )
        }
        Operation::Lock { key, .. } if held.contains(&key.as_str()) => problem(
            format!("`{operation}` would wait for the job's own lock"),
            format!(
                "write `{}` before it, or name another key",
                with_key_name("unlock", key)
            ),
        ),
        Operation::Unlock { key, .. } if !held.contains(&key.as_str()) => problem(
            format!("`{operation}` releases a lock that the job does not hold"),
            match held.last() {
                Some(other) => format!("write `{}`", with_key_name("unlock", other)),
                None => format!("write `{}` before it", with_key_name("lock", key)),
            },
        ),
        Operation::Write {
            if_unchanged: true, ..
        } => {
            let row = job.blind_rows(position).next()?;
            problem(
                format!("`if unchanged` needs a read of `{row}`"),
                format!("write `read {row}` before it"),
            )
        }
        Operation::FillCache if job.known_rows(position).is_empty() => problem(
            "`fill cache` needs a read to copy",
            "write `read row` before it",
        ),
        _ if operation.uses_record() && !job.trigger.retries() => problem(
            format!("`{operation}` needs a record of the work, and a request has none"),
            "if the same work can be attempted again, begin with `on message:` or `on schedule:`",
        ),
        _ => None,
    }
}

/// `write row, claim` means two steps, unless the jobs show elsewhere that `claim` is a row.
fn step_as_row(jobs: &[Job], operation: &Operation) -> Option<Problem> {
    let is_step = |row: &&String| ["claim", "lock", "unlock"].contains(&row.as_str());
    let uses = |row: &String| {
        let all = jobs.iter().flat_map(Job::operations);
        all.flat_map(Operation::rows)
            .filter(|other| *other == row)
            .count()
    };
    let row = operation
        .rows()
        .skip(1)
        .filter(is_step)
        .find(|row| uses(row) == 1)?;
    problem(
        format!("`{row}` is a step, but follows a comma"),
        "separate the steps with `;`. If it is a row, name it first",
    )
}

/// Only the tokens of one key have an order.
fn of_token(earlier: &[Job], job: &Job, position: Position) -> Option<Problem> {
    let operation = Some(job.at(position)).filter(|operation| operation.has_token())?;
    let keys = |job: &Job| BTreeSet::from_iter(job.granted_keys(job.steps.len()).map(String::from));
    let shares_row = |other: &Operation| {
        other.has_token()
            && other
                .rows()
                .any(|row| operation.rows().any(|own| own == row))
    };
    let has_other_key =
        |other: &Job| other.operations().any(shares_row) && keys(other) != keys(job);
    if operation.is_from_replica() {
        problem(
            "a replica cannot store a token",
            "leave out `from replica` or `with token`",
        )
    } else if job.held_keys(position.step).is_empty() {
        problem(
            "`with token` needs the lock",
            "put the step between `lock` and `unlock`",
        )
    } else if keys(job).len() > 1
        || keys(job).iter().any(|key| is_per_piece(key))
        || earlier.iter().any(has_other_key)
    {
        problem(
            "`with token` needs a single key, since the tokens of different keys have no order",
            "use one key, or read the row and write it `if unchanged`",
        )
    } else {
        None
    }
}

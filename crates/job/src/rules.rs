//! Rejects the steps that have no meaning where they stand, and jobs beyond the size limits.

use std::collections::BTreeSet;

use crate::job::{Job, Operation, Position, with_key_name};

/// These keep the translation within the limits of the language.
const MAX_JOBS: usize = 8;
const MAX_OPERATIONS: usize = 64;
const MAX_KEYS: usize = 8;
const MAX_ROWS: usize = 12;

pub(crate) struct Violation {
    pub job: usize,
    pub position: Position,
    pub problem: Problem,
}

pub(crate) struct Problem {
    pub title: String,
    pub help: String,
}

fn problem(title: impl Into<String>, help: impl Into<String>) -> Option<Problem> {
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
                .or_else(|| in_order(job, position))
                .or_else(|| misspelt_row(jobs, job, position))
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
    let is_outside = operation.is_call()
        || operation.uses_lock()
        || operation.uses_cache()
        || operation.is_from_replica();
    if is_outside && step.operations.len() > 1 {
        return problem(
            format!("`{operation}` cannot be part of a transaction"),
            "`and` joins only steps of the database itself; write `;` instead",
        );
    }
    None
}

fn in_order(job: &Job, position: Position) -> Option<Problem> {
    let (held, operation) = (job.held_keys(position.step), job.at(position));
    match operation {
        Operation::Lock { key } if held.contains(&key.as_str()) => problem(
            format!("`{operation}` would wait for the job's own lock"),
            format!(
                "write `{}` before it, or name another key",
                with_key_name("unlock", key)
            ),
        ),
        Operation::Unlock { key } if !held.contains(&key.as_str()) => problem(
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
        Operation::FillCache if job.last_read_row(position).is_none() => problem(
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

/// A misspelt row would make its write blind, and hide a lost update.
fn misspelt_row(jobs: &[Job], job: &Job, position: Position) -> Option<Problem> {
    /// Shorter names are often alike on purpose.
    const MIN_LETTERS: usize = 5;
    let all = || jobs.iter().flat_map(Job::operations);
    let is_read = |row: &String| all().any(|other| other.read_rows().contains(row));
    let is_written = |row: &String| all().any(|other| other.written_rows().contains(row));
    job.blind_rows(position)
        .filter(|row| !is_read(row))
        .find_map(|row| {
            let read = job.operations().flat_map(Operation::read_rows);
            let mut read = read.filter(|other| !is_written(other) && stem(other) != stem(row));
            let meant = read.find(|other| {
                other.chars().count() >= MIN_LETTERS && strsim::damerau_levenshtein(row, other) == 1
            })?;
            problem(
                format!("`{row}` is never read, and `{meant}` is never written"),
                format!(
                    "did you mean `{meant}`? If they are two rows, give them names that differ more"
                ),
            )
        })
}

/// "account" for `account2` and for `account-b`.
fn stem(name: &str) -> &str {
    let numbered = name
        .rsplit_once(['-', '_', '.'])
        .filter(|(_, last)| last.chars().count() == 1);
    numbered
        .map_or(name, |(stem, _)| stem)
        .trim_end_matches(char::is_numeric)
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
    } else if keys(job).len() > 1 || earlier.iter().any(has_other_key) {
        problem(
            "`with token` needs a single key, since the tokens of different keys have no order",
            "use one key, or read the row and write it `if unchanged`",
        )
    } else {
        None
    }
}

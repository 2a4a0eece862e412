//! Finds the reads and the caches that no search can judge, because the jobs leave out their other half.
//!
//! A misspelt row is such a case: in `read user; write users`, the write is blind, and so can lose no update.
//!
//! Such a gap is called an *omission*. For example, a job reads a row that no job changes, or deletes a cache that no job fills. The
//! jobs are still searched, but the check cannot pass. A write is *blind* if the job has not read the row before.

use crate::job::{Job, Position};
use crate::operation::Operation;
use crate::parse::help::for_option_of_lock;
use crate::problem::{Problem, problem};
use crate::rules::Violation;

/// Returns the omissions in the order of the lines, with at most one omission for each row.
pub(crate) fn all(jobs: &[Job]) -> Vec<Violation> {
    let mut found = Vec::<Violation>::new();
    for (index, job) in jobs.iter().enumerate() {
        for position in job.positions() {
            let rows = job.at(position).read_rows().iter();
            let problems = rows.filter_map(|row| constant_row(jobs, job, position, row));
            for problem in problems.chain(empty_cache(jobs, job.at(position))) {
                if found
                    .iter()
                    .all(|known| known.problem.title != problem.title)
                {
                    found.push(Violation {
                        job: index,
                        position,
                        problem,
                    });
                }
            }
        }
    }
    found
}

/// The words that are valid names, but that the user has probably meant as a step or as an option.
pub(crate) fn ambiguities(jobs: &[Job]) -> Vec<Violation> {
    let mut found = Vec::new();
    for (index, job) in jobs.iter().enumerate() {
        for position in job.positions() {
            let operation = job.at(position);
            let problem = step_as_row(jobs, operation).or_else(|| option_as_key(operation));
            found.extend(problem.map(|problem| Violation {
                job: index,
                position,
                problem,
            }));
        }
    }
    found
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
        format!("`{row}` is the name of a step, but after a comma it is read as a row"),
        "separate the steps with `;`. If it really is a row, put it first in the list",
    )
}

fn option_as_key(operation: &Operation) -> Option<Problem> {
    let key = operation.locked_key()?;
    problem(
        format!(
            "`{key}` would be read as the name of a lock, because `lock` does not take options"
        ),
        for_option_of_lock(key)?,
    )
}

/// Reports a read of a row that no job changes, if a later operation of the job may depend on that read.
fn constant_row(jobs: &[Job], job: &Job, read: Position, row: &String) -> Option<Problem> {
    let changes = |row: &String| jobs.iter().any(|other| other.changes(row));
    let is_misspelling = |other: &String| other.trim_suffix('s') == row.trim_suffix('s');
    let relies_on_it = |later: &Position| {
        let operation = job.at(*later);
        job.blind_rows(*later).next().is_some()
            || operation.changed_rows().iter().any(is_misspelling)
            || operation.fills_permanently()
            || (operation.is_additive() || operation.is_call() && !operation.has_key())
                && !job.known_rows(*later).into_iter().any(changes)
    };
    let mut later = job
        .positions()
        .filter(|position| *position > read && !changes(row));
    let dependent = job.at(later.find(relies_on_it)?);
    problem(
        format!(
            "no job changes `{row}`, so the check cannot test the steps that depend on reading it"
        ),
        format!(
            "`{dependent}` may depend on it. Use the same name for the row that is read and the \
             row that is changed, or add the job that changes `{row}`. Leave the read out only if \
             nothing can change what it reads"
        ),
    )
}

fn empty_cache(jobs: &[Job], operation: &Operation) -> Option<Problem> {
    let mut all = jobs.iter().flat_map(Job::operations);
    if *operation != Operation::DeleteCache || all.any(Operation::fills_cache) {
        return None;
    }
    problem(
        "no job fills the cache, so the check cannot test whether the cache stays stale",
        "add the code that fills the cache as a job, such as `on request: read row; fill cache`",
    )
}

//! Finds the reads and the caches that no search can judge, because the jobs leave out their other half.
//!
//! A misspelt row is such a case: in `read user; write users`, the write is blind, and so can lose no update.

use crate::job::{Job, Position};
use crate::operation::Operation;
use crate::rules::{Problem, Violation, problem};

/// One for each row, in the order of the lines.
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

fn constant_row(jobs: &[Job], job: &Job, read: Position, row: &String) -> Option<Problem> {
    let changes = |row: &String| jobs.iter().any(|other| other.changes(row));
    let relies_on_it = |later: &Position| {
        let operation = job.at(*later);
        job.blind_rows(*later).next().is_some()
            || *operation == Operation::FillCache
            || (operation.is_additive() || operation.is_call())
                && !job.known_rows(*later).into_iter().any(changes)
    };
    let mut later = job
        .positions()
        .filter(|position| *position > read && !changes(row));
    let dependent = job.at(later.find(relies_on_it)?);
    problem(
        format!("no job changes `{row}`, so nothing tests what follows from its read"),
        format!(
            "`{dependent}` may depend on it. Use one name for what is tested and what is changed, or add the job that \
             changes `{row}`. Leave the read out only if nothing can change what it reads"
        ),
    )
}

fn empty_cache(jobs: &[Job], operation: &Operation) -> Option<Problem> {
    let mut all = jobs.iter().flat_map(Job::operations);
    if *operation != Operation::DeleteCache || all.any(|other| *other == Operation::FillCache) {
        return None;
    }
    problem(
        "no job fills the cache, so nothing tests whether it stays stale",
        "add its reader as a job, such as `on request: read row; fill cache`",
    )
}

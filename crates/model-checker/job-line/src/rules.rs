//! Validates parsed jobs. It rejects steps that have no meaning where they stand, and jobs that exceed the size limits.
//!
//! A *step* is one operation, or several operations that `and` joins into a transaction. The *place* of a row says which *store*
//! has it, such as the main database or `s3`, and whether each request or message has its own row. The *key* of a lock is its name.
//! Each check below looks at one operation, and returns the problem that it finds there.

use std::collections::{BTreeSet, HashMap};

use crate::commit;
use crate::job::{Job, Position};
use crate::operation::{Operation, is_per_unit, with_key_name};
use crate::place::Place;
use crate::problem::{Problem, problem};
use crate::program::{MAX_KEYS, MAX_ROWS};
use crate::stores::{places_of_rows, with_stores};
use crate::trigger::Trigger;

const MAX_JOBS: usize = 8;
pub(crate) const MAX_OPERATIONS: usize = 64;

/// An error in the text of a job, and the operation at which it occurs. This is not the violation of a property.
pub(crate) struct Violation {
    pub job: usize,
    pub position: Position,
    pub problem: Problem,
}

/// The first error in the jobs, in the order of their lines.
pub(crate) fn first_violation(jobs: &[Job]) -> Option<Violation> {
    let (mut size, places, jobs) = (Size::default(), places_of_rows(jobs), &with_stores(jobs));
    for (index, job) in jobs.iter().enumerate() {
        for position in job.positions() {
            let found = size
                .add(index, job.at(position))
                .or_else(|| of_rows(&places, job, job.at(position)))
                .or_else(|| in_transaction(job, position))
                .or_else(|| of_place(&jobs[..index], job, position))
                .or_else(|| in_order(job, position))
                .or_else(|| commit::problem_at(job, position))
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

/// What the operations so far have used of the size limits.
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
        beyond(job + 1, MAX_JOBS, "jobs")
            .or_else(|| beyond(self.operations, MAX_OPERATIONS, "steps"))
            .or_else(|| beyond(self.keys.len(), MAX_KEYS, "keys"))
            .or_else(|| beyond(self.rows.len(), MAX_ROWS, "rows"))
    }
}

pub(crate) fn beyond(count: usize, limit: usize, noun: &str) -> Option<Problem> {
    let title = (count > limit).then(|| format!("a check can have at most {limit} {noun}"))?;
    problem(title, "run a separate check for each independent part")
}

/// Everything that the jobs say about the place of a row must agree.
fn of_rows(places: &HashMap<&String, Place>, job: &Job, operation: &Operation) -> Option<Problem> {
    let own = operation.place()?;
    if let Some(trigger) = own.per.filter(|_| operation.rows().count() > 1) {
        let unit = trigger.unit();
        return problem(
            format!("it is unclear which rows `per {unit}` refers to"),
            format!("name one row at a time, as in `write a per {unit} and write b`"),
        );
    }
    operation.rows().find_map(|row| {
        let (store, own_store) = (places[row].store_name(), own.store_name());
        let mut triggers = places[row].per.into_iter().chain(own.per);
        if let Some(unit) = triggers
            .find(|trigger| *trigger != job.trigger)
            .map(Trigger::unit)
        {
            return problem(
                format!(
                    "a job `on {}` cannot use `{row}`, because each {unit} has its own `{row}`",
                    job.trigger.words()
                ),
                format!("leave `per {unit}` out, so that the jobs share the row"),
            );
        }
        let title = format!("`{row}` is in `{store}`, but this step is in `{own_store}`");
        problem(
            title,
            "each row is in one store, and each step uses one store. Write a separate step for each store",
        )
        .filter(|_| store != own_store)
    })
}

/// Checks that an operation can be in one transaction with the operations before it in its step.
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
    let first = &step.operations[0];
    match (first.store(), operation.store()) {
        (_, None) if step.operations.len() > 1 => problem(
            format!("`{operation}` cannot be part of a transaction"),
            "`and` can join only steps that use the database; write `;` instead",
        ),
        (Some(other), Some(own)) if other != own => problem(
            format!("`{first}` and `{operation}` cannot be one transaction"),
            format!(
                "they are in different stores, `{other}` and `{own}`; write `;` instead of `and`"
            ),
        ),
        _ => None,
    }
}

/// Rejects a key that is locked both in the database and outside it. The model has one lock for each key, but these would be two
/// locks that do not exclude each other.
fn of_place(earlier: &[Job], job: &Job, position: Position) -> Option<Problem> {
    let operation = job.at(position);
    let key = operation.locked_key()?;
    let sharing = earlier.iter().filter(|_| !is_per_unit(key));
    let other = (sharing.flat_map(Job::operations))
        .chain(job.before(position).map(|other| job.at(other)))
        .filter(|other| other.locked_key() == Some(key))
        .find(|other| other.is_advisory_lock() != operation.is_advisory_lock())?;
    problem(
        format!("`{operation}` and `{other}` are two locks with the same key"),
        "they do not exclude each other, so give them different keys. If they are the same lock, write them the same way",
    )
}

/// Checks that an operation fits the job's trigger and its earlier steps: for example, `unlock` needs an earlier `lock`.
fn in_order(job: &Job, position: Position) -> Option<Problem> {
    let (held, operation) = (job.held_keys(position.step), job.at(position));
    match operation {
        Operation::Lock { key, .. }
            if is_per_unit(key) && *key != format!("per {}", job.trigger.words()) =>
        {
            problem(
                format!("a job `on {}` cannot lock {key}", job.trigger.words()),
                if job.trigger.is_schedule() {
                    "write a plain `lock`".to_owned()
                } else {
                    format!("write `lock per {}`", job.trigger.words())
                },
            )
        }
        Operation::Lock { key, .. } if held.contains(&key.as_str()) => problem(
            format!("`{operation}` would wait for the job's own lock"),
            format!(
                "write `{}` before it, or give the second lock another name",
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
        Operation::Change {
            verb: "set", rows, ..
        } => {
            let is_plain = |read: Position| job.at(read).pending_rows().is_empty();
            let row = rows
                .iter()
                .find(|row| job.last_read(row, position).is_some_and(is_plain))?;
            problem(
                format!("`set` stores the same value in every worker, but `{row}` has been read"),
                format!(
                    "if the new value is computed, write `write {row}`. If the read only selects the rows that still \
                     need this change, write `read pending {row}`"
                ),
            )
        }
        Operation::FillCache { .. } if job.known_rows(position).is_empty() => problem(
            "`fill cache` needs an earlier read, whose result it stores",
            "write `read row` before it",
        ),
        _ if operation.uses_record() && job.trigger == Trigger::Request => problem(
            format!(
                "`{operation}` needs a deduplication record, which a job `on request` does not \
                 have"
            ),
            "if the same work can be attempted again, begin with `on message:` or `on schedule:`",
        ),
        _ => None,
    }
}

/// Checks the use of `with token`. Fencing tokens can be compared only if they come from the lock of a single key.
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
            "a replica cannot store a fencing token",
            "leave out `from replica` or `with token`",
        )
    } else if job.held_keys(position.step).is_empty() {
        problem(
            "`with token` needs the lock",
            "put the step between `lock` and `unlock`",
        )
    } else if keys(job).len() > 1
        || keys(job).iter().any(|key| is_per_unit(key))
        || earlier.iter().any(has_other_key)
    {
        problem(
            "`with token` needs a single key, because the fencing tokens of different keys cannot \
             be compared",
            "use one key, or read the row and write it `if unchanged`",
        )
    } else {
        None
    }
}

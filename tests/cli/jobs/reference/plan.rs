//! What each worker runs: a job with indexes for its names, and the facts that follow from its line alone.

use fencepost_job::{Job, Operation, Trigger};
use indexmap::IndexSet;

use super::state::{MAX_KEYS, MAX_ROWS, MAX_WORKERS, Set};

pub(super) struct Plan {
    pub trigger: Trigger,
    /// The index of the first worker with the same piece of work.
    pub piece: usize,
    pub steps: Vec<Step>,
    /// The keys that it still holds after the last step.
    pub kept_keys: Set,
    /// For each row, the step with the change that others can miss.
    pub missable: [Option<usize>; MAX_ROWS],
}

#[derive(Default)]
pub(super) struct Step {
    pub actions: Vec<Action>,
    /// The keys `in database` without which it is refused.
    pub guards: Vec<usize>,
    /// The rows of its `write` operations.
    pub written: Set,
    /// Whether one of those writes builds on a read.
    pub has_update: bool,
    /// Whether it has a call or a change.
    pub has_effect: bool,
}

pub(super) struct Action {
    pub operation: Operation,
    pub rows: Vec<usize>,
    /// That of a `lock` or `unlock`, or else the one that was locked last.
    pub key: usize,
    pub change: Option<Change>,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Change {
    Write,
    Insert,
    Delete,
}

#[derive(Default)]
struct Names<'a> {
    rows: IndexSet<&'a str>,
    /// With the piece of work, if each has its own.
    keys: IndexSet<(&'a str, Option<usize>)>,
}

/// Each way to give the workers their jobs and pieces of work.
pub(super) fn teams(jobs: &[Job], workers: usize, redelivers: bool) -> Vec<Vec<Plan>> {
    assert!(workers <= MAX_WORKERS);
    let mut teams = vec![Vec::<(usize, usize)>::new()];
    for worker in 0..workers {
        let mut larger = Vec::new();
        for team in &teams {
            let last = team.last().copied();
            let first_job = last.map_or(0, |(job, _)| job);
            for (job, line) in jobs.iter().enumerate().skip(first_job) {
                let shared = last.filter(|(other, _)| *other == job);
                let pieces = match (line.trigger, shared) {
                    (Trigger::Schedule, Some((_, piece))) => vec![piece],
                    (Trigger::Message, Some((_, piece))) if redelivers => vec![piece, worker],
                    _ => vec![worker],
                };
                for piece in pieces {
                    larger.push([&team[..], &[(job, piece)]].concat());
                }
            }
        }
        teams = larger;
    }
    Vec::from_iter(teams.into_iter().map(|team| {
        let mut names = Names::default();
        let members = team.into_iter();
        let plans = Vec::from_iter(members.map(|(job, piece)| plan(&jobs[job], piece, &mut names)));
        assert!(names.rows.len() <= MAX_ROWS && names.keys.len() <= MAX_KEYS);
        plans
    }))
}

fn plan<'a>(job: &'a Job, piece: usize, names: &mut Names<'a>) -> Plan {
    let (mut steps, mut held, mut read) = (Vec::new(), Set::default(), Set::default());
    let (mut guards, mut last_key) = (Vec::new(), 0);
    let (mut first_change, mut first_after_read) = ([None; MAX_ROWS], [None; MAX_ROWS]);
    for (index, source) in job.steps.iter().enumerate() {
        let mut step = Step::default();
        for operation in &source.operations {
            let action = action(operation, piece, last_key, names);
            match operation {
                Operation::Lock { in_database, .. } => {
                    held.add(action.key);
                    guards.extend(in_database.then_some(action.key));
                    last_key = action.key;
                }
                Operation::Unlock { .. } => {
                    held.remove(action.key);
                    guards.retain(|key| *key != action.key);
                }
                Operation::Call { .. } => step.has_effect = true,
                Operation::Read {
                    from_replica: true, ..
                }
                | Operation::FillCache
                | Operation::DeleteCache => {}
                _ => step.guards.clone_from(&guards),
            }
            for &row in &action.rows {
                let Some(change) = action.change else {
                    read.add(row);
                    continue;
                };
                step.has_effect = true;
                first_change[row].get_or_insert(index);
                if read.has(row) {
                    first_after_read[row].get_or_insert(index);
                }
                if change == Change::Write {
                    step.written.add(row);
                    step.has_update |= read.has(row);
                }
            }
            step.actions.push(action);
        }
        steps.push(step);
    }
    Plan {
        trigger: job.trigger,
        piece,
        steps,
        kept_keys: held,
        missable: std::array::from_fn(|row| first_after_read[row].or(first_change[row])),
    }
}

fn action<'a>(
    operation: &'a Operation,
    piece: usize,
    last_key: usize,
    names: &mut Names<'a>,
) -> Action {
    let (rows, change) = match operation {
        Operation::Read { rows, .. } => (&rows[..], None),
        Operation::Write { rows, .. } => (&rows[..], Some(Change::Write)),
        Operation::Change {
            verb: "delete" | "ensure",
            rows,
        } => (&rows[..], Some(Change::Delete)),
        Operation::Change { rows, .. } => (&rows[..], Some(Change::Insert)),
        _ => (&[][..], None),
    };
    let key = match operation {
        Operation::Lock { key, .. } | Operation::Unlock { key, .. } => {
            let owner = key.starts_with("per ").then_some(piece);
            names.keys.insert_full((key, owner)).0
        }
        _ => last_key,
    };
    Action {
        operation: operation.clone(),
        rows: Vec::from_iter(rows.iter().map(|row| names.rows.insert_full(row).0)),
        key,
        change,
    }
}

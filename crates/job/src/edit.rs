//! [`Edit`]: the small changes of a job's line that the search for a fix tries. Only that search says whether one helps.

use std::collections::BTreeSet;

use crate::design::Harm;
use crate::job::{Job, Operation, Position, Step};
use crate::rules;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Edit {
    AddKey,
    AddVersion,
    AddToken,
    AddReadToken,
    JoinWrites,
    ClaimWithWrite,
    RecordLast,
    ClaimFirst,
    CallBeforeRecord,
    SortKeys,
    MoveUnderLock,
    ReadPrimary,
    DeleteAfterWrite,
}

impl Edit {
    /// Those that can bear on a harm, the plainest first.
    pub fn against(harm: Harm) -> &'static [Edit] {
        use Edit::*;
        match harm {
            Harm::LostUpdate => &[AddReadToken, AddVersion, MoveUnderLock, ReadPrimary],
            Harm::StaleOverwrite => &[AddToken, MoveUnderLock],
            Harm::DuplicateEffect => &[AddKey, ClaimWithWrite, JoinWrites, RecordLast, ClaimFirst],
            Harm::LostWork => &[JoinWrites, ClaimWithWrite, RecordLast, CallBeforeRecord],
            Harm::StaleCache => &[MoveUnderLock, DeleteAfterWrite, ReadPrimary],
            Harm::StuckLock => &[SortKeys],
        }
    }

    /// Each valid result. Most edits have one, with the change in every place that takes it.
    pub fn apply(self, jobs: &[Job]) -> Vec<Vec<Job>> {
        let mut results = if self == Edit::MoveUnderLock {
            under_lock(jobs)
        } else {
            let mut changed = jobs.to_vec();
            for job in &mut changed {
                self.change(job, jobs);
                job.steps.retain(|step| !step.operations.is_empty());
            }
            vec![changed]
        };
        results.retain(|changed| changed != jobs && rules::first_violation(changed).is_none());
        results
    }

    fn change(self, job: &mut Job, all: &[Job]) {
        match self {
            Edit::AddKey | Edit::ClaimWithWrite | Edit::RecordLast | Edit::ClaimFirst
                if !job.trigger.retries() => {}
            Edit::AddKey
            | Edit::AddVersion
            | Edit::AddToken
            | Edit::AddReadToken
            | Edit::ReadPrimary => {
                for position in Vec::from_iter(job.positions()).into_iter().rev() {
                    let changed = self.of_operation(job, position, all);
                    let operations = &mut job.steps[position.step].operations;
                    operations.splice(position.operation..=position.operation, changed);
                }
            }
            Edit::JoinWrites => join_writes(job),
            Edit::ClaimWithWrite => claim_with_write(job),
            Edit::RecordLast => record_last(job),
            Edit::ClaimFirst => claim_first(job),
            Edit::CallBeforeRecord => call_before_record(job),
            Edit::SortKeys => sort_keys(job),
            Edit::DeleteAfterWrite => delete_after_write(job, all),
            Edit::MoveUnderLock => {}
        }
    }

    /// What replaces the operation.
    fn of_operation(self, job: &Job, position: Position, all: &[Job]) -> Vec<Operation> {
        let blind = Vec::from_iter(job.blind_rows(position).cloned());
        let mut changed = job.at(position).clone();
        match &mut changed {
            Operation::Call { with_key, .. } => *with_key |= self == Edit::AddKey,
            Operation::Read {
                rows, with_token, ..
            } if self == Edit::AddReadToken => {
                let fenced = job.operations().filter(|other| other.has_token());
                *with_token |= fenced
                    .flat_map(Operation::written_rows)
                    .any(|row| rows.contains(row));
            }
            Operation::Read { from_replica, .. } => *from_replica &= self != Edit::ReadPrimary,
            // Every writer of the row must leave its token there.
            Operation::Write {
                rows, with_token, ..
            } if self == Edit::AddToken => {
                let writes_blind = |other: &Job| {
                    let mut blind = other
                        .positions()
                        .flat_map(|position| other.blind_rows(position));
                    blind.any(|row| rows.contains(row))
                };
                *with_token |=
                    all.iter().any(writes_blind) && !job.held_keys(position.step).is_empty();
            }
            Operation::Write {
                rows,
                if_unchanged,
                with_token,
            } if self == Edit::AddVersion && blind.len() < rows.len() => {
                *if_unchanged = true;
                rows.retain(|row| !blind.contains(row));
                let rest = (!blind.is_empty()).then_some(Operation::Write {
                    rows: blind,
                    if_unchanged: false,
                    with_token: *with_token,
                });
                return [changed].into_iter().chain(rest).collect();
            }
            _ => {}
        }
        vec![changed]
    }
}

fn last_step(job: &Job, test: impl Fn(&Operation) -> bool) -> Option<usize> {
    job.steps.iter().rposition(|step| step.has(&test))
}

/// The steps keep their indexes, but can be empty.
fn remove(job: &mut Job, test: impl Fn(&Operation) -> bool) {
    for step in &mut job.steps {
        step.operations.retain(|operation| !test(operation));
    }
}

/// Postpones each write to the next, unless a step between them may rely on it.
fn join_writes(job: &mut Job) {
    for index in 0..job.steps.len() {
        let own = &job.steps[index].operations;
        let written = Vec::from_iter(own.iter().flat_map(Operation::written_rows));
        let may_rely = |other: &Operation| {
            other.is_call() || other.uses_cache() || other.rows().any(|row| written.contains(&row))
        };
        let later =
            (index + 1..job.steps.len()).take_while(|later| !job.steps[*later].has(may_rely));
        let mut later = later.filter(|later| job.steps[*later].has(Operation::is_write));
        if let Some(target) = later.next().filter(|_| !written.is_empty()) {
            let moved = std::mem::take(&mut job.steps[index].operations);
            job.steps[target].operations.splice(0..0, moved);
            job.steps[target].operations.dedup_by(merge_rows);
        }
    }
}

/// Adds the rows of a write to the one before it, if they have the same conditions.
fn merge_rows(later: &mut Operation, earlier: &mut Operation) -> bool {
    let mut renamed = later.clone();
    if let Operation::Write { rows, .. } = &mut renamed {
        *rows = earlier.written_rows().to_vec();
    }
    let is_alike = renamed == *earlier;
    match earlier {
        Operation::Write { rows, .. } if is_alike => {
            rows.extend_from_slice(later.written_rows());
            true
        }
        _ => false,
    }
}

fn claim_with_write(job: &mut Job) {
    let updates = job.positions().filter(|position| job.is_update(*position));
    if let Some(last) = updates.last() {
        remove(job, Operation::sets_record);
        job.steps[last.step].operations.insert(0, Operation::Claim);
    }
}

fn record_last(job: &mut Job) {
    let Some(last) = last_step(job, Operation::is_effect) else {
        return;
    };
    let has_test = job.operations().any(Operation::tests_record);
    for operation in job.steps.iter_mut().flat_map(|step| &mut step.operations) {
        if *operation == Operation::Claim {
            *operation = Operation::SkipIfDone;
        }
    }
    remove(job, Operation::sets_record);
    job.steps.insert(last + 1, Step::of(Operation::MarkDone));
    if !has_test {
        let locks = job
            .steps
            .iter()
            .take_while(|step| step.has(Operation::uses_lock));
        job.steps
            .insert(locks.count(), Step::of(Operation::SkipIfDone));
    }
}

fn claim_first(job: &mut Job) {
    if let Some(first) = job
        .steps
        .iter()
        .position(|step| step.has(Operation::is_effect))
    {
        remove(job, Operation::uses_record);
        job.steps.insert(first, Step::of(Operation::Claim));
    }
}

fn call_before_record(job: &mut Job) {
    if let Some(record) = job
        .steps
        .iter()
        .position(|step| step.has(Operation::sets_record))
    {
        job.steps[record..].sort_by_key(|step| !step.has(Operation::is_call));
    }
}

fn sort_keys(job: &mut Job) {
    let first = job
        .steps
        .iter()
        .position(|step| step.locked_key().is_some());
    if let Some(first) = first.filter(|_| job.nests_locks()) {
        let keys = BTreeSet::from_iter(job.granted_keys(job.steps.len()).map(String::from));
        remove(job, |operation| operation.locked_key().is_some());
        let locks = keys
            .into_iter()
            .map(|key| Step::of(Operation::Lock { key }));
        job.steps.splice(first..first, locks);
    }
}

fn delete_after_write(job: &mut Job, all: &[Job]) {
    let is_cached = |row: &String| {
        all.iter().any(|other| {
            other.positions().any(|position| {
                *other.at(position) == Operation::FillCache
                    && other.last_read_row(position) == Some(row)
            })
        })
    };
    if let Some(last) = last_step(job, |operation| {
        operation.written_rows().iter().any(is_cached)
    }) {
        remove(job, |operation| *operation == Operation::DeleteCache);
        job.steps.insert(last + 1, Step::of(Operation::DeleteCache));
    }
}

/// Each result covers one more step, or a whole job, with the first key that the jobs use.
fn under_lock(jobs: &[Job]) -> Vec<Vec<Job>> {
    let first_key = |job: &Job| job.granted_keys(job.steps.len()).next().map(String::from);
    let mut results = Vec::new();
    for (index, job) in jobs.iter().enumerate() {
        let key = first_key(job).or_else(|| jobs.iter().find_map(first_key));
        let is_outside = |step: &usize| {
            job.held_keys(*step).is_empty() && !job.steps[*step].has(Operation::uses_lock)
        };
        let outside = Vec::from_iter((0..job.steps.len()).filter(is_outside));
        for steps in outside.chunks(1).chain([&outside[..]]) {
            let mut changed = jobs.to_vec();
            cover(&mut changed[index], &key.clone().unwrap_or_default(), steps);
            results.push(changed);
        }
    }
    results
}

/// Holds the key once, from the first to the last of these steps and of those that it has covered.
fn cover(job: &mut Job, key: &str, steps: &[usize]) {
    let lock = Operation::Lock { key: key.into() };
    let unlock = Operation::Unlock { key: key.into() };
    let is_covered = |step: &usize| steps.contains(step) || job.held_keys(*step).contains(&key);
    let covered = Vec::from_iter((0..job.steps.len()).filter(is_covered));
    if let (Some(first), Some(last)) = (covered.first(), covered.last()) {
        remove(job, |operation| *operation == lock || *operation == unlock);
        job.steps.insert(last + 1, Step::of(unlock));
        job.steps.insert(*first, Step::of(lock));
        job.steps.retain(|step| !step.operations.is_empty());
    }
}

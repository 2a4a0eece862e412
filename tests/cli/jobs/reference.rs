//! A second checker of `docs/reference/jobs.md`, which shares only the parser with the product.
//!
//! It has real version numbers and tokens, any number of late requests, and an error at every step, so it needs a bound on the faults.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use fencepost_job::{Fault, Job, Operation, Trigger};

/// The highest token or version. A job that is refused again and again would otherwise count for ever.
const MAX_NUMBER: u8 = 5;

type Numbers<'a> = BTreeMap<&'a str, u8>;

#[derive(Clone, PartialEq, Eq, Hash, PartialOrd, Ord)]
struct Attempt<'a> {
    job: usize,
    piece: usize,
    step: usize,
    reads: Numbers<'a>,
    last_read: &'a str,
    tokens: Numbers<'a>,
}

#[derive(Clone, PartialEq, Eq, Hash)]
enum Worker<'a> {
    New(Attempt<'a>),
    Running(Attempt<'a>),
    Ended(Attempt<'a>),
}

#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct State<'a> {
    workers: Vec<Worker<'a>>,
    late: Vec<Attempt<'a>>,
    holders: BTreeMap<&'a str, usize>,
    grants: Numbers<'a>,
    versions: Numbers<'a>,
    fences: Numbers<'a>,
    writers: BTreeMap<&'a str, Numbers<'a>>,
    done: BTreeSet<usize>,
    /// The piece of work and the step.
    effects: BTreeSet<[usize; 2]>,
    /// At most one row, with its version.
    cache: Numbers<'a>,
    faults_left: u8,
}

#[derive(Clone, Copy, PartialEq)]
enum Answer {
    Done,
    Skipped,
    Refused,
}

struct Executed<'a> {
    state: State<'a>,
    attempt: Attempt<'a>,
    answer: Answer,
}

struct Search<'a> {
    jobs: &'a [Job],
    faults: &'a [Fault],
    harms: BTreeSet<&'static str>,
}

fn number(numbers: &Numbers<'_>, name: &str) -> u8 {
    numbers.get(name).copied().unwrap_or(0)
}

fn attempt<'a>(job: usize, piece: usize) -> Attempt<'a> {
    Attempt {
        job,
        piece,
        step: 0,
        reads: Numbers::new(),
        last_read: "",
        tokens: Numbers::new(),
    }
}

/// The harms that two workers can do with at most `budget` faults.
pub(super) fn harms(jobs: &[Job], faults: &[Fault], budget: u8) -> BTreeSet<&'static str> {
    let mut search = Search {
        jobs,
        faults,
        harms: BTreeSet::new(),
    };
    let mut open = Vec::new();
    for first in 0..jobs.len() {
        for second in first..jobs.len() {
            let trigger = (first == second).then_some(jobs[first].trigger);
            let pieces: &[usize] = match trigger {
                Some(Trigger::Schedule) => &[0],
                Some(Trigger::Message) if faults.contains(&Fault::Redelivery) => &[0, 1],
                _ => &[1],
            };
            open.extend(pieces.iter().map(|piece| State {
                workers: vec![
                    Worker::New(attempt(first, 0)),
                    Worker::New(attempt(second, *piece)),
                ],
                faults_left: budget,
                ..State::default()
            }));
        }
    }
    let mut seen = HashSet::new();
    while let Some(state) = open.pop() {
        let numbers = state.grants.values().chain(state.versions.values());
        if numbers.max() <= Some(&MAX_NUMBER) && seen.insert(state.clone()) {
            search.judge(&state);
            open.extend(search.successors(&state));
        }
    }
    search.harms
}

impl<'a> Search<'a> {
    fn awaited(&self, state: &State<'a>, worker: usize) -> Option<usize> {
        let Worker::Running(own) = &state.workers[worker] else {
            return None;
        };
        match &self.jobs[own.job].steps.get(own.step)?.operations[0] {
            Operation::Lock { key, .. } => state.holders.get(key.as_str()).copied(),
            _ => None,
        }
    }

    fn judge(&mut self, state: &State<'a>) {
        if self.awaited(state, 0) == Some(1) && self.awaited(state, 1) == Some(0) {
            self.harms.insert("stuck-lock");
        }
        if !state.late.is_empty()
            || state
                .workers
                .iter()
                .any(|worker| matches!(worker, Worker::Running(_)))
        {
            return;
        }
        if state
            .cache
            .iter()
            .any(|(row, version)| *version != number(&state.versions, row))
        {
            self.harms.insert("stale-cache");
        }
        for worker in &state.workers {
            let Worker::Ended(own) = worker else { continue };
            let job = &self.jobs[own.job];
            let is_effect = |operation: &Operation| {
                matches!(operation, Operation::Write { .. } | Operation::Call { .. })
            };
            let steps = (0..job.steps.len())
                .filter(|step| job.steps[*step].operations.iter().any(is_effect));
            let had = Vec::from_iter(steps.map(|step| state.effects.contains(&[own.piece, step])));
            if had.contains(&false) && (job.trigger != Trigger::Request || had.contains(&true)) {
                self.harms.insert("lost-work");
            }
        }
    }

    fn end(
        &self,
        mut state: State<'a>,
        worker: usize,
        own: &Attempt<'a>,
        has_failed: bool,
    ) -> State<'a> {
        state.holders.retain(|_, holder| *holder != worker);
        let fresh = attempt(own.job, own.piece);
        let retries = has_failed && self.jobs[own.job].trigger != Trigger::Request;
        state.workers[worker] = if retries {
            Worker::Running(fresh)
        } else {
            Worker::Ended(fresh)
        };
        state
    }

    fn successors(&mut self, state: &State<'a>) -> Vec<State<'a>> {
        let (mut all, faults) = (Vec::new(), self.faults);
        let after = |fault| {
            let faults_left = state
                .faults_left
                .checked_sub(1)
                .filter(|_| faults.contains(&fault))?;
            Some(State {
                faults_left,
                ..state.clone()
            })
        };
        for key in state.holders.keys() {
            all.extend(after(Fault::LostLock).map(|mut next| {
                next.holders.remove(key);
                next
            }));
        }
        for index in 0..state.late.len() {
            let mut next = state.clone();
            let own = next.late.remove(index);
            all.extend(
                self.execute(&next, &own, usize::MAX)
                    .into_iter()
                    .map(|executed| executed.state),
            );
        }
        for (worker, status) in state.workers.iter().enumerate() {
            let own = match status {
                Worker::Ended(_) => continue,
                Worker::New(own) => {
                    let mut next = state.clone();
                    next.workers[worker] = Worker::Running(own.clone());
                    all.push(next);
                    continue;
                }
                Worker::Running(own) => own,
            };
            all.extend(after(Fault::Crash).map(|next| self.end(next, worker, own, true)));
            let steps = &self.jobs[own.job].steps;
            let Some(step) = steps.get(own.step) else {
                all.push(self.end(state.clone(), worker, own, false));
                continue;
            };
            for Executed {
                state: mut next,
                mut attempt,
                answer,
            } in self.execute(state, own, worker)
            {
                if answer == Answer::Refused {
                    next = self.end(next, worker, own, true);
                } else {
                    attempt.step = if answer == Answer::Done {
                        own.step + 1
                    } else {
                        steps.len()
                    };
                    next.workers[worker] = Worker::Running(attempt);
                }
                all.push(next);
            }
            if let Some(next) = after(Fault::LostAnswer) {
                let executed = self
                    .execute(&next, own, worker)
                    .into_iter()
                    .map(|executed| executed.state);
                all.extend(
                    executed
                        .chain([next])
                        .map(|next| self.end(next, worker, own, true)),
                );
            }
            if let Some(mut next) = after(Fault::LateRequest) {
                if !matches!(
                    step.operations[0],
                    Operation::Lock { .. } | Operation::Unlock { .. }
                ) {
                    next.late.push(own.clone());
                    next.late.sort();
                }
                all.push(self.end(next, worker, own, true));
            }
        }
        all
    }

    /// Each outcome of the attempt's step. There is none while it waits for a lock.
    fn execute(
        &mut self,
        state: &State<'a>,
        own: &Attempt<'a>,
        worker: usize,
    ) -> Vec<Executed<'a>> {
        let unchanged = |answer| Executed {
            state: state.clone(),
            attempt: own.clone(),
            answer,
        };
        let (mut all, mut harms) = (vec![unchanged(Answer::Done)], Vec::new());
        let is_repeat = state.effects.contains(&[own.piece, own.step]);
        for operation in &self.jobs[own.job].steps[own.step].operations {
            let mut others = Vec::new();
            for Executed {
                state: next,
                attempt,
                ..
            } in &mut all
            {
                let token = attempt.tokens.values().next().copied().unwrap_or(0);
                if let Operation::Read {
                    rows,
                    with_token: true,
                    ..
                }
                | Operation::Write {
                    rows,
                    with_token: true,
                    ..
                } = operation
                {
                    if rows.iter().any(|row| number(&next.fences, row) > token) {
                        return vec![unchanged(Answer::Refused)];
                    }
                    next.fences
                        .extend(rows.iter().map(|row| (row.as_str(), token)));
                }
                match operation {
                    Operation::Lock { key, .. } if next.holders.contains_key(key.as_str()) => {
                        return Vec::new();
                    }
                    Operation::Lock { key, .. } => {
                        next.holders.insert(key, worker);
                        *next.grants.entry(key).or_default() += 1;
                        attempt.tokens.insert(key, number(&next.grants, key));
                    }
                    Operation::Unlock { key, .. } => next
                        .holders
                        .retain(|other, holder| other != key || *holder != worker),
                    Operation::Read {
                        rows, from_replica, ..
                    } => {
                        attempt.reads.extend(
                            rows.iter()
                                .map(|row| (row.as_str(), number(&next.versions, row))),
                        );
                        attempt.last_read = &rows[rows.len() - 1];
                        let mut views = vec![attempt.clone()];
                        for row in rows.iter().filter(|_| *from_replica) {
                            for view in views.clone() {
                                views.extend((0..number(&next.versions, row)).map(|version| {
                                    let mut older = view.clone();
                                    older.reads.insert(row, version);
                                    older
                                }));
                            }
                        }
                        others.extend(views.into_iter().skip(1).map(|attempt| Executed {
                            attempt,
                            ..unchanged(Answer::Done)
                        }));
                    }
                    Operation::Write {
                        rows, if_unchanged, ..
                    } => {
                        for row in rows {
                            let version = next.versions.entry(row).or_default();
                            let writer = next
                                .writers
                                .insert(row, attempt.tokens.clone())
                                .unwrap_or_default();
                            match attempt.reads.get(row.as_str()) {
                                Some(read) if read != version && *if_unchanged => {
                                    return vec![unchanged(Answer::Refused)];
                                }
                                Some(read) => {
                                    harms.extend((read != version).then_some("lost-update"));
                                    harms.extend(is_repeat.then_some("duplicate-effect"));
                                }
                                None => {
                                    let is_older = attempt
                                        .tokens
                                        .iter()
                                        .any(|(key, own)| *own < number(&writer, key));
                                    harms.extend(is_older.then_some("stale-overwrite"));
                                }
                            }
                            *version += 1;
                        }
                        next.effects.insert([own.piece, own.step]);
                    }
                    Operation::SkipIfDone | Operation::Claim if state.done.contains(&own.piece) => {
                        return vec![unchanged(Answer::Skipped)];
                    }
                    Operation::SkipIfDone | Operation::Change { .. } => {}
                    Operation::MarkDone | Operation::Claim => next.done.extend([own.piece]),
                    Operation::Call { with_key, .. } => {
                        harms.extend((is_repeat && !with_key).then_some("duplicate-effect"));
                        next.effects.insert([own.piece, own.step]);
                    }
                    Operation::FillCache => {
                        next.cache =
                            [(attempt.last_read, number(&attempt.reads, attempt.last_read))].into();
                    }
                    Operation::DeleteCache => next.cache.clear(),
                }
            }
            all.extend(others);
        }
        self.harms.extend(harms);
        all
    }
}

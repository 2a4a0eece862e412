//! [`Design`]: jobs with their workers and faults, and the harms that apply to them.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::wording::listed;
use indexmap::IndexSet;

use crate::job::{Job, Operation, Position, Trigger};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Design {
    pub jobs: Vec<Job>,
    /// Each runs any one of the jobs, for one piece of work.
    pub workers: usize,
    /// They can happen together, any number of times.
    pub faults: Vec<Fault>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Fault {
    LostLock,
    Crash,
    LostAnswer,
    LateRequest,
    Redelivery,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Harm {
    LostUpdate,
    StaleOverwrite,
    DuplicateEffect,
    LostWork,
    StaleCache,
    StuckLock,
}

/// "A" for 0.
pub fn worker_name(worker: usize) -> String {
    String::from_iter(('A'..='Z').nth(worker))
}

impl Fault {
    pub const ALL: [Fault; 5] = [
        Fault::LostLock,
        Fault::Crash,
        Fault::LostAnswer,
        Fault::LateRequest,
        Fault::Redelivery,
    ];

    /// Its value of `only-fault`.
    pub fn word(self) -> &'static str {
        match self {
            Fault::LostLock => "lost-lock",
            Fault::Crash => "crash",
            Fault::LostAnswer => "lost-answer",
            Fault::LateRequest => "late-request",
            Fault::Redelivery => "redelivery",
        }
    }

    /// Its row in the table, in lower case.
    pub fn label(self) -> &'static str {
        match self {
            Fault::LostLock => "the lock is lost",
            Fault::Crash => "a worker crashes",
            Fault::LostAnswer => "a request or its answer is lost",
            Fault::LateRequest => "a request arrives late",
            Fault::Redelivery => "a message is delivered twice",
        }
    }

    /// Those of a check without `only-fault`. Jobs without a lock keep its row, since an edit can add one.
    pub fn possible(jobs: &[Job]) -> Vec<Fault> {
        let is_possible = |fault: &Fault| *fault != Fault::Redelivery || fault.applies_to(jobs);
        Fault::ALL.into_iter().filter(is_possible).collect()
    }

    /// Whether the jobs have what it affects.
    pub fn applies_to(self, jobs: &[Job]) -> bool {
        match self {
            Fault::LostLock => jobs.iter().any(Job::takes_lock),
            Fault::Redelivery => jobs.iter().any(|job| job.trigger == Trigger::Message),
            Fault::Crash | Fault::LostAnswer | Fault::LateRequest => true,
        }
    }
}

impl Harm {
    pub const ALL: [Harm; 6] = [
        Harm::LostUpdate,
        Harm::StaleOverwrite,
        Harm::DuplicateEffect,
        Harm::LostWork,
        Harm::StaleCache,
        Harm::StuckLock,
    ];

    /// The name of its property.
    pub fn name(self) -> &'static str {
        match self {
            Harm::LostUpdate => "lost-update",
            Harm::StaleOverwrite => "stale-overwrite",
            Harm::DuplicateEffect => "duplicate-effect",
            Harm::LostWork => "lost-work",
            Harm::StaleCache => "stale-cache",
            Harm::StuckLock => "stuck-lock",
        }
    }

    pub fn named(name: &str) -> Option<Harm> {
        Harm::ALL.into_iter().find(|harm| harm.name() == name)
    }

    /// What a proof of its property says.
    pub fn promise(self) -> &'static str {
        match self {
            Harm::LostUpdate => "no update is lost",
            Harm::StaleOverwrite => "no blind write replaces one under a newer grant",
            Harm::DuplicateEffect => "nothing is called or updated twice for one piece of work",
            Harm::LostWork => "no work is lost or left half done",
            Harm::StaleCache => "the cache does not stay stale",
            Harm::StuckLock => "the workers never wait for each other's keys",
        }
    }

    /// What the jobs lack, if nothing in them could do this harm.
    pub fn why_inapplicable(self, jobs: &[Job]) -> Option<&'static str> {
        let occurs = |test: &dyn Fn(&Job, Position) -> bool| {
            let mut all = jobs.iter();
            all.any(|job| job.positions().any(|position| test(job, position)))
        };
        let unless = |applies: bool, reason| (!applies).then_some(reason);
        match self {
            Harm::LostUpdate => unless(occurs(&Job::is_update), "no write builds on a read"),
            Harm::StaleOverwrite => unless(
                occurs(&|job, position| {
                    job.blind_rows(position).next().is_some()
                        && job.granted_keys(position.step).next().is_some()
                }),
                "no blind write follows a `lock`",
            ),
            Harm::DuplicateEffect => unless(
                occurs(&|job, position| job.at(position).is_call() || job.is_update(position)),
                "there is no call, and no write builds on a read",
            ),
            Harm::LostWork => unless(
                occurs(&|job, position| job.at(position).is_effect()),
                "there is no write and no call",
            ),
            Harm::StaleCache => unless(
                occurs(&|job, position| *job.at(position) == Operation::FillCache),
                "no job fills the cache",
            ),
            Harm::StuckLock => unless(
                jobs.iter().any(Job::nests_locks),
                "no job takes a key while it holds another",
            ),
        }
    }
}

impl Design {
    /// Two, unless the keys are taken in a cycle that only more workers can close.
    pub fn usual_workers(jobs: &[Job]) -> usize {
        let mut taken_under = BTreeMap::<&str, BTreeSet<&str>>::new();
        for job in jobs {
            for (index, step) in job.steps.iter().enumerate() {
                for held in job.held_keys(index) {
                    taken_under
                        .entry(held)
                        .or_default()
                        .extend(step.locked_key());
                }
            }
        }
        let shortest_cycle = |key: &&str| {
            let mut reached = BTreeSet::from([*key]);
            (1..=taken_under.len()).find(|_| {
                reached = (reached
                    .iter()
                    .filter_map(|held| taken_under.get(held))
                    .flatten()
                    .copied())
                .collect();
                reached.contains(key)
            })
        };
        taken_under
            .keys()
            .filter_map(shortest_cycle)
            .min()
            .unwrap_or(2)
    }

    /// The number of steps that must not happen twice.
    pub(crate) fn unrepeatable_steps(&self) -> usize {
        let of_job = |job: &Job| {
            let positions = job
                .positions()
                .filter(|position| job.must_not_repeat(*position));
            BTreeSet::from_iter(positions.map(|position| position.step)).len()
        };
        self.jobs.iter().map(of_job).sum()
    }

    /// What a proof assumes of the real system, and what the steps may hide from their author.
    pub fn assumptions(&self) -> Vec<String> {
        let (mut all, mut blind) = (IndexSet::new(), IndexSet::new());
        for job in &self.jobs {
            for position in job.positions() {
                let (operation, step) = (job.at(position), &job.steps[position.step]);
                let is_read =
                    !operation.read_rows().is_empty() || *operation == Operation::SkipIfDone;
                let read =
                    IndexSet::<_>::from_iter(job.operations().flat_map(Operation::read_rows));
                all.extend(match operation {
                    Operation::Call { with_key: true, .. } => {
                        Some("a receiver never forgets a key".to_owned())
                    }
                    Operation::FillCache if read.len() > 1 => (job.last_read_row(position))
                        .map(|row| format!("the entry is a copy of `{row}` alone")),
                    Operation::DeleteCache => (Harm::StaleCache.why_inapplicable(&self.jobs))
                        .map(|reason| format!("the cache is NOT CHECKED, since {reason}")),
                    _ if is_read && step.has(Operation::is_write) => Some(
                        "a transaction is serializable, or locks what it reads with `FOR UPDATE`"
                            .to_owned(),
                    ),
                    _ => None,
                });
                all.extend(
                    operation
                        .has_token()
                        .then(|| "the lock's tokens always increase".to_owned()),
                );
                blind.extend(job.blind_rows(position));
            }
        }
        all.extend(
            (!blind.is_empty())
                .then(|| format!("the writes of {} build on no read", listed(blind, "and"))),
        );
        all.into_iter().collect()
    }

    pub fn harms(&self) -> impl Iterator<Item = Harm> {
        let applies = |harm: &Harm| harm.why_inapplicable(&self.jobs).is_none();
        Harm::ALL.into_iter().filter(applies)
    }

    pub fn operations(&self) -> impl Iterator<Item = &Operation> {
        self.jobs.iter().flat_map(Job::operations)
    }

    /// A worker that makes only one attempt has at most one late request anyway.
    pub fn bound(&self) -> Option<&'static str> {
        let is_reached = self.faults.contains(&Fault::LateRequest)
            && self.jobs.iter().any(|job| job.trigger.retries());
        is_reached.then_some("at most one late request of each worker at a time")
    }
}

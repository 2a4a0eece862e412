//! [`Design`]: the jobs to check, the number of workers that run them, and the faults that can happen.
//!
//! A *harm* is a property of jobs, such as `lost-update`. The *table* is the part of the report that has one row for each fault. A
//! write is *blind* if the job has not read the row before. A *late request* is a request that arrives after its worker has given up
//! on it.

use std::collections::BTreeSet;

use fencepost_document::wording::listed;
use indexmap::IndexSet;

use crate::commit::as_executed;
use crate::harm::{Harm, Harms};
use crate::job::{Job, Position};
use crate::operation::Operation;
use crate::place::DATABASE;
use crate::trigger::Trigger;
use crate::{omissions, workers};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Design {
    pub jobs: Vec<Job>,
    /// The number of workers. Each worker runs any one of the jobs for one unit of work: a request, a message or a scheduled run.
    pub workers: usize,
    /// The enabled faults. They can happen together, and any number of times.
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

impl Fault {
    pub const ALL: [Fault; 5] = [
        Fault::LostLock,
        Fault::Crash,
        Fault::LostAnswer,
        Fault::LateRequest,
        Fault::Redelivery,
    ];

    /// The value of the key `only-fault` that selects this fault.
    pub fn word(self) -> &'static str {
        match self {
            Fault::LostLock => "lost-lock",
            Fault::Crash => "crash",
            Fault::LostAnswer => "lost-answer",
            Fault::LateRequest => "late-request",
            Fault::Redelivery => "redelivery",
        }
    }

    /// The label of this fault in the report's table of faults, in lower case.
    pub fn label(self) -> &'static str {
        match self {
            Fault::LostLock => "the lock is lost",
            Fault::Crash => "a worker crashes",
            Fault::LostAnswer => "a request or its answer is lost",
            Fault::LateRequest => "a request arrives late",
            Fault::Redelivery => "a message is delivered twice",
        }
    }

    /// The faults that are checked if `only-fault` is not set.
    ///
    /// A lost lock is included even for jobs that do not take a lock, because a suggested fix can add a lock.
    pub fn possible(jobs: &[Job]) -> Vec<Fault> {
        let is_possible = |fault: &Fault| *fault != Fault::Redelivery || fault.applies_to(jobs);
        Fault::ALL.into_iter().filter(is_possible).collect()
    }

    /// Whether this fault can affect the jobs. A lost lock needs a job with a lock, and a redelivery needs a job that handles
    /// messages.
    pub fn applies_to(self, jobs: &[Job]) -> bool {
        match self {
            Fault::LostLock => jobs.iter().any(Job::takes_lock),
            Fault::Redelivery => jobs.iter().any(|job| job.trigger == Trigger::Message),
            Fault::Crash | Fault::LostAnswer | Fault::LateRequest => true,
        }
    }
}

impl Design {
    /// The default number of workers. It is two, unless a deadlock or a stale decision can need more workers.
    pub fn usual_workers(jobs: &[Job]) -> usize {
        let jobs = &as_executed(jobs);
        workers::for_deadlock(jobs)
            .max(workers::for_decision(jobs))
            .max(2)
    }

    pub fn with_jobs(&self, jobs: &[Job]) -> Design {
        Design {
            jobs: jobs.to_vec(),
            workers: self.workers,
            faults: self.faults.clone(),
        }
    }

    pub fn with_workers(&self, workers: usize) -> Design {
        Design {
            workers,
            ..self.clone()
        }
    }

    pub fn with_faults(&self, faults: &[Fault]) -> Design {
        Design {
            faults: faults.to_vec(),
            ..self.clone()
        }
    }

    /// Whether this design has a read or a cache that no search can judge, and that the other design does not have.
    pub fn omits_more_than(&self, other: &Design) -> bool {
        let titles = |design: &Design| {
            let all = omissions::all(&design.jobs).into_iter();
            BTreeSet::from_iter(all.map(|omission| omission.problem.title))
        };
        !titles(self).is_subset(&titles(other))
    }

    /// The faults of each row of the table, apart from the last, which has them all.
    pub fn rows(&self) -> Vec<Vec<Fault>> {
        let row = |fault: &Fault| {
            // A slow consumer loses its lock and its message at the same time.
            let is_implied =
                |other: &Fault| *fault == Fault::LostLock && *other == Fault::Redelivery;
            let faults = self.faults.iter().copied();
            faults
                .filter(|other| other == fault || is_implied(other))
                .collect()
        };
        [Vec::new()]
            .into_iter()
            .chain(self.faults.iter().map(row))
            .collect()
    }

    /// A remark about blind writes, which the author may not have intended: "the writes of `log` build on no read".
    pub fn blind_writes(&self) -> Option<String> {
        let mut blind = IndexSet::new();
        for job in &self.jobs {
            blind.extend(
                job.positions()
                    .flat_map(|position| job.blind_rows(position)),
            );
        }
        (!blind.is_empty()).then(|| {
            format!(
                "the writes of {} are not computed from a read",
                listed(blind, "and")
            )
        })
    }

    /// The properties that apply to the jobs.
    pub fn harms(&self) -> Harms {
        let jobs = as_executed(&self.jobs);
        let applies = |harm: &Harm| harm.why_inapplicable(&jobs).is_none();
        Harm::ALL.into_iter().filter(applies).collect()
    }

    /// What the jobs do not have, if nothing in them can violate this property.
    pub fn why_inapplicable(&self, harm: Harm) -> Option<&'static str> {
        harm.why_inapplicable(&as_executed(&self.jobs))
    }

    /// The operations for which accepting this property switches the check off.
    pub fn exposed_to(&self, harm: Harm) -> IndexSet<Operation> {
        let mut exposed = IndexSet::new();
        for job in as_executed(&self.jobs) {
            let is_protected = |position: &Position| match harm {
                Harm::DuplicateEffect => !job.must_not_repeat(*position),
                Harm::LostWork => job.at(*position).may_be_lost(),
                _ => false,
            };
            let concerned = job.positions().filter(|own| harm.concerns(&job, *own));
            let unprotected = concerned.filter(|own| !is_protected(own));
            exposed.extend(unprotected.map(|own| job.at(own).clone()));
        }
        exposed
    }

    /// The stores that the jobs name beside the main database.
    pub fn other_stores(&self) -> IndexSet<&str> {
        let stores = self.operations().filter_map(Operation::store);
        stores.filter(|store| *store != DATABASE).collect()
    }

    /// The lines, separated by ` | `.
    pub fn line(&self) -> String {
        Vec::from_iter(self.jobs.iter().map(Job::to_string)).join(" | ")
    }

    pub fn operations(&self) -> impl Iterator<Item = &Operation> {
        self.jobs.iter().flat_map(Job::operations)
    }

    /// The restriction of the search that the report must state, if there is any. A worker that makes only one attempt has at most one
    /// late request anyway, so the restriction only matters for jobs that retry.
    pub fn bound(&self) -> Option<&'static str> {
        let is_reached = self.faults.contains(&Fault::LateRequest)
            && self.jobs.iter().any(|job| job.trigger.retries());
        is_reached.then_some("at most one late request of each worker at a time")
    }
}

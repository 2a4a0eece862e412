//! A *trial* is a schedule that the search plans to run, with its priority. Its *outcome* is what the run has shown.
//!
//! A *schedule* says which work and which faults one run has. The search grows schedules step by step: an *extension* adds one fault or
//! one yield to a schedule that has run. A worker *yields* if the schedule lets the other workers' requests go first. A *workload* says
//! how long each worker works. A *class* is all violations with the same property, cause and known kinds of bug. A *digest* is a hash
//! of the steps of a run.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use fencepost_document::collections::IntoTree;

use super::record::{FaultPoint, Record};
use crate::fault::Fault;
use crate::fault_kind::Kind;
use crate::findings::{Class, Example, Observations, Violation};
use crate::schedule::Schedule;

/// Schedules run in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Priority {
    NoFault,
    /// For each workload, one pause and one crash of a holder.
    FirstStop,
    /// One fault of each other kind, except for wrong clocks.
    FirstOfKind,
    /// The faults of the two previous priorities, but ending at an event or breaking only one connection.
    FirstEndingEarly,
    /// All schedules with an added worker, and no others.
    AddedWorker,
    Yield,
    /// The other pauses and crashes of a holder.
    Stop,
    /// The pauses and crashes at an application's reads, and its delayed commits.
    StopAtRead,
    /// One wrong clock of each kind, and the starts within a second.
    FirstWrongClock,
    Other,
    /// An application's other faults and yields, if an earlier schedule has the same kind at a similar request.
    Repetition,
    /// A fault at a request that precedes the acquisition.
    Setup,
    /// A schedule that has run, with one more round.
    AddedRound,
}

/// A fault or a yield to add to a schedule: the request at which it happens, its kind, and the priority of the new schedule.
pub(crate) type Extension = (FaultPoint, Kind, Priority);

#[derive(Clone)]
pub(crate) struct Trial {
    pub(crate) schedule: Schedule,
    pub(crate) priority: Priority,
    /// The digest of the steps before the schedule's last fault, as they were in the run without that fault.
    pub(crate) prefix: Option<u64>,
    /// The classes of violation that occur even without the last fault.
    pub(crate) inherited: Arc<BTreeSet<Class>>,
}

pub(crate) struct Outcome {
    pub(crate) trial: Trial,
    pub(crate) record: Record,
    /// The violations that do not occur without the last fault of the schedule.
    pub(crate) violations: Vec<Violation>,
    pub(crate) observations: Observations,
}

impl Trial {
    pub(crate) fn of(schedule: Schedule) -> Trial {
        Trial {
            schedule,
            priority: Priority::NoFault,
            prefix: None,
            inherited: Arc::default(),
        }
    }

    /// Whether the violation needs the last fault.
    pub(crate) fn is_new(&self, violation: &Violation) -> bool {
        let class = violation.class();
        !self.inherited.iter().any(|known| known.explains(&class))
    }
}

impl Outcome {
    pub(crate) fn examples(&self) -> Examples {
        let example = |it: &Violation| {
            let failure = self.record.failures.get(&it.property).cloned();
            // A check sees the whole run.
            let shown = match failure {
                Some(_) => self.record.steps.len(),
                None => it.evidence.iter().fold(it.steps, |n, it| n.max(it.steps)),
            };
            Example {
                schedule: self.trial.schedule.clone(),
                violation: it.clone(),
                steps: self.record.steps.iter().take(shown).cloned().collect(),
                failure,
                comparison: self.record.comparisons.get(&it.class()).cloned(),
            }
        };
        self.violations
            .iter()
            .map(|it| (it.class(), example(it)))
            .into_map()
    }

    /// Returns one trial for each of `faults`, whose schedule is this outcome's schedule with that fault added.
    pub(super) fn extensions(&self, faults: Vec<Extension>) -> Vec<Trial> {
        let mut inherited = Arc::clone(&self.trial.inherited);
        Arc::make_mut(&mut inherited).extend(self.violations.iter().map(Violation::class));
        let trial = |(point, kind, priority): Extension| {
            let mut schedule = self.trial.schedule.clone();
            let fault = Fault::new(point.worker, point.request, kind);
            schedule.faults.push(fault);
            Trial {
                schedule,
                priority,
                prefix: Some(point.prefix),
                inherited: Arc::clone(&inherited),
            }
        };
        faults.into_iter().map(trial).collect()
    }

    /// Returns variants of this outcome's schedule. In each variant, the last fault ends at one of the events that happened during it,
    /// or breaks only the lock's connection.
    pub(super) fn milder_faults(&self) -> impl DoubleEndedIterator<Item = Trial> {
        let ends = self.record.triggers.iter().map(|it| (Some(*it), None));
        let connections = self.record.lock_connections.iter();
        let variants = ends.chain(connections.map(|it| (None, Some(*it))));
        variants.map(|variant| {
            let mut trial = self.trial.clone();
            trial.priority = trial.priority.max(Priority::FirstEndingEarly);
            if let Some(fault) = trial.schedule.faults.last_mut() {
                (fault.until, fault.connection) = variant;
            }
            trial
        })
    }

    /// Whether the run has failed to repeat the run that it was planned from: a fault did not happen, or the steps before the last
    /// fault were different.
    pub(crate) fn has_diverged(&self) -> bool {
        let (applied, trial) = (&self.record.applied, &self.trial);
        applied.len() != trial.schedule.faults.len()
            || trial.prefix.is_some() && applied.last().map(|it| it.prefix) != trial.prefix
    }
}

pub(crate) type Examples = BTreeMap<Class, Example>;

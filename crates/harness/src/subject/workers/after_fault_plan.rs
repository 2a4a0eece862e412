//! Chooses the schedules that get a round after their fault.

use std::collections::BTreeSet;

use super::after_fault::{end_of_faults, start_of_round};
use crate::findings::{Action, Step};
use crate::options::Options;
use crate::property::Property;
use crate::runner::record::{Applied, Moment, Record};
use crate::runner::trial::{Outcome, Priority, Trial};
use crate::schedule::{AddedRound, Fault, Kind, Schedule, Work};
use crate::server::codec::text::without_identifiers;
use crate::server::node::STORE;

/// What a worker has seen of a fault. Runs that agree in this share one added round.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Symptoms {
    kind: Kind,
    node: usize,
    /// The patterns of its requests, with their answers.
    before: BTreeSet<String>,
    after: BTreeSet<String>,
    errors: BTreeSet<String>,
}

impl Symptoms {
    fn of(record: &Record, applied: &Applied) -> Symptoms {
        let worker = applied.fault.worker;
        let patterns = |steps: &[Step]| {
            let own = steps
                .iter()
                .filter(|step| step.worker == Some(worker) && step.action != Action::Notice);
            own.filter_map(|step| step.pattern.clone())
                .collect::<BTreeSet<_>>()
        };
        let (before, after) = record.steps.split_at(applied.from.step);
        let (mut before, mut after) = (patterns(before), patterns(after));
        // The library does not see the data.
        let store = format!("{STORE} ");
        before.retain(|pattern| !pattern.starts_with(&store));
        after.retain(|pattern| !pattern.starts_with(&store));

        let errors = record.workers[worker].errors.iter();
        Symptoms {
            kind: applied.fault.kind,
            node: applied.node,
            before,
            after,
            errors: errors
                .map(|error| without_identifiers(&error.text))
                .collect(),
        }
    }
}

#[derive(Clone, Default)]
pub(super) struct Plan {
    /// Whether each worker has held twice in a run without faults.
    can_hold_twice: bool,
    /// The trials that wait for that.
    pending: Vec<Trial>,
    seen: BTreeSet<Symptoms>,
}

impl Plan {
    pub(super) fn trials_after(&mut self, outcome: &Outcome, options: &Options) -> Vec<Trial> {
        let (schedule, record) = (&outcome.trial.schedule, &outcome.record);
        if schedule.adds_round() {
            let mut workers = 0..schedule.workload.0.len();
            self.can_hold_twice |= workers.all(|worker| record.holds_left(worker, 2) == 0);
        } else if options.adds_round() && can_go_on(outcome) {
            self.add_trials(outcome, options);
        }
        if self.can_hold_twice {
            std::mem::take(&mut self.pending)
        } else {
            Vec::new()
        }
    }

    fn add_trials(&mut self, outcome: &Outcome, options: &Options) {
        let record = &outcome.record;
        let schedule = Schedule {
            added_round: Some(AddedRound::AfterFaults),
            ..outcome.trial.schedule.clone()
        };
        // A round that began before the fault would change the numbers of the requests.
        let precedes_round = |at: Moment| {
            (0..schedule.workload.0.len()).all(|worker| {
                start_of_round(record, &schedule, worker, 2, options.lease) > Some(at)
            })
        };
        let trial = |fault, prefix| Trial {
            priority: Priority::AddedRound,
            prefix: Some(prefix),
            ..Trial::of(Schedule {
                faults: vec![fault],
                ..schedule.clone()
            })
        };
        if let [only] = record.applied[..] {
            if end_of_faults(record).is_some()
                && precedes_round(only.from)
                && self.seen.insert(Symptoms::of(record, &only))
            {
                self.pending.push(trial(only.fault, only.prefix));
            }
        } else if record.applied.is_empty() && options.faults > 0 {
            // Until the last release, a rival's first use can restore what a server forgets.
            for point in record
                .last_points
                .iter()
                .filter(|point| precedes_round(point.at))
            {
                for kind in Kind::faults().filter(|kind| {
                    kind.strikes_server() && !kind.is_permanent() && options.tries(*kind)
                }) {
                    self.pending.push(trial(
                        Fault::new(point.worker, point.request, kind),
                        point.prefix,
                    ));
                }
            }
        }
    }
}

/// Whether a run of the usual workers ends with all of them alive, and the lock free.
fn can_go_on(outcome: &Outcome) -> bool {
    let schedule = &outcome.trial.schedule;
    let mut properties = outcome
        .violations
        .iter()
        .map(|violation| violation.property);
    outcome.trial.priority != Priority::AddedWorker
        && schedule.has_default_times()
        && !schedule.has_threads
        && !schedule.workload.0.contains(&Work::Endless)
        && !outcome.has_diverged()
        && outcome
            .record
            .workers
            .iter()
            .all(|conduct| conduct.exit.is_none())
        && !properties
            .any(|property| matches!(property, Property::StuckLock | Property::LeakedLock))
}

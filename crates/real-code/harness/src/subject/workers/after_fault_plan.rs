//! Plans the repetition of schedules with a further round after their fault, which shows whether the lock still works then.
//!
//! A *worker* is a process that uses the lock library under test. A *schedule* says which work and which faults one run has. A *trial*
//! is a schedule that the search plans to run. A *round* is one acquisition of the lock, the work and the release. A worker's *rest* is
//! its sleep between two rounds. The *prefix* of a fault is a hash of the steps before it.
//!
//! Every suitable schedule is repeated, and not just a sample, because equal requests and errors can leave a lock in different states.

use super::Workers;
use super::after_fault::{end_of_faults, start_of_round};
use crate::fault::Fault;
use crate::fault_kind::Kind;
use crate::findings::Findings;
use crate::options::Options;
use crate::property::Property;
use crate::runner::record::Moment;
use crate::runner::trial::{Outcome, Priority, Trial};
use crate::schedule::{AddedRound, Schedule};
use crate::workload::Work;

#[derive(Clone, Default)]
pub(super) struct Plan {
    /// Whether each worker has held the lock twice in a run without faults.
    can_hold_twice: bool,
    /// The trials that are held back until `can_hold_twice` is true.
    pending: Vec<Trial>,
}

impl Plan {
    pub(super) fn trials_after(&mut self, outcome: &Outcome, options: &Options) -> Vec<Trial> {
        let (schedule, record) = (&outcome.trial.schedule, &outcome.record);
        if schedule.adds_round() {
            let mut workers = 0..schedule.workload.0.len();
            self.can_hold_twice |= workers.all(|worker| record.holds_left(worker, 2) == 0);
        } else if obstacle(outcome, options).is_none() {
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
                start_of_round(record, worker, 2, schedule.rest_of(worker, options.lease))
                    > Some(at)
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
            if end_of_faults(record).is_some() && precedes_round(only.from) {
                self.pending.push(trial(only.fault, only.prefix));
            }
        } else if record.applied.is_empty() && options.faults > 0 && schedule.start == 0 {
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

impl Workers {
    /// Lists a schedule with temporary faults in `findings.missing_rounds`, with the reason, until a later round of each worker has
    /// been judged.
    pub(super) fn note_missing_round(&self, outcome: &Outcome, findings: &mut Findings) {
        let (schedule, record) = (&outcome.trial.schedule, &outcome.record);
        if schedule.fault_count() == 0
            || schedule.has(Kind::is_permanent)
            || schedule.has_same_clock
        {
            return;
        }
        let once = Schedule {
            added_round: None,
            ..schedule.clone()
        };
        let starts = self.last_rounds(schedule, record, self.options.rounds_in(schedule));
        if starts[..schedule.workload.0.len()]
            .iter()
            .all(Option::is_some)
        {
            findings.missing_rounds.remove(&once);
            return;
        }
        let reason = match obstacle(outcome, &self.options) {
            Some(obstacle) if !schedule.adds_round() => obstacle,
            _ if !self.after_fault.can_hold_twice => "workers that do not take the lock twice",
            _ if record.has_lost_unlogged_state => "lost data",
            _ if record.workers.iter().any(|conduct| conduct.has_given_up) => {
                "a worker that gives up"
            }
            _ => "a fault that lasts longer than a worker waits between its rounds",
        };
        findings.missing_rounds.insert(once, reason);
    }
}

/// The reason why a run cannot be repeated with one more round, if there is a reason.
fn obstacle(outcome: &Outcome, options: &Options) -> Option<&'static str> {
    let schedule = &outcome.trial.schedule;
    let mut workers = outcome.record.workers.iter();
    let has_exit = workers.any(|conduct| conduct.exit.is_some());
    let stays_taken = outcome.violations.iter().any(|violation| {
        matches!(
            violation.property,
            Property::StuckLock | Property::LeakedLock
        )
    });
    [
        (!options.adds_round(), "a fixed number of rounds"),
        (
            outcome.trial.priority == Priority::AddedWorker,
            "an added worker",
        ),
        (schedule.workload.0.contains(&Work::Endless), "endless work"),
        (schedule.has_threads, "two threads"),
        (schedule.fault_count() > 1, "two faults"),
        (!schedule.has_default_times(), "a later start"),
        (outcome.has_diverged(), "steps that did not repeat"),
        (has_exit, "a worker that exits"),
        (stays_taken, "a lock that stays taken"),
    ]
    .into_iter()
    .find_map(|(applies, obstacle)| applies.then_some(obstacle))
}

//! Plans the search for a lock library: the first schedules, called *roots*, and the faults and changes of order to add after each run.
//!
//! A *worker* is a process that uses the lock library under test. A *workload* says how long each worker works, and a *schedule* adds
//! the faults. A *trial* is a schedule that the search plans to run. An *extension* adds one fault or change of order to a schedule. A
//! worker *yields* if the schedule lets the other workers' requests go first. An *overlap* lets other requests pass between a statement
//! and its commit. A worker's *rest* is its sleep between two uses of the lock. The *traits* are what the runs without faults have
//! shown about the lock.

use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;

use super::{Workers, added_round, owner_value};
use crate::fault_kind::Kind;
use crate::runner::record::FaultPoint;
use crate::runner::trial::{Extension, Outcome, Priority, Trial};
use crate::schedule::Schedule;
use crate::workload::Work;

impl Workers {
    pub(super) fn roots(&self) -> Vec<Trial> {
        let workloads = self.options.workloads();
        let varies_rest = self.options.rounds() > 1;
        let rests = workloads
            .iter()
            .filter(|_| varies_rest)
            .flat_map(Schedule::with_varied_rests);
        let starts = workloads.iter().flat_map(Schedule::with_later_starts);
        let same_clock = workloads.first().map(|workload| Schedule {
            has_same_clock: true,
            ..Schedule::without_faults(workload.clone())
        });
        let roots = workloads
            .iter()
            .cloned()
            .map(Schedule::without_faults)
            .chain(rests)
            .chain(same_clock)
            .chain(self.thread_schedules())
            .chain(added_round::schedule(&self.options));
        let starts = starts.map(|schedule| Trial {
            priority: Priority::FirstWrongClock,
            ..Trial::of(schedule)
        });
        roots.map(Trial::of).chain(starts).collect()
    }

    /// The schedules in which a worker has two threads. The first thread must finish, and within its lease, for the second to have a
    /// turn.
    fn thread_schedules(&self) -> BTreeSet<Schedule> {
        let traits = &self.traits;
        let longest = if traits.extends_lease {
            Work::Long
        } else {
            Work::Short
        };
        let workloads = self
            .options
            .workloads()
            .into_iter()
            .filter(|_| traits.has_threads);
        workloads
            .flat_map(|it| Schedule::with_threads(&it, it.0[0].min(longest)))
            .into_set()
    }

    /// The changes of order to try after a run, at each request that another worker could have overtaken.
    pub(super) fn yields(&self, Outcome { trial, record, .. }: &Outcome) -> Vec<Extension> {
        let extension = |it: &FaultPoint, kind| {
            // The order of the requests that precede the acquisition gets a lower priority.
            let priority = if it.request as usize <= self.traits.setup_requests {
                Priority::Other
            } else {
                Priority::Yield
            };
            (*it, kind, priority.max(trial.priority))
        };
        let races = record
            .races
            .iter()
            .filter(|_| self.can_yield(&trial.schedule));
        // An overlap is the only change of order in its schedule.
        let can_overlap = !trial.schedule.has(Kind::is_order);
        let overlaps = races
            .clone()
            .filter(|it| can_overlap && it.admits(Kind::Overlap));
        let yields = races.map(|it| extension(it, Kind::Yield));
        yields
            .chain(overlaps.map(|it| extension(it, Kind::Overlap)))
            .collect()
    }

    /// Whether a yield can be added to the schedule. A crash is the only fault that a yield can follow, because the waiters then race
    /// for the expired lease.
    fn can_yield(&self, schedule: &Schedule) -> bool {
        let most = usize::from(self.options.yields());
        match schedule.faults[..] {
            _ if schedule.has_same_clock => false,
            [only] if only.kind == Kind::Crash => most > 0,
            _ => !schedule.has(|it| it != Kind::Yield) && schedule.faults.len() < most,
        }
    }

    pub(super) fn further_faults(&self, outcome: &Outcome) -> Vec<(FaultPoint, Kind)> {
        let schedule = &outcome.trial.schedule;
        let starts = (0..schedule.workload.0.len())
            .filter(|_| schedule.faults.is_empty() && schedule.has_default_times())
            .map(FaultPoint::start);
        let points = starts.chain(outcome.record.points.iter().copied());
        let faults = points.flat_map(|point| Kind::faults().map(move |kind| (point, kind)));
        // Equal clocks matter again only if a late request of one worker has the owner value of the next.
        let is_worthwhile = |kind| {
            !schedule.has_same_clock
                || kind == Kind::Pause && owner_value::is_shared(&outcome.record)
        };
        faults
            .filter(|(_, kind)| is_worthwhile(*kind))
            .filter(|it| self.options.tries(it.1) && it.0.admits(it.1))
            .filter(|it| !schedule.has_threads || it.1.applies_to_threads())
            .collect()
    }
}

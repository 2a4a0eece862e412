//! Plans the few schedules that have a second waiting worker: either the first waiter leaves, or the two waiters race after a holder's
//! crash.
//!
//! Their number is limited, so that they add at most a quarter to the time of a search.
//!
//! A *worker* is a process that uses the lock library under test. A *workload* says how long each worker works, and a *schedule* adds
//! the faults. A *hold* is the time between a worker's output lines `hold` and `drop`, in which the worker believes that it holds the
//! lock. A worker *yields* if the schedule lets the other workers' requests go first. An *overlap* lets other requests pass between a
//! statement and its commit. A *point* is a request at which a fault can be added.

use super::setup::Setup;
use super::{Workers, contract};
use crate::error::Result;
use crate::fault_kind::Kind;
use crate::findings::Action;
use crate::names::worker_name;
use crate::options::Options;
use crate::runner::lane::Lane;
use crate::runner::record::{FaultPoint, Record};
use crate::runner::trial::{Outcome, Priority, Trial};
use crate::schedule::Schedule;
use crate::workload::{Work, Workload};

/// The first waiter leaves at each of this many of its last requests while the lock is held. By then the other waiter has queued behind
/// it.
const WAITING_REQUESTS: usize = 2;
/// How many of the last requests before a takeover are overtaken: a read, a delete and a write of each waiter.
const RACING_REQUESTS: usize = 6;

#[derive(Clone)]
pub(super) struct AddedWorker {
    /// The workload in which a waiter leaves. The holder should outlast that waiter's lease.
    leaving: Workload,
    /// The workload in which a holder crashes, whose work then does not matter.
    racing: Workload,
}

impl AddedWorker {
    pub(super) fn of(options: &Options) -> Option<AddedWorker> {
        let mut workloads = options.adds_worker().then(|| options.workloads())?;
        workloads.iter_mut().for_each(|it| it.0.push(Work::Short));
        let racing = workloads.first()?;
        let leaving = workloads.iter().find(|it| it.0[0] != Work::Short);
        Some(AddedWorker {
            leaving: leaving.unwrap_or(racing).clone(),
            racing: racing.clone(),
        })
    }

    /// Says why the command cannot run as the added worker, if it cannot. For example, the program may know only the names A and B.
    pub(super) fn obstacle(&self, workers: &Workers, lane: &mut Lane) -> Result<Option<String>> {
        let worker = self.racing.0.len() - 1;
        let record = match self.run_alone(workers, lane, worker) {
            Ok(record) => record,
            Err(error) => {
                let breach = lane
                    .workers
                    .get(worker)
                    .and_then(|added| added.breach.clone());
                lane.keep_workers(worker);
                return breach.map(Some).ok_or(error);
            }
        };
        let breach = contract::breach(&workers.options, lane, &record, worker).or_else(|| {
            let (hold, key) = (record.holds.first()?, workers.traits.lock_key.as_ref()?);
            (hold.is_shared || !hold.keys.contains(key))
                .then(|| "does not take the same exclusive lock as the others".to_owned())
        });
        let name = worker_name(worker);
        if let Some(breach) = breach {
            return Ok(Some(format!("worker {name} {breach}")));
        }
        let others =
            (0..worker).map(|it| Ok(lock_requests(&self.run_alone(workers, lane, it)?, it)));
        let others = others.collect::<Result<Vec<_>>>()?;
        Ok(
            same_identity(&lock_requests(&record, worker), &others).map(|it| {
                format!(
                    "worker {name} uses the lock under {}'s identity",
                    worker_name(it)
                )
            }),
        )
    }

    fn run_alone(&self, workers: &Workers, lane: &mut Lane, worker: usize) -> Result<Record> {
        let setup = Setup::alone(worker);
        let workload = Workload(vec![Work::Short; self.racing.0.len()]);
        workers.run(lane, &Schedule::without_faults(workload), setup)
    }

    /// The schedules without faults.
    pub(super) fn roots(&self) -> impl Iterator<Item = Trial> {
        let racing = Some(&self.racing).filter(|it| **it != self.leaving);
        std::iter::once(&self.leaving)
            .chain(racing)
            .map(|it| Trial {
                priority: Priority::AddedWorker,
                ..Trial::of(Schedule::without_faults(it.clone()))
            })
    }

    /// The faults and changes of order to add to a schedule with the added worker.
    pub(super) fn further_faults(
        &self,
        outcome: &Outcome,
        options: &Options,
    ) -> Vec<(FaultPoint, Kind)> {
        let (schedule, record) = (&outcome.trial.schedule, &outcome.record);
        let mut further = Vec::new();
        match schedule.faults[..] {
            [] => {
                if schedule.workload == self.leaving {
                    let points = points_of_first_waiter(record)
                        .unwrap_or_default()
                        .into_iter();
                    further.extend(points.flat_map(|it| [(it, Kind::Crash), (it, Kind::Cancel)]));
                }
                if schedule.workload == self.racing {
                    further.extend(point_of_first_holder(record).map(|it| (it, Kind::Crash)));
                }
                further.retain(|(point, kind)| options.tries(*kind) && point.admits(*kind));
            }
            // After the holder's crash, vary the order of the waiters' last requests before one of them takes over.
            [only]
                if only.kind == Kind::Crash
                    && record.last_hold(only.worker).is_some()
                    && options.yields() > 0 =>
            {
                let takeover = record.holds.get(options.permits()).map(|it| it.from.time);
                let races = record.races.iter().rev().filter(|it| {
                    Some(it.at.time) <= takeover
                        && record.holds_of(it.worker).all(|hold| it.at < hold.from)
                });
                for point in races.take(RACING_REQUESTS) {
                    further.push((*point, Kind::Yield));
                    if point.admits(Kind::Overlap) {
                        further.push((*point, Kind::Overlap));
                    }
                }
            }
            _ => {}
        }
        further
    }
}

/// What a worker has sent to the lock servers, without the answers.
fn lock_requests(record: &Record, worker: usize) -> Vec<(Option<String>, Vec<String>)> {
    let contacts = record.workers[worker].contacts.iter();
    contacts
        .map(|it| &record.steps[it.step - 1])
        .filter(|it| it.action != Action::Notice)
        .map(|step| (step.server.clone(), step.commands.clone()))
        .collect()
}

/// The only other worker that sends the same requests. If several workers do, the requests do not show an identity.
fn same_identity<T: PartialEq>(requests: &T, others: &[T]) -> Option<usize> {
    let mut equal = (0..others.len()).filter(|it| others[*it] == *requests);
    equal.next().filter(|_| equal.next().is_none())
}

fn point_of_first_holder(record: &Record) -> Option<FaultPoint> {
    let hold = record.holds.first()?;
    record
        .points
        .iter()
        .copied()
        .find(|it| it.worker == hold.worker && it.at >= hold.from)
}

/// The requests of the first waiter that get faults: its last requests while the lock is held, and its first requests afterwards, when
/// it may have used up the only wake-up.
fn points_of_first_waiter(record: &Record) -> Option<Vec<FaultPoint>> {
    let drop = record.holds.first()?.until.unwrap_or(record.moment());
    let start_of_hold = |worker| {
        record
            .holds_of(worker)
            .next()
            .map_or(record.moment(), |it| it.from)
    };
    let workers = record.points.iter().map(|it| it.worker);
    let waiter = workers
        .filter(|it| start_of_hold(*it) >= drop)
        .min_by_key(|it| (start_of_hold(*it), *it))?;
    let points = record
        .points
        .iter()
        .copied()
        .filter(|it| it.worker == waiter && it.at < start_of_hold(waiter));
    let (before, after): (Vec<_>, Vec<_>) = points.partition(|it| it.at < drop);
    Some(
        before
            .into_iter()
            .rev()
            .take(WAITING_REQUESTS)
            .chain(after.into_iter().take(1))
            .collect(),
    )
}

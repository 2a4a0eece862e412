//! The few schedules with a second waiter: the first waiter leaves, or the two race after a holder's crash.
//!
//! Their number is limited, so that they add at most a quarter to the time of a search.

use super::contract;
use super::lane::Lane;
use super::order::Priority;
use super::record::{FaultPoint, Record};
use super::run::{Setup, run};
use super::trial::{Outcome, Trial};
use crate::error::{Error, Result};
use crate::findings::Traits;
use crate::options::Options;
use crate::schedule::{Kind, Schedule, Work, Workload, worker_name};

/// At how many of its last requests behind the holder a waiter leaves. By then the other has queued behind it.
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

    /// Why the command cannot run as the added worker, if it cannot. It may know only the names A and B.
    pub(super) fn obstacle(&self, lane: &mut Lane<'_>, traits: &Traits) -> Result<Option<String>> {
        let worker = self.racing.0.len() - 1;
        let setup = Setup {
            alone: Some(worker),
            ..Setup::ONE_ROUND
        };
        let record = match run(lane, &Schedule::without_faults(self.racing.clone()), setup) {
            Err(Error::Failed(message)) => {
                lane.workers.truncate(worker);
                lane.listeners.truncate(worker);
                return Ok(message.lines().next().map(str::to_owned));
            }
            result => result?,
        };
        let breach = contract::breach(lane, &record, worker).or_else(|| {
            let (hold, key) = (record.holds.first()?, traits.lock_key.as_ref()?);
            (hold.is_shared || !hold.keys.contains(key))
                .then(|| "does not take the same exclusive lock as the others".to_owned())
        });
        Ok(breach.map(|it| format!("worker {} {it}", worker_name(worker))))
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

    /// What to add to one of its schedules.
    pub(super) fn further_faults(
        &self,
        outcome: &Outcome,
        options: &Options,
    ) -> Vec<(FaultPoint, Kind)> {
        let (
            Schedule {
                workload, faults, ..
            },
            record,
        ) = (&outcome.trial.schedule, &outcome.record);
        let mut further = Vec::new();
        match faults[..] {
            [] => {
                if *workload == self.leaving {
                    let points = points_of_first_waiter(record)
                        .unwrap_or_default()
                        .into_iter();
                    further.extend(points.flat_map(|it| [(it, Kind::Crash), (it, Kind::Cancel)]));
                }
                if *workload == self.racing {
                    further.extend(point_of_first_holder(record).map(|it| (it, Kind::Crash)));
                }
                further.retain(|(point, kind)| options.tries(*kind) && point.admits(*kind));
            }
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
                further.extend(races.take(RACING_REQUESTS).map(|it| (*it, Kind::Yield)));
            }
            _ => {}
        }
        further
    }
}

fn point_of_first_holder(record: &Record) -> Option<FaultPoint> {
    let hold = record.holds.first()?;
    record
        .points
        .iter()
        .copied()
        .find(|it| it.worker == hold.worker && it.at >= hold.from)
}

/// Its last requests while the lock is held, and its first afterwards, when it may have used up the only wake-up.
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

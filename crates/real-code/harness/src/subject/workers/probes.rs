//! Experiments that show how a lock ends, by measuring when a rival worker gets it. They do not need to know the lock's key.
//!
//! A *worker* is a process that uses the lock library, and its *hold* is the time in which it believes that it has the lock. Each
//! experiment (*probe*) lets the first workers take all permits, of which an exclusive lock has one. It then crashes those holders, or
//! cuts them off from the servers, and starts the other workers as *rivals*. The difficulty is that a rival can also stop waiting and go
//! on without the lock, which looks like an expiry.

use super::Workers;
use super::judge::is_lock_request;
use super::ledger::shortest_lease;
use super::setup::{Setup, Silence};
use crate::error::Result;
use crate::fault::Fault;
use crate::fault_kind::Kind;
use crate::findings::{Action, Lifetime, Step};
use crate::names::MOST_WORKERS;
use crate::runner::lane::Lane;
use crate::runner::record::{Hold, Moment, Record};
use crate::schedule::Schedule;
use crate::time::Millis;
use crate::workload::{Work, Workload};

#[derive(Clone, Copy, Default)]
pub(super) struct Ending {
    pub(super) ends_with_connection: bool,
    pub(super) lifetime: Lifetime,
}

/// What becomes of the rivals that start after the first holders have got all permits.
#[derive(Clone, Copy)]
enum Takeover {
    /// The time from the start of the rivals until one of them holds the lock.
    After(Millis),
    Never,
    /// The rivals have given up, or do not need a permit of the first holders.
    NotObserved,
}

/// An experiment that gives each of the first holders a fault at the first request of its hold.
struct Probe<'a> {
    workers: &'a Workers,
    lingers: bool,
    /// How long a rival takes to get a free lock.
    free_wait: Millis,
    /// The worker and the number of each such request.
    targets: Vec<(usize, u32)>,
}

impl Probe<'_> {
    fn run(
        &self,
        lane: &mut Lane,
        work: Work,
        fault: Option<Kind>,
        rivals_start: Millis,
    ) -> Result<Record> {
        let workload = Workload(vec![work; self.workers.options.most_workers()]);
        self.run_workload(lane, workload, fault, rivals_start)
    }

    fn run_workload(
        &self,
        lane: &mut Lane,
        workload: Workload,
        fault: Option<Kind>,
        rivals_start: Millis,
    ) -> Result<Record> {
        let mut schedule = Schedule::without_faults(workload);
        for &(worker, request) in &self.targets {
            let fault = fault.map(|kind| Fault::new(worker, request, kind));
            schedule.faults.extend(fault);
        }
        let setup = Setup {
            lingers: self.lingers,
            rivals_start: Some(rivals_start),
            ..Setup::ONE_ROUND
        };
        self.workers.run(lane, &schedule, setup)
    }

    /// Measures when a rival that starts at `start` gets the lock. Without a fault, the holders work endlessly.
    fn takeover(&self, lane: &mut Lane, fault: Option<Kind>, start: Millis) -> Result<Takeover> {
        let work = fault.map_or(Work::Endless, |_| Work::Short);
        let record = self.run(lane, work, fault, start)?;
        let options = &self.workers.options;
        let mut rivals = options.permits()..options.most_workers();
        let is_read_lock = record.holds.first().is_some_and(|hold| hold.is_shared);
        let mut holds = record.holds.iter();
        let next =
            holds.find(|hold| rivals.contains(&hold.worker) && !(is_read_lock && hold.is_shared));
        Ok(match next {
            Some(hold) => Takeover::After(hold.from.time - start),
            None if record.early_end.is_none()
                && rivals.any(|rival| record.is_waiting(rival, 1)) =>
            {
                Takeover::Never
            }
            None => Takeover::NotObserved,
        })
    }

    /// Whether a rival's `wait` after a fault is shown to measure the lock's timeout. The wait could instead be the rival's own time
    /// limit, after which it goes on without the lock.
    fn is_timeout(
        &self,
        lane: &mut Lane,
        fault: Kind,
        start: Millis,
        wait: Millis,
    ) -> Result<bool> {
        // If the lock has timed out, a rival that starts after the wait gets it immediately. A twentieth of a lease is the tolerance.
        let at_once = self.free_wait + self.workers.options.lease.div_ceil(20);
        let after_timeout = self.takeover(lane, Some(fault), start + wait)?;
        if matches!(after_timeout, Takeover::After(later) if later <= at_once) {
            return Ok(true);
        }
        // A rival may also count the timeout itself. That is valid if it waits clearly longer for a healthy holder.
        let margin = wait.saturating_sub(self.free_wait) / 2;
        let healthy = self.takeover(lane, None, start)?;
        Ok(!matches!(healthy, Takeover::After(other) if other <= wait + margin))
    }

    /// The lifetime of a lock that a rival gets at the time `wait` after the crash of its holder.
    ///
    /// A rival that counts a fixed lease itself waits just like a rival that gives up. But if there is one rival more than there are
    /// permits, all rivals hold the lock together only if they give up.
    fn lease(&self, lane: &mut Lane, start: Millis, wait: Millis) -> Result<Lifetime> {
        if self.is_timeout(lane, Kind::Crash, start, wait)? {
            return Ok(Lifetime::Lease);
        }
        let options = &self.workers.options;
        let rivals = options.permits()..2 * options.permits() + 1;
        if rivals.end > MOST_WORKERS {
            return Ok(Lifetime::Unconfirmed);
        }
        let workload = Workload(vec![Work::Long; rivals.end]);
        let record = match self.run_workload(lane, workload, Some(Kind::Crash), start) {
            Ok(record) => record,
            // The command may know only the names of the test's own workers.
            Err(error) => {
                let mut added = lane.workers.iter().skip(options.most_workers());
                let has_breach = added.any(|worker| worker.breach.is_some());
                lane.keep_workers(options.most_workers());
                return has_breach.then_some(Lifetime::Unconfirmed).ok_or(error);
            }
        };
        let holds = Vec::from_iter(
            rivals
                .clone()
                .filter_map(|rival| record.holds_of(rival).next()),
        );
        let Some(last) = holds.iter().map(|hold| hold.from).max() else {
            return Ok(Lifetime::Unconfirmed);
        };
        let is_within_lease = |hold: &&Hold| {
            hold.until.is_none_or(|end| last < end)
                && last.time < hold.from.time + shortest_lease(options.lease)
        };
        Ok(
            if holds.len() < rivals.len() || holds.iter().all(|hold| hold.is_shared) {
                Lifetime::Unconfirmed
            } else if holds.iter().all(is_within_lease) {
                Lifetime::Unlimited
            } else {
                Lifetime::Lease
            },
        )
    }
}

/// How a lock without a key ends.
///
/// It ends with its connection if a rival gets it within the lease of a holder that crashes, and later if that holder is
/// only cut off. The rivals start just after the fault, so that even one that polls slowly asks then.
pub(super) fn ending(
    workers: &Workers,
    lane: &mut Lane,
    lingers: bool,
    free_wait: Millis,
) -> Result<Ending> {
    let options = &workers.options;
    let mut probe = Probe {
        workers,
        lingers,
        free_wait,
        targets: Vec::new(),
    };
    let record = probe.run(lane, Work::Short, None, options.lease)?;
    let mut start = 0;
    for worker in 0..options.permits() {
        let Some(hold) = record.holds_of(worker).next() else {
            return Ok(Ending::default());
        };
        let is_request = |step: &&Step| {
            step.worker == Some(worker) && matches!(step.action, Action::Call | Action::Request)
        };
        let request = record.requests_by(worker, hold.from) + 1;
        probe.targets.push((worker, request));
        let struck = record.steps[hold.from.step..].iter().find(is_request);
        start = start.max(struck.map_or(hold.from.time, |step| step.time) + 1);
    }

    // The server file can state whether the lock ends with its connection, which overrides the measurement.
    let stated = options
        .server
        .file()
        .and_then(|file| file.ends_with_connection);
    let after_crash = |lifetime| Ending {
        ends_with_connection: stated == Some(true),
        lifetime,
    };
    let expiry = record.holds[0].from.time + shortest_lease(options.lease);
    let crash_wait = match probe.takeover(lane, Some(Kind::Crash), start)? {
        Takeover::After(wait) if stated.unwrap_or(start + wait < expiry) => wait,
        Takeover::After(wait) => return probe.lease(lane, start, wait).map(after_crash),
        Takeover::Never => return Ok(after_crash(Lifetime::Unlimited)),
        Takeover::NotObserved => return Ok(after_crash(Lifetime::Lease)),
    };
    let lifetime = match probe.takeover(lane, Some(Kind::Isolate), start)? {
        Takeover::After(wait) if wait <= crash_wait && stated.is_none() => {
            return probe.lease(lane, start, crash_wait).map(after_crash);
        }
        Takeover::After(wait) if probe.is_timeout(lane, Kind::Isolate, start, wait)? => {
            Lifetime::Timeout(start + wait - record.holds[0].from.time)
        }
        Takeover::After(_) | Takeover::Never => Lifetime::Unlimited,
        Takeover::NotObserved => Lifetime::Lease,
    };
    Ok(Ending {
        ends_with_connection: true,
        lifetime,
    })
}

/// Whether the requests of a holder that stops by itself extend its lease.
///
/// They do if they write the lock's key, or if a rival waits longer when the holder falls silent after them than before.
pub(super) fn extends_lease(
    workers: &Workers,
    lane: &mut Lane,
    lock_key: Option<&[u8]>,
) -> Result<bool> {
    let permits = workers.options.permits();
    let mut silenced = |place| {
        let setup = Setup {
            lock_key,
            silence: Some(place),
            ..Setup::ONE_ROUND
        };
        workers.run_without_faults(lane, Work::Endless, setup)
    };
    let late = silenced(Silence::AtDrop(0))?;
    let Some(hold) = late.holds.first() else {
        return Ok(false);
    };
    let is_during =
        |at: Moment| hold.from.time < at.time && hold.until.is_none_or(|it| at.time < it.time);
    let mut contacts = late.workers[hold.worker].contacts.iter();
    if !contacts.any(|it| is_during(*it) && is_lock_request(&late.steps[it.step - 1])) {
        return Ok(false);
    }
    let takeover = |record: &Record| {
        record
            .holds
            .get(permits)
            .map_or(Millis::MAX, |it| it.from.time)
    };
    let mut changes = late.changes.iter();
    Ok(
        changes.any(|it| it.worker == hold.worker && it.is_of_lock && is_during(it.at))
            || takeover(&silenced(Silence::AtHold(0))?) < takeover(&late),
    )
}

//! Measures what waiting for the lock costs the server, and finds waiters that poll without sleeping or leak connections.
//!
//! A *hold* is the time between a worker's output lines `hold` and `drop`, in which the worker believes that it holds the lock. An
//! *instant* is all that happens at one value of the virtual clock. A *contact* is a moment at which a lock server executes a request
//! of a worker, or sends the worker something. A *control* is a further run to compare with. `BURST` is the number of requests in one
//! instant from which a worker is taken to spin.

use super::settings::{LEAKING_GROWTH, SUSPECT_GROWTH};
use super::{Control, Judge, Violation, defect};
use crate::defect::Defect;
use crate::error::Result;
use crate::findings::{Action, Wait};
use crate::names::worker_name;
use crate::property::Property;
use crate::runner::record::{Moment, Record};
use crate::subject::workers::setup::{BURST, Silence};
use crate::time::Millis;
use crate::workload::Work;

/// When a worker first holds the lock or gives up, or else the end of the run.
fn end_of_wait(record: &Record, worker: usize) -> Millis {
    let hold = record.holds_of(worker).next().map(|it| it.from);
    hold.or(record.gave_up_at(worker, 1))
        .map_or(record.now, |it| it.time)
}

/// The last count of a waiter's connections, with its moment, if the count has reached a new maximum at least `times` times and has not
/// levelled off.
fn growth(record: &Record, worker: usize, times: usize) -> Option<(Moment, usize)> {
    let end = end_of_wait(record, worker);
    let mut maxima = record.workers[worker].connections.clone();
    maxima.retain(|(at, _)| at.time < end);
    let &(at, count) = maxima.last()?;
    // Keep only the counts that exceed all earlier counts.
    maxima.dedup_by(|(_, new), (_, most)| new <= most);
    let period = maxima
        .array_windows()
        .map(|[(earlier, _), (later, _)]| later.time - earlier.time)
        .max()?;
    // A backoff may double the period.
    let is_growing = end - maxima.last()?.0.time <= 2 * period;
    (maxima.len().min(count) >= times && is_growing).then_some((at, count))
}

impl Judge<'_> {
    fn requests(&self, worker: usize) -> impl Iterator<Item = Moment> {
        self.contacts(worker, self.start_of(worker), self.record.moment())
            .filter(|it| self.step(*it).action != Action::Notice)
    }

    /// A waiter spins if the proxy has to hold its requests back so that time can pass.
    pub(super) fn spinning(&self, worker: usize) -> Option<Violation> {
        if !self.is_fault_free() || self.traits.setup_requests >= BURST {
            return None;
        }
        let is_waiting = |at: &Moment| {
            let holds = self.holds_at(*at);
            !holds.is_empty() && holds.iter().all(|it| it.worker != worker)
        };
        let requests = Vec::from_iter(self.requests(worker));
        let instants = requests.chunk_by(|a, b| a.time == b.time);
        let at = instants
            .filter_map(|it| it.get(BURST - 1).copied())
            .find(is_waiting)?;
        let message = format!(
            "{} sends {BURST} requests without any delay between them, until the test slows it \
             down",
            worker_name(worker)
        );
        Some(Violation::of_library(
            Property::WaitingCost,
            [defect(Defect::SpinningWaiter, worker, at)],
            message,
            at,
        ))
    }

    /// Finds a waiter that leaks connections. A connection pool also grows at first, so the growth must continue during the longest
    /// wait that this lock allows.
    pub(super) fn leaked_connections(
        &self,
        control: &mut Control<'_>,
    ) -> Result<Option<Violation>> {
        let suspect = self
            .workers()
            .find_map(|it| Some((it, growth(self.record, it, SUSPECT_GROWTH)?)));
        let Some((worker, (at, count))) = suspect else {
            return Ok(None);
        };
        // For that wait, the work is endless, and the first holder is cut off from the servers when it prints `drop`.
        let mut schedule = self.schedule.clone();
        schedule.workload.0.fill(Work::Endless);
        let longest = control(&schedule, Some(Silence::AtDrop(0)))?;
        Ok(growth(&longest, worker, LEAKING_GROWTH).map(|(_, most)| {
            let message = format!(
                "{} has {count} open connections while it waits, and {most} during the longest \
                 possible wait",
                worker_name(worker)
            );
            Violation::of_library(
                Property::WaitingCost,
                [defect(Defect::LeakedConnection, worker, at)],
                message,
                at,
            )
        }))
    }

    /// The longest wait during the first hold. Its first and last instants belong to the setup and to the handover.
    pub(super) fn wait(&self) -> Option<Wait> {
        let hold = self.record.holds.first()?;
        let waits = self.workers().filter_map(|worker| {
            let from = hold.from.time.max(self.requests(worker).next()?.time);
            let until = self.end(hold).time.min(end_of_wait(self.record, worker));
            let requests = self
                .requests(worker)
                .filter(|it| from < it.time && it.time < until);
            (from < until).then(|| Wait {
                spins: self.spinning(worker).is_some(),
                length: until - from,
                requests: requests.count() as u64,
            })
        });
        waits.max()
    }
}

//! Finds what a worker does after a fault, and not in the same schedule without faults: it exits, or it leaves a free lock idle.
//!
//! - A *hold* is the time between a worker's output lines `hold` and `drop`, in which the worker believes that it holds the lock.
//! - A *grant* is a time in which the servers show that the worker owns the lock. Grants are visible only if the lock's key is known.
//! - A *contact* is a moment at which a lock server executes a request of a worker, or sends the worker something. A *notice* is a
//!   message that the server sends later, such as a published release.
//! - A *control* is a further run to compare with. Here it is the run without faults.
//! - A *support file* is the code from `fencepost new` that runs a worker's rounds and reports its exceptions. A worker *lingers* if it
//!   stays alive after its last round.

use fencepost_audit::show_duration;

use super::{Control, Judge, Violation, defect};
use crate::defect::Defect;
use crate::error::Result;
use crate::fault::Trigger;
use crate::fault_kind::Kind;
use crate::findings::Action;
use crate::names::worker_name;
use crate::property::Property;
use crate::runner::record::{Hold, Moment, Record, nanos};
use crate::time::Millis;

/// A time in which a worker waits, the lock is free, and no fault lasts.
struct Idle {
    worker: usize,
    from: Millis,
    until: Moment,
}

/// The longest time that a waiter has slept before a request, up to `by`. The wait for a notice is not a sleep, because the server ends
/// it.
fn longest_sleep(record: &Record, worker: usize, by: Millis) -> Millis {
    let hold = record.holds_of(worker).next();
    let contacts = record.workers[worker].contacts.iter();
    let contacts = contacts.filter(|it| it.time <= by && hold.is_none_or(|hold| **it < hold.from));
    let (mut last, mut longest) = (0, 0);
    for contact in contacts {
        let sent = record.sendings.get(contact).unwrap_or(contact).time;
        let step = &record.steps[contact.step - 1];
        // A blocking request that ends while the lock is taken has timed out.
        let is_taken = record.holds.iter().any(|it| it.includes(*contact));
        if step.action != Action::Notice || is_taken {
            longest = longest.max(sent.saturating_sub(last));
        }
        last = contact.time;
    }
    longest
}

/// When the holds before this hold have ended, or the start of the run if there are none.
fn last_drop(record: &Record, hold: &Hold) -> Millis {
    let earlier = record.holds.iter().filter(|it| it.from < hold.from);
    let ends = earlier.map(|it| it.until.map_or(record.now, |it| it.time));
    ends.max().unwrap_or(0)
}

fn first_holds(record: &Record) -> impl Iterator<Item = &Hold> {
    (0..record.workers.len()).filter_map(|it| record.holds_of(it).next())
}

/// How long a free lock may stay idle in a run without faults: for a handover, or for a waiter's sleep.
fn usual_wait(record: &Record) -> Millis {
    let waits = first_holds(record).map(|it| it.from.time.saturating_sub(last_drop(record, it)));
    let sleeps = (0..record.workers.len()).map(|it| longest_sleep(record, it, record.now));
    waits.chain(sleeps).max().unwrap_or(0)
}

impl Judge<'_> {
    pub(super) fn failures_to_recover(&self, control: &mut Control<'_>) -> Result<Vec<Violation>> {
        if self.is_fault_free() {
            return Ok(Vec::new());
        }
        let mut exits = Vec::from_iter(self.workers().filter(|it| self.exits_by_itself(*it)));
        let mut idles =
            Vec::from_iter(first_holds(self.record).filter_map(|it| self.idle_before(it)));
        if exits.is_empty() && idles.is_empty() {
            return Ok(Vec::new());
        }
        let mut schedule = self.schedule.clone();
        schedule.faults.clear();
        let usual = control(&schedule, None)?;

        // A fault can make two workers change places, so an exit counts only if no worker exits in that way without faults.
        let status = |record: &Record, worker: usize| record.workers[worker].exit.map(|it| it.1);
        exits.retain(|worker| {
            self.workers()
                .all(|it| status(&usual, it) != status(self.record, *worker))
        });
        let usual_wait = usual_wait(&usual);
        idles.retain(|it| self.outlasts_backoff(it, usual_wait));
        let exits = exits.into_iter().filter_map(|it| self.fatal_exit(it));
        Ok(Vec::from_iter(
            exits.chain(idles.iter().map(|it| self.needless_wait(it))),
        ))
    }

    /// Whether the worker ends although nothing has killed it or told it to, unless `worker-failure` already reports that. A support
    /// file catches every exception that a caller can catch. Without a support file, only a signal is known not to be an ordinary
    /// exception.
    fn exits_by_itself(&self, worker: usize) -> bool {
        let (record, conduct) = (self.record, &self.record.workers[worker]);
        let is_stopped = [Kind::Crash, Kind::Shutdown].map(|it| record.fault_count(worker, it));
        conduct.exit.is_some_and(|(_, status)| {
            (conduct.reports_errors || status.code().is_none())
                && (self.traits.lingers || !status.success())
        }) && is_stopped == [0, 0]
            && self.worker_failure(worker).is_none()
    }

    fn fatal_exit(&self, worker: usize) -> Option<Violation> {
        let (at, _) = self.record.workers[worker].exit?;
        let message = format!(
            "after a fault, {} {}",
            worker_name(worker),
            self.step(at).text
        );
        let evidence = [defect(Defect::FatalExit, worker, at)];
        Some(Violation::of_library(
            Property::WorkerExit,
            evidence,
            message,
            at,
        ))
    }

    fn needless_wait(&self, idle: &Idle) -> Violation {
        let message = format!(
            "{} waits for {} after the fault, although no other worker has the lock",
            worker_name(idle.worker),
            show_duration(nanos(idle.until.time - idle.from))
        );
        let evidence = [defect(Defect::NeedlessWait, idle.worker, idle.until)];
        Violation::of_library(Property::IdleLock, evidence, message, idle.until)
    }

    /// Whether a fault justifies an idle lock. A wrong clock stays wrong, and after a loss of data it is right to wait for the leases
    /// that may be left.
    pub(super) fn may_leave_lock_idle(&self) -> bool {
        let mut kinds = self.record.applied.iter().map(|it| it.fault.kind);
        kinds.any(|it| it.clock_shift(0).is_some() || it.breaks_server())
    }

    /// The wait for a worker's first hold, if it lasts most of a lease, and nothing in this run explains that.
    fn idle_before(&self, hold: &Hold) -> Option<Idle> {
        let (record, worker) = (self.record, hold.worker);
        if self.may_leave_lock_idle() || record.fault_count(worker, Kind::Cancel) > 0 {
            return None;
        }
        let ends = record.applied.iter().map(|it| it.until);
        let from = ends.fold(last_drop(record, hold), Millis::max);
        let (from, until) = if self.has_only_missed_release(hold) {
            (from, hold.from)
        } else {
            self.time_without_grant(hold, from)?
        };
        let length = until.time.checked_sub(from)?;
        // A client that doubles its delay between attempts to connect needs as long again as its outage.
        let outages = self.faults_of(worker).map(|it| it.until - it.from.time);
        let reconnection = outages.max().unwrap_or(0) + self.settings.reaction_time();
        let idle = Idle {
            worker,
            from,
            until,
        };
        (length > self.settings.most_of_lease().max(reconnection)
            && self.outlasts_backoff(&idle, longest_sleep(record, worker, from)))
        .then_some(idle)
    }

    /// Whether the idle time is too long even for a waiter whose backoff has doubled this `sleep`.
    fn outlasts_backoff(&self, idle: &Idle, sleep: Millis) -> bool {
        idle.until.time - idle.from > 2 * sleep + self.settings.reaction_time()
    }

    /// Whether the only fault has delayed a request of the waiter across a release, too briefly to make a grant stale.
    /// This can be seen without knowing the lock's key. A grant that the waiter then takes and ignores is not an excuse.
    fn has_only_missed_release(&self, hold: &Hold) -> bool {
        let [only] = self.record.applied[..] else {
            return false;
        };
        let sendings = || {
            self.contacts(hold.worker, only.from, hold.from)
                .filter(|it| self.may_be_attempt(*it))
                .map(|it| self.record.sendings.get(&it).unwrap_or(&it).time)
        };
        // After a timeout, the request may have taken the lock for a waiter that cannot know it, and goes on asking.
        let has_awaited_answer = sendings().any(|it| it == only.until)
            || sendings().all(|it| it < only.until || it == hold.from.time);
        (only.fault.worker, only.fault.until) == (hold.worker, Some(Trigger::Drop))
            && only.until - only.from.time < self.settings.fresh_lease()
            && has_awaited_answer
    }

    /// From the end of the last grant, but not before `earliest`, until the grant of this hold.
    /// `None` if a fault may have left something else in the way: a key on a minority, or a place in a queue.
    fn time_without_grant(&self, hold: &Hold, earliest: Millis) -> Option<(Millis, Moment)> {
        let record = self.record;
        let (earlier, own) = record.grants.split_at(hold.grant?);
        let mut changes = record.changes.iter();
        if self.settings.nodes > 1
            || changes.any(|it| !it.is_of_lock && self.faults_of(it.worker).next().is_some())
        {
            return None;
        }
        let ends = earlier
            .iter()
            .map(|it| it.end.map_or(record.now, |it| it.0.time));
        Some((ends.fold(earliest, Millis::max), own[0].from))
    }
}

//! Judges how soon the lock passes from a holder to a waiter (`slow-handover`), in one run of `fencepost test`.
//!
//! A release must let the waiter in sooner than if the holder had simply fallen silent. To test that, a *control* run repeats the schedule
//! and cuts the holder off from the lock servers. This comparison works even if the lock's key is unknown.
//!
//! - A *hold* is a time in which a worker believes that it has the lock. It ends at the worker's `drop`, just before the release.
//! - A *grant* is a time in which the servers show that the worker owns the lock's key.
//! - A *contact* is a moment at which a lock server executes a request of a worker, or sends it something.
//! - A *minimum holding time* is a design in which an early release deliberately keeps the lock until that time has passed.
//! - An *ambiguity* may or may not be a defect, and is reported as a warning.

use fencepost_audit::show_duration;

use super::commands::is_subscription;
use super::{Control, Judge, Violation, defect};
use crate::defect::{Defect, Evidence};
use crate::error::Result;
use crate::fault_kind::Kind;
use crate::findings::{Action, Ambiguity, Observations, Step};
use crate::names::worker_name;
use crate::property::Property;
use crate::runner::record::{End, Hold, Moment, Record, nanos};
use crate::subject::workers::setup::Silence;
use crate::time::Millis;
use crate::workload::Work;

/// The time from a `drop` to the end of its grant, if they come in that order.
fn time_kept(record: &Record, hold: &Hold) -> Option<Millis> {
    let (end, _) = record.end_of_grant(hold)?;
    end.time.checked_sub(hold.until?.time)
}

impl Judge<'_> {
    /// The next hold after this hold, if it belongs to a rival that was already waiting, and nobody else holds the lock in between.
    fn successor(&self, hold: &Hold) -> Option<&Hold> {
        let end = hold.until.filter(|it| self.holds_at(*it).is_empty())?;
        let next = self.record.holds.iter().find(|it| it.from > end)?;
        self.waits_for(next.worker, hold).then_some(next)
    }

    /// Whether a worker is asking for the lock when a hold ends.
    fn waits_for(&self, worker: usize, hold: &Hold) -> bool {
        let (start, mut own) = (self.start_of(worker), self.record.holds_of(worker));
        hold.until.is_some_and(|end| {
            hold.from > self.start_of(hold.worker)
                && self.has_begun_round(worker, end)
                && own.all(|own| own.from > end || own.from <= start)
        })
    }

    /// Whether a rival depends on the release of a hold, and so would show that it fails.
    pub(super) fn is_awaited(&self, hold: &Hold) -> bool {
        self.holds_at(self.end(hold)).is_empty()
            && self.workers().any(|rival| self.waits_for(rival, hold))
    }

    /// A worker's last hold, if it is judged and should end with a release.
    fn hold_to_release(&self, worker: usize) -> Option<&Hold> {
        let hold = self.record.holds_of(worker).next_back();
        hold.filter(|hold| hold.from > self.start_of(worker) && self.should_release(hold))
    }

    pub(crate) fn has_awaited_release(&self, worker: usize) -> bool {
        self.hold_to_release(worker)
            .is_some_and(|hold| self.is_awaited(hold))
    }

    /// Whether neither a key nor a rival shows that a worker's last release works.
    pub(crate) fn has_unseen_release(&self, worker: usize) -> bool {
        !self.sees_grants()
            && (self.traits.releases || self.traits.ends_with_connection)
            && self.hold_to_release(worker).is_some()
            && !self.has_awaited_release(worker)
    }

    /// The time from a holder's crash, if that is the only fault, to the next `hold`.
    pub(super) fn takeover(&self) -> Option<Millis> {
        let [only] = self.record.applied[..] else {
            return None;
        };
        let mut holds = self.record.holds_of(only.fault.worker);
        let hold = holds.find(|it| only.fault.kind == Kind::Crash && it.includes(only.from))?;
        let next = self
            .record
            .holds
            .iter()
            .find(|it| it.from > self.end(hold))?;
        Some(next.from.time - only.from.time)
    }

    pub(super) fn slow_handovers(
        &self,
        control: &mut Control<'_>,
        observations: &mut Observations,
    ) -> Result<Vec<Violation>> {
        let mut found = Vec::new();
        for (index, hold) in self.record.holds.iter().enumerate() {
            let Some(next) = self.successor(hold) else {
                continue;
            };
            let dropped = self.end(hold);
            let delay = next.from.time - dropped.time;
            if self.outlives(hold) && self.death(hold.worker).is_none() {
                observations.handover = observations.handover.max(Some(delay));
            }
            if delay <= self.settings.reaction_time()
                || !self.should_release(hold)
                || self.is_stale(hold, dropped)
                || self.unreleased_lock(hold).is_some()
            {
                continue;
            }
            let silent = control(self.schedule, Some(Silence::AtDrop(index)))?;
            let position = self.record.holds.partition_point(|it| it.from < next.from);
            let rounding = self.settings.rounding();
            let takeover = silent.holds.get(position).map(|it| it.from.time);
            // `takeover` is when the waiter gets the lock in the control run. If that is later than here, the release has helped.
            let Some(takeover) = takeover.filter(|it| *it <= next.from.time + rounding) else {
                continue;
            };
            let (holder, waiter) = (worker_name(hold.worker), worker_name(next.worker));
            let message = format!(
                "{waiter} gets the lock {} after {holder} has finished with it, which is no \
                 sooner than if {holder} had never released it",
                show_duration(nanos(delay))
            );
            let defects = if self.keeps_minimum(index, control)? {
                None
            } else {
                self.defects_of_handover(hold, next, takeover + rounding < next.from.time)
            };
            match defects {
                Some(evidence) => found.push(Violation::of_library(
                    Property::SlowHandover,
                    evidence,
                    message,
                    next.from,
                )),
                None => observations
                    .ambiguities
                    .extend([(Ambiguity::LateHandover, (self.schedule.clone(), message))]),
            }
        }
        Ok(found)
    }

    /// Whether the lock's key shows a minimum holding time. That time counts from the grant, so longer work leaves less of it, which a
    /// control run with another length of work tests. Without a key, a minimum holding time looks like a release that fails.
    fn keeps_minimum(&self, index: usize, control: &mut Control<'_>) -> Result<bool> {
        let (record, hold) = (self.record, &self.record.holds[index]);
        let (Some(kept), Some((end, how))) = (time_kept(record, hold), record.end_of_grant(hold))
        else {
            return Ok(false);
        };
        let mut changes = record.changes.iter();
        let has_written =
            changes.any(|it| it.worker == hold.worker && it.is_of_lock && it.at > self.end(hold));
        // After a whole lease of work, a minimum holding time is over.
        if !has_written || how == End::Released || self.length(hold) >= self.settings.lease {
            return Ok(false);
        }
        let mut schedule = self.schedule.clone();
        let work = &mut schedule.workload.0[hold.worker];
        *work = if *work == Work::Short {
            Work::Long
        } else {
            Work::Short
        };
        let other = control(&schedule, Some(Silence::AtDrop(index + 1)))?;
        Ok(other
            .holds
            .get(index)
            .is_some_and(|it| match it.until.zip(time_kept(&other, it)) {
                // Half of the expected change is enough, since an expiry may be rounded or wait for a poll.
                Some((dropped, other_kept)) => {
                    let shift = dropped.time.abs_diff(self.end(hold).time);
                    kept.abs_diff(other_kept) > shift.min(kept.max(other_kept)) / 2
                }
                // That work outlasts the lease, which shows only whether the release has extended it.
                None => other
                    .end_of_grant(it)
                    .is_some_and(|(expiry, _)| end.time <= expiry.time + self.settings.rounding()),
            }))
    }

    /// The defects behind a slow handover, or `None` if slow polling explains the delay. `is_later` says that the handover is even later
    /// than after the holder's silence, which slow polling cannot explain. An empty list means a violation without a known defect.
    fn defects_of_handover(
        &self,
        hold: &Hold,
        next: &Hold,
        is_later: bool,
    ) -> Option<Vec<Evidence>> {
        let dropped = self.end(hold);
        let listens = self.listens(next.worker, dropped);
        if let Some((freed, End::Released)) = self.record.end_of_grant(hold) {
            let is_stalled = listens && freed.time + self.settings.reaction_time() < next.from.time;
            return is_stalled.then(|| vec![defect(Defect::StalledWaiter, next.worker, freed)]);
        }
        if self.closes_session(hold) {
            return None;
        }
        let mut requests = self.contacts(hold.worker, dropped, next.from);
        let Some(release) = requests.rfind(|it| self.may_be_release(hold, *it)) else {
            return Some(vec![defect(
                self.missing_release(hold),
                hold.worker,
                dropped,
            )]);
        };
        if is_later || self.is_refused_after(release, next) {
            Some(vec![defect(Defect::FailedRelease, hold.worker, release)])
        } else {
            listens.then(Vec::new)
        }
    }

    /// Whether a holder closes a connection after its `drop`, which is the release of a lock that ends with it.
    pub(super) fn closes_session(&self, hold: &Hold) -> bool {
        let mut counts = self.record.workers[hold.worker].connections.array_windows();
        self.traits.ends_with_connection
            && counts.any(|[(_, before), (at, after)]| *at >= self.end(hold) && after < before)
    }

    /// Detects renewals among the requests that the server file ignores. The holder then seems to send nothing, but keeps the lock for
    /// longer than a holder that is cut off. Returns the text of the warning.
    pub(super) fn ignored_renewal(&self, control: &mut Control<'_>) -> Result<Option<String>> {
        let Some(hold) = self.record.holds.first().filter(|it| {
            self.settings.ignores_requests
                && !self.traits.renews
                && !self.traits.ends_with_connection
                && self.length(it) > self.settings.longest_lease()
        }) else {
            return Ok(None);
        };
        let is_taken_over = |record: &Record| {
            let rival = record.holds.get(self.settings.permits);
            rival.is_some_and(|it| it.from.time < self.end(hold).time)
        };
        let renews = !is_taken_over(self.record)
            && is_taken_over(&control(self.schedule, Some(Silence::AtHold(0)))?);
        let name = worker_name(hold.worker);
        Ok(renews
            .then(|| format!("{name} renews the lock with requests that the server file ignores")))
    }

    /// A waiter's exchanges so far, without the requests on connections that are closed by then.
    fn open_steps(&self, waiter: usize, at: Moment) -> impl DoubleEndedIterator<Item = &Step> {
        self.contacts(waiter, Moment::default(), at)
            .filter(move |contact| !self.record.is_closed(*contact, at))
            .map(|contact| self.step(contact))
    }

    /// Whether a waiter is in a blocking request.
    pub(super) fn is_blocked(&self, waiter: usize, at: Moment) -> bool {
        self.open_steps(waiter, at)
            .rfind(|step| step.action != Action::Call)
            .is_some_and(|step| step.action == Action::Request)
    }

    /// Whether a waiter relies on the server to wake it.
    fn listens(&self, waiter: usize, at: Moment) -> bool {
        self.is_blocked(waiter, at) || self.open_steps(waiter, at).any(is_subscription)
    }

    /// Whether the waiter repeats a request after the release, and still has to wait. Its heartbeats do not count.
    fn is_refused_after(&self, release: Moment, next: &Hold) -> bool {
        self.contacts(next.worker, release, next.from).any(|it| {
            let mut earlier = self.contacts(next.worker, Moment::default(), release);
            it.time + self.settings.reaction_time() < next.from.time
                && self.may_be_attempt(it)
                && earlier.any(|earlier| self.is_same_request(earlier, it))
        })
    }
}

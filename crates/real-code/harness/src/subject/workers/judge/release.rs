//! Judges a lock that stays taken although nobody uses it, in one run of `fencepost test`. Either a release has not worked
//! (`unreleased-lock`), or a worker keeps the lock without knowing it (`leaked-lock`).
//!
//! - A *hold* is a time in which a worker believes that it has the lock. It ends at the worker's `drop`, just before the release.
//! - A *grant* is a time in which the servers show that the worker owns the lock's key.
//! - A *contact* is a moment at which a lock server executes a request of a worker, or sends it something. A *change* is a request that
//!   has written a key of a lock server, and a *heartbeat* is a request that a holder sends during its work.
//! - A *defect* is a known kind of bug, and a *note* is a minor defect that does not fail the test.

use super::commands::is_lock_request;
use super::{Judge, Violation, defect};
use crate::defect::{Defect, Evidence};
use crate::fault_kind::Kind;
use crate::names::worker_name;
use crate::property::Property;
use crate::runner::record::{Change, End, ErrorKind, Grant, Hold, Moment};
use crate::time::Millis;

impl Judge<'_> {
    pub(super) fn unreleased_lock(&self, hold: &Hold) -> Option<Violation> {
        let evidence = self.release_defect(hold)?;
        let (at, outcome) = match self.record.end_of_grant(hold) {
            Some((at, _)) => (at, "until its lease ends"),
            None => (self.record.moment(), "to the end of the run"),
        };
        let name = worker_name(hold.worker);
        let message = format!("{name} has finished, but the lock stays taken {outcome}");
        Some(Violation::of_library(
            Property::UnreleasedLock,
            [evidence],
            message,
            at,
        ))
    }

    /// The defect of a holder whose lock stays taken after its `drop`, if there is a defect. Any change on the server counts as a
    /// release, because a release may leave a marker, or keep the lock for a minimum holding time.
    fn release_defect(&self, hold: &Hold) -> Option<Evidence> {
        let (record, worker) = (self.record, hold.worker);
        let dropped = hold.until.filter(|_| self.should_release(hold))?;
        let expiry = record.grants[hold.grant?].end;
        let end = match expiry {
            Some((at, End::Expired)) if dropped.time < at.time => at,
            None if self.long_since(dropped).is_some() => record.moment(),
            _ => return None,
        };
        let mut changes = record.changes.iter().filter(|it| it.worker == worker);
        if changes.any(|it| dropped.time <= it.at.time && hold.from < it.at && it.at <= end) {
            return None;
        }
        let request = self
            .contacts(worker, dropped, end)
            .rfind(|it| self.may_be_release(hold, *it));
        let faults: Vec<_> = self
            .faults_of(worker)
            .filter(|it| it.from <= end && it.fault.kind != Kind::Shutdown)
            .collect();
        // A fault excuses the worker, unless it is a single error reply to the release, which the worker could have retried.
        let (name, at) = match (&faults[..], request) {
            ([], Some(request)) => (Defect::FailedRelease, request),
            ([only], Some(request))
                if only.fault.kind == Kind::ErrorReply
                    && self.contacts(worker, only.from, end).next() == Some(request) =>
            {
                (Defect::UnretriedRelease, request)
            }
            ([], None) => (self.missing_release(hold), dropped),
            _ => return None,
        };
        // If the grant never ends, the problem is too serious for a note, so no note is reported here.
        (!name.is_note() || expiry.is_some()).then(|| defect(name, worker, at))
    }

    /// The defect of a holder that has not sent a release. A worker may let every lock expire by design, but must not start doing so
    /// only after a fault. A release that raises an error is reported as an error instead.
    pub(super) fn missing_release(&self, hold: &Hold) -> Defect {
        let mut errors = self.record.workers[hold.worker].errors.iter();
        let has_error =
            errors.any(|error| error.kind == ErrorKind::Release && error.at > hold.from);
        if self.traits.releases && self.settings.last_round.is_some() && !has_error {
            Defect::FailedRelease
        } else {
            Defect::NoRelease
        }
    }

    /// Whether the test requires a release after this hold. A holder may skip the release of a lease that is about to end. Only the last
    /// round is judged, because in an earlier round the worker's next acquisition would look like a release.
    pub(super) fn should_release(&self, hold: &Hold) -> bool {
        let record = self.record;
        let is_last = record
            .holds_of(hold.worker)
            .all(|it| it.from <= hold.from || it.is_second != hold.is_second)
            && !record.has_round_left(hold.worker, self.settings.rounds);
        let is_shut_down = record.fault_count(hold.worker, Kind::Shutdown) > 0;
        let length = self.length(hold);
        let is_fresh = length < self.settings.fresh_lease()
            || self.traits.renews && (is_shut_down || length >= self.work_of(hold.worker));
        is_fresh && is_last && self.outlives(hold)
    }

    pub(super) fn may_concern_lock(&self, contact: Moment) -> bool {
        is_lock_request(self.step(contact))
    }

    /// Whether a contact of a waiter may be an attempt to get the lock. A heartbeat is not an attempt.
    pub(super) fn may_be_attempt(&self, contact: Moment) -> bool {
        self.may_concern_lock(contact) && !self.traits.heartbeats.contains(self.pattern(contact))
    }

    /// Whether a contact may be the release of a hold: a request that was sent after the `drop`, and that is not a periodic request.
    pub(super) fn may_be_release(&self, hold: &Hold, contact: Moment) -> bool {
        let dropped = self.end(hold);
        let earlier = self.contacts(hold.worker, Moment::default(), dropped).rev();
        let mut repetitions = earlier.filter(|it| self.pattern(*it) == self.pattern(contact));
        // A new kind of request must follow soon after the `drop`. A request that the worker has sent before must come in the same
        // instant as the `drop`, and must not be a heartbeat that is due at that time anyway.
        let is_due_to_drop = match repetitions.next() {
            None => contact.time <= dropped.time + self.settings.reaction_time(),
            Some(last) => {
                let before = repetitions.next().unwrap_or(hold.from).max(hold.from);
                let keeps_period =
                    before.time < last.time && last.time - before.time == contact.time - last.time;
                contact.time == dropped.time
                    && !(keeps_period && self.traits.heartbeats.contains(self.pattern(contact)))
            }
        };
        let sent = self.record.sendings.get(&contact).unwrap_or(&contact);
        is_due_to_drop
            && *sent >= dropped
            && self.may_concern_lock(contact)
            && !self.is_of_waiting_thread(hold, contact)
    }

    /// Whether a contact after a hold belongs to the other thread's acquisition: it repeats the request that took the lock,
    /// or follows the first repetition, which a local mutex has held back until the `drop`.
    fn is_of_waiting_thread(&self, hold: &Hold, contact: Moment) -> bool {
        let (record, worker) = (self.record, hold.worker);
        let is_waiting = record.workers[worker].has_second_thread
            && record.holds_of(worker).any(|it| it.from > contact);
        let granted = hold.grant.map_or(hold.from, |it| record.grants[it].from);
        let mut earlier = self.contacts(worker, Moment::default(), granted);
        let Some(acquisition) = earlier.next_back().filter(|_| is_waiting) else {
            return false;
        };
        let repeats = |it: &Moment| self.is_same_request(*it, acquisition);
        let first = self.contacts(worker, hold.from, contact).find(repeats);
        // No thread waits after the last hold, so a repetition there shows that a release looks the same.
        let is_like_release = record.holds_of(worker).next_back().is_some_and(|last| {
            self.contacts(worker, self.end(last), record.moment())
                .any(|it| it.time == self.end(last).time && repeats(&it))
        });
        !is_like_release && (repeats(&contact) || first.is_some_and(|it| it > self.end(hold)))
    }

    /// The grant that is left at the end of the run, if it has long had neither a holder nor a fault. The number says for how many leases.
    pub(super) fn unused_grant(&self) -> Option<(&Grant, u64)> {
        let grant = self.record.grants.iter().find(|it| it.end.is_none())?;
        let drops = self.record.holds_of(grant.worker).map(|it| self.end(it));
        let faults = self
            .faults_of(grant.worker)
            .filter(|it| it.fault.kind != Kind::Isolate);
        let ends = drops.chain(faults.map(|it| self.moment_at(it.until)));
        Some((grant, self.long_since(ends.fold(grant.from, Moment::max))?))
    }

    /// Whether the grant's worker still has its session, or has written the key in the last lease and a half.
    fn is_kept_alive(&self, grant: &Grant) -> bool {
        let (record, conduct) = (self.record, &self.record.workers[grant.worker]);
        let is_renewed = record.changes.iter().any(|it| {
            it.worker == grant.worker
                && it.is_of_lock
                && it.at.time + self.settings.renewal_window() > record.now
        });
        conduct.exit.is_none()
            && !self.is_isolated(grant.worker)
            && (conduct.has_session_key || is_renewed)
    }

    pub(super) fn leaked_lock(&self) -> Option<Violation> {
        let (grant, leases) = self.unused_grant().filter(|it| self.is_kept_alive(it.0))?;
        let name = worker_name(grant.worker);
        let message = format!("{name} has kept the lock for {leases} leases without using it");
        let evidence = self.defect_of_unused(grant);
        Some(Violation::of_library(
            Property::LeakedLock,
            evidence,
            message,
            self.record.moment(),
        ))
    }

    /// The first acquisition from this time on whose lease has run out without a holder.
    pub(super) fn unclaimed_lease(&self, since: Millis) -> Option<Evidence> {
        let record = self.record;
        let request = |grant: &Grant| {
            self.change_before(grant.from)
                .filter(|change| change.worker == grant.worker)
        };
        let first = request(record.grants.first()?)?;
        let mut grants = record.grants.iter().enumerate();
        let (_, grant) = grants.find(|(index, grant)| {
            grant.from.time >= since
                && matches!(grant.end, Some((end, End::Expired)) if end.time >= grant.from.time + self.settings.fresh_lease())
                && record.holds.iter().all(|hold| hold.grant != Some(*index) && !(hold.worker == grant.worker && hold.includes(grant.from)))
                && request(grant).is_some_and(|change| self.repeats_request(change, first))
        })?;
        Some(defect(Defect::UnclaimedGrant, grant.worker, grant.from))
    }

    fn repeats_request(&self, change: &Change, earlier: &Change) -> bool {
        let request = |change: &Change| {
            self.contacts(change.worker, Moment::default(), change.at)
                .next_back()
        };
        request(change)
            .zip(request(earlier))
            .is_some_and(|(one, other)| self.is_same_request(one, other))
    }

    /// The violation if a grant has expired unused. In a run without faults, a worker must either use or release each grant.
    pub(super) fn wasted_lease(&self) -> Option<Violation> {
        let evidence = self.unclaimed_lease(0)?;
        let message = format!(
            "{} keeps the lock until its lease ends, without using it",
            worker_name(evidence.worker)
        );
        let at = Moment {
            time: evidence.time,
            step: evidence.steps,
        };
        Some(Violation::of_library(
            Property::LeakedLock,
            [evidence],
            message,
            at,
        ))
    }

    /// Whether a waiter has moved up to the head of a queue and goes on waiting. A waiter that may have missed a response does not count,
    /// because it may not know of its entry in the queue.
    fn misses_turn(&self, grant: &Grant) -> bool {
        let may_have_missed_answer = self.faults_of(grant.worker).any(|it| {
            it.from < grant.from
                && (it.until <= grant.from.time
                    || matches!(it.fault.kind, Kind::DelayReply | Kind::PauseReply))
        });
        self.record.is_waiting(grant.worker, self.settings.rounds)
            && self
                .change_before(grant.from)
                .is_some_and(|it| it.worker != grant.worker)
            && !may_have_missed_answer
    }

    /// The defect that explains why a grant is left at the end of the run.
    pub(super) fn defect_of_unused(&self, grant: &Grant) -> Option<Evidence> {
        let (record, worker) = (self.record, grant.worker);
        let hold = record
            .holds_of(worker)
            .rfind(|it| self.end(it) > grant.from);
        let at = hold.map_or(grant.from, |it| self.end(it));
        if let Some(evidence) = hold.and_then(|it| self.release_defect(it)) {
            return Some(evidence);
        }
        let is_marked = record
            .changes
            .iter()
            .any(|it| it.worker == worker && it.at > at);
        let name = match (self.is_kept_alive(grant), hold) {
            (true, Some(_)) => Defect::LeakedGrant,
            (true, None) if self.misses_turn(grant) => Defect::StalledWaiter,
            (true, None) => Defect::UnclaimedGrant,
            // The key may say that the lock is free.
            (false, Some(_)) if is_marked => return None,
            (false, _) => Defect::NoExpiry,
        };
        Some(defect(name, worker, at))
    }
}

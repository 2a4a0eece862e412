//! Finds the evidence that *excuses* a holder: a reason why it could not know that it had lost the lock, so that the library is not to
//! blame. Without an excuse, a violation is the library's or of unknown cause.
//!
//! - A *hold* is the time between a worker's output lines `hold` and `drop`, in which the worker believes that it holds the lock.
//! - A *grant* is a time in which the servers show that the worker owns the lock. Grants are visible only if the lock's key is known.
//!   "Without grants" means that they are not visible.
//! - A *stall* is a fault that keeps a holder from running: a pause, or a delay of its request to the data store.
//! - A lock has a *fixed lease* if its holder neither renews the lease nor watches it, and so never stops because of it.
//! - A *contact* is a moment at which a lock server executes a request of a worker, or sends the worker something.
//! - The *traits* are what the runs without faults have shown about the lock.
//!
//! A parameter named `by` is the moment up to which the run is considered.

use fencepost_audit::Op;

use super::holder::breaks_connection;
use super::settings::shortest_timeout;
use super::{Judge, evidence};
use crate::defect::{Evidence, Excuse, Reason};
use crate::fault_kind::Kind;
use crate::findings::Lifetime;
use crate::names::worker_name;
use crate::property::Property;
use crate::runner::record::{Applied, End, Hold, Moment};
use crate::server::node::STORE;
use crate::subject::workers::ledger::shortest_lease;
use crate::time::Millis;

fn delays_data(applied: &Applied) -> bool {
    applied.node == STORE
        && matches!(
            applied.fault.kind,
            Kind::Slow | Kind::Delay | Kind::DelayReply
        )
}

pub(super) fn excused(excuse: Excuse, hold: &Hold, at: Moment) -> Evidence {
    evidence(Reason::Excuse(excuse), hold.worker, at)
}

impl Judge<'_> {
    /// Why the holder could not know that it had lost the lock, if it had by then.
    pub(super) fn excuse(&self, hold: &Hold, by: Moment) -> Option<Evidence> {
        let excuse = if self.was_stalled(hold, by) && self.stops_soon_after_stall(hold) {
            Excuse::Stalled
        } else if self.outlasts_fixed_lease(hold, by) {
            Excuse::FixedLease
        } else if self.stopped_after_disconnection(hold, by) {
            Excuse::Disconnected
        } else {
            return None;
        };
        Some(excused(excuse, hold, by))
    }

    pub(super) fn has_short_lease(&self, by: Moment) -> bool {
        let mut violations = self.record.key_violations.iter();
        violations.any(|it| it.property == Property::ShortLease && it.at <= by)
    }

    /// The worker's faults from the end of its previous hold until `by`.
    pub(super) fn faults_in_round(
        &self,
        hold: &Hold,
        by: Moment,
    ) -> impl Iterator<Item = &Applied> {
        let ends = self.record.holds_of(hold.worker).filter_map(|it| it.until);
        let start = ends.filter(|it| *it < hold.from).max().unwrap_or_default();
        self.faults_of(hold.worker)
            .filter(move |it| (start..=by).contains(&it.from))
    }

    /// The faults that kept the holder from running: its pauses, and delays of its requests to the store.
    fn stalls(&self, hold: &Hold, by: Moment) -> impl Iterator<Item = &Applied> {
        self.faults_in_round(hold, by)
            .filter(|it| it.fault.kind.is_pause() || delays_data(it))
    }

    /// When a lease of the full length ran out, if it had by then. Without grants, this is the earliest time at which it can have run
    /// out.
    pub(super) fn expiry(&self, hold: &Hold, by: Moment) -> Option<Millis> {
        if self.sees_grants() {
            let (at, end) = self.record.end_of_grant(hold)?;
            return (end == End::Expired && at <= by && !self.has_short_lease(by))
                .then_some(at.time);
        }
        // Acquiring can take several requests, with a fault between them.
        let faults = self
            .faults_in_round(hold, hold.from)
            .filter(|it| it.until > it.from.time);
        let acquired = faults.map(|it| it.from).min().unwrap_or(hold.from);
        let mut contacts = self.record.workers[hold.worker].contacts.iter();
        let start = contacts.rfind(|it| **it <= acquired).unwrap_or(&acquired);
        Some(start.time + self.shortest_life()?).filter(|it| *it <= by.time)
    }

    /// Without grants, how long a holder can rely on the lock after a request. Returns `None` if the lock does not end with time.
    pub(super) fn shortest_life(&self) -> Option<Millis> {
        let lease = shortest_lease(self.settings.lease);
        match self.traits.lifetime {
            Lifetime::Lease | Lifetime::Unconfirmed => Some(lease),
            Lifetime::Timeout(measured) => Some(shortest_timeout(measured).max(lease)),
            Lifetime::Unlimited => None,
        }
    }

    /// Whether the holder was stalled across the end of its lease, or for long enough to end its session.
    pub(super) fn was_stalled(&self, hold: &Hold, by: Moment) -> bool {
        let ends_session = |stall: &Applied| {
            matches!(self.traits.lifetime, Lifetime::Timeout(measured)
                if stall.from.time + shortest_timeout(measured) <= stall.until.min(by.time))
        };
        self.stalls(hold, by).any(ends_session)
            || self.expiry(hold, by).is_some_and(|expiry| {
                // Without grants, renewals can have put the end anywhere in the stall.
                let latest = if self.sees_grants() { expiry } else { by.time };
                self.stalls(hold, by)
                    .any(|it| it.from.time < latest && expiry <= it.until)
            })
    }

    /// Whether the holder stops in time after its stall. Once it runs again, it has one lease to ask the lock server, and a quarter of
    /// a lease to act on the response.
    fn stops_soon_after_stall(&self, hold: &Hold) -> bool {
        let (resumed, lease) = (self.resumption(hold), self.settings.lease);
        let mut contacts = self.record.workers[hold.worker].contacts.iter();
        let answer = contacts.find(|it| **it > hold.from && it.time >= resumed);
        let end = self.end(hold).time;
        self.traits.has_fixed_lease
            || end <= resumed + lease
                && answer.is_none_or(|it| end <= it.time + self.settings.reaction_time())
    }

    /// The end of the holder's last stall, or the start of the hold if there was no stall.
    pub(super) fn resumption(&self, hold: &Hold) -> Millis {
        self.stalls(hold, self.end(hold))
            .map(|it| it.until)
            .fold(hold.from.time, Millis::max)
    }

    /// Whether the library does not renew the lease, and the work outlasts it. With a fencing token, a late start counts as work.
    pub(super) fn outlasts_fixed_lease(&self, hold: &Hold, by: Moment) -> bool {
        let began_in_time = self.sees_grants() && self.expiry(hold, hold.from).is_none();
        let is_long = self.length(hold) >= self.settings.lease;
        self.traits.has_fixed_lease
            && self.expiry(hold, by).is_some()
            && self.disconnection(hold, by).is_none()
            && (began_in_time || is_long || hold.token.is_some())
    }

    /// When the server ended the holder's session without warning, if it had by then.
    pub(super) fn disconnection(&self, hold: &Hold, by: Moment) -> Option<Moment> {
        let mut all = self.record.workers[hold.worker]
            .disconnections
            .iter()
            .copied();
        let at = match self.sees_grants() {
            true => {
                self.record
                    .end_of_grant(hold)
                    .filter(|it| it.1 == End::Disconnected)?
                    .0
            }
            false if self.traits.ends_with_connection => {
                let faults = self
                    .faults_in_round(hold, by)
                    .filter(|it| breaks_connection(it));
                faults.map(|it| it.from).find(|it| *it >= hold.from)?
            }
            false => all.find(|it| *it >= hold.from)?,
        };
        (at <= by).then_some(at)
    }

    /// Whether the holder was disconnected, and stopped within one lease of the disconnection, not counting a stall.
    pub(super) fn stopped_after_disconnection(&self, hold: &Hold, by: Moment) -> bool {
        self.disconnection(hold, by).is_some_and(|at| {
            self.end(hold).time <= self.resumption(hold).max(at.time) + self.settings.lease
        })
    }

    /// The excuse for a write of this hold. A holder that has waited for a delayed write and has then stopped cannot recall the write.
    pub(super) fn write_excuse(&self, hold: &Hold, by: Moment) -> Option<Evidence> {
        let end = self.end(hold);
        let is_in_flight =
            |it: &Applied| delays_data(it) && it.from.time < end.time && end.time <= it.until;
        // A holder that has renewed its lease knows how long the answer took.
        let could_know = self.traits.has_fixed_lease
            && self.has_renewed(hold, by)
            && !self.was_stalled(hold, by);
        let in_flight = (end <= by && self.stalls(hold, by).any(is_in_flight))
            .then(|| excused(Excuse::WriteInFlight, hold, by));
        self.excuse(hold, by).filter(|_| !could_know).or(in_flight)
    }

    pub(super) fn has_renewed(&self, hold: &Hold, by: Moment) -> bool {
        let mut events = self.record.events.iter().zip(&self.record.event_moments);
        events.any(|(it, at)| {
            it.op == Op::Renew
                && it.client == worker_name(hold.worker)
                && hold.from.time < at.time
                && *at <= by.min(self.end(hold))
        })
    }
}

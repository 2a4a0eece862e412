//! Looks for *clues* to why a lock is stuck, if no known kind of bug explains that. Such a lock is often a semaphore or a counter.
//!
//! A clue is an observation that the report shows as a likely cause. A *waiter* is a worker that waits for the lock, and a *hold* is
//! a period in which a worker believes that it has the lock. A *contact* is a moment at which a lock server executes a worker's
//! request. A contact is *usual* if a worker that runs alone sends the same request and gets the same response. A *permit* is one of
//! the places in a semaphore, and an *extension* is a request that makes a key expire later.

use super::{Judge, evidence};
use crate::clue::Clue;
use crate::defect::{Evidence, Reason};
use crate::runner::record::Moment;

impl Judge<'_> {
    /// What the requests show about a lock that a waiter never gets. Empty unless the server keeps that waiter out.
    pub(super) fn clues_to_stuck_lock(&self, waiter: usize) -> Vec<Evidence> {
        let mut contacts = self.contacts(waiter, Moment::default(), self.record.moment());
        let Some(rejection) = contacts.rfind(|contact| self.is_rejected_attempt(*contact)) else {
            return Vec::new();
        };
        // A moment is recent if it is less than half a horizon before the end of the run. The horizon is how long a run goes on
        // after its last fault.
        let is_recent = |at: Moment| self.long_since(at).is_none();
        // The other clues guess at what the server stores. That is not needed if the test knows the key that shows who has the lock.
        if self.sees_grants() {
            return Vec::from_iter(self.failed_return().filter(|_| is_recent(rejection)));
        }
        let cause = match self.unreturned_permit(rejection) {
            Some(permit) => permit,
            None if is_recent(rejection) => {
                evidence(Reason::Clue(Clue::LastingRejection), waiter, rejection)
            }
            None => return Vec::new(),
        };
        let extension = self.record.last_extension.filter(|&(worker, at)| {
            is_recent(at) && self.record.is_waiting(worker, self.settings.rounds)
        });
        let extension =
            extension.map(|(worker, at)| evidence(Reason::Clue(Clue::ExtendedExpiry), worker, at));
        let clues = [cause].into_iter().chain(extension);
        clues.chain(self.failed_return()).collect()
    }

    /// The clue for a run without faults: a hold after which the worker did not try to release the lock. If every hold has a
    /// release, the clue is the last release, since it has not let the waiter in. Holds that end because the worker dies do not
    /// count.
    fn failed_return(&self) -> Option<Evidence> {
        if self.record.faults().next().is_some() {
            return None;
        }
        let mut holds = self.record.holds.iter().filter(|hold| self.outlives(hold));
        let (clue, hold) = match holds.clone().find(|hold| !self.tries_to_release(hold)) {
            Some(hold) => (Clue::MissingRelease, hold),
            None => (Clue::IneffectiveRelease, holds.next_back()?),
        };
        Some(evidence(Reason::Clue(clue), hold.worker, self.end(hold)))
    }

    /// Whether the server has rejected an attempt to acquire the lock: a worker that runs alone sends this request too, but gets
    /// another response. An error is not a rejection.
    fn is_rejected_attempt(&self, contact: Moment) -> bool {
        let mut usual = self.traits.usual_exchanges.iter();
        self.may_be_attempt(contact)
            && !self.is_usual(contact)
            && !self.record.error_replies.contains_key(&contact)
            && usual.any(|exchange| exchange.has_request_of(self.pattern(contact)))
    }

    /// The clue that a permit was never given back. It points to the last attempt that the worker with the last fault has made up to
    /// that fault, if the server granted that attempt and did not get a release. `rejection` is the waiter's rejected request, which
    /// shows what an attempt looks like.
    fn unreturned_permit(&self, rejection: Moment) -> Option<Evidence> {
        let fault = self.record.faults().next_back()?;
        let worker = fault.fault.worker;
        // A fault of a response is recorded just before its request, so the request that the fault hits is one step later.
        let struck = Moment {
            step: fault.from.step + 1,
            ..fault.from
        };
        let mut contacts = self.contacts(worker, Moment::default(), struck);
        let attempt = contacts.rfind(|contact| self.is_same_request(*contact, rejection))?;
        let hold = self
            .record
            .holds_of(worker)
            .find(|hold| hold.from > attempt);
        // After a lost reply, the worker may hold and release another permit.
        let is_released = attempt != struck && hold.is_some_and(|hold| self.tries_to_release(hold));
        let clue = Clue::UnreturnedPermit {
            request: self.record.requests_by(worker, attempt),
        };
        (self.is_usual(attempt) && !is_released)
            .then(|| evidence(Reason::Clue(clue), worker, attempt))
    }
}

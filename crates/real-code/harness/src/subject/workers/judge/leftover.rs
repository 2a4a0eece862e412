//! Explains why a lock, such as a semaphore or a counter, is stuck if no named defect does.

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
        let is_recent = |at: Moment| self.long_since(at).is_none();
        // The other clues guess at what the server stores, which is not needed if a key shows the lock.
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

    /// In a run without faults, a hold that has no release, or else the last release, which has not let the waiter in.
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

    /// Whether a lone worker sends this request too, but gets another answer. An error is not a rejection.
    fn is_rejected_attempt(&self, contact: Moment) -> bool {
        let mut usual = self.traits.usual_exchanges.iter();
        self.may_be_attempt(contact)
            && !self.is_usual(contact)
            && !self.record.error_replies.contains_key(&contact)
            && usual.any(|exchange| exchange.has_request_of(self.pattern(contact)))
    }

    /// The last attempt of a worker up to its fault, if the server has granted that attempt and has got no release.
    fn unreturned_permit(&self, rejection: Moment) -> Option<Evidence> {
        let fault = self.record.faults().next_back()?;
        let worker = fault.fault.worker;
        // A fault of a reply is recorded just before its request.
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

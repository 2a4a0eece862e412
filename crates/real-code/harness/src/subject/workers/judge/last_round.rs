//! Judges the last round of each worker as if the run had no faults.
//!
//! A *round* is one pass of a worker through acquiring the lock, working and releasing. Some defects only show in the round after
//! a fault: for example, a library may not load its release script again after the server has restarted. The last round is judged only
//! if it begins after the faults and the leases of their time are over, so a fault cannot excuse what goes wrong in it.
//!
//! `settings.last_round` is `Some` when only that round is judged, and then has the start of the round for each worker.
//! When it is `None`, the helper methods here describe the whole run.
//!
//! - A *contact* is a moment at which a lock server executed a request of the worker, or sent something to the worker.
//! - An *announcement* is the line `accept cancel`, which a worker's support file prints at the start of each round.
//! - A *hold* is the period between a worker's lines `hold` and `drop`, in which the worker believes that it holds the lock.

use super::{Control, Judge, Violation};
use crate::error::Result;
use crate::findings::Observations;
use crate::property::Property;
use crate::runner::record::{Applied, Moment};

impl Judge<'_> {
    /// The faults and changes of order that can excuse a worker. The list is empty if only the last round is judged.
    pub(super) fn applied(&self) -> &[Applied] {
        match self.settings.last_round {
            Some(_) => &[],
            None => &self.record.applied,
        }
    }

    /// The moment after which a worker is judged. For a worker whose last round cannot be judged, this is the end of the run.
    pub(super) fn start_of(&self, worker: usize) -> Moment {
        match self.settings.last_round {
            Some(starts) => starts[worker].unwrap_or(self.record.moment()),
            None => Moment::default(),
        }
    }

    /// Whether a worker has begun to ask for the lock by the moment `by`.
    ///
    /// In the last round, not every contact shows this. A release that a fault has blocked delays the round, and the worker's
    /// session sends heartbeats meanwhile. A contact therefore counts only if it follows the worker's announcement of the round.
    /// Without an announcement, it counts if it may be an attempt to acquire the lock.
    pub(super) fn has_begun_round(&self, worker: usize, by: Moment) -> bool {
        let start = self.start_of(worker);
        let mut contacts = self.contacts(worker, start, by);
        if self.settings.last_round.is_none() {
            return contacts.next().is_some();
        }
        let mut announcements = self.record.workers[worker].announcements.iter();
        match announcements.find(|time| **time >= start.time) {
            Some(begin) => contacts.any(|contact| contact.time >= *begin),
            None => contacts.any(|contact| self.may_be_attempt(contact)),
        }
    }

    /// Finds the violations in the last round, and leaves out the properties that cannot be checked for these workers.
    pub(crate) fn examine_last_round(&self, control: &mut Control<'_>) -> Result<Vec<Violation>> {
        let mut found = self.safety_violations()?;
        found.extend(
            self.workers()
                .flat_map(|worker| self.unexpected_errors(worker)),
        );
        found.extend(self.workers().filter_map(|worker| self.spinning(worker)));
        found.extend(self.progress_violations());
        found.extend(self.slow_handovers(control, &mut Observations::default())?);
        found.retain(|violation| self.is_in_last_round(violation));
        found.extend(self.faulty_renewals(&found, control, &mut Observations::default())?);
        found.retain(|violation| self.traits.obstacle(violation.property).is_none());
        self.blame_shared_owner(&mut found);
        self.quote_errors(&mut found);
        Ok(found)
    }

    /// Whether a violation belongs to the last round, and not to an earlier round that a fault may have disturbed.
    fn is_in_last_round(&self, violation: &Violation) -> bool {
        let is_after_start = |worker, steps| steps > self.start_of(worker).step;
        // A stuck lock always counts, because the grant that blocks a waiter can be older than the waiter's round.
        if violation.property == Property::StuckLock {
            return true;
        }
        if violation.evidence.is_empty() {
            // Without evidence that names a worker, the violation must follow the earlier rounds of all workers.
            let starts = self.settings.last_round.into_iter().flatten().flatten();
            let rounds = self.settings.rounds;
            // Holds are counted from 0, so the hold of the round before the last has the index `rounds - 2`. If a worker has
            // missed a round, the hold with that index can itself be in the last round, and then it need not have ended.
            let is_over = |worker| {
                self.record
                    .holds_of(worker)
                    .nth(rounds - 2)
                    .is_none_or(|hold| {
                        self.end(hold).step < violation.steps || hold.from > self.start_of(worker)
                    })
            };
            return starts
                .min()
                .is_some_and(|start| start.step < violation.steps)
                && self.workers().all(is_over);
        }
        violation
            .evidence
            .iter()
            .all(|evidence| is_after_start(evidence.worker, evidence.steps))
    }
}

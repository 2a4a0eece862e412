//! Judges the last round of each worker as if the run had no faults.

use super::{Control, Judge, Violation};
use crate::error::Result;
use crate::findings::Observations;
use crate::property::Property;
use crate::runner::record::{Applied, Moment};

impl Judge<'_> {
    /// The faults and changes of order that can excuse a worker.
    pub(super) fn applied(&self) -> &[Applied] {
        match self.settings.last_round {
            Some(_) => &[],
            None => &self.record.applied,
        }
    }

    /// The moment after which a worker is judged.
    pub(super) fn start_of(&self, worker: usize) -> Moment {
        match self.settings.last_round {
            Some(starts) => starts[worker].unwrap_or(self.record.moment()),
            None => Moment::default(),
        }
    }

    /// Whether a worker has begun to ask for the lock by then. A release that a fault has blocked
    /// delays the last round, and the worker's session sends heartbeats meanwhile.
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

    fn is_in_last_round(&self, violation: &Violation) -> bool {
        let is_after_start = |worker, steps| steps > self.start_of(worker).step;
        // What blocks a waiter can be older than its round.
        if violation.property == Property::StuckLock {
            return true;
        }
        if violation.evidence.is_empty() {
            // It must follow the earlier rounds of all workers.
            let starts = self.settings.last_round.into_iter().flatten().flatten();
            let rounds = self.settings.rounds;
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

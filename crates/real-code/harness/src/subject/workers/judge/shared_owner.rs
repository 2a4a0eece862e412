//! Detects that two workers use the same *owner value*, which is the id that a client stores in a lock to show that the lock is its
//! own.
//!
//! The server then mistakes one worker for the other, although their requests are correct. A *defect* is a known kind of bug, and a
//! *rival* is another worker. A *hold* is a period in which a worker believes that it has the lock, and a *grant* is a period in
//! which the lock's key shows that worker as the owner. A *contact* is a moment at which a lock server executes a worker's request.

use super::{Judge, Violation, defect};
use crate::defect::{Defect, Evidence, Reason};
use crate::runner::record::{Hold, Moment};
use crate::subject::workers::owner_value::{admits_own_value, has_word};

impl Judge<'_> {
    /// Replaces the defects that a worker only seems to have, because it shares its owner value with a rival, with `SharedOwner`.
    pub(super) fn blame_shared_owner(&self, violations: &mut [Violation]) {
        use Defect::{AssumedGrant, EarlyTakeover, UncheckedRelease, UncheckedRenewal};
        for violation in violations {
            for evidence in &mut violation.evidence {
                let at = Moment {
                    time: evidence.time,
                    step: evidence.steps,
                };
                if matches!(
                    evidence.defect(),
                    Some(AssumedGrant | EarlyTakeover | UncheckedRelease | UncheckedRenewal)
                ) && self.rival_with_same_owner(evidence.worker, at).is_some()
                {
                    evidence.reason = Reason::Defect(Defect::SharedOwner);
                }
            }
            violation.evidence.sort();
            violation.evidence.dedup_by_key(|evidence| evidence.reason);
        }
    }

    /// The rival with the last grant before `at`, if the worker's last requests contain that rival's owner value. The worker must
    /// not have learnt the value from a response.
    pub(super) fn rival_with_same_owner(&self, worker: usize, at: Moment) -> Option<usize> {
        let mut grants = self
            .record
            .grants
            .iter()
            .filter(|_| self.traits.compares_owner);
        let grant = grants.rfind(|grant| grant.worker != worker && grant.from <= at)?;
        let value = grant.owner_value.as_deref()?;
        let contacts = || self.contacts(worker, Moment::default(), at);
        let sends = |contact: &Moment| has_word(self.step(*contact), value);
        let first = contacts()
            .find(|contact| sends(contact) || self.step(*contact).answer.contains(value))?;
        let last = contacts().next_back()?;
        // The value is the worker's own if the worker sent it before any response contained it. A response can also tell a worker a
        // value that the worker has anyway, as a Kubernetes Lease does with its holder. So the value also counts if the workers send
        // it when they run alone.
        let is_own = sends(&first) || self.traits.constant_owner.as_deref() == Some(value);
        (is_own && contacts().rfind(sends)?.time == last.time).then_some(grant.worker)
    }

    /// Finds a shared owner in an SQL lock whose key the test cannot see. That is the case if this hold overlaps a rival's hold,
    /// both began with the same statement, and that statement accepts a row which already has the value that it writes.
    pub(super) fn shared_row(&self, hold: &Hold) -> Option<Evidence> {
        let acquisition = |hold: &Hold| {
            let mut steps = self
                .contacts(hold.worker, Moment::default(), hold.from)
                .map(|contact| self.step(contact));
            let step = steps.rfind(|step| admits_own_value(&step.text))?;
            // The text begins with the number of the request.
            step.text.split_once(": ").map(|(_, exchange)| exchange)
        };
        let mut holds = self.record.holds.iter().filter(|_| !self.sees_grants());
        let rival = holds.find(|other| other.worker != hold.worker && other.includes(hold.from))?;
        (acquisition(rival)? == acquisition(hold)?)
            .then(|| defect(Defect::SharedOwner, hold.worker, hold.from))
    }
}

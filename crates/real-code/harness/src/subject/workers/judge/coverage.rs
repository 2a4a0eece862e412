//! Which properties a run is no evidence for, because their rules do not apply to it.

use fencepost_audit::Property as Audited;

use super::Judge;
use crate::findings::Observations;
use crate::property::Property;

impl Judge<'_> {
    /// `None` if the run could have shown a violation.
    pub(crate) fn why_not_judged(
        &self,
        property: Property,
        observations: &Observations,
    ) -> Option<&'static str> {
        use Property::{
            GrowingLease, IdleLock, RenewalMargin, SlowHandover, StuckLock, UnexpectedError,
            UnfinishedWork, WaitingCost, WorkerExit,
        };
        Some(match property {
            Property::Audited(Audited::BeliefOverlap) => return None,
            _ if self.has_two_holding_threads() => "two threads of one worker use the lock at \
                 the same time",
            UnfinishedWork if self.traits.ignores_work => "a worker ignores the length of its work",
            UnexpectedError | UnfinishedWork | SlowHandover | WaitingCost | GrowingLease
            | RenewalMargin
                if !self.is_fault_free() =>
            {
                "the check needs a run without faults"
            }
            SlowHandover | GrowingLease | RenewalMargin if !self.record.applied.is_empty() => {
                "the check needs a run in which requests are not reordered"
            }
            SlowHandover if !self.record.holds.iter().any(|hold| self.is_awaited(hold)) => {
                "no other worker was waiting when the lock was released"
            }
            RenewalMargin if observations.without_rival.contains(&property) => {
                "the test cannot see when the lock expires, and no other worker tried to acquire \
                 it during a renewal"
            }
            WorkerExit | IdleLock if self.is_fault_free() => "the check needs a run with a fault",
            IdleLock if self.may_leave_lock_idle() => {
                "a wrong clock or a loss of data can explain a long wait"
            }
            StuckLock if self.awaits_keepalive() => "TCP keepalives are not simulated",
            _ => return None,
        })
    }
}

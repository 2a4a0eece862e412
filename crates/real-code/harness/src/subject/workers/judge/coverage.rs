//! Says for which properties a run does not prove anything, because the checks of these properties do not apply to the run.
//!
//! For example, the time that a lock needs to pass from one worker to the next can be judged only in a run without faults. The
//! *judge* finds the violations in the record of a run. The `traits` are what the runs without faults have shown about the lock, a
//! *hold* is a period in which a worker believes that it has the lock, and `record.applied` lists the run's faults and changes of
//! order.

use fencepost_audit::Property as Audited;

use super::Judge;
use crate::findings::Observations;
use crate::property::Property;

impl Judge<'_> {
    /// The reason why this run could not have shown a violation of `property`, or `None` if it could have.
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
            _ if self.has_two_holding_threads() => {
                "two threads of one worker use the lock at \
                 the same time"
            }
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

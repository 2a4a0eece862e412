//! The properties that `test` checks: the properties of an audit, the properties that need more than a history of events, and the checks
//! of an application.
//!
//! An *audit* is the analysis of a history of events that `fencepost audit` does. A *worker* is a process that uses the lock library
//! under test. A *copy* is one running instance of the application under test, and a *lone* copy runs without the other copies. A
//! *check* is the user's query or command that examines the data after a run. `docs/reference/test.md` is the manual of the command.

use fencepost_audit::Property as Audited;

use crate::application::Check;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Property {
    Audited(Audited),
    BeliefWithoutEnd,
    StuckLock,
    WorkDone,
    HoldWithoutGrant,
    ShortLease,
    WorkerFailure,
    LeakedLock,
    UnreleasedLock,
    UnexpectedError,
    UnfinishedWork,
    SlowHandover,
    WaitingCost,
    WorkerExit,
    IdleLock,
    SecondUse,
    UseAfterFault,
    GrowingLease,
    RenewalMargin,
    /// After a fault, each copy of an application goes back to its usual work.
    CopyRecovery,
    /// Without a fault, each copy of an application exits as a lone copy does.
    CopyExit,
    Check(&'static Check),
}

impl From<Audited> for Property {
    fn from(property: Audited) -> Property {
        Property::Audited(property)
    }
}

impl Property {
    /// All properties that apply to a test of workers.
    pub(crate) fn all() -> impl Iterator<Item = Property> {
        let own = [
            Property::BeliefWithoutEnd,
            Property::StuckLock,
            Property::WorkDone,
            Property::HoldWithoutGrant,
            Property::ShortLease,
            Property::WorkerFailure,
            Property::LeakedLock,
            Property::UnreleasedLock,
            Property::UnexpectedError,
            Property::UnfinishedWork,
            Property::SlowHandover,
            Property::WaitingCost,
            Property::WorkerExit,
            Property::IdleLock,
            Property::SecondUse,
            Property::UseAfterFault,
            Property::GrowingLease,
            Property::RenewalMargin,
        ];
        Audited::ALL.into_iter().map(Property::Audited).chain(own)
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Property::Audited(property) => property.name(),
            Property::BeliefWithoutEnd => "belief-without-end",
            Property::StuckLock => "stuck-lock",
            Property::WorkDone => "work-done",
            Property::HoldWithoutGrant => "hold-without-grant",
            Property::ShortLease => "short-lease",
            Property::WorkerFailure => "worker-failure",
            Property::LeakedLock => "leaked-lock",
            Property::UnreleasedLock => "unreleased-lock",
            Property::UnexpectedError => "unexpected-error",
            Property::UnfinishedWork => "unfinished-work",
            Property::SlowHandover => "slow-handover",
            Property::WaitingCost => "waiting-cost",
            Property::WorkerExit => "worker-exit",
            Property::IdleLock => "idle-lock",
            Property::SecondUse => "second-use",
            Property::UseAfterFault => "use-after-fault",
            Property::GrowingLease => "growing-lease",
            Property::RenewalMargin => "renewal-margin",
            Property::CopyRecovery => "copy-recovery",
            Property::CopyExit => "copy-exit",
            Property::Check(check) => &check.name,
        }
    }

    /// Whether the property's violation damages the data.
    pub(crate) fn is_effect(self) -> bool {
        matches!(
            self,
            Property::Audited(Audited::StaleOverwrite | Audited::LostUpdate)
        )
    }
}

/// Who could have prevented a violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Cause {
    /// The library, or the worker's use of it.
    Library,
    /// The test cannot see who owns the lock on the servers, and nothing in the run, such as a pause, excuses the holder.
    Unknown,
    /// A server that lost its data, or whose clock jumped.
    Server,
    /// No lock library could have prevented the violation: the lease ended, and the holder could not know that.
    Lease,
}

impl Cause {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Cause::Library => "library",
            Cause::Unknown => "unknown",
            Cause::Server => "server",
            Cause::Lease => "lease",
        }
    }
}

//! The properties of a test: those of an audit, and three that need the end of a run.

use fencepost_audit::Property as Audited;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Property {
    Audited(Audited),
    BeliefWithoutEnd,
    StuckLock,
    WorkDone,
}

impl Property {
    pub(crate) fn all() -> impl Iterator<Item = Property> {
        let progress = [
            Property::BeliefWithoutEnd,
            Property::StuckLock,
            Property::WorkDone,
        ];
        Audited::ALL
            .into_iter()
            .map(Property::Audited)
            .chain(progress)
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Property::Audited(property) => property.name(),
            Property::BeliefWithoutEnd => "belief-without-end",
            Property::StuckLock => "stuck-lock",
            Property::WorkDone => "work-done",
        }
    }

    /// Whether its violation damages the data.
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
    /// No lock library: the lease ended under a holder that could not know.
    Lease,
}

impl Cause {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Cause::Library => "library",
            Cause::Lease => "lease",
        }
    }
}

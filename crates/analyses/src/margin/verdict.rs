//! The result at one value: a [`Probe`] steers the search, and a [`Verdict`] is what reports may claim.

use fencepost_check::prelude::*;
use fencepost_check::{CheckResult, PropertyResult, Status};

/// Whether a check finds a violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Probe {
    /// It finds none, which need not be a proof.
    Passed,
    Violated,
    Unknown,
    /// The model does not load with this value.
    Invalid,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Verdict {
    /// A proof that checks something covers the value.
    Safe,
    /// Nothing was checked.
    Vacuous,
    Violated,
    Unknown,
    Invalid,
}

/// Whether a violation is tolerated because the model does not require the property.
pub(super) fn is_optional_violation(row: &PropertyResult) -> bool {
    row.is_tolerated() && !row.plan.requires(row.id)
}

impl Probe {
    pub(super) fn of(check: &CheckResult) -> Probe {
        let mut statuses = check.rows().map(|row| row.status);
        if statuses.clone().any(|it| it.is_failure()) {
            Probe::Violated
        } else if statuses.all(|it| it != Status::Unknown)
            && check.model_error().is_none()
            && check.plan().model.omissions.is_empty()
        {
            Probe::Passed
        } else {
            Probe::Unknown
        }
    }
}

impl Verdict {
    pub(super) fn of(check: &CheckResult) -> Verdict {
        match Probe::of(check) {
            Probe::Passed if check.empty_check().is_some() => Verdict::Vacuous,
            Probe::Passed => Verdict::Safe,
            Probe::Violated => Verdict::Violated,
            Probe::Unknown => Verdict::Unknown,
            Probe::Invalid => Verdict::Invalid,
        }
    }

    pub(super) fn word(self) -> &'static str {
        match self {
            Verdict::Safe => "safe",
            Verdict::Vacuous => "vacuous",
            Verdict::Violated => "violated",
            Verdict::Unknown => "unknown",
            Verdict::Invalid => "invalid",
        }
    }
}

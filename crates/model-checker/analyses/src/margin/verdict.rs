//! Classifies the result of the check at one value of the setting that `margin` varies. A [`Probe`]
//! tells the binary search in which direction to go on, and a [`Verdict`] is what reports may
//! claim.
//!
//! A proof is *vacuous* if the situation that its property is about never arises. A vacuous proof
//! counts as passed for the search, but reports do not call the value safe.

use fencepost_check::{CheckResult, Conclusion, PropertyResult, Status};

/// Whether a check finds a violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Probe {
    /// The check finds no violation, which need not be a proof.
    Passed,
    Violated,
    Unknown,
    /// The model does not load with this value.
    Invalid,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Verdict {
    /// A check that passes covers the value.
    Safe,
    /// A required property has only a vacuous proof, or no property applies.
    Vacuous,
    Violated,
    Unknown,
    Invalid,
}

/// Whether a violation is tolerated because it is harmless, or the model does not require the property.
pub(super) fn is_optional_violation(row: &PropertyResult) -> bool {
    row.is_tolerated() && !row.is_required()
}

impl Probe {
    pub(super) fn of(check: &CheckResult) -> Probe {
        match Verdict::of(check) {
            Verdict::Safe | Verdict::Vacuous => Probe::Passed,
            Verdict::Violated => Probe::Violated,
            Verdict::Unknown | Verdict::Invalid => Probe::Unknown,
        }
    }
}

impl Verdict {
    pub(super) fn of(check: &CheckResult) -> Verdict {
        // A gap is a property that keeps the check from passing although it is not violated. The
        // model must also be complete, and its table of faults must pass.
        let has_only_vacuous_gaps = || {
            let mut gaps = check
                .properties()
                .filter(|row| row.status == Status::Unknown);
            check.plan.model.omissions.is_empty()
                && check.conclusion_of_table() == Conclusion::Holds
                && gaps.all(PropertyResult::is_vacuous_gap)
        };
        match check.conclusion() {
            Conclusion::Holds => Verdict::Safe,
            Conclusion::Fails => Verdict::Violated,
            Conclusion::Unknown if has_only_vacuous_gaps() => Verdict::Vacuous,
            Conclusion::Unknown | Conclusion::ModelError => Verdict::Unknown,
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

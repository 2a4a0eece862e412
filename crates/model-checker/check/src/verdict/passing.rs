//! Decides which verdicts keep a check from passing.
//!
//! A violation fails unless it is harmless, or the model or the user tolerates it. A gap in the evidence gives *unknown*: a required property
//! without a verdict or with a vacuous proof, an omission in the model, or no property at all.
//!
//! A *verdict* is what the search has found out about a property, and its *status* is what that verdict means for the check. A proof
//! is *vacuous* if the situation in which the property could fail never occurs. An *omission* is something that the model leaves out
//! although the checker needs it. A *goal* is a situation that should be reachable. A *variant* is a named set of settings in a model
//! file, with the verdicts that are expected for those settings.

use fencepost_loader::{Expected, ExpectedVerdict};
use fencepost_search::Verdict;

use crate::verdict::searched::{PropertyResult, Searched};
use crate::verdict::status::{Conclusion, Status};

impl PropertyResult {
    /// Computes the status of this property's verdict.
    pub(crate) fn decide(&self) -> Status {
        let Some(expected) = self.plan.expectation(self.id) else {
            return self.status_without_expectation();
        };
        match &self.verdict {
            Verdict::Unknown(why) if why.is_limit() || !meets(&self.verdict, expected) => {
                Status::Unknown
            }
            verdict if !meets(verdict, expected) => Status::Unexpected(expected),
            _ if self.lacks_evidence() => Status::Unknown,
            _ => Status::Good,
        }
    }

    /// The status that the verdict has if it is not compared with a variant's expectation.
    pub(crate) fn status_without_expectation(&self) -> Status {
        let is_required = self.plan.deciding.contains(&self.id) && !self.is_harmless;
        match &self.verdict {
            Verdict::Unknown(why) if is_required || why.is_limit() => Status::Unknown,
            Verdict::Unknown(_) => Status::Note,
            _ if is_required && self.lacks_evidence() => Status::Unknown,
            _ if !self.is_refuted() => Status::Good,
            _ if is_required => Status::Violated,
            _ if self.plan.model.is_note(self.id) => Status::Note,
            _ => Status::Finding,
        }
    }

    /// Whether the property is violated, or is a goal that is proved unreachable.
    fn is_refuted(&self) -> bool {
        if self.info().is_goal() {
            self.verdict.is_proof()
        } else {
            self.verdict.counterexample().is_some() || self.lacks_counterexample()
        }
    }

    /// Whether a violation of this property fails the check, whatever its counterexample is. Any other violation is
    /// unknown until it has a counterexample, so that it cannot contribute to a pass.
    pub(crate) fn fails_by_any_violation(&self) -> bool {
        let must_hold = match self.plan.expectation(self.id) {
            Some(expected) => matches!(
                expected.verdict,
                ExpectedVerdict::Proved | ExpectedVerdict::ProvedWithinBounds
            ),
            None => self.plan.deciding.contains(&self.id),
        };
        must_hold && !self.info().has_examples() && !self.plan.may_tolerate(self.id)
    }

    /// Whether the verdict is a vacuous proof that the variant does not expect.
    fn lacks_evidence(&self) -> bool {
        !self.plan.expected_vacuous.contains(&self.id) && self.vacuity().is_some()
    }

    /// Whether the verdict fails a check of this configuration alone. A variant may still expect the verdict.
    pub fn is_defect(&self) -> bool {
        self.status_without_expectation() == Status::Violated
    }

    /// Whether it is [evidence](PropertyResult::is_evidence), or a vacuous proof that leaves no gap: the variant expects that,
    /// or the property is not required.
    pub fn is_sufficient_proof(&self) -> bool {
        self.verdict.is_proof() && !self.is_vacuous_gap()
    }

    /// Whether the verdict is a vacuous proof that keeps the check from passing.
    pub fn is_vacuous_gap(&self) -> bool {
        self.status == Status::Unknown && self.verdict.is_proof()
    }
}

fn meets(verdict: &Verdict, expected: Expected) -> bool {
    match expected.verdict {
        ExpectedVerdict::Proved => *verdict == Verdict::Proved,
        ExpectedVerdict::ProvedWithinBounds => matches!(verdict, Verdict::ProvedWithin(_)),
        ExpectedVerdict::Violated | ExpectedVerdict::Reached => verdict.counterexample().is_some(),
        ExpectedVerdict::Unknown => matches!(verdict, Verdict::Unknown(_)),
    }
}

impl Searched {
    /// The worst result of the verdicts alone. A further check can make it worse, so it must not be reported as a pass.
    pub(crate) fn worst_status(&self) -> Conclusion {
        self.worst_status_by(|row| row.status)
    }

    /// The worst result of the verdicts alone, if `status` gives the status of each verdict.
    pub(crate) fn worst_status_by(&self, status: fn(&PropertyResult) -> Status) -> Conclusion {
        let best = if self.error.is_some() {
            Conclusion::ModelError
        } else if self.properties.is_empty() || !self.plan.model.omissions.is_empty() {
            Conclusion::Unknown
        } else {
            Conclusion::Holds
        };
        self.properties()
            .map(|row| status(row).conclusion())
            .fold(best, Ord::max)
    }

    /// The error message if no property applies to the model.
    #[must_use]
    pub fn empty_check(&self) -> Option<&'static str> {
        let message = if self.plan.model.program.clients.is_empty() {
            "nothing was checked: a model without clients needs a `[property.NAME]` table or an `assert`"
        } else {
            "nothing was checked: no property applies to this model; declare the lock as a `grant` \
             or the protected value as `data`, and use it in an operation that a client calls"
        };
        (self.error.is_none() && self.properties.is_empty()).then_some(message)
    }
}

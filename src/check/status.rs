//! What a verdict means for the check: its strict [`Status`] under the plan's criterion, and the exit code.

use fencepost_loader::{Expected, ExpectedVerdict};
use fencepost_search::Verdict;
use fencepost_semantics::property::PropertyId;

use super::plan::{CheckPlan, Criterion};

/// How a verdict affects the result of the check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// The property holds, or the verdict is the expected one.
    Good,
    /// A required property is violated, or a required goal is unreachable.
    Violated,
    /// A violation outside the fencing rule's guarantees: reported, but not a failure.
    Finding,
    /// A note, or a warning about a rule that is newer than the model file: reported, but not a failure.
    Note,
    /// The search reached no verdict.
    Unknown,
    /// The model file expects a different verdict.
    Unexpected(Expected),
    /// The property applies, but the variant has no expectation for it.
    NoExpectation,
}

/// The overall result of a check, ordered by severity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Conclusion {
    /// Every required property holds, or every expectation is met.
    Holds,
    /// A property that needs a verdict has none.
    Unknown,
    /// A required property is violated, an expectation is not met, or nothing was checked.
    Fails,
    /// A model has a runtime error.
    Mistaken,
}

impl Conclusion {
    /// The process exit code.
    #[must_use]
    pub fn exit_code(self) -> u8 {
        match self {
            Conclusion::Holds => 0,
            Conclusion::Fails => 1,
            Conclusion::Mistaken => 2,
            Conclusion::Unknown => 3,
        }
    }
}

impl Status {
    pub(crate) fn is_failure(self) -> bool {
        self.conclusion() == Conclusion::Fails
    }

    pub(super) fn passes(self) -> bool {
        self.conclusion() == Conclusion::Holds
    }

    pub(crate) fn conclusion(self) -> Conclusion {
        match self {
            Status::Good | Status::Finding | Status::Note => Conclusion::Holds,
            Status::Unknown => Conclusion::Unknown,
            Status::Violated | Status::Unexpected(_) | Status::NoExpectation => Conclusion::Fails,
        }
    }
}

impl CheckPlan {
    /// Whether the property is `leaked-lock`, and neither the file nor the command asks for it.
    pub(super) fn is_optional_leak(&self, id: PropertyId) -> bool {
        id.is_leak(&self.model.program)
            && self.model.is_note(id)
            && !self.asked_by_name
            && self.expectation(id).is_none()
    }

    /// The status before any [waiver](super::waivers).
    pub(super) fn strict_status(&self, id: PropertyId, verdict: &Verdict) -> Status {
        let is_goal = id.is_goal(&self.model.program);
        let expects_unknown = self.checks_expectations() && self.expected_unknown.contains(&id);
        if let Verdict::Unknown(why) = verdict {
            return match expects_unknown && !why.is_limit() {
                true => Status::Good,
                false => Status::Unknown,
            };
        }
        let decides = match (&self.criterion, self.expectation(id)) {
            (_, Some(expected)) if meets(verdict, expected) => return Status::Good,
            (_, Some(expected)) => return Status::Unexpected(expected),
            _ if expects_unknown => return Status::NoExpectation,
            _ if self.is_optional_leak(id) => self.model.listed_requirements().is_empty(),
            (Criterion::Deciding(deciding), _) => deciding.contains(&id),
            // These need no expectation, so without one they must hold.
            _ if id == PropertyId::Starvation || id.is_leak(&self.model.program) => true,
            _ => return Status::NoExpectation,
        };
        let violated = match decides {
            true => Status::Violated,
            false if self.model.is_note(id) => Status::Note,
            false => Status::Finding,
        };
        match verdict {
            Verdict::Proved | Verdict::ProvedWithin(_) if is_goal => violated,
            Verdict::Reached(_) if is_goal => Status::Good,
            Verdict::Proved | Verdict::ProvedWithin(_) => Status::Good,
            Verdict::Reached(_) => Status::Note,
            Verdict::Violated(_) => violated,
            Verdict::Unknown(_) => Status::Unknown,
        }
    }
}

fn meets(verdict: &Verdict, expected: Expected) -> bool {
    matches!(
        (verdict, expected.verdict),
        (Verdict::Proved, ExpectedVerdict::Proved)
            | (
                Verdict::ProvedWithin(_),
                ExpectedVerdict::ProvedWithinBounds
            )
            | (Verdict::Violated(_), ExpectedVerdict::Violated)
            | (Verdict::Reached(_), ExpectedVerdict::Reached)
    )
}

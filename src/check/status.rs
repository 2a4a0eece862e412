//! What a verdict means for the check: its [`Status`] under the plan's criterion, and the exit code.

use fencepost_loader::{Expected, ExpectedVerdict};
use fencepost_search::{Undecided, Verdict};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{Property, PropertyId};

use super::annotations::may_lack_annotation;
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
    /// A limit stopped a search before a verdict.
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

    pub(super) fn conclusion(self) -> Conclusion {
        match self {
            Status::Good | Status::Finding | Status::Note => Conclusion::Holds,
            Status::Unknown => Conclusion::Unknown,
            Status::Violated | Status::Unexpected(_) | Status::NoExpectation => Conclusion::Fails,
        }
    }
}

impl CheckPlan {
    /// `assumed` is the verdict with the annotations that an older file is assumed to mean, if it may differ.
    pub(super) fn status(
        &self,
        id: PropertyId,
        verdict: &Verdict,
        assumed: Option<&Verdict>,
    ) -> Status {
        let is_accepted = self.checks_expectations() && self.expected_unknown.contains(&id);
        match verdict {
            Verdict::Unknown(_) if self.is_optional_leak(id) => return Status::Note,
            // A cutoff can be accepted, but not a limit.
            Verdict::Unknown(Undecided::Limit(_) | Undecided::NotRebuilt) => {}
            Verdict::Unknown(_) if is_accepted => return Status::Good,
            Verdict::Unknown(_) if self.ignores_cutoff(id) => return Status::Note,
            _ => {}
        }
        if self.only_warns(id, verdict) {
            return Status::Note;
        }
        let strict = self.strict_status(id, verdict);
        if !self.fails_without_annotation(id, verdict) {
            return strict;
        }
        match assumed.unwrap_or(verdict) {
            Verdict::Unknown(Undecided::Cutoff(Cutoff::MissingWant))
                if self.model.has_unclear_request() =>
            {
                strict
            }
            Verdict::Unknown(Undecided::Cutoff(Cutoff::MissingWant | Cutoff::MissingUnder)) => {
                Status::Note
            }
            Verdict::Unknown(Undecided::Cutoff(it)) if it.is_about_unseen_section() => Status::Note,
            _ if assumed.is_none() => strict,
            assumed if assumed.is_proof() => Status::Note,
            assumed => match self.status(id, assumed, None) {
                Status::Good | Status::Finding | Status::Note => Status::Note,
                Status::Unknown => Status::Unknown,
                _ if strict == Status::Unknown => Status::Violated,
                _ => strict,
            },
        }
    }

    /// Whether the property is `leaked-lock`, and neither the file nor the command asks for it.
    fn is_optional_leak(&self, id: PropertyId) -> bool {
        id.is_leak(&self.model.program)
            && self.model.is_note(id)
            && !self.asked_by_name
            && self.expectation(id).is_none()
    }

    /// Whether the property is a note, and so needs no verdict. Older files need one for every property.
    fn ignores_cutoff(&self, id: PropertyId) -> bool {
        !self.checks_expectations()
            && !self.asked_by_name
            && !self.model.format.predates_require()
            && self.model.is_note(id)
    }

    /// Whether the verdict does not pass, perhaps for lack of an annotation that the format of the file did not need.
    pub(super) fn fails_without_annotation(&self, id: PropertyId, verdict: &Verdict) -> bool {
        may_lack_annotation(&self.model, id, verdict)
            && self.strict_status(id, verdict).conclusion() != Conclusion::Holds
            && !self.only_warns(id, verdict)
    }

    /// Whether the verdict would fail the check, but its property is newer than the format of the model file.
    pub(super) fn only_warns(&self, id: PropertyId, verdict: &Verdict) -> bool {
        let Some(property) = id.built_in() else {
            return self.is_optional_leak(id)
                && self.model.listed_requirements().is_empty()
                && matches!(verdict, Verdict::Violated(_));
        };
        let is_unrequested = match self.strict_status(id, verdict) {
            Status::NoExpectation => true,
            Status::Violated | Status::Unknown => {
                !self.asked_by_name && !self.expected.contains(&id)
            }
            Status::Unexpected(_) => return self.expects_older_work_done(property, verdict),
            Status::Good | Status::Finding | Status::Note => false,
        };
        // Since format 3 every violation counts, and so has a foreign release since format 2.
        let counts_since = if property == Property::ForeignRelease {
            2
        } else {
            3
        };
        let is_failure = match verdict {
            Verdict::Unknown(Undecided::Cutoff(Cutoff::MissingWant)) => {
                self.model.has_unclear_request()
            }
            verdict => matches!(verdict, Verdict::Violated(_)),
        };
        let counts = is_failure && self.model.format.number >= counts_since;
        is_unrequested
            && !counts
            && !self.model.format_asks(property)
            && !self.expected_unknown.contains(&id)
    }

    /// In format 2, `work-done` ignores an attempt that stays open, so a variant can expect it to hold although
    /// it expects a stuck lock.
    fn expects_older_work_done(&self, property: Property, verdict: &Verdict) -> bool {
        let stuck = self.expectation(Property::StuckLock.into());
        self.model.format.number == 2
            && property == Property::WorkDone
            && matches!(verdict, Verdict::Violated(_))
            && stuck.is_some_and(|it| it.verdict == ExpectedVerdict::Violated)
    }

    fn strict_status(&self, id: PropertyId, verdict: &Verdict) -> Status {
        let is_goal = id.is_goal(&self.model.program);
        let decides = match (&self.criterion, self.expectation(id)) {
            // An unknown verdict neither meets nor contradicts an expected one.
            _ if matches!(verdict, Verdict::Unknown(_)) => return Status::Unknown,
            (Criterion::Deciding(deciding), _) => deciding.contains(&id),
            (_, Some(expected)) if meets(verdict, expected) => return Status::Good,
            (_, Some(expected)) => return Status::Unexpected(expected),
            // `starvation` needs no expectation, so without one it must hold.
            _ if id == PropertyId::Starvation && !self.expected_unknown.contains(&id) => true,
            _ if id.is_leak(&self.model.program) && !self.expected_unknown.contains(&id) => {
                !self.is_optional_leak(id)
            }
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

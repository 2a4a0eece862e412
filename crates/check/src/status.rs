//! What a verdict means for its check, and a check for the exit code. `passing` decides both.

use fencepost_loader::Expected;

/// How a verdict affects the result of the check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// The property holds, or the verdict is the expected one.
    Good,
    /// A required property is violated, or a required goal is unreachable.
    Violated,
    /// An accepted violation: reported, but not a failure.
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
    pub(super) fn passes(self) -> bool {
        self.conclusion() == Conclusion::Holds
    }
}

#[easy_ext::ext(StatusExt)]
pub impl Status {
    fn is_failure(&self) -> bool {
        self.conclusion() == Conclusion::Fails
    }

    fn conclusion(self) -> Conclusion {
        match self {
            Status::Good | Status::Finding | Status::Note => Conclusion::Holds,
            Status::Unknown => Conclusion::Unknown,
            Status::Violated | Status::Unexpected(_) | Status::NoExpectation => Conclusion::Fails,
        }
    }
}

/// Why a verdict does not fail the check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Waiver {
    /// The format of the file does not require the property.
    NewerProperty,
    /// Likewise for a leak, beside a stuck lock that is reported anyway.
    LeakBesideStuckLock,
    /// The file expects `work-done` beside a stuck lock, as format 2 allowed.
    OlderWorkDone,
    /// The file only lacks an annotation that its format did not need.
    MissingAnnotation,
    /// The checker cannot follow some work, and a warning about the code says so.
    UnclearWork,
    /// The file expects *unknown* where the rule for threads at work gives a proof.
    NewProof,
    /// The file expects no belief without end, and the belief that was found ends in each round.
    BeliefWithGaps,
    /// The property is unknown, but only a note.
    UndecidedNote,
    /// The proof for any number of clients fails on a condition that came with format 5.
    OlderProofForAnyClients,
    /// The property passes in lockstep, which was enough in the format of the file.
    Lockstep,
    /// It passes if lost calls fail at fixed times, as before format 8.
    LostCalls,
    /// `work-done` passes if only failing writes at a mark count, as before format 8.
    Refusals,
    /// `work-done` passes if work on any value counts for all, as before format 9.
    EachValue,
}

impl Waiver {
    /// Whether the verdict is due to a meaning that has changed since the format of the file.
    pub fn is_changed_meaning(self) -> bool {
        matches!(
            self,
            Waiver::Lockstep | Waiver::LostCalls | Waiver::Refusals | Waiver::EachValue
        )
    }

    /// Whether reports warn of it.
    pub(crate) fn is_warning(self) -> bool {
        !matches!(
            self,
            Waiver::LeakBesideStuckLock | Waiver::UndecidedNote | Waiver::UnclearWork
        )
    }
}

//! What a verdict means for its check, and a check for the exit code. `passing` decides the first, and `decide` the second.

use fencepost_loader::Expected;

/// How a verdict affects the result of the check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// The property holds, or the verdict is the expected one.
    Good,
    /// A required property is violated, or a required goal is unreachable.
    Violated,
    /// An accepted or harmless violation: reported, but not a failure.
    Finding,
    /// A property that is not required: reported, but not a failure.
    Note,
    /// The search reached no verdict, or only a vacuous proof.
    Unknown,
    /// The model file expects a different verdict.
    Unexpected(Expected),
}

/// The overall result of a check, ordered by severity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Conclusion {
    /// Every required property holds, or every expectation is met.
    Holds,
    /// The evidence has a gap.
    Unknown,
    /// A required property is violated, or an expectation is not met.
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
    pub fn is_failure(&self) -> bool {
        self.conclusion() == Conclusion::Fails
    }

    pub fn conclusion(self) -> Conclusion {
        match self {
            Status::Good | Status::Finding | Status::Note => Conclusion::Holds,
            Status::Unknown => Conclusion::Unknown,
            Status::Violated | Status::Unexpected(_) => Conclusion::Fails,
        }
    }
}

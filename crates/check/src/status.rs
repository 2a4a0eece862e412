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
    /// A property that is not required: reported, but not a failure.
    Note,
    /// The search reached no verdict.
    Unknown,
    /// The model file expects a different verdict.
    Unexpected(Expected),
}

/// The overall result of a check, ordered by severity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Conclusion {
    /// Every required property holds, or every expectation is met.
    Holds,
    /// A property that needs a verdict has none, or the model has an omission.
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

#[easy_ext::ext(StatusExt)]
pub impl Status {
    fn is_failure(&self) -> bool {
        self.conclusion() == Conclusion::Fails
    }

    fn conclusion(self) -> Conclusion {
        match self {
            Status::Good | Status::Finding | Status::Note => Conclusion::Holds,
            Status::Unknown => Conclusion::Unknown,
            Status::Violated | Status::Unexpected(_) => Conclusion::Fails,
        }
    }
}

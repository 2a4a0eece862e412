//! A [`Status`] says what a verdict, such as proved or violated, means for its check. The module
//! `passing` decides the status.
//!
//! A *goal* is a property whose situation must be reachable. A proof is *vacuous* if the situation
//! that the property is about never arises.

use fencepost_loader::Expected;
pub use fencepost_output::Conclusion;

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

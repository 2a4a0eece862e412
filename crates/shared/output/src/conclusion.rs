//! The overall result of a command, and the exit code for that result.

/// The overall result of a command, ordered by severity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Conclusion {
    /// Every required property holds, or every expectation is met.
    Holds,
    /// The command could neither find a violation nor rule it out, for example because a search reached its limit.
    Unknown,
    /// A required property is violated, or an expectation is not met.
    Fails,
    /// A model has a runtime error.
    ModelError,
}

impl Conclusion {
    /// The process exit code.
    #[must_use]
    pub fn exit_code(self) -> u8 {
        match self {
            Conclusion::Holds => 0,
            Conclusion::Fails => 1,
            Conclusion::ModelError => 2,
            Conclusion::Unknown => 3,
        }
    }
}

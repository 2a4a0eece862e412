//! How a verb ends.

use fencepost::report::sanitise::Sanitised;

/// The exit code of a wrong command line or model file.
pub(super) const WRONG_INPUT: u8 = 2;

/// How a verb ends early.
pub(super) enum Stop {
    /// The command line or a model file is wrong; the message is complete.
    WrongInput(String),
    /// The same with its colours.
    Mistake(Sanitised),
    /// Fencepost itself went wrong; the message is complete.
    Defect(String),
}

/// The exit code of a verb, or why it ended early.
pub(super) type Outcome = Result<u8, Stop>;

//! The result and error types of subcommands.

use fencepost::report::sanitise::Sanitised;

pub(super) const WRONG_INPUT: u8 = 2;

pub(super) enum Stop {
    /// Invalid arguments or model file. Holds the complete message.
    WrongInput(String),
    /// Invalid input, already rendered and possibly coloured.
    Mistake(Sanitised),
    /// An internal error. Holds the complete message.
    Defect(String),
}

/// The exit code, or the error that ended the command.
pub(super) type Outcome = Result<u8, Stop>;

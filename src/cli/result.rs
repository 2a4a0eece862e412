//! The result and error types of subcommands.

use fencepost_report::sanitise::Sanitised;

pub(super) const INVALID_INPUT: u8 = 2;

pub(super) enum CliError {
    /// Invalid arguments or model file. Holds the complete message.
    InvalidInput(String),
    /// Invalid input, already rendered and possibly coloured.
    Diagnostic(Sanitised),
    /// An internal error. Holds the complete message.
    Internal(String),
}

impl CliError {
    /// The complete message, possibly coloured.
    pub(super) fn message(&self) -> Sanitised {
        match self {
            CliError::InvalidInput(message) | CliError::Internal(message) => message.into(),
            CliError::Diagnostic(message) => message.clone(),
        }
    }
}

/// The exit code, or the error that ended the command.
pub(super) type CliResult = Result<u8, CliError>;

//! The result and error types of subcommands.

use std::fmt::Display;

use fencepost_check::Conclusion;
use fencepost_output::sanitise::Sanitised;

pub(super) const INVALID_INPUT: u8 = 2;

pub(super) enum CliError {
    /// Invalid arguments or model file. Holds the complete message.
    InvalidInput(String),
    /// Invalid input, already rendered and possibly coloured.
    Diagnostic(Sanitised),
    /// An internal error. Holds the complete message.
    Internal(String),
    /// The time ran out before there was any result. Holds the complete message.
    TimedOut(String),
}

impl CliError {
    pub(super) fn invalid(cause: impl Display) -> CliError {
        CliError::InvalidInput(format!("error: {cause}"))
    }

    pub(super) fn internal(cause: impl Display) -> CliError {
        CliError::Internal(format!("error: {cause}"))
    }

    /// The complete message, possibly coloured.
    pub(super) fn message(&self) -> Sanitised {
        match self {
            CliError::InvalidInput(message)
            | CliError::Internal(message)
            | CliError::TimedOut(message) => message.into(),
            CliError::Diagnostic(message) => message.clone(),
        }
    }

    pub(super) fn exit_code(&self) -> u8 {
        match self {
            CliError::InvalidInput(_) | CliError::Diagnostic(_) => INVALID_INPUT,
            CliError::Internal(_) | CliError::TimedOut(_) => Conclusion::Unknown.exit_code(),
        }
    }
}

/// The exit code, or the error that ended the command.
pub(super) type CliResult = Result<u8, CliError>;

//! The result and error types of subcommands.

use fencepost::check::Conclusion;
use fencepost::report::sanitise::Sanitised;

use super::output::emit_stderr;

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

    /// Prints the error and returns its exit code.
    pub(super) fn report(self) -> u8 {
        emit_stderr(self.message());
        match self {
            CliError::InvalidInput(_) | CliError::Diagnostic(_) => INVALID_INPUT,
            CliError::Internal(_) => Conclusion::Unknown.exit_code(),
        }
    }
}

/// The exit code, or the error that ended the command.
pub(super) type CliResult = Result<u8, CliError>;

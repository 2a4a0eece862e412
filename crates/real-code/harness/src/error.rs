//! The errors that end a run of `fencepost test` early.

use std::fmt;
use std::sync::atomic::{AtomicBool, Ordering};

use fencepost_document::SpecError;

/// A result with this crate's [`Error`].
pub type Result<T, E = Error> = std::result::Result<T, E>;

/// Why a test or a server stopped early.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Error {
    /// The input is invalid, a program under test does not behave as the test requires, or a server fails. The message does not
    /// start with `error:`.
    Failed(String),
    /// The caller has set the flag that asks the test to stop.
    Interrupted,
}

impl Error {
    pub(crate) fn new(message: impl fmt::Display) -> Error {
        Error::Failed(message.to_string())
    }
}

pub(crate) fn check_stop(stop: &AtomicBool) -> Result<()> {
    if stop.load(Ordering::Relaxed) {
        Err(Error::Interrupted)
    } else {
        Ok(())
    }
}

impl fmt::Display for Error {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::Failed(message) => out.write_str(message),
            Error::Interrupted => out.write_str("interrupted"),
        }
    }
}

impl std::error::Error for Error {}

impl From<std::io::Error> for Error {
    fn from(error: std::io::Error) -> Error {
        Error::new(error)
    }
}

impl From<SpecError> for Error {
    fn from(error: SpecError) -> Error {
        vec![error].into()
    }
}

impl From<Vec<SpecError>> for Error {
    fn from(errors: Vec<SpecError>) -> Error {
        let text = Vec::from_iter(errors.iter().map(SpecError::to_string)).join("\n\n");
        Error::new(text.trim_prefix("error: "))
    }
}

//! The error type of the documented API.

use std::fmt;

use fencepost_check::{PlanError, RequestError};
use fencepost_document::SpecError;
use fencepost_output::sanitise::Sanitised;
use fencepost_pipeline::Error as PipelineError;
use fencepost_report::formats::text;

/// Why a check produced no verdicts. A violated property is not an error.
///
/// Both `Display` and `Debug` print the command line's diagnostic, so `?` and `unwrap` give readable test failures.
#[derive(Clone)]
#[non_exhaustive]
pub struct Error {
    kind: ErrorKind,
    message: String,
}

/// The category of an [`Error`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ErrorKind {
    /// The model is unreadable or invalid, or a variant, override or option is wrong.
    Input,
    /// A property requested with [`Checker::property`](crate::Checker::property) does not apply to the model.
    NotApplicable,
    /// The model failed during the search, for example by overflowing a queue.
    Runtime,
    /// The checker itself failed: it could not start its threads, or it has a bug.
    Internal,
}

impl Error {
    /// The category of this error.
    #[must_use]
    pub fn kind(&self) -> ErrorKind {
        self.kind
    }

    pub(crate) fn new(kind: ErrorKind, message: &str) -> Error {
        let message = Sanitised::plain(message).as_str().to_owned();
        Error { kind, message }
    }

    pub(crate) fn input(error: impl Into<RequestError>) -> Error {
        let error = error.into();
        let kind = match error {
            RequestError::NotApplicable(..) => ErrorKind::NotApplicable,
            RequestError::Spec(_) => ErrorKind::Input,
        };
        Error::new(kind, &PlanError::from(error).to_string())
    }

    pub(crate) fn option(message: impl Into<String>) -> Error {
        Error::input(SpecError::new(message))
    }

    /// Converts an error of the pipeline, which plans the checks and runs their searches. `Caller`
    /// holds an error that one of this crate's own callbacks has returned.
    pub(crate) fn pipeline(error: PipelineError<Error>) -> Error {
        match error {
            PipelineError::Plan((_, error)) => Error::input(error),
            PipelineError::Search(error) => {
                let (failure, model) = *error;
                Error::new(ErrorKind::Internal, &text::failure(&failure, &model))
            }
            PipelineError::Caller(error) => error,
        }
    }

    pub(crate) fn serialisation(error: impl fmt::Display) -> Error {
        Error::new(
            ErrorKind::Internal,
            &format!("error: cannot serialise the result: {error}"),
        )
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl fmt::Debug for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl std::error::Error for Error {}

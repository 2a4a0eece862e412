//! The reasons for which a *replay*, which executes a path of a model on real servers, stops early. Each reason has its own exit
//! code.

use fencepost_document::SpecError;

pub(crate) type Result<T, E = Error> = std::result::Result<T, E>;

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Error {
    /// Bad input or a server that cannot start, as a complete diagnostic.
    Setup(String),
    /// A server contradicted the model.
    Diverged(String),
    /// A step was late or a request failed, so the run says nothing about the model.
    Inconclusive(String),
    Interrupted,
}

impl Error {
    pub(crate) fn setup(message: impl std::fmt::Display) -> Error {
        Error::Setup(format!("error: {message}"))
    }

    pub(crate) fn request(cause: impl std::fmt::Display) -> Error {
        Error::Inconclusive(format!("a request failed: {cause}"))
    }

    pub(crate) fn exit_code(&self) -> u8 {
        match self {
            Error::Diverged(_) => 1,
            Error::Setup(_) => 2,
            Error::Inconclusive(_) => 3,
            Error::Interrupted => 130,
        }
    }
}

impl From<Vec<SpecError>> for Error {
    fn from(errors: Vec<SpecError>) -> Error {
        Error::Setup(fencepost_check::rendered(&errors, false))
    }
}

impl From<fencepost_harness::Error> for Error {
    fn from(error: fencepost_harness::Error) -> Error {
        match error {
            fencepost_harness::Error::Failed(message) => Error::setup(message),
            fencepost_harness::Error::Interrupted => Error::Interrupted,
        }
    }
}

impl From<SpecError> for Error {
    fn from(error: SpecError) -> Error {
        vec![error].into()
    }
}

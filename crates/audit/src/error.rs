//! Why a history cannot be audited.

use std::fmt;

use crate::place::Place;

/// A defect of the input or the options.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Error {
    /// The line that has it, if one does.
    pub place: Option<Place>,
    /// What is wrong, and the way out.
    pub message: String,
}

impl Error {
    /// An error that is not at a line.
    pub fn new(message: impl Into<String>) -> Error {
        Error {
            place: None,
            message: message.into(),
        }
    }

    pub(crate) fn at(place: Place, message: impl Into<String>) -> Error {
        Error {
            place: Some(place),
            message: message.into(),
        }
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.place {
            Some(place) => write!(f, "{place}: {}", self.message),
            None => f.write_str(&self.message),
        }
    }
}

impl std::error::Error for Error {}

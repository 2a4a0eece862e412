//! The error for logs or options that the audit cannot use.

use std::fmt;

use fencepost_document::SpecError;

use crate::place::Place;

/// A problem with the input or the options.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Error {
    /// The line that has the problem, if the problem is in a particular line.
    pub place: Option<Place>,
    /// What is wrong, and how to fix it.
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

/// Puts the diagnostic about a file on one line, and leaves out its excerpt of the file.
impl From<SpecError> for Error {
    fn from(error: SpecError) -> Error {
        let (place, label) = error.primary().unzip();
        let mut parts = vec![error.title()];
        parts.extend(label.filter(|it| !it.is_empty()));
        parts.extend(error.suggestions().iter().map(String::as_str));
        Error {
            place: place.map(|it| Place {
                file: Some(it.text().origin.clone()),
                line: it.line_and_column().0.try_into().unwrap_or(u32::MAX),
            }),
            message: parts.join("; "),
        }
    }
}

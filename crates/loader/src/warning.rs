//! Warnings about a model file.

use fencepost_document::{Location, SpecError};

/// Something in a valid model that its author probably did not mean. By itself, it fails no check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Warning {
    /// The file.
    pub origin: String,
    /// The line, from 1.
    pub line: usize,
    /// The column, from 1.
    pub column: usize,
    /// The cause and the fix, without a full stop.
    pub message: String,
}

impl Warning {
    pub(crate) fn at(place: &Location, message: String) -> Warning {
        let located = SpecError::at(place, "", "");
        let (line, column) = located.line_and_column().unwrap_or((1, 1));
        Warning {
            origin: place.text().origin.clone(),
            line,
            column,
            message,
        }
    }
}

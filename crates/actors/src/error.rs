//! The error of a system that cannot be checked.

use std::fmt;

/// A mistake in the description of a system, such as a duration that does not fit the tick.
///
/// The text says what to change. If the search found the mistake, the text ends with the steps that lead to it.
#[derive(Clone)]
pub struct Error(pub(crate) String);

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// Prints the error as `Display` does, so that `unwrap` shows readable steps.
impl fmt::Debug for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for Error {}

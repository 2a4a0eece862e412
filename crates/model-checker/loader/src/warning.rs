//! Warnings about a model file.

/// Something in a valid model that its author probably did not mean. By itself, a warning does not
/// fail a check.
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

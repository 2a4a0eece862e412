//! The error type for rendering a sweep image.

use std::fmt;

/// Drawing or encoding failed. This is an internal error, since no grid should cause it.
#[derive(Debug)]
pub struct PictureError(String);

impl fmt::Display for PictureError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the picture cannot be drawn: {}", self.0)
    }
}

impl std::error::Error for PictureError {}

pub(super) fn failed(error: impl fmt::Display) -> PictureError {
    PictureError(error.to_string())
}

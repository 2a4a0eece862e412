//! Why a model cannot be exported.

use std::fmt;

/// What a model does that cannot be said in the other tool's language, in words: "… cannot be exported".
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unsupported(pub String);

impl fmt::Display for Unsupported {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "this model cannot be exported: {}", self.0)
    }
}

impl std::error::Error for Unsupported {}

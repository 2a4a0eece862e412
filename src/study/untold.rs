//! Why a section cannot be told.

use std::fmt;

use fencepost_language::document::SpecError;
use fencepost_loader::first;
use fencepost_search::{Failure, Limit};

use crate::schedule::Obstacle;

/// Why a section cannot be told.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Untold {
    /// A built-in schedule or model did not work: a defect of Fencepost.
    Defect(String),
    /// A search was cut off, so that what the section says is unknown.
    CutOff(Limit),
}

impl Untold {
    pub(super) fn defect(what: impl Into<String>) -> Untold {
        Untold::Defect(what.into())
    }
}

impl fmt::Display for Untold {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Untold::Defect(what) => write!(
                f,
                "error: this is a defect of fencepost, please report it: {what}"
            ),
            Untold::CutOff(limit) => {
                write!(f, "CUT OFF by {limit}: what this section says is unknown")
            }
        }
    }
}

impl std::error::Error for Untold {}

impl From<SpecError> for Untold {
    fn from(error: SpecError) -> Untold {
        Untold::Defect(error.to_string())
    }
}

impl From<Vec<SpecError>> for Untold {
    fn from(errors: Vec<SpecError>) -> Untold {
        Untold::from(first(errors))
    }
}

impl From<Obstacle> for Untold {
    fn from(error: Obstacle) -> Untold {
        Untold::Defect(error.to_string())
    }
}

impl From<Failure> for Untold {
    fn from(error: Failure) -> Untold {
        Untold::Defect(error.message)
    }
}

//! The error type for computing a study-guide section.

use std::fmt;

use fencepost_document::SpecError;
use fencepost_loader::first;
use fencepost_schedule::Obstacle;
use fencepost_search::{Failure, Limit};

/// Why a section could not be computed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StudyError {
    /// Internal error: a built-in schedule or model failed.
    Defect(String),
    /// A limit stopped a search, so the section's result is unknown.
    CutOff(Limit),
}

impl StudyError {
    pub(super) fn defect(what: impl Into<String>) -> StudyError {
        StudyError::Defect(what.into())
    }
}

impl fmt::Display for StudyError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            StudyError::Defect(what) => write!(
                f,
                "error: this is a bug in fencepost, please report it: {what}"
            ),
            StudyError::CutOff(limit) => {
                write!(f, "CUT OFF by {limit}: this section's result is unknown")
            }
        }
    }
}

impl std::error::Error for StudyError {}

impl From<SpecError> for StudyError {
    fn from(error: SpecError) -> StudyError {
        StudyError::Defect(error.to_string())
    }
}

impl From<Vec<SpecError>> for StudyError {
    fn from(errors: Vec<SpecError>) -> StudyError {
        StudyError::from(first(errors))
    }
}

impl From<Obstacle> for StudyError {
    fn from(error: Obstacle) -> StudyError {
        StudyError::Defect(error.to_string())
    }
}

impl From<Failure> for StudyError {
    fn from(error: Failure) -> StudyError {
        StudyError::Defect(error.message)
    }
}

//! [`Failure`]: the error of a command that has output files, with what the reports need to know about the error.

use std::path::Path;

use fencepost_check::LoadError;
use fencepost_output::test_suite::Suite;
use fencepost_report::formats::{github, junit};

use super::CliError;
use super::errors::spec_errors;
use super::format::base;
use crate::resolve::file_kind::{FileKind, has_extension};

pub(super) struct Failure {
    pub(super) error: CliError,
    /// Whether the mistake is in the text of an input file. Any other error before the work starts is a usage error.
    pub(super) is_in_input: bool,
    /// Whether that input may be another kind of file, as when an input and an output have changed places.
    pub(super) may_be_wrong_file: bool,
    pub(super) details: Option<Details>,
}

/// An error in the formats of CI systems, which show it at the file and line that caused it.
pub(super) struct Details {
    pub(super) suites: Vec<Suite>,
    pub(super) annotations: String,
}

/// An error is not blamed on an input by default, so that `?` never causes a file to be replaced.
impl From<CliError> for Failure {
    fn from(error: CliError) -> Failure {
        Failure {
            error,
            is_in_input: false,
            may_be_wrong_file: false,
            details: None,
        }
    }
}

/// For the commands that have no output files.
impl From<Failure> for CliError {
    fn from(failure: Failure) -> CliError {
        failure.error
    }
}

impl Failure {
    pub(super) fn with_details(
        error: CliError,
        suites: Vec<Suite>,
        annotations: String,
    ) -> Failure {
        Failure {
            details: Some(Details {
                suites,
                annotations,
            }),
            ..error.into()
        }
    }

    /// The failure for models that cannot be found, loaded or planned.
    pub(super) fn of_models(models: &[LoadError]) -> Failure {
        let errors = models.iter().flat_map(|model| model.errors.iter().cloned());
        Failure::with_details(
            spec_errors(errors.collect()),
            junit::load_suites(models),
            github::load_errors(models, &base()),
        )
    }

    /// Records that a file could not be read as an input of the `expected` kind. If it looks like
    /// another kind of file, sets `may_be_wrong_file`.
    pub(super) fn after_reading(mut self, file: impl AsRef<Path>, expected: FileKind) -> Failure {
        let file = file.as_ref();
        self.may_be_wrong_file |=
            !has_extension(file, "toml") || FileKind::of_content(file) != expected;
        self
    }

    /// Blames the text of an input file, and not the arguments, if the condition holds.
    pub(super) fn in_input_if(self, is_in_input: bool) -> Failure {
        Failure {
            is_in_input,
            ..self
        }
    }
}

/// The result of a command that has output files: its exit code, or the failure that ended it.
pub(super) type Outcome = Result<u8, Failure>;

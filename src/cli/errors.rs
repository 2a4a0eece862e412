//! Converts errors into a `CliError`, which has the rendered message and decides the exit code.
//!
//! A `SpecError` is a diagnostic about an input, such as a model file. A `PlanError` arises while
//! the options are applied to a model, and a `SearchError` arises during the search.

use fencepost_check::{PlanError, SearchError, rendered};
use fencepost_document::SpecError;
use fencepost_output::sanitise::Sanitised;
use fencepost_pipeline::Error;
use fencepost_report::formats::text;
use fencepost_search::{Cause, Failure};

use super::CliError;
use super::output::wants_color_in_errors;
use crate::LoadError;

pub(super) fn spec_error(error: SpecError) -> CliError {
    diagnostic(|color| error.render(color))
}

pub(super) fn spec_errors(errors: Vec<SpecError>) -> CliError {
    diagnostic(|color| rendered(&errors, color))
}

pub(super) fn plan_error(error: impl Into<PlanError>) -> CliError {
    let error = error.into();
    diagnostic(|color| error.render(color))
}

/// Converts a planning error to the form in which reports show a model that does not load.
/// `Vacuous` means that a property which the user has selected does not apply to the model.
pub(super) fn plan_failure(origin: String, error: impl Into<PlanError>) -> LoadError {
    let errors = match error.into() {
        PlanError::Spec(errors) => errors,
        other @ PlanError::Vacuous { .. } => vec![SpecError::new(
            other.to_string().trim_start_matches("error: "),
        )],
    };
    LoadError { origin, errors }
}

fn diagnostic(render: impl Fn(bool) -> String) -> CliError {
    CliError::Diagnostic(Sanitised::painted(wants_color_in_errors(), render))
}

pub(super) fn cluster_error(failure: Failure) -> CliError {
    classify(failure.cause, format!("error: {failure}"))
}

/// Blames a failed search either on the user's input or on Fencepost and its environment. The two
/// have different exit codes.
fn classify(cause: Cause, message: String) -> CliError {
    match cause {
        Cause::Model | Cause::Hosts | Cause::Absent | Cause::Mismatch => {
            CliError::InvalidInput(message)
        }
        Cause::Internal | Cause::Start | Cause::Stopped | Cause::Lost => {
            CliError::Internal(message)
        }
    }
}

impl From<SearchError> for CliError {
    fn from(error: SearchError) -> CliError {
        let (failure, model) = *error;
        classify(failure.cause, text::failure(&failure, &model))
    }
}

impl From<Error<CliError>> for CliError {
    fn from(error: Error<CliError>) -> CliError {
        match error {
            Error::Plan((_, error)) => plan_error(error),
            Error::Search(error) => error.into(),
            Error::Caller(error) => error,
        }
    }
}

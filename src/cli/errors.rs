//! Converts model, planning and search errors into rendered command errors.

use fencepost_loader::{Model, ModelFile, SpecError};
use fencepost_search::{Cause, Failure};

use super::CliError;
use super::output::wants_color_in_errors;
use crate::LoadError;
use crate::check::{PlanError, rendered};
use crate::report::formats::text;
use crate::report::sanitise::Sanitised;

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

/// A planning error, as the reports of a check show it.
pub(super) fn plan_failure(file: &ModelFile, error: impl Into<PlanError>) -> LoadError {
    let errors = match error.into() {
        PlanError::Spec(errors) => errors,
        other @ PlanError::Vacuous { .. } => vec![SpecError::new(
            other.to_string().trim_start_matches("error: "),
        )],
    };
    LoadError {
        origin: file.origin.clone(),
        errors,
    }
}

fn diagnostic(render: impl Fn(bool) -> String) -> CliError {
    CliError::Diagnostic(Sanitised::painted(wants_color_in_errors(), render))
}

pub(super) fn search_error(failure: &Failure, model: &Model) -> CliError {
    classify(failure.cause, text::failure(failure, model))
}

pub(super) fn cluster_error(failure: Failure) -> CliError {
    classify(failure.cause, format!("error: {failure}"))
}

fn classify(cause: Cause, message: String) -> CliError {
    match cause {
        Cause::Model | Cause::Hosts | Cause::Absent | Cause::Mismatch => {
            CliError::InvalidInput(message)
        }
        Cause::World | Cause::Start | Cause::Stopped | Cause::Lost => CliError::Internal(message),
    }
}

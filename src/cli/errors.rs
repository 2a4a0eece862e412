//! Converts model and planning errors into rendered command errors.

use fencepost::check::{PlanError, rendered};
use fencepost::report::sanitise::Sanitised;
use fencepost_loader::SpecError;

use super::CliError;
use super::output::wants_color_in_errors;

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

fn diagnostic(render: impl Fn(bool) -> String) -> CliError {
    CliError::Diagnostic(Sanitised::painted(wants_color_in_errors(), render))
}

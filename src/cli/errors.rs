//! Converts model and planning errors into rendered command errors.

use fencepost::check::{PlanError, rendered};
use fencepost::report::sanitise::Sanitised;
use fencepost_loader::SpecError;

use super::Stop;
use super::output::wants_color_in_errors;

pub(super) fn wrong(error: SpecError) -> Stop {
    mistake(|color| error.render(color))
}

pub(super) fn all_wrong(errors: Vec<SpecError>) -> Stop {
    mistake(|color| rendered(&errors, color))
}

pub(super) fn wrong_plan(error: PlanError) -> Stop {
    mistake(|color| error.render(color))
}

fn mistake(told: impl Fn(bool) -> String) -> Stop {
    Stop::Mistake(Sanitised::painted(wants_color_in_errors(), told))
}

//! The report on jobs, which speaks in the user's steps and never shows a name of their translation.

mod advice;
pub(crate) mod closing;
pub(crate) mod drawing;
mod fix;
pub(crate) mod json;
mod lines;
mod lock;
pub(crate) mod table;
pub(crate) mod text;
pub mod timeline;

use fencepost_check::{CheckResult, JobAnswer};
use fencepost_job::Design;

/// `None` unless the check is of one configuration with jobs.
fn design_and_answer(check: &CheckResult) -> Option<(&Design, &JobAnswer)> {
    Some((
        &check.plan.model.jobs.as_ref()?.design,
        check.job_answer.as_ref()?,
    ))
}

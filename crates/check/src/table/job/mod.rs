//! The first column of the table of jobs: what each fault does to the jobs as they are.
//!
//! The verdicts are about all faults together. So the table changes the exit code only if a limit has stopped their search.

pub(crate) mod answer;
pub(crate) mod assessor;
pub(crate) mod column;
pub(crate) mod named_lock;

use crate::plan::check_plan::Extent;
use crate::run::session::Session;
use crate::verdict::result::CheckResult;
use answer::JobAnswer;
use assessor::Assessor;

/// Gives one configuration with jobs its table. It also moves the harm of the earliest row to the front.
pub(crate) fn decide_jobs(check: &mut CheckResult, session: &mut Session) {
    let plan = &check.plan;
    let has_table =
        check.error.is_none() && !plan.checks_expectations() && plan.extent >= Extent::ExitCode;
    let Some(design) = (plan.model.jobs.as_ref())
        .filter(|_| has_table)
        .map(|jobs| &jobs.design)
    else {
        return;
    };
    let rows = column::rows(&mut Assessor::new(check, design, session), design);
    let first_row = |name| rows.iter().position(|row| row.has(name));
    (check.properties).sort_by_cached_key(|id, _| first_row(id.name()).unwrap_or(usize::MAX));
    check.job_answer = Some(JobAnswer {
        rows,
        ..JobAnswer::default()
    });
}

//! Writes the field `Scope` of a report on jobs, which says what the verdicts cover: how many
//! workers, which faults and which bounds.
//!
//! A *job* is the user's code, described in one line such as `on request: lock; write row; unlock`.
//! A *worker* is a process that runs a job for one *unit of work*, such as one request or message.

use fencepost_check::Conclusion;
use fencepost_check::job::JobCheck;
use fencepost_document::wording::{counted, joined};
use fencepost_job::MAX_WORKERS;
use fencepost_job_line::{Design, Fault};

/// The words of the faults that the jobs could have, but that `only-fault` has turned off.
pub(super) fn faults_off(design: &Design) -> Vec<String> {
    let is_off = |fault: &Fault| fault.applies_to(&design.jobs) && !design.faults.contains(fault);
    Fault::ALL
        .into_iter()
        .filter(is_off)
        .map(|fault| fault.word().to_owned())
        .collect()
}

/// The phrases that say what each worker does ("each with one unit of work"), and how the faults
/// combine.
pub(super) fn rules(design: &Design) -> Vec<String> {
    let which = if design.jobs.len() > 1 {
        "any job and "
    } else {
        ""
    };
    let mix = (!design.faults.is_empty()).then(|| "any combination of the faults".to_owned());
    [format!("each with {which}one unit of work")]
        .into_iter()
        .chain(mix)
        .collect()
}

/// The largest number of workers that a verdict is about.
pub fn workers(check: &JobCheck) -> usize {
    let sizes = check
        .assessment
        .violations
        .iter()
        .map(|violation| violation.execution.team.members.len());
    sizes.fold(
        check
            .plan
            .jobs
            .design
            .workers
            .max(check.assessment.covered_workers),
        usize::max,
    )
}

/// The whole text, such as "up to 3 workers, each with one unit of work; any combination of the
/// faults", followed by the bounds.
pub(crate) fn text(check: &JobCheck) -> String {
    let (jobs, workers) = (&check.plan.jobs, workers(check));
    let mut parts = vec![format!(
        "up to {}, {}",
        counted(workers, "worker"),
        rules(&jobs.design).join("; ")
    )];
    let off = faults_off(&jobs.design);
    parts.extend((!off.is_empty()).then(|| format!("NOT CHECKED: {}", joined(off, "and"))));
    parts.extend(jobs.design.bound().map(String::from));
    if check.conclusion() == Conclusion::Holds {
        // Suggest another worker if the user has not set the number, and the search has not already
        // covered more workers.
        let is_open =
            !jobs.has_exact_workers && workers == jobs.design.workers && workers < MAX_WORKERS;
        parts
            .extend(is_open.then(|| format!("`--clients {}` covers one more worker", workers + 1)));
        parts.extend(jobs.design.blind_writes());
    }
    parts.join("; ")
}

//! Words what the final summary of a report on several checks (its *closing block*) says about the checks of jobs.
//!
//! A *job* is a piece of code that `--job` describes in one line. A *variant* is a named set of settings in a file, together with the
//! verdicts that the file expects. A `Tally` is what the summary counts for one check. An *omission* is something that the jobs need to
//! state and do not.

use fencepost_check::job::JobCheck;
use fencepost_check::{Conclusion, Status};
use fencepost_document::wording::counted;
use fencepost_job_line::Harms;

use super::{JobCase, closing, verdicts};
use crate::Invocation;
use crate::closing::tally::Tally;

pub(crate) fn tally(check: &JobCheck) -> Tally<'_> {
    Tally {
        origin: &check.plan.file.origin,
        is_variant: check.plan.checks_expectations(),
        conclusion: check.conclusion(),
        tone: closing::tone(check),
        statuses: check
            .verdicts()
            .iter()
            .map(|verdict| verdict.status)
            .collect(),
        is_empty: check.plan.properties.is_empty(),
        has_denied_warnings: check.plan.denies_warnings && check.warning_count() > 0,
    }
}

/// "Violations are expected in 2 variants of jobs."
pub(crate) fn expected_violations(checks: &[JobCheck]) -> Option<String> {
    let has_one = |check: &&JobCheck| {
        check
            .verdicts()
            .iter()
            .any(|verdict| verdict.status == Status::Good && verdict.violation.is_some())
    };
    let count = checks.iter().filter(has_one).count();
    (count > 0).then(|| {
        format!(
            "Violations are expected in {} of jobs.",
            counted(count, "variant")
        )
    })
}

/// Names a check that does not pass, and the properties that are the reason. With `has_cause`, it adds the cause of the first.
pub(crate) fn problem(check: &JobCheck, has_cause: bool) -> Option<String> {
    let what = match &verdicts::problems(check)[..] {
        _ if check.conclusion() == Conclusion::Holds => return None,
        _ if check.fails_by_warnings() => counted(check.warning_count(), "warning"),
        [first, others @ ..] if !check.plan.jobs.is_ambiguous => {
            let cause = JobCase::of(check, first.harm)
                .filter(|_| has_cause)
                .map(|case| format!(" {}", case.story.cause()));
            let names = Vec::from_iter(others.iter().map(|verdict| verdict.harm.name())).join(", ");
            let also = (first.status.is_failure() && !others.is_empty())
                .then(|| format!(" Also failing: {names}."));
            format!(
                "{}.{}{}",
                verdicts::sentence(check, first),
                cause.unwrap_or_default(),
                also.unwrap_or_default()
            )
        }
        _ if check.plan.jobs.omissions.is_empty() => "empty check".to_owned(),
        _ => format!(
            "{} in the jobs",
            counted(check.plan.jobs.omissions.len(), "error")
        ),
    };
    Some(format!("{}: {what}", check.plan.configuration_name()))
}

/// Suggests up to two commands. The first records a violation that a variant does not expect yet, and the second prints the whole
/// report on the first variant that does not pass.
pub(crate) fn commands(checks: &[JobCheck], invocation: &Invocation) -> Vec<String> {
    let variants = || {
        checks
            .iter()
            .filter(|check| check.plan.checks_expectations())
    };
    let is_unrecorded = |check: &&JobCheck| {
        check.plan.variant.is_some()
            && check
                .verdicts()
                .iter()
                .any(|verdict| verdict.status == Status::Violated)
    };
    let command = |check: &JobCheck| invocation.of_jobs("check", &check.plan, Harms::NONE);
    let failed = variants()
        .find(|check| check.plan.variant.is_some() && check.conclusion() != Conclusion::Holds);
    variants()
        .find(is_unrecorded)
        .map(|check| command(check) + " --save-expect")
        .into_iter()
        .chain(failed.map(command))
        .collect()
}

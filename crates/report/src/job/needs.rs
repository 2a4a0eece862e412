//! The field `Needs`: the conditions of every result that a report on jobs calls safe.

use fencepost_check::Conclusion;
use fencepost_check::job::{Assessment, JobCheck};
use fencepost_job_line::{Fault, Job, Proof};
use indexmap::IndexSet;

/// One item for each condition. Unless the jobs pass, each item names the column of the table that relies on it.
pub(super) fn of(check: &JobCheck) -> Vec<String> {
    let (design, advice) = (&check.plan.jobs.design, &check.advice);
    if !check.plan.jobs.omissions.is_empty() {
        return Vec::new();
    }
    let passes = check.conclusion() == Conclusion::Holds;
    let faults = design.faults.as_slice();
    let own = of_column(&design.jobs, &check.assessment, passes.then_some(faults));
    if passes {
        return own.into_iter().collect();
    }
    let fixed = advice.fix.as_ref().map(|fix| {
        let passed = fix.remaining.is_none().then_some(faults);
        of_column(&fix.jobs, &advice.with_fix, passed)
    });
    let fixed = fixed.unwrap_or_default();
    let groups = [
        ("With the fix", &fixed - &own),
        ("In both cases", &fixed & &own),
        ("As it is", &own - &fixed),
    ];
    let labelled = |(label, needs): (&'static str, IndexSet<String>)| {
        needs
            .into_iter()
            .map(move |need| format!("{label}: {need}"))
    };
    groups.into_iter().flat_map(labelled).collect()
}

/// The conditions of the safe rows. If the jobs pass although a row has an accepted violation, the pass has conditions too.
fn of_column(jobs: &[Job], assessment: &Assessment, passed: Option<&[Fault]>) -> IndexSet<String> {
    let mut safe = Vec::from_iter(&assessment.rows);
    safe.retain(|row| row.violations.is_empty() && !row.is_undecided);
    let of_pass =
        passed.map(|faults| Proof::new(jobs, vec![faults.to_vec()], assessment.relies_on_next_run));
    let is_implied = passed.is_some() && assessment.violations.is_empty();
    let of_rows = (!safe.is_empty() && !is_implied).then(|| {
        let faults = safe.iter().map(|row| row.faults.clone()).collect();
        Proof::new(jobs, faults, safe.iter().any(|row| row.relies_on_next_run))
    });
    (of_rows.iter().chain(&of_pass))
        .flat_map(Proof::needs)
        .collect()
}

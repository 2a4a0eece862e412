//! Writes the field `Needs` of a report on jobs. It lists the conditions that the real system must
//! meet for the results that the report calls safe.
//!
//! A *job* is the user's code, described in one line such as `on request: lock; write row; unlock`.
//! The report's table has a *row* for each fault, and two *columns*: the jobs as they are, and the
//! jobs with the fix. An *omission* is something that the jobs must still state before the check
//! can pass.

use fencepost_check::Conclusion;
use fencepost_check::job::{Assessment, JobCheck};
use fencepost_job_line::{Coverage, Fault, Job, Proof};
use fencepost_output::block::Item;
use indexmap::IndexSet;

/// The conditions on which the same columns of the table rely. Jobs that pass have one column, which needs no label.
struct Group {
    label: Option<&'static str>,
    conditions: IndexSet<String>,
}

/// A list for people, with a heading for each group.
pub(super) fn listed(check: &JobCheck) -> Vec<Item> {
    let items = |group: Group| {
        let heading = group.label.map(|label| Item::Prose(format!("{label}:")));
        let conditions = group.conditions.into_iter().map(Item::Entry);
        heading.into_iter().chain(conditions)
    };
    let filled = groups(check)
        .into_iter()
        .filter(|own| !own.conditions.is_empty());
    filled.flat_map(items).collect()
}

/// A list for programs, in which each condition begins with the label of its group.
pub(super) fn labelled(check: &JobCheck) -> Vec<String> {
    let items = |group: Group| {
        let label = group
            .label
            .map(|label| format!("{label}: "))
            .unwrap_or_default();
        group
            .conditions
            .into_iter()
            .map(move |own| label.clone() + &own)
    };
    groups(check).into_iter().flat_map(items).collect()
}

fn groups(check: &JobCheck) -> Vec<Group> {
    let (design, advice) = (&check.plan.jobs.design, &check.advice);
    if !check.plan.jobs.omissions.is_empty() {
        return Vec::new();
    }
    let passes = check.conclusion() == Conclusion::Holds;
    let faults = design.faults.as_slice();
    let own = of_column(&design.jobs, &check.assessment, passes.then_some(faults));
    if passes {
        return vec![Group {
            label: None,
            conditions: own,
        }];
    }
    let fixed =
        (advice.fix.as_ref()).map(|fix| of_column(&fix.jobs, &advice.with_fix, Some(faults)));
    let fixed = fixed.unwrap_or_default();
    let groups = [
        ("With the fix", &fixed - &own),
        ("In both cases", &fixed & &own),
        ("As it is", &own - &fixed),
    ];
    let group = |(label, conditions)| Group {
        label: Some(label),
        conditions,
    };
    groups.map(group).into()
}

/// The conditions of the safe rows in one column. `passed` has the configured faults if the jobs of
/// this column pass the check. If they pass although a row has an accepted violation, the pass has
/// conditions too.
fn of_column(jobs: &[Job], assessment: &Assessment, passed: Option<&[Fault]>) -> IndexSet<String> {
    let safe = Vec::from_iter(assessment.rows.iter().filter(|row| row.is_safe()));
    if safe.is_empty() && passed.is_none() {
        return IndexSet::new();
    }
    // The faults that the pass covers, if the safe rows alone do not account for the pass.
    let beyond_rows = passed.filter(|_| safe.is_empty() || safe.len() < assessment.rows.len());
    let of_rows = safe.iter().flat_map(|row| &row.faults);
    let coverage = Coverage {
        faults: of_rows
            .chain(beyond_rows.unwrap_or_default())
            .copied()
            .collect(),
        tolerates_lost_lock: safe.iter().all(|row| row.tolerates_lost_lock)
            && beyond_rows.is_none_or(|faults| faults.contains(&Fault::LostLock)),
        relies_on_next_run: safe.iter().any(|row| row.relies_on_next_run)
            || beyond_rows.is_some() && assessment.relies_on_next_run,
    };
    Proof::new(jobs, coverage).needs().into_iter().collect()
}

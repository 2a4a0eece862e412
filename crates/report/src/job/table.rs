//! What each fault does to the jobs, as they are and with the fix.

use fencepost_check::{CheckResult, JobRow};
use fencepost_job::{Design, Fault, Job};
use fencepost_trace::capital;

use super::design_and_answer;
use super::timeline::Timeline;
use crate::output::colour::Tone;
use crate::tables::harm_table::{AS_IT_IS, HarmCell, HarmRow, HarmTable};

/// "the lock is lost".
pub(super) fn label(design: &Design, row: &JobRow) -> &'static str {
    match row.faults[..] {
        [] if design.jobs.iter().any(Job::takes_lock) => "the lock holds",
        [] => "nothing fails",
        [fault] => fault.label(),
        _ if row.is_of_lost_lock() => "a lost lock and a redelivery",
        _ => "all of them together",
    }
}

/// "safe", or "loses an update, deadlocks".
pub(super) fn words(row: &JobRow) -> String {
    let harms = row.violations.iter().map(|violation| {
        Timeline::of(violation).map_or(violation.name(), |timeline| timeline.story.finding.words)
    });
    let all = Vec::from_iter(harms.chain(row.is_undecided.then_some("undecided")));
    if all.is_empty() {
        "safe".to_owned()
    } else {
        all.join(", ")
    }
}

fn cell(row: &JobRow) -> HarmCell {
    let tone = if !row.violations.is_empty() {
        Tone::Bad
    } else if row.is_undecided {
        Tone::Caution
    } else {
        Tone::Good
    };
    HarmCell {
        text: words(row),
        tone,
    }
}

/// `None` without jobs, or if they have nothing to check.
pub(crate) fn of(check: &CheckResult) -> Option<HarmTable> {
    let (design, answer) = design_and_answer(check).filter(|_| check.empty_check().is_none())?;
    let fix = answer.fix.as_ref();
    let with = fix.map(|fix| fix.remaining.map_or("With the fix", |_| "With the edit"));
    let has_lock = Fault::LostLock.applies_to(&design.jobs)
        || fix.is_some_and(|fix| Fault::LostLock.applies_to(&fix.jobs));
    let mut rows = Vec::new();
    for (index, row) in answer.rows.iter().enumerate() {
        if has_lock || !row.is_of_lost_lock() {
            let fixed = fix.map(|fix| &fix.rows[index]);
            rows.push(HarmRow {
                fault: capital(label(design, row)),
                cells: [row].into_iter().chain(fixed).map(cell).collect(),
            });
        }
    }
    Some(HarmTable {
        assumptions: None,
        headings: Vec::from_iter([AS_IT_IS].into_iter().chain(with).map(String::from)),
        rows,
        hint: None,
    })
}

//! Builds the table that shows what each fault does to the jobs, as they are and with the fix.
//!
//! A *job* is the user's code, described in one line such as `on request: lock; write row; unlock`.
//! The table has a row without a fault and a row for each fault. If there are several faults, its
//! last row has all of them together. A *harm* is a kind of violation, such as a lost update.

use fencepost_check::job::{JobCheck, JobRow, Violation};
use fencepost_job_line::{Design, Fault, Job};
use fencepost_job_story::Story;
use fencepost_output::colour::Tone;
use fencepost_trace::capital;
use indexmap::IndexSet;

use crate::tables::harm_table::{AS_IT_IS, HarmCell, HarmRow, HarmTable};

/// The heading of a row, such as "the lock is lost".
pub(super) fn label(design: &Design, row: &JobRow) -> &'static str {
    match row.faults[..] {
        [] if design.jobs.iter().any(Job::takes_lock) => "the lock holds",
        [] => "nothing fails",
        [fault] => fault.label(),
        _ if row.is_of_lost_lock() => "a lost lock, a redelivery, or both",
        _ => "all of them together",
    }
}

/// The text of a cell, such as "safe" or "loses an update, deadlocks". A row that is not safe does
/// not mention what else is undecided.
pub(super) fn words(row: &JobRow) -> String {
    let words = |Violation { harm, execution }: &Violation| {
        Story::of(execution, *harm).map_or(harm.name(), |story| story.finding.words)
    };
    match Vec::from_iter(IndexSet::<_>::from_iter(row.violations.iter().map(words))) {
        all if !all.is_empty() => all.join(", "),
        _ if row.is_undecided => "undecided".to_owned(),
        _ => "safe".to_owned(),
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

/// Each row, and the same row with the fix. The row of all faults together is left out if it only repeats the other rows.
pub(super) fn rows(check: &JobCheck) -> Vec<(&JobRow, Option<&JobRow>)> {
    let (own, fixed) = (&check.assessment.rows, &check.advice.with_fix.rows);
    // Whether the last row, which has all faults, shows only violations that other rows show, and
    // is undecided only if another row is undecided too.
    let adds_nothing = |rows: &[JobRow]| {
        rows.split_last().is_none_or(|(all, others)| {
            let is_known = |harm| others.iter().any(|row| row.violated().contains(harm));
            let is_open = |row: &JobRow| row.is_undecided && row.violations.is_empty();
            all.violated().iter().all(is_known) && (!is_open(all) || others.iter().any(is_open))
        })
    };
    let is_repeat =
        check.plan.jobs.design.faults.len() > 1 && adds_nothing(own) && adds_nothing(fixed);
    let count = own.len().saturating_sub(usize::from(is_repeat));
    own[..count]
        .iter()
        .enumerate()
        .map(|(index, row)| (row, fixed.get(index)))
        .collect()
}

/// `None` if the check has no table.
pub(crate) fn of(check: &JobCheck) -> Option<HarmTable> {
    let (design, fix) = (&check.plan.jobs.design, check.advice.fix.as_ref());
    let with = fix.map(|_| "With the fix");
    let has_lock = Fault::LostLock.applies_to(&design.jobs)
        || fix.is_some_and(|fix| Fault::LostLock.applies_to(&fix.jobs));
    let shown = rows(check)
        .into_iter()
        .filter(|(row, _)| has_lock || !row.is_of_lost_lock());
    let rows = Vec::from_iter(shown.map(|(row, fixed)| HarmRow {
        fault: capital(label(design, row)),
        cells: [row].into_iter().chain(fixed).map(cell).collect(),
    }));
    (!rows.is_empty()).then(|| HarmTable {
        assumptions: None,
        headings: Vec::from_iter([AS_IT_IS].into_iter().chain(with).map(String::from)),
        rows,
        hint: None,
    })
}

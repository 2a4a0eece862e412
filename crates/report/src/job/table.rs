//! What each fault does to the jobs, as they are and with the fix.

use fencepost_check::{CheckResult, JobRow};
use fencepost_job::{Design, Fault, Job};
use fencepost_trace::capital;

use super::design_and_answer;
use super::timeline::Timeline;
use crate::html::parts::{cell, table};

/// "the lock is lost".
pub(super) fn label(design: &Design, row: &JobRow) -> &'static str {
    match row.faults[..] {
        [] if design.jobs.iter().any(Job::takes_lock) => "the lock holds",
        [] => "nothing fails",
        [fault] => fault.label(),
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

/// The headings and the rows. Empty without jobs.
fn cells(check: &CheckResult) -> Vec<Vec<String>> {
    let Some((design, answer)) = design_and_answer(check) else {
        return Vec::new();
    };
    if check.empty_check().is_some() {
        return Vec::new();
    }
    let fix = answer.fix.as_ref();
    let with = fix.map(|fix| fix.remaining.map_or("With the fix", |_| "With the edit"));
    let mut rows = vec![Vec::from_iter(
        ["", "As it is"].into_iter().chain(with).map(String::from),
    )];
    let has_lock = Fault::LostLock.applies_to(&design.jobs)
        || fix.is_some_and(|fix| Fault::LostLock.applies_to(&fix.jobs));
    for (index, row) in answer.rows.iter().enumerate() {
        if has_lock || row.faults != [Fault::LostLock] {
            let fixed = answer
                .fix
                .iter()
                .map(|_| with_fix(check, index).unwrap_or_default());
            rows.push(
                [capital(label(design, row)), words(row)]
                    .into_iter()
                    .chain(fixed)
                    .collect(),
            );
        }
    }
    rows
}

/// The cell of the fix. Without a last row of its own, all faults together do what the single ones do.
pub(super) fn with_fix(check: &CheckResult, index: usize) -> Option<String> {
    let rows = &check.job_answer.as_ref()?.fix.as_ref()?.rows;
    let worst = || rows.iter().max_by_key(|row| row.violations.len());
    rows.get(index).or_else(worst).map(words)
}

/// With an empty line after it.
pub(crate) fn text(check: &CheckResult) -> String {
    let rows = cells(check);
    let width = |column: usize| rows.iter().map(|row| row[column].len()).max().unwrap_or(0);
    let line = |row: &Vec<String>| {
        let padded = row
            .iter()
            .enumerate()
            .map(|(column, text)| format!("{text:0$}  ", width(column)));
        String::from_iter(padded).trim_end().to_owned() + "\n"
    };
    String::from_iter(
        rows.iter()
            .map(line)
            .chain(rows.first().map(|_| "\n".to_owned())),
    )
}

pub(crate) fn html(check: &CheckResult) -> String {
    let cells = cells(check);
    let Some((headings, rows)) = cells.split_first() else {
        return String::new();
    };
    let row = |row: &Vec<String>| {
        let class = |text: &str| {
            if text == "safe" {
                "verdict proved"
            } else {
                "verdict harm"
            }
        };
        let results = String::from_iter(row[1..].iter().map(|text| cell(text, class(text))));
        format!("<tr><th scope=\"row\">{}</th>{results}</tr>", row[0])
    };
    let headings = Vec::from_iter(
        ["If"]
            .into_iter()
            .chain(headings[1..].iter().map(String::as_str)),
    );
    format!(
        "<section class=\"faults\">{}</section>\n",
        table(&headings, &Vec::from_iter(rows.iter().map(row)))
    )
}

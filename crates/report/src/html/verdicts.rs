//! The HTML section for one check: verdict table, assumptions and uncovered code.

use fencepost_check::prelude::*;
use fencepost_check::{CheckResult, PropertyResult, Status};
use fencepost_trace::escape::markup;

use super::parts::{cell, table};
use crate::assumptions::Assumptions;
use crate::fault_table::{TITLES, Table};
use crate::file_names::Stems;
use crate::formats::text;
use crate::warning::WarningText as _;
use crate::{Invocation, closing, coverage, property_table};

/// Takes the anchor of each row's counterexample from `ids`.
pub(super) fn section(
    index: usize,
    check: &CheckResult,
    ids: &Stems,
    invocation: &Invocation,
) -> String {
    format!(
        "<section class=\"world\" id=\"{}\"><h2>{}</h2>\n<p><strong>Result: {}</strong></p>\n<p>{}</p>\n<p class=\"hint\">{}</p>\n{}{}{}</section>\n",
        anchor(index),
        markup(&check.plan().configuration_name()),
        markup(&text::result(check)),
        markup(&check.plan().summary),
        markup(&check.plan().model.line()),
        of_check(check, &|row| Some(format!("#{}", ids[&row.id]))),
        Table::of(check, invocation)
            .map(|it| tried_faults(&it))
            .unwrap_or_default(),
        never_taken(check),
    )
}

/// The id of a configuration's section. No property has a full stop in its name.
pub(super) fn anchor(index: usize) -> String {
    format!("verdicts.{}", index + 1)
}

/// The verdicts, with their bounds, assumptions and warnings. `link` gives the address of a property's counterexample.
pub(super) fn of_check(
    check: &CheckResult,
    link: &dyn Fn(&PropertyResult) -> Option<String>,
) -> String {
    let link = |row: &PropertyResult| row.verdict.counterexample().and_then(|_| link(row));
    let rows = Vec::from_iter(check.rows().map(|row| line(row, link(row))));
    let error = check
        .empty_check()
        .map(|message| format!("<p><strong>Error:</strong> {}.</p>", markup(message)));
    format!(
        "{}<p class=\"hint\">{}. Assumptions: {}.</p>{}{}",
        table("", &["Property", "Verdict", "Meaning"], &rows),
        markup(&closing::covered(check)),
        markup(&Assumptions::of_configuration(check).to_string()),
        error.unwrap_or_default(),
        remarks(check),
    )
}

/// The warnings, and the values that were rounded.
fn remarks(check: &CheckResult) -> String {
    let model = &check.plan().model;
    let warnings = check.warnings().map(|it| ("Warning", it.located()));
    let roundings = model.rounded().iter().map(|it| ("Note", it.clone()));
    warnings
        .chain(roundings)
        .map(|(kind, text)| format!("\n<p><strong>{kind}:</strong> {}.</p>", markup(&text)))
        .collect()
}

fn tried_faults(faults: &Table<'_>) -> String {
    let heading = format!("\n<p><strong>{}</strong></p>\n", markup(&faults.heading));
    let rows = faults.rows.iter().map(|row| {
        let [fault, result, details, command] = row.cells().map(|it| markup(&it));
        format!("<tr><th scope=\"row\">{fault}</th><td>{result}</td><td>{details}</td><td><code>{command}</code></td></tr>")
    });
    match &Vec::from_iter(rows)[..] {
        [] => heading,
        rows => heading + &table("", &TITLES, rows),
    }
}

fn never_taken(check: &CheckResult) -> String {
    let lines = coverage::lines(check);
    if lines.is_empty() {
        return String::new();
    }
    let entries: String = lines
        .iter()
        .map(|line| format!("<li>{}</li>", markup(line)))
        .collect();
    format!(
        "\n<p class=\"hint\">Never taken in any schedule:</p>\n<ul class=\"hint\">{entries}</ul>"
    )
}

fn line(row: &PropertyResult, link: Option<String>) -> String {
    let word = row.word();
    let kind = word.split(' ').next().unwrap_or_default();
    let strong = format!("<strong class=\"verdict {kind}\">{word}</strong>");
    let verdict = match link {
        Some(link) => format!("<a href=\"{link}\">{strong} <small>show</small></a>"),
        None => strong,
    };
    format!(
        "<tr><th scope=\"row\">{}</th><td>{verdict}</td>{}</tr>",
        row.name(),
        cell(&in_words(row), "")
    )
}

fn in_words(row: &PropertyResult) -> String {
    let scope = crate::clients::scope(row).map(|it| format!("for {it}: "));
    let meaning = scope.unwrap_or_default() + &property_table::meaning(row);
    match row.status {
        _ if row.is_warning() => format!("{meaning} (see the warning below)"),
        Status::Unexpected(expected) => {
            format!(
                "{meaning}; NOT AS EXPECTED: {}",
                row.info().word(expected.verdict.word())
            )
        }
        Status::NoExpectation => format!("{meaning}; the model file has no expectation for it"),
        Status::Note => format!("{meaning} (a note, not a failure)"),
        Status::Good | Status::Violated | Status::Finding | Status::Unknown => meaning,
    }
}

//! The HTML section for one check: verdict table, assumptions and uncovered code.
//!
//! A `row` is the result of one property. Code is *uncovered*, or *never taken*, if no execution reaches it.

use fencepost_check::verdict::verdict_words::legend;
use fencepost_check::{CheckResult, PropertyResult, Status};
use fencepost_trace::escape::markup;

use super::parts::{prose, table};
use super::severity;
use crate::closing::headline;
use crate::closing::warning;
use crate::counterexample::file_names::Stems;
use crate::scope::assumptions::Assumptions;
use crate::scope::coverage;
use crate::scope::reach;
use crate::tables::property_table;

/// Renders the section of one check. `ids` has the anchor of each row's counterexample. Unless the check `is_alone` in the report, its
/// section is collapsed.
pub(super) fn section(index: usize, check: &CheckResult, ids: &Stems, is_alone: bool) -> String {
    let plan = &check.plan;
    let body = of_check(check, &|row| Some(format!("#{}", ids[&row.id]))) + &never_taken(check);
    folded(
        index,
        is_alone,
        &plan.configuration_name(),
        [&headline::result(check), &plan.summary, &plan.model.line()],
        &body,
    )
}

/// Wraps `body` in a collapsible section. The array has the result, the configuration's summary,
/// and the one-line description of its model.
pub(super) fn folded(
    index: usize,
    is_alone: bool,
    name: &str,
    [result, summary, model]: [&str; 3],
    body: &str,
) -> String {
    format!(
        "<details class=\"world\" id=\"{}\"{}><summary><h2>Verdicts of {}</h2></summary>\n<p><strong>Result: {}</strong></p>\n<p>{}</p>\n<p class=\"hint\">{}</p>\n{body}</details>\n",
        anchor(index),
        if is_alone { " open" } else { "" },
        markup(name),
        markup(result),
        prose(summary),
        markup(model),
    )
}

/// Returns the id of a configuration's section. The id cannot collide with that of a property, whose name never has a full stop.
pub(super) fn anchor(index: usize) -> String {
    format!("verdicts.{}", index + 1)
}

/// The verdicts, with their bounds, assumptions and warnings. `link` gives the address of a property's counterexample.
pub fn of_check(check: &CheckResult, link: &dyn Fn(&PropertyResult) -> Option<String>) -> String {
    let link = |row: &PropertyResult| row.verdict.counterexample().and_then(|_| link(row));
    let rows = Vec::from_iter(check.properties().map(|row| line(check, row, link(row))));
    let error = check
        .empty_check()
        .map(|message| format!("<p><strong>Error:</strong> {}.</p>", markup(message)));
    format!(
        "<div class=\"verdicts\">{}</div><p class=\"hint\">{}. {}. Assumptions: {}.</p>{}{}",
        table(&["Property", "Verdict", "Meaning"], &rows),
        markup(legend(!check.bounds().is_empty())),
        prose(&reach::covered(check)),
        prose(&Assumptions::of_configuration(check).to_string()),
        error.unwrap_or_default(),
        remarks(check),
    )
}

/// The warnings, and the values that were rounded.
fn remarks(check: &CheckResult) -> String {
    let model = &check.plan.model;
    let warnings = check.warnings().map(|it| ("Warning", warning::located(it)));
    let roundings = model.rounded().iter().map(|it| ("Note", it.clone()));
    let remark = |(kind, text): (&str, String)| {
        format!("\n<p><strong>{kind}:</strong> {}.</p>", prose(&text))
    };
    warnings.chain(roundings).map(remark).collect()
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
        "\n<p class=\"hint\">Never taken in any execution:</p>\n<ul class=\"hint\">{entries}</ul>"
    )
}

fn line(check: &CheckResult, row: &PropertyResult, link: Option<String>) -> String {
    table_row(
        row.name(),
        row.label(),
        &severity::class(check, row),
        link,
        &in_words(row),
    )
}

pub(super) fn table_row(
    name: &str,
    word: &str,
    class: &str,
    link: Option<String>,
    meaning: &str,
) -> String {
    let strong = format!("<strong class=\"{class}\">{word}</strong>");
    let verdict = match link {
        Some(link) => format!("<a href=\"{link}\">{strong} <small>show</small></a>"),
        None => strong,
    };
    format!(
        "<tr><th scope=\"row\">{name}</th><td>{verdict}</td><td>{}</td></tr>",
        prose(meaning)
    )
}

fn in_words(row: &PropertyResult) -> String {
    let scope = crate::scope::clients::scope(row).map(|it| format!("for {it}: "));
    let meaning = scope.unwrap_or_default() + &property_table::meaning(row);
    match row.status {
        Status::Unexpected(expected) => {
            format!(
                "{meaning}; NOT AS EXPECTED: {}",
                row.info().word(expected.verdict.word())
            )
        }

        Status::Note if !row.is_tolerated() => format!("{meaning} (not required)"),
        Status::Good | Status::Violated | Status::Finding | Status::Note | Status::Unknown => {
            meaning
        }
    }
}

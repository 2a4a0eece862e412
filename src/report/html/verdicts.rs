//! The HTML section for one configuration: verdict table, assumptions and uncovered code.

use fencepost_trace::escape::markup;

use super::parts::{cell, configuration_name, table};
use crate::check::{Configuration, Row, Run, Status};
use crate::report::assumptions::Assumptions;
use crate::report::{coverage, human, warning};

/// Takes the anchor of each row's counterexample from `ids`.
pub(super) fn section<'a>(
    configuration: Configuration,
    ids: impl Iterator<Item = &'a String>,
) -> String {
    let (run, job) = (&configuration.runs[0], configuration.job());
    let rows: Vec<_> = configuration
        .rows()
        .zip(ids)
        .map(|((run, row), id)| line(run, row, id))
        .collect();
    let error = configuration
        .empty_check()
        .map(|message| format!("<p><strong>Error:</strong> {}.</p>", markup(message)));
    format!(
        "<section class=\"world\"><h2>{}</h2>\n<p><strong>Result: {}</strong></p>\n<p>{}</p>\n<p class=\"hint\">{}</p>\n{}\
         <p class=\"hint\">{}. Assumptions: {}.</p>{}{}</section>\n",
        markup(&configuration_name(run)),
        markup(&human::result(configuration)),
        markup(&job.summary),
        markup(&run.job.model.line()),
        table("", &["Property", "Verdict", "Meaning"], &rows),
        markup(&human::covered(configuration)),
        markup(&Assumptions::of_configuration(configuration).to_string()),
        error.unwrap_or_default(),
        never_taken(run),
    )
}

fn never_taken(run: &Run) -> String {
    let lines = coverage::lines(run);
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

fn line(run: &Run, row: &Row, id: &str) -> String {
    let word = run.word(row);
    let kind = word.split(' ').next().unwrap_or_default();
    let strong = format!("<strong class=\"verdict {kind}\">{word}</strong>");
    let verdict = match row.verdict.counterexample() {
        Some(_) => format!("<a href=\"#{id}\">{strong} <small>show</small></a>"),
        None => strong,
    };
    format!(
        "<tr><th scope=\"row\">{}</th><td>{verdict}</td>{}</tr>",
        run.name(row),
        cell(&in_words(run, row), "")
    )
}

fn in_words(run: &Run, row: &Row) -> String {
    let meaning = human::meaning(run, row);
    if let Some(warning) = warning::of_row(run, row) {
        return format!("{meaning} (warning: {warning})");
    }
    match row.standing {
        Status::Unexpected(expected) => {
            format!(
                "{meaning}; NOT AS EXPECTED: {}",
                run.info(row).word(expected.verdict.word())
            )
        }
        Status::NoExpectation => format!("{meaning}; the model file has no expectation for it"),
        Status::Note => format!("{meaning} (a note, not a failure)"),
        Status::Good | Status::Violated | Status::Finding | Status::Unknown => meaning,
    }
}

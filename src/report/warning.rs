//! Warnings about properties that are newer than the format of a model file.

use fencepost_loader::FileFormat;
use fencepost_search::Verdict;
use fencepost_trace::escape::printable;

use super::colour::Paint;
use super::options::{ReportOptions, wrapped};
use crate::check::{PassCriterion, Row, Run};

/// The warning for one row, without a full stop.
pub(super) fn of_row(run: &Run, row: &Row) -> Option<String> {
    if !run.is_warning(row) {
        return None;
    }
    if matches!(&run.job.judge, PassCriterion::Expectations(all) if all.contains_key(&row.property))
    {
        return Some(format!(
            "{0} is {1}: since format 3 it covers the stuck lock that this variant expects; change its line to {0} = \"{1}\"",
            run.name(row),
            run.word(row)
        ));
    }
    let remedy = match expectation(run, row) {
        Some(line) => format!("{}add {line} to the variant's `expect`", pin_format(run)),
        None => format!(
            "put `format = {}` at the top of the file",
            FileFormat::CURRENT
        ),
    };
    Some(format!(
        "{} is {}, which does not fail a file of format {}; to enforce it, {remedy}",
        run.name(row),
        run.word(row),
        run.job.model.format.number
    ))
}

/// All warnings of a run for the text report, with the expectations in one block to paste.
pub(super) fn section(run: &Run, options: &ReportOptions) -> String {
    let paragraph = |message: &str| {
        let text = format!(
            "warning: {}:{}: {message}",
            printable(&run.job.origin),
            run.job.line
        );
        let paint = Paint {
            color: options.color,
        };
        paint.note(&wrapped(&text, "    ", "    ")) + "\n"
    };
    let mut text = String::new();
    let mut lines = Vec::new();
    for row in &run.rows {
        match (of_row(run, row), expectation(run, row)) {
            (Some(_), Some(line)) => lines.push(format!("      {line}\n")),
            (Some(message), None) => text += &paragraph(&message),
            (None, _) => {}
        }
    }
    if !lines.is_empty() {
        text += &paragraph(&format!(
            "format {} needs no expectation for these verdicts. To enforce them, {}add to the variant's `expect`:",
            run.job.model.format.number,
            pin_format(run)
        ));
        text.extend(lines);
    }
    text
}

/// The line to add to expect this verdict, if one can be added.
fn expectation(run: &Run, row: &Row) -> Option<String> {
    let can_expect = matches!(&run.job.judge, PassCriterion::Expectations(all) if !all.contains_key(&row.property))
        && !matches!(row.verdict, Verdict::Unknown(_));
    can_expect.then(|| format!("{} = \"{}\"", run.name(row), run.word(row)))
}

/// Without the key, one pasted line would date the file as format 2 and make the others mandatory.
fn pin_format(run: &Run) -> &'static str {
    let format = run.job.model.format;
    if format.number == 1 && !format.is_declared {
        "put `format = 1` at the top of the file and "
    } else {
        ""
    }
}

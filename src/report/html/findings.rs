//! The HTML report of `audit` and `test`: a sequence diagram for each finding, and then the text report. It has no script.

use fencepost_harness::{Action, Report, Row};
use fencepost_trace::escape::markup;
use fencepost_trace::svg::recorded::{Kind, Step, diagram};

use super::page::fill;

const STYLE: &str = concat!(
    include_str!("../../explore/page/base.css"),
    include_str!("../../explore/page/diagram.css")
);

/// A finding with its heading and diagram.
pub(crate) fn section(title: &str, steps: &[Step]) -> String {
    format!("<h2>{}</h2>\n{}\n", markup(title), diagram(steps).html(""))
}

/// The page with these [`section`]s. Its title is the first line of the text report.
pub(crate) fn page(report: &str, sections: &str) -> String {
    let lines: Vec<_> = report.lines().map(markup).collect();
    let parts = [
        ("title", lines.first().map_or("", String::as_str)),
        ("style", STYLE),
        ("findings", sections),
        ("report", &lines.join("\n")),
    ];
    fill(include_str!("findings.html"), &parts)
}

/// The page for a command that has failed, so that an older report does not stay in its place.
#[must_use]
pub fn of_error(message: &str) -> String {
    page(message, "")
}

/// The page of a test.
#[must_use]
pub fn of_test(report: &Report) -> String {
    let timelines = report.timelines().into_iter();
    let sections =
        timelines.map(|(title, rows)| section(&title, &Vec::from_iter(rows.into_iter().map(step))));
    page(&report.text(), &String::from_iter(sections))
}

fn step(row: Row) -> Step {
    let kind = match row.action {
        Action::Request => Kind::Unanswered,
        Action::Notice => Kind::Notice,
        Action::Fault => Kind::Fault,
        Action::Hold => Kind::Hold,
        Action::Drop => Kind::Drop,
        Action::Violation => Kind::Violation,
        _ => Kind::Plain,
    };
    let mut step = Step::new(kind, row.text);
    step.time = row.time;
    step.client = row.worker.map(String::from);
    step.server = row.server;
    step
}

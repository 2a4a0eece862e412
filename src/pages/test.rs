//! The HTML report: a sequence diagram for each failing run.

use fencepost_harness::{Action, Report, Row};
use fencepost_report::html::findings::{page, section};
use fencepost_trace::svg::recorded::{Kind, Step};

/// The page of a test.
pub(crate) fn page_of(report: &Report) -> String {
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
        Action::Call | Action::Other => Kind::Plain,
    };
    let mut step = Step::new(kind, row.text);
    step.time = row.time;
    step.client = row.worker.map(String::from);
    step.server = row.server;
    step
}

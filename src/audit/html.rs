//! The HTML report of an audit.

use fencepost_audit::{Op, Outcome};
use fencepost_trace::escape::printable;
use fencepost_trace::svg::recorded::{Kind, Step};

use super::{Audit, text};
use crate::report::html::findings::{page, section};

/// A page with a sequence diagram for each finding that the text report shows.
#[must_use]
pub fn report(audit: &Audit) -> String {
    let mut sections = String::new();
    for result in audit.asked() {
        for finding in &result.findings {
            let mut steps: Vec<_> = finding.events.iter().map(|it| step(audit, *it)).collect();
            let kind = if result.property.is_note() {
                Kind::Plain
            } else {
                Kind::Violation
            };
            steps.push(Step::new(kind, text::summary(finding)));
            sections += &section(&text::title(result), &steps);
        }
    }
    page(&text::report(audit, false), &sections)
}

fn step(audit: &Audit, index: usize) -> Step {
    let event = audit.history.event(index);
    // A finding has only some of the events, so a bar from `hold` could lack its end.
    let kind = match event.result {
        Outcome::Ok => Kind::Plain,
        Outcome::Refused => Kind::Refused,
        Outcome::Unknown => Kind::Unanswered,
    };
    let server = match event.op {
        Op::Read | Op::Write => "store",
        _ => "lock",
    };
    let description = format!(
        "{} ({})",
        text::call(audit, index),
        text::place(audit, index)
    );
    let mut step = Step::new(kind, description);
    step.time = text::interval(audit, index);
    step.client = Some(printable(&event.client));
    step.server = event.op.is_call().then(|| server.to_owned());
    step
}

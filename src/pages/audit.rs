//! The HTML report of `fencepost audit`, which looks for violations in the logs of a real system.
//!
//! A *finding* is one case of a problem, and lists its events by their indices in the history. Each
//! event becomes a `Step` of a sequence diagram.

use fencepost_audit::command::{Audit, findings, text};
use fencepost_audit::{Op, Outcome, Property};
use fencepost_report::html::findings::{page, section};
use fencepost_trace::escape::printable;
use fencepost_trace::svg::recorded::{Kind, Step};

/// A page with a sequence diagram for each finding that the text report shows.
pub(crate) fn page_of(audit: &Audit) -> String {
    let mut sections = String::new();
    for result in audit.asked() {
        for finding in &result.findings {
            let mut steps = match result.property {
                Property::GrantOverlap | Property::BeliefOverlap => overlap(audit, &finding.events),
                _ => finding.events.iter().map(|it| step(audit, *it)).collect(),
            };
            let kind = if result.is_note {
                Kind::Plain
            } else {
                Kind::Violation
            };
            steps.push(Step::new(kind, findings::summary(finding)));
            sections += &section(&findings::title(result), &steps);
        }
    }
    // The page also has the text report, without colour (`false`) and in its verbose form (`true`).
    page(&text::report(audit, false, true), &sections)
}

/// The steps of a finding in which lock holders overlap. Each client gets a bar in the diagram,
/// from its first event until it gives up the lock.
fn overlap(audit: &Audit, events: &[usize]) -> Vec<Step> {
    let mut steps: Vec<Step> = Vec::new();
    for &index in events {
        let mut step = step(audit, index);
        let is_first = steps.iter().all(|it| it.client != step.client);
        if matches!(
            audit.history().event(index).op,
            Op::Release | Op::Drop | Op::Lost
        ) {
            step.ends_hold = true;
        } else if is_first {
            step.kind = Kind::Hold;
        }
        steps.push(step);
    }
    steps
}

fn step(audit: &Audit, index: usize) -> Step {
    let event = audit.history().event(index);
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
        findings::call(audit, index),
        findings::place(audit, index)
    );
    let mut step = Step::new(kind, description);
    step.time = findings::interval(audit, index);
    step.client = Some(printable(&event.client));
    step.server = event.op.is_call().then(|| server.to_owned());
    step
}

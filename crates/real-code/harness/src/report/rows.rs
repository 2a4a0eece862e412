//! Turns the timelines of a report into rows, from which they can be drawn.
//!
//! A *timeline* lists the steps of one run, and a *schedule* is the work and the faults of that run. An *example* is a violation
//! with the schedule that shows it, and a *defect* is a known kind of bug.

use fencepost_document::collections::OrderBy;

use super::Report;
use super::text::heading;
use super::timeline::{Line, annotated, lines, seconds};
use crate::findings::{Action, Step};
use crate::names::worker_name;

/// One row of a timeline.
#[derive(Clone, Debug, Default)]
pub struct Row {
    /// The time of the step, such as "0.600 s". It is empty if the row is a remark.
    pub time: String,
    /// The name of the worker that takes the step.
    pub worker: Option<&'static str>,
    /// The server of a message.
    pub server: Option<String>,
    /// What kind of step it is.
    pub action: Action,
    /// The description of the step, as in the text report.
    pub text: String,
}

impl Report {
    /// A timeline with a title for each defect and each other finding, failures first.
    pub fn timelines(&self) -> Vec<(String, Vec<Row>)> {
        let rules = self.rules();
        let named = self.defects().into_iter();
        // Each run to show is a title with the examples that occur in that run.
        let mut runs: Vec<_> = named
            .map(|it| {
                (
                    format!("{} in {}", it.defect, it.shown[0].schedule),
                    it.shown,
                )
            })
            .collect();
        // Of the violations without a defect, keep one example of each class, and group the examples by their schedule.
        let mut others = rules.examples(|it| it.defects.is_empty());
        others.dedup_by_key(|it| it.violation.class());
        others.order_by(|it| (&it.schedule, it.violation.steps));
        let others = others.chunk_by(|a, b| a.schedule == b.schedule);
        runs.extend(others.map(|it| (heading(it), it.to_vec())));
        runs.order_by(|run| {
            run.1
                .iter()
                .map(|it| (!rules.fails(it), it.violation.cause))
                .min()
        });
        let undecided = self.findings.undecided.values();
        runs.extend(undecided.map(|it| (heading(&[it]) + " (not confirmed)", vec![it])));
        let mut timelines = Vec::new();
        for (title, examples) in runs {
            let mut all = Vec::new();
            for (steps, text, example) in annotated(&examples) {
                all.extend(rows(steps));
                // A violation that cannot fail the test is drawn as an ordinary remark.
                let action = if rules.decides(&example.violation.class()) {
                    Action::Violation
                } else {
                    Action::Other
                };
                all.push(Row {
                    action,
                    text,
                    ..Row::default()
                });
            }
            timelines.push((title, all));
        }
        let whole = self.findings.single_run.iter();
        timelines
            .extend(whole.map(|it| ("The whole run".to_owned(), rows(&it.timeline).collect())));
        timelines
    }
}

fn rows(steps: &[Step]) -> impl Iterator<Item = Row> {
    lines(steps).into_iter().map(|line| match line {
        Line::Omitted(text) => Row {
            text,
            ..Row::default()
        },
        Line::Step(step) => Row {
            time: seconds(step.time),
            worker: step.worker.map(worker_name),
            server: step.server.clone(),
            action: step.action,
            text: step.text.trim().to_owned(),
        },
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_names_its_server_and_direction() {
        let step = Step {
            action: Action::Request,
            server: Some("lock 2".to_owned()),
            text: "#4 lock 2: BLPOP a → b".to_owned(),
            ..Step::default()
        };
        let row = rows(&[step]).next().unwrap();
        assert_eq!(row.action, Action::Request);
        assert_eq!(row.server.as_deref(), Some("lock 2"));
    }
}

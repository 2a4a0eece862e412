//! The timelines of a report as rows, for drawing them.

use super::Report;
use super::timeline::{Line, lines, seconds};
use super::wording::joined;
use crate::findings::{Action, Step};
use crate::schedule::worker_name;

/// One row of a timeline.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Row {
    /// Such as "0.600 s"; empty for a remark.
    pub time: String,
    /// Whose step it is.
    pub worker: Option<&'static str>,
    /// The server of a message.
    pub server: Option<String>,
    /// What kind of step it is.
    pub action: Action,
    /// As in the text report.
    pub text: String,
}

impl Report {
    /// The shortest example of each finding with a title, failures first. Findings with the same schedule share one.
    pub fn timelines(&self) -> Vec<(String, Vec<Row>)> {
        let mut groups = self.groups();
        groups.sort_by_key(|it| (&it.examples[0].schedule, it.examples[0].timeline.len()));
        let mut runs: Vec<_> = groups
            .chunk_by(|a, b| a.examples[0].schedule == b.examples[0].schedule)
            .collect();
        runs.sort_by_key(|run| run.iter().map(|it| (!it.decides, it.cause)).min());
        let mut timelines = Vec::new();
        for run in runs {
            let (mut all, mut shown) = (Vec::new(), 0);
            for group in run {
                let (example, name) = (group.examples[0], group.property.name());
                all.extend(rows(&example.timeline[shown..]));
                all.push(Row {
                    action: if group.decides {
                        Action::Violation
                    } else {
                        Action::Other
                    },
                    text: format!(
                        "{name} (cause: {}): {}",
                        group.cause.name(),
                        example.message
                    ),
                    ..Row::default()
                });
                shown = example.timeline.len();
            }
            let names = joined(run.iter().map(|it| it.property.name()), ", ");
            timelines.push((format!("{names} in {}", run[0].examples[0].schedule), all));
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
            time: seconds(step),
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

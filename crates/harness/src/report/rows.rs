//! The timelines of a report as rows, for drawing them.

use super::Report;
use super::timeline::{Line, lines, seconds};
use super::wording::joined;
use crate::findings::Step;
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

/// What a [`Row`] shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Action {
    /// A request and its answer.
    Call,
    /// A request that is not answered at once.
    Request,
    /// A message from the server.
    Notice,
    /// An injected fault.
    Fault,
    /// The worker begins to act as holder.
    Hold,
    /// It drops the lock, or ends.
    Drop,
    /// A violation in the rows before.
    Violation,
    /// Anything else.
    #[default]
    Other,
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
        Line::Step(step) => {
            let (action, server) = action(step);
            Row {
                time: seconds(step),
                worker: step.worker.map(worker_name),
                server: server.map(String::from),
                action,
                text: step.text.trim().to_owned(),
            }
        }
    })
}

/// The action and the server. The start of a step's text is ours, and not the worker's.
fn action(step: &Step) -> (Action, Option<&str>) {
    let text = step.text.trim();
    let (first, rest) = text.split_once(' ').unwrap_or((text, ""));
    match first {
        _ if step.pattern.is_some() && first.starts_with('#') => {
            let action = if rest.contains(" → ") {
                Action::Call
            } else {
                Action::Request
            };
            (action, rest.split(':').next())
        }
        _ if step.pattern.is_some() => (Action::Notice, text.split(" sends ").next()),
        "hold" => (Action::Hold, None),
        "drop" | "exited" | "was" => (Action::Drop, None),
        "FAULT:" => (Action::Fault, None),
        _ => (Action::Other, None),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_names_its_server_and_direction() {
        for (text, expected) in [
            ("#3 lock 2: SET a:b → OK", (Action::Call, Some("lock 2"))),
            ("#4 lock: BLPOP a", (Action::Request, Some("lock"))),
            ("   lock sends hold", (Action::Notice, Some("lock"))),
            ("hold 7", (Action::Hold, None)),
            ("was killed by SIGKILL", (Action::Drop, None)),
        ] {
            let step = Step {
                time: 0,
                worker: Some(0),
                text: text.to_owned(),
                pattern: expected.1.map(String::from),
            };
            assert_eq!(action(&step), expected);
        }
    }
}

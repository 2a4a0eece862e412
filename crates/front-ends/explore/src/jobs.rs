//! [`JobPages`] shows the executions of jobs on both pages of `explore`, the timeline and stateright's Explorer. stateright browses the
//! [`JobModel`] directly, and this module replaces its debug texts with readable texts.
//!
//! A *job* is a list of steps, such as `lock; call mail; unlock`, that several workers run. A *path* is a list of *choices*: the first
//! choice selects the *team*, the workers that start, and each later choice is an index into the actions that are possible at that
//! point. A *harm* is a property of jobs that can be violated. A *playback* has the lines and states of an execution's timeline, a
//! *story* explains one violation, and a *rerun* is the same schedule with the fix applied.

use fencepost_check::job::JobCheck;
use fencepost_job::{Execution, JobModel};
use fencepost_job_line::{Harm, Harms};
use fencepost_job_story::{LineKind, Playback, Rerun, Snapshot, Story};
use fencepost_loader::ExpectedVerdict;
use fencepost_report::counterexample::address::fragment;
use fencepost_report::html::jobs::{JobPanels, PROVED_WITH_FIX, options};
use fencepost_report::job::JobCase;
use fencepost_search::Counterexample;
use fencepost_semantics::choice::Choice;
use fencepost_trace::StateDescription;
use fencepost_ui::{Refusal, Routes};
use serde_json::{Value, json};

use crate::explained::WIDTH;
use crate::listing::Listing;
use crate::path_header::{self, Heading};
use crate::stateright::side_bar::{Row, Searched, row};
use crate::stateright::subject::Subject;
use crate::stateright::view::Panel;

#[derive(Debug)]
pub(super) struct JobPages {
    check: JobCheck,
    routes: Routes<JobModel>,
    /// For each counterexample: the violated property, the path, and the same schedule with the fix.
    counterexamples: Vec<(Harm, Counterexample, Option<Rerun>)>,
}

/// A path that is not empty, and so has started its workers, with everything that the pages show about it.
struct Walk<'a> {
    execution: Execution,
    playback: Playback,
    /// The violations so far. If the path is a counterexample of the check, its violation comes first.
    stories: Vec<Story>,
    /// The property whose counterexample the path is.
    counterexample: Option<Harm>,
    rerun: Option<&'a Rerun>,
}

fn address(path: &[Choice]) -> String {
    fragment(&Counterexample {
        choices: path.to_vec(),
        loop_from: None,
    })
}

/// The state after this choice, with what the choice has changed.
fn description(playback: &Playback, choice: usize, shows_changes: bool) -> StateDescription {
    let (none, now) = (Snapshot::default(), &playback.states[choice]);
    let before = if shows_changes {
        choice
            .checked_sub(1)
            .map_or(&none, |earlier| &playback.states[earlier])
    } else {
        now
    };
    StateDescription::of_values([
        ("shared", [&before.things[..], &now.things]),
        ("workers", [&before.workers[..], &now.workers]),
    ])
}

impl JobPages {
    /// stateright's search calls `visit` for each state.
    pub(super) fn new(check: JobCheck, visit: impl Fn() + Send + Sync + 'static) -> JobPages {
        let counterexamples = JobCase::all(&check)
            .map(|case| (case.story.harm, case.path(), case.rerun()))
            .collect();
        JobPages {
            routes: Routes::with_visitor(check.model(), visit),
            check,
            counterexamples,
        }
    }

    fn execution(&self, path: &[Choice]) -> Option<Execution> {
        let model = self.routes.model();
        let mut indexes = path.iter().map(|choice| usize::try_from(*choice).ok());

        let mut execution = Execution::new(model.team(indexes.next()??)?);
        for index in indexes {
            execution.push(*execution.enabled(&model.design.faults).get(index?)?);
        }
        Some(execution)
    }

    fn walk(&self, path: &[Choice]) -> Option<Walk<'_>> {
        let execution = self.execution(path)?;
        let known = self
            .counterexamples
            .iter()
            .find(|(_, own, _)| own.choices == path);
        let violated = (execution.violations() & self.check.plan.properties).iter();
        let mut stories = Vec::from_iter(violated.filter_map(|harm| Story::of(&execution, harm)));
        // `false` sorts first: the path's own counterexample leads, and tolerated violations follow the other violations.
        stories.sort_by_key(|story| {
            (
                known.is_none_or(|(harm, ..)| *harm != story.harm),
                self.check.tolerates(story.harm),
            )
        });
        Some(Walk {
            playback: Playback::of(&execution),
            execution,
            stories,
            counterexample: known.map(|(harm, ..)| *harm),
            rerun: known.and_then(|(_, _, rerun)| rerun.as_ref()),
        })
    }

    fn header(&self, walk: &Walk<'_>) -> String {
        let heading = |story: &Story| Heading {
            kind: if self.check.tolerates(story.harm) {
                Heading::TOLERATED
            } else {
                Heading::VIOLATED
            },
            property: story.harm.name(),
            meaning: story.finding.possibility.clone(),
            cause: story.cause(),
        };
        let has_rerun = self
            .counterexamples
            .iter()
            .any(|(.., rerun)| rerun.is_some());
        let links =
            (self.counterexamples.iter()).map(|(harm, path, _)| (harm.name(), fragment(path)));
        let hint = (self.check.advice.fix.as_ref())
            .filter(|_| has_rerun && walk.counterexample.is_none())
            .map(|fix| path_header::without_comparison(&options(&fix.jobs), links));
        path_header::html(
            &self.check.plan.configuration_name(),
            Some(&self.check.plan.jobs.design.line()),
            walk.counterexample.map(Harm::name),
            &Vec::from_iter(walk.stories.iter().map(heading)),
        ) + &hint.unwrap_or_default()
    }

    fn panels<'a>(&'a self, walk: &Walk<'_>) -> JobPanels<'a> {
        let first = walk.stories.first();
        let mut panels = JobPanels::new(
            first.map_or("path", |story| story.harm.name()),
            &self.check,
            &walk.playback,
            first,
        );
        panels.width = WIDTH;
        panels
    }

    /// What the state after this choice violates.
    fn violated(&self, playback: &Playback, choice: usize) -> Harms {
        playback.lines[playback.starts + choice - 1].violated & self.check.plan.properties
    }

    /// A choice in the lists of the timeline page.
    fn step(&self, playback: &Playback, choice: usize) -> Value {
        let mut lines = playback.choices().nth(choice).into_iter().flatten();
        json!({
            "what": playback.labels()[choice],
            "fault": lines.any(|line| playback.lines[line].kind == LineKind::Fault),
            "violates": Vec::from_iter(self.violated(playback, choice).iter().map(Harm::name)),
            "notes": [],
            "reaches": [],
        })
    }

    fn side_bar_row(&self, harm: Harm, path: Option<&str>) -> Row {
        if self.check.tolerates(harm) {
            row("ℹ️", "Tolerated", ("", harm.name().to_owned()), path)
        } else {
            row(
                "⚠️",
                "Counterexample found",
                ("Always", format!("no-{}", harm.name())),
                path,
            )
        }
    }

    /// Replaces the `Debug` texts of stateright's entry for the end of this path.
    fn describe(&self, playback: &Playback, entry: &mut Value) {
        let last = playback.states.len() - 1;
        let marks = self.violated(playback, last).iter().map(|harm| {
            format!(
                " [{} {}]",
                if self.check.tolerates(harm) {
                    "tolerated:"
                } else {
                    "violates"
                },
                harm.name()
            )
        });
        entry["action"] = json!(playback.labels().swap_remove(last) + &String::from_iter(marks));
        entry["outcome"] = json!(description(playback, last, true).to_string());
        entry["state"] = json!(description(playback, last, false).to_string());
    }
}

impl Subject for JobPages {
    fn run_to_completion(&self) {
        self.routes.run_to_completion();
    }

    fn status(&self) -> Value {
        self.routes.status()
    }

    fn verdicts(&self, listing: &Listing, searched: &[Searched]) -> Vec<Row> {
        let rows = self.check.verdicts().into_iter().map(|verdict| {
            let name = verdict.harm.name();
            let own = listing
                .address(name)
                .map(|address| address.trim_prefix("#/steps/").to_owned());
            // Without a counterexample from the check, use the path that stateright's own search has found. An entry of `searched` is
            // the expectation, the name of the property, and that path.
            let path = own.or_else(|| {
                searched
                    .iter()
                    .find(|(_, other, _)| other == name)?
                    .2
                    .clone()
            });
            let (icon, summary) = match verdict.verdict {
                _ if path.is_some() => return self.side_bar_row(verdict.harm, path.as_deref()),
                ExpectedVerdict::Proved => ("✓", "Safety holds"),
                ExpectedVerdict::ProvedWithinBounds => ("✓", "Holds within bounds"),
                _ => ("?", "Unknown"),
            };
            row(icon, summary, ("Always", format!("no-{name}")), None)
        });
        rows.collect()
    }

    fn states(&self, listing: &Listing, path: &str, is_brief: bool) -> Result<Value, Refusal> {
        let model = self.routes.model();
        self.routes.states(path, |step, entry| {
            let execution = model.path(step.actions).map(|path| path.replay());
            let playback = execution.as_ref().map(Playback::of);
            match &playback {
                Some(playback) => self.describe(playback, entry),
                None => entry["state"] = json!("No worker has started.\n"),
            }
            if is_brief {
                let violated =
                    playback.map(|playback| self.violated(&playback, playback.states.len() - 1));
                entry["properties"] = json!(Vec::from_iter(
                    violated
                        .unwrap_or_default()
                        .iter()
                        .map(|harm| self.side_bar_row(harm, None))
                ));
            } else {
                let indexes = execution
                    .and_then(|execution| model.indexes(&execution))
                    .unwrap_or_default();
                let panel = self.panel(
                    listing,
                    &Vec::from_iter(indexes.into_iter().map(|index| index as Choice)),
                );
                entry["svg"] = json!(panel.map(|panel| panel.with_style()));
            }
        })
    }

    fn panel(&self, listing: &Listing, path: &[Choice]) -> Option<Panel> {
        if path.is_empty() {
            return Some(Panel::of_listing(listing, address(path)));
        }
        let (walk, timeline) = (self.walk(path)?, address(path));
        let link = |taken| format!("{timeline}?offset={}", path.len() - taken);
        let mut panels = self.panels(&walk);
        panels.rerun = walk.rerun;
        let html = self.header(&walk) + &panels.html(Some(&panels.steps(&link)));
        Some(Panel {
            html,
            numbers: (1..=path.len()).map(|number| number.to_string()).collect(),
            timeline,
        })
    }

    fn view(&self, path: &[Choice]) -> Option<Value> {
        let model = self.routes.model();
        // `same_as` is the position of the first equal state on the path. Position 0 is the state before any worker starts.
        let state = |steps: usize, description: StateDescription, same_as: usize| {
            let mut state = json!({
                "time": 0,
                "when": null,
                "steps": steps,
                "table": description.to_string(),
                "line": null,
                "lines": [],
                "place": null,
                "same_as": same_as,
            });
            state["sections"] = json!(description)["sections"].take();
            state
        };
        let mut states = vec![state(0, StateDescription::of_values([]), 0)];
        let mut view = json!({
            "account": { "steps": [] },
            "drawing": "",
            "lanes": "",
            "figure": "",
            "header": "",
            "violations": [],
            "difference": null,
        });
        let mut count = model.team_count();
        if !path.is_empty() {
            let walk = self.walk(path)?;
            let (all, panels) = (&walk.execution.states, self.panels(&walk));
            let same_as = |choice: usize| {
                1 + all
                    .iter()
                    .take_while(|other| **other != all[choice])
                    .count()
            };
            states.extend((0..path.len()).map(|choice| {
                state(
                    choice + 1,
                    description(&walk.playback, choice, true),
                    same_as(choice),
                )
            }));
            let link = |taken| format!("{}?at={taken}", address(path));
            let steps = panels.steps(&link);
            let figure = panels.figure(Some(&steps));
            let violations = walk.stories.iter().map(|story| {
                json!({
                    "property": story.harm.name(),
                    "verdict": "violated",
                    "cause": story.cause(),
                })
            });
            view = json!({
                "account": { "steps": Value::from_iter((0..path.len()).map(|choice| self.step(&walk.playback, choice))) },
                "drawing": figure.diagram().svg,
                "lanes": figure.diagram().header,
                "figure": figure.html(),
                "header": self.header(&walk),
                "violations": Value::from_iter(violations),
                "difference": walk.rerun.map(|rerun| format!("Replay: {} {PROVED_WITH_FIX}", rerun.sentence)),
            });
            count = walk.execution.enabled(&model.design.faults).len();
        }
        let moves = (0..count as Choice).filter_map(|choice| {
            let mut step = self.step(
                &Playback::of(&self.execution(&[path, &[choice]].concat())?),
                path.len(),
            );
            step["choice"] = json!(choice);
            Some(step)
        });
        view["moves"] = moves.collect();
        view["account"]["states"] = states.into();
        view["code"] = json!(fencepost_report::html::jobs::code(&self.check));
        view["numbers"] = (1..=path.len()).map(|number| number.to_string()).collect();
        Some(view)
    }
}

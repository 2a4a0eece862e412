//! The reports of `fencepost run` for a schedule of jobs.
//!
//! A *job* is a piece of code that `--job` describes in one line. A *schedule* is a file that fixes the order of the steps and faults,
//! so `run` executes exactly one execution and does not search. A `Harm` is a property of jobs, such as `lost-update`, and a `Story` is
//! the timeline and the cause of its violation.

use fencepost_check::Conclusion;
use fencepost_check::verdict::verdict_words::TOLERATED;
use fencepost_document::SpecError;
use fencepost_job::Execution;
use fencepost_job_line::{Harm, Harms};
use fencepost_job_story::{Playback, Story};
use fencepost_loader::Override;
use fencepost_loader::jobs::JobSet;
use fencepost_output::terminal::{ruled, wrapped};
use fencepost_schedule::ScheduleFile;
use serde_json::json;

use crate::formats::run::{CAVEAT, changes, document, heading};
use crate::tables::property_table::verdict_columns;
use crate::{Invocation, ReportOptions};

/// A schedule of jobs that has been executed.
pub struct JobRun<'a> {
    pub file: &'a ScheduleFile,
    pub jobs: &'a JobSet,
    pub execution: Execution,
    /// The properties whose violation fails the run.
    pub required: Harms,
}

impl JobRun<'_> {
    pub fn conclusion(&self) -> Conclusion {
        if !self.jobs.is_ambiguous && !(self.execution.violations() & self.required).is_empty() {
            Conclusion::Fails
        } else if self.jobs.omissions.is_empty() {
            Conclusion::Holds
        } else {
            Conclusion::Unknown
        }
    }

    /// The `check` command for the configuration in which the schedule ran.
    pub fn search(
        &self,
        overrides: &[Override],
        invocation: &Invocation,
    ) -> Result<String, SpecError> {
        Ok(invocation.check_variant(
            self.file.model.argument(),
            self.file.variant(),
            &changes(self.file, overrides)?,
        ))
    }

    /// Returns each property of the jobs, with its story if this execution violates it.
    fn stories(&self) -> Vec<(Harm, Option<Story>)> {
        self.jobs
            .design
            .harms()
            .iter()
            .map(|harm| (harm, Story::of(&self.execution, harm)))
            .collect()
    }

    /// `name` is the schedule's argument on the command line, and `search` comes from [`JobRun::search`].
    pub fn text(&self, name: &str, search: &str, options: &ReportOptions) -> String {
        let (paint, mut verdicts, mut causes) = (options.paint(), String::new(), String::new());
        for (harm, story) in self.stories() {
            let Some(story) = story else {
                verdicts +=
                    &verdict_columns(harm.name(), "not violated", |word| paint.good(word), "");
                continue;
            };
            let fails = self.required.contains(harm);
            let style = |text: &str| {
                if fails {
                    paint.bad(text)
                } else {
                    paint.note(text)
                }
            };
            verdicts += &verdict_columns(
                harm.name(),
                if fails { "violated" } else { TOLERATED },
                style,
                &story.finding.possibility,
            );
            causes += &format!(
                "\n{}\n\n{}\n",
                style(&ruled(harm.name())),
                wrapped(&story.cause(), "", "")
            );
        }
        let labels = (1..).zip(Playback::of(&self.execution).labels());
        let steps = String::from_iter(labels.map(|(number, label): (usize, _)| {
            wrapped(&label, &format!("{number:>3}  "), "       ") + "\n"
        }));
        let heading = heading(name, self.file, &self.jobs.design.line(), options);
        format!(
            "{heading}\n{steps}\n{verdicts}{causes}\n{}\n\n  {search}\n",
            wrapped(CAVEAT, "", "")
        )
    }

    /// The format of `docs/run.schema.json`.
    pub fn json(&self) -> serde_json::Result<String> {
        let properties = self.stories().into_iter().map(|(harm, story)| {
            json!({
                "name": harm.name(),
                "verdict": if story.is_some() { "violated" } else { "not violated" },
                "fails": story.is_some() && self.required.contains(harm),
                "explanation": story.map(|story| story.cause()),
            })
        });
        document(
            self.file,
            &Vec::from_iter(properties),
            self.conclusion().exit_code(),
        )
    }
}

//! The parts of an HTML page that are about jobs (`--job`): their verdicts, and the panels that draw an execution.
//!
//! A *path* is an execution, given as the *choice* of the next action in each state. A `Playback` describes a path line by line, and
//! a `Story` adds the violation and its cause. A `Rerun` is the same schedule with the fix. A `Harm` is a property of jobs, such as
//! `lost-update`.

use std::ops::Range;

use fencepost_check::Status;
use fencepost_check::job::{JobCheck, JobVerdict};
use fencepost_check::verdict::verdict_words::legend;
use fencepost_job_line::{Harm, Job};
use fencepost_job_story::{Playback, Rerun, Story};
use fencepost_trace::capital;
use fencepost_trace::escape::markup;
use fencepost_trace::svg::recorded::{Step, diagram_within};

use super::figure::{Figure, Frames, Steps};
use super::panels::{Tab, layout};
use super::parts::{cell, prose, table};
use super::severity::class_of_tone;
use super::{case, code, verdicts};
use crate::counterexample::file_names::JobStems;
use crate::job::{self, JobCase, closing, drawing, variants};

/// A path of jobs: its drawing, and beside that the same schedule with the fix, or the steps of the jobs.
pub struct JobPanels<'a> {
    /// Unique on its page, and safe in markup and file names.
    id: &'a str,
    check: &'a JobCheck,
    /// The rows of the drawing, from top to bottom.
    rows: Vec<Step>,
    /// The names of the things that the workers use, such as lock keys and database rows.
    lanes: Vec<String>,
    /// The row of each choice. The rows that mark a violation belong to no choice.
    ranges: Vec<Range<usize>>,
    is_counterexample: bool,
    pub width: f64,
    /// The same schedule with the fix, which is shown beside the path.
    pub rerun: Option<&'a Rerun>,
}

impl<'a> JobPanels<'a> {
    /// `story` describes the violation that the drawing marks, if there is a violation.
    pub fn new(
        id: &'a str,
        check: &'a JobCheck,
        playback: &Playback,
        story: Option<&Story>,
    ) -> JobPanels<'a> {
        let mut rows = drawing::of_path(playback);
        let mut ranges = Vec::from_iter((0..rows.len()).map(|row| row..row + 1));
        if let Some(story) = story {
            let (mark, after) = (
                drawing::mark(story, check.tolerates(story.harm)),
                // The mark goes below the row that does the damage. The drawing omits the playback's first `starts` lines and begins
                // with one row for the start, so that row has the index `damage - starts + 1`.
                story.damage - playback.starts + 2,
            );
            for range in &mut ranges[after..] {
                *range = range.start + mark.len()..range.end + mark.len();
            }
            rows.splice(after..after, mark);
        }
        JobPanels {
            id,
            check,
            rows,
            lanes: lanes(playback),
            ranges,
            is_counterexample: story.is_some(),
            width: case::WIDTH,
            rerun: None,
        }
    }

    /// `link` gives the address of the state after a given number of choices.
    pub fn steps(&'a self, link: &'a dyn Fn(usize) -> String) -> Steps<'a> {
        Steps {
            ranges: &self.ranges,
            link,
        }
    }

    /// Returns the drawing of the execution. Without `steps`, its rows are not links.
    pub fn figure<'f>(&'f self, steps: Option<&'f Steps<'f>>) -> Figure<'f> {
        let has_rows = (self.check.plan.jobs.design.operations())
            .any(|operation| operation.rows().next().is_some());
        self.figure_of(self.id, &self.rows, &self.lanes, steps)
            .with_notation(has_rows.then_some(VERSIONS))
    }

    /// Draws the path or its rerun, with dashed frames around the steps at which they differ. Both drawings have the same step
    /// numbers, so the frames are placed by number.
    fn figure_of<'f>(
        &self,
        name: &'f str,
        rows: &[Step],
        lanes: &[String],
        steps: Option<&'f Steps<'f>>,
    ) -> Figure<'f> {
        let differences = self.rerun.iter().flat_map(|rerun| &rerun.differences);
        let position = |number: &usize| rows.iter().position(|row| row.time == number.to_string());
        let positions = Vec::from_iter(differences.filter_map(position));
        let key = if positions.len() == 1 {
            "The dashed frame marks the step at which the fix prevents the violation."
        } else {
            "Dashed frames mark the steps with a different outcome. The fix prevents the violation at the last of them."
        };
        let draw = |_: &str, width| (None, diagram_within(rows, lanes, width));
        Figure::new(draw, name, self.width, steps, Frames { positions, key })
    }

    pub fn html(&self, steps: Option<&Steps<'_>>) -> String {
        let fix = self
            .rerun
            .zip(self.check.advice.fix.as_ref())
            .map(|(rerun, fix)| {
                let (name, rows) = (format!("{}.compared", self.id), drawing::of_rerun(rerun));
                let figure = self.figure_of(&name, &rows, &rerun.things, None);
                Tab::of_replay(
                    figure,
                    // The other options are those of the fix.
                    true,
                    &options(&fix.jobs),
                    &rerun.sentence,
                    PROVED_WITH_FIX,
                )
            });
        let title = if self.is_counterexample {
            "The counterexample"
        } else {
            "The path so far"
        };
        layout(
            self.id,
            title,
            &self.figure(steps),
            [fix, Some(Tab::of_code(code(self.check))), None],
            self.rerun.is_some(),
        )
    }
}

const VERSIONS: &str = "`v0` is the first value of a row. `v2 from v0` is its second change, which was computed from `v0`.";

/// The sentence that follows the description of a [`Rerun`], because a rerun alone is only one execution and proves nothing.
pub const PROVED_WITH_FIX: &str =
    "A search proves that the fix prevents this violation in every execution.";

/// Returns the option `--job 'on request: …'` for each job.
pub fn options(jobs: &[Job]) -> String {
    Vec::from_iter(jobs.iter().map(|job| format!("--job '{job}'"))).join(" ")
}

/// Renders the steps of each job as HTML.
pub fn code(check: &JobCheck) -> String {
    code::of_jobs(&check.plan.jobs.design.jobs)
}

fn lanes(playback: &Playback) -> Vec<String> {
    playback.states[0]
        .things
        .iter()
        .map(|(name, _)| name.clone())
        .collect()
}

/// Renders the counterexamples that fail the check if `are_failures` is true, and otherwise the remaining counterexamples.
/// `has_own_block` says that a closing block already has the cause of the first failure. A drawing of jobs is short, so it does not
/// have steps to select.
pub(super) fn cases(
    check: &JobCheck,
    ids: &JobStems,
    are_failures: bool,
    has_own_block: bool,
) -> String {
    let (plan, failures) = (
        &check.plan,
        Vec::from_iter(check.failures().iter().map(|violation| violation.harm)),
    );
    let section = |case: JobCase<'_>| {
        let (id, rerun, story) = (&ids[&case.story.harm], case.rerun(), &case.story);
        let is_in_block = has_own_block && failures.first() == Some(&story.harm);
        let panels = JobPanels {
            rerun: rerun.as_ref(),
            ..JobPanels::new(id, check, &story.playback, Some(story))
        };
        format!(
            "<section class=\"job\" id=\"{id}\"><h2>{} <small class=\"hint\">{}</small></h2>{}{}</section>\n",
            markup(&capital(&story.title())),
            markup(&format!(
                "{} · {}",
                plan.configuration_name(),
                plan.jobs.design.line()
            )),
            if is_in_block {
                String::new()
            } else {
                format!("<p>{}</p>", prose(&story.cause()))
            },
            panels.html(None)
        )
    };
    JobCase::all(check)
        .filter(|case| failures.contains(&case.story.harm) == are_failures)
        .map(section)
        .collect()
}

/// The section with the verdicts of one configuration.
pub(super) fn section(index: usize, check: &JobCheck, ids: &JobStems, is_alone: bool) -> String {
    let (plan, body) = (
        &check.plan,
        of_check(check, &|harm| Some(format!("#{}", ids[&harm]))),
    );
    verdicts::folded(
        index,
        is_alone,
        &plan.configuration_name(),
        [
            &closing::result_in_brief(check),
            &plan.summary,
            &plan.jobs.design.line(),
        ],
        &body,
    )
}

/// The verdicts, with their scope and warnings. `link` gives the address of a property's counterexample.
pub fn of_check(check: &JobCheck, link: &dyn Fn(Harm) -> Option<String>) -> String {
    let row = |verdict: &JobVerdict<'_>| {
        let class = if verdict.is_tolerated() {
            "note"
        } else {
            verdict.verdict.word().split(' ').next().unwrap_or_default()
        };
        let mut meaning = job::verdicts::meaning(check, verdict);
        if let Status::Unexpected(expected) = verdict.status {
            meaning += &format!("; NOT AS EXPECTED: {}", expected.verdict.word());
        }
        let link = verdict.violation.and_then(|_| link(verdict.harm));
        verdicts::table_row(
            verdict.harm.name(),
            job::verdicts::label(verdict),
            &format!("verdict {class}"),
            link,
            &meaning,
        )
    };
    let mut html = format!(
        "<div class=\"verdicts\">{}</div><p class=\"hint\">{}. Scope: {}.</p>",
        table(
            &["Property", "Verdict", "Meaning"],
            &Vec::from_iter(check.verdicts().iter().map(row))
        ),
        markup(legend(check.plan.jobs.design.bound().is_some())),
        prose(&job::scope::text(check)),
    );
    html.extend(
        job::verdicts::empty_check(check)
            .map(|message| format!("<p><strong>Error:</strong> {message}.</p>")),
    );
    html + &String::from_iter(job::warning::all(check).map(|warning| {
        format!(
            "\n<p><strong>Warning:</strong> {}.</p>",
            prose(&warning.located())
        )
    }))
}

/// The row in the table of several configurations.
pub(super) fn overview_row(index: usize, check: &JobCheck, ids: &JobStems) -> String {
    let (tone, outcome) = variants::outcome(check);
    let outcome = match check.assessment.violations.first() {
        Some(first) => format!("<a href=\"#{}\">{}</a>", ids[&first.harm], markup(&outcome)),
        None => markup(&outcome),
    };
    format!(
        "<tr><th scope=\"row\"><a href=\"#{}\">{}</a></th><td><b class=\"{}\">{outcome}</b></td>{}</tr>",
        verdicts::anchor(index),
        markup(&check.plan.configuration_name()),
        class_of_tone(tone),
        cell(
            closing::result_word(check),
            class_of_tone(closing::tone(check))
        ),
    )
}

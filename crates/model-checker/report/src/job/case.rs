//! [`JobCase`]: one counterexample of jobs, with its story, which is its timeline and the sentences about its cause.
//!
//! A *job* is a piece of code that `--job` describes in one line, and a *worker* is a process that runs it. A `Harm` is a property of
//! jobs, such as `lost-update`. A *path* lists the index of the action that is chosen in each state. The *closing block* is the summary
//! at the end of a report.

use fencepost_check::job::JobCheck;
use fencepost_job::Execution;
use fencepost_job_line::Harm;
use fencepost_job_story::{Rerun, Story, names};
use fencepost_output::terminal::WIDTH;
use fencepost_search::Counterexample;
use fencepost_semantics::choice::Choice;
use fencepost_trace::mermaid;

use super::{drawing, timeline};
use crate::Invocation;

#[derive(Debug)]
pub struct JobCase<'a> {
    pub check: &'a JobCheck,
    pub execution: &'a Execution,
    pub story: Story,
}

impl<'a> JobCase<'a> {
    /// Returns the case of a property, or `None` if the property has no counterexample.
    pub fn of(check: &'a JobCheck, harm: Harm) -> Option<JobCase<'a>> {
        let execution = &check.assessment.violation(harm)?.execution;
        Some(JobCase {
            check,
            execution,
            story: Story::of(execution, harm)?,
        })
    }

    /// Returns all counterexamples, ordered by their number of faults. With equally many faults, the worst violation comes first.
    pub fn all(check: &'a JobCheck) -> impl Iterator<Item = JobCase<'a>> {
        check
            .assessment
            .violations
            .iter()
            .filter_map(|violation| JobCase::of(check, violation.harm))
    }

    /// The counterexample that the closing block explains.
    pub fn first_failure(check: &'a JobCheck) -> Option<JobCase<'a>> {
        JobCase::of(check, check.failures().first()?.harm)
    }

    /// Returns the counterexample as a path in [`JobCheck::model`].
    pub fn path(&self) -> Counterexample {
        let indexes = self
            .check
            .model()
            .indexes(self.execution)
            .expect("a counterexample is a path of its model");
        Counterexample {
            choices: indexes.into_iter().map(|index| index as Choice).collect(),
            loop_from: None,
        }
    }

    /// Replays the counterexample's schedule with the fix. Returns `None` unless a search has proved that the fix prevents this violation.
    pub fn rerun(&self) -> Option<Rerun> {
        let advice = &self.check.advice;
        let is_prevented = advice.with_fix.proved.contains(self.story.harm);
        let fix = advice.fix.as_ref().filter(|_| is_prevented)?;
        Rerun::of(self.execution, &self.story, &fix.jobs)
    }

    /// "1 fault".
    pub fn faults(&self) -> String {
        names::faults(self.story.faults)
    }

    /// Draws the timeline with every step, for a file or a log.
    pub fn timeline(&self) -> String {
        timeline::in_full(&self.story, WIDTH)
    }

    pub(crate) fn mermaid(&self) -> String {
        mermaid::of_steps(&drawing::of_timeline(&self.story))
    }

    pub(crate) fn command(&self, invocation: &Invocation) -> String {
        invocation.of_jobs("check", &self.check.plan, self.story.harm.into())
    }

    /// Returns, for each choice of the path, its description, the variables afterwards, and the properties that are then violated.
    pub(super) fn steps(
        &self,
    ) -> impl Iterator<Item = (String, Vec<(String, String)>, Vec<&'static str>)> {
        let playback = &self.story.playback;
        playback
            .labels()
            .into_iter()
            .zip(playback.choices())
            .zip(&playback.states)
            .map(|((label, lines), state)| {
                let workers = state
                    .workers
                    .iter()
                    .map(|(name, text)| (format!("worker {name}"), text.clone()));
                let violated = playback.lines[lines.start].violated.iter().map(Harm::name);
                (
                    label,
                    state.things.iter().cloned().chain(workers).collect(),
                    violated.collect(),
                )
            })
    }
}

//! A counterexample, as the documented API presents it.
//!
//! A *counterexample* is an execution that violates a property. It has been *replayed*: its steps
//! were executed again, so that each step can be described.

use std::fmt;

use fencepost_output::sanitise::Sanitised;
use fencepost_report::counterexample::trace_format;
use fencepost_report::job::JobCase;
use fencepost_report::{Invocation, Replayed};
use fencepost_trace::timeline;

use crate::{Error, TraceFormat};

/// An execution that violates a property. `Display` prints its explanation and timeline.
#[derive(Debug)]
#[non_exhaustive]
pub struct Counterexample<'a> {
    pub(crate) case: Case<'a>,
    pub(crate) invocation: &'a Invocation,
}

/// The replayed execution, which comes either from the check of a model or from the check of jobs.
#[derive(Debug)]
pub(crate) enum Case<'a> {
    Model(Box<Replayed<'a>>),
    Jobs(Box<JobCase<'a>>),
}

impl Counterexample<'_> {
    /// A one-line description of each step. In a model with real durations, each line starts with
    /// the time, as in `at 30.001 s, `.
    pub fn steps(&self) -> impl ExactSizeIterator<Item = String> {
        let steps = match &self.case {
            Case::Model(case) => (0..case.trace.steps.len())
                .map(|step| case.trace.describe_with_time(step..step + 1))
                .collect(),
            Case::Jobs(case) => case.story.playback.labels(),
        };
        steps.into_iter()
    }

    /// The index of the first step of the cycle that repeats forever. Only the violation of a
    /// liveness property, which requires that something eventually happens, has a cycle.
    #[must_use]
    pub fn cycle_start(&self) -> Option<usize> {
        match &self.case {
            Case::Model(case) => case.trace.loop_from,
            Case::Jobs(_) => None,
        }
    }

    /// A summary of the injected faults, such as `"1 pause"`.
    #[must_use]
    pub fn faults(&self) -> String {
        match &self.case {
            Case::Model(case) => case.trace.faults().to_string(),
            Case::Jobs(case) => case.faults(),
        }
    }

    /// What went wrong, in a few sentences.
    #[must_use]
    pub fn explanation(&self) -> String {
        match &self.case {
            Case::Model(case) => case.explanation(),
            Case::Jobs(case) => case.story.cause(),
        }
    }

    /// The contents of the file that `--trace-format` writes.
    ///
    /// # Errors
    /// If serialisation fails, which is a bug.
    pub fn render(&self, format: TraceFormat) -> Result<String, Error> {
        let text = match &self.case {
            Case::Model(case) => trace_format::draw(format, case, self.invocation),
            Case::Jobs(case) => case.draw(format, self.invocation),
        };
        text.map_err(Error::serialisation)
    }
}

impl fmt::Display for Counterexample<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let timeline = match &self.case {
            // `false` turns off the verbose form, which has every step in detail.
            Case::Model(case) => case.timeline(timeline::Style::default(), false),
            Case::Jobs(case) => case.timeline(),
        };
        f.write_str(Sanitised::plain(&format!("{}\n\n{timeline}", self.explanation())).as_str())
    }
}

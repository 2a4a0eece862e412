//! A replayed counterexample, as the documented API presents it.

use std::fmt;

use fencepost_check::verdict::story::playback;
use fencepost_report::counterexample::trace_format;
use fencepost_report::output::sanitise::Sanitised;
use fencepost_report::{Invocation, Replayed};
use fencepost_trace::timeline;

use crate::{Error, TraceFormat};

/// An execution that violates a property. `Display` prints its explanation and timeline.
#[derive(Debug)]
#[non_exhaustive]
pub struct Counterexample<'a> {
    pub(crate) case: Replayed<'a>,
    pub(crate) invocation: &'a Invocation,
}

impl Counterexample<'_> {
    /// A one-line description of each step. In a timed model it starts with the time: `at 30.001 s, `.
    pub fn steps(&self) -> impl ExactSizeIterator<Item = String> {
        let (trace, jobs) = (&self.case.trace, self.case.row.model().jobs.as_deref());
        let playback = jobs.map(|jobs| playback(jobs, trace));
        (0..trace.steps.len()).map(move |step| match &playback {
            Some(playback) => playback.frames[step].label(),
            None => trace.describe_with_time(step..step + 1),
        })
    }

    /// For a liveness violation, the index of the first step of the cycle that repeats forever.
    #[must_use]
    pub fn cycle_start(&self) -> Option<usize> {
        self.case.trace.loop_from
    }

    /// A summary of the injected faults, such as `"1 pause"`.
    #[must_use]
    pub fn faults(&self) -> String {
        self.case.trace.faults().to_string()
    }

    /// What went wrong, in a few sentences.
    #[must_use]
    pub fn explanation(&self) -> String {
        self.case.explanation()
    }

    /// The contents of the file that `--trace-format` writes.
    ///
    /// # Errors
    /// If serialisation fails, which is a bug.
    pub fn render(&self, format: TraceFormat) -> Result<String, Error> {
        trace_format::draw(format, &self.case, self.invocation).map_err(Error::serialisation)
    }
}

impl fmt::Display for Counterexample<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let timeline = self.case.timeline(timeline::Style::default(), false);
        f.write_str(Sanitised::plain(&format!("{}\n\n{timeline}", self.explanation())).as_str())
    }
}

//! Runs the set-up command, the copies and the checks in turn, all through the proxy.
//!
//! A *copy* is one running instance of the application under test, and a *lone* copy runs without the other copies. A *check* is the
//! user's query or command that examines the data after a run. A *schedule* says which work and which faults one run has. A *lane* is
//! the set of servers and processes that one thread of the test uses. The *record* is the log of everything that has happened in a run.
//! The *baseline* has the times that were measured in runs without faults.

use super::checks::{CheckResult, refusals};
use super::comparison::Harm;
use super::driver::{Copies, Timing};
use super::{ApplicationTest, checks, diagnosis};
use crate::error::Result;
use crate::findings::{Example, Failure, Step, Violation};
use crate::property::{Cause, Property};
use crate::runner::lane::Lane;
use crate::runner::record::Record;
use crate::runner::run::Run;
use crate::schedule::Schedule;
use crate::server::ending;
use crate::time::Millis;

/// How a copy that has run alone ended, with its output, for an error message.
pub(super) fn conduct(lane: &Lane, copy: usize, record: &Record) -> String {
    let (end, output) = match record.exits.first() {
        Some(exit) => (ending(exit.status), exit.output.clone()),
        None => ("kept running".to_owned(), lane.workers[copy].output_tail()),
    };
    format!("The copy {end}.{}{output}", refusals(record))
}

impl ApplicationTest {
    pub(super) fn timing(&self, end: Option<Millis>) -> Timing {
        Timing {
            start: 0,
            every: Some(self.application.every),
            pause: self.baseline.pause,
            recovery: self.baseline.recovery,
            work: self.baseline.work,
            end,
        }
    }

    /// The timing of a run without faults that lasts as long as a run with a pause.
    pub(super) fn longest_timing(&self, end: Option<Millis>) -> Timing {
        Timing {
            recovery: self.baseline.pause + self.baseline.recovery,
            ..self.timing(end)
        }
    }

    /// Runs the set-up command on empty servers, and then the copies. If `alone` is set, only that copy runs.
    pub(super) fn run_copies(
        &self,
        lane: &mut Lane,
        schedule: &Schedule,
        timing: Timing,
        alone: Option<usize>,
    ) -> Result<Record> {
        self.set_up(lane)?;
        Run::start(Copies::new(self, timing), lane, schedule, alone)?.finish()
    }

    /// Runs the set-up command, and then a schedule up to its usual end, from where it can [go on](Run::extend).
    pub(super) fn run_to_usual_end<'a>(
        &self,
        lane: &'a mut Lane,
        schedule: &'a Schedule,
    ) -> Result<Run<'a, Copies>> {
        self.set_up(lane)?;
        let mut run = Run::start(Copies::new(self, self.timing(None)), lane, schedule, None)?;
        run.take_steps(&mut |_| false)?;
        Ok(run)
    }

    /// The results of the checks after a run.
    pub(super) fn run_checks(&self, lane: &mut Lane, record: &Record) -> Result<Vec<CheckResult>> {
        // The copies have had no time to recover. The report counts the run as unknown.
        if record.early_end.is_some() {
            return Ok(Vec::new());
        }
        let results = checks::run_all(self, lane, record.now)?;
        for result in results.iter().filter(|it| it.has_passed) {
            result.require_evidence(&self.baseline)?;
        }
        Ok(results)
    }

    /// Adds the failures among these results to the record of their run.
    pub(super) fn failed_checks(
        &self,
        results: Vec<CheckResult>,
        record: &mut Record,
    ) -> Vec<Violation> {
        let (baseline, mut violations) = (&self.baseline, Vec::new());
        for result in results.into_iter().filter(|it| !it.has_passed) {
            let (property, seen) = (Property::Check(result.check), result.seen);
            let violation = Violation {
                property,
                cause: Cause::Unknown,
                evidence: Vec::new(),
                message: format!("expected {}, but saw {seen}", result.check.expected()),
                steps: diagnosis::busy_steps(record, baseline),
            };
            // Whether the check sees the same as before any copy ran. Only output can show that, because an exit code is the same for
            // too little work and for too much.
            let is_untouched = result.check.expect.is_some()
                && baseline.failing_at_first.get(result.check) == Some(&seen);
            let harm = Harm {
                message: "",
                seen: &result.targets,
                is_untouched,
                end: violation.steps,
                result: None,
            };
            let comparison = self.passing.compare(record, &harm);
            record.comparisons.insert(violation.class(), comparison);
            violations.push(violation);
            let cause = diagnosis::faults(record);
            record.failures.insert(
                property,
                Failure {
                    seen,
                    cause,
                    sequel: None,
                },
            );
        }
        violations
    }

    /// Drops the end of a timeline, in which the copies seem idle, if a run that stops before it fails in the same way.
    pub(super) fn shortened(&self, lane: &mut Lane, example: &Example) -> Result<Example> {
        let (mut example, violation) = (example.clone(), &example.violation);
        let remarks = example.comparison.iter().flat_map(|it| &it.remarks);
        let marked = remarks.fold(violation.steps, |steps, it| steps.max(it.0));
        let time = example.steps[..marked].last().map(|it| it.time);
        let kept = example.steps.partition_point(|it| Some(it.time) <= time);
        // Shorten only if at least one step is kept and at least two are dropped, and the user has not asked for this schedule.
        if let ([.., last], [_, .., end]) = example.steps.split_at(kept)
            && self.options.schedule.is_none()
        {
            lane.news
                .begin(format!("shortening the timeline of {}", example.schedule));
            let timing = self.timing(Some(last.time));
            let mut record = self.run_copies(lane, &example.schedule, timing, None)?;
            let early = self.failed_checks(self.run_checks(lane, &record)?, &mut record);
            if early
                .iter()
                .any(|it| (it.property, &it.message) == (violation.property, &violation.message))
            {
                let text =
                    "the run ends; the omitted steps do not change what the check sees".to_owned();
                let end = Step {
                    text,
                    ..end.clone()
                };
                example.steps.splice(kept.., [end]);
            }
        }
        Ok(example)
    }
}

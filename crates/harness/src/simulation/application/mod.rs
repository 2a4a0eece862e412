//! Judges an application by its owner's checks.
//!
//! [`calibration`] and [`second_copy`] make sure that a pass would mean something, and [`plan`] chooses the schedules. For
//! each, the set-up command, the copies and the [`checks`] are run in turn, all through the proxy. [`diagnosis`] words a
//! failure.

pub(super) mod calibration;
mod checks;
mod diagnosis;
pub(super) mod environment;
pub(super) mod plan;
pub(super) mod second_copy;

use super::lane::Lane;
use super::record::Record;
use super::run::{Setup, Timing, run_from_here};
use super::worker::ending;
use crate::application::{Application, Baseline, Failure};
use crate::error::Result;
use crate::findings::{Example, Step, Violation};
use crate::property::{Cause, Property};
use crate::schedule::{Millis, Schedule};

fn timing(application: &Application, baseline: &Baseline, end: Option<Millis>) -> Timing {
    Timing {
        start: 0,
        every: Some(application.every),
        pause: baseline.pause,
        recovery: baseline.recovery,
        work: baseline.work,
        end,
    }
}

/// For a run without faults that is as long as one with a pause.
fn longest_timing(application: &Application, baseline: &Baseline) -> Timing {
    Timing {
        recovery: baseline.pause + baseline.recovery,
        ..timing(application, baseline, None)
    }
}

/// How a copy that has run alone ended, with its output, for an error message.
fn conduct(lane: &Lane<'_>, copy: usize, record: &Record) -> String {
    let (end, output) = match record.exits.first() {
        Some(exit) => (ending(exit.status), exit.output.clone()),
        None => ("kept running".to_owned(), lane.workers[copy].output_tail()),
    };
    format!("The copy {end}.{}{output}", checks::refusals(record))
}

/// Runs the set-up command on empty servers, and then the copies.
fn run_copies(
    lane: &mut Lane<'_>,
    application: &Application,
    schedule: &Schedule,
    timing: Timing,
    alone: Option<usize>,
) -> Result<Record> {
    lane.provide_workers(schedule.workload.0.len())?;
    checks::set_up(lane, application)?;
    let timing = Some(timing);
    run_from_here(
        lane,
        schedule,
        Setup {
            alone,
            timing,
            ..Setup::ONE_ROUND
        },
    )
}

/// Runs a schedule, up to `end` if there is one, and then the checks.
pub(super) fn run_and_check(
    lane: &mut Lane<'_>,
    application: &'static Application,
    baseline: &Baseline,
    schedule: &Schedule,
    end: Option<Millis>,
) -> Result<(Record, Vec<Violation>)> {
    let mut record = run_copies(
        lane,
        application,
        schedule,
        timing(application, baseline, end),
        None,
    )?;
    let mut violations = Vec::new();
    // The copies have had no time to recover. The report counts the run as unknown.
    if record.early_end.is_some() {
        return Ok((record, violations));
    }
    for result in checks::run_all(lane, application, record.now)? {
        if result.has_passed {
            result.require_evidence(baseline)?;
            continue;
        }
        let (property, seen) = (Property::Check(result.check), result.seen);
        violations.push(Violation {
            property,
            cause: Cause::Unknown,
            evidence: Vec::new(),
            message: format!("expected {}, but saw {seen}", result.check.expected()),
            steps: diagnosis::busy_steps(&record, baseline),
        });
        // An exit code is the same for too little work and too much.
        let is_untouched = result.check.expect.is_some()
            && baseline.failing_at_first.get(result.check) == Some(&seen);
        let (symptom, cause) = diagnosis::cause(&record, baseline, is_untouched);
        record.failures.insert(
            property,
            Failure {
                seen,
                symptom,
                cause,
            },
        );
    }
    Ok((record, violations))
}

/// Drops the end of a timeline, in which the copies seem idle, if a run that stops before it fails in the same way.
pub(super) fn shortened(
    lane: &mut Lane<'_>,
    application: &'static Application,
    baseline: &Baseline,
    example: &Example,
) -> Result<Example> {
    let (mut example, violation) = (example.clone(), &example.violation);
    if let ([.., last], [_, .., end]) = example.steps.split_at(violation.steps) {
        let (_, early) = run_and_check(
            lane,
            application,
            baseline,
            &example.schedule,
            Some(last.time),
        )?;
        if early
            .iter()
            .any(|it| (it.property, &it.message) == (violation.property, &violation.message))
        {
            let text =
                "the run ends; the check sees the same without the steps since the last line"
                    .to_owned();
            let end = Step {
                text,
                ..end.clone()
            };
            example.steps.splice(violation.steps.., [end]);
        }
    }
    Ok(example)
}

//! Runs a check for the browser playground. It calls the pipeline in the same way as
//! `fencepost check --threads 1 --format html`.
//!
//! The functions of `host` send intermediate results to the JavaScript worker while the check runs.

use std::convert::Infallible;

use fencepost_check::{Backend, PlanError, Plans, Session};
use fencepost_loader::ModelFile;
use fencepost_output::sanitise::Sanitised;
use fencepost_pipeline::{Error, Reports, Stage};
use fencepost_report::formats::text;
use fencepost_report::{ReportOptions, Results};
use fencepost_search::{Fast, Limits};
use serde_json::{Value, json};

use crate::host;
use crate::input::{Input, invocation};

/// Returns the reports as a JSON object, or the text of an error.
pub(crate) fn check(input: &Input, limits: &Limits) -> Result<Value, Sanitised> {
    let (limits, invocation) = (limits.begun(), invocation());
    let file = input.file().map_err(rendered)?;
    let options = input.options().map_err(rendered)?;
    let start = |_: &Plans| {
        host::started(Sanitised::plain(&input.command(&file, &options.set)).as_str());
        Ok::<_, Infallible>(Session::new(Backend::Fast(Fast::default()), &limits))
    };
    let show = |stage: Stage, results: Results<'_>| {
        if stage == Stage::Verdicts {
            let style = ReportOptions::plain(invocation.clone());
            // `true` says that this is the only model, and `false` turns off the verbose report.
            let text = stage.text(results, true, &style, false);
            host::decided(Sanitised::plain(&text).as_str());
        }
        Ok(())
    };
    let reports = match fencepost_pipeline::check(&[&file], &options, start, show) {
        Ok((reports, _)) => reports,
        Err(Error::Plan((_, error))) => return Err(rendered(error)),
        // The pair is the failure and the model in which it occurred.
        Err(Error::Search(it)) => return Err(Sanitised::plain(&text::failure(&it.0, &it.1))),
    };
    let html = reports
        .html(&invocation)
        .map_err(|it| Sanitised::plain(&format!("error: {it}")))?;
    // The time limit can also be reached after the verdicts, during the search for a fix or while
    // further faults are tried.
    let is_out_of_time = limits
        .spent
        .since
        .is_some_and(|it| limits.is_over(it).is_some());
    Ok(json!({
        "fixed": fixed(input, &file, &reports),
        "html": input.reworded(html.as_str()),
        "text": input.reworded(reports.text(&invocation, false).as_str()),
        "exitCode": reports.conclusion().exit_code(),
        "reachedLimit": is_out_of_time || reports.checks.iter().any(|it| it.stopped_search().is_some()) || reports.jobs.iter().any(|check| check.assessment.cut_off.is_some()),
    }))
}

/// Returns the input with the suggested fix applied. Returns `None` if there is no fix, or if
/// several configurations were checked.
fn fixed(input: &Input, file: &ModelFile, reports: &Reports) -> Option<Input> {
    match (&reports.checks[..], &reports.jobs[..]) {
        ([check], []) => {
            Some(input.with_settings_of(&check.advice.fix.checked.as_ref()?.candidate.plan, file))
        }
        ([], [check]) => {
            let fix = check.advice.fix.as_ref()?;
            input.with_jobs(&Vec::from_iter(fix.jobs.iter().map(ToString::to_string)))
        }
        _ => None,
    }
}

fn rendered(error: impl Into<PlanError>) -> Sanitised {
    Sanitised::plain(&error.into().render(false))
}

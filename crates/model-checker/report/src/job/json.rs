//! Builds the entry (a *run*) of the JSON report for a check of jobs. The entry has the fields of a model's run, and the field `job`.
//!
//! A *job* is a piece of code that `--job` describes in one line. Fields that do not apply to jobs, such as `tick` and `leases`, have
//! constant values. A `Harm` is a property of jobs, such as `lost-update`. A *restatement* is a more precise line that the report
//! suggests in case the user's code is safer than the given line says. An *omission* is something that the jobs need to state and do
//! not.

use fencepost_check::job::{JobCheck, JobQuestion, JobVerdict};
use fencepost_job_line::{Fault, Harm, Harms, Job, Revision};
use fencepost_job_story::{Line, names};
use fencepost_loader::jobs::only_fault;
use fencepost_loader::{ExpectedVerdict, Override};
use serde_json::{Value, json};

use super::{JobCase, closing, lock, needs, scope, table, verdicts, warning};
use crate::Invocation;
use crate::counterexample::address;
use crate::formats::parts::json::{error_view, standing};

pub(crate) fn run(check: &JobCheck, invocation: &Invocation) -> Value {
    let (plan, design, searched) = (&check.plan, &check.plan.jobs.design, &check.searches[0]);
    let is_late = design.faults.contains(&Fault::LateRequest);
    let lengths = check
        .assessment
        .violations
        .iter()
        .map(|violation| violation.execution.states.len());
    let mut run = json!({
        "model": plan.name,
        "origin": plan.file.origin,
        "variant": plan.variant,
        "set": Vec::from_iter(plan.overrides.iter().map(Override::argument)),
        "world": design.line(),
        "bounds": design.bound().as_slice(),
        "assumptions": {
            "clients": scope::workers(check),
            "pace": "steps at any pace",
            "message_delays": if is_late { "a request can be late for any time" } else { "no request is late" },
            "rules": scope::rules(design),
            "faults_off": scope::faults_off(design),
            "fairness": "every worker ends",
        },
        "judged_by": if plan.checks_expectations() { "expectations" } else { "properties" },
        "states": searched.states,
        "transitions": searched.transitions,
        "depth": lengths.max().unwrap_or(0),
        "work": check.work(),
        "seconds": searched.time.as_secs_f64(),
        "complete": check.assessment.cut_off.is_none(),
        "cut_off": check.assessment.cut_off.map(|limit| limit.to_string()),
        "mistake": null,
        "empty_check": verdicts::empty_check(check),
        "never_taken": [],
        "properties": Value::from_iter(check.verdicts().iter().map(|verdict| property(check, verdict, invocation))),
        "job": job(check),
    });
    let warnings = warning::all(check).map(|warning| {
        let (file, line, column) = warning.place;
        json!({
            "kind": "code",
            "property": warning.harm.map(Harm::name),
            "message": warning.message,
            "file": file,
            "line": line,
            "column": column,
        })
    });
    let omissions = plan
        .jobs
        .omissions
        .iter()
        .map(|error| json!(error_view(error, &[])));
    for (key, list) in [
        ("warnings", Vec::from_iter(warnings)),
        ("omissions", Vec::from_iter(omissions)),
    ] {
        if !list.is_empty() {
            run[key] = list.into();
        }
    }
    run
}

fn property(check: &JobCheck, verdict: &JobVerdict<'_>, invocation: &Invocation) -> Value {
    let (harm, expected) = (verdict.harm, check.plan.expectation(verdict.harm));
    let mut property = json!({
        "name": harm.name(),
        "level": "user",
        "verdict": verdict.verdict.word(),
        "standing": standing(verdict.status),
        "expected": expected.map(|expected| expected.verdict.word()),
        "expected_line": expected.filter(|expected| expected.verdict != ExpectedVerdict::Unknown).map(|expected| expected.line),
        "promise": harm.promise(),
        "violation": harm.violation(),
        "hollow": null,
        "warning": null,
        "counterexample": JobCase::of(check, harm).map(|case| counterexample(&case, invocation)),
    });
    if verdict.verdict == ExpectedVerdict::Unknown {
        property["undecided"] = verdicts::meaning(check, verdict).into();
    }
    property
}

fn counterexample(case: &JobCase<'_>, invocation: &Invocation) -> Value {
    let (story, path) = (&case.story, case.path());
    let steps = case.steps().map(|(event, _, violated)| {
        json!({
            "tick": 0,
            "event": event,
            "value": "",
            "violated": violated,
        })
    });
    // The timeline below has every step up to the violation, and omits the later steps that do not matter for it.
    let line = |line: &Line| {
        json!({
            "worker": names::worker(line.worker),
            "job": story.playback.jobs[line.worker] + 1,
            "step": line.text,
            "effects": line.effects(),
        })
    };
    json!({
        "explanation": story.cause(),
        "faults": case.faults(),
        "loop_from": null,
        "choices": path.choices,
        "steps": Value::from_iter(steps),
        "timeline": Value::from_iter(story.timeline(true, false).0.into_iter().map(line)),
        "leases": [],
        "command": case.command(invocation),
        "explorer": address::address(invocation.explorer, &path),
    })
}

/// The field `job`.
fn job(check: &JobCheck) -> Value {
    let (design, advice) = (&check.plan.jobs.design, &check.advice);
    let lines = |jobs: &[Job]| Vec::from_iter(jobs.iter().map(Job::to_string));
    let names = |harms: Harms| Vec::from_iter(harms.iter().map(Harm::name));
    let rows = table::rows(check).into_iter().map(|(row, fixed)| {
        json!({
            "fault": table::label(design, row),
            "only_fault": only_fault(&row.faults),
            "harms": names(row.violated()),
            "undecided": row.is_undecided,
            "as_it_is": table::words(row),
            "with_fix": fixed.map(table::words),
        })
    });
    let fix = |fix: &Revision| json!({ "jobs": lines(&fix.jobs), "remaining": null });
    let question = |JobQuestion {
                        restatement, ends, ..
                    }: &JobQuestion| {
        json!({
            "question": restatement.question,
            "jobs": lines(&restatement.jobs),
            "ends": names(*ends),
        })
    };
    let accepted = |verdict: &JobVerdict<'_>| {
        let steps = design.exposed_to(verdict.harm);
        json!({
            "property": verdict.harm.name(),
            "steps": Vec::from_iter(steps.iter().map(ToString::to_string)),
        })
    };
    let verdicts = check.verdicts();
    json!({
        "jobs": lines(&design.jobs),
        "verdict": closing::verdict(check),
        "covered_workers": check.assessment.covered_workers,
        "rows": Value::from_iter(rows),
        "accepted": Value::from_iter(verdicts.iter().filter(|own| own.is_tolerated()).map(accepted)),
        "fix": advice.fix.as_ref().map(fix),
        "unchecked": null,
        "without_key": Value::from_iter(advice.without_key.iter().map(fix)),
        "needs": needs::labelled(check),
        "restatements": Value::from_iter(advice.questions.iter().map(question)),
        "lock": check.lock.as_ref().map(|lost| lock::sentence(lost, design)),
    })
}

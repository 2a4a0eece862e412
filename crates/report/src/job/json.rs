//! The fields that the JSON report has for jobs.

use fencepost_check::{CheckResult, JobFix, JobQuestion, PropertyResult};
use fencepost_job::{Harm, Job, worker_name};
use fencepost_loader::jobs::only_fault;
use serde_json::{Value, json};

use super::timeline::Timeline;
use super::{advice, closing, design_and_answer, lock, table};

fn lines(jobs: &[Job]) -> Vec<String> {
    jobs.iter().map(Job::to_string).collect()
}

/// The field `job` of a run.
pub(crate) fn of_check(check: &CheckResult) -> Option<Value> {
    let (design, answer) = design_and_answer(check)?;
    let rows = answer.rows.iter().enumerate().map(|(index, row)| {
        json!({
            "fault": table::label(design, row),
            "only_fault": only_fault(&row.faults),
            "harms": Vec::from_iter(row.violations.iter().map(PropertyResult::name)),
            "undecided": row.is_undecided,
            "as_it_is": table::words(row),
            "with_fix": answer.fix.as_ref().map(|fix| table::words(&fix.rows[index])),
        })
    });
    let fix = |fix: &JobFix| json!({ "jobs": lines(&fix.jobs), "remaining": fix.remaining.map(Harm::name) });
    let question = |JobQuestion { restatement, ends }: &JobQuestion| {
        let ends = Vec::from_iter(ends.iter().map(|harm| harm.name()));
        json!({ "question": restatement.question, "jobs": lines(&restatement.jobs), "ends": ends })
    };
    Some(json!({
        "jobs": lines(&design.jobs),
        "verdict": closing::verdict(check),
        "rows": Value::from_iter(rows),
        "fix": answer.fix.as_ref().map(fix),
        "unchecked": answer.unchecked.as_deref().map(lines),
        "without_key": Value::from_iter(answer.without_key.iter().map(fix)),
        "needs": advice::needs(check, design, answer),
        "restatements": Value::from_iter(answer.questions.iter().map(question)),
        "lock": answer.lock.as_ref().map(|lost| lock::sentence(lost, design)),
    }))
}

/// The field `timeline` of a counterexample.
pub(crate) fn timeline(row: &PropertyResult) -> Option<Value> {
    let timeline = Timeline::of(row)?;
    let lines = timeline.story.lines.iter().map(|line| {
        json!({ "worker": worker_name(line.worker), "job": timeline.story.jobs[line.worker] + 1, "step": line.text, "effects": timeline.effects(line) })
    });
    Some(lines.collect())
}

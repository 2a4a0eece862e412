//! The fields `Fix`, `Needs` and `Or` of a check of jobs.

use fencepost_check::Conclusion;
use fencepost_check::job::{JobCheck, JobQuestion};
use fencepost_document::wording::joined;
use fencepost_job_line::Need;
use fencepost_loader::jobs;

use super::fix;
use super::lines::Lines;
use crate::output::block::Block;

pub(super) fn add(check: &JobCheck, block: &mut Block) {
    let advice = &check.advice;
    let mut lines = Lines {
        is_option: check
            .plan
            .overrides
            .iter()
            .any(|set| set.key() == jobs::JOBS),
        written: Vec::new(),
    };
    block.fix.extend(fix::sentences(check, &mut lines));
    let needs = needs(check);
    block
        .needs
        .extend((!needs.is_empty()).then(|| needs.join(" ")));
    for question in &advice.questions {
        block.questions.push(with_answer(question));
        block.questions.extend(lines.of(&question.restatement.jobs));
    }
    block.pasted.extend(lines.written);
}

fn with_answer(question: &JobQuestion) -> String {
    let names = question.ends.iter().map(|harm| harm.name().to_owned());
    let result = if question.passes {
        "the check passes".to_owned()
    } else {
        format!("there is no {}", joined(names.collect(), "or"))
    };
    format!("{} If so, {result} with:", question.restatement.question)
}

/// The conditions of the fix, or of jobs that pass.
pub(super) fn needs(check: &JobCheck) -> Vec<&'static str> {
    let passed = (check.conclusion() == Conclusion::Holds)
        .then_some((&check.plan.jobs.design.jobs, &check.assessment));
    let proved = check
        .advice
        .fix
        .as_ref()
        .map(|fix| (&fix.jobs, &check.advice.with_fix))
        .or(passed);
    let needs = proved
        .into_iter()
        .flat_map(|(jobs, assessment)| Need::all_of(jobs, assessment.relies_on_next_run));
    needs.map(Need::sentence).collect()
}

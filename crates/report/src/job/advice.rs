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
    if let Some(JobQuestion { restatement, ends }) = advice.questions.first() {
        let harms = joined(
            ends.iter().map(|harm| harm.name().to_owned()).collect(),
            "or",
        );
        block.questions.push(format!(
            "{} Then say so, and there is no {harms}:",
            restatement.question
        ));
        block.questions.extend(lines.of(&restatement.jobs));
    }
    block.pasted = lines.written;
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

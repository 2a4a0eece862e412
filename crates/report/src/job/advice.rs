//! The fields `Fix`, `Needs` and `Or` of a check of jobs.

use fencepost_check::{CheckResult, Conclusion, JobAnswer, JobQuestion};
use fencepost_document::wording::joined;
use fencepost_job::{Design, Need};
use fencepost_loader::jobs;

use super::lines::Lines;
use super::{design_and_answer, fix};
use crate::output::block::Block;

pub(super) fn add(check: &CheckResult, block: &mut Block) {
    let Some((design, answer)) = design_and_answer(check) else {
        return;
    };
    let mut lines = Lines {
        is_option: check
            .plan
            .overrides
            .iter()
            .any(|set| set.key() == jobs::JOBS),
        written: Vec::new(),
    };
    block.fix.extend(fix::sentences(check, &mut lines));
    let needs = needs(check, design, answer);
    block
        .needs
        .extend((!needs.is_empty()).then(|| needs.join(" ")));
    // A question about the fix itself would only repeat it.
    let is_new = |question: &&JobQuestion| {
        answer
            .fix
            .as_ref()
            .is_none_or(|fix| fix.jobs != question.restatement.jobs)
    };
    if let Some(JobQuestion { restatement, ends }) = answer.questions.iter().find(is_new) {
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

/// Those of the fix, or of jobs that pass.
pub(super) fn needs(check: &CheckResult, design: &Design, answer: &JobAnswer) -> Vec<&'static str> {
    let passed = (check.conclusion() == Conclusion::Holds).then_some(&design.jobs);
    let jobs = answer.fix.as_ref().map(|fix| &fix.jobs).or(passed);
    jobs.into_iter()
        .flat_map(|jobs| Need::all_of(jobs))
        .map(Need::sentence)
        .collect()
}

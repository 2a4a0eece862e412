//! The fields `Fix`, `Needs` and `Or` of a check of jobs.

use fencepost_check::job::{JobCheck, JobQuestion};
use fencepost_document::wording::joined;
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
    block.needs = super::needs::of(check);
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

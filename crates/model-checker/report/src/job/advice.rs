//! Fills the fields `Fix`, `Needs` and `Or` at the end of the report on jobs.
//!
//! A *job* is the user's code, described in one line such as `on request: lock; write row; unlock`.
//! `Fix` has the changed line, and `Needs` lists what the real code must guarantee. `Or` asks
//! whether the code is already safer than its line says, and gives a more precise line, a
//! *restatement*, for that case.

use fencepost_check::job::{JobCheck, JobQuestion};
use fencepost_document::wording::joined;
use fencepost_loader::jobs;
use fencepost_output::block::{Block, Field};

use super::fix;
use super::lines::Lines;

pub(super) fn add(check: &JobCheck, block: &mut Block) {
    let advice = &check.advice;
    let lines = Lines {
        is_option: check
            .plan
            .overrides
            .iter()
            .any(|set| set.key() == jobs::JOBS),
    };
    block.add(Field::Fix, fix::sentences(check, &lines));
    block.add(Field::Needs, super::needs::listed(check));
    for question in &advice.questions {
        block.add(Field::Or, [with_answer(question)]);
        block.add(Field::Or, lines.of(&question.restatement.jobs));
    }
}

fn with_answer(question: &JobQuestion) -> String {
    let names = question.ends.iter().map(|harm| harm.name().to_owned());
    let result = if question.passes {
        "the check passes".to_owned()
    } else {
        format!(
            "the check no longer finds {}",
            joined(names.collect(), "or")
        )
    };
    format!("{} If so, {result} with:", question.restatement.question)
}

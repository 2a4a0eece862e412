//! The restatements that end a harm of the user's jobs, under the user's faults.

use std::cmp::Reverse;

use fencepost_job::{Design, Harm, Restatement};

use crate::table::job::answer::JobQuestion;
use crate::table::job::assessor::Assessor;

pub(super) fn search(
    own: &Design,
    harms: &[Harm],
    assessor: &mut Assessor<'_>,
) -> Vec<JobQuestion> {
    let ask = |restatement: Restatement| {
        let design = own.with_jobs(&restatement.jobs);
        let mut ends = harms.to_vec();
        ends.retain(|harm| assessor.has(&design, *harm) == Some(false));
        let is_useful = !ends.is_empty() && !design.omits_more_than(own);
        is_useful.then_some(JobQuestion { restatement, ends })
    };
    let mut questions = Vec::from_iter(Restatement::all(&own.jobs).into_iter().filter_map(ask));
    questions.sort_by_key(|question| Reverse(question.ends.len()));
    questions
}

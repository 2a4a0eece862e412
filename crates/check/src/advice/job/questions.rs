//! The restatements that end a harm of the user's jobs, under the user's faults.

use std::cmp::Reverse;

use fencepost_job::{Design, Harm, Restatement};

use crate::table::job::answer::{Finding, JobQuestion};
use crate::table::job::assessor::Assessor;

/// Each takes a search for each harm.
const MAX_RESTATEMENTS: usize = 8;

pub(super) fn search(
    own: &Design,
    harms: &[Harm],
    assessor: &mut Assessor<'_>,
) -> Vec<JobQuestion> {
    let ask = |restatement: Restatement| {
        let design = Design {
            jobs: restatement.jobs.clone(),
            ..own.clone()
        };
        let mut ends = harms.to_vec();
        ends.retain(|harm| matches!(assessor.assess(&design, *harm), Finding::Absent));
        (!ends.is_empty()).then_some(JobQuestion { restatement, ends })
    };
    let all = Restatement::all(&own.jobs).into_iter();
    let mut questions = Vec::from_iter(all.take(MAX_RESTATEMENTS).filter_map(ask));
    questions.sort_by_key(|question| Reverse(question.ends.len()));
    questions
}

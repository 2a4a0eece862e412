//! The restatements that end a violation of the user's jobs, under the user's faults.

use std::cmp::Reverse;

use fencepost_job_line::{Harms, Restatement};

use super::result::{JobCheck, JobFix, JobQuestion};
use super::searcher::{Goal, Searcher};

/// A restatement that is still violated needs a complete search to show which violations it has ended. It gets only this many states.
const MAX_STATES: usize = 3_000;

/// The states for all questions.
const FOR_QUESTIONS: usize = 80_000;

pub(super) fn search(
    check: &JobCheck,
    fix: Option<&JobFix>,
    searcher: &mut Searcher,
) -> Vec<JobQuestion> {
    searcher.begin_part("the questions", FOR_QUESTIONS);
    let own = &check.plan.jobs.design;
    let failures = Harms::from_iter(check.failures().iter().map(|violation| violation.harm));
    let mut ask = |restatement: Restatement, tries_more_workers| {
        let design = searcher.with_jobs(own, &restatement.jobs);
        let goal = Goal {
            tries_more_workers,
            ..Goal::any_of(check.plan.required(), MAX_STATES)
        };
        let findings = searcher.search(&design, goal).findings;
        let (left, is_complete) = (
            findings.violated(),
            findings.covered_workers >= design.workers,
        );
        let ends = failures - left;
        let is_useful = is_complete
            && !ends.is_empty()
            && (left - failures).is_empty()
            && !design.omits_more_than(own);
        is_useful.then_some(JobQuestion { restatement, ends })
    };
    let mut questions = Vec::from_iter(
        Restatement::all(&own.jobs)
            .into_iter()
            .filter_map(|restatement| ask(restatement, false)),
    );
    questions.sort_by_key(|question| Reverse(question.ends.iter().count()));
    // A question about the fix itself would only repeat it.
    questions.retain(|question| fix.is_none_or(|fix| fix.jobs != question.restatement.jobs));
    // A report prints the first question, so that question gets the same search as the user's own line.
    while let Some(first) = questions.first() {
        match ask(first.restatement.clone(), true) {
            Some(confirmed) => {
                questions[0] = confirmed;
                break;
            }
            None => drop(questions.remove(0)),
        }
    }
    questions
}

//! The restatements that end a violation of the user's jobs, under the user's faults.

use std::cmp::Reverse;

use fencepost_job_line::{Harms, Restatement, Revision};

use super::result::{JobCheck, JobQuestion};
use super::searcher::{Goal, Searcher};

/// A reader skips a longer list.
const MAX_QUESTIONS: usize = 2;

/// A restatement that is still violated needs a complete search to show which violations it has ended. It gets only this many states.
const MAX_STATES: usize = 3_000;

/// The states for all questions.
const FOR_QUESTIONS: usize = 80_000;

/// The questions that end the most violations come first, and no two questions are of the same kind.
pub(super) fn search(
    check: &JobCheck,
    fix: Option<&Revision>,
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
        let left = findings.violated();
        let ends = failures - left;
        let is_useful = findings.covered_workers >= design.workers
            && !ends.is_empty()
            && (left - failures).is_empty()
            && !design.omits_more_than(own);
        is_useful.then_some(JobQuestion {
            restatement,
            ends,
            passes: left.is_empty(),
        })
    };
    let rank = |question: &JobQuestion| Reverse(question.ends.iter().count());
    // A question about the fix itself would only repeat it.
    let is_new = |other: &Restatement| fix.is_none_or(|fix| fix.jobs != other.jobs);
    let best = |kind: Vec<Restatement>| {
        let useful = kind.into_iter().filter(is_new);
        useful.filter_map(|own| ask(own, false)).min_by_key(rank)
    };
    let mut questions =
        Vec::from_iter(Restatement::by_kind(&own.jobs).into_iter().filter_map(best));
    questions.sort_by_key(rank);
    // A printed line gets the same search as the user's own line.
    let confirmed = (questions.into_iter()).filter_map(|question| ask(question.restatement, true));
    confirmed.take(MAX_QUESTIONS).collect()
}

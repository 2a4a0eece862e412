//! Finds the questions that a report on jobs asks, in case the user's code is safer than its
//! `--job` line says.
//!
//! A *restatement* is a more precise line for the same code. A *question* asks whether a
//! restatement describes the code, and is useful if the restatement no longer has one of the
//! violations, under the user's faults. A *harm* is a kind of violation, such as a lost update.

use std::cmp::Reverse;

use fencepost_job_line::{Harms, Restatement, Revision};

use super::result::{JobCheck, JobQuestion};
use super::searcher::{Goal, Searcher};

/// The number of questions that are printed. A reader would skip a longer list.
const MAX_QUESTIONS: usize = 2;

/// A restatement that is still violated needs a complete search to show which violations it has ended. It gets only this many states.
const MAX_STATES: usize = 3_000;

/// The number of states that the searches for all questions may use together.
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
        // The search must be complete for the configured number of workers. The restatement must
        // remove a violation, and must add neither a violation nor anything that cannot be judged.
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
    // The candidates were ranked by a cheaper search. A line that is printed gets the same search
    // as the user's own line, which also tries one more worker.
    let confirmed = (questions.into_iter()).filter_map(|question| ask(question.restatement, true));
    confirmed.take(MAX_QUESTIONS).collect()
}

//! Finds the questions that a report on jobs asks, in case the user's code is safer than its
//! `--job` line says.
//!
//! A *restatement* is a more precise line for the same code. A *question* asks whether a
//! restatement describes the code, and is useful if the restatement no longer has one of the
//! violations, under the user's faults. A *harm* is a kind of violation, such as a lost update.

use std::cmp::Reverse;

use fencepost_job_line::{Design, Harms, Restatement, Revision};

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
        is_useful.then(|| JobQuestion {
            restatement,
            ends,
            // Only a line that is printed needs this answer.
            passes: tries_more_workers && left.is_empty() && passes(check, &design, searcher),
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

/// Whether a check of the restated jobs would exit with 0, given that they violate no property of the user's own check. Other
/// properties can apply to them. For example, an `insert` can happen twice, while a repeated `write` does no harm.
fn passes(check: &JobCheck, restated: &Design, searcher: &mut Searcher) -> bool {
    let (plan, applicable) = (&check.plan, restated.harms());
    if plan.asked_by_name {
        return (plan.properties - applicable).is_empty();
    }
    let further = applicable - plan.properties - plan.tolerated();
    let goal = Goal {
        tries_more_workers: true,
        ..Goal::any_of(further, 0)
    };
    !applicable.is_empty()
        && (further.is_empty() || searcher.some_violations(restated, goal) == Some(Harms::NONE))
}

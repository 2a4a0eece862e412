//! The runs of one model configuration, which reports present as a single result.

use fencepost_search::Limit;
use indexmap::IndexSet;

use super::{Conclusion, Job, Row, Run, RuntimeError};

/// The runs of one variant with its overrides. There is at least one.
#[derive(Clone, Copy, Debug)]
pub struct Configuration<'a> {
    pub(crate) runs: &'a [Run],
}

impl<'a> Configuration<'a> {
    pub(crate) fn new(runs: &'a [Run]) -> Configuration<'a> {
        Configuration { runs }
    }

    /// Groups runs that are in the order of their plan.
    pub fn all(runs: &'a [Run]) -> impl Iterator<Item = Configuration<'a>> {
        runs.chunk_by(|run, next| run.job.is_continued_by(&next.job))
            .map(Configuration::new)
    }

    /// The first job, for what all jobs have in common.
    pub(crate) fn job(self) -> &'a Job {
        &self.runs[0].job
    }

    pub(crate) fn rows(self) -> impl Iterator<Item = (&'a Run, &'a Row)> {
        self.runs
            .iter()
            .flat_map(|run| run.rows.iter().map(move |row| (run, row)))
    }

    pub(crate) fn error(self) -> Option<&'a RuntimeError> {
        self.runs.iter().find_map(|run| run.mistake.as_ref())
    }

    pub(crate) fn cut_off(self) -> Option<Limit> {
        self.runs.iter().find_map(|run| run.outcome.cut_off)
    }

    /// The bounds of all searches.
    pub(crate) fn bounds(self) -> Vec<String> {
        let bounds = self
            .runs
            .iter()
            .flat_map(|run| run.outcome.bounds(&run.job.model));
        bounds.collect::<IndexSet<_>>().into_iter().collect()
    }

    pub(crate) fn states(self) -> usize {
        self.runs.iter().map(|run| run.outcome.states).sum()
    }

    pub(crate) fn transitions(self) -> usize {
        self.runs.iter().map(|run| run.outcome.transitions).sum()
    }

    pub(crate) fn depth(self) -> usize {
        self.runs
            .iter()
            .map(|run| run.outcome.depth)
            .fold(0, usize::max)
    }

    pub(crate) fn seconds(self) -> f64 {
        self.runs
            .iter()
            .map(|run| run.outcome.time.as_secs_f64())
            .sum()
    }

    /// The error message if nothing was checked, which is a failure: no property applies to the model, or
    /// all verdicts are vacuous proofs that the variant does not expect.
    #[must_use]
    pub fn empty_check(self) -> Option<&'static str> {
        let is_empty = |(run, row): (&Run, &Row)| {
            run.vacuity(row).is_some() && !run.job.model.expected.contains(row.property)
        };
        if self.error().is_some() {
            None
        } else if self.rows().next().is_none() {
            Some(
                "nothing was checked: no property applies to this model; declare the lock as a `grant` \
                 or the protected value as `data`, and use it in an operation that a client calls",
            )
        } else if self.rows().all(is_empty) {
            Some(
                "nothing was checked: every proof is vacuous; fix the code that is never reached, or \
                 expect these verdicts in a `[[variant]]` if they are intended",
            )
        } else {
            None
        }
    }

    /// The overall result.
    #[must_use]
    pub fn conclusion(self) -> Conclusion {
        if self.error().is_some() {
            return Conclusion::Mistaken;
        }
        if self.empty_check().is_some() {
            return Conclusion::Fails;
        }
        self.rows()
            .map(|(_, row)| row.standing.conclusion())
            .max()
            .unwrap_or(Conclusion::Holds)
    }
}

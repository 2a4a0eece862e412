//! A replayed counterexample with its run and property: the input of every trace format.

use fencepost_language::document::Override;
use fencepost_search::Counterexample;
use fencepost_trace::{Metadata, Trace};

use super::Invocation;
use crate::check::{Row, Run};
use crate::report::explanation::explain;

/// A counterexample, or the example of a note, in the run that found it.
#[derive(Debug)]
pub struct Case<'a> {
    /// The run.
    pub run: &'a Run,
    /// The property and its verdict.
    pub row: &'a Row,
    /// The path that the search found.
    pub found: &'a Counterexample,
    /// The replayed path.
    pub trace: Trace,
}

impl<'a> Case<'a> {
    /// Replays the row's counterexample, if it has one.
    #[must_use]
    pub fn of(run: &'a Run, row: &'a Row) -> Option<Case<'a>> {
        let found = row.verdict.counterexample()?;
        let trace = run.trace(found);
        Some(Case {
            run,
            row,
            found,
            trace,
        })
    }

    /// All cases in report order, with each run's notes last.
    pub fn all(runs: &'a [Run]) -> impl Iterator<Item = Case<'a>> {
        let rows = runs
            .iter()
            .flat_map(|run| run.rows_by_weight().map(move |(_, row)| (run, row)));
        rows.filter_map(|(run, row)| Case::of(run, row))
    }

    /// A prose explanation of the violation.
    #[must_use]
    pub fn explanation(&self) -> String {
        explain(&self.run.job.model, &self.trace, self.row.property)
    }

    /// Metadata for exported traces.
    #[must_use]
    pub fn about(&self, invocation: &Invocation) -> Metadata {
        let job = &self.run.job;
        Metadata {
            model: job.name.clone(),
            variant: job.variant.clone(),
            set: job.overrides.iter().map(Override::argument).collect(),
            world: self.run.job.model.line(),
            property: self.run.name(self.row),
            verdict: self.row.verdict.word(),
            explanation: self.explanation(),
            faults: self.trace.faults().to_string(),
            command: invocation.check(job, self.row.property),
        }
    }
}

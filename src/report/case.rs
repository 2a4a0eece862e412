//! A replayed counterexample with its check and property: the input of every trace format.

use fencepost_language::document::Override;
use fencepost_search::Counterexample;
use fencepost_trace::{Metadata, Trace};

use super::command::Invocation;
use super::explanation::explain;
use crate::check::{CheckResult, PropertyResult};

/// A counterexample, or the example of a note or goal.
#[derive(Debug)]
pub(crate) struct Replayed<'a> {
    pub check: &'a CheckResult,
    pub row: &'a PropertyResult,
    pub found: &'a Counterexample,
    pub trace: Trace,
}

impl<'a> Replayed<'a> {
    /// `None` if the property has no counterexample.
    pub(crate) fn of(check: &'a CheckResult, row: &'a PropertyResult) -> Option<Replayed<'a>> {
        Some(Replayed {
            check,
            row,
            found: row.verdict.counterexample()?,
            trace: row.trace()?,
        })
    }

    /// A prose explanation of the violation.
    pub(crate) fn explanation(&self) -> String {
        explain(self.row.model(), &self.trace, self.row.marker())
    }
}

/// The metadata of an exported trace.
pub(super) fn metadata(row: &PropertyResult, trace: &Trace, invocation: &Invocation) -> Metadata {
    let plan = &row.plan;
    Metadata {
        model: plan.name.clone(),
        variant: plan.variant.clone(),
        set: plan.overrides.iter().map(Override::argument).collect(),
        world: plan.model.line(),
        property: row.name(),
        verdict: row.verdict.word(),
        explanation: explain(row.model(), trace, row.marker()),
        faults: trace.faults().to_string(),
        command: invocation.recheck(plan, row.id),
    }
}

//! A replayed counterexample with its check and property: the input of every trace format.
//!
//! A search records only the choices that lead to a violation. *Replaying* these choices gives a
//! *trace*, which has every step and state. A *row* is the result for one property.

use fencepost_check::{CheckResult, PropertyResult};
use fencepost_language::settings::Override;
use fencepost_search::Counterexample;
use fencepost_trace::{Metadata, Trace, mermaid, timeline};

use crate::counterexample::explanation::{explain_row, view};
use crate::invocation::Invocation;

/// A counterexample, or an execution that reaches the situation of a note or a goal. These are
/// properties that ask whether something can happen.
#[derive(Debug)]
pub struct Replayed<'a> {
    pub check: &'a CheckResult,
    pub row: &'a PropertyResult,
    pub found: &'a Counterexample,
    pub trace: Trace,
}

impl<'a> Replayed<'a> {
    /// `None` if the property has no counterexample.
    pub fn of(check: &'a CheckResult, row: &'a PropertyResult) -> Option<Replayed<'a>> {
        Some(Replayed {
            check,
            row,
            found: row.verdict.counterexample()?,
            trace: row.trace()?,
        })
    }

    /// The timeline, with the line numbers of the model file. With `verbose`, it has every step in detail.
    pub fn timeline(&self, style: timeline::Style, verbose: bool) -> String {
        drawing(self.row, &self.trace, style, verbose)
    }

    /// A Mermaid sequence diagram.
    pub(crate) fn mermaid(&self) -> String {
        mermaid::draw(&self.trace, self.row.check())
    }

    /// A prose explanation of the violation.
    pub fn explanation(&self) -> String {
        explain_row(self.row, &self.trace)
    }
}

/// The text timeline of a row's counterexample.
pub(crate) fn drawing(
    row: &PropertyResult,
    trace: &Trace,
    style: timeline::Style,
    verbose: bool,
) -> String {
    view(row.model(), &row.plan.origin, verbose).draw(trace, row.check(), style)
}

/// The metadata of an exported trace.
pub(crate) fn metadata(row: &PropertyResult, trace: &Trace, invocation: &Invocation) -> Metadata {
    let plan = &row.plan;
    Metadata {
        model: plan.name.clone(),
        variant: plan.variant.clone(),
        set: plan.overrides.iter().map(Override::argument).collect(),
        world: plan.model.line(),
        property: row.name(),
        verdict: row.verdict.word(),
        explanation: explain_row(row, trace),
        faults: trace.faults().to_string(),
        command: invocation.recheck(plan, row.id),
    }
}

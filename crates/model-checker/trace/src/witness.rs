//! Asks the oracle why a trace violates a property.
//!
//! A *trace* is a replayed counterexample. The *oracle* checks this concrete execution independently of the search, and returns a
//! *witness*, which has the events that make up the violation. The counterexample to a liveness property ends in a *loop* of
//! steps that repeats forever.

use fencepost_oracle::Witness;
use fencepost_semantics::property::CheckId;

use crate::Trace;

/// The oracle's witness of the first violation.
pub(crate) fn witness(trace: &Trace, property: CheckId) -> Result<Witness, String> {
    let events = trace.steps[..trace.length_until(property)]
        .iter()
        .map(|it| it.event.clone());
    // The loop matters only if no single step of the trace violates the property.
    let loop_from = trace
        .loop_from
        .filter(|_| trace.violation(property).is_none());
    let witness =
        fencepost_oracle::witness(trace.program(), property, events.collect(), loop_from)?;
    // The oracle judges the loop in its second round, so the witness can name steps beyond the end of the trace. Such a witness
    // cannot be shown.
    if witness
        .steps()
        .last()
        .is_none_or(|last| *last < trace.steps.len())
    {
        Ok(witness)
    } else {
        Err("the violation needs a second round of the loop".to_string())
    }
}

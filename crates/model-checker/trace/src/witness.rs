//! Asks the oracle why a trace violates a property.

use fencepost_oracle::Witness;
use fencepost_semantics::property::CheckId;

use crate::Trace;

/// The oracle's witness of the first violation.
pub(crate) fn witness(trace: &Trace, property: CheckId) -> Result<Witness, String> {
    let events = trace.steps[..trace.length_until(property)]
        .iter()
        .map(|it| it.event.clone());
    let loop_from = trace
        .loop_from
        .filter(|_| trace.violation(property).is_none());
    let witness =
        fencepost_oracle::witness(trace.program(), property, events.collect(), loop_from)?;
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

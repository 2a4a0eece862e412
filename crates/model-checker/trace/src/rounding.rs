//! Gives a trace the precision at which [`crate::time`] shows its times.
//!
//! Schedules and JSON need exact times. The formats for people describe a rounded copy.
//!
//! A *trace* is a replayed execution. Only a program with real durations (`timing`) has times that are rounded. A step is
//! *silent* if time passes or a timer expires in it without a visible effect.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::Arc;

use fencepost_language::program::Program;
pub use fencepost_language::program::precision::Precision;

use crate::{Step, Trace};

/// The precision that is needed to distinguish the times of the events in these traces.
#[must_use]
pub fn precision_for<'a>(traces: impl IntoIterator<Item = &'a Trace>) -> Precision {
    let mut instants = BTreeSet::from([0]);
    for trace in traces {
        let steps = trace.steps.iter().filter(|step| !step.is_silent());
        let ends = trace.leases.iter().filter_map(|lease| lease.end);
        instants.extend(steps.map(Step::seen_at).chain(ends));
    }
    Precision::of(instants)
}

/// Returns the trace with its texts showing times at this precision. Ticks are never rounded.
#[must_use]
pub fn with_precision<'a>(trace: &'a Trace, precision: &Precision) -> Cow<'a, Trace> {
    let mut trace = Cow::Borrowed(trace);
    if trace.program().timing.is_some()
        && let Some(timing) = &mut Arc::make_mut(&mut trace.to_mut().model.world.program).timing
    {
        timing.precision = Some(precision.clone());
    }
    trace
}

/// Applies [`with_precision`] with the precision that the trace's own events need, unless the trace already has a precision.
#[must_use]
pub fn rounded(trace: &Trace) -> Cow<'_, Trace> {
    if trace.program().timing.is_none() || precision(trace.program()).is_some() {
        return Cow::Borrowed(trace);
    }
    with_precision(trace, &precision_for([trace]))
}

/// Returns the precision of the program's times, or `None` if times are exact.
pub(crate) fn precision(program: &Program) -> Option<&Precision> {
    program.timing.as_ref()?.precision.as_ref()
}

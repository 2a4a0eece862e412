//! Which ticks are drawn step by step, and which are folded into one row.

use std::collections::BTreeSet;

use fencepost_semantics::interpreter::{Event, Observation, Response};
use fencepost_semantics::property::PropertySet;

use crate::{Step, Trace};

/// The ticks in which something happens besides waiting and polling in vain.
pub(super) fn eventful_ticks(trace: &Trace, marked: PropertySet) -> BTreeSet<u64> {
    trace
        .steps
        .iter()
        .filter(|step| {
            let quiet = is_mere_waiting(step);
            !quiet
                || step
                    .violated
                    .iter()
                    .any(|property| marked.contains(property))
        })
        .map(crate::Step::seen_at)
        .collect()
}

/// Whether nothing is seen but that time passes, or that a client asks and gets nothing.
fn is_mere_waiting(step: &Step) -> bool {
    match &step.event {
        Event::Tick => step.seen == [Observation::Ticked],
        Event::Deliver { .. } => step.seen.is_empty(),
        Event::Act { .. } => {
            let is_quiet = |seen: &Observation| match seen {
                Observation::Wanted(..) => true,
                Observation::Called { answer, sent, .. } => *sent || *answer == Response::No,
                _ => false,
            };
            let asks = |seen: &Observation| matches!(seen, Observation::Wanted(..));
            step.seen.iter().all(is_quiet) && step.seen.iter().any(asks)
        }
        _ => false,
    }
}

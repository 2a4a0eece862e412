//! Decides which ticks the timeline shows in full and which it folds into one row. A marked
//! violation is never folded.

use std::collections::BTreeSet;

use fencepost_semantics::interpreter::{Event, Observation, Response};
use fencepost_semantics::property::PropertySet;

use crate::{Step, Trace};

/// The ticks with more than waiting and unsuccessful polling.
pub(super) fn eventful_ticks(trace: &Trace, marked: PropertySet) -> BTreeSet<u64> {
    trace
        .steps
        .iter()
        .filter(|step| {
            let quiet = is_idle_step(step);
            !quiet
                || step
                    .violated
                    .iter()
                    .any(|property| marked.contains(property))
        })
        .map(crate::Step::seen_at)
        .collect()
}

fn is_idle_step(step: &Step) -> bool {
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

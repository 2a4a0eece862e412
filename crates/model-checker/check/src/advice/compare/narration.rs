//! Describes one step for the sentence that compares a counterexample with its replay in another
//! configuration, for example with a fix.

use fencepost_semantics::interpreter::Observation;
use fencepost_trace::{Trace, describe_event};

/// Returns the summary of a step, with the value that the step reads or writes. If time passes in
/// the step and something else happens too, the part about time is left out.
pub(super) fn narration(trace: &Trace, position: usize) -> String {
    let (step, summary) = (&trace.steps[position], describe_event(trace, position));
    if step.event.duration() > 0
        && let Some((_, rest)) = summary.split_once("; ")
    {
        return rest.to_owned();
    }
    let access = step.seen.iter().rev().find_map(|it| match *it {
        Observation::Read(_, data) => Some((" reads", trace.value_before(position, data))),
        Observation::Wrote { data, .. } => {
            Some((" writes", trace.value_before(position + 1, data)))
        }
        _ => None,
    });
    match access {
        Some((verb, value)) => summary.replacen(verb, &format!("{verb} {}", trace.show(value)), 1),
        None => summary,
    }
}

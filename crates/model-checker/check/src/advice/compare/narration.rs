//! The text of one step, as a comparison quotes it.

use fencepost_semantics::interpreter::Observation;
use fencepost_trace::{Trace, describe_event};

/// The summary of a step with the value that it reads or writes, and without the passing of time if more happens.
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

//! Study guide 6.3: compares the baseline run with and without fencing, event by event.
//!
//! In the *baseline run*, client A acquires the lock and pauses, client B gets the lock and writes,
//! and A then writes too late. With *fencing*, the storage rejects a write whose token is lower
//! than a token that it has already seen.

use fencepost_report::ReportOptions;
use fencepost_schedule::Execution;
use fencepost_trace::describe_event;

use super::StudyError;
use super::body::Body;
use super::experiment::{A, Experiment};
use super::table::{paragraph, timeline_of};

/// Describes each event of an execution in one line.
#[must_use]
pub(super) fn log(execution: &Execution) -> Vec<String> {
    let steps = execution.trace.steps.iter().enumerate();
    steps
        .map(|(position, step)| {
            let event = describe_event(&execution.trace, position);
            format!("tick {:>2}: {event}", step.tick)
        })
        .collect()
}

/// The positions at which two logs differ.
pub(super) fn differences(one: &[String], other: &[String]) -> Vec<usize> {
    let longest = one.len().max(other.len());
    (0..longest)
        .filter(|place| one.get(*place) != other.get(*place))
        .collect()
}

pub(super) fn render(options: &ReportOptions) -> Result<Body, StudyError> {
    let unfenced = Experiment::guide()?.run()?;
    let fenced = Experiment::guide()?.with("resource.fencing", "on").run()?;
    let (before, after) = (log(&unfenced), log(&fenced));
    let differ = differences(&before, &after);
    let mut text = timeline_of(&fenced, options.color, false);
    text += "\n";
    text += &paragraph(&format!(
        "Both runs have {} events. {} in which they differ:",
        after.len(),
        match differ.len() {
            1 => "There is one".to_string(),
            count => format!("There are {count}"),
        }
    ));
    text += "\n";
    for &place in &differ {
        text += &format!("  off  {}\n  on   {}\n", before[place], after[place]);
    }
    text += "\n";
    text += &paragraph(&commentary(&unfenced, &fenced));
    // `wrote_at` returns the tick of the client's first write, and whether it was accepted.
    let is_refused = matches!(fenced.wrote_at(A), Some((_, false)));
    Ok(Body::new(text).claim(
        "Fencing rejects that write, and changes nothing else",
        is_refused && differ.len() == 1,
    ))
}

fn commentary(unfenced: &Execution, fenced: &Execution) -> String {
    let leases = if unfenced.trace.leases == fenced.trace.leases {
        "The leases are exactly the same in both runs, because the resource checks the tokens, \
         and the lock service is not involved."
    } else {
        "The leases differ."
    };
    let rejection = match fenced.wrote_at(A) {
        Some((_, false)) => " A learns that its write came too late, and can start again.",
        _ => "",
    };
    format!(
        "{leases}{rejection} The value ends as {} instead of {}. A's work is discarded, which is \
         correct, because A computed it from a value that has since been replaced.",
        fenced.value(),
        unfenced.value()
    )
}

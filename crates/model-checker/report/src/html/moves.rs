//! The JSON data with which `page.js` steps through a counterexample.
//!
//! A *move* is what one click advances by. It covers an *episode*, which is a range of steps of the trace. An episode is a single step,
//! except that a wait or a repetition in a model with real durations can cover several steps. A *case* is a replayed counterexample.

use std::ops::Range;

use fencepost_semantics::property::{CheckSet, PropertyInfo};
use fencepost_trace::rounding::rounded;
use fencepost_trace::state_tables::StateTables;
use fencepost_trace::{capital, time};
use serde::Serialize;

use super::severity::notes;
use crate::Replayed;

#[derive(Serialize)]
pub(super) struct Moves<'a> {
    id: &'a str,
    steps: Vec<Move>,
    /// The initial state, then the state after each step.
    states: Vec<StateTables>,
    /// The initially selected state.
    shown: usize,
    /// Whether the header names its variant. The page opens with the first such case.
    featured: bool,
}

#[derive(Serialize)]
struct Move {
    /// "Step 3 of 20, tick 1: A reads", and what it violates.
    title: String,
    /// The step's source line, calls and changes, each with a label.
    details: Vec<(String, String)>,
}

impl<'a> Moves<'a> {
    pub(super) fn of(case: &Replayed<'_>, id: &'a str, featured: bool) -> Moves<'a> {
        let (trace, episodes) = (&case.trace, case.trace.episodes());
        let violation = trace
            .violation(case.row.check())
            .unwrap_or(trace.steps.len());
        let (end, name) = (trace.steps.len(), case.row.name());
        let shown = rounded(trace);
        let steps = episodes.iter().map(|it| {
            let mut title = format!(
                "{} of {end}, {}: {}{}",
                capital(&numbered(it.clone())),
                time::instant(shown.program(), trace.time_before(it.end)),
                shown.describe_episode(it.clone()),
                suffix(case, trace.steps[it.end - 1].violated),
            );
            if let Some(from) = trace.loop_from.filter(|_| it.end == end) {
                let cycle = numbered(from..end);
                title += &format!("; repeating {cycle} forever violates {name}");
            }
            let details = trace.details(it.end - 1, &case.row.model().sources).rows();
            Move { title, details }
        });
        Moves {
            id,
            featured,
            steps: steps.collect(),
            states: trace.situations_after(episodes.iter().map(|it| it.end - 1)),
            shown: episodes.partition_point(|it| it.start <= violation),
        }
    }
}

/// "step 3", "steps 4 to 9". A wait or repetition of a timed model stands for several steps.
fn numbered(steps: Range<usize>) -> String {
    match steps.len() {
        1 => format!("step {}", steps.end),
        _ => format!("steps {} to {}", steps.start + 1, steps.end),
    }
}

/// "; violates lost-update; tolerated: unlocked-write".
fn suffix(case: &Replayed<'_>, violated: CheckSet) -> String {
    labels(case, violated)
        .map(|(_, text)| format!("; {text}"))
        .collect()
}

/// Returns the HTML labels for the properties that a step violates.
pub(super) fn marks(case: &Replayed<'_>, violated: CheckSet) -> String {
    labels(case, violated)
        .map(|(class, text)| format!("<strong class=\"mark {class}\">{text}</strong>"))
        .collect()
}

/// The CSS class and the text for each property.
fn labels(case: &Replayed<'_>, violated: CheckSet) -> impl Iterator<Item = (&'static str, String)> {
    violated.iter().map(
        |property| match PropertyInfo::of(case.trace.program(), property) {
            it if it.is_goal() => ("note", format!("reaches {}", it.id)),
            it if it.has_examples() || notes(case.check).contains(&it.id) => {
                ("note", format!("tolerated: {}", it.id))
            }
            it => ("violation", format!("violates {}", it.id)),
        },
    )
}

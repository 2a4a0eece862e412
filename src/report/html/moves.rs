//! The JSON data with which `page.js` steps through a counterexample.

use fencepost_semantics::property::{Property, PropertySet};
use fencepost_trace::state_tables::StateTables;
use fencepost_trace::svg::Picture;
use fencepost_trace::view;
use serde::Serialize;

use crate::report::Case;

#[derive(Serialize)]
pub(super) struct Moves<'a> {
    id: &'a str,
    steps: Vec<Move>,
    /// The initial state, then the state after each step.
    states: Vec<StateTables>,
    /// The initially selected state.
    shown: usize,
    /// The extent of the lanes in the drawing.
    lanes: (f64, f64),
}

#[derive(Serialize)]
struct Move {
    /// For a tick event, the tick that begins.
    tick: u64,
    event: String,
    /// A suffix that lists violations and notes.
    judged: String,
    /// The extent of the step in the drawing.
    place: (f64, f64),
}

impl<'a> Moves<'a> {
    pub(super) fn of(case: &Case<'_>, id: &'a str, picture: &Picture) -> Moves<'a> {
        let steps = view::steps(&case.trace).into_iter().zip(&picture.places);
        let violation = case.trace.violation(case.row.property);
        let last = case.trace.steps.len();
        Moves {
            id,
            steps: steps
                .zip(&case.trace.steps)
                .map(|((step, place), replayed)| Move {
                    tick: replayed.seen_at(),
                    event: step.event,
                    judged: judged(replayed.violated),
                    place: *place,
                })
                .collect(),
            states: case.trace.situations(),
            shown: violation.map_or(last, |position| position + 1),
            lanes: picture.lanes,
        }
    }
}

/// "; violates lost-update; note: unlocked-write".
fn judged(violated: PropertySet) -> String {
    let words = |property: Property| match property.is_note() {
        true => format!("; note: {}", property.name()),
        false => format!("; violates {}", property.name()),
    };
    violated.iter().map(words).collect()
}

pub(super) fn mark(property: Property) -> String {
    let kind = if property.is_note() {
        "note"
    } else {
        "violation"
    };
    let words = if property.is_note() {
        "note:"
    } else {
        "violates"
    };
    format!(
        "<strong class=\"mark {kind}\">{words} {}</strong>",
        property.name()
    )
}

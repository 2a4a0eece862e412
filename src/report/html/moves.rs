//! The JSON data with which `page.js` steps through a counterexample.

use fencepost_semantics::property::{PropertyInfo, PropertySet};
use fencepost_trace::state_tables::StateTables;
use fencepost_trace::svg::Picture;
use fencepost_trace::time;
use serde::Serialize;

use crate::report::Replayed;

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
    /// The instant at which the step ends.
    time: String,
    event: String,
    /// A suffix that lists violations and notes.
    judged: String,
    /// The extent of the step in the drawing.
    place: (f64, f64),
}

impl<'a> Moves<'a> {
    pub(super) fn of(case: &Replayed<'_>, id: &'a str, picture: &Picture) -> Moves<'a> {
        let (trace, episodes) = (&case.trace, case.trace.episodes());
        let violation = trace
            .violation(case.row.marker())
            .unwrap_or(trace.steps.len());
        let steps = episodes.iter().filter_map(|it| {
            Some(Move {
                time: time::instant(trace.program(), trace.time_before(it.end)),
                event: trace.describe_episode(it.clone()),
                judged: suffix(case, trace.steps[it.end - 1].violated),
                place: *picture.places.get(it.start)?,
            })
        });
        Moves {
            id,
            steps: steps.collect(),
            states: trace.situations_after(episodes.iter().map(|it| it.end - 1)),
            shown: episodes.partition_point(|it| it.start <= violation),
            lanes: picture.lanes,
        }
    }
}

/// "; violates lost-update; note: unlocked-write".
fn suffix(case: &Replayed<'_>, violated: PropertySet) -> String {
    labels(case, violated)
        .map(|(_, text)| format!("; {text}"))
        .collect()
}

pub(super) fn marks(case: &Replayed<'_>, violated: PropertySet) -> String {
    labels(case, violated)
        .map(|(class, text)| format!("<strong class=\"mark {class}\">{text}</strong>"))
        .collect()
}

/// The CSS class and the text for each property.
fn labels(
    case: &Replayed<'_>,
    violated: PropertySet,
) -> impl Iterator<Item = (&'static str, String)> {
    violated.iter().map(
        |property| match PropertyInfo::of(case.trace.program(), property) {
            it if it.is_goal() => ("note", format!("reaches {}", it.id)),
            it if it.has_examples() => ("note", format!("note: {}", it.id)),
            it => ("violation", format!("violates {}", it.id)),
        },
    )
}

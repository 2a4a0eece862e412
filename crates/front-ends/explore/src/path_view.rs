//! The JSON view of a path's steps and states. The timeline page's script depends on the field names.
//!
//! A *path* is a list of actions from the model's initial state, and a *position* is the state after an action. A *trace* is a
//! replay of the path. A *note* is a property that has examples instead of violations, and a *goal* is a note that should be
//! reachable. *Normalisation* is the form in which the search compares states, without their real tokens, times and values.

use std::ops::Range;

use fencepost_semantics::property::PropertyInfo;
use fencepost_trace::details::SourceLine;
use fencepost_trace::rounding::with_precision;
use fencepost_trace::svg::Diagram;
use fencepost_trace::{StateDescription, Trace, time};
use serde::Serialize;

use crate::content::Content;
use crate::position::{Action, Position};

#[derive(Debug, Serialize)]
pub(super) struct PathView {
    steps: Vec<Step>,
    /// The initial state, then the state after each step.
    states: Vec<StateView>,
}

#[derive(Debug, Serialize)]
pub(super) struct Step {
    what: String,
    fault: bool,
    violates: Vec<&'static str>,
    notes: Vec<&'static str>,
    /// The goals among the notes.
    reaches: Vec<&'static str>,
}

#[derive(Debug, Serialize)]
struct StateView {
    time: u64,
    /// The time as text.
    when: String,
    /// How many steps lead here. An action of a timed model can stand for several.
    steps: usize,
    table: String,
    /// The table's cells, with those marked that the last action changed.
    #[serde(flatten)]
    description: StateDescription,
    /// The line that stands for the last step, and all that it ran.
    line: Option<SourceLine>,
    lines: Vec<SourceLine>,
    /// The y range of the last action in the drawing.
    place: Option<(f64, f64)>,
    /// Index of the first state on the path that equals this one after normalisation.
    same_as: usize,
}

impl PathView {
    /// Builds the view. `positions` includes the initial position. `trace` is a replay of the path in any of the check's searches.
    pub(super) fn of(
        content: &Content,
        path: &[Action],
        positions: &[Position],
        trace: &Trace,
        diagram: &Diagram,
    ) -> PathView {
        let shown = with_precision(trace, &content.precision);
        let state = |steps: Range<usize>, at: &Position| {
            let details = content.details(trace, steps.clone());
            StateView {
                time: trace.time_before(steps.end),
                when: time::short(shown.program(), trace.time_before(steps.end)),
                steps: steps.end,
                table: content
                    .describe_state(trace, steps.end..steps.end)
                    .to_string(),
                description: content.describe_state(trace, steps.clone()).after(&details),
                line: details.line,
                lines: details.lines,
                place: diagram.y_range(steps),
                same_as: positions.iter().take_while(|it| it.node != at.node).count(),
            }
        };
        let mut view = PathView {
            steps: Vec::new(),
            states: vec![state(0..0, &positions[0])],
        };
        let mut steps = 0..0;
        for (action, target) in path.iter().zip(&positions[1..]) {
            steps = steps.end..steps.end + action.events.len();
            let what = shown.describe_episode(steps.clone());
            view.steps.push(Step::new(
                content,
                what,
                &trace.steps[steps.clone()],
                target,
            ));
            view.states.push(state(steps.clone(), target));
        }
        view
    }
}

impl Step {
    pub(super) fn new(
        content: &Content,
        what: String,
        steps: &[fencepost_trace::Step],
        target: &Position,
    ) -> Step {
        let (notes, violates): (Vec<_>, Vec<_>) = content
            .violated(target.node.violated, &target.observed)
            .into_iter()
            .partition(|it| it.has_examples());
        Step {
            what,
            fault: steps.iter().any(|it| it.faults > 0),
            violates: names(&violates),
            notes: names(&notes),
            reaches: (notes.iter().filter(|it| it.is_goal()))
                .map(|it| it.name())
                .collect(),
        }
    }
}

fn names(properties: &[PropertyInfo]) -> Vec<&'static str> {
    properties.iter().map(|property| property.name()).collect()
}

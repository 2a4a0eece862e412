//! The JSON view of a path's steps and states. The timeline page's script depends on the field names.

use fencepost_semantics::property::PropertyInfo;
use fencepost_trace::{Trace, describe_node, time};
use serde::Serialize;

use super::content::Content;
use super::position::{Action, Position};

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
}

#[derive(Debug, Serialize)]
struct StateView {
    time: u64,
    /// The time as text.
    when: String,
    table: String,
    /// Index of the first state on the path that equals this one after normalisation.
    same_as: usize,
}

impl PathView {
    /// `positions` includes the initial one. `trace` is a replay of the path in any of the searches.
    pub(super) fn of(
        content: &Content,
        path: &[Action],
        positions: &[Position],
        trace: &Trace,
    ) -> PathView {
        let state = |steps: usize, at: &Position| StateView {
            time: trace.time_before(steps),
            when: time::short(trace.program(), trace.time_before(steps)),
            table: describe_node(trace, trace.before(steps)),
            same_as: positions.iter().take_while(|it| it.node != at.node).count(),
        };
        let mut view = PathView {
            steps: Vec::new(),
            states: vec![state(0, &positions[0])],
        };
        let mut steps = 0..0;
        for (action, target) in path.iter().zip(&positions[1..]) {
            steps = steps.end..steps.end + action.events.len();
            let what = trace.describe_episode(steps.clone());
            view.steps.push(Step::new(
                content,
                what,
                &trace.steps[steps.clone()],
                target,
            ));
            view.states.push(state(steps.end, target));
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
        }
    }
}

fn names(properties: &[PropertyInfo]) -> Vec<&'static str> {
    properties.iter().map(|property| property.name()).collect()
}

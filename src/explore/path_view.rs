//! The JSON view of a path's steps and states. The timeline page's script depends on the field names.

use fencepost_semantics::interpreter::{Event, Product, ProductState};
use fencepost_semantics::property::PropertyInfo;
use fencepost_trace::Trace;
use serde::Serialize;

use super::content::{Content, Observed};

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
    time: usize,
    table: String,
    /// Index of the first state on the path that equals this one after normalisation.
    same_as: usize,
}

impl PathView {
    /// The states are described from `shown`, a replay of the path in any of the searches.
    pub(super) fn of(content: &Content, path: &[Event], shown: &Trace) -> PathView {
        let product = &content.product;
        let mut observed = content.observe_start();
        let trace = replayed(product, path);
        let mut normalised = vec![product.initial()];
        let mut account = PathView {
            steps: Vec::new(),
            states: vec![StateView::of(shown, 0, &normalised)],
        };
        for (position, step) in trace.steps.iter().enumerate() {
            observed = content.observe(&observed, &step.event);
            account
                .steps
                .push(self::step(content, &trace, position, &observed));
            let next = normalised
                .last()
                .and_then(|last| product.step(last, &step.event).ok());
            normalised.extend(next);
            account
                .states
                .push(StateView::of(shown, position + 1, &normalised));
        }
        account
    }
}

impl StateView {
    /// The state before step `position`. `normalised` holds the normalised states up to and including it.
    fn of(trace: &Trace, position: usize, normalised: &[ProductState]) -> StateView {
        let here = normalised.len() - 1;
        let before = &normalised[..here];
        let ticks = trace.steps[..position]
            .iter()
            .filter(|step| step.event == Event::Tick);
        StateView {
            time: ticks.count(),
            table: fencepost_trace::describe_node(trace, trace.before(position)),
            same_as: before
                .iter()
                .position(|other| *other == normalised[here])
                .unwrap_or(here),
        }
    }
}

/// Falls back to the empty trace on a model error.
pub(super) fn replayed(product: &Product, path: &[Event]) -> Trace {
    Trace::replay(product, path, None).unwrap_or_else(|_| Trace::beginning(product))
}

pub(super) fn step(content: &Content, trace: &Trace, position: usize, observed: &Observed) -> Step {
    let it = &trace.steps[position];
    let (notes, violates): (Vec<_>, Vec<_>) = content
        .violated(it.violated, observed)
        .into_iter()
        .partition(|it| it.has_examples());
    Step {
        what: fencepost_trace::describe_event(trace, position),
        fault: it.faults > 0,
        violates: names(&violates),
        notes: names(&notes),
    }
}

fn names(properties: &[PropertyInfo]) -> Vec<&'static str> {
    properties.iter().map(|property| property.name()).collect()
}

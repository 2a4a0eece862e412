//! The JSON view of a path's steps and states. The timeline page's script depends on the field names.

use fencepost_semantics::interpreter::{Event, Product, ProductState};
use fencepost_semantics::property::Property;
use fencepost_trace::Trace;
use serde::Serialize;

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
    pub(super) fn of(product: &Product, path: &[Event]) -> PathView {
        let trace = replayed(product, path);
        let mut normalised = vec![product.initial()];
        let mut account = PathView {
            steps: Vec::new(),
            states: vec![StateView::of(&trace, 0, &normalised)],
        };
        for (position, step) in trace.steps.iter().enumerate() {
            account.steps.push(self::step(&trace, position));
            let next = normalised
                .last()
                .and_then(|last| product.step(last, &step.event).ok());
            normalised.extend(next);
            account
                .states
                .push(StateView::of(&trace, position + 1, &normalised));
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

pub(super) fn step(trace: &Trace, position: usize) -> Step {
    let it = &trace.steps[position];
    let (notes, violates): (Vec<_>, Vec<_>) = it.violated.iter().partition(|p| p.is_note());
    Step {
        what: fencepost_trace::describe_event(trace, position),
        fault: it.faults > 0,
        violates: names(&violates),
        notes: names(&notes),
    }
}

fn names(properties: &[Property]) -> Vec<&'static str> {
    properties.iter().map(|property| property.name()).collect()
}

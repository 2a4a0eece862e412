//! The JSON view of a path's steps and states. The timeline page's script depends on the field names.

use fencepost_semantics::interpreter::{Event, Product, ProductState};
use fencepost_semantics::property::Property;
use fencepost_trace::Trace;
use serde::Serialize;

#[derive(Debug, Serialize)]
pub(super) struct Account {
    steps: Vec<Step>,
    /// The initial state, then the state after each step.
    states: Vec<Situation>,
}

#[derive(Debug, Serialize)]
pub(super) struct Step {
    what: String,
    fault: bool,
    violates: Vec<&'static str>,
    notes: Vec<&'static str>,
}

#[derive(Debug, Serialize)]
struct Situation {
    time: usize,
    table: String,
    /// Index of the first state on the path that equals this one after normalisation.
    same_as: usize,
}

impl Account {
    pub(super) fn of(checked: &Product, way: &[Event]) -> Account {
        let trace = replayed(checked, way);
        let mut searched = vec![checked.initial()];
        let mut account = Account {
            steps: Vec::new(),
            states: vec![Situation::of(&trace, 0, &searched)],
        };
        for (position, step) in trace.steps.iter().enumerate() {
            account.steps.push(self::step(&trace, position));
            let next = searched
                .last()
                .and_then(|last| checked.step(last, &step.event).ok());
            searched.extend(next);
            account
                .states
                .push(Situation::of(&trace, position + 1, &searched));
        }
        account
    }
}

impl Situation {
    /// The state before step `position`. `searched` holds the normalised states up to and including it.
    fn of(trace: &Trace, position: usize, searched: &[ProductState]) -> Situation {
        let here = searched.len() - 1;
        let before = &searched[..here];
        let ticks = trace.steps[..position]
            .iter()
            .filter(|step| step.event == Event::Tick);
        Situation {
            time: ticks.count(),
            table: fencepost_trace::describe_node(trace, trace.before(position)),
            same_as: before
                .iter()
                .position(|other| *other == searched[here])
                .unwrap_or(here),
        }
    }
}

/// Falls back to the empty trace on a model error.
pub(super) fn replayed(checked: &Product, way: &[Event]) -> Trace {
    Trace::replay(checked, way, None).unwrap_or_else(|_| Trace::beginning(checked))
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

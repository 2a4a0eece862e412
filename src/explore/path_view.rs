//! What the page is told about steps and paths, evaluated where it is shown.

use fencepost_semantics::interpreter::{Event, Product, ProductState};
use fencepost_semantics::property::Property;
use fencepost_trace::Trace;
use serde::Serialize;

/// A whole path, told from its beginning.
#[derive(Debug, Serialize)]
pub(super) struct Account {
    /// The steps, in order.
    steps: Vec<Step>,
    /// The states between them: the initial one, and that after each step.
    states: Vec<Situation>,
}

/// One step.
#[derive(Debug, Serialize)]
pub(super) struct Step {
    /// What happens, in words.
    what: String,
    /// Whether it is a fault, which the adversary has to spend.
    fault: bool,
    /// The properties that this very step violates.
    violates: Vec<&'static str>,
    /// What it is an example of that is worth knowing and no failure.
    notes: Vec<&'static str>,
}

/// One state.
#[derive(Debug, Serialize)]
struct Situation {
    /// How many ticks have ended.
    time: usize,
    /// The state as a table in plain text.
    table: String,
    /// The first state of the path from which exactly the same can happen, which is this one itself
    /// if there is none before it. Tokens only matter in comparison with one another, so they may
    /// differ.
    same_as: usize,
}

impl Account {
    /// Walks the path and tells what happens.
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
    /// The state before the step at this position. `searched` are the nodes so far as the search knows
    /// them, this one last.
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

/// The way so far; one that leads to a mistake of the model up to there.
pub(super) fn replayed(checked: &Product, way: &[Event]) -> Trace {
    Trace::replay(checked, way, None).unwrap_or_else(|_| Trace::beginning(checked))
}

/// Tells one step.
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

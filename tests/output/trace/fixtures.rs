//! Fixtures for trace tests: small models and their counterexamples.

use fencepost_catalogue as catalogue;
use fencepost_loader::{Fencing, Model, Override};
use fencepost_search::{Counterexample, Fast, Limits};
use fencepost_semantics::interpreter::{Event, Product};
use fencepost_semantics::property::Property;
use fencepost_trace::Trace;

pub(crate) use crate::common::{checked, model, search, study_guide, study_guide_with};

/// The study guide's steps.
pub(crate) const GUIDE: &str = r#""acquire", "read", "write", "release""#;

/// A model in the short form with clients A, B, C and so on that all run this program.
pub(crate) fn short(lock: &str, clients: u8, program: &str, more: &str, fencing: Fencing) -> Model {
    let names = (b'A'..).take(usize::from(clients));
    let clients: String = names
        .map(|name| {
            let name = char::from(name);
            format!("[[client]]\nname = \"{name}\"\nprogram = [{program}]\n{more}\n")
        })
        .collect();
    model(&format!(
        "name = \"short\"\nsummary = \"Short\"\nsource = \"A test\"\n[lock]\n{lock}\n\
         token = \"counter\"\n{clients}[resource]\nfencing = \"{}\"\n[adversary]\npauses = \"any\"\n",
        fencing.name()
    ))
}

/// The study guide's model with this many clients and this lease length.
pub(crate) fn with_clients(fencing: Fencing, clients: u8, ttl: u16) -> Model {
    short(
        &format!("servers = 5\nttl = {ttl}"),
        clients,
        GUIDE,
        "",
        fencing,
    )
}

/// The study guide's model with every client running this program.
pub(crate) fn with_program(fencing: Fencing, program: &str) -> Model {
    short("servers = 5\nttl = 10", 2, program, "", fencing)
}

/// The model with this deliberate defect.
pub(crate) fn with_fault(fault: &str) -> Model {
    of_catalogue("seeded-faults", fault, &[])
}

/// A variant of the catalogue with these settings.
pub(crate) fn of_catalogue(name: &str, variant: &str, settings: &[&str]) -> Model {
    let file = catalogue::get(name).expect("it is in the catalogue");
    let set = settings
        .iter()
        .map(|set| Override::parse(set).expect("a setting"));
    file.model(Some(variant), &set.collect::<Vec<_>>())
        .expect("a valid model")
}

/// Three servers, any of which an attempt may fail to reach; one round of two attempts each.
pub(crate) fn counters_that_drift(fencing: Fencing) -> Model {
    short(
        "servers = 3\nttl = 3\nreach = \"any\"",
        2,
        GUIDE,
        "rounds = 1\nattempts = 2",
        fencing,
    )
}

/// The study guide's model in which leases do not end by themselves.
pub(crate) fn without_expiry() -> Model {
    study_guide_with(&["lock.expiry=never"])
}

/// The cheapest path that violates the property.
pub(crate) fn counterexample(model: &Model, property: Property) -> Option<Counterexample> {
    let asked = [property].into_iter().collect();
    let outcome = search(&Fast::default(), model, asked, &Limits::default());
    outcome
        .expect("no runtime error")
        .violations
        .remove(&property.into())
}

/// The cheapest path that violates the property, replayed.
pub(crate) fn violation(model: &Model, property: Property) -> Trace {
    let found = counterexample(model, property).expect("the model violates the property");
    Trace::of_choices(&checked(model), &found.choices, found.loop_from)
}

/// The path on which these numbers choose among the events of every state.
pub(crate) fn path_of(model: &Product, choices: &[u8]) -> Vec<Event> {
    let mut node = model.initial();
    let mut events = Vec::new();
    for choice in choices {
        let possible = model.events(&node);
        let Some(event) = possible.get(usize::from(*choice) % possible.len().max(1)) else {
            break;
        };
        // A runtime error, such as too many jobs to track, ends the path.
        let Ok(next) = model.step(&node, event) else {
            break;
        };
        node = next;
        events.push(event.clone());
    }
    events
}

//! Text and timeline rows for nondeterministic initial values (`= any`), chosen at the start or on
//! a restart.

use fencepost_language::initial_state::VariableOwner;
use fencepost_language::program::{Program, Type};
use fencepost_semantics::interpreter::{Event, Value};

use super::phrase::{self, capital, listed, plain};
use super::timeline::cell::TextStyle;
use super::timeline::row::Row;
use super::variables::{describe, describe_index};
use super::{Frame, Trace, clocks};

/// "lock.door = 2", for each value chosen in this step.
pub(super) fn begun(trace: &Trace, position: usize) -> Vec<String> {
    let program = trace.program();
    let begins = begins(trace, position).into_iter();
    begins
        .map(|(home, text)| format!("{}.{text}", owner(program, home)))
        .collect()
}

/// "At the beginning lock.door = 2."
pub(super) fn sentence(trace: &Trace) -> Option<String> {
    let is_first = |position: &usize| matches!(trace.steps[*position].event, Event::Begin { .. });
    let first = (0..trace.steps.len()).find(is_first)?;
    let begun = begun(trace, first);
    (!begun.is_empty()).then(|| format!("{}.", capital(&at_the_beginning(&begun))))
}

/// Describes the `Begin` event: initial values and clock settings.
pub(super) fn first(trace: &Trace, position: usize) -> String {
    let (program, seen) = (trace.program(), &trace.steps[position].seen);
    let begun = begun(trace, position);
    let clocks = clocks::describe(program, seen);
    match (begun.is_empty(), program.adversary.clocks.have_to_be_set()) {
        (true, _) => clocks,
        (false, true) => format!("{}; {clocks}", at_the_beginning(&begun)),
        (false, false) => at_the_beginning(&begun),
    }
}

pub(super) fn row(trace: &Trace, position: usize) -> Row {
    let program = trace.program();
    let mut row = clocks::row(program, &trace.steps[position]);
    for (home, text) in begins(trace, position) {
        match home {
            VariableOwner::Service(service) => {
                row.services[usize::from(service)].push(on_its_own(&text), TextStyle::Plain);
            }
            VariableOwner::Server(service, server) => {
                let text = match program.services[usize::from(service)].servers {
                    1 => text,
                    _ => format!("server {} {text}", u16::from(server) + 1),
                };
                row.services[usize::from(service)].push(on_its_own(&text), TextStyle::Plain);
            }
            VariableOwner::Client(client) => {
                row.actions
                    .push((client, on_its_own(&text), TextStyle::Plain));
            }
            VariableOwner::Node(node) => {
                let here = program.inhabitants(node);
                row.actions
                    .extend(here.map(|client| (client, on_its_own(&text), TextStyle::Plain)));
            }
        }
    }
    row
}

fn on_its_own(text: &str) -> String {
    format!("at the beginning: {text}")
}

fn at_the_beginning(begun: &[String]) -> String {
    format!("at the beginning {}", listed(begun))
}

/// A variable's owner in model syntax.
fn owner(program: &Program, home: VariableOwner) -> String {
    match home {
        VariableOwner::Service(service) => plain(&program.services[usize::from(service)].name),
        VariableOwner::Server(service, server) => {
            let service = &program.services[usize::from(service)];
            match service.servers {
                1 => plain(&service.name),
                _ => format!("{}[{}]", plain(&service.name), u16::from(server) + 1),
            }
        }
        VariableOwner::Node(node) => plain(&program.nodes[usize::from(node)].name),
        VariableOwner::Client(client) => phrase::name(program, client),
    }
}

/// "door = 2", with its owner, for each value chosen in this step.
fn begins(trace: &Trace, position: usize) -> Vec<(VariableOwner, String)> {
    let (program, step) = (trace.program(), &trace.steps[position]);
    let open = match &step.event {
        Event::Begin { .. } => program.open_variables(&program.homes()),
        Event::Restart { machine, .. } | Event::Recover { machine, .. } => {
            program.open_after_restart(*machine)
        }
        _ => Vec::new(),
    };
    let mut begins = Vec::new();
    for (home, at) in open {
        let variable = &program.variables_of(home)[at];
        let value = &step.after.node.state.of(home)[at];
        let name = plain(&variable.name);
        let texts = parts(trace, &step.after, &name, &variable.ty, value);
        begins.extend(texts.into_iter().map(|text| (home, text)));
    }
    begins
}

/// `door = 2`, or `door[A] = 2` for each member of a table.
fn parts(trace: &Trace, now: &Frame, name: &str, ty: &Type, value: &Value) -> Vec<String> {
    match (ty, value) {
        (Type::Table(domain, of), Value::Table(members)) => {
            let members = members.iter().enumerate().flat_map(|(index, value)| {
                let index = describe_index(trace.program(), domain, index);
                parts(trace, now, &format!("{name}[{index}]"), of, value)
            });
            members.collect()
        }
        _ => vec![format!("{name} = {}", describe(trace, now, ty, value, 0))],
    }
}

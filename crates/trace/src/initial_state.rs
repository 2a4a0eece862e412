//! What variables begin with that can begin with any value.

use fencepost_language::initial_state::VariableOwner;
use fencepost_language::program::{Program, Type};
use fencepost_semantics::interpreter::{Event, Value};

use super::phrase::{self, capital, listed, plain};
use super::timeline::cell::Look;
use super::timeline::row::Row;
use super::variables::{in_words, index_in_words};
use super::{Frame, Trace, clocks};

/// "lock.door = 2", for each variable that could have begun with something else in this event.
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

/// The first event in words: what is open at the beginning, and how clocks run.
pub(super) fn first(trace: &Trace, position: usize) -> String {
    let (program, seen) = (trace.program(), &trace.steps[position].seen);
    let begun = begun(trace, position);
    let clocks = clocks::in_words(program, seen);
    match (begun.is_empty(), program.adversary.clocks.have_to_be_set()) {
        (true, _) => clocks,
        (false, true) => format!("{}; {clocks}", at_the_beginning(&begun)),
        (false, false) => at_the_beginning(&begun),
    }
}

/// The row of the first event.
pub(super) fn row(trace: &Trace, position: usize) -> Row {
    let program = trace.program();
    let mut row = clocks::row(program, &trace.steps[position]);
    for (home, text) in begins(trace, position) {
        match home {
            VariableOwner::Service(service) => {
                row.services[usize::from(service)].push(on_its_own(&text), Look::Plain);
            }
            VariableOwner::Server(service, server) => {
                let text = match program.services[usize::from(service)].servers {
                    1 => text,
                    _ => format!("server {} {text}", u16::from(server) + 1),
                };
                row.services[usize::from(service)].push(on_its_own(&text), Look::Plain);
            }
            VariableOwner::Client(client) => {
                row.deeds.push((client, on_its_own(&text), Look::Plain));
            }
            VariableOwner::Node(node) => {
                let here = program.inhabitants(node);
                row.deeds
                    .extend(here.map(|client| (client, on_its_own(&text), Look::Plain)));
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

/// Whose variable it is, as the author would write it.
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

/// "door = 2", for each of them.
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
        let held = &step.after.node.state.of(home)[at];
        let name = plain(&variable.name);
        let texts = parts(trace, &step.after, &name, &variable.ty, held);
        begins.extend(texts.into_iter().map(|text| (home, text)));
    }
    begins
}

/// "door = 2", or "door[A] = 2" for each member of a table.
fn parts(trace: &Trace, now: &Frame, name: &str, ty: &Type, held: &Value) -> Vec<String> {
    match (ty, held) {
        (Type::Table(domain, of), Value::Table(members)) => {
            let members = members.iter().enumerate().flat_map(|(index, held)| {
                let index = index_in_words(trace.program(), domain, index);
                parts(trace, now, &format!("{name}[{index}]"), of, held)
            });
            members.collect()
        }
        _ => vec![format!("{name} = {}", in_words(trace, now, ty, held, 0))],
    }
}

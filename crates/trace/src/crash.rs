//! Text and timeline rows for crashes, restarts and recoveries.

use fencepost_language::program::{ClientId, Machine, Program, ServiceId};
use fencepost_semantics::interpreter::{ClearedBy, Event, Observation};

use super::phrase::{self, capital, listed};
use super::timeline::cell::{Cell, TextStyle};
use super::timeline::row::Row;
use super::{Frame, Step, Trace, initial_state};

pub(super) fn clients_of(program: &Program, machine: Machine) -> Vec<ClientId> {
    let clients = (0..).zip(&program.clients);
    clients
        .filter(|(_, client)| machine == Machine::Node(client.node))
        .map(|(id, _)| id)
        .collect()
}

/// Clients that have crashed and not recovered.
pub(super) fn down(program: &Program, now: &Frame) -> Vec<ClientId> {
    let clients = (0..).zip(&program.clients);
    clients
        .filter(|(_, client)| !now.node.state.is_up(Machine::Node(client.node)))
        .map(|(id, _)| id)
        .collect()
}

/// The machine and verb of a crash, restart or recovery.
pub(super) fn of(event: &Event) -> Option<(Machine, &'static str)> {
    match event {
        Event::Crash(machine) => Some((*machine, "crashes")),
        Event::Restart { machine, .. } => Some((*machine, "restarts")),
        Event::Recover { machine, .. } => Some((*machine, "comes back")),
        _ => None,
    }
}

/// Whether the step crashes, restarts or recovers a server of this service.
pub(super) fn is_at(step: &Step, service: ServiceId) -> bool {
    matches!(of(&step.event), Some((Machine::Server(at, _), _)) if at == service)
}

/// "cell 2 restarts and forgets the lease of A", "A crashes".
pub(super) fn describe(trace: &Trace, position: usize) -> Option<String> {
    let (machine, does) = of(&trace.steps[position].event)?;
    let program = trace.program();
    let who = match machine {
        Machine::Server(service, server) => phrase::server(program, service, server),
        Machine::Node(_) => phrase::names(program, &clients_of(program, machine)),
    };
    let forgets = forgotten(trace, position);
    let forgets = forgets.map_or(String::new(), |what| format!(" and {what}"));
    let begun = initial_state::begun(trace, position);
    let begun = begun.iter().map(|text| format!("; {text}"));
    Some(format!(
        "{who} {does}{forgets}{}",
        begun.collect::<String>()
    ))
}

/// "Cell 2 restarted at tick 3.", for each server that crashed or restarted.
pub(super) fn of_servers(trace: &Trace) -> Vec<String> {
    let sentence = |step: &Step| {
        let (machine, did) = match step.event {
            Event::Crash(machine) => (machine, "crashed"),
            Event::Restart { machine, .. } => (machine, "restarted"),
            _ => return None,
        };
        let Machine::Server(service, server) = machine else {
            return None;
        };
        let who = capital(&phrase::server(trace.program(), service, server));
        Some(format!("{who} {did} at tick {}.", step.tick))
    };
    trace.steps.iter().filter_map(sentence).collect()
}

/// "forgets the lease of A", if a server does.
fn forgotten(trace: &Trace, position: usize) -> Option<String> {
    let program = trace.program();
    let whose = |seen: &Observation| match seen {
        Observation::Cleared {
            client,
            by: ClearedBy::Nobody,
            ..
        } => Some(phrase::name(program, *client)),
        _ => None,
    };
    let seen = &trace.steps[position].seen;
    let whose: Vec<String> = seen.iter().filter_map(whose).collect();
    (!whose.is_empty()).then(|| format!("forgets the lease of {}", listed(&whose)))
}

pub(super) fn row(trace: &Trace, position: usize, machine: Machine, does: &str) -> Row {
    let program = trace.program();
    let mut row = Row::of(program);
    let style = match trace.steps[position].faults {
        0 => TextStyle::Plain,
        _ => TextStyle::Refused,
    };
    match machine {
        Machine::Node(_) => {
            let begun = initial_state::begun(trace, position).into_iter();
            let text: Vec<String> = std::iter::once(does.to_string()).chain(begun).collect();
            let text = text.join("; ");
            let clients = clients_of(program, machine).into_iter();
            row.actions = clients
                .map(|client| (client, text.clone(), style))
                .collect();
        }
        Machine::Server(service, server) => {
            let who = phrase::which(program, service, server);
            let mut cell = Cell::new(format!("{who}{does}"), style);
            if let Some(forgets) = forgotten(trace, position) {
                cell.push(forgets, TextStyle::Plain);
            }
            for begun in initial_state::begun(trace, position) {
                cell.push(begun, TextStyle::Plain);
            }
            row.services[usize::from(service)] = cell;
        }
    }
    row
}

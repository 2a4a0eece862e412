//! Text and timeline rows for network partitions and their healing.

use fencepost_language::program::{ClientId, Machine, Program, ServerId, ServiceId};
use fencepost_semantics::interpreter::Observation;

use super::crash::clients_of;
use super::phrase::{self, capital, listed};
use super::timeline::cell::TextStyle;
use super::timeline::row::Row;
use super::{Step, Trace};

fn cut_off(seen: &[Observation]) -> Vec<Machine> {
    let machine = |seen: &Observation| match seen {
        Observation::CutOff(machine) => Some(*machine),
        _ => None,
    };
    seen.iter().filter_map(machine).collect()
}

fn rejoined(seen: &[Observation]) -> Vec<Machine> {
    let machine = |seen: &Observation| match seen {
        Observation::Rejoined(machine) => Some(*machine),
        _ => None,
    };
    seen.iter().filter_map(machine).collect()
}

/// Whether the step cuts off or reconnects a server of this service.
pub(super) fn is_at(step: &Step, service: ServiceId) -> bool {
    let mut machines = cut_off(&step.seen).into_iter().chain(rejoined(&step.seen));
    machines.any(|machine| matches!(machine, Machine::Server(at, _) if at == service))
}

/// "A and the lock service", "redis 2, 3".
fn named(program: &Program, machines: &[Machine]) -> String {
    let clients = machines
        .iter()
        .flat_map(|machine| clients_of(program, *machine))
        .map(|client| phrase::name(program, client));
    let services = (0..).take(program.services.len());
    let servers = services.filter_map(|service| some_of(program, service, machines));
    listed(&clients.chain(servers).collect::<Vec<_>>())
}

fn some_of(program: &Program, service: ServiceId, machines: &[Machine]) -> Option<String> {
    let server = |machine: &Machine| match machine {
        Machine::Server(of, server) if *of == service => Some(*server),
        _ => None,
    };
    let some: Vec<ServerId> = machines.iter().filter_map(server).collect();
    let name = phrase::service(program, service);
    let it = &program.services[usize::from(service)];
    match some.len() {
        0 => None,
        len if len < usize::from(it.servers) => Some(format!("{name} {}", phrase::numbers(&some))),
        _ if name == it.name => Some(name),
        _ => Some(format!("the {name}")),
    }
}

fn is_server(machine: &Machine) -> bool {
    matches!(machine, Machine::Server(..))
}

/// The other side. A side of only clients is cut off only from servers, since clients never talk to
/// each other.
fn others(program: &Program, side: &[Machine]) -> Vec<Machine> {
    let matters = |machine: &&Machine| side.iter().any(is_server) || is_server(machine);
    let members = program.adversary.partitions().into_iter();
    let others = members.flat_map(|rule| &rule.of);
    let others = others.filter(|machine| !side.contains(machine));
    others.filter(matters).copied().collect()
}

/// "A is cut off from lock", "A reaches lock again".
pub(super) fn describe(program: &Program, seen: &[Observation]) -> Option<String> {
    let (gone, back) = (cut_off(seen), rejoined(seen));
    let (side, [is, are], again) = match (&gone[..], &back[..]) {
        ([], []) => return None,
        ([], back) => (back, ["reaches", "reach"], " again"),
        (gone, _) => (gone, ["is cut off from", "are cut off from"], ""),
    };
    let (side, others) = (named(program, side), others(program, side));
    let verb = if is_one(&side) { is } else { are };
    Some(format!("{side} {verb} {}{again}", named(program, &others)))
}

/// Whether a list of names is singular.
fn is_one(names: &str) -> bool {
    !names.contains(" and ") && !names.contains(", ")
}

pub(super) fn add_to(row: &mut Row, program: &Program, seen: &[Observation]) {
    for (side, does, again, style) in [
        (cut_off(seen), "is cut off from", "", TextStyle::Refused),
        (rejoined(seen), "reaches", " again", TextStyle::Plain),
    ] {
        let others = others(program, &side);
        for machine in side {
            let matters = |other: &&Machine| is_server(other) || is_server(&machine);
            let others: Vec<Machine> = others.iter().filter(matters).copied().collect();
            let text = format!("{does} {}{again}", named(program, &others));
            match machine {
                Machine::Node(_) => {
                    let clients = clients_of(program, machine).into_iter();
                    row.actions
                        .extend(clients.map(|client| (client, text.clone(), style)));
                }
                Machine::Server(service, server) => {
                    let who = phrase::which(program, service, server);
                    row.services[usize::from(service)].push(format!("{who}{text}"), style);
                }
            }
        }
    }
}

/// "was cut off from lock at tick 3", if that happened to this client in a step.
pub(super) fn part(program: &Program, step: &Step, client: ClientId) -> Option<String> {
    let side = cut_off(&step.seen);
    let is_its = |machine: &Machine| clients_of(program, *machine).contains(&client);
    let servers: Vec<Machine> = others(program, &side)
        .into_iter()
        .filter(is_server)
        .collect();
    let others = named(program, &servers);
    let tick = step.tick;
    side.iter()
        .any(is_its)
        .then(|| format!("was cut off from {others} at tick {tick}"))
}

/// "Lock was cut off from A and B at tick 3.", for each partition with a server on the smaller side.
pub(super) fn of_servers(trace: &Trace) -> Vec<String> {
    let program = trace.program();
    let sentence = |step: &Step| {
        let side = cut_off(&step.seen);
        let has_server = side.iter().any(is_server);
        let (who, others) = (named(program, &side), others(program, &side));
        let was = if is_one(&who) { "was" } else { "were" };
        has_server.then(|| {
            let (who, others) = (capital(&who), named(program, &others));
            format!("{who} {was} cut off from {others} at tick {}.", step.tick)
        })
    };
    trace.steps.iter().filter_map(sentence).collect()
}

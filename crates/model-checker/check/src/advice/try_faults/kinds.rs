//! The faults that `--try-faults` adds to a model one at a time: their sizes, their settings, and which properties a design can be
//! expected to keep under each fault.
//!
//! A *short-form* model only configures the built-in lock, and a long-form model has its own code. A model counts time in *ticks*,
//! unless it has real durations (`program.timing`), which are in nanoseconds. `program.kinds` lists the types of clients, and has
//! nothing to do with this file's `Kind` of fault.

use fencepost_document::collections::IntoTree;
use fencepost_document::duration;
use fencepost_document::wording::counted;
use fencepost_language::program::faults::FaultKind;
use fencepost_language::program::properties::PropertyKind;
use fencepost_language::program::{Instruction, LossKind, Machine, Program, ServiceId};
use fencepost_semantics::property::{Property, PropertyId};

use crate::run::search::is_progress;

/// A fault to add.
pub(super) struct Fault {
    /// The name of the fault in the table, including its size, such as "1 crash of worker".
    pub name: String,
    /// The settings that enable the fault, in the form that `--set` takes.
    pub settings: Vec<String>,
    pub kind: Kind,
}

#[derive(Clone)]
pub(super) enum Kind {
    /// A client's steps can take any time.
    Slowness,
    Pauses,
    Crash(Vec<Machine>),
    Restart(Vec<Machine>),
    /// A request to the service or its response is lost. With `LossKind::Nothing`, a request is delivered twice instead.
    Message(ServiceId, LossKind),
    Delay(ServiceId),
    Partition,
    Drift,
    Offset,
    Jump,
}

fn fault(kind: Kind, name: String, settings: impl Into<Vec<String>>) -> Fault {
    Fault {
        name,
        settings: settings.into(),
        kind,
    }
}

/// The faults for a program, in the order of the table.
pub(super) fn all(program: &Program, is_short_form: bool) -> Vec<Fault> {
    let mut all = Vec::new();
    // The short form does not have these keys for each type of client, and it has only one rule for pauses.
    if is_short_form {
        let pauses = ["adversary.pauses=any", "client.*.pausable=true"].map(String::from);
        all.push(fault(
            Kind::Slowness,
            "any slowness of clients".into(),
            ["client.*.pace=any".into()],
        ));
        all.push(fault(Kind::Pauses, "any pauses of clients".into(), pauses));
    }
    // Copies of a client that have their own parameters are separate types with the same name, so the names are deduplicated.
    for name in indexmap::IndexSet::<_>::from_iter(program.kinds.iter().map(|it| &it.name)) {
        if !is_short_form {
            all.push(fault(
                Kind::Slowness,
                format!("any slowness of {name}"),
                [format!("client.{name}.pace=any")],
            ));
            all.push(fault(
                Kind::Pauses,
                format!("any pauses of {name}"),
                [format!("adversary.{name}.pauses=any")],
            ));
        }
        let clients = program.clients.iter();
        let copies = clients.filter(|it| program.kinds[usize::from(it.kind)].name == *name);
        all.extend(crashes(
            name,
            copies.map(|it| Machine::Node(it.node)).collect(),
        ));
    }
    for (id, service) in program.services.iter_enumerated() {
        let servers = (0..service.servers).map(|it| Machine::Server(id, it));
        all.extend(crashes(&service.name, servers.collect()));
        if !program.clients.is_empty() {
            all.extend(messages(program, id, &service.name));
            all.push(delay(program, id, &service.name));
        }
    }
    if !program.clients.is_empty() || program.services.iter().any(|it| it.servers > 1) {
        all.push(fault(
            Kind::Partition,
            "1 partition of any length".into(),
            ["network.partition=1".into()],
        ));
    }
    all.extend(clocks(program));
    all
}

fn crashes(name: &str, machines: Vec<Machine>) -> [Fault; 2] {
    [
        (Kind::Crash(machines.clone()), "crash"),
        (Kind::Restart(machines), "restart"),
    ]
    .map(|(kind, key)| {
        fault(
            kind,
            format!("1 {key} of {name}"),
            [format!("adversary.{name}.{key}=1")],
        )
    })
}

fn messages(program: &Program, id: ServiceId, name: &str) -> [Fault; 3] {
    let [request, answer, mut duplicate] = [
        (LossKind::Request, "lost request to", "loss"),
        (LossKind::Answer, "lost answer from", "lost-answers"),
        (LossKind::Nothing, "duplicate to", "duplicates"),
    ]
    .map(|(kind, what, key)| {
        fault(
            Kind::Message(id, kind),
            format!("1 {what} {name}"),
            [format!("network.{name}.{key}=1")],
        )
    });
    // A duplicate needs a network with a delay, so add a delay of one step if the service has none.
    if program.network.delay(id).is_none() {
        let (words, value) = time(program, program.timing.as_ref().map_or(1, |it| it.step));
        duplicate.name += &format!(", delay {words}");
        duplicate
            .settings
            .push(format!("network.{name}.delay={value}"));
    }
    [request, answer, duplicate]
}

/// Allows any delay of the service's messages. If the service sends notifications, which need a bound, the delay is instead up to twice
/// the lease, so that it still outlasts a lease.
fn delay(program: &Program, id: ServiceId, name: &str) -> Fault {
    let service = &program.services[id];
    let mut lines = service.codes().flat_map(|it| &program.codes[it].lines);
    let (size, value) = if lines.any(|it| matches!(it, Instruction::Notify { .. })) {
        let (words, most) = time(program, 2 * lease(program));
        let least = u8::from(program.timing.is_none());
        (format!("delay up to {words}"), format!("[{least},{most}]"))
    } else {
        ("any delay".to_owned(), "any".to_owned())
    };
    let in_flight = program
        .network
        .delay(id)
        .and_then(|it| it.under_way)
        .unwrap_or(2);
    let settings = [
        format!("network.{name}.delay={value}"),
        format!("network.{name}.under-way={in_flight}"),
    ];
    fault(
        Kind::Delay(id),
        format!("{size} of {name}, {in_flight} in flight"),
        settings,
    )
}

/// No lease survives arbitrary clocks, so these errors are small enough for a safety margin.
fn clocks(program: &Program) -> [Fault; 3] {
    let percent = if program.timing.is_some() { 1 } else { 25 };
    let (words, value) = time(program, (lease(program) / 100).max(1));
    let jump = format!("clock.jump={{ahead={value},back={value},times=1}}");
    [
        fault(
            Kind::Drift,
            format!("clock drift of {percent}%"),
            [format!("clock.drift={percent}%")],
        ),
        fault(
            Kind::Offset,
            format!("clock offsets of {words}"),
            [format!("clock.offset={value}")],
        ),
        fault(Kind::Jump, format!("1 clock jump of {words}"), [jump]),
    ]
}

/// The longest lease in ticks or nanoseconds, or else a time on the model's scale.
fn lease(program: &Program) -> i64 {
    let leases = program
        .locks
        .iter()
        .filter_map(|it| it.longest)
        .filter(|it| *it > 0);
    let Some(timing) = &program.timing else {
        return leases.max().map_or(2, i64::from);
    };
    let leases = leases.filter_map(|it| timing.durations.get(usize::from(it)).copied());
    leases
        .max()
        .unwrap_or(timing.longest_stated.max(timing.step))
}

/// Ticks or nanoseconds, in words and in TOML.
fn time(program: &Program, length: i64) -> (String, String) {
    match program.timing {
        Some(_) => (
            duration::format(length),
            format!("\"{}\"", duration::literal(length)),
        ),
        None => (counted(length, "tick"), length.to_string()),
    }
}

impl Kind {
    /// Whether the fault permanently gives each of several servers its own messages or its own clock. The search is then so large that
    /// a few times more states are rarely enough.
    pub(super) fn multiplies_servers(&self, program: &Program) -> bool {
        matches!(
            self,
            Kind::Drift | Kind::Delay(_) | Kind::Message(_, LossKind::Nothing)
        ) && self.servers(program) > 1
    }

    /// Measures how much of this fault a program allows. A setting that does not increase this number adds nothing to the model.
    pub(super) fn extent(&self, program: &Program) -> i64 {
        let adversary = &program.adversary;
        let targets = |kind| program.affected_by(kind).count();
        let count = match self {
            Kind::Slowness => {
                let is_slow = |kind: u8| program.kinds[usize::from(kind)].any_pace;
                program.clients.iter().filter(|it| is_slow(it.kind)).count()
            }
            Kind::Pauses => {
                let unlimited = adversary
                    .pauses
                    .iter()
                    .filter(|it| it.count.or(it.length).is_none());
                let targets = unlimited
                    .flat_map(|it| &it.of)
                    .filter(|it| program.pause_gap(**it).is_none());
                targets
                    .flat_map(|it| program.clients_paused_by(*it))
                    .into_set()
                    .len()
            }
            Kind::Crash(_) => targets(FaultKind::Crash),
            Kind::Restart(_) => targets(FaultKind::Restart),
            Kind::Message(service, kind) => {
                let mut rules = adversary.losses.iter();
                rules
                    .any(|it| (it.service, it.what, it.operation) == (*service, *kind, None))
                    .into()
            }
            Kind::Delay(service) => {
                return match (program.network.delay(*service), &program.timing) {
                    (None, _) => 0,
                    (Some(delay), _) if delay.endless => i64::MAX,
                    (Some(delay), Some(timing)) => timing.duration(delay.most),
                    (Some(delay), None) => delay.most.into(),
                };
            }
            Kind::Partition => {
                let unlimited = adversary.partition.iter().filter(|it| it.length.is_none());
                unlimited.map(|it| it.of.len()).sum()
            }
            Kind::Drift => targets(FaultKind::ClockDrift),
            Kind::Offset => targets(FaultKind::ClockOffset),
            Kind::Jump => targets(FaultKind::ClockJump),
        };
        i64::try_from(count).unwrap_or(i64::MAX)
    }

    /// The most servers of one service that the fault can affect. Each affected server adds to the transitions of a state.
    pub(super) fn servers(&self, program: &Program) -> usize {
        let is_affected = |id| match self {
            Kind::Slowness | Kind::Pauses => false,
            Kind::Crash(of) | Kind::Restart(of) => of.contains(&Machine::Server(id, 0)),
            Kind::Message(service, _) | Kind::Delay(service) => *service == id,
            Kind::Partition | Kind::Drift | Kind::Offset | Kind::Jump => true,
        };
        let affected = program
            .services
            .iter_enumerated()
            .filter(|(id, _)| is_affected(*id));
        affected.map(|(_, it)| it.servers.into()).max().unwrap_or(1)
    }

    /// Why the fault can be absent from a program even though the program has the fault's settings.
    pub(super) fn why_absent(&self) -> &'static str {
        match self {
            Kind::Drift | Kind::Jump => "nothing depends on a clock that could be wrong",
            Kind::Offset => "the model does not read two clocks that could differ",
            _ => "the model excludes it",
        }
    }

    /// Whether the fault can violate the property in any design, by stalling something that the property waits for.
    pub(super) fn excuses(&self, id: PropertyId, program: &Program) -> bool {
        // A response property says that one condition is eventually followed by another.
        let is_response = id
            .declaration(program)
            .is_some_and(|it| matches!(it.kind, PropertyKind::Response(_)));
        let needs_all = is_response || is_progress(id) || id.is_leak(program);
        // If a client stalls, the other clients can take over, but clients of another type may never write.
        let has_types = program
            .kinds
            .iter()
            .any(|it| it.name != program.kinds[0].name);
        let needs_client = is_response || has_types && id == Property::WorkDone.into();
        match self {
            Kind::Slowness | Kind::Delay(_) => is_response || id.is_liveness(program),
            Kind::Partition => needs_all,
            // With three or more servers, a majority is left after one crash, so the crash excuses nothing.
            Kind::Crash(of) if matches!(of[..], [Machine::Server(..), ..]) => {
                needs_all && of.len() < 3
            }
            Kind::Pauses | Kind::Crash(_) => needs_client,
            Kind::Restart(_) | Kind::Message(..) | Kind::Drift | Kind::Offset | Kind::Jump => false,
        }
    }
}

//! Names the faults that a model allows, and those that it does not.

use fencepost_language::program::clocks::{Clock, ClockOwner, Rate};
use fencepost_language::program::{LossKind, Machine, Program, Service};
use fencepost_semantics::interpreter::Observation;
use fencepost_trace::Trace;

/// A part of the system, and whether a given fault can affect it.
type Target = (String, bool);

/// The faults that need no client, apart from those of clocks.
const OF_SERVERS: [&str; 3] = ["crashes", "restarts", "partitions"];

/// Whether a report should speak of faults. Single servers with durable state and nothing but actions have none that matter.
pub fn are_relevant(program: &Program) -> bool {
    let is_exposed = |service: &Service| {
        service.servers > 1
            || !service.faults.is_empty()
            || service.state.iter().any(|it| !it.survives)
            || service.acts.iter().any(|it| !it.is_optional)
    };
    !program.clients.is_empty()
        || !are_off(program)
        || program.measures_time()
        || program.services.iter().any(is_exposed)
}

pub fn off(program: &Program) -> Vec<String> {
    match are_relevant(program) {
        true => describe(program, false),
        false => Vec::new(),
    }
}

pub fn on(program: &Program) -> Vec<String> {
    describe(program, true)
}

/// The faults that last for the whole of a counterexample, and that it therefore does not count.
pub fn uncounted(program: &Program, trace: &Trace) -> Vec<String> {
    let seen = trace.steps.iter().flat_map(|it| &it.seen);
    let clocks = Vec::from_iter(seen.filter_map(|it| match *it {
        Observation::ClockSet { rate, ahead, .. } => Some((rate, ahead)),
        _ => None,
    }));
    // A trace does not record whether a message has overtaken another.
    let may_reorder = on(program)
        .iter()
        .any(|it| it.split(" (").next() == Some("reordering"));
    let all = [
        ("clock offsets", clocks.iter().any(|(_, ahead)| *ahead != 0)),
        (
            "clock drift",
            clocks.iter().any(|(rate, _)| *rate != Rate::TRUE),
        ),
        ("possible reordering", may_reorder),
    ];
    all.iter()
        .filter(|it| it.1)
        .map(|it| it.0.to_owned())
        .collect()
}

pub(crate) fn are_off(program: &Program) -> bool {
    describe(program, true).is_empty()
}

/// "faults: pauses, restarts (redis)".
pub fn allowed(program: &Program) -> String {
    match describe(program, true).join(", ").as_str() {
        "" => "no faults".to_owned(),
        faults => format!("faults: {faults}"),
    }
}

/// The faults that are on, or those that are off.
fn describe(program: &Program, is_on: bool) -> Vec<String> {
    let adversary = &program.adversary;
    let can_be_cut_off = |machine| {
        let rule = adversary.partition.as_ref();
        rule.is_some_and(|rule| rule.count != Some(0) && rule.of.contains(&machine))
    };
    let reordering = (0..).zip(&program.services).map(|(id, service)| {
        (
            service.name.clone(),
            program
                .network
                .delay(id)
                .is_some_and(|delay| delay.reorders),
        )
    });
    let faults = [
        ("pauses", pauses(program)),
        (
            "crashes",
            machines(program, |machine| adversary.can_be_down(machine)),
        ),
        (
            "restarts",
            machines(program, |machine| adversary.can_restart(machine)),
        ),
        ("lost requests", operations(program, LossKind::Request)),
        ("lost answers", operations(program, LossKind::Answer)),
        ("duplicates", operations(program, LossKind::Nothing)),
        ("reordering", reordering.collect()),
        ("partitions", machines(program, can_be_cut_off)),
    ];
    let faults = faults
        .into_iter()
        .filter(|(name, _)| !program.clients.is_empty() || OF_SERVERS.contains(name));
    let faults = faults.chain(clock_faults(program));
    let built_in = faults.filter_map(|(fault, targets)| with_targets(fault, &targets, is_on));
    let declared = program.services.iter().flat_map(|service| {
        let faults = service
            .faults
            .iter()
            .filter(move |fault| (fault.budget != Some(0)) == is_on);
        faults.map(|fault| format!("{}.{}", service.name, fault.name))
    });
    built_in.chain(declared).collect()
}

/// Names the parts for which a fault is on, or off, unless those are all.
fn with_targets(fault: &str, targets: &[Target], is_on: bool) -> Option<String> {
    let matching = targets.iter().filter(|(_, state)| *state == is_on);
    let names: Vec<&str> = matching.map(|(name, _)| name.as_str()).collect();
    match names.len() {
        0 if is_on || !targets.is_empty() => None,
        count if count == targets.len() => Some(fault.to_string()),
        _ => Some(format!("{fault} ({})", names.join(", "))),
    }
}

fn pauses(program: &Program) -> Vec<Target> {
    let threads = program
        .clients
        .iter()
        .flat_map(|client| client.threads.clone());
    let target = |thread| {
        let is_on = program.allows_pause(&program.pauses_of_thread(thread));
        (program.thread_name(thread), is_on)
    };
    let with_handlers = (0..)
        .zip(&program.clients)
        .filter(|(_, it)| !program.kinds[usize::from(it.kind)].handlers.is_empty());
    let handlers = with_handlers.map(|(id, client)| {
        let is_on = program.allows_pause(&program.pauses_of_client(id));
        (format!("handlers of {}", client.name), is_on)
    });
    threads.map(target).chain(handlers).collect()
}

/// Services and client nodes. A fault rule always covers all servers of a service.
fn machines(program: &Program, is_on: impl Fn(Machine) -> bool) -> Vec<Target> {
    let services = (0..)
        .zip(&program.services)
        .map(|(id, service)| (service.name.clone(), is_on(Machine::Server(id, 0))));
    let nodes = (0..)
        .zip(&program.nodes)
        .map(|(id, node)| (node.name.clone(), is_on(Machine::Node(id))));
    services.chain(nodes).collect()
}

/// Each service as a whole, or its operations if only some of them have this message fault.
fn operations(program: &Program, fault: LossKind) -> Vec<Target> {
    let mut targets = Vec::new();
    for (id, service) in (0..).zip(&program.services) {
        let rules = program.adversary.losses.iter();
        let rules: Vec<_> = rules
            .filter(|rule| rule.service == id && rule.what == fault && rule.budget != Some(0))
            .collect();
        let own = service
            .operations
            .iter()
            .enumerate()
            .map(|(index, operation)| {
                let is_on = rules
                    .iter()
                    .any(|rule| rule.operation.is_none_or(|only| usize::from(only) == index));
                (format!("{}.{}", service.name, operation.name), is_on)
            });
        if rules.is_empty() || own.clone().all(|(_, is_on)| is_on) {
            targets.push((service.name.clone(), !rules.is_empty()));
        } else {
            targets.extend(own);
        }
    }
    targets
}

fn clock_faults(program: &Program) -> [(&'static str, Vec<Target>); 3] {
    let clocks = &program.adversary.clocks;
    let targets = |is_on: &dyn Fn(u8, &Clock) -> bool| {
        machines(program, |machine| {
            let is_own = |clock: &Clock| match machine {
                Machine::Node(node) => clock.of == ClockOwner::Node(node),
                Machine::Server(service, _) => clock.of.is_of(service),
            };
            (0..=u8::MAX)
                .zip(&clocks.all)
                .any(|(id, clock)| is_own(clock) && is_on(id, clock))
        })
    };
    let has_offset = |_, clock: &Clock| clock.ahead.iter().any(|ticks| *ticks != 0);
    let drifts = |_, clock: &Clock| clock.beats.iter().any(|phase| phase.rate != Rate::TRUE);
    let jumps = |id, _: &Clock| {
        clocks
            .jumps
            .iter()
            .any(|rule| rule.times != Some(0) && rule.of.contains(&id))
    };
    [
        ("clock offsets", targets(&has_offset)),
        ("clock drift", targets(&drifts)),
        ("clock jumps", targets(&jumps)),
    ]
}

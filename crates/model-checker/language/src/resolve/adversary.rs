//! Resolves the names in pause, loss, crash, partition and fault rules to indexes.
//!
//! The *adversary* is the list of the faults that a model allows. Each *rule* names its targets and has a *budget*, which says how
//! often the fault may happen. A *node* is the host on which clients run, and a *machine* is a node or a server. A `place` identifies
//! a rule's location in the model file, for error messages.

use fencepost_document::wording::{listed, quoted};

use super::diagnostics::Diagnostics;
use super::env::Env;
use super::number::to_id;
use crate::program::partition::MOST_APART;
use crate::program::{
    Adversary, Bound, CrashRule, LossRule, Machine, PartitionRule, PauseRule, PauseTarget, Service,
    ServiceId, Thread, ThreadId, TiSlice,
};
use crate::resolve::declaration::ModelDecl;

pub(super) fn adversary(
    decl: &ModelDecl,
    env: &Env<'_>,
    services: &TiSlice<ServiceId, Service>,
    threads: &TiSlice<ThreadId, Thread>,
    report: &mut Diagnostics,
) -> Adversary {
    report.source = None;
    let mut adversary = Adversary {
        crashes: env.crashes.clone(),
        partition: env.partition.clone(),
        ..Adversary::default()
    };
    // `apart` lists the threads that have their own pause rule. The pauses of their client or node do not apply to them.
    let apart = decl.adversary.apart.iter();
    let apart: Vec<PauseTarget> = apart
        .filter_map(|name| paused(name, env, threads))
        .flatten()
        .collect();
    for rule in &decl.adversary.pauses {
        let mut of = Vec::new();
        for name in &rule.of {
            match paused(name, env, threads) {
                Some(found) => of.extend(found),
                None => unknown_pause(name, rule.place, env, report),
            }
        }
        // A rule without targets applies to every client, and to every node that has a client.
        if rule.of.is_empty() {
            of = (0..env.nodes.len())
                .filter(|node| env.clients.iter().any(|client| client.node == *node))
                .map(|node| PauseTarget::Node(to_id(node)))
                .chain((0..env.clients.len()).map(|client| client_pause(client, env)))
                .collect();
        }
        let mut of: Vec<PauseTarget> = of
            .into_iter()
            .flat_map(|of| without(of, &apart, env, threads))
            .collect();
        of.sort_unstable();
        of.dedup();
        adversary.pauses.push(PauseRule {
            of,
            count: rule.count,
            length: rule.length,
            gap: rule.gap,
        });
    }
    for rule in &decl.adversary.losses {
        let Some(service) = service_named(&rule.service, rule.place, services, report) else {
            continue;
        };
        let operation = match &rule.operation {
            None => None,
            Some(name) => {
                let operations = &services[service].operations;
                let names: Vec<&str> = operations.iter().map(|one| one.name.as_str()).collect();
                let found = names.iter().position(|one| one == name);
                if found.is_none() {
                    let title = format!(
                        "the service {} does not have an operation {}",
                        quoted(&rule.service),
                        quoted(name)
                    );
                    report
                        .in_declaration(rule.place, title)
                        .nearest(name, &names)
                        .note(format!("available operations: {}", listed(&names, "and")));
                    continue;
                }
                found.map(to_id)
            }
        };
        // A fault uses the budget of the first rule that matches, so the rule for an operation precedes the rule for its whole service.
        let at = adversary.losses.iter().position(|it| {
            (it.service, it.operation, it.what) == (service, None, rule.what) && it.budget.is_some()
        });
        adversary.losses.insert(
            at.unwrap_or(adversary.losses.len()),
            LossRule {
                service,
                operation,
                what: rule.what,
                budget: rule.budget,
            },
        );
    }
    adversary
}

fn service_named(
    name: &str,
    place: u32,
    services: &TiSlice<ServiceId, Service>,
    report: &mut Diagnostics,
) -> Option<ServiceId> {
    let found = services.position(|one| one.name == name);
    if found.is_none() {
        let names: Vec<&str> = services.iter().map(|one| one.name.as_str()).collect();
        report
            .in_declaration(place, format!("there is no service {}", quoted(name)))
            .nearest(name, &names)
            .note(format!("available: {}", listed(&names, "and")));
    }
    found
}

/// Resolves the crash rules. This happens before any code is resolved, because the translation of `is up` depends on them.
pub(super) fn crashes(decl: &ModelDecl, env: &Env<'_>, report: &mut Diagnostics) -> Vec<CrashRule> {
    report.source = None;
    let mut rules = Vec::new();
    for rule in &decl.adversary.crashes {
        let mut of: Vec<Machine> = Vec::new();
        for name in &rule.of {
            let found = machines(name, env);
            if found.is_empty() {
                unknown_machine(name, rule.place, env, report);
            }
            of.extend(found);
        }
        of.sort_unstable();
        of.dedup();
        // A fault uses the budget of the first rule that matches, so a rule precedes the rules that cover more machines.
        let at = rules.iter().position(|it: &CrashRule| {
            it.stays_down == rule.stays_down && of.iter().all(|machine| it.of.contains(machine))
        });
        rules.insert(
            at.unwrap_or(rules.len()),
            CrashRule {
                of,
                stays_down: rule.stays_down,
                count: rule.count,
            },
        );
    }
    rules
}

/// Resolves the partition rule. Like [`crashes`], this happens before any code is resolved.
pub(super) fn partition(
    decl: &ModelDecl,
    env: &Env<'_>,
    report: &mut Diagnostics,
) -> Option<PartitionRule> {
    report.source = None;
    let rule = decl.adversary.partition.as_ref()?;
    let services = env.services.iter().map(|service| service.name.to_string());
    let clients = env.clients.iter().map(|client| client.name.clone());
    let names: Vec<String> = match &rule.between[..] {
        [] => services.chain(clients).collect(),
        names => names.to_vec(),
    };
    let mut of: Vec<Machine> = names.iter().flat_map(|name| machines(name, env)).collect();
    of.sort_unstable();
    of.dedup();
    let has_server = of.iter().any(|it| matches!(it, Machine::Server(..)));
    if !has_server || of.len() < 2 {
        let title = "this partition would not disconnect anything".to_string();
        let error = report.in_declaration(rule.place, title);
        error.help(
            "clients only talk to services, so name a service and at least one other service or \
             client",
        );
    } else if of.len() > MOST_APART {
        let title = format!("a partition cannot involve {} machines", of.len());
        let error = report.in_declaration(rule.place, title);
        error.help(format!(
            "a partition can involve at most {MOST_APART} clients and servers; select them with \
             `between`"
        ));
    }
    Some(PartitionRule {
        of,
        count: rule.count,
        length: rule.length,
    })
}

fn machines(name: &str, env: &Env<'_>) -> Vec<Machine> {
    let service = env.service(name);
    let servers = service.into_iter().flat_map(|service| {
        let servers = 0..env.services[usize::from(service)].servers;
        servers.map(move |server| Machine::Server(service, server))
    });
    let nodes = nodes_named(name, env).into_iter().map(Machine::Node);
    servers.chain(nodes).collect()
}

fn unknown_machine(name: &str, place: u32, env: &Env<'_>, report: &mut Diagnostics) {
    let services = env.services.iter().map(|service| service.name);
    let kinds = env.kinds.iter().map(|kind| kind.name);
    let known: Vec<&str> = services.chain(kinds).collect();
    let title = format!(
        "there is no service or client named {} that could crash",
        quoted(name)
    );
    report
        .in_declaration(place, title)
        .nearest(name, &known)
        .note(format!("you can name {}", listed(&known, "or")));
}

fn clients_named(name: &str, env: &Env<'_>) -> Vec<usize> {
    let clients = env.clients.iter().enumerate();
    clients
        .filter(|(_, client)| client.name == name || env.kinds[client.kind].name == name)
        .map(|(position, _)| position)
        .collect()
}

/// The nodes of the clients of this name or kind, or the node itself.
fn nodes_named(name: &str, env: &Env<'_>) -> Vec<u8> {
    let clients = clients_named(name, env);
    if clients.is_empty() {
        return Vec::from_iter(
            env.nodes
                .iter()
                .position(|it| it.name == name)
                .map(to_id::<u8>),
        );
    }
    let nodes = clients.iter().map(|client| env.clients[*client].node);
    nodes.map(to_id::<u8>).collect()
}

/// The target that pauses one client: its node if the client is alone there. This matches
/// [`Program::client_pause`](crate::program::Program::client_pause).
fn client_pause(client: usize, env: &Env<'_>) -> PauseTarget {
    let node = env.clients[client].node;
    match env.clients.iter().filter(|it| it.node == node).count() {
        1 => PauseTarget::Node(to_id(node)),
        _ => PauseTarget::Client(to_id(client)),
    }
}

/// The targets that a name in a pause rule stands for: clients, a node, or threads such as `worker.heart`. `None` if it is unknown.
fn paused(
    name: &str,
    env: &Env<'_>,
    threads: &TiSlice<ThreadId, Thread>,
) -> Option<Vec<PauseTarget>> {
    let clients = clients_named(name, env);
    if !clients.is_empty() {
        return Some(clients.iter().map(|it| client_pause(*it, env)).collect());
    }
    if let Some(node) = env.nodes.iter().position(|node| node.name == name) {
        return Some(vec![PauseTarget::Node(to_id(node))]);
    }
    let (owner, thread) = match name.split_once('.') {
        Some((owner, thread)) => (Some(clients_named(owner, env)), thread),
        None => (None, name),
    };
    let found: Vec<PauseTarget> = threads
        .iter()
        .enumerate()
        .filter(|(_, one)| one.name == thread)
        .filter(|(_, one)| {
            owner
                .as_ref()
                .is_none_or(|clients| clients.contains(&usize::from(one.client)))
        })
        .map(|(position, _)| PauseTarget::Thread(to_id(position)))
        .collect();
    (!found.is_empty()).then_some(found)
}

/// Removes the threads in `apart`, which have their own rule, from a target. If a node or client has such a thread, the target is
/// replaced by its other threads, which are then paused individually.
fn without(
    of: PauseTarget,
    apart: &[PauseTarget],
    env: &Env<'_>,
    threads: &TiSlice<ThreadId, Thread>,
) -> Vec<PauseTarget> {
    let lives_here = |thread: &Thread| match of {
        PauseTarget::Node(node) => {
            env.clients[usize::from(thread.client)].node == usize::from(node)
        }
        PauseTarget::Client(client) => thread.client == client,
        PauseTarget::Thread(_) => false,
    };
    let here = threads
        .iter_enumerated()
        .filter(|(_, thread)| lives_here(thread));
    let here: Vec<PauseTarget> = here.map(|(at, _)| PauseTarget::Thread(at)).collect();
    if here.iter().any(|thread| apart.contains(thread)) {
        here.into_iter().filter(|it| !apart.contains(it)).collect()
    } else {
        vec![of]
    }
}

fn unknown_pause(name: &str, place: u32, env: &Env<'_>, report: &mut Diagnostics) {
    let mut names: Vec<String> = Vec::new();
    for kind in &env.kinds {
        names.push(kind.name.to_string());
        let named = kind
            .threads
            .iter()
            .filter(|thread| thread.name != kind.name);
        names.extend(named.map(|thread| format!("{}.{}", kind.name, thread.name)));
    }
    names.extend(env.clients.iter().map(|client| client.name.clone()));
    names.extend(env.nodes.iter().map(|node| node.name.clone()));
    let mut known: Vec<String> = Vec::new();
    for name in names {
        if !known.contains(&name) {
            known.push(name);
        }
    }
    report
        .in_declaration(
            place,
            format!(
                "there is nothing named {} that could be paused",
                quoted(name)
            ),
        )
        .nearest(name, &known)
        .note(format!("you can name {}", listed(&known, "or")));
}

/// How often a `fault` block of a service may run. The budget is 0 if the model does not enable that fault.
pub(super) fn budget(decl: &ModelDecl, service: &str, fault: &str) -> Bound {
    let rule = decl
        .adversary
        .faults
        .iter()
        .find(|rule| rule.service == service && rule.fault == fault);
    rule.map_or(Some(0), |rule| rule.budget)
}

/// Checks that each fault which the model enables is declared in the code of its service.
pub(super) fn check_faults(
    decl: &ModelDecl,
    services: &TiSlice<ServiceId, Service>,
    report: &mut Diagnostics,
) {
    for rule in &decl.adversary.faults {
        let Some(service) = service_named(&rule.service, rule.place, services, report) else {
            continue;
        };
        let faults = &services[service].faults;
        if faults.iter().any(|fault| fault.name == rule.fault) {
            continue;
        }
        let names: Vec<&str> = faults.iter().map(|fault| fault.name.as_str()).collect();
        let title = format!(
            "the service {} does not declare a fault {}",
            quoted(&rule.service),
            quoted(&rule.fault)
        );
        let error = report
            .in_declaration(rule.place, title)
            .nearest(&rule.fault, &names);
        if names.is_empty() {
            error.help(format!(
                "declare the fault in the code of the service: `fault {} when …`",
                rule.fault
            ));
        } else {
            error.note(format!("the service declares {}", listed(&names, "and")));
        }
    }
}

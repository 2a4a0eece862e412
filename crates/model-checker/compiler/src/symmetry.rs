//! Finds the clients and servers to which symmetry reduction applies.
//!
//! The conditions are syntactic, like those for Murphi's scalarsets: no member is named, no order among them
//! is observable, and faults and clocks treat them equally. They are sufficient, not necessary.
//!
//! If A and B run the same code, "A holds and B waits" has the same future as "B holds and A waits", with the names
//! swapped. The search stores one of the two. Clients or servers are interchangeable in this way if:
//!
//! - Code and faults treat them alike.
//! - They index no lock, data or separately ranked counter.
//! - No replicated write is in flight between steps.
//! - They serve no snapshot that other threads can have too, or that is of a replica.
//! - Each table is indexed by at most one client and one server, or by two clients. The table's owner counts as an
//!   index.
//!
//! Servers must meet further conditions, mainly so that the order in which a call visits them cannot matter:
//!
//! - They send nothing, and write no `shared` variable.
//! - On the instant network, no operation waits or creates an id.
//! - If an instant call to several servers changes a lock, it only grants to its caller, only clears, or only
//!   revokes. It also has no `read` or `effect`, and the model has no `copy of` grant.
//! - In ticks, no server's own state refers to a server.
//!
//! A *permutation* is such a swap of names in a state. The *monitors* are the code that checks the properties, and they have their
//! own entries in the state. On the *instant network*, messages have no delay, so a call runs on all its servers within one step.
//! A model is *in ticks* if it does not have real durations. A *snapshot* is a copy of data that a variable holds.

use fencepost_language::analysis::repeated_writes::continued_writes;
use fencepost_language::analysis::types::contains;
use fencepost_language::failed_calls::lossy_calls;
use fencepost_language::program::clocks::ClockOwner;
use fencepost_language::program::{
    CallTarget, Client, ClientId, Domain, Expr, Instruction, Literal, Machine, PauseTarget,
    Program, Service, ServiceId, Type,
};
use fencepost_semantics::interpreter::timed::Interchangeable;
use fencepost_semantics::property::{CheckSet, Monitors};

use crate::inspect::{affects_others, code_has_expr, count_literals, has_expr, has_type, lines};
use crate::layout::Layout;

/// The clients and servers that a compiled model without properties would permute. This is much faster than compiling it.
#[must_use]
pub fn interchangeable(program: &Program) -> Interchangeable {
    let monitors = Monitors::new(program, CheckSet::EMPTY);
    let Ok(Layout { unpermuted, .. }) = Layout::new(program, &monitors, 0) else {
        return Interchangeable::default();
    };
    Interchangeable {
        clients: clients(program, &monitors, &unpermuted),
        services: services(program, &unpermuted),
    }
}

/// The sets of two or more interchangeable clients. Only a client that is alone on its node can be in a set.
///
/// `unpermuted` lists the clients or servers that index a part of the state which permutations do not move.
pub(crate) fn clients(
    program: &Program,
    monitors: &Monitors,
    unpermuted: &[Domain],
) -> Vec<Vec<ClientId>> {
    if monitors.names_clients()
        || unpermuted.contains(&Domain::Client)
        || distinguishes_clients(program)
    {
        return Vec::new();
    }
    let mut sets: Vec<Vec<ClientId>> = Vec::new();
    for (id, client) in program.clients.iter_enumerated() {
        let is_named = program
            .selected_property()
            .is_some_and(|it| it.named_clients.contains(&id));
        if program.inhabitants(client.node).count() == 1
            && !is_named
            && !has_named_requests(program, client)
        {
            match sets
                .iter_mut()
                .find(|set| are_equivalent(program, client, &program.clients[set[0]]))
            {
                Some(set) => set.push(id),
                None => sets.push(vec![id]),
            }
        }
    }
    sets.retain(|set| set.len() > 1);
    sets
}

/// Whether the state has a flag for this client's request in snapshots, or in the monitors' entries for other clients.
/// Permutations do not move these flags.
fn has_named_requests(program: &Program, client: &Client) -> bool {
    let requests = &program.annotations.requests;
    let mut values = program.data.keys();
    client
        .threads
        .clone()
        .any(|thread| requests.mark(thread).is_some())
        && (requests.has_shared_marks() || values.any(|data| program.replicas(data).len() > 1))
}

/// Whether two clients run the same code, and all clock settings and faults apply to both in the same way.
fn are_equivalent(program: &Program, a: &Client, b: &Client) -> bool {
    let adversary = &program.adversary;
    let both_or_neither =
        |of: &[Machine]| of.contains(&Machine::Node(a.node)) == of.contains(&Machine::Node(b.node));
    let targets = |it: &Client| {
        let threads = it.threads.clone().map(PauseTarget::Thread);
        threads.chain([PauseTarget::Node(it.node)])
    };
    a.kind == b.kind
        && adversary
            .clocks
            .are_alike(ClockOwner::Node(a.node), ClockOwner::Node(b.node))
        && adversary
            .crashes
            .iter()
            .all(|rule| both_or_neither(&rule.of))
        && adversary
            .partition
            .iter()
            .all(|rule| both_or_neither(&rule.of))
        && adversary.pauses.iter().all(|rule| {
            targets(a)
                .zip(targets(b))
                .all(|(a, b)| rule.of.contains(&a) == rule.of.contains(&b))
        })
}

/// Whether anything makes the clients differ: for example, the code names a client, or a sorted set exposes the order of the
/// clients. An id counts as a client here, because it identifies the client that created it.
fn distinguishes_clients(program: &Program) -> bool {
    let has_client = |ty: &Type| {
        contains(ty, &|it| {
            matches!(it, Type::Client | Type::Id | Type::Table(Domain::Client, _))
        })
    };
    count_literals(program, |it| matches!(it, Literal::Client(_))) > 0
        || indexes_monitors(program, &Domain::Client)
        || program.has_counter_keys_in(&Domain::Client)
        || has_pending_replicated_writes(program)
        || has_type(
            program,
            |ty| matches!(ty, Type::Set(it, _) if matches!(**it, Type::Id | Type::Record(_)) && has_client(it)),
        )
        || has_expr(
            program,
            |expr| matches!(expr, Expr::First(it, _) if matches!(it.ty, Type::Set(..)) && has_client(&it.ty)),
        )
}

/// Whether a write to replicated data can be in progress between steps. The monitors then have entries for pairs of
/// clients, which permutations do not move.
fn has_pending_replicated_writes(program: &Program) -> bool {
    let mut values = program
        .data
        .keys()
        .filter(|it| program.replicas(*it).len() > 1);
    values.any(|data| {
        let mut threads = program.threads.keys();
        let is_continued = threads.any(|it| !continued_writes(program, it, data).is_empty());
        program
            .operations_with(data)
            .into_iter()
            .any(|((service, operation), writes)| {
                let known = &program.services[service].operations[usize::from(operation)];
                let is_lossy = lossy_calls(program).any(|call| call.service == service);
                writes && (known.waits || is_lossy || !program.network.is_instant() || is_continued)
            })
    })
}

/// The services with interchangeable servers. A call visits them in order, so they must not interact.
pub(crate) fn services(program: &Program, unpermuted: &[Domain]) -> Vec<ServiceId> {
    let is_symmetric = |(id, service): &(ServiceId, &Service)| {
        service.servers > 1
            && !unpermuted.contains(&Domain::Server(*id))
            && program
                .selected_property()
                .is_none_or(|it| !it.named_servers.contains(id))
            && !service
                .operations
                .iter()
                .any(|it| lines(program, it.code).any(affects_others))
            && !distinguishes_servers(program, *id)
            && !orders_servers(program, *id, service)
            && !indexes_monitors(program, &Domain::Server(*id))
            && !program.has_counter_keys_in(&Domain::Server(*id))
            && !quorums_depend_on_order(program, *id)
            && has_symmetric_clocks(program, *id, service)
    };
    program
        .services
        .iter_enumerated()
        .filter(is_symmetric)
        .map(|(id, _)| id)
        .collect()
}

/// Whether a table of locks or data has this index. Permutations do not move the monitors' entries for them.
fn indexes_monitors(program: &Program, domain: &Domain) -> bool {
    let is_monitored = |ty: &Type| matches!(ty, Type::Grant(_) | Type::Data(_));
    has_type(program, |ty| {
        program.sharing.holders_of(ty).is_none()
            && matches!(ty, Type::Table(index, entry) if index == domain && contains(entry, &is_monitored))
    })
}

/// Whether the order in which one instant call visits the servers can matter to the monitors. It cannot if all that
/// they observe of the call is grants to the caller, or releases, or revocations, or no change of a lock.
fn quorums_depend_on_order(program: &Program, id: ServiceId) -> bool {
    let mut all = program.codes.iter().flat_map(|it| &it.lines);
    let has_copies = all.any(|it| matches!(it, Instruction::Grant { joins: true, .. }));
    let mut calls = program.instant_broadcasts().filter(|it| it.service == id);
    calls.any(|call| {
        let has =
            |test: fn(&Instruction) -> bool| lines(program, program.callee(call).code).any(test);
        let changes = [
            has(|it| matches!(it, Instruction::Grant { .. })),
            has(|it| matches!(it, Instruction::Clear(_))),
            has(|it| matches!(it, Instruction::Revoke(_))),
        ];
        match changes.into_iter().filter(|it| *it).count() {
            0 => false,
            1 => {
                has_copies
                    || has(|it| match it {
                        Instruction::Grant { to, .. } => *to != Expr::Caller,
                        _ => matches!(it, Instruction::Read(_) | Instruction::Effect(..)),
                    })
            }
            _ => true,
        }
    })
}

/// Whether anything makes the servers of a service differ: each server stores its own protected data, the code names a server, or
/// a set or `first` exposes the order of the servers.
fn distinguishes_servers(program: &Program, id: ServiceId) -> bool {
    let is_server = |ty: &Type| matches!(ty, Type::Server(it) | Type::Table(Domain::Server(it), _) if *it == id);
    program
        .data
        .iter()
        .any(|it| it.service == id && it.server.is_some())
        || has_type(
            program,
            |ty| matches!(ty, Type::Set(member, _) if contains(member, &is_server)),
        )
        || names_server(program)
        || has_expr(
            program,
            |expr| matches!(expr, Expr::First(it, _) if contains(&it.ty, &is_server)),
        )
}

/// Whether the program names a server of any service. A call to the only server of a service does not count.
fn names_server(program: &Program) -> bool {
    let is_implicit = |line: &&Instruction| {
        matches!(line, Instruction::Call(call) | Instruction::Send(call)
            if program.services[call.service].servers == 1
                && matches!(call.to, CallTarget::One(Expr::Value(Literal::Server(_)))))
    };
    let all = program.codes.iter().flat_map(|it| &it.lines);
    count_literals(program, |it| matches!(it, Literal::Server(_))) > all.filter(is_implicit).count()
}

/// Whether a state can record an order of the servers: in the replies to an instant call that waits, in the numbers of
/// the ids that one call creates, or in the sequence numbers of the messages that they send.
fn orders_servers(program: &Program, id: ServiceId, service: &Service) -> bool {
    let mut operations = service.operations.iter();
    let is_ordered = operations
        .any(|it| it.waits || code_has_expr(program, it.code, |it| *it == Expr::FreshId))
        || lossy_calls(program).any(|call| call.service == id);
    let mut senders = program.network.links.iter().filter_map(|it| it.from.server);
    is_ordered && program.network.delay(id).is_none() || senders.any(|it| it.0 == id)
}

/// Whether all servers of a service have the same clock settings. In addition, code that runs for the service as a whole must not
/// read an inexact clock, because it would get the clock of the first server.
fn has_symmetric_clocks(program: &Program, id: ServiceId, service: &Service) -> bool {
    let (clocks, first) = (&program.adversary.clocks, ClockOwner::Server(id, 0));
    let actions = service
        .acts
        .iter()
        .filter(|it| !it.of_each_server)
        .map(|it| (it.code, Some(&it.condition)));
    let faults = service
        .faults
        .iter()
        .filter(|it| !it.of_each_server)
        .map(|it| (it.code, it.condition.as_ref()));
    let mut reads_clock = false;
    for (code, condition) in actions.chain(faults) {
        reads_clock |= code_has_expr(program, code, |it| *it == Expr::Now);
        if let Some(condition) = condition {
            reads_clock |= condition.subexpressions().any(|it| *it == Expr::Now);
        }
    }
    (1..service.servers).all(|it| clocks.are_alike(first, ClockOwner::Server(id, it)))
        && !(reads_clock && clocks.of(first).is_some())
}

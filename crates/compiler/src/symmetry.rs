//! Finds the clients and servers to which symmetry reduction applies.
//!
//! The conditions are syntactic, like those for Murphi's scalarsets: no member is named, no order among them
//! is observable, and faults and clocks treat them equally. They are sufficient, not necessary.

use fencepost_language::clocks::ClockOwner;
use fencepost_language::program::{
    Client, ClientId, Domain, Expr, Instruction, Literal, Machine, PauseTarget, Program, Service,
    ServiceId, Type,
};
use fencepost_language::resolve::visit::each_part;

use crate::inspect::{
    affects_others, code_has_expr, contains, has_expr, has_literal, has_type, lines,
};

/// The sets of two or more interchangeable clients. Each is alone on its node.
pub(crate) fn clients(program: &Program) -> Vec<Vec<ClientId>> {
    if distinguishes_clients(program) {
        return Vec::new();
    }
    let mut sets: Vec<Vec<ClientId>> = Vec::new();
    for (id, client) in (0..).zip(&program.clients) {
        let is_named = program
            .selected_property()
            .is_some_and(|it| it.named_clients.contains(&id));
        if program.inhabitants(client.node).count() == 1 && !is_named {
            match sets
                .iter_mut()
                .find(|set| are_equivalent(program, client, &program.clients[usize::from(set[0])]))
            {
                Some(set) => set.push(id),
                None => sets.push(vec![id]),
            }
        }
    }
    sets.retain(|set| set.len() > 1);
    sets
}

fn are_equivalent(program: &Program, a: &Client, b: &Client) -> bool {
    let adversary = &program.adversary;
    let both_or_neither =
        |of: &[Machine]| of.contains(&Machine::Node(a.node)) == of.contains(&Machine::Node(b.node));
    let targets = |it: &Client| {
        it.threads
            .clone()
            .map(PauseTarget::Thread)
            .chain([PauseTarget::Node(it.node)])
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

/// Whether a client is named, or a sorted set exposes their order. An id identifies its creator.
fn distinguishes_clients(program: &Program) -> bool {
    let has_client = |ty: &Type| contains(ty, &|it| matches!(it, Type::Client | Type::Id));
    has_literal(program, |it| matches!(it, Literal::Client(_)))
        || indexes_monitors(program, &Domain::Client)
        || has_type(
            program,
            |ty| matches!(ty, Type::Set(it, _) if matches!(**it, Type::Id | Type::Record(_)) && has_client(it)),
        )
        || has_expr(
            program,
            |expr| matches!(expr, Expr::First(it, _) if matches!(it.ty, Type::Set(..)) && has_client(&it.ty)),
        )
}

/// The services with interchangeable servers. A call visits them in order, so they must not interact.
pub(crate) fn services(program: &Program) -> Vec<ServiceId> {
    let is_symmetric = |(id, service): &(ServiceId, &Service)| {
        service.servers > 1
            && program
                .selected_property()
                .is_none_or(|it| !it.named_servers.contains(id))
            && !service
                .operations
                .iter()
                .any(|it| lines(program, it.code).any(affects_others))
            && !distinguishes_servers(program, *id, service)
            && !indexes_monitors(program, &Domain::Server(*id))
            && !quorums_depend_on_order(program, *id)
            && has_symmetric_clocks(program, *id, service)
    };
    (0..)
        .zip(&program.services)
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

/// Whether the order in which one call visits the servers decides which quorums form, or which forms first.
fn quorums_depend_on_order(program: &Program, id: ServiceId) -> bool {
    let servers = program.services[usize::from(id)].servers;
    let has_disjoint_quorums = program
        .locks
        .iter()
        .any(|it| it.service == id && it.quorum <= servers / 2);
    program.instant_broadcasts().filter(|it| it.service == id).any(|call| {
        let code = || lines(program, program.callee(call).code);
        let clears = code().any(|it| matches!(it, Instruction::Clear(_) | Instruction::Revoke(_)));
        code().any(|it| matches!(it, Instruction::Grant { to, .. } if clears || has_disjoint_quorums && *to != Expr::Caller))
    })
}

fn distinguishes_servers(program: &Program, id: ServiceId, service: &Service) -> bool {
    let is_server = |ty: &Type| *ty == Type::Server(id);
    let is_per_server = |ty: &Type| matches!(ty, Type::Table(Domain::Server(it), _) if *it == id);
    service
        .state
        .iter()
        .any(|it| contains(&it.ty, &is_per_server))
        || program
            .data
            .iter()
            .any(|it| it.service == id && it.server.is_some())
        || has_type(
            program,
            |ty| matches!(ty, Type::Set(member, _) if is_server(member)),
        )
        || has_literal(program, |it| matches!(it, Literal::Server(_)))
        || has_expr(
            program,
            |expr| matches!(expr, Expr::First(it, _) if contains(&it.ty, &is_server)),
        )
}

/// Code of the service as a whole must not read an inexact clock, because it would get the first server's.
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
            each_part(condition, &mut |it| reads_clock |= *it == Expr::Now);
        }
    }
    (1..service.servers).all(|it| clocks.are_alike(first, ClockOwner::Server(id, it)))
        && !(reads_clock && clocks.of(first).is_some())
}

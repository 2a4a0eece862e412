//! Who is interchangeable: because code cannot tell them apart, a search need not either.

use fencepost_language::clocks::ClockOwner;
use fencepost_language::program::{
    Domain, Expr, Instruction, Literal, Machine, PauseTarget, Place, Program, Service, Type,
    Variable,
};
use fencepost_language::resolve::visit::{each_expr, each_part};

/// Sets of clients that are interchangeable: copies of one kind, each alone on its node, about whom the
/// adversary has the same rules, and whom nothing names.
pub(super) fn clients(program: &Program) -> Vec<Vec<u8>> {
    if names_clients(program) {
        return Vec::new();
    }
    let mut sets: Vec<Vec<u8>> = Vec::new();
    for (number, client) in (0u8..).zip(&program.clients) {
        let is_alone = program
            .clients
            .iter()
            .filter(|other| other.node == client.node)
            .count()
            == 1;
        if !is_alone {
            continue;
        }
        let is_like = |set: &&mut Vec<u8>| {
            let other = set.first().copied().unwrap_or(number);
            let known = &program.clients[usize::from(other)];
            let (own, others) = (ClockOwner::Node(client.node), ClockOwner::Node(known.node));
            known.kind == client.kind
                && same_rules(program, other, number)
                && program.adversary.clocks.are_alike(own, others)
        };
        match sets.iter_mut().find(is_like) {
            Some(set) => set.push(number),
            None => sets.push(vec![number]),
        }
    }
    sets.retain(|set| set.len() > 1);
    sets
}

/// Whether the adversary may do the same to both.
fn same_rules(program: &Program, one: u8, other: u8) -> bool {
    let of = |client: u8, rule: usize| -> Vec<PauseTarget> {
        let known = &program.clients[usize::from(client)];
        // Threads by their number in the client, so that both can be compared.
        let mut of: Vec<PauseTarget> = program.adversary.pauses[rule]
            .of
            .iter()
            .filter_map(|of| match of {
                PauseTarget::Node(node) if *node == known.node => Some(PauseTarget::Node(0)),
                PauseTarget::Thread(thread) if known.threads.contains(thread) => {
                    Some(PauseTarget::Thread(*thread - known.threads.start))
                }
                PauseTarget::Node(_) | PauseTarget::Thread(_) => None,
            })
            .collect();
        of.sort();
        of
    };
    let node = |client: u8| Machine::Node(program.clients[usize::from(client)].node);
    let crash_alike = program
        .adversary
        .crashes
        .iter()
        .all(|rule| rule.of.contains(&node(one)) == rule.of.contains(&node(other)));
    let partitions = program.adversary.partition.iter();
    let part_alike = partitions
        .into_iter()
        .all(|rule| rule.of.contains(&node(one)) == rule.of.contains(&node(other)));
    crash_alike
        && part_alike
        && (0..program.adversary.pauses.len()).all(|rule| of(one, rule) == of(other, rule))
}

/// Services of several servers that are interchangeable: nothing names one, and what a call does at one
/// does not depend on what it did at another before.
pub(super) fn servers(program: &Program) -> Vec<u8> {
    (0u8..)
        .zip(&program.services)
        .filter(|(number, service)| {
            service.servers > 1
                && !service
                    .operations
                    .iter()
                    .any(|operation| meets_others(program, operation.code))
                && !tells_apart(program, *number, service)
                && have_like_clocks(program, *number, service)
        })
        .map(|(number, _)| number)
        .collect()
}

/// Whether the clocks of all servers can do the same, and what the service does as a whole reads none of
/// them: it would be the first server's.
fn have_like_clocks(program: &Program, number: u8, service: &Service) -> bool {
    let clocks = &program.adversary.clocks;
    let of = |server| ClockOwner::Server(number, server);
    let reads = |code: u16, condition: Option<&Expr>| {
        let mut found = false;
        let mut look = |expr: &Expr| found |= *expr == Expr::Now;
        condition
            .iter()
            .for_each(|condition| each_part(condition, &mut look));
        let lines = &program.codes[usize::from(code)].lines;
        lines.iter().for_each(|line| each_expr(line, &mut look));
        found
    };
    let acts = service.acts.iter().filter(|act| !act.of_each_server);
    let faults = service.faults.iter().filter(|fault| !fault.of_each_server);
    (1..service.servers).all(|server| clocks.are_alike(of(0), of(server)))
        && (clocks.of(of(0)).is_none()
            || !acts
                .into_iter()
                .any(|act| reads(act.code, Some(&act.condition)))
                && !faults
                    .into_iter()
                    .any(|fault| reads(fault.code, fault.condition.as_ref())))
}

/// Whether code of one server changes what others, executed after it in the same call, can look at.
fn meets_others(program: &Program, code: u16) -> bool {
    let is_shared =
        |place: &Place| matches!(place.base, fencepost_language::program::Base::Shared(_));
    program.codes[usize::from(code)]
        .lines
        .iter()
        .any(|line| match line {
            Instruction::Send(_) | Instruction::Notify { .. } | Instruction::Write(..) => true,
            Instruction::Set(place, _)
            | Instruction::Grant { place, .. }
            | Instruction::Clear(place)
            | Instruction::Revoke(place)
            | Instruction::Raise(place)
            | Instruction::StartTimer(place, _)
            | Instruction::Push(place, _)
            | Instruction::Remove(place, _) => is_shared(place),
            _ => false,
        })
}

fn tells_apart(program: &Program, number: u8, service: &Service) -> bool {
    let is_of = |domain: &Domain| *domain == Domain::Server(number);
    let own_tables = service
        .state
        .iter()
        .any(|variable| has_domain(&variable.ty, &is_of));
    let per_server = |data: &fencepost_language::program::DataField| {
        data.service == number && data.server.is_some()
    };
    own_tables
        || program.data.iter().any(per_server)
        || has_set(program, &|ty| *ty == Type::Server(number))
        || constants(program, &|value| matches!(value, Literal::Server(_)))
        || expressions(
            program,
            &|expr| matches!(expr, Expr::First(place, _) if contains(&place.ty, &|ty| *ty == Type::Server(number))),
        )
}

/// Whether a client is named, or an order of clients shows.
fn names_clients(program: &Program) -> bool {
    let is_client = |ty: &Type| matches!(ty, Type::Client | Type::Id);
    constants(program, &|value| matches!(value, Literal::Client(_)))
        || has_set(program, &|ty| {
            matches!(ty, Type::Id) || matches!(ty, Type::Record(_)) && contains(ty, &is_client)
        })
        || expressions(program, &|expr| match expr {
            Expr::First(place, _) => {
                matches!(&place.ty, Type::Set(member, _) if contains(member, &is_client))
            }
            _ => false,
        })
}

/// Whether there is a set whose members are such.
fn has_set(program: &Program, is_it: &dyn Fn(&Type) -> bool) -> bool {
    let is_set = |ty: &Type| matches!(ty, Type::Set(member, _) if is_it(member));
    variables(program).any(|variable| contains(&variable.ty, &is_set))
}

fn variables(program: &Program) -> impl Iterator<Item = &Variable> {
    let services = program
        .services
        .iter()
        .flat_map(|service| service.state.iter().chain(&service.shared));
    let kinds = program.kinds.iter().flat_map(|kind| &kind.state);
    let nodes = program.nodes.iter().flat_map(|node| &node.state);
    let locals = program.codes.iter().flat_map(|code| &code.locals);
    services.chain(kinds).chain(nodes).chain(locals)
}

/// Whether a type is such, or has such a part.
fn contains(ty: &Type, is_it: &dyn Fn(&Type) -> bool) -> bool {
    is_it(ty)
        || match ty {
            Type::Queue(member, _) | Type::Set(member, _) | Type::Table(_, member) => {
                contains(member, is_it)
            }
            Type::Record(fields) => fields.iter().any(|(_, ty)| contains(ty, is_it)),
            _ => false,
        }
}

fn has_domain(ty: &Type, is_it: &dyn Fn(&Domain) -> bool) -> bool {
    contains(
        ty,
        &|ty| matches!(ty, Type::Table(domain, _) if is_it(domain)),
    )
}

/// Whether there is such a constant anywhere.
fn constants(program: &Program, is_it: &dyn Fn(&Literal) -> bool) -> bool {
    variables(program).any(|variable| has_value(&variable.initial, is_it))
        || expressions(
            program,
            &|expr| matches!(expr, Expr::Value(value) if has_value(value, is_it)),
        )
}

fn has_value(value: &Literal, is_it: &dyn Fn(&Literal) -> bool) -> bool {
    is_it(value)
        || match value {
            Literal::Record(values) => values.iter().any(|value| has_value(value, is_it)),
            Literal::Each(value) => has_value(value, is_it),
            _ => false,
        }
}

/// Whether there is such an expression anywhere.
pub(super) fn expressions(program: &Program, is_it: &dyn Fn(&Expr) -> bool) -> bool {
    let mut found = false;
    program.each_expression(&mut |_, expr| found |= is_it(expr));
    found
}

/// Whether a domain stands anywhere: in a type, a binder, a choice.
pub(super) fn uses_domain(program: &Program, is_it: &dyn Fn(&Domain) -> bool) -> bool {
    let services = || program.services.iter();
    let binders = services()
        .flat_map(|service| service.acts.iter().flat_map(|act| &act.binders))
        .chain(
            services().flat_map(|service| service.faults.iter().flat_map(|fault| &fault.binders)),
        );
    variables(program).any(|variable| has_domain(&variable.ty, is_it))
        || binders.into_iter().any(is_it)
        || expressions(
            program,
            &|expr| matches!(expr, Expr::AnyOf(domain, _) if is_it(domain)),
        )
}

/// Whether a type stands anywhere in a variable.
pub(super) fn uses_type(program: &Program, is_it: &dyn Fn(&Type) -> bool) -> bool {
    variables(program).any(|variable| contains(&variable.ty, is_it))
}

//! Servers that always agree are one.
//!
//! If every call goes to all servers of a service, nothing is lost, and nothing tells one server from
//! another, then all do the same at the same time: one column of slots stands for all. The program
//! becomes one whose service has one server, and what counts answers or promises is scaled.

use std::sync::Arc;

use fencepost_language::program::{
    Base, Call, CallTarget, CodeId, Domain, Expr, Instruction, Machine, Place, Program, ReplyMode,
    Service, ServiceId, Type, Variable,
};
use fencepost_language::resolve::visit::each_expr;
use fencepost_semantics::property::can_come_twice;

use super::like::{uses_domain, uses_type};

/// The program with one server for all that agree, and how many each server stands for, by service.
pub(super) fn merged(program: &Arc<Program>) -> (Arc<Program>, Vec<u8>) {
    let agree: Vec<bool> = (0u8..)
        .zip(&program.services)
        .map(|(number, service)| service.servers > 1 && agrees(program, number, service))
        .collect();
    let weights: Vec<u8> = program
        .services
        .iter()
        .zip(&agree)
        .map(|(service, agree)| if *agree { service.servers } else { 1 })
        .collect();
    if !agree.contains(&true) {
        return (program.clone(), weights);
    }
    let mut merged = Program::clone(program);
    for (service, agree) in merged.services.iter_mut().zip(&agree) {
        if *agree {
            service.servers = 1;
        }
    }
    for lock in &mut merged.locks {
        let weight = weights[usize::from(lock.service)];
        lock.quorum = scaled(lock.quorum, weight);
    }
    for line in merged.codes.iter_mut().flat_map(|code| &mut code.lines) {
        if let Instruction::Call(call) | Instruction::Send(call) = line {
            call.enough = scaled(call.enough, weights[usize::from(call.service)]);
        }
    }
    (Arc::new(merged), weights)
}

/// So many of these servers are reached by one, or by none at all.
fn scaled(count: u8, servers: u8) -> u8 {
    match (count, servers) {
        (count, 1) => count,
        (0, _) => 0,
        (count, servers) if count <= servers => 1,
        _ => 2,
    }
}

/// Whether all servers of a service always hold the same.
fn agrees(program: &Program, number: ServiceId, service: &Service) -> bool {
    let domain = |domain: &Domain| *domain == Domain::Server(number);
    let has_acts = service.acts.iter().any(|act| act.of_each_server)
        || service
            .faults
            .iter()
            .any(|fault| fault.of_each_server && fault.budget != Some(0));
    // Each begins with a value of its own.
    let is_open = service.state.iter().any(Variable::is_open);
    !has_acts
        && !is_open
        && !program.adversary.can_restart(Machine::Server(number, 0))
        && !program.can_be_split(number)
        && !program
            .adversary
            .clocks
            .all
            .iter()
            .any(|clock| clock.of.is_of(number))
        && !program
            .adversary
            .losses
            .iter()
            .any(|rule| rule.service == number && rule.budget != Some(0))
        && !program.data.iter().any(|data| data.service == number)
        && !uses_domain(program, &domain)
        && !uses_type(program, &|ty| *ty == Type::Server(number))
        && calls(program)
            .filter(|call| call.service == number)
            .all(goes_to_all)
        && service
            .operations
            .iter()
            .all(|operation| !operation.waits && is_same_everywhere(program, operation.code))
        && service
            .operations
            .iter()
            .all(|operation| promises_once(program, operation.code))
        && other_codes(service)
            .into_iter()
            .all(|code| leaves_servers_alone(program, code))
}

fn calls(program: &Program) -> impl Iterator<Item = &Call> {
    program
        .codes
        .iter()
        .flat_map(|code| &code.lines)
        .filter_map(|line| match line {
            Instruction::Call(call) | Instruction::Send(call) => Some(call),
            _ => None,
        })
}

fn goes_to_all(call: &Call) -> bool {
    call.to == CallTarget::All && call.answer != ReplyMode::Each
}

/// Whether an operation does the same at every server that holds the same, one after the other: it makes
/// no choices, knows not where it is, and changes nothing that others see.
fn is_same_everywhere(program: &Program, code: CodeId) -> bool {
    program.codes[usize::from(code)].lines.iter().all(|line| {
        let mut is_same = true;
        each_expr(line, &mut |expr| {
            is_same &= !matches!(
                expr,
                Expr::MeServer | Expr::IsUp(_) | Expr::Pick(..) | Expr::AnyOf(..) | Expr::FreshId
            );
        });
        is_same && !changes_others(line)
    })
}

/// Whether an operation changes locks no more than once. A promise that is made and taken back at one server
/// before the next is asked never stands at several; made and taken back at all of them at once it would.
fn promises_once(program: &Program, code: CodeId) -> bool {
    let is_promise = |line: &Instruction| {
        set_place(line).is_some_and(|place| matches!(place.ty, Type::Grant(_)))
    };
    !can_come_twice(&program.codes[usize::from(code)], is_promise)
}

fn changes_others(line: &Instruction) -> bool {
    match line {
        Instruction::Either(_)
        | Instruction::Send(_)
        | Instruction::Call(_)
        | Instruction::Notify { .. }
        | Instruction::Read(_)
        | Instruction::Write(..)
        | Instruction::Wait { .. }
        | Instruction::WaitUntil(_)
        | Instruction::Effect(..) => true,
        line => set_place(line).is_some_and(|place| matches!(place.base, Base::Shared(_))),
    }
}

/// The place that a line changes.
fn set_place(line: &Instruction) -> Option<&Place> {
    match line {
        Instruction::Set(place, _)
        | Instruction::Grant { place, .. }
        | Instruction::Clear(place)
        | Instruction::Revoke(place)
        | Instruction::Raise(place)
        | Instruction::StartTimer(place, _)
        | Instruction::Push(place, _)
        | Instruction::Remove(place, _) => Some(place),
        _ => None,
    }
}

/// The code of acts and faults of the service as a whole.
fn other_codes(service: &Service) -> Vec<CodeId> {
    let acts = service.acts.iter().map(|act| act.code);
    let faults = service.faults.iter().map(|fault| fault.code);
    acts.chain(faults).collect()
}

/// Whether code changes nothing that each server has for itself.
fn leaves_servers_alone(program: &Program, code: CodeId) -> bool {
    let lines = &program.codes[usize::from(code)].lines;
    !lines
        .iter()
        .filter_map(set_place)
        .any(|place| matches!(place.base, Base::Server(_)))
        && !expressions_of(program, code, &|expr| matches!(expr, Expr::MeServer))
}

fn expressions_of(program: &Program, code: CodeId, is_it: &dyn Fn(&Expr) -> bool) -> bool {
    let mut found = false;
    for line in &program.codes[usize::from(code)].lines {
        each_expr(line, &mut |expr| found |= is_it(expr));
    }
    found
}

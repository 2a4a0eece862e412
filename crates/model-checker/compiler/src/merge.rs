//! Server merging: a source-to-source reduction that replaces replicas which always agree by one server.
//!
//! The argument is that of state machine replication: deterministic servers that start equal and receive
//! the same calls stay equal. So every fault that can hit a single server must be excluded in [`always_agree`].
//!
//! A service's *weight* is the number of original servers that each remaining server represents, so a weight of 1 leaves the service
//! unchanged. An *under-approximation* has only some of the model's executions, so it can find a violation but cannot prove anything.

use std::sync::Arc;

use fencepost_language::failed_calls::lossy_calls;
use fencepost_language::program::{
    Base, CallTarget, CodeId, Domain, Expr, Instruction, LossRule, Machine, Program, ReplyMode,
    Service, ServiceId, Type, Variable,
};
use fencepost_semantics::property::can_execute_twice;

use crate::inspect::{affects_others, code_has_expr, has_domain, has_type, lines};

/// The reduced program and, for each service, how many servers each remaining server represents.
pub(crate) fn merge_servers(program: &Arc<Program>) -> (Arc<Program>, Vec<u8>) {
    let weight = |(id, it): (ServiceId, &Service)| {
        if it.servers > 1 && always_agree(program, id, it) {
            it.servers
        } else {
            1
        }
    };
    let weights: Vec<u8> = program.services.iter_enumerated().map(weight).collect();
    if weights.iter().all(|it| *it == 1) {
        return (program.clone(), weights);
    }
    (Arc::new(merged(program, &weights)), weights)
}

/// An under-approximation, in which the servers of a service get each message at the same time, and so agree. It finds
/// most violations in far fewer states. `None` if no service can keep its servers in step.
#[must_use]
pub fn with_servers_in_step(program: &Program) -> Option<Program> {
    let weight = |(id, service): (ServiceId, &Service)| {
        // A message can be lost for all servers alike only if nothing limits the losses, and none is spared.
        let mut losses = program
            .adversary
            .losses
            .iter()
            .filter(|rule| rule.service == id);
        let can_lose_all =
            |rule: &LossRule| rule.budget.is_none() && program.network.delay(id).is_some();
        let counts_answers = |line: &Instruction| matches!(line, Instruction::Call(call) if call.service == id && call.answer == ReplyMode::Count);
        let is_possible = can_agree(program, id, service)
            && losses.all(|rule| rule.budget == Some(0) || can_lose_all(rule))
            && !program
                .codes
                .iter()
                .flat_map(|code| &code.lines)
                .any(counts_answers);
        if is_possible { service.servers } else { 1 }
    };
    let weights = Vec::from_iter(program.services.iter_enumerated().map(weight));
    let mut in_step = weights
        .iter()
        .any(|weight| *weight > 1)
        .then(|| merged(program, &weights))?;
    in_step.make_links().ok().map(|()| in_step)
}

fn merged(program: &Program, weights: &[u8]) -> Program {
    let mut merged = program.clone();
    for (service, weight) in merged.services.iter_mut().zip(weights) {
        service.servers /= weight;
    }
    for lock in &mut merged.locks {
        lock.quorum = lock.quorum.div_ceil(weights[usize::from(lock.service)]);
    }
    for line in merged.codes.iter_mut().flat_map(|code| &mut code.lines) {
        if let Instruction::Call(call) | Instruction::Send(call) = line {
            call.enough = call.enough.div_ceil(weights[usize::from(call.service)]);
        }
    }
    merged
}

/// Whether the servers of a service are equal in every execution, so that merging them is exact.
fn always_agree(program: &Program, id: ServiceId, service: &Service) -> bool {
    let mut losses = program.adversary.losses.iter();
    can_agree(program, id, service)
        && !losses.any(|rule| rule.service == id && rule.budget != Some(0))
        && lossy_calls(program).all(|call| call.service != id)
        && !service.operations.iter().any(|operation| operation.waits)
}

/// Whether the servers stay equal as long as each message reaches all of them, or none.
fn can_agree(program: &Program, id: ServiceId, service: &Service) -> bool {
    let adversary = &program.adversary;
    let can_diverge = service.acts.iter().any(|it| it.of_each_server)
        || service
            .faults
            .iter()
            .any(|it| it.of_each_server && it.budget != Some(0))
        || service.state.iter().any(Variable::is_open)
        || adversary.can_restart(Machine::Server(id, 0))
        || program.can_be_split(id)
        || adversary.clocks.all.iter().any(|it| it.of.is_of(id));
    let is_distinguished = program.data.iter().any(|it| it.service == id)
        || has_domain(program, &Domain::Server(id))
        || has_type(program, |ty| *ty == Type::Server(id));
    let is_broadcast = |line: &Instruction| match line {
        Instruction::Call(call) | Instruction::Send(call) if call.service == id => {
            call.to == CallTarget::All && call.answer != ReplyMode::Each
        }
        _ => true,
    };
    let mut service_code = service
        .acts
        .iter()
        .map(|it| it.code)
        .chain(service.faults.iter().map(|it| it.code));
    !can_diverge
        && !is_distinguished
        && program
            .codes
            .iter()
            .flat_map(|it| &it.lines)
            .all(is_broadcast)
        && service
            .operations
            .iter()
            .all(|it| is_replicable(program, it.code))
        && service_code.all(|code| {
            !lines(program, code)
                .flat_map(Instruction::written_places)
                .any(|it| matches!(it.base, Base::Server(_)))
                && !code_has_expr(program, code, |it| *it == Expr::MeServer)
        })
}

/// Whether running an operation at each server in turn is the same as running it at all of them simultaneously.
fn is_replicable(program: &Program, code: CodeId) -> bool {
    let varies = |it: &Expr| {
        matches!(
            it,
            Expr::MeServer | Expr::IsUp(_) | Expr::Pick(..) | Expr::AnyOf(..) | Expr::FreshId
        )
    };
    let is_visible = |it: &Instruction| {
        affects_others(it)
            || matches!(
                it,
                Instruction::Either(_)
                    | Instruction::Call(_)
                    | Instruction::Read(_)
                    | Instruction::Wait { .. }
                    | Instruction::WaitUntil(_)
                    | Instruction::Effect(..)
            )
    };
    // A grant that each server takes back before the next is called would form a quorum only when merged.
    let changes_lock = |it: &Instruction| {
        it.written_places()
            .any(|it| matches!(it.ty, Type::Grant(_)))
    };
    !code_has_expr(program, code, varies)
        && !lines(program, code).any(is_visible)
        && !can_execute_twice(&program.codes[code], changes_lock)
}

//! The number of values in a type and in the whole state.

use super::diagnostics::Diagnostics;
use super::env::{Env, Variable, declared, members};
use crate::program::{CodeId, Program, Type};
use crate::syntax::limits;

/// The number of values in a variable of this type, saturating.
pub(super) fn values(env: &Env<'_>, ty: &Type) -> usize {
    match ty {
        Type::Table(domain, entry) => values(env, entry).saturating_mul(members(env, domain)),
        Type::Queue(member, capacity) | Type::Set(member, capacity) => values(env, member)
            .saturating_mul(usize::from(*capacity))
            .saturating_add(1),
        Type::Record(fields) => fields
            .iter()
            .map(|(_, field)| values(env, field))
            .fold(0, usize::saturating_add)
            .max(1),
        _ => 1,
    }
}

/// Reports the variable or routine with which the state becomes too large.
pub(super) fn check_state(env: &Env<'_>, program: &Program, report: &mut Diagnostics) {
    let variables = declared(env)
        .into_iter()
        .map(|(source, variable, declared)| {
            (
                source,
                declared.span.clone(),
                values(env, &declared.ty) * owners(env, &variable),
            )
        });
    let locals = program.codes.iter().zip(0..=CodeId::MAX).map(|(code, id)| {
        let size: usize = code.locals.iter().map(|local| values(env, &local.ty)).sum();
        (
            code.source,
            code.spans.first().cloned().unwrap_or_default(),
            size.saturating_mul(activations(program, id)),
        )
    });
    let mut total = 0_usize;
    for (source, span, size) in variables.chain(locals) {
        total = total.saturating_add(size);
        report.source = Some(source);
        if !report.within(limits::STATE_SIZE, total, &span) {
            return;
        }
    }
}

/// How many copies of a routine's local variables can exist at once.
fn activations(program: &Program, code: CodeId) -> usize {
    for (id, service) in (0..).zip(&program.services) {
        if service
            .operations
            .iter()
            .any(|operation| operation.code == code && operation.waits)
        {
            let links = program
                .network
                .links
                .iter()
                .filter(|link| link.service == id);
            let in_flight: usize = links.map(|link| usize::from(link.room)).sum();
            return in_flight.max(program.threads.len() * usize::from(service.servers));
        }
    }
    program
        .threads
        .iter()
        .filter(|thread| thread.code == code)
        .count()
        .max(1)
}

/// How many servers or clients have a variable of their own.
pub(super) fn owners(env: &Env<'_>, variable: &Variable) -> usize {
    match variable {
        Variable::State(service, _) => env.services[*service].servers.into(),
        Variable::Client(kind, _) => {
            let clients = env.clients.iter().filter(|client| client.kind == *kind);
            clients.count()
        }
        _ => 1,
    }
}

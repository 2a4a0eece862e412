//! Counts the values in a type and in the whole state, and reports a model that exceeds the limits in `syntax/limits.rs`.
//!
//! A *routine* (or *code*) is the body of one thread, handler or operation. A *node* is a machine on which clients run. A *link*
//! holds the messages in flight on one connection. Before each error, `report.source` is set to the source text that the error's
//! span refers to.

use super::diagnostics::{Diagnostics, head};
use super::env::{Env, Variable, declared, innermost, members};
use crate::program::{CodeId, Program, ServiceId, Type};
use crate::syntax::ast::Item;
use crate::syntax::limits;

/// The number of single values that a variable of this type consists of. The result saturates instead of overflowing.
pub(super) fn values(env: &Env<'_>, ty: &Type) -> usize {
    match ty {
        Type::Table(domain, entry) => values(env, entry).saturating_mul(members(env, domain)),
        // A queue or a set counts one extra value, for its length.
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

/// Reports the first service, thread or node that exceeds its limit. Clients do not need a check of their own, because every valid
/// client has a thread.
pub(super) fn check_machines(env: &Env<'_>, report: &mut Diagnostics) {
    let decl = env.decl;
    if let Some(service) = decl.services.get(limits::SERVICES.max) {
        report.source = Some(service.source);
        report.exceed(limits::SERVICES, &(0..0));
    }
    let mut threads = env.clients.iter().flat_map(|client| {
        let source = env.kinds[client.kind].text.source;
        let items = decl.items(source).iter();
        items
            .filter(|item| matches!(item.node, Item::Thread { .. }))
            .map(move |item| (source, head(&item.span)))
    });
    if let Some((source, span)) = threads.nth(limits::THREADS.max) {
        report.source = Some(source);
        report.exceed(limits::THREADS, &span);
    }
    if let Some(node) = env.nodes.get(limits::NODES.max) {
        let node = decl.nodes.iter().find(|it| it.name == node.name);
        report.source = node.map(|it| it.source);
        report.exceed(limits::NODES, &(0..0));
    }
}

/// Reports the `grant` variable at which the number of promises exceeds its limit. A promise is one server's lease of one lock to
/// one client, and the monitors, which check the properties, keep a value for each promise.
pub(super) fn check_promises(env: &Env<'_>, program: &Program, report: &mut Diagnostics) {
    let mut total = 0;
    for (source, variable, declared) in declared(env) {
        // A lock whose longest lease is 0 is not counted.
        if let Type::Grant(first) = innermost(&declared.ty)
            && program.locks[*first].longest != Some(0)
        {
            total += env.lock_count(&declared.ty) * owners(env, &variable) * env.clients.len();
            report.source = Some(source);
            report.within(limits::PROMISES, total, &declared.span);
        }
    }
}

/// Replaces the versions of `data` variables by counters, if the search needs counters (see `transform/versions.rs`). A replay
/// always needs the counters, so they must be within the limits in any case.
pub(super) fn count_versions(env: &Env<'_>, program: &mut Program, report: &mut Diagnostics) {
    let (versioned, mut total) = (program.versioned_data(), program.classes.len());
    if versioned.is_empty() {
        return;
    }
    for (source, _, declared) in declared(env) {
        if let Type::Data(first) = innermost(&declared.ty) {
            total += usize::from(versioned.contains_key(first));
        }
        report.source = Some(source);
        if !report.within(limits::COUNTERS, total, &declared.span) {
            return;
        }
    }
    // Convert a copy, so that the limits are checked even if the search keeps the original program.
    let mut counted = program.clone();
    if let Err((source, span)) = counted.count_versions() {
        report.source = Some(source);
        report.exceed(limits::GENERATED_INSTRUCTIONS, &span);
    } else if program.needs_version_counters() {
        *program = counted;
    }
}

/// Reports that there are too many messages in flight, at the first request to `service`. That is the service for whose connections
/// (links) no message slots were left.
pub(super) fn report_links(program: &Program, service: ServiceId, report: &mut Diagnostics) {
    let request = program.codes.iter().find_map(|code| {
        let mut lines = code.lines.iter().zip(&code.spans);
        let (_, span) =
            lines.find(|(line, _)| line.request().is_some_and(|it| it.service == service))?;
        Some((code.source, span.clone()))
    });
    let (source, span) = request.unzip();
    report.source = source;
    report.exceed(limits::IN_FLIGHT, &span.unwrap_or_default());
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
    let locals = program.codes.iter_enumerated().map(|(id, code)| {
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
    // An operation that can wait has a copy for each request that may be waiting in it at the same time.
    for (id, service) in program.services.iter_enumerated() {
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
            // `room` is the number of messages that a link can hold.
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

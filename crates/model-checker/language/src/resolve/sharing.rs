//! Resolves the `at most` and `excluding` clauses of shared grants.
//!
//! A *shared grant* is a lock that several clients can hold together. `shared grant at most 2` is a semaphore with two permits.
//! `shared grant excluding writer` is the read side of a read-write lock, whose write side is the variable `writer`.

use fencepost_document::help::Help;
use fencepost_document::wording::quoted;

use super::diagnostics::Diagnostics;
use super::env::Env;
use super::type_exprs::{self, Owner};
use crate::program::{Domain, LockId, Type};
use crate::syntax::ast::{Declaration, Expr, TypeExpr, at};

/// Returns how many clients may hold a shared grant at the same time, or `None` for any other declaration. `usize::MAX` means no
/// limit.
pub(super) fn permits(
    env: &mut Env<'_>,
    service: usize,
    field: &Declaration,
    report: &mut Diagnostics,
) -> Option<usize> {
    let TypeExpr::SharedGrant { permits, excluding } = &field.ty.node else {
        return None;
    };
    if permits.is_none() && excluding.is_none() {
        report
            .error(
                &field.ty.span,
                "this shared grant needs `at most` or `excluding`, or it would never make a \
                 client wait",
            )
            .help(Help::replace(
                "write `{}` for a semaphore, or `{}` for a read lock",
                &["shared grant at most 2", "shared grant excluding writer"],
            ));
    }
    let limit = permits.as_ref().and_then(|expr| {
        let number = type_exprs::constant_number(env, &Owner::Service(service), expr, report)?;
        if number < 1 {
            report
                .error(
                    &expr.span,
                    format!("a shared grant cannot be limited to {number} holders"),
                )
                .help("the number after `at most` must be at least 1");
        }
        usize::try_from(number).ok()
    });
    Some(limit.unwrap_or(usize::MAX))
}

/// Records which lock each read lock of a service excludes. Tables are paired entry by entry.
pub(super) fn exclusions(env: &mut Env<'_>, service: usize, report: &mut Diagnostics) {
    for (_, field) in env.decl.state_fields(env.decl.services[service].source) {
        let TypeExpr::SharedGrant {
            excluding: Some(name),
            ..
        } = &field.ty.node
        else {
            continue;
        };
        let named = at(Expr::Name(name.node.clone()), name.span.clone());
        let (Some(own), Some((other, count))) = (
            env.lock(service, &field.name.node),
            type_exprs::named_lock(env, Some(service), &named, report),
        ) else {
            continue;
        };
        // This is true for a lock that is declared under `shared`, so that all servers have one copy of it. It is unrelated to
        // `shared grant`.
        let is_agreed = |lock: LockId| env.locks.get(lock).map(|it| it.shared);
        let both = format!("{} and {}", quoted(&field.name.node), quoted(&name.node));
        if own == other {
            report
                .error(&name.span, "a shared grant cannot exclude itself")
                .help("for a lock with only one holder, use the type `grant`");
        } else if env.sharing.excluded.get(&other) == Some(&own) {
            report
                .error(&name.span, format!("{both} already exclude each other"))
                .help(
                    "keep `excluding` on the lock that is used for reading, and give the other \
                     lock `at most`",
                );
        } else if indices(env, service, &field.name.node) != indices(env, service, &name.node) {
            report
                .error(&name.span, format!("{both} have different `per` clauses"))
                .help("give both the same `per` clause");
        } else if is_agreed(own) != is_agreed(other) {
            report
                .error(
                    &name.span,
                    format!(
                        "one of {both} is stored on each server, but the other is shared by all \
                         servers"
                    ),
                )
                .help("declare both under `state`, or both under `shared`");
        } else {
            let pairs = own.onwards().zip(other.onwards());
            env.sharing.excluded.extend(pairs.take(count));
        }
    }
}

/// The domains of a grant variable's `per` clauses.
fn indices<'e>(env: &'e Env<'_>, service: usize, name: &str) -> Vec<&'e Domain> {
    let mut ty = env
        .fields(service)
        .find(|it| it.name == name)
        .map(|it| &it.ty);
    let mut domains = Vec::new();
    while let Some(Type::Table(domain, row)) = ty.filter(|it| env.sharing.holders_of(it).is_none())
    {
        domains.push(domain);
        ty = Some(row);
    }
    domains
}

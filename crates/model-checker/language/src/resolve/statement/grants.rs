//! Lowers the statements that grant, release and revoke locks, and records the lengths of leases.
//!
//! A *grant* is a variable of a service that stores which client has a lock. A *shared grant* can have several holders, and has one
//! entry for each client. Assigning a grant makes a *promise*: the client has the lock for a certain time. In
//! `owner = caller for d promised p`, the server keeps the lock for `d`, but promises only `p`, to allow for clock drift.

use crate::program::{Domain, Expr, Instruction, Literal, LockId, PathStep, Place, Ticks, Type};
use crate::resolve::env::Variable;
use crate::resolve::lower::{Context, Lower, ResolvedPlace};
use crate::resolve::types::{Ty, type_name};
use crate::syntax::ast::{Expr as Ast, Span, SpannedExpr};

/// The `copy of`, `for` and `promised` clauses of a grant.
#[derive(Default)]
pub(super) struct Lease<'a> {
    /// Whether the statement has `copy of`, so that it replicates a running promise instead of making a new promise.
    joins: bool,
    length: Option<&'a SpannedExpr>,
    promised: Option<&'a SpannedExpr>,
}

impl<'a> Lease<'a> {
    pub(super) fn new(
        joins: bool,
        length: &'a Option<SpannedExpr>,
        promised: &'a Option<SpannedExpr>,
    ) -> Self {
        Lease {
            joins,
            length: length.as_ref(),
            promised: promised.as_ref(),
        }
    }
}

/// A client's field in a shared grant.
fn entry(holders: &Place, lock: LockId, client: Expr) -> Place {
    let mut entry = Place {
        ty: Type::Grant(lock),
        ..holders.clone()
    };
    entry.path.push(PathStep::Index(client, Domain::Client));
    entry
}

impl Lower<'_, '_> {
    /// Lowers an assignment to a grant without clauses. It clears the grant, or grants the lock until it is released.
    pub(super) fn set_grant(
        &mut self,
        found: ResolvedPlace,
        lock: LockId,
        value: &SpannedExpr,
        span: &Span,
    ) {
        if value.node == Ast::None {
            self.emit.line(Instruction::Clear(found.place), span);
            return;
        }
        if let Some(typed) = self.expected(value, &Type::Client) {
            self.emit_grant(found.place, lock, Some(typed.expr), &Lease::default(), span);
        }
    }

    /// Records the length of a lease and of its promise for the lock `first`. A `length` of `None` never expires, and `promised`
    /// defaults to `length`.
    pub(super) fn promised(
        &mut self,
        first: LockId,
        length: Option<Ticks>,
        promised: Option<Ticks>,
    ) {
        if self.dead {
            return;
        }
        let longest = promised.or(length);
        for (list, ticks) in [
            (&mut self.env.lengths, length),
            (&mut self.env.promises, longest),
        ] {
            if let Some(known) = list.get_mut(usize::from(first)) {
                // `known` is the longest time so far, and whether any lease or promise never expires.
                let new = match ticks {
                    Some(ticks) => (known.0.max(ticks), known.1),
                    None => (known.0, true),
                };
                self.env.changed |= new != *known;
                *known = new;
            }
        }
    }

    pub(super) fn grant(
        &mut self,
        target: &SpannedExpr,
        to: &SpannedExpr,
        lease: &Lease<'_>,
        span: &Span,
    ) {
        // The parser turns `push c to readers for d` into a grant of `readers[c]`. Only then do the index and the grantee have the
        // same span.
        if let Ast::Index(holders, client) = &target.node
            && client.span == to.span
        {
            if let Some(found) = self.place(holders) {
                self.push_grant(&found, holders, to, lease, span);
            }
        } else if let Some(found) = self.target(target)
            && let Some(lock) = self.grant_field(&found, target)
        {
            let to = self.expected(to, &Type::Client).map(|it| it.expr);
            self.emit_grant(found.place, lock, to, lease, span);
        }
    }

    pub(super) fn push_grant(
        &mut self,
        found: &ResolvedPlace,
        target: &SpannedExpr,
        to: &SpannedExpr,
        lease: &Lease<'_>,
        span: &Span,
    ) {
        let Some(lock) = self.env.sharing.holders_of(&found.place.ty) else {
            self.report
                .error(
                    &target.span,
                    "`push` can only grant a lease on a shared grant",
                )
                .help(
                    "declare the variable as a `shared grant`, or leave out `for`, `promised` \
                     and `copy of`",
                );
            return;
        };
        if let Some(to) = self.deterministic(to, &Type::Client) {
            self.emit_grant(
                entry(&found.place, lock, to.clone()),
                lock,
                Some(to),
                lease,
                span,
            );
        }
    }

    /// Lowers `remove client from holders` for a shared grant.
    pub(super) fn remove_grant(
        &mut self,
        holders: &Place,
        lock: LockId,
        client: &SpannedExpr,
        span: &Span,
    ) {
        let Some(client) = self.deterministic(client, &Type::Client) else {
            return;
        };
        let end = self.emit.mark();
        // Clearing a free entry ends the caller's promise, so the free entries of other clients are skipped.
        if client != Expr::Caller {
            let mut applies = Expr::In(Box::new(client.clone()), holders.clone());
            if !self.require_deterministic(&applies, span) {
                return;
            }
            if let Context::Operation(..) = self.context {
                let is_caller = Expr::Is(Box::new(client.clone()), Box::new(Expr::Caller));
                applies = Expr::Or(Box::new(is_caller), Box::new(applies));
            }
            self.emit.line(Instruction::Branch(applies, end), &(0..0));
        }
        self.emit
            .line(Instruction::Clear(entry(holders, lock, client)), span);
        self.emit.place(end);
    }

    /// `to` is `None` after an error. The clauses are still checked.
    fn emit_grant(
        &mut self,
        place: Place,
        lock: LockId,
        to: Option<Expr>,
        lease: &Lease<'_>,
        span: &Span,
    ) {
        let Lease {
            joins,
            length,
            promised,
        } = *lease;
        if let Some(promise) = promised.or(length.filter(|_| !joins))
            && self.measured(promise).is_some()
        {
            self.unsupported(
                &promise.span,
                "granting a new lease whose length is `left of …`",
                "write `copy of` before the holder to replicate an existing lease, or add \
                 `promised` with a constant",
            );
            return;
        }
        // `length` and `ahead` are the lease and the promise, each as its expression and its largest possible value.
        let length = match length.map(|length| self.lease_length(length)) {
            Some(None) => return,
            other => other.flatten(),
        };
        let ahead = match promised.map(|promised| self.lease_length(promised)) {
            Some(None) => return,
            other => other.flatten(),
        };
        let Some(to) = to else {
            return;
        };
        if let (Some((_, kept)), Some((Expr::Value(Literal::Number(_)), promised_ticks)), Some(at)) =
            (&length, &ahead, promised)
            && promised_ticks > kept
        {
            self.report.error(
                &at.span,
                match self.env.durations {
                    Some(_) => "the promised duration is longer than the lease".to_string(),
                    None => format!(
                        "{promised_ticks} ticks are promised, but the lease lasts at most {kept}"
                    ),
                },
            );
        }
        let ticks = |one: &Option<(Expr, Ticks)>| one.as_ref().map(|(_, max)| *max);
        self.promised(lock, ticks(&length), ticks(&ahead));
        let line = Instruction::Grant {
            place,
            to,
            length: length.map(|(value, _)| value),
            promised: ahead.map(|(value, _)| value),
            joins,
        };
        self.emit.line(line, span);
    }

    /// Lowers the length of a lease to its expression and its largest possible value. Zero is rejected, because it would make proofs
    /// vacuous.
    pub(super) fn lease_length(&mut self, expr: &SpannedExpr) -> Option<(Expr, Ticks)> {
        let ticks = self.length_or_remainder(expr)?;
        if self.env.growing.is_none() && !matches!(ticks.0, Expr::Value(_)) {
            self.duration_grows(&expr.span);
        }
        if ticks.0 == Expr::Value(Literal::Number(0)) && !self.dead {
            let (zero, min) = if self.is_timed() {
                ("0 s", "a positive duration")
            } else {
                ("0 ticks", "at least 1 tick")
            };
            self.report
                .error(&expr.span, format!("a lease cannot last {zero}"))
                .help(format!(
                    "use {min}, or leave out `for` to grant the lock until it is released"
                ));
            return None;
        }
        Some(ticks)
    }

    fn grant_field(&mut self, found: &ResolvedPlace, target: &SpannedExpr) -> Option<LockId> {
        match found.ty {
            Ty::Is(Type::Grant(lock)) => Some(lock),
            Ty::Is(ref ty) if self.env.sharing.holders_of(ty).is_some() => {
                self.report
                    .error(
                        &target.span,
                        "a shared grant can have several holders, so this statement must say \
                         which holder it means",
                    )
                    .help("name the client, as in `revoke readers[c]`");
                None
            }
            Ty::Is(ref ty) => {
                let words = type_name(ty);
                self.report
                    .error(&target.span, format!("this is {words}, not a grant"))
                    .note(
                        "this statement needs a variable of the type `grant`; to start a timer, \
                         write for example `start t for 3`",
                    );
                None
            }
            Ty::Unknown | Ty::None => {
                if matches!(found.variable, Some(Variable::Local(..))) {
                    self.report
                        .error(&target.span, "this name is not declared as a grant")
                        .help("declare it under `state`, as in `owner: grant`");
                }
                None
            }
        }
    }

    pub(super) fn revoke(&mut self, target: &SpannedExpr, span: &Span) {
        if self.in_service("revoke", span)
            && let Some(found) = self.variable_to_assign(target)
            && self.grant_field(&found, target).is_some()
        {
            self.emit.line(Instruction::Revoke(found.place), span);
        }
    }
}

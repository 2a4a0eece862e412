//! Lowers the statements that grant, release and revoke locks, recording lease lengths.

use crate::ast::{Expr as Ast, Span, SpannedExpr};
use crate::program::{Expr, Instruction, Literal, LockId, Ticks, Type};
use crate::resolve::env::Variable;
use crate::resolve::lower::{Lower, ResolvedPlace};
use crate::resolve::types::{Ty, type_name};

impl Lower<'_, '_> {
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
            self.promised(lock, None, None);
            let line = Instruction::Grant {
                place: found.place,
                to: typed.expr,
                length: None,
                promised: None,
                joins: false,
            };
            self.emit.line(line, span);
        }
    }

    /// Records a lease length; `None` never expires.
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
        joins: bool,
        length: Option<&SpannedExpr>,
        promised: Option<&SpannedExpr>,
        span: &Span,
    ) {
        let Some((found, lock)) = self.grant_field(target) else {
            return;
        };
        let to = self.expected(to, &Type::Client);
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
        if let (Some((_, kept)), Some((Expr::Value(Literal::Number(_)), said)), Some(at)) =
            (&length, &ahead, promised)
            && said > kept
        {
            self.report.error(
                &at.span,
                match self.env.durations {
                    Some(_) => "the promised duration is longer than the lease".to_string(),
                    None => format!(
                        "{said} ticks are promised, and the lock is kept for {kept} at most"
                    ),
                },
            );
        }
        let ticks = |one: &Option<(Expr, Ticks)>| one.as_ref().map(|(_, most)| *most);
        self.promised(lock, ticks(&length), ticks(&ahead));
        let line = Instruction::Grant {
            place: found.place,
            to: to.expr,
            length: length.map(|(value, _)| value),
            promised: ahead.map(|(value, _)| value),
            joins,
        };
        self.emit.line(line, span);
    }

    /// A lease length. Zero is rejected, because it would make proofs vacuous.
    pub(super) fn lease_length(&mut self, expr: &SpannedExpr) -> Option<(Expr, Ticks)> {
        let ticks = self.ticks(expr)?;
        if self.env.growing.is_none() && !matches!(ticks.0, Expr::Value(_)) {
            self.env.growing = Some((None, self.report.source, expr.span.clone()));
        }
        if ticks.0 == Expr::Value(Literal::Number(0)) && !self.dead {
            let (zero, least) = match self.is_timed() {
                true => ("0 s", "a positive duration"),
                false => ("0 ticks", "at least 1 tick"),
            };
            self.report
                .error(&expr.span, format!("a lease cannot last {zero}"))
                .help(format!(
                    "use {least}; without `for` it lasts until released"
                ));
            return None;
        }
        Some(ticks)
    }

    pub(super) fn grant_field(&mut self, target: &SpannedExpr) -> Option<(ResolvedPlace, LockId)> {
        let found = self.target(target)?;
        match found.ty {
            Ty::Is(Type::Grant(lock)) => Some((found, lock)),
            Ty::Is(ref ty) => {
                let words = type_name(ty);
                self.report
                    .error(&target.span, format!("this is {words}, not a grant"))
                    .note("only a lock is set for a time; a timer is started: `start t for 3`");
                None
            }
            Ty::Unknown | Ty::None => {
                if matches!(found.variable, Some(Variable::Local(..))) {
                    self.report
                        .error(&target.span, "no grant of this name is declared")
                        .help("declare it: `owner: grant`");
                }
                None
            }
        }
    }

    pub(super) fn revoke(&mut self, target: &SpannedExpr, span: &Span) {
        if self.in_service("revoke", span)
            && let Some((found, _)) = self.grant_field(target)
        {
            self.emit.line(Instruction::Revoke(found.place), span);
        }
    }
}

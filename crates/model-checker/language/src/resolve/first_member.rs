//! Resolves the fields of `first of q`, and of the other expressions that select a member of a collection.
//!
//! A *place* is a variable, or a part of a variable. A field can only be read from a place, so the selected member must become a
//! place. To *hoist* an expression is to evaluate it into a temporary variable before the statement that uses it.

use super::env::Part;
use super::lower::{Context, Lower, ResolvedPlace};
use super::types::Ty;
use crate::program::{Base, Instruction, PathStep, Type};
use crate::syntax::ast::{Domain, Expr, Pick, Spanned, SpannedExpr, at};

impl Lower<'_, '_> {
    /// The member that `pick` selects, as a place to read.
    pub(super) fn member(&mut self, pick: &Pick, expr: &SpannedExpr) -> Option<ResolvedPlace> {
        if let Some(field) = self.as_field_of_first(expr) {
            return self.place_to_read(&field);
        }
        let found = match unconditional_first(pick) {
            Some(queue) => self.first_member(queue),
            None => self.hoisted_member(expr),
        };
        Some(ResolvedPlace {
            is_copy: true,
            ..found?
        })
    }

    /// The first member as a part of the queue itself. It needs no temporary variable, so guards and properties can read it too.
    fn first_member(&mut self, queue: &SpannedExpr) -> Option<ResolvedPlace> {
        let found = self.place_to_read(queue)?;
        let Type::Queue(member, _) = found.ty.known()?.clone() else {
            self.report
                .error(&queue.span, "only a queue has a first member")
                .help("to pick an arbitrary member of a set, write `any p in s`");
            return None;
        };
        Some(found.narrowed(PathStep::Field(0), Part::Member, *member))
    }

    /// A temporary that receives the member before the statement.
    fn hoisted_member(&mut self, expr: &SpannedExpr) -> Option<ResolvedPlace> {
        // Where calls cannot be hoisted, the expression is evaluated conditionally or repeatedly.
        if self.no_calls.is_some() || self.context == Context::Property {
            self.report
                .error(&expr.span, "a field of this member cannot be read here; only `(first of q).field` is \
                     allowed")
                .help("assign the member to a variable on an earlier line, or test the field after `where`");
            return None;
        }
        let member = self.expr(expr, None);
        let local = self.temporary("selected member", Some(member.ty.known()?.clone()));
        let found = self.found(Base::Local(local));
        let line = Instruction::Set(found.place.clone(), member.expr);
        self.emit.line(line, &expr.span);
        Some(found)
    }

    /// Rewrites `first of q.owner` as `(first of q).owner`, if `q` is the queue. The parser has taken `q.owner` to be the queue.
    pub(super) fn as_field_of_first(&mut self, expr: &SpannedExpr) -> Option<SpannedExpr> {
        let Expr::Pick(pick) = &expr.node else {
            return None;
        };
        self.regrouped(unconditional_first(pick)?, expr.span.start)
    }

    /// Applies `first of` to the queue within `place` that a field follows.
    fn regrouped(&mut self, place: &SpannedExpr, start: usize) -> Option<SpannedExpr> {
        let node = match &place.node {
            Expr::Index(base, index) => {
                Expr::Index(Box::new(self.regrouped(base, start)?), index.clone())
            }
            Expr::Field(base, field) => {
                let record = self.regrouped(base, start).or_else(|| {
                    self.is_queue(base)
                        .then(|| at(first_of(base), start..base.span.end))
                });
                Expr::Field(Box::new(record?), field.clone())
            }
            _ => return None,
        };
        let span = start..place.span.end;
        Some(Spanned { node, span })
    }

    fn is_queue(&mut self, expr: &SpannedExpr) -> bool {
        let ty = self.tentatively(|it| it.place_to_read(expr).map_or(Ty::Unknown, |it| it.ty));
        matches!(ty, Ty::Is(Type::Queue(..)))
    }
}

/// The `q` of `first of q`.
fn unconditional_first(pick: &Pick) -> Option<&SpannedExpr> {
    match &pick.over {
        Domain::Members(queue) if pick.first && pick.condition.is_none() => Some(queue),
        _ => None,
    }
}

fn first_of(queue: &SpannedExpr) -> Expr {
    Expr::Pick(Box::new(Pick {
        first: true,
        binder: None,
        over: Domain::Members(queue.clone()),
        condition: None,
    }))
}

//! Records the line at which an inferred range grows, so that the error in `growth` can show it.
//!
//! The resolver infers the ranges of undeclared variables and the lengths of timers in repeated passes over the code. If a range
//! never stops growing, the error can show only one line, which is kept in `env.growing`. A *recurrence*, which computes a
//! variable from itself as in `n = n + 1`, is preferred, because other ranges may grow only as its consequence.

use super::env::Variable;
use super::growth::{GrowingLocal, Growth};
use super::lower::{Lower, ResolvedPlace};
use crate::program::Expr;
use crate::syntax::ast::Span;

impl Lower<'_, '_> {
    /// Records that a timer or a lease may have become longer.
    pub(super) fn duration_grows(&mut self, span: &Span) {
        if !self.env.growing.as_ref().is_some_and(Growth::is_recurrence) {
            self.env.growing = Some(Growth {
                source: self.report.source,
                span: span.clone(),
                local: None,
            });
        }
    }

    /// Records that an assignment of a number has widened the type of its target.
    pub(super) fn number_grows(
        &mut self,
        found: &ResolvedPlace,
        target_span: &Span,
        value: &Expr,
        value_span: &Span,
    ) {
        let (Some(Variable::Local(_, name)), Some(ty)) = (&found.variable, found.ty.known()) else {
            return;
        };
        let is_recurrence = value
            .subexpressions()
            .any(|part| matches!(part, Expr::Load(place) if place.base == found.place.base));
        let earlier = self.env.growing.as_ref();
        // Keep the line that was recorded earlier, unless only the new line is a recurrence.
        if earlier.is_none_or(|earlier| is_recurrence && !earlier.is_recurrence()) {
            self.env.growing = Some(Growth {
                source: self.report.source,
                span: target_span.clone(),
                local: Some(GrowingLocal {
                    name: name.clone(),
                    ty: ty.clone(),
                    // The error quotes the value only if the whole variable is assigned, and not one of its fields or entries.
                    recurrence: (is_recurrence && found.parts.is_empty())
                        .then(|| self.written(value_span).to_string()),
                }),
            });
        }
    }
}

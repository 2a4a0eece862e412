//! The error for a range that grows in every pass of inference, and the choice of the line that it shows.

use fencepost_document::help::{Change, Help};
use fencepost_document::wording::quoted;

use super::diagnostics::Diagnostics;
use super::env::Variable;
use super::lower::{Lower, ResolvedPlace};
use super::types::{can_be_none, how_to_avoid_none};
use crate::program::{Expr, Type};
use crate::syntax::ast::Span;

/// A line that has widened a range in the current pass.
#[derive(Default)]
pub(super) struct Growth {
    source: Option<u16>,
    span: Span,
    /// `None` for the length of a timer or a lease.
    local: Option<GrowingLocal>,
}

struct GrowingLocal {
    name: String,
    ty: Type,
    /// The text of the assigned value, if it is computed from this local.
    recurrence: Option<String>,
}

impl Growth {
    /// Whether the line computes a local from itself. Other ranges may only grow with that one.
    fn is_recurrence(&self) -> bool {
        let local = self.local.as_ref();
        local.is_some_and(|local| local.recurrence.is_some())
    }

    pub(super) fn report(self, report: &mut Diagnostics) {
        report.source = self.source;
        let Some(GrowingLocal {
            name,
            ty,
            recurrence,
        }) = self.local
        else {
            report
                .error(&self.span, "cannot infer a bound for this duration")
                .help("compute it in a variable that is declared with a bound, such as `0..9`");
            return;
        };
        let title = format!("cannot infer a bound for {}", quoted(&name));
        let mut error = report.error(&self.span, title);
        let mut declare = "declare it with a bound under `state`: `{}`".to_string();
        if let Some(value) = recurrence {
            error = error
                .note("the range of an undeclared variable covers all its assignments, so it cannot be computed from itself")
                .help(format!("to compute one new value, give that another name: `new-{name} = {value}`"));
            declare.insert_str(0, "to keep counting, ");
        }
        let declaration = format!("{name}: 0..9");
        error = error.help(Help::new(Change::Declare, &declare, &[&declaration]));
        if let Some(help) = how_to_avoid_none(&ty).filter(|_| can_be_none(&ty)) {
            error.help(help);
        }
    }
}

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
        if earlier.is_none_or(|earlier| is_recurrence && !earlier.is_recurrence()) {
            self.env.growing = Some(Growth {
                source: self.report.source,
                span: target_span.clone(),
                local: Some(GrowingLocal {
                    name: name.clone(),
                    ty: ty.clone(),
                    recurrence: (is_recurrence && found.parts.is_empty())
                        .then(|| self.written(value_span).to_string()),
                }),
            });
        }
    }
}

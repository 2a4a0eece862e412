//! The error for a variable or duration that has no bound, because its range grows in every pass of type inference.

use fencepost_document::help::{Change, Help};
use fencepost_document::wording::quoted;

use super::diagnostics::Diagnostics;
use super::types::{can_be_none, how_to_avoid_none};
use crate::program::Type;
use crate::syntax::ast::Span;

/// A line that has widened a range in the current pass.
#[derive(Default)]
pub(super) struct Growth {
    pub source: Option<u16>,
    pub span: Span,
    /// `None` for the length of a timer or a lease.
    pub local: Option<GrowingLocal>,
}

pub(super) struct GrowingLocal {
    pub name: String,
    pub ty: Type,
    /// The text of the assigned value, if it is computed from this local.
    pub recurrence: Option<String>,
}

impl Growth {
    /// Whether the line computes a local from itself. Other ranges may only grow with that one.
    pub(super) fn is_recurrence(&self) -> bool {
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
                .error(&self.span, "Fencepost cannot work out an upper limit for this duration")
                .help("compute the duration in a variable that is declared with a range, such as \
                     `0..9`");
            return;
        };
        let title = format!("Fencepost cannot work out the range of {}", quoted(&name));
        let mut error = report.error(&self.span, title);
        let mut declare = "declare it with a range under `state`: `{}`".to_string();
        if let Some(value) = recurrence {
            error = error
                .note("the range of an undeclared variable is derived from the values that are \
                     assigned to it, so the variable cannot be computed from itself")
                .help(format!("if you need the new value only once, give it another name: \
                         `new-{name} = {value}`"));
            declare.insert_str(0, "to keep counting, ");
        }
        let declaration = format!("{name}: 0..9");
        error = error.help(Help::new(Change::Declare, &declare, &[&declaration]));
        if let Some(help) = how_to_avoid_none(&ty).filter(|_| can_be_none(&ty)) {
            error.help(help);
        }
    }
}

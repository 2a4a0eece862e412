//! Reports the error for a variable or a duration whose range does not have a bound.
//!
//! The range of an undeclared local variable is inferred from the values that are assigned to it. The resolver goes over the code
//! in repeated *passes* until no range changes. With a line such as `n = n + 1`, the range grows in every pass, so inference never
//! finishes. A line that computes a variable from itself is called a *recurrence*.

use fencepost_document::help::{Change, Help};
use fencepost_document::wording::quoted;

use super::diagnostics::Diagnostics;
use super::types::{can_be_none, how_to_avoid_none};
use crate::program::Type;
use crate::syntax::ast::Span;

/// A line that has widened a range in the current pass.
#[derive(Default)]
pub(super) struct Growth {
    /// The index of the source text that contains the line.
    pub source: Option<u16>,
    pub span: Span,
    /// The local variable whose range has grown, or `None` if the length of a timer or a lease has grown.
    pub local: Option<GrowingLocal>,
}

pub(super) struct GrowingLocal {
    pub name: String,
    pub ty: Type,
    /// The text of the assigned value, if it is computed from this local.
    pub recurrence: Option<String>,
}

impl Growth {
    /// Whether the line computes a local variable from itself. Other ranges may be growing only because they depend on that
    /// variable.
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
                .error(
                    &self.span,
                    "Fencepost cannot work out an upper limit for this duration",
                )
                .help(
                    "compute the duration in a variable that is declared with a range, such as \
                     `0..9`",
                );
            return;
        };
        let title = format!("Fencepost cannot work out the range of {}", quoted(&name));
        let mut error = report.error(&self.span, title);
        let mut declare = "declare it with a range under `state`: `{}`".to_string();
        if let Some(value) = recurrence {
            error = error
                .note(
                    "the range of an undeclared variable is derived from the values that are \
                     assigned to it, so the variable cannot be computed from itself",
                )
                .help(format!(
                    "if you need the new value only once, give it another name: \
                         `new-{name} = {value}`"
                ));
            declare.insert_str(0, "to keep counting, ");
        }
        let declaration = format!("{name}: 0..9");
        error = error.help(Help::new(Change::Declare, &declare, &[&declaration]));
        if let Some(help) = how_to_avoid_none(&ty).filter(|_| can_be_none(&ty)) {
            error.help(help);
        }
    }
}

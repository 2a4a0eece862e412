//! The released entry points, whose diagnostics have their help as plain text.

use crate::program::Program;
use crate::resolve::declaration::{LocatedDiagnostic, ModelDecl};
use crate::syntax::ast::{Code, Span};
use crate::syntax::diagnostic;

/// An error in a code text.
pub type Diagnostic = diagnostic::Diagnostic<String>;

/// A diagnostic with the source or declaration that it refers to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Located {
    /// The code text: a position in [`ModelDecl::sources`]. `None` if it is not about code.
    pub source: Option<u16>,
    /// The error, whose span refers to `source`.
    pub diagnostic: Diagnostic,
    /// A secondary span in the same source, with its label.
    pub beside: Option<(Span, String)>,
    /// The `place` of the declaration at fault.
    pub parameter: Option<u32>,
}

/// As [`crate::parse`].
pub fn parse(text: &str) -> (Code, Vec<Diagnostic>) {
    let (code, errors) = crate::parse(text);
    (code, errors.into_iter().map(plain).collect())
}

/// As [`crate::format()`].
pub fn format(text: &str) -> Result<String, Vec<Diagnostic>> {
    crate::format(text).map_err(|errors| errors.into_iter().map(plain).collect())
}

/// As [`crate::resolve()`].
pub fn resolve(model: &ModelDecl) -> Result<Program, Vec<Located>> {
    let located = |it: LocatedDiagnostic| Located {
        source: it.source,
        diagnostic: plain(it.diagnostic),
        beside: it.beside,
        parameter: it.parameter,
    };
    crate::resolve(model).map_err(|errors| errors.into_iter().map(located).collect())
}

fn plain(error: diagnostic::Diagnostic) -> Diagnostic {
    Diagnostic {
        notes: error.notes,
        help: error.help.into_iter().map(|it| it.text).collect(),
        ..Diagnostic::new(error.span, error.title, error.label)
    }
}

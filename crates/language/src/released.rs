//! The released entry points, whose diagnostics have their help as plain text.

use crate::program::Program;
use crate::resolve::declaration::{LocatedDiagnostic, ModelDecl};
use crate::syntax::ast::Code;
use crate::syntax::diagnostic;

/// An error in a code text.
pub type Diagnostic = diagnostic::Diagnostic<String>;

/// A diagnostic with the source or declaration that it refers to.
pub type Located = LocatedDiagnostic<String>;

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

//! Names a place in the code of a model.

use fencepost_language::syntax::ast::Span;
use fencepost_loader::Source;
use fencepost_trace::escape::printable;

/// "file:line".
pub(crate) fn place(source: &Source, span: &Span) -> String {
    let (line, _) = source.line_and_column(span);
    format!("{}:{line}", printable(source.origin()))
}

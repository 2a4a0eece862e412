//! Names a place in the code of a model.

use fencepost_language::syntax::ast::Span;
use fencepost_loader::Source;
use fencepost_loader::origin::line_number;
use fencepost_trace::escape::printable;

/// "file:line", or the line in the output of the command that expands a short form.
pub fn place(source: &Source, span: &Span) -> String {
    if source.is_expansion() {
        return printable(&format!("line {}", line_number(source, span)));
    }
    let (line, _) = source.line_and_column(span);
    format!("{}:{line}", printable(source.origin()))
}

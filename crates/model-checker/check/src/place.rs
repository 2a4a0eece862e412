//! Names a place in the code of a model.
//!
//! A *short form* is a model file that has settings instead of code. Its code is generated, so a
//! line of that code does not exist in the user's file.

use fencepost_language::program::{CodeId, Pc};
use fencepost_language::syntax::ast::Span;
use fencepost_loader::origin::line_number;
use fencepost_loader::{Model, Source};
use fencepost_trace::escape::printable;

/// Returns "file:line". For a short form, returns the line in the output of the command that
/// expands the short form into code.
pub fn place(source: &Source, span: &Span) -> String {
    if source.is_expansion() {
        return printable(&format!("line {}", line_number(source, span)));
    }
    let (line, _) = source.line_and_column(span);
    format!("{}:{line}", printable(source.origin()))
}

/// Returns the location of an instruction and the text of its source line, without a comment. `pc`
/// is the index of the instruction in `code`.
pub fn source_line(model: &Model, code: CodeId, pc: Pc) -> (String, String) {
    let code = &model.program.codes[code];
    let Some(source) = model.sources.get(usize::from(code.source)) else {
        return (code.name.clone(), String::new());
    };
    let span = code.spans.get(usize::from(pc)).cloned().unwrap_or_default();

    let before = source.code().get(..span.start).unwrap_or_default();
    let begin = before.rfind('\n').map_or(0, |at| at + 1);
    let text = source
        .code()
        .get(begin..)
        .and_then(|rest| rest.lines().next())
        .unwrap_or_default();
    let text = text.split('#').next().unwrap_or_default().trim();
    (place(source, &span), text.to_string())
}

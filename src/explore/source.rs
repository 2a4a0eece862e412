//! The model's code as the timeline page shows it.

use fencepost_loader::Model;
use fencepost_trace::escape::printable;
use serde::Serialize;

/// The code of one service or client.
#[derive(Debug, Serialize)]
pub(super) struct CodeBlock {
    /// The index among the model's sources.
    source: u16,
    origin: String,
    /// The number of the first line in its file.
    first_line: usize,
    lines: Vec<String>,
}

/// The sources that have code of a client or service.
pub(super) fn blocks(model: &Model) -> Vec<CodeBlock> {
    let codes = &model.program.codes;
    let line = |text: &str| printable(&text.replace('\t', "    "));
    (0..)
        .zip(model.sources.iter())
        .filter(|(index, _)| codes.iter().any(|it| it.source == *index))
        .map(|(source, it)| CodeBlock {
            source,
            origin: printable(it.origin()),
            first_line: it.line_and_column(&(0..0)).0,
            lines: it.code().trim_end().lines().map(line).collect(),
        })
        .collect()
}

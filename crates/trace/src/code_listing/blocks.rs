//! The text of a listing, without marks.

use fencepost_document::collections::OrderBy;
use fencepost_language::program::{CodeId, Program};
use fencepost_loader::Source;

use super::{CodeBlock, CodeLine};
use crate::narrate::grouped;
use crate::phrase::plain;

/// A block for each source that has code of a service or client, with the index of the source.
pub(super) fn of(program: &Program, sources: &[Source]) -> Vec<(u16, CodeBlock)> {
    let services = program
        .services
        .iter()
        .map(|it| (it.codes().next(), format!("service {}", it.name)));
    let clients = program.kinds.iter().map(|it| {
        let mut codes = it.threads.iter().map(|it| it.code).chain(it.other_codes());
        (codes.next(), format!("client {}", it.name))
    });
    let with_source = |(code, title): (Option<CodeId>, String)| {
        Some((program.codes[usize::from(code?)].source, title))
    };
    let mut blocks = Vec::new();
    for (index, mut titles) in grouped(services.chain(clients).filter_map(with_source)) {
        if let Some(source) = sources.get(usize::from(index)) {
            titles.dedup();
            let block = CodeBlock {
                title: plain(&titles.join(", ")),
                file: plain(&source.file_to_open()),
                lines: lines(source),
            };
            blocks.push((index, block));
        }
    }
    let files: Vec<_> = blocks.iter().map(|it| it.1.file.clone()).collect();
    blocks.order_by(|(_, block)| {
        let file = files.iter().position(|it| *it == block.file);
        (file, block.lines.first().map(|it| it.number))
    });
    blocks
}

/// With escaped line breaks, several lines of code have the same number.
fn lines(source: &Source) -> Vec<CodeLine> {
    let mut start = 0;
    let line = |text: &str| {
        let number = source.line_and_column(&(start..start)).0;
        start += text.len();
        CodeLine {
            number,
            text: plain(&text.trim_end().replace('\t', "    ")),
            marks: Vec::new(),
        }
    };
    let code = source.code().trim_end();
    code.split_inclusive('\n').map(line).collect()
}

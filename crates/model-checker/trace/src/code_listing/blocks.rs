//! The text of a listing, without marks.

use fencepost_document::collections::OrderBy;
use fencepost_language::program::{CodeId, Program};
use fencepost_loader::Source;

use super::{CodeBlock, CodeLine};
use crate::narrate::grouped;
use crate::phrase::plain;

/// A block for each source that has code of a service or client, with the index of the source. The procedures of a
/// storage follow the code that calls them, as a second block of that source.
pub(super) fn of(program: &Program, sources: &[Source]) -> Vec<(u16, CodeBlock)> {
    let services = program
        .services
        .iter()
        .map(|it| (it.codes().next(), format!("service {}", it.name)));
    let clients = program.kinds.iter().map(|it| {
        let mut codes = it.threads.iter().map(|it| it.code).chain(it.other_codes());
        (codes.next(), format!("client {}", it.name))
    });
    let with_source =
        |(code, title): (Option<CodeId>, String)| Some((program.codes[code?].source, title));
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
    let parts = |(index, mut block): (u16, CodeBlock)| {
        let procedures = split_off_procedures(&mut block, &sources[usize::from(index)]);
        [Some(block), procedures]
            .into_iter()
            .flatten()
            .map(move |part| (index, part))
    };
    blocks.into_iter().flat_map(parts).collect()
}

/// The loader appends these procedures to the code, and gives all their lines the place of the call.
fn split_off_procedures(block: &mut CodeBlock, source: &Source) -> Option<CodeBlock> {
    let is_appended = |start: usize| !source.place(&(start..start)).span().is_empty();
    let first = lines_with_offsets(source).position(|(start, _)| is_appended(start))?;
    let mut lines = block.lines.split_off(first);
    let file = "built in".to_owned();
    for (number, line) in (1..).zip(&mut lines) {
        line.number = number;
    }
    Some(CodeBlock {
        title: format!("storage procedures of {}", block.title),
        file,
        lines,
    })
}

/// With escaped line breaks, several lines of code have the same number.
fn lines(source: &Source) -> Vec<CodeLine> {
    let line = |(start, text): (usize, &str)| CodeLine {
        number: source.line_and_column(&(start..start)).0,
        text: plain(&text.trim_end().replace('\t', "    ")),
        marks: Vec::new(),
    };
    lines_with_offsets(source).map(line).collect()
}

fn lines_with_offsets(source: &Source) -> impl Iterator<Item = (usize, &str)> {
    let lines = source.code().trim_end().split_inclusive('\n');
    lines.scan(0, |end, text| {
        *end += text.len();
        Some((*end - text.len(), text))
    })
}

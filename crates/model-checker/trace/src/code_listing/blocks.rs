//! Builds the text of a *listing*, which shows a model's code next to a counterexample. The *marks*, which say what the
//! counterexample did on a line, are added later.
//!
//! A *source* is one piece of code in a model file, and a *block* is its text with a title. The *procedures of a storage* are
//! built-in routines that the loader appends to a source that calls them.

use fencepost_document::collections::OrderBy;
use fencepost_language::program::{CodeId, Program};
use fencepost_loader::Source;

use super::{CodeBlock, CodeLine};
use crate::narrate::grouped;
use crate::phrase::plain;

/// Returns a block for each source that has code of a service or client, paired with the index of the source. The procedures of a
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
    // Keep the files in the order in which they first appear, and sort the blocks of each file by their first line.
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

/// Removes the procedures of a storage from the end of a block, and returns them as a block of their own. The loader gives all
/// their lines the place of the call. They can therefore be recognised: an empty range in them maps to a span that is not empty.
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

/// The lines of a source, with their line numbers in the model file. If the file writes line breaks as escape sequences, several
/// lines of code have the same number.
fn lines(source: &Source) -> Vec<CodeLine> {
    let line = |(start, text): (usize, &str)| CodeLine {
        number: source.line_and_column(&(start..start)).0,
        text: plain(&text.trim_end().replace('\t', "    ")),
        marks: Vec::new(),
    };
    lines_with_offsets(source).map(line).collect()
}

/// The lines of a source's code, each with the byte offset at which it starts.
fn lines_with_offsets(source: &Source) -> impl Iterator<Item = (usize, &str)> {
    let lines = source.code().trim_end().split_inclusive('\n');
    lines.scan(0, |end, text| {
        *end += text.len();
        Some((*end - text.len(), text))
    })
}

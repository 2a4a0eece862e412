//! Helpers for the text of a document: lines, words, edits and positions.
//!
//! The server works with byte offsets, and a *span* is a range of them. The Language Server Protocol uses lines and columns
//! instead, and its columns count UTF-16 code units. `Lines` converts between the two.

use std::ops::Range;

use gen_lsp_types as lsp;

/// A text with the start of each line.
pub(crate) struct Lines<'a> {
    text: &'a str,
    starts: Vec<usize>,
}

impl<'a> Lines<'a> {
    pub(crate) fn new(text: &'a str) -> Lines<'a> {
        let ends = text.match_indices(['\n', '\r']).map(|(at, _)| at);
        let ends = ends.filter(|at| !text[*at..].starts_with("\r\n"));
        let starts = std::iter::once(0).chain(ends.map(|at| at + 1)).collect();
        Lines { text, starts }
    }

    pub(crate) fn position(&self, offset: usize) -> lsp::Position {
        let line = self.starts.partition_point(|start| *start <= offset) - 1;
        let span = self.line(line);
        let before = self.text[span.clone()].char_indices();
        let before = before.take_while(|(at, _)| span.start + at < offset);
        lsp::Position {
            line: number(line),
            character: number(before.map(|(_, it)| it.len_utf16()).sum()),
        }
    }

    pub(crate) fn range(&self, span: &Range<usize>) -> lsp::Range {
        lsp::Range {
            start: self.position(span.start),
            end: self.position(span.end),
        }
    }

    /// Converts a position to a byte offset. As the protocol prescribes, a column past the end of its line means the end of that
    /// line.
    pub(crate) fn offset(&self, position: lsp::Position) -> usize {
        let span = self.line(position.line as usize);
        let mut units = 0;
        let mut characters = self.text[span.clone()].char_indices();
        let found = characters.find(|(_, character)| {
            units += character.len_utf16();
            units > position.character as usize
        });
        found.map_or(span.end, |(at, _)| span.start + at)
    }

    pub(crate) fn span(&self, range: lsp::Range) -> Range<usize> {
        let start = self.offset(range.start);
        start..self.offset(range.end).max(start)
    }

    /// Returns the span of a line, without its line break.
    fn line(&self, index: usize) -> Range<usize> {
        let start = |index: usize| self.starts.get(index).copied().unwrap_or(self.text.len());
        let line = &self.text[start(index)..start(index.saturating_add(1))];
        start(index)..start(index) + line.trim_end_matches(['\n', '\r']).len()
    }

    pub(crate) fn edit(&self, edit: &Edit) -> lsp::TextEdit {
        lsp::TextEdit {
            range: self.range(&edit.span),
            new_text: edit.text.clone(),
        }
    }
}

fn number(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}

/// The line that contains the offset, without its line break.
pub(crate) fn line_at(text: &str, offset: usize) -> Range<usize> {
    let start = text[..offset].rfind('\n').map_or(0, |at| at + 1);
    let line = text[start..].split('\n').next().unwrap_or_default();
    start..start + line.trim_end_matches('\r').len()
}

/// The line break that the text uses.
pub(crate) fn line_break(text: &str) -> &'static str {
    if text.contains("\r\n") { "\r\n" } else { "\n" }
}

pub(crate) fn is_name_character(character: char) -> bool {
    character.is_alphanumeric() || matches!(character, '-' | '_')
}

/// The runs of name characters in a part of the text.
pub(crate) fn words(text: &str, span: Range<usize>) -> impl Iterator<Item = Range<usize>> {
    let mut start = span.start;
    let pieces = text[span].split_inclusive(|it| !is_name_character(it));
    pieces.filter_map(move |piece| {
        let word = start..start + piece.trim_end_matches(|it| !is_name_character(it)).len();
        start += piece.len();
        (!word.is_empty()).then_some(word)
    })
}

/// Whether two spans overlap or are adjacent.
pub(crate) fn touch(one: &Range<usize>, other: &Range<usize>) -> bool {
    one.start <= other.end && other.start <= one.end
}

/// The replacement of a span.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Edit {
    pub(crate) span: Range<usize>,
    pub(crate) text: String,
}

impl Edit {
    pub(crate) fn new(span: Range<usize>, text: impl Into<String>) -> Edit {
        let text = text.into();
        Edit { span, text }
    }

    /// Inserts lines below the line that contains the offset.
    pub(crate) fn below(text: &str, offset: usize, lines: &str) -> Edit {
        let end = line_at(text, offset).end;
        Edit::new(
            end..end,
            format!("\n{lines}").replace('\n', line_break(text)),
        )
    }

    pub(crate) fn applied_to(&self, text: &str) -> String {
        [&text[..self.span.start], &self.text, &text[self.span.end..]].concat()
    }
}

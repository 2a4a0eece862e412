//! Classifies source lines as code, comment or blank for the formatter.
//!
//! The lexer drops comments and blank lines, which the formatter must keep. A *row* is therefore any line of the source text,
//! whereas a `Line` is a line of tokens from the lexer.

use crate::syntax::parse::indent::width;
use crate::syntax::parse::token::Line;

#[derive(Clone, Copy, Debug)]
pub(super) enum Row<'a> {
    Blank,
    Comment(Comment<'a>),
    /// A standalone comment that continues the trailing comment above.
    Continued(Comment<'a>),
    Code {
        line: &'a Line,
        comment: Option<Comment<'a>>,
    },
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Comment<'a> {
    pub(super) column: usize,
    /// The text from the `#` to the last character that is not whitespace.
    pub(super) text: &'a str,
}

impl Comment<'_> {
    pub(super) fn is_heading(&self) -> bool {
        self.text.starts_with("##")
    }
}

/// Returns a row for each line of `text`. `lines` must be the lexer's result for the same text.
pub(super) fn rows<'a>(text: &'a str, lines: &'a [Line]) -> Vec<Row<'a>> {
    let mut rows = Vec::new();
    let mut lines = lines.iter().peekable();
    let mut start = 0;
    for written in text.split_inclusive('\n') {
        let end = start + written.len();
        let line = lines.next_if(|line| line.lexemes[0].span.start < end);
        let row = row(written, line, rows.last());
        rows.push(row);
        start = end;
    }
    rows
}

fn row<'a>(written: &'a str, line: Option<&'a Line>, above: Option<&Row<'a>>) -> Row<'a> {
    let comment = comment(written);
    match (line, comment) {
        (Some(line), comment) => Row::Code { line, comment },
        (None, None) => Row::Blank,
        (None, Some(comment)) if continues(comment, above) => Row::Continued(comment),
        (None, Some(comment)) => Row::Comment(comment),
    }
}

/// The language has no string literals, so `#` always starts a comment.
fn comment(written: &str) -> Option<Comment<'_>> {
    let start = written.find('#')?;
    let text = written[start..].trim_end_matches([' ', '\t', '\r', '\n']);
    Some(Comment {
        column: width(&written[..start]),
        text,
    })
}

/// Whether a comment on a line of its own continues a trailing comment above it. It does so if both start in the same column.
fn continues(comment: Comment<'_>, above: Option<&Row<'_>>) -> bool {
    match above {
        Some(
            Row::Continued(above)
            | Row::Code {
                comment: Some(above),
                ..
            },
        ) => above.column == comment.column,
        _ => false,
    }
}

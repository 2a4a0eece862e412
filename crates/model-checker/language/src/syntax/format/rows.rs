//! Classifies source lines as code, comment or blank for the formatter.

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
    /// From the `#` to the last character that is no space.
    pub(super) text: &'a str,
}

impl Comment<'_> {
    pub(super) fn is_heading(&self) -> bool {
        self.text.starts_with("##")
    }
}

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

//! The lines of a text: code, comments, and nothing.

use crate::parse::indent::width;
use crate::parse::token::Line;

/// A line of the text.
#[derive(Clone, Copy, Debug)]
pub(super) enum Row<'a> {
    /// Nothing.
    Blank,
    /// A comment on a line of its own.
    Comment(Comment<'a>),
    /// The same, right below a comment at the end of a line, as its continuation.
    Continued(Comment<'a>),
    /// Code, and the comment behind it.
    Code {
        line: &'a Line,
        comment: Option<Comment<'a>>,
    },
}

/// A comment and where it stands in its line.
#[derive(Clone, Copy, Debug)]
pub(super) struct Comment<'a> {
    pub(super) column: usize,
    /// From the `#` to the last character that is no space.
    pub(super) text: &'a str,
}

impl Comment<'_> {
    /// Whether it heads a section, if a line at the left margin follows.
    pub(super) fn is_heading(&self) -> bool {
        self.text.starts_with("##")
    }
}

/// The lines of a text that has been parsed, `lines` being those with code.
pub(super) fn rows<'a>(text: &'a str, lines: &'a [Line]) -> Vec<Row<'a>> {
    let mut rows = Vec::new();
    let mut lines = lines.iter().peekable();
    let mut start = 0;
    for written in text.split_inclusive('\n') {
        let end = start + written.len();
        let line = lines.next_if(|line| line.pieces[0].span.start < end);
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

/// Code has no texts, so a `#` begins a comment wherever it stands.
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

//! Comments at the ends of lines, put in columns.

/// The column of comments at the ends of lines.
const FIRST: usize = 33;

/// How much farther the next column is, where code reaches into one.
const STEP: usize = 8;

/// A line of the new text.
#[derive(Debug)]
pub(super) enum Draft<'a> {
    Blank,
    /// A comment on a line of its own, indented.
    Comment(String),
    /// The continuation of the comment at the end of the line above.
    Continued(&'a str),
    /// Code, indented, and the comment behind it.
    Code {
        text: String,
        comment: Option<&'a str>,
    },
}

impl<'a> Draft<'a> {
    /// The code and the comment that is put into a column, if there is one.
    fn with_comment(&self) -> Option<(&str, &'a str)> {
        match self {
            Draft::Code {
                text,
                comment: Some(comment),
            } => Some((text, comment)),
            Draft::Continued(comment) => Some(("", comment)),
            _ => None,
        }
    }
}

/// The lines, with their comments behind them.
pub(super) fn put_behind(drafts: &[Draft<'_>]) -> Vec<String> {
    let together = |one: &Draft<'_>, next: &Draft<'_>| {
        one.with_comment().is_some() == next.with_comment().is_some()
    };
    drafts.chunk_by(together).flat_map(in_one_column).collect()
}

/// Lines that all have such a comment, or none.
fn in_one_column(drafts: &[Draft<'_>]) -> Vec<String> {
    let codes = drafts.iter().filter_map(Draft::with_comment);
    let longest = codes.map(|(code, _)| code.len()).max().unwrap_or(0);
    let column = column_behind(longest);
    let line = |draft: &Draft<'_>| match draft {
        Draft::Blank => String::new(),
        Draft::Comment(text)
        | Draft::Code {
            text,
            comment: None,
        } => text.clone(),
        Draft::Code {
            text,
            comment: Some(comment),
        } => format!("{text:column$}{comment}"),
        Draft::Continued(comment) => format!("{:column$}{comment}", ""),
    };
    drafts.iter().map(line).collect()
}

/// The first column that leaves a space behind code of this length.
fn column_behind(length: usize) -> usize {
    let beyond = (length + 1).saturating_sub(FIRST);
    FIRST + beyond.div_ceil(STEP) * STEP
}

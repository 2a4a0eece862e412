//! The last stage of the formatter, which aligns the comments at the ends of lines.
//!
//! Consecutive lines that all end in a comment share one column for their comments. That column is the first of a fixed series of
//! columns that leaves a space after the longest code in these lines.

/// The leftmost column at which a trailing comment can start, counted from 0.
const FIRST: usize = 33;

/// The distance between comment columns.
const STEP: usize = 8;

/// An output line before comment alignment.
#[derive(Debug)]
pub(super) enum OutputLine<'a> {
    Blank,
    Comment(String),
    /// The continuation of the comment at the end of the line above.
    Continued(&'a str),
    Code {
        text: String,
        comment: Option<&'a str>,
    },
}

impl<'a> OutputLine<'a> {
    fn with_comment(&self) -> Option<(&str, &'a str)> {
        match self {
            OutputLine::Code {
                text,
                comment: Some(comment),
            } => Some((text, comment)),
            OutputLine::Continued(comment) => Some(("", comment)),
            _ => None,
        }
    }
}

/// Returns the final text of each line.
pub(super) fn align(drafts: &[OutputLine<'_>]) -> Vec<String> {
    let together = |one: &OutputLine<'_>, next: &OutputLine<'_>| {
        one.with_comment().is_some() == next.with_comment().is_some()
    };
    drafts.chunk_by(together).flat_map(in_one_column).collect()
}

/// Returns the text of these lines, with their comments in one column. Either all of the lines have a trailing comment, or none of
/// them does.
fn in_one_column(drafts: &[OutputLine<'_>]) -> Vec<String> {
    let codes = drafts.iter().filter_map(OutputLine::with_comment);
    let longest = codes.map(|(code, _)| code.len()).max().unwrap_or(0);
    let column = column_after(longest);
    let line = |draft: &OutputLine<'_>| match draft {
        OutputLine::Blank => String::new(),
        OutputLine::Comment(text)
        | OutputLine::Code {
            text,
            comment: None,
        } => text.clone(),
        OutputLine::Code {
            text,
            comment: Some(comment),
        } => format!("{text:column$}{comment}"),
        OutputLine::Continued(comment) => format!("{:column$}{comment}", ""),
    };
    drafts.iter().map(line).collect()
}

/// The first comment column that leaves at least one space after code of this length.
fn column_after(length: usize) -> usize {
    let beyond = (length + 1).saturating_sub(FIRST);
    FIRST + beyond.div_ceil(STEP) * STEP
}

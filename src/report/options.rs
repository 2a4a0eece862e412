//! How reports look: their width, their headings, and what a caller says of both.

use super::Invocation;

/// Columns that a report keeps to.
pub const WIDTH: usize = 80;

/// How a report looks, and how the user gets at it again.
#[derive(Clone, Debug)]
pub struct ReportOptions {
    /// Whether to use colour.
    pub color: bool,
    /// How the program is called.
    pub invocation: Invocation,
}

impl ReportOptions {
    /// Without colour.
    #[must_use]
    pub fn plain(invocation: Invocation) -> ReportOptions {
        ReportOptions {
            color: false,
            invocation,
        }
    }
}

/// A title with a rule beside it, [`WIDTH`] columns wide.
pub(crate) fn ruled(title: &str) -> String {
    let heading = wrapped(title, "── ", "   ");
    let last = heading.lines().last().unwrap_or_default();
    let rule = "─".repeat(WIDTH.saturating_sub(last.chars().count() + 1));
    format!("{heading} {rule}").trim_end().to_owned()
}

/// Text broken into lines of at most [`WIDTH`] columns.
pub(crate) fn wrapped(text: &str, first: &str, rest: &str) -> String {
    let options = textwrap::Options::new(WIDTH)
        .initial_indent(first)
        .subsequent_indent(rest)
        .word_splitter(textwrap::WordSplitter::NoHyphenation);
    textwrap::fill(text, options)
}

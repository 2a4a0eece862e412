//! Options and layout helpers for text reports: wrapping and headings.

use crate::output::terminal::width;
use crate::{Invocation, Paint};

/// Options for text reports.
#[derive(Clone, Debug)]
pub struct ReportOptions {
    /// Whether to use colour.
    pub color: bool,
    /// Used to build suggested commands.
    pub invocation: Invocation,
}

impl ReportOptions {
    pub(crate) fn paint(&self) -> Paint {
        Paint { color: self.color }
    }

    /// Without colour.
    #[must_use]
    pub fn plain(invocation: Invocation) -> ReportOptions {
        ReportOptions {
            color: false,
            invocation,
        }
    }
}

pub fn ruled(title: &str) -> String {
    let heading = wrapped(title, "── ", "   ");
    let last = heading.lines().last().unwrap_or_default();
    let rule = "─".repeat(width().saturating_sub(last.chars().count() + 1));
    format!("{heading} {rule}").trim_end().to_owned()
}

pub fn wrapped(text: &str, first: &str, rest: &str) -> String {
    let options = textwrap::Options::new(width())
        .initial_indent(first)
        .subsequent_indent(rest)
        .word_splitter(textwrap::WordSplitter::NoHyphenation);
    fencepost_trace::wrap::fill(text, options)
}

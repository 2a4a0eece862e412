//! Formatting of Markdown table cells and paragraphs.

use fencepost_loader::{ModelFile, Variant};
use fencepost_semantics::property::PropertyId;

/// A bold "violated" whose tooltip is the command that prints the counterexample.
pub(super) fn violated(model: &ModelFile, variant: &Variant, property: PropertyId) -> String {
    format!(
        "[**violated**](#{0} \"fencepost check {0} --variant {1} --property {2}\")",
        model.name,
        variant.name,
        property.name()
    )
}

/// Escapes text for a table cell.
pub(super) fn cell(text: &str) -> String {
    line(text).replace('|', "\\|")
}

/// Replaces line breaks with spaces.
pub(super) fn line(text: &str) -> String {
    text.replace(['\n', '\r'], " ")
}

/// Wraps long lines at spaces, so that a page can be read as plain text. Unlike in a terminal, a break inside a word
/// would change the Markdown.
pub(super) fn wrapped(text: &str, first: &str, later: &str) -> String {
    let options = textwrap::Options::new(120)
        .initial_indent(first)
        .subsequent_indent(later)
        .word_separator(textwrap::WordSeparator::AsciiSpace)
        .word_splitter(textwrap::WordSplitter::NoHyphenation)
        .break_words(false);
    textwrap::fill(text, options)
}

//! Functions that join and wrap the text of a report of `fencepost test`.

pub(super) use fencepost_document::wording::counted as count;

pub(super) fn joined(items: impl IntoIterator<Item = impl ToString>, separator: &str) -> String {
    let items: Vec<_> = items.into_iter().map(|it| it.to_string()).collect();
    items.join(separator)
}

const WIDTH: usize = 100;

/// An indented label with its text. The text starts after 14 columns, and so do its further lines.
pub(super) fn field(label: &str, text: &str) -> String {
    wrapped(&format!("  {label:12}{text}"), 14)
}

/// Wraps text, and indents the lines after the first.
pub(super) fn wrapped(text: &str, indent: usize) -> String {
    let indent = " ".repeat(indent);
    let options = textwrap::Options::new(WIDTH)
        .subsequent_indent(&indent)
        .word_splitter(textwrap::WordSplitter::NoHyphenation)
        .break_words(false);
    textwrap::fill(text, options) + "\n"
}

pub(super) fn paragraph(text: &str) -> String {
    wrapped(text, 2)
}

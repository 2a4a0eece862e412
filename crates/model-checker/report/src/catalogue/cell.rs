//! Formatting of Markdown table cells and paragraphs.

/// Escapes text for a table cell.
pub(super) fn cell(text: &str) -> String {
    line(text).replace('|', "\\|")
}

/// Replaces line breaks with spaces.
pub(super) fn line(text: &str) -> String {
    text.replace(['\n', '\r'], " ")
}

/// A wrapped paragraph and the blank line after it.
pub(super) fn paragraph(text: &str) -> String {
    wrapped(text, "", "") + "\n\n"
}

/// A wrapped list item, nested in `depth` others.
pub(super) fn item(depth: usize, text: &str) -> String {
    let indent = "  ".repeat(depth);
    wrapped(&line(text), &format!("{indent}- "), &format!("{indent}  ")) + "\n"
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

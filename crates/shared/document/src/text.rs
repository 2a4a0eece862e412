//! Source texts, locations within them, and sanitising of untrusted text for display.
//!
//! A [`Location`] always lies within its text, on character boundaries.

use std::ops::Range;
use std::sync::Arc;

pub use fencepost_escape::is_harmful;

/// The text of a file or of one command-line argument.
#[derive(Debug, PartialEq, Eq)]
pub struct SourceText {
    /// The path of the file, or the option of the command line.
    pub origin: String,
    /// The text.
    pub content: String,
    /// Whether it comes from the command line.
    pub is_argument: bool,
    /// The offset of each newline.
    newlines: Vec<usize>,
}

impl SourceText {
    /// The text of a file.
    pub fn file(origin: impl Into<String>, content: impl Into<String>) -> Arc<SourceText> {
        SourceText::new(origin.into(), content.into(), false)
    }

    /// The argument of an option.
    pub fn argument(option: &str, content: impl Into<String>) -> Arc<SourceText> {
        SourceText::new(option.into(), content.into(), true)
    }

    fn new(origin: String, content: String, is_argument: bool) -> Arc<SourceText> {
        let newlines = content.match_indices('\n').map(|it| it.0).collect();
        Arc::new(SourceText {
            origin,
            content,
            is_argument,
            newlines,
        })
    }
}

/// A span of bytes in a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Location {
    text: Arc<SourceText>,
    span: Range<usize>,
    /// Which layer of configuration the text belongs to: 0 for the model, 1 for a variant of the model, and higher for overrides such
    /// as `--set`. A conflict between settings is blamed on the highest layer.
    layer: usize,
}

impl Location {
    /// A location, adjusted to lie within the text and on character boundaries.
    pub fn new(text: &Arc<SourceText>, span: Range<usize>) -> Location {
        let start = floor(&text.content, span.start);
        let end = floor(&text.content, span.end).max(start);
        Location {
            text: Arc::clone(text),
            span: start..end,
            layer: 0,
        }
    }

    /// Assigns the location to an override layer (see [`Location::layer`]).
    pub fn in_layer(self, layer: usize) -> Location {
        Location { layer, ..self }
    }

    /// The override layer; later layers take precedence.
    pub fn layer(&self) -> usize {
        self.layer
    }

    /// The source text.
    pub fn text(&self) -> &Arc<SourceText> {
        &self.text
    }

    /// The byte range in the source text.
    pub fn span(&self) -> Range<usize> {
        self.span.clone()
    }

    /// Whether it is in a command-line argument.
    pub fn is_argument(&self) -> bool {
        self.text.is_argument
    }

    /// Line and column of the first character, both from 1; columns count characters.
    pub fn line_and_column(&self) -> (usize, usize) {
        let before = &self.text.content[..self.span.start];
        let line_start = before.rfind('\n').map_or(0, |newline| newline + 1);
        let line = self.text.newlines.partition_point(|it| *it < before.len()) + 1;
        let column = before[line_start..].chars().count() + 1;
        (line, column)
    }
}

/// The nearest boundary between characters at or before this position.
fn floor(content: &str, position: usize) -> usize {
    let mut position = position.min(content.len());
    while !content.is_char_boundary(position) {
        position -= 1;
    }
    position
}

/// Replaces the characters that are unsafe to display, such as terminal control codes. Each placeholder has the same length in
/// bytes as the character that it replaces, so that spans stay valid. Tabs and line breaks are kept.
pub fn harmless(content: &str) -> String {
    let mut characters = content.chars().peekable();
    let mut harmless = String::with_capacity(content.len());
    while let Some(character) = characters.next() {
        let ends_line = character == '\r' && characters.peek() == Some(&'\n');
        if ends_line || matches!(character, '\n' | '\t') || !is_harmful(character) {
            harmless.push(character);
        } else {
            harmless.push(match character.len_utf8() {
                1 => '?',
                2 => '\u{b7}',
                3 => '\u{fffd}',
                _ => '\u{1fbc4}',
            });
        }
    }
    harmless
}

/// As [`harmless`], for a name that must stay on one line.
pub(crate) fn harmless_line(name: &str) -> String {
    harmless(&name.replace(['\n', '\t'], "?"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn place(content: &str, span: Range<usize>) -> Location {
        Location::new(&SourceText::file("x.toml", content), span)
    }

    #[test]
    fn lines_and_columns_count_from_one_and_columns_count_characters() {
        assert_eq!(place("abc", 0..1).line_and_column(), (1, 1));
        assert_eq!(place("a\nbc", 3..4).line_and_column(), (2, 2));
        assert_eq!(place("é = 1", 3..4).line_and_column(), (1, 3));
        assert_eq!(place("a\n", 2..2).line_and_column(), (2, 1));
    }

    #[test]
    fn locations_are_clamped_to_the_text_and_to_character_boundaries() {
        assert_eq!(place("é", 1..9).span(), 0..2);
        assert_eq!(place("", 5..7).span(), 0..0);
    }

    #[test]
    fn sanitising_preserves_length_and_lines() {
        let text = "a\x1b[31m\u{9b}1m\u{202e}b\r\nc\rd\te\u{e0041}";
        let shown = harmless(text);
        assert_eq!(shown, "a?[31m\u{b7}1m\u{fffd}b\r\nc?d\te\u{1fbc4}");
        assert_eq!(shown.len(), text.len());
    }
}
